//! The stored fields of a domain, host or contact at an instant of the past. They say nothing about the zone.

use super::{
    BeforeAndAfter, ChangeValues, ChangedObject, ObjectFinder, changed_object::present_host, host_name_before,
};
use crate::{
    ContactId, ObjectKind, RegistrarId, Timestamp,
    audit::{journal_search::first_at, selection::ChangeType},
    auth::Tenant,
    contact,
    crypto::seal::Sealed,
    engine::{
        journal::JournalKey,
        record_with_history::{FieldValue, FieldValues, PreviousValues, change_chain::ChangeChain},
        tables::{FORMER_CONTACT, FORMER_CONTACT_END},
    },
    registrar,
    repository::RetentionSettings,
};
use storage::{Read, StorageError, View};

/// In how many of the latest rows a host's former name is found while the indexes of level 5 are not built.
pub const RENAMES_SCANNED_MAX: usize = 50_000;

/// An object as the journal had recorded it up to some row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastState {
    /// Its name or handle then.
    pub name: String,
    pub sponsor: RegistrarId,
    pub created: Timestamp,
    /// The row of its last change until then, and when that was written.
    pub row: JournalKey,
    pub changed: Timestamp,
    /// Without secrets and personal data. Hosts have the names that they had then.
    pub fields: FieldValues,
    object: ChangedObject,
}

/// The object that had a name at an instant, after all changes up to and including it. `None`: there was none, it
/// was imported later, or `reader` was not its sponsor then.
pub fn as_of(
    view: &View,
    reader: Tenant,
    kind: ObjectKind,
    name: &str,
    instant: Timestamp,
) -> Result<Option<PastState>, StorageError> {
    let state = state_before(view, kind, name, first_at(view, instant.plus_ms(1))?)?;
    Ok(state.filter(|state| reader.covers(state.sponsor)))
}

/// The same right before a row of the journal, whoever its sponsor was.
pub fn state_before(
    view: &View,
    kind: ObjectKind,
    name: &str,
    key: JournalKey,
) -> Result<Option<PastState>, StorageError> {
    let object = ObjectFinder::new(view, key, RENAMES_SCANNED_MAX).holder(kind, name, key)?;
    // A host may have got the name only later.
    Ok(load(view, &object, key)?.filter(|state| state.name.eq_ignore_ascii_case(name)))
}

fn load(view: &View, object: &ChangedObject, key: JournalKey) -> Result<Option<PastState>, StorageError> {
    let Some(change) = object.last_change_before(view, key)? else { return Ok(None) };
    let state =
        |name: String, sponsor: Option<RegistrarId>, created: Option<Timestamp>, fields: FieldValues| {
            Some(PastState {
                name,
                sponsor: sponsor?,
                created: created?,
                row: change.key,
                changed: change.row.at,
                fields,
                object: object.clone(),
            })
        };

    match &change.values {
        ChangeValues::Domain(values) => {
            let BeforeAndAfter { after: Some(domain), .. } = &**values else { return Ok(None) };
            Ok(state(object.name.clone(), domain.sponsor, domain.created, fields_before(view, domain, key)?))
        }
        ChangeValues::Contact(values) => {
            let BeforeAndAfter { after: Some(contact), .. } = &**values else { return Ok(None) };
            let handle = contact.handle.clone().unwrap_or_default();
            Ok(state(handle, contact.sponsor, contact.created, contact.fields(view)?))
        }
        ChangeValues::Host(values) => {
            let BeforeAndAfter { after: Some(host), .. } = &**values else { return Ok(None) };
            let mut sponsor = host.sponsor;
            let mut fields = host.fields(view)?;

            // A subordinate host follows its domain's transfers without a change of its own row.
            if let Some(Some(domain)) = &host.superordinate
                && let Some(domain) = state_before(view, ObjectKind::Domain, domain.as_str(), key)?
            {
                sponsor = Some(domain.sponsor);
                replace(
                    &mut fields,
                    "sponsor",
                    FieldValue::Text(registrar::handle_of(view, domain.sponsor)?),
                );
            }
            let name = host.name.as_ref().map(ToString::to_string).unwrap_or_default();
            Ok(state(name, sponsor, host.created, fields))
        }
    }
}

fn replace(fields: &mut FieldValues, field: &str, new: FieldValue) {
    if let Some((_, value)) = fields.iter_mut().find(|(name, _)| *name == field) {
        *value = Some(new);
    }
}

/// Values for display, with hosts named as they were right before the row `key`.
pub(crate) fn fields_before(
    view: &View,
    values: &impl PreviousValues,
    key: JournalKey,
) -> Result<FieldValues, StorageError> {
    let mut fields = values.fields(view)?;
    let mut names = Vec::new();
    for id in values.host_ids() {
        names.push(host_name_before(view, *id, key)?.unwrap_or_else(|| format!("number {}", id.0)));
    }
    if !names.is_empty() {
        replace(
            &mut fields,
            "name servers",
            FieldValue::List(names.into_iter().map(FieldValue::Text).collect()),
        );
    }
    Ok(fields)
}

impl PastState {
    /// A contact's data of that time. `None`: it was not kept, or is erased or expired. The caller must record the access
    /// in the journal before it shows anything.
    pub fn personal_data(&self, view: &View) -> Result<Option<Sealed>, StorageError> {
        let later = self.object.changes(view, self.row)?.into_iter().rev().filter(|it| it.key != self.row);
        let days = RetentionSettings::load(view)?.former_contact_days;
        let now = Timestamp(view.header().state_time);
        for change in later {
            if !change.kinds.contains(&ChangeType::Delete) && !change.secrets.contains(&"data") {
                continue;
            }

            // A deleted contact's number is known only to the versions themselves.
            let ended = change.row.due.unwrap_or(change.row.at);
            let first = |ms: i64| (ms, (ContactId::NONE, 0, 0));
            for item in view.keys(&FORMER_CONTACT_END, first(ended.0)..first(ended.0 + 1)) {
                let (_, key) = item?;
                if (key.1, key.2) == change.key
                    && let Some(version) = view.get(&FORMER_CONTACT, &key)?
                    && version.handle == self.name
                {
                    // An expired version must stay hidden even if the sweep has not erased it yet.
                    return Ok((now < ended.plus_days(days)).then_some(version.sealed));
                }
            }
            return Ok(None);
        }
        Ok(contact::by_handle(view, &self.name)?.map(|(_, contact)| contact.sealed))
    }
}

/// The name under which the history of a host is found: this one, or the last name of a host that was renamed from it.
pub fn last_host_name(view: &View, name: &str) -> Result<String, StorageError> {
    // This is the present host of that name, or else the last one that ended with it.
    let own = ChangeChain::begin(view, name, present_host(view, name)?)?.next().transpose()?;
    if own.is_some() {
        return Ok(name.to_ascii_lowercase());
    }
    Ok(ObjectFinder::new(view, (0, 0), RENAMES_SCANNED_MAX).holder(ObjectKind::Host, name, (0, 0))?.name)
}
