//! Moves objects from another registry into this one, with their dates, states and identifiers.
//!
//! An import fills one or more zones. [`ImportBegin`] opens it, [`ImportPart`] adds a few hundred objects at a time, and
//! [`ImportEnd`] closes it. The registry counts the finished parts, so an interrupted import can continue without repeating
//! any. Nothing is charged and nobody gets a message.
//!
//! While an import is open, nobody can register names in its zones, since a name that looks free may be among those
//! that are still to come. The zones are not published either.
//!
//! Objects are stored unchanged. The zone's policy rejects an object only if the registry could not represent it.

mod adopt;
mod contact;
mod domain;
mod export;
mod host;
mod mark;
mod part;
mod past;
mod registrar;
mod rehearse;

pub use adopt::{ADOPTED_MAX, WaitingHost, waiting_hosts};
pub use contact::ContactArrival;
pub use domain::{DomainArrival, RgpArrival};
pub use export::ExportBegin;
pub use host::HostArrival;
pub use mark::MarkArrival;
pub use part::{Arrival, ImportPart, PART_MAX};
pub use past::{Origin, Past, PastTransfer};
pub use registrar::RegistrarArrival;
pub use rehearse::{Rehearsed, rehearse};

use crate::{
    name::DomainName,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    tables::{IMPORT, TLD},
    time::Timestamp,
    tld::{self, Tld, TldCreate},
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read, Record};

/// How many zones one import fills at most.
pub const ZONES_MAX: usize = 1000;

/// An import and its progress. Its number is its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    pub zones: Vec<DomainName>,
    /// SHA-256 of the files that it brings.
    pub source: [u8; 32],
    pub begun: Timestamp,
    pub ended: Option<Timestamp>,
    /// Objects with a lower number were here before it began.
    pub first_id: u64,
    /// How many parts were brought. The next part has this number.
    pub parts: u32,
    pub counts: Counts,
    /// The hosts that were below one of its zones before that zone was created.
    #[serde(with = "storage::Since::<3>")]
    pub adopted: Vec<u64>,
}

impl Record for Import {}

/// How many objects came, by kind, and how many were refused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counts {
    pub registrars: u64,
    pub contacts: u64,
    pub hosts: u64,
    pub domains: u64,
    pub marks: u64,
    /// Domains that got their name servers after they came.
    pub completed: u64,
    pub refused: u64,
}

/// Opens an import. It can't be undone by a command, so a second person has to agree. An import that is still open in one
/// of its zones ends, since its files were probably mended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBegin {
    pub zones: Vec<String>,
    /// [`Import::source`].
    pub source: [u8; 32],
    /// Creates one of the zones first, although hosts may lie below it. The import adopts them.
    #[serde(with = "storage::Since::<3>")]
    pub new_tld: Option<Box<TldCreate>>,
}

/// Closes an import. Then names can be registered again, and the zones are published.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportEnd {
    pub import: u64,
}

impl Rule for ImportBegin {
    fn object(&self) -> String {
        self.zones.join(" ")
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        if self.zones.is_empty() || self.zones.len() > ZONES_MAX {
            return Err(state(format!("fills 1 to {ZONES_MAX} zones")).into());
        }
        let last = newest(act)?;
        let number = last.map_or(1, |(number, _)| number + 1);
        let (mut zones, mut adopted) = (Vec::new(), Vec::new());
        if let Some(new_tld) = &self.new_tld {
            adopted = new_tld.create_above_hosts(act)?;
        }
        for text in &self.zones {
            if let Some(other) = zone(act, text)?.1.import.filter(|other| *other != number) {
                adopted.extend(close(act, other)?);
            }
            let (name, old) = zone(act, text)?;
            tld::write(act, &name, Some(&old), &mut Tld { import: Some(number), ..old.clone() })?;
            zones.push(name);
        }
        let (kept, others): (Vec<_>, Vec<_>) = waiting_hosts(act, &adopted)?
            .into_iter()
            .partition(|host| host.domain.parent().is_some_and(|zone| zones.contains(&zone)));
        others.iter().try_for_each(|host| host.settle(act))?;
        let new = Import {
            zones,
            source: self.source,
            begun: act.at,
            ended: None,
            first_id: act.header().next_id,
            parts: 0,
            counts: Counts::default(),
            adopted: kept.iter().map(|host| host.id).collect(),
        };
        act.insert(&IMPORT, &number, &new)?;
        Ok(Reply::ImportBegun { number })
    }
}

impl Rule for ImportEnd {
    fn object(&self) -> String {
        format!("import {}", self.import)
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let adopted = close(act, self.import)?;
        waiting_hosts(act, &adopted)?.iter().try_for_each(|host| host.settle(act))?;
        Ok(Reply::Ok)
    }
}

/// Returns [`Import::adopted`].
fn close(act: &mut Act<'_>, number: u64) -> Result<Vec<u64>, Stop> {
    let old = open(act, number)?;
    for name in &old.zones {
        if let Some(tld) = act.get(&TLD, name)?.filter(|tld| tld.import == Some(number)) {
            tld::write(act, name, Some(&tld), &mut Tld { import: None, ..tld.clone() })?;
        }
    }
    let new = Import { ended: Some(act.at), ..old.clone() };
    act.replace(&IMPORT, &number, &old, &new)?;
    Ok(old.adopted)
}

/// An import by its number.
///
/// # Errors
/// There is none with this number; a storage fault.
pub fn by_number(db: &impl Read, number: u64) -> Result<Import, Stop> {
    let missing = || Refusal::NotFound { about: About::Object, object: format!("import {number}") };
    Ok(db.get(&IMPORT, &number)?.ok_or_else(missing)?)
}

/// All imports, newest first, at most `limit`.
///
/// # Errors
/// A storage fault.
pub fn all(db: &impl Read, limit: usize) -> Result<Vec<(u64, Import)>, Fault> {
    db.range_rev(&IMPORT, ..).take(limit).collect()
}

fn newest(db: &impl Read) -> Result<Option<(u64, Import)>, Fault> {
    db.range_rev(&IMPORT, ..).next().transpose()
}

fn open(db: &impl Read, number: u64) -> Result<Import, Stop> {
    let import = by_number(db, number)?;
    match import.ended {
        Some(at) => Err(state(format!("{number} ended on {at}: begin a new one")).into()),
        None => Ok(import),
    }
}

fn zone(db: &impl Read, text: &str) -> Result<(DomainName, Tld), Stop> {
    let name = About::Object.name(text)?;
    let missing = || Refusal::NotFound { about: About::Object, object: format!("zone {name}") };
    let tld = db.get(&TLD, &name)?.ok_or_else(missing)?;
    Ok((name, tld))
}

fn state(why: String) -> Refusal {
    Refusal::ImportState { why }
}
