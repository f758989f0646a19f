//! Selects changes of domains, hosts and contacts by who made them, when and of what kind. It makes no difference
//! whether they came over EPP, through the API or from the panel.

use super::{
    history::{ChangedObject, ObjectChange, ObjectFinder},
    journal_search::first_at,
};
use crate::{
    Actor, CommandKind, ObjectKind, RegistrarId, SvTrid, Timestamp,
    domain::{DomainPrevious, DomainStage},
    engine::{
        event::Event,
        journal::{JournalKey, JournalRow},
        record_with_history::RecordChange,
    },
    view::paged_lists::journal_rows_of,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, StorageError, View};

/// How many rows one page examines. If that is not enough, the page ends early and says where to continue.
const SCANNED_MAX: usize = 50_000;
/// A bulk action's number, divided by this, is a log index before its first row. So a walk needs no index to find it.
const BULK_NUMBERS_PER_INDEX: u64 = 10_000;

words::words! {
    /// What a change did. One change can be of several types. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum ChangeType {
        NameServers = "name_servers",
        Dnssec = "dnssec",
        Glue = "glue",
        HostName = "host_name",
        Statuses = "statuses",
        Contacts = "contacts",
        ContactData = "contact_data",
        Authinfo = "authinfo",
        Create = "create",
        Renew = "renew",
        Transfer = "transfer",
        Delete = "delete",
        Restore = "restore",
    }
}

/// Which changes are meant. A change must meet all criteria; an absent one matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeSelection {
    /// Made by this registrar, one of its users or one of its tokens.
    pub registrar: Option<RegistrarId>,
    /// Made or approved by this user.
    pub user: Option<String>,
    /// Made with an API token of this name.
    pub token: Option<String>,
    /// From this instant on, inclusive.
    pub since: Option<Timestamp>,
    /// Before this instant.
    pub until: Option<Timestamp>,
    /// Of one of these types.
    pub kinds: Vec<ChangeType>,
    /// Part of this bulk action: see [`JournalRow::bulk`].
    pub bulk: Option<u64>,
    /// Up to this log index, inclusive. It closes the selection: no later change can join it.
    pub last_index: Option<u64>,
}

/// What one journal row did to one object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelectedChange {
    pub key: JournalKey,
    pub at: Timestamp,
    pub by: Actor,
    pub object: ChangedObject,
    pub kinds: Vec<ChangeType>,
}

impl SelectedChange {
    /// The change with its old and new values. This reads one row for each later change of the object, so for several
    /// changes of one object call [`ChangedObject::changes`] once.
    pub fn load(&self, view: &View) -> Result<Option<ObjectChange>, StorageError> {
        Ok(self.object.changes(view, self.key)?.pop().filter(|change| change.key == self.key))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChangePage {
    /// The oldest first.
    pub changes: Vec<SelectedChange>,
    /// The row at which the next page begins. `None`: there are no more.
    pub next: Option<JournalKey>,
}

impl ChangeSelection {
    /// Whether a row meets all criteria but `kinds`, which are about its events.
    pub fn matches_row(&self, key: JournalKey, row: &JournalRow) -> bool {
        let mut users = [Some(&row.by), row.approver.as_ref()].into_iter().flatten().filter_map(actor_name);
        let is_token = |wanted: &String| matches!(&row.by, Actor::Token { name, .. } if **name == **wanted);
        self.registrar.is_none_or(|id| row.by.registrar() == Some(id))
            && self.user.as_ref().is_none_or(|wanted| users.any(|name| name == wanted))
            && self.token.as_ref().is_none_or(is_token)
            && self.since.is_none_or(|since| since <= row.at)
            && self.until.is_none_or(|until| row.at < until)
            && self.bulk.is_none_or(|bulk| row.bulk == Some(bulk))
            && self.last_index.is_none_or(|last| key.0 <= last)
    }

    /// Whether a row meets all criteria.
    pub fn selects_row(&self, key: JournalKey, row: &JournalRow) -> bool {
        self.matches_row(key, row)
            && (self.kinds.is_empty() || changed_objects(row).values().any(|kinds| self.matches_kinds(kinds)))
    }

    /// Whether a change of these types meets `kinds`.
    pub fn matches_kinds(&self, kinds: &[ChangeType]) -> bool {
        self.kinds.is_empty() || kinds.iter().any(|kind| self.kinds.contains(kind))
    }

    pub fn matches(&self, change: &ObjectChange) -> bool {
        self.matches_row(change.key, &change.row) && self.matches_kinds(&change.kinds)
    }

    /// No selected row is before this one.
    pub fn first_key(&self, db: &impl Read) -> Result<JournalKey, StorageError> {
        let job = self.bulk.map(|number| crate::bulk::by_number(db, number)).transpose()?.flatten();
        let of_bulk = job.map_or((self.bulk.unwrap_or(0) / BULK_NUMBERS_PER_INDEX, 0), |job| job.row);
        Ok(self.since.map(|since| first_at(db, since)).transpose()?.map_or(of_bulk, |key| key.max(of_bulk)))
    }

    /// The selected changes from the row `from` on, which is [`ChangePage::next`] of the previous page. A page ends with
    /// the row that reaches `limit`. It can be empty although more follow.
    pub fn walk(
        &self,
        view: &View,
        from: Option<JournalKey>,
        limit: usize,
    ) -> Result<ChangePage, StorageError> {
        let start = self.first_key(view)?.max(from.unwrap_or_default());
        // An undo must miss no renamed host, also while the indexes are being built.
        let mut finder = ObjectFinder::new(view, start, usize::MAX);
        let mut page = ChangePage::default();
        for (seen, item) in self.rows(view, previous_key(start), true)?.enumerate() {
            let (key, row) = item?;
            if page.changes.len() >= limit.max(1) || seen >= SCANNED_MAX {
                page.next = Some(key);
                break;
            }
            if !self.matches_row(key, &row) {
                continue;
            }

            for ((kind, name), kinds) in changed_objects(&row) {
                if self.matches_kinds(&kinds) {
                    let object = finder.holder(kind, name, key)?;
                    page.changes.push(SelectedChange { key, at: row.at, by: row.by.clone(), object, kinds });
                }
            }
        }
        Ok(page)
    }

    /// The rows after the one at `after` that may match, in either order. They lie within the selection's period.
    pub fn rows<'v>(
        &self,
        view: &'v View,
        after: Option<JournalKey>,
        oldest_first: bool,
    ) -> Result<Rows<'v>, StorageError> {
        let first = self.first_key(view)?;
        let closed = self.last_index.map(|last| (last.saturating_add(1), 0));
        let end = self.until.map(|until| first_at(view, until)).transpose()?.into_iter().chain(closed).min();
        let after =
            if oldest_first { after.max(previous_key(first)) } else { after.into_iter().chain(end).min() };

        let is_within = move |key: JournalKey| first <= key && end.is_none_or(|end| key < end);
        let rows = journal_rows_of(view, self.registrar, after, oldest_first)?;
        Ok(Box::new(rows.take_while(move |item| item.as_ref().ok().is_none_or(|(key, _)| is_within(*key)))))
    }
}

