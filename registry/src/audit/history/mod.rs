//! The history of an object: its changes, newest first. It starts at the journal row that the object's record names,
//! goes back to the object's creation, and on to earlier objects of the same name.
//!
//! Overdue tasks that have not run yet are not part of it. Refused commands are only in [`crate::engine::journal`].

mod as_of;
mod author;
mod changed_object;
mod command_preview;
mod visibility;

pub(crate) use as_of::fields_before;
pub use as_of::{PastState, RENAMES_SCANNED_MAX, as_of, last_host_name, state_before};
pub use author::Author;
pub use changed_object::{BeforeAndAfter, ChangeValues, ChangedObject, ObjectChange, host_name_before};
pub(crate) use changed_object::{ObjectFinder, RenameCache, deleted_host};
pub(crate) use command_preview::losses;
pub use command_preview::{CommandPreview, DomainLoss, ObjectDiff, PreviewDraft, preview_command};

use crate::{
    CommandKind, ObjectKind, RegistrarId, TaskName,
    auth::{self, Tenant},
    contact, domain,
    engine::{
        journal::JournalKey,
        record_with_history::{
            FieldValue, FieldValues, RecordWithHistory,
            change_chain::{ChainLink, ChangeChain},
        },
        refusal::{CommandField, Refusal, RuleError},
    },
    host, registrar, tld,
    types::time::Timestamp,
};
use std::fmt;
use storage::View;

/// How many entries a page has at most.
pub const PAGE_MAX: usize = 100;

/// A page of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistoryPage {
    /// The newest first.
    pub entries: Vec<HistoryEntry>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

/// Everything that one journal row did to an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryEntry {
    pub row: JournalKey,
    /// State time when it was carried out.
    pub at: Timestamp,
    /// For a scheduled task, the instant at which it took effect; `None` for a command.
    pub due: Option<Timestamp>,
    pub by: Author,
    /// The operator's reason; may be empty.
    pub reason: String,
    /// The second user, if one had to approve it.
    pub approver: Option<Author>,
    /// The command's name in the journal.
    pub command: String,
    /// The object that the command named. It can differ: a domain's purge also removes its subordinate hosts.
    pub object: String,
    pub change_kind: ChangeKind,
    pub changes: Vec<FieldChange>,
}

impl HistoryEntry {
    /// The command that made the change. `None` for a task, and for a name that this release doesn't know.
    pub fn command_kind(&self) -> Option<CommandKind> {
        CommandKind::from_name(&self.command)
    }

    /// The task that made the change.
    pub fn task_name(&self) -> Option<TaskName> {
        TaskName::parse(&self.command)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeKind {
    Created,
    Changed,
    Deleted,
}

/// A field that changed. Both values are `None` if the field is secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldChange {
    pub field: &'static str,
    pub before: Option<FieldValue>,
    pub after: Option<FieldValue>,
}

impl fmt::Display for FieldChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let FieldChange { field, before, after } = self;
        if before.is_none() && after.is_none() {
            return write!(f, "{field} changed");
        }
        write!(f, "{field} {} -> {}", before.clone().unwrap_or_default(), after.clone().unwrap_or_default())
    }
}

/// A page of what `reader` may see of an object's history, at most `limit` entries. It is empty if the object hasn't
/// changed since the reader took it over.
///
/// `from` is [`HistoryPage::next`] of the previous page. It says whose object this is, and contains its values. So a
/// registrar must get it only sealed.
///
/// # Errors
/// No object ever had this name, the reader may see nothing of it, or `from` is invalid.
pub fn history(
    view: &View,
    reader: Tenant,
    kind: ObjectKind,
    name: &str,
    from: Option<&str>,
    limit: usize,
) -> Result<HistoryPage, RuleError> {
    let owner = match reader {
        Tenant::Registry => None,
        Tenant::Registrar(_) => visibility::present_owner(view, kind, name)?,
    };
    if owner.is_some_and(|owner| !reader.covers(owner)) {
        return Err(not_found(name).into());
    }

    let request = PageRequest { view, reader, name, from, limit: limit.clamp(1, PAGE_MAX) };
    let parsed = || CommandField::Object.parse_name(name);
    let page = match kind {
        ObjectKind::Domain => request.read(domain::by_name(view, &parsed()?)?, |domain| domain.sponsor),
        ObjectKind::Host => {
            request.read(host::by_name(view, &parsed()?)?.map(|(_, host)| host), |host| host.sponsor)
        }
        ObjectKind::Contact => request
            .read(contact::by_handle(view, name)?.map(|(_, contact)| contact), |contact| contact.sponsor),
        ObjectKind::Registrar => {
            request.read(registrar::by_handle(view, name)?.map(|(_, registrar)| registrar), |_| owner)
        }
        ObjectKind::Tld => request.read(tld::by_name(view, &parsed()?)?, |_| owner),
        ObjectKind::User => request.read(auth::user_by_name(view, name)?, |_| owner),
        ObjectKind::RoleSet => request.read(auth::changed_role(view, name)?, |_| owner),
    }?;

    if page.entries.is_empty() && owner.is_none() {
        return Err(not_found(name).into());
    }
    Ok(page)
}

