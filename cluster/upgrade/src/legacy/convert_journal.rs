//! Converts the journal. An old row had the old values as texts. Today's has events, from which come the history of
//! each object and the messages in the poll queues.

use super::{
    convert_objects::{self, for_each},
    table_formats as old,
};
use data_encoding::HEXLOWER_PERMISSIVE;
use registry::{
    DomainName, Outcome, RegistrarId, Timestamp,
    contact::ContactPrevious,
    crypto::keys::{EpochStage, KeyEpoch},
    domain::DomainPrevious,
    engine::{
        event::{Event, EventKey},
        journal::{JournalKey, JournalRow},
        record_with_history::{RecordChange, RecordWithHistory},
        tables::{
            CONTACT, CONTACT_HANDLE, DOMAIN, HOST, HOST_NAME, JOURNAL, KEY_EPOCH, POLL, REGISTRAR,
            REGISTRAR_HANDLE, TLD,
        },
    },
    poll::message::PollMessage,
    registrar,
    registrar::{PostalAddress, RegistrarPrevious, RegistrarProfile, Suspension},
    tld::ReservationType,
};
use std::collections::BTreeMap;
use storage::{Key, Read, Record, StorageError, Store, Table, Tx, View};

/// The objects must be converted already.
pub fn convert(from: &View, to: &Store) -> Result<(), StorageError> {
    let mut converter = Converter {
        profiles: previous_profiles(from)?,
        messages: BTreeMap::new(),
        activated: BTreeMap::new(),
    };
    for item in from.range(&old::POLL, ..) {
        let (key, old::Message { at, news: old::PollMessage::DomainAutoRenewed { name, .. } }) = item?;
        converter.messages.insert((name, at), key);
    }

    for_each(to, from.range(&old::JOURNAL, ..), |tx, (key, row)| {
        let is_done = matches!(row.outcome, old::Outcome::Done(_));
        let events = if is_done { converter.events(tx, key, &row)? } else { Vec::new() };
        let old::JournalRow { at, due, issued, svtrid, by, command, object, outcome, .. } = row;
        let outcome = match outcome {
            old::Outcome::Done(reply) => Outcome::Done(convert_objects::from_fields(&reply)?),
            old::Outcome::Refused(refusal) => Outcome::Refused(refusal.into()),
            old::Outcome::Internal => Outcome::Internal,
        };
        let by = convert_objects::actor(by);
        let command = command.into();
        let object = object.into();
        tx.insert(
            &JOURNAL,
            &key,
            &JournalRow {
                at,
                due,
                issued,
                svtrid,
                by,
                approver: None,
                command,
                object,
                outcome,
                events,
                bulk: None,
            },
        )
    })?;

    match converter.messages.into_keys().next() {
        Some((name, at)) => {
            Err(StorageError::corrupt(format!("the journal lacks the renewal of {name} at {at}")))
        }
        None => Ok(()),
    }
}

struct Converter {
    /// A registrar's profile before each row that updated it.
    profiles: BTreeMap<JournalKey, RegistrarProfile>,
    /// The keys of the waiting messages, by the domain and the time of its renewal.
    messages: BTreeMap<(String, Timestamp), (RegistrarId, u64)>,
    /// When each key epoch began.
    activated: BTreeMap<u32, Timestamp>,
}

impl Converter {
    /// The events of a row whose command succeeded.
    fn events(
        &mut self,
        tx: &mut Tx,
        key: JournalKey,
        row: &old::JournalRow,
    ) -> Result<Vec<Event>, StorageError> {
        let object = &*row.object;
        let event = match &*row.command {
            "tld_create" => link(tx, &TLD, &name(object)?, name(object)?, key, None)?,
            "domain_create" => link_domain(tx, object, key, None)?,
            "host_create" => {
                let id = get(tx, &HOST_NAME, &name(object)?)?;
                link(tx, &HOST, &id, name(object)?, key, None)?
            }
            "contact_create" => link_contact(tx, object, key, None)?,
            "registrar_create" => link_registrar(tx, object, key, None)?,
            "auto_renew" => return self.renewal(tx, key, row),
            "key_activate" => {
                self.activated.insert(epoch(object)?, row.at);
                return Ok(Vec::new());
            }
            _ if row.changes.is_empty() => return Ok(Vec::new()),
            "registrar_password" | "registrar_suspend" | "registrar_resume" | "registrar_update" => {
                let previous = RegistrarPrevious {
                    profile: self.profiles.remove(&key),
                    ..previous_registrar(&row.changes)?
                };
                link_registrar(tx, object, key, Some(previous))?
            }
            "mark_name" | "unmark_name" => {
                Event::LabelEntry(convert_objects::label_entry(previous_label_entry(&row.changes)?))
            }
            "key_retire" => self.retirement(tx, row)?,
            "authinfo_unset" => return row.changes.iter().map(|(field, _)| unset(tx, field, key)).collect(),
            other => return Err(unreadable(other)),
        };
        Ok(vec![event])
    }

