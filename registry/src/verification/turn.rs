//! The deadlines of a case: first reminders, then its names leave the zone, then they are deleted.

use super::{
    Case, Concern, HolderEvent, Step,
    case::{Of, find, write},
    names::{Names, portion, settled},
    state::{notify, write_to},
};
use crate::{
    contact::{self, Contact},
    domain,
    due::{self, Kind, Next, Object},
    event::{Alert, Event},
    mail::LetterKind,
    name::DomainName,
    refusal::Stop,
    rule::Act,
    status::Status,
    tables::{BRAKE, CASE, TLD},
    time::Timestamp,
    tld::{Policy, Zones},
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Fault, Read, Record};

const DAY_MS: i64 = 86_400_000;
/// How many names one step deletes.
const DELETED_MAX: usize = 500;
/// After how many days staff are told again of names that must not be deleted.
const AGAIN_DAYS: i64 = 30;
/// How many cases one step ends, and how many it looks at, when a zone verifies no more.
const ENDED_MAX: usize = 500;
const ROWS_MAX: usize = 10_000;

/// What a zone remembers about the names that leave it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Brake {
    /// Days since 1970.
    day: i64,
    /// How many names left the zone on that day.
    left: u32,
    /// Set while the cases of a zone end that verifies no more: since when, and the last contact looked at.
    ending: Option<(Timestamp, u64)>,
}

impl Record for Brake {}

impl Brake {
    /// When the next cases end, if the zone verifies no more.
    pub fn next(&self) -> Option<Next> {
        self.ending.map(|(at, _)| Next { at, kind: Kind::Case })
    }
}

/// The next step of a zone's cases as a whole.
pub(crate) fn next_of_zone(db: &impl Read, zone: &DomainName) -> Result<Option<Next>, Fault> {
    Ok(db.get(&BRAKE, zone)?.and_then(|brake| brake.next()))
}

fn write_brake(act: &mut Act<'_>, zone: &DomainName, old: Option<&Brake>, new: &Brake) -> Result<(), Fault> {
    match old {
        Some(old) => act.replace(&BRAKE, zone, old, new)?,
        None => act.insert(&BRAKE, zone, new)?,
    }
    due::follow(act, &Object::Zone(zone.clone()), old.and_then(Brake::next), new.next())
}

