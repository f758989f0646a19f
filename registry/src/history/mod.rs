//! The history of an object: its changes, newest first. It starts at the journal row that the object's record names,
//! goes back to the object's creation, and on to earlier objects of the same name.
//!
//! Overdue steps that were not carried out yet are not part of it. Refused commands are only in [`crate::journal`].

mod foresight;
pub mod show;
mod trail;

pub use foresight::{Foreseen, Touched, foresee};
pub(crate) use trail::earlier;
pub use trail::{Version, at, versions};

use crate::{
    contact, domain, host,
    journal::JournalKey,
    person,
    record::{Fields, Recorded, Was},
    refusal::{About, Refusal, Stop},
    registrar,
    time::Timestamp,
    tld,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::View;
use trail::{Past, Trail};

/// How many entries a page has at most.
pub const PAGE_MAX: usize = 100;

/// Kinds of objects that have a history. The numbers are part of keys, so they are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[repr(u8)]
pub enum ObjectKind {
    Domain = 1,
    Host = 2,
    Contact = 3,
    Registrar = 4,
    Tld = 5,
    Person = 6,
    RoleSet = 7,
}

/// A part of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The newest first.
    pub entries: Vec<Entry>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

/// Everything that one journal row did to an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub row: JournalKey,
    /// State time when it was carried out.
    pub at: Timestamp,
    /// For a step with a deadline, the instant at which it took effect; `None` for a command.
    pub due: Option<Timestamp>,
    /// A clID, `operator (NAME)` or `system`.
    pub by: String,
    /// The operator's reason; may be empty.
    pub reason: String,
    /// The second person, if one had to approve it.
    pub approver: Option<String>,
    /// The verb's name in the journal.
    pub verb: String,
    /// The object that the verb named. It can differ: a domain's purge also removes the hosts below it.
    pub object: String,
    pub what: What,
    pub changes: Vec<Change>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    Created,
    Changed,
    Deleted,
}

/// A field that changed, in words. Both values are `None` if the field is secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    pub field: &'static str,
    pub before: Option<String>,
    pub after: Option<String>,
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Change { field, before, after } = self;
        match (before.as_deref(), after.as_deref()) {
            (None, None) => write!(f, "{field} changed"),
            (before, after) => {
                write!(f, "{field} {} -> {}", before.unwrap_or("none"), after.unwrap_or("none"))
            }
        }
    }
}

/// A page of an object's history, at most `limit` entries; `from` is [`Page::next`] of the previous page.
///
/// # Errors
/// No object ever had this name, or `from` is invalid; a storage fault.
pub fn history(
    view: &View,
    kind: ObjectKind,
    name: &str,
    from: Option<&str>,
    limit: usize,
) -> Result<Page, Stop> {
    let of = (view, name, from, limit);
    let parsed = || About::Object.name(name);
    match kind {
        ObjectKind::Domain => page(of, domain::by_name(view, &parsed()?)?),
        ObjectKind::Host => page(of, host::by_name(view, &parsed()?)?.map(|(_, host)| host)),
        ObjectKind::Contact => page(of, contact::by_handle(view, name)?.map(|(_, contact)| contact)),
        ObjectKind::Registrar => page(of, registrar::by_handle(view, name)?.map(|(_, registrar)| registrar)),
        ObjectKind::Tld => page(of, tld::by_name(view, &parsed()?)?),
        ObjectKind::Person => page(of, person::by_name(view, name)?),
        ObjectKind::RoleSet => page(of, person::changed_role(view, name)?),
    }
}

fn page<R: Recorded>(
    (view, name, from, limit): (&View, &str, Option<&str>, usize),
    now: Option<R>,
) -> Result<Page, Stop> {
    let missing = |object: &str| Refusal::NotFound { about: About::Object, object: object.into() };
    let mut trail = match from {
        Some(from) => {
            Trail::<R>::resume(view, name, from).ok_or_else(|| missing("this place in the history"))?
        }
        None => Trail::begin(view, name, now)?,
    };
    let past = trail.by_ref().take(limit.clamp(1, PAGE_MAX));
    let entries = past.map(|past| entry(view, past?)).collect::<Result<Vec<_>, _>>()?;
    if entries.is_empty() {
        return Err(missing(name).into());
    }
    Ok(Page { entries, next: trail.place() })
}

fn entry<R: Recorded>(view: &View, past: Past<R>) -> Result<Entry, storage::Fault> {
    let Past { key, row, before, after, secrets } = past;
    let what = match (&before, &after) {
        (None, _) => What::Created,
        (_, None) => What::Deleted,
        _ => What::Changed,
    };
    let fields =
        |values: &Option<R::Was>| values.as_ref().map_or(Ok(Fields::new()), |values| values.fields(view));
    let mut changes = changes(fields(&before)?, fields(&after)?);
    changes.extend(secrets.into_iter().map(|field| Change { field, before: None, after: None }));
    let (by, reason) = show::actor(view, &row.by)?;
    Ok(Entry {
        row: key,
        at: row.at,
        due: row.due,
        by,
        reason,
        approver: row.approver.map(|by| show::actor(view, &by)).transpose()?.map(|(name, _)| name),
        verb: row.verb.into(),
        object: row.object.into(),
        what,
        changes,
    })
}

/// The fields that differ, in their usual order.
fn changes(before: Fields, after: Fields) -> Vec<Change> {
    let new = after.into_iter().map(|(field, after)| Change { field, before: None, after });
    let mut changes: Vec<Change> = new.collect();
    for (field, before) in before {
        match changes.iter_mut().find(|change| change.field == field) {
            Some(change) => change.before = before,
            None => changes.push(Change { field, before, after: None }),
        }
    }
    changes.retain(|change| change.before != change.after);
    changes
}