    fn renewal(
        &mut self,
        tx: &mut Tx,
        key: JournalKey,
        row: &old::JournalRow,
    ) -> Result<Vec<Event>, StorageError> {
        let expired = row.due.ok_or_else(|| unreadable(&row.command))?;
        if let Some(message) = self.messages.remove(&(row.object.clone(), expired)) {
            tx.insert(&POLL, &message, &EventKey { row: key, n: 0 })?;
        }
        // There were no transfers, so the sponsor is still the same.
        let to = get(tx, &DOMAIN, &name(&row.object)?)?.sponsor;
        let news = PollMessage::DomainAutoRenewed {
            name: row.object.clone(),
            expiry: expired.plus_years(1),
            refund_until: None,
        };
        let previous = DomainPrevious { expiry: Some(expired), ..DomainPrevious::default() };
        Ok(vec![Event::Notice { to, message: news }, link_domain(tx, &row.object, key, Some(previous))?])
    }

    fn retirement(&self, tx: &Tx, row: &old::JournalRow) -> Result<Event, StorageError> {
        let epoch = epoch(&row.object)?;
        let since = *self.activated.get(&epoch).ok_or_else(|| unreadable(&row.object))?;
        let announced = row.changes.first().and_then(|(_, text)| Timestamp::parse(text));
        let stage = announced.map_or(EpochStage::Active { since }, |at| EpochStage::Retiring { since, at });
        Ok(Event::KeyEpoch(KeyEpoch { stage, ..get(tx, &KEY_EPOCH, &epoch)? }))
    }
}

/// Makes `row` the newest one in an object's history. `previous` has its old values; `None`: it was created.
fn link<K: Key, R: RecordWithHistory + Clone>(
    tx: &mut Tx,
    table: &Table<K, R>,
    key: &K,
    name: R::Name,
    row: JournalKey,
    previous: Option<R::Previous>,
) -> Result<Event, StorageError> {
    let old = get(tx, table, key)?;
    let mut new = old.clone();
    new.set_row(row);
    tx.replace(table, key, &old, &new)?;
    Ok(R::event(
        name,
        previous.map_or(RecordChange::Created, |previous| RecordChange::Updated {
            was: Box::new(previous),
            before: old.row(),
        }),
    ))
}

fn link_domain(
    tx: &mut Tx,
    text: &str,
    row: JournalKey,
    previous: Option<DomainPrevious>,
) -> Result<Event, StorageError> {
    link(tx, &DOMAIN, &name(text)?, name(text)?, row, previous)
}

fn link_contact(
    tx: &mut Tx,
    handle: &str,
    row: JournalKey,
    previous: Option<ContactPrevious>,
) -> Result<Event, StorageError> {
    let id = get(tx, &CONTACT_HANDLE, &registry::contact::fold_handle(handle))?;
    link(tx, &CONTACT, &id, handle.to_owned(), row, previous)
}

fn link_registrar(
    tx: &mut Tx,
    handle: &str,
    row: JournalKey,
    previous: Option<RegistrarPrevious>,
) -> Result<Event, StorageError> {
    let id = get(tx, &REGISTRAR_HANDLE, &registrar::fold_handle(handle))?;
    let handle = get(tx, &REGISTRAR, &id)?.handle;
    link(tx, &REGISTRAR, &id, handle, row, previous)
}

/// `field` is `authInfo of NAME` or `authInfo of contact HANDLE`.
fn unset(tx: &mut Tx, field: &str, row: JournalKey) -> Result<Event, StorageError> {
    let object = field.strip_prefix("authInfo of ").ok_or_else(|| unreadable(field))?;
    match object.strip_prefix("contact ") {
        Some(handle) => link_contact(
            tx,
            handle,
            row,
            Some(ContactPrevious { authinfo: true, ..ContactPrevious::default() }),
        ),
        None => {
            link_domain(tx, object, row, Some(DomainPrevious { authinfo: true, ..DomainPrevious::default() }))
        }
    }
}