/// Does a case's overdue step. Returns the step's name in the journal.
pub(crate) fn turn(act: &mut Act<'_>, handle: &str, zone: &DomainName) -> Result<&'static str, Stop> {
    // holders share the brake and sometimes a mailbox, so the order matters
    due::nothing_before(act, Kind::Case, &Object::Case(handle.into(), zone.clone()))?;
    let (id, contact) = contact::by_handle(act, handle)?.ok_or(Stop::Superseded)?;
    contact::must_be_current(act, &contact)?;
    let of = Of::new(id, &contact, zone);
    let old = act.get(&CASE, &(id, zone.clone()))?.ok_or(Stop::Superseded)?;
    let zones = act.whole(TLD.meta(), Zones::of)?;
    let policy = &zones.zone(zone).ok_or(Stop::Superseded)?.policy;
    if old.is_out() && old.next >= old.deadline() {
        return delete(act, &of, &contact, &old);
    }
    let names = settled(act, &of, Some(&old))?;
    if names.count == 0 {
        end(act, &of, &contact, &old, Step::Empty)?;
        return Ok("verify_end");
    }
    if old.next < old.deadline() {
        let mut new = old.clone();
        new.plan(act.at);
        write(act, &of, Some(&old), Some(&new))?;
        notify(act, &of, &contact, Some(&new), &names, HolderEvent::Reminder)?;
        write_to(act, &of, &contact, &new, &names, LetterKind::Reminder { out: new.is_out() })?;
        return Ok("verify_reminder");
    }
    if !may_leave(act, &of, policy, names.inside)? {
        let hold = policy.day_of_leaving(old.hold.plus_ms(DAY_MS));
        let new = Case { hold, next: hold, braked: true, ..old.clone() };
        write(act, &of, Some(&old), Some(&new))?;
        let (holder, zone, names) = (of.handle.clone(), of.zone.clone(), names.inside);
        act.tell(Event::Alert(Box::new(Alert::Brake { holder, zone, names })));
        return Ok("verify_brake");
    }
    hold(act, &of, &contact, &old, &names)?;
    Ok("verify_hold")
}

/// Whether so many names may leave the zone today. Counts them if they may.
fn may_leave(act: &mut Act<'_>, of: &Of, policy: &Policy, names: u32) -> Result<bool, Stop> {
    let old = act.get(&BRAKE, &of.zone)?;
    let day = act.at.0.div_euclid(DAY_MS);
    let mut new = old.clone().unwrap_or_default();
    if new.day != day {
        (new.day, new.left) = (day, 0);
    }
    new.left = new.left.saturating_add(names);
    if new.left > policy.verify_brake {
        return Ok(false);
    }
    if names > 0 {
        write_brake(act, &of.zone, old.as_ref(), &new)?;
    }
    Ok(true)
}

/// Takes the names out of the zone.
pub(super) fn hold(
    act: &mut Act<'_>,
    of: &Of,
    contact: &Contact,
    old: &Case,
    names: &Names,
) -> Result<(), Stop> {
    let delete = act.at.plus_ms(i64::from(old.periods.hold_days) * DAY_MS);
    let mut new = Case { hold: act.at, delete: Some(delete), braked: false, review: None, ..old.clone() };
    new.plan(act.at);
    write(act, of, Some(old), Some(&new))?;
    act.tell(new.tell(of, Step::Held));
    notify(act, of, contact, Some(&new), names, HolderEvent::Held)?;
    write_to(act, of, contact, &new, names, LetterKind::Held)
}

/// Deletes the names. Those that must not be deleted keep the case open.
fn delete(act: &mut Act<'_>, of: &Of, contact: &Contact, old: &Case) -> Result<&'static str, Stop> {
    let (names, last) = portion(act, of, old, DELETED_MAX)?;
    act.took(names.len());
    let mut lapsed = false;
    for (name, domain) in &names {
        if domain.statuses.has(Status::ServerDeleteProhibited) {
            continue;
        }
        if !domain::lapse(act, name, domain, Concern::Lapsed { missing: old.wanted })? {
            return Ok("purge_hosts");
        }
        lapsed = true;
    }
    let mut current = contact.clone();
    if lapsed && contact.holder.lapsed != Some(act.at) {
        current.holder.lapsed = Some(act.at);
        contact::write(act, of.contact, Some(contact), Some(&mut current))?;
    }
    if last.is_some() {
        write(act, of, Some(old), Some(&Case { after: last, ..old.clone() }))?;
        return Ok("verify_delete");
    }
    let left = settled(act, of, Some(old))?;
    if left.count == 0 {
        end(act, of, &current, old, if old.after.is_some() || lapsed { Step::Lapsed } else { Step::Empty })?;
        return Ok("verify_delete");
    }
    let next = act.at.plus_ms(AGAIN_DAYS * DAY_MS);
    write(act, of, Some(old), Some(&Case { next, after: None, ..old.clone() }))?;
    let (holder, zone, names) = (of.handle.clone(), of.zone.clone(), left.count);
    act.tell(Event::Alert(Box::new(Alert::Locked { holder, zone, names })));
    Ok("verify_delete")
}

/// A name that was to be deleted may be deleted now: this is done at this instant.
///
/// # Errors
/// A storage fault.
pub(crate) fn unlocked(act: &mut Act<'_>, name: &DomainName, domain: &domain::Domain) -> Result<(), Stop> {
    let Some((id, zone)) = domain.registrant.zip(name.parent()) else { return Ok(()) };
    if !act.whole(TLD.meta(), Zones::of)?.verify {
        return Ok(());
    }
    let of = Of::new(id, &contact::linked(act, id)?, &zone);
    let Some(old) = find(act, &of)? else { return Ok(()) };
    if old.delete.is_some_and(|delete| delete <= act.at) && old.concerns(domain) {
        write(act, &of, Some(&old), Some(&Case { next: act.at, ..old.clone() }))?;
    }
    Ok(())
}

/// Ends a case.
pub(super) fn end(act: &mut Act<'_>, of: &Of, contact: &Contact, old: &Case, step: Step) -> Result<(), Stop> {
    let event = match step {
        Step::Verified => Some(HolderEvent::Verified),
        Step::Withdrawn => Some(HolderEvent::Withdrawn),
        _ => None,
    };
    let names = event.map(|_| settled(act, of, Some(old))).transpose()?;
    write(act, of, Some(old), None)?;
    act.tell(old.tell(of, step));
    if let Some((event, names)) = event.zip(names) {
        notify(act, of, contact, None, &names, event)?;
    }
    Ok(())
}

/// A zone verifies no more: from now on its cases end, and its names are back at once.
pub(crate) fn end_all(act: &mut Act<'_>, zone: &DomainName) -> Result<(), Stop> {
    let old = act.get(&BRAKE, zone)?;
    let new = Brake { ending: Some((act.at, 0)), ..old.clone().unwrap_or_default() };
    Ok(write_brake(act, zone, old.as_ref(), &new)?)
}

/// Ends the next cases of a zone that verifies no more.
pub(crate) fn turn_of_zone(act: &mut Act<'_>, zone: &DomainName) -> Result<&'static str, Stop> {
    let old = act.get(&BRAKE, zone)?.ok_or(Stop::Superseded)?;
    let (since, after) = old.ending.ok_or(Stop::Superseded)?;
    let rows = act.range(&CASE, (Bound::Excluded((after, zone.clone())), Bound::Unbounded)).take(ROWS_MAX);
    let rows = rows.collect::<Result<Vec<_>, Fault>>()?;
    let mut last = (rows.len() == ROWS_MAX).then(|| rows.last().map(|((id, _), _)| *id)).flatten();
    let here = rows.into_iter().filter(|((_, of), _)| of == zone);
    for (n, ((id, _), case)) in here.enumerate() {
        if n == ENDED_MAX {
            break;
        }
        let contact = contact::linked(act, id)?;
        end(act, &Of::new(id, &contact, zone), &contact, &case, Step::Withdrawn)?;
        act.took(n + 1);
        if n + 1 == ENDED_MAX {
            last = Some(id);
        }
    }
    let new = Brake { ending: last.map(|id| (since, id)), ..old.clone() };
    write_brake(act, zone, Some(&old), &new)?;
    Ok("verify_end")
}
