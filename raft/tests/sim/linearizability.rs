//! Checks whether the clients' history could have happened on a single machine that never fails.
//!
//! The commands must have happened in the order of the journal, and every client must have seen results that match that
//! order (strict serializability). In theory another order might also explain the history, but the product promises
//! this one.

use super::client_workload::{History, Object, ObservedRead, SentCommand};
use registry::{Command, Outcome, Refusal, SvTrid, engine::tables};
use std::collections::BTreeMap;
use storage::{Read, View};

/// The journal index and outcome of each command.
type Journal = BTreeMap<SvTrid, (u64, Outcome)>;

/// The values of each object, by log index.
type Values = BTreeMap<Object, BTreeMap<u64, Option<String>>>;

/// # Errors
/// The first broken promise.
pub fn check_history(history: &History, view: &View) -> Result<(), String> {
    let journal = journal(view)?;
    check_outcomes(history, &journal)?;
    check_single_sponsor(history, &journal)?;
    check_order(history, &journal)?;
    let values = values(history, &journal);
    history.reads.iter().try_for_each(|seen| check_read(seen, &values))
}

/// Reads the journal. Each command must occur at most once.
fn journal(view: &View) -> Result<Journal, String> {
    let mut journal = Journal::new();
    let mut last = i64::MIN;
    for row in view.range(&tables::JOURNAL, ..) {
        let ((index, _), row) = row.map_err(|error| error.to_string())?;
        if row.at.0 < last {
            return Err(format!("the journal's time runs backwards at index {index}"));
        }
        last = row.at.0;
        if row.due.is_none()
            && let Some((before, _)) = journal.insert(row.svtrid, (index, row.outcome))
        {
            return Err(format!("{} was carried out twice: at index {before} and at {index}", row.svtrid));
        }
    }
    Ok(journal)
}

/// Clients must have been told what the journal says, and every command in the journal must have been sent.
fn check_outcomes(history: &History, journal: &Journal) -> Result<(), String> {
    for (svtrid, sent) in history.sent.iter().filter(|(_, sent)| sent.command.is_journalled()) {
        match (&sent.ended, journal.get(svtrid)) {
            (
                Some((
                    _,
                    Outcome::Expired | Outcome::Superseded | Outcome::Refused(Refusal::LevelNeeded { .. }),
                )),
                None,
            )
            | (None, _) => {}
            (Some((_, reported)), Some((_, is))) if reported == is => {}
            (Some((_, reported)), found) => {
                return Err(format!(
                    "{svtrid} was acknowledged with {reported:?}, the journal has {found:?}"
                ));
            }
        }
    }
    match journal.keys().find(|svtrid| !history.sent.contains_key(svtrid)) {
        Some(svtrid) => Err(format!("{svtrid} is in the journal, and nobody sent it")),
        None => Ok(()),
    }
}

fn check_single_sponsor(history: &History, journal: &Journal) -> Result<(), String> {
    let mut owners = BTreeMap::new();
    let done = journal.iter().filter(|(_, (_, outcome))| matches!(outcome, Outcome::Done(_)));
    let in_order: BTreeMap<u64, &SentCommand> =
        done.filter_map(|(svtrid, (index, _))| Some((*index, history.sent.get(svtrid)?))).collect();
    for SentCommand { command, by, .. } in in_order.into_values() {
        if let Command::DomainDelete(delete) = command {
            owners.remove(&delete.name);
        } else if let Command::DomainCreate(create) = command
            && let Some(other) = owners.insert(&create.name, by)
        {
            return Err(format!("{} was registered by {other:?} and by {by:?}", create.name));
        }
    }
    Ok(())
}

/// Checks real time: if one command or read ended before another began, it must come first in the journal.
fn check_order(history: &History, journal: &Journal) -> Result<(), String> {
    // (end, index, name) of everything that is known to have happened
    let mut ends: Vec<(u64, u64, String)> = Vec::new();
    let mut begins: Vec<(u64, u64, String)> = Vec::new();
    for (svtrid, (index, _)) in journal {
        let Some(sent) = history.sent.get(svtrid) else { continue };
        begins.push((sent.begun, *index, format!("{svtrid} ({})", sent.command.name())));
        if let Some((ended, _)) = sent.ended {
            ends.push((ended, *index, svtrid.to_string()));
        }
    }
    for seen in history.reads.iter().filter(|seen| seen.linearizable) {
        let name = format!("a read of {:?}", seen.object);
        begins.push((seen.begun, seen.index, name.clone()));
        ends.push((seen.ended, seen.index, name));
    }
    ends.sort();
    begins.sort();
    let mut ended = ends.into_iter().peekable();
    let mut highest = None::<(u64, String)>;
    for (begun, index, what) in begins {
        while let Some((_, i, name)) = ended.next_if(|(at, ..)| *at < begun) {
            if highest.as_ref().is_none_or(|(h, _)| *h < i) {
                highest = Some((i, name));
            }
        }
        if let Some((h, name)) = highest.as_ref().filter(|(h, _)| *h > index) {
            return Err(format!("{what} stands at index {index}, but {name} was over before, at index {h}"));
        }
    }
    Ok(())
}

fn values(history: &History, journal: &Journal) -> Values {
    let mut values = Values::new();
    for (svtrid, (index, outcome)) in journal {
        let (Some(sent), Outcome::Done(_)) = (history.sent.get(svtrid), outcome) else { continue };
        let (object, value) = match &sent.command {
            Command::ReserveLabel(m) => (Object::Label(m.label.clone()), Some(m.note.clone())),
            Command::UnreserveLabel(m) => (Object::Label(m.label.clone()), None),
            Command::DomainCreate(c) => {
                (Object::Domain(c.name.clone()), sent.by.registrar().map(|id| id.to_string()))
            }
            _ => continue,
        };
        values.entry(object).or_default().insert(*index, value);
    }
    values
}

/// A read must return the value as of its index.
fn check_read(seen: &ObservedRead, values: &Values) -> Result<(), String> {
    let changes = values.get(&seen.object);
    let is = changes.and_then(|c| c.range(..=seen.index).next_back()).and_then(|(_, value)| value.clone());
    if is == seen.value {
        return Ok(());
    }
    Err(format!("{:?} at index {} was {is:?}, a reader saw {:?}", seen.object, seen.index, seen.value))
}