/// The old values of a registrar, except for its profile.
fn previous_registrar(changes: &old::Changes) -> Result<RegistrarPrevious, StorageError> {
    let mut previous = RegistrarPrevious::default();
    for (field, text) in changes {
        match &**field {
            "password" => previous.password = true,
            "sessions_max" => previous.sessions_max = Some(text.parse().map_err(|_| unreadable(text))?),
            "certificate" => previous.certificates = Some(convert_objects::certificates(fingerprint(text))),
            // "no", or "since INSTANT: NOTE"
            "suspended" => {
                let parts = text.strip_prefix("since ").and_then(|rest| rest.split_once(": "));
                let suspension = parts.map(|(since, note)| {
                    instant(since).map(|since| Suspension { since, note: note.into(), is_freeze: false })
                });
                previous.suspended = Some(suspension.transpose()?);
            }
            _ => {}
        }
    }
    Ok(previous)
}

/// Undoes the updates of registrars, newest first: an old row has only the fields that changed.
fn previous_profiles(from: &View) -> Result<BTreeMap<JournalKey, RegistrarProfile>, StorageError> {
    let mut profiles = BTreeMap::new();
    for item in from.range(&old::REGISTRAR, ..) {
        let (_, registrar) = item?;
        profiles.insert(registrar::fold_handle(&registrar.handle), registrar.profile);
    }
    let mut former = BTreeMap::new();
    for item in from.range_rev(&old::JOURNAL, ..) {
        let (key, row) = item?;
        if row.command == "registrar_update"
            && let Some(profile) = profiles.get_mut(&registrar::fold_handle(&row.object))
        {
            let after = profile.clone();
            row.changes.into_iter().for_each(|(field, text)| undo(profile, &field, text));
            if *profile != after {
                former.insert(key, profile.clone());
            }
        }
    }
    Ok(former)
}

fn undo(profile: &mut RegistrarProfile, field: &str, text: String) {
    let value = Some(text.clone()).filter(|text| text != "none");
    match field {
        "name" => profile.name = text,
        "iana_id" => profile.iana_id = text.parse().ok(),
        "url" => profile.url = value,
        "whois_server" => profile.whois_server = value,
        "rdap_url" => profile.rdap_url = value,
        "abuse_email" => profile.abuse_email = value,
        "abuse_phone" => profile.abuse_phone = value,
        "address" => profile.address = address(&text),
        "phone" => profile.phone = value,
        "fax" => profile.fax = value,
        "email" => profile.email = value,
        _ => {}
    }
}

/// The old journal has an address as one line, and histories show it as the same line. Only its first part and its
/// last are certain, so the rest counts as the city.
fn address(line: &str) -> Option<PostalAddress> {
    let (street, rest) = line.split_once(", ")?;
    let (city, country) = rest.rsplit_once(", ")?;
    let street = vec![street.into()];
    let city = city.into();
    let country = country.into();
    Some(PostalAddress { street, city, state: None, postal_code: None, country })
}

/// `None` for the text "none".
fn fingerprint(hex: &str) -> Option<[u8; 32]> {
    HEXLOWER_PERMISSIVE.decode(hex.as_bytes()).ok()?.try_into().ok()
}

fn previous_label_entry(changes: &old::Changes) -> Result<old::LabelEntry, StorageError> {
    let [(_, kind), (_, since), (_, note)] = &changes[..] else { return Err(unreadable("a mark")) };
    let kind = if kind == "blocked" { ReservationType::Blocked } else { ReservationType::Reserved };
    Ok(old::LabelEntry { kind, since: instant(since)?, note: note.clone() })
}

fn get<K: Key, V: Record>(tx: &Tx, table: &Table<K, V>, key: &K) -> Result<V, StorageError> {
    let missing = || {
        StorageError::corrupt(format!("the journal names a row that the table {} lacks", table.meta().name))
    };
    tx.get(table, key)?.ok_or_else(missing)
}

fn name(text: &str) -> Result<DomainName, StorageError> {
    DomainName::parse(text).map_err(|_| unreadable(text))
}

fn instant(text: &str) -> Result<Timestamp, StorageError> {
    Timestamp::parse(text).ok_or_else(|| unreadable(text))
}

fn epoch(object: &str) -> Result<u32, StorageError> {
    object.strip_prefix("epoch ").and_then(|number| number.parse().ok()).ok_or_else(|| unreadable(object))
}

fn unreadable(text: &str) -> StorageError {
    StorageError::corrupt(format!("the old journal has {text:?}, which that version never wrote"))
}