fn not_found(object: &str) -> Refusal {
    Refusal::NotFound { about: CommandField::Object, object: object.into() }
}

struct PageRequest<'r> {
    view: &'r View,
    reader: Tenant,
    name: &'r str,
    from: Option<&'r str>,
    limit: usize,
}

impl PageRequest<'_> {
    /// `now` is the object's record. `owner` says which registrar had the object while it had some values.
    fn read<R: RecordWithHistory>(
        &self,
        now: Option<R>,
        owner: impl Fn(&R::Previous) -> Option<RegistrarId>,
    ) -> Result<HistoryPage, RuleError> {
        let PageRequest { view, reader, name, from, limit } = *self;
        let mut chain = match from {
            Some(from) => ChangeChain::<R>::resume(view, name, from)
                .ok_or_else(|| not_found("this place in the history"))?,
            None => ChangeChain::begin(view, name, now)?,
        };

        let mut entries = Vec::new();
        let mut cursor = None;
        while let Some(link) = chain.next().transpose()? {
            if !visibility::is_visible(view, reader, &link, &owner)? {
                break;
            }
            // Only now is it known that the reader may see a further page.
            if entries.len() == limit {
                return Ok(HistoryPage { entries, next: cursor });
            }

            let entry = entry(view, reader, link)?;
            let is_oldest = visibility::is_oldest_visible(reader, &entry);
            entries.push(entry);
            if is_oldest {
                break;
            }
            cursor = chain.cursor();
        }
        Ok(HistoryPage { entries, next: None })
    }
}

fn entry<R: RecordWithHistory>(
    view: &View,
    reader: Tenant,
    link: ChainLink<R>,
) -> Result<HistoryEntry, storage::StorageError> {
    let ChainLink { key, row, name, before, after, secrets } = link;
    let change_kind = match (&before, &after) {
        (None, _) => ChangeKind::Created,
        (_, None) => ChangeKind::Deleted,
        _ => ChangeKind::Changed,
    };

    let fields = |values: &Option<R::Previous>, key: JournalKey| {
        values.as_ref().map_or(Ok(FieldValues::new()), |values| fields_before(view, values, key))
    };
    let mut old_fields = fields(&before, key)?;
    // The row of a deleted host may still have had the sponsor from before its domain's transfer.
    if R::KIND == ObjectKind::Host
        && change_kind == ChangeKind::Deleted
        && let Some(state) = state_before(view, R::KIND, &name, key)?
    {
        old_fields = state.fields;
    }
    let mut changes = changes(old_fields, fields(&after, (key.0, key.1.saturating_add(1)))?);
    changes.extend(secrets.into_iter().map(|field| FieldChange { field, before: None, after: None }));

    let mut entry = HistoryEntry {
        row: key,
        at: row.at,
        due: row.due,
        by: Author::seen_by(view, reader, &row.by)?,
        reason: row.by.reason().into(),
        approver: row.approver.map(|by| Author::seen_by(view, reader, &by)).transpose()?,
        command: row.command.into(),
        object: row.object.into(),
        change_kind,
        changes,
    };
    if reader != Tenant::Registry {
        visibility::redact(&mut entry);
    }
    Ok(entry)
}

/// The fields that differ, in their usual order.
fn changes(before: FieldValues, after: FieldValues) -> Vec<FieldChange> {
    // A subordinate host changes its sponsor with its domain. Its next update only stores that.
    let is_subordinate_update =
        !after.is_empty() && before.iter().any(|(field, value)| *field == "below" && value.is_some());

    let new = after.into_iter().map(|(field, after)| FieldChange { field, before: None, after });
    let mut changes: Vec<FieldChange> = new.collect();
    for (field, before) in before {
        match changes.iter_mut().find(|change| change.field == field) {
            Some(change) => change.before = before,
            None => changes.push(FieldChange { field, before, after: None }),
        }
    }
    // A stage or a proof has parts that no reader is shown.
    let shown = |value: &Option<FieldValue>| value.as_ref().map(ToString::to_string);
    changes.retain(|change| shown(&change.before) != shown(&change.after));
    if is_subordinate_update {
        changes.retain(|change| change.field != "sponsor");
    }
    changes
}