/// Rows of the journal, with their keys.
pub type Rows<'v> = Box<dyn Iterator<Item = Result<(JournalKey, JournalRow), StorageError>> + 'v>;

fn previous_key(key: JournalKey) -> Option<JournalKey> {
    match key {
        (index, 0) => Some((index.checked_sub(1)?, u16::MAX)),
        (index, step) => Some((index, step - 1)),
    }
}

/// A number for a bulk action whose commands are submitted one by one, after the state in `db`. `svtrid` is that of one
/// of them.
pub fn new_bulk_number(db: &impl Read, svtrid: SvTrid) -> u64 {
    // It tells actions apart that were reviewed on the same state.
    let suffix = svtrid.boot.wrapping_add(svtrid.seq) % BULK_NUMBERS_PER_INDEX;
    db.header().index * BULK_NUMBERS_PER_INDEX + suffix
}

fn actor_name(by: &Actor) -> Option<&str> {
    match by {
        Actor::Operator { who, .. } => Some(who.name()),
        Actor::User { name, .. } => Some(name),
        Actor::Registrar(_) | Actor::Token { .. } | Actor::System => None,
    }
}

/// The domains, hosts and contacts that a row changed, by their names after it, and how.
pub fn changed_objects(row: &JournalRow) -> BTreeMap<(ObjectKind, &str), Vec<ChangeType>> {
    let mut all: BTreeMap<_, Vec<ChangeType>> = BTreeMap::new();
    for event in &row.events {
        let (object, kinds) = match event {
            Event::Domain { name, change } => {
                ((ObjectKind::Domain, name.as_str()), types_of(change, |was| domain_types(row, was)))
            }
            Event::Host { name, change } => {
                let kinds = types_of(change, |was| {
                    vec![
                        (ChangeType::Glue, was.addresses.is_some()),
                        (ChangeType::HostName, was.name.is_some()),
                        (ChangeType::Statuses, was.statuses.is_some()),
                    ]
                });
                ((ObjectKind::Host, name.as_str()), kinds)
            }
            Event::Contact { name, change } => {
                let kinds = types_of(change, |was| {
                    vec![
                        (ChangeType::Statuses, was.statuses.is_some()),
                        (ChangeType::ContactData, was.sealed || was.pending_email),
                        (ChangeType::Authinfo, was.authinfo),
                        (ChangeType::Transfer, was.transfer.is_some() || was.sponsor.is_some()),
                    ]
                });
                ((ObjectKind::Contact, name.as_str()), kinds)
            }
            _ => continue,
        };

        let known = all.entry(object).or_default();
        known.extend(kinds);
        known.sort_unstable();
        known.dedup();
    }
    all
}

/// `of_update` says for each type whether the old values show it.
fn types_of<W>(
    change: &RecordChange<W>,
    of_update: impl FnOnce(&W) -> Vec<(ChangeType, bool)>,
) -> Vec<ChangeType> {
    match change {
        RecordChange::Created => vec![ChangeType::Create],
        RecordChange::Deleted { .. } => vec![ChangeType::Delete],
        RecordChange::Updated { was, .. } => {
            of_update(was).into_iter().filter_map(|(kind, applies)| applies.then_some(kind)).collect()
        }
    }
}

fn domain_types(row: &JournalRow, was: &DomainPrevious) -> Vec<(ChangeType, bool)> {
    let was_deleted = was.stage.as_ref().is_some_and(DomainStage::is_deleted);
    let is_transfer = was.transfer.is_some() || was.sponsor.is_some();
    let is_delete = was.stage.is_some() && row.command_kind() == Some(CommandKind::DomainDelete);
    vec![
        (ChangeType::NameServers, was.hosts.is_some() || was.attributes.is_some()),
        (ChangeType::Dnssec, was.ds.is_some() || was.keys.is_some()),
        (ChangeType::Statuses, was.statuses.is_some()),
        (ChangeType::Contacts, was.registrant.is_some() || was.contacts.is_some()),
        (ChangeType::Authinfo, was.authinfo),
        (ChangeType::Renew, was.expiry.is_some() && !(is_transfer || is_delete || was_deleted)),
        (ChangeType::Transfer, is_transfer),
        (ChangeType::Delete, is_delete),
        // The registry itself only moves a deleted domain on towards its purge.
        (ChangeType::Restore, was_deleted && row.by != Actor::System),
    ]
}
