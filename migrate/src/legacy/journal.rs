//! Converts the journal. An old row had the old values as texts. Today's has events, from which come the history of
//! each object and the messages in the poll queues.

use super::{
    convert::{self, for_each},
    rows as old,
};
use registry::{
    DomainName, Outcome, Timestamp,
    contact::ContactWas,
    domain::DomainWas,
    event::{Event, EventKey},
    journal::{JournalKey, JournalRow},
    keys::{KeyEpoch, Stage},
    news::News,
    record::{Changed, Recorded},
    registrar::{self, PostalAddress, Profile, RegistrarWas, Suspension},
    tables::{
        CONTACT, CONTACT_HANDLE, DOMAIN, HOST, HOST_NAME, JOURNAL, KEY_EPOCH, POLL, REGISTRAR,
        REGISTRAR_HANDLE, TLD,
    },
    tld::MarkKind,
};
use std::collections::BTreeMap;
use storage::{Fault, Key, Read, Record, Store, Table, Tx, View};

/// The objects must be converted already.
pub fn convert(from: &View, to: &Store) -> Result<(), Fault> {
    let mut converter =
        Converter { profiles: former_profiles(from)?, messages: BTreeMap::new(), activated: BTreeMap::new() };
    for item in from.range(&old::POLL, ..) {
        let (key, old::Message { at, news: old::News::DomainAutoRenewed { name, .. } }) = item?;
        converter.messages.insert((name, at), key);
    }
    for_each(to, from.range(&old::JOURNAL, ..), |tx, (key, row)| {
        let is_done = matches!(row.outcome, old::Outcome::Done(_));
        let events = if is_done { converter.events(tx, key, &row)? } else { Vec::new() };
        let old::JournalRow { at, due, issued, svtrid, by, verb, object, outcome, .. } = row;
        let outcome = match outcome {
            old::Outcome::Done(reply) => Outcome::Done(convert::from_fields(&reply)?),
            old::Outcome::Refused(refusal) => Outcome::Refused(refusal.into()),
            old::Outcome::Internal => Outcome::Internal,
        };
        let (by, verb, object) = (convert::actor(by), verb.into(), object.into());
        tx.insert(
            &JOURNAL,
            &key,
            &JournalRow { at, due, issued, svtrid, by, approver: None, verb, object, outcome, events },
        )
    })?;
    match converter.messages.into_keys().next() {
        Some((name, at)) => Err(Fault::corrupt(format!("the journal lacks the renewal of {name} at {at}"))),
        None => Ok(()),
    }
}

struct Converter {
    /// A registrar's profile before each row that updated it.
    profiles: BTreeMap<JournalKey, Profile>,
    /// The keys of the waiting messages, by the domain and the time of its renewal.
    messages: BTreeMap<(String, Timestamp), (u64, u64)>,
    /// When each key epoch began.
    activated: BTreeMap<u32, Timestamp>,
}

impl Converter {
    /// The events of a row whose command succeeded.
    fn events(&mut self, tx: &mut Tx, key: JournalKey, row: &old::JournalRow) -> Result<Vec<Event>, Fault> {
        let object = &*row.object;
        let event = match &*row.verb {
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
                let was =
                    RegistrarWas { profile: self.profiles.remove(&key), ..registrar_was(&row.changes)? };
                link_registrar(tx, object, key, Some(was))?
            }
            "mark_name" | "unmark_name" => Event::Mark(convert::mark(former_mark(&row.changes)?)),
            "key_retire" => self.retirement(tx, row)?,
            "authinfo_unset" => return row.changes.iter().map(|(field, _)| unset(tx, field, key)).collect(),
            other => return Err(unreadable(other)),
        };
        Ok(vec![event])
    }

    fn renewal(&mut self, tx: &mut Tx, key: JournalKey, row: &old::JournalRow) -> Result<Vec<Event>, Fault> {
        let expired = row.due.ok_or_else(|| unreadable(&row.verb))?;
        if let Some(message) = self.messages.remove(&(row.object.clone(), expired)) {
            tx.insert(&POLL, &message, &EventKey { row: key, n: 0 })?;
        }
        // There were no transfers, so the sponsor is still the same.
        let to = get(tx, &DOMAIN, &name(&row.object)?)?.sponsor;
        let news = News::DomainAutoRenewed {
            name: row.object.clone(),
            expiry: expired.plus_years(1),
            refund_until: None,
        };
        let was = DomainWas { expiry: Some(expired), ..DomainWas::default() };
        Ok(vec![Event::Notice { to, news }, link_domain(tx, &row.object, key, Some(was))?])
    }

    fn retirement(&self, tx: &Tx, row: &old::JournalRow) -> Result<Event, Fault> {
        let epoch = epoch(&row.object)?;
        let since = *self.activated.get(&epoch).ok_or_else(|| unreadable(&row.object))?;
        let announced = row.changes.first().and_then(|(_, text)| Timestamp::parse(text));
        let stage = announced.map_or(Stage::Active { since }, |at| Stage::Retiring { since, at });
        Ok(Event::KeyEpoch(KeyEpoch { stage, ..get(tx, &KEY_EPOCH, &epoch)? }))
    }
}

/// Makes `row` the newest one in an object's history. `was` has its old values; `None`: it was created.
fn link<K: Key, R: Recorded + Clone>(
    tx: &mut Tx,
    table: &Table<K, R>,
    key: &K,
    name: R::Name,
    row: JournalKey,
    was: Option<R::Was>,
) -> Result<Event, Fault> {
    let old = get(tx, table, key)?;
    let mut new = old.clone();
    new.set_row(row);
    tx.replace(table, key, &old, &new)?;
    Ok(R::event(
        name,
        was.map_or(Changed::Made, |was| Changed::From { was: Box::new(was), before: old.row() }),
    ))
}

fn link_domain(tx: &mut Tx, text: &str, row: JournalKey, was: Option<DomainWas>) -> Result<Event, Fault> {
    link(tx, &DOMAIN, &name(text)?, name(text)?, row, was)
}

fn link_contact(tx: &mut Tx, handle: &str, row: JournalKey, was: Option<ContactWas>) -> Result<Event, Fault> {
    let id = get(tx, &CONTACT_HANDLE, &registry::contact::fold(handle))?;
    link(tx, &CONTACT, &id, handle.to_owned(), row, was)
}

fn link_registrar(
    tx: &mut Tx,
    handle: &str,
    row: JournalKey,
    was: Option<RegistrarWas>,
) -> Result<Event, Fault> {
    let id = get(tx, &REGISTRAR_HANDLE, &registrar::fold(handle))?;
    let handle = get(tx, &REGISTRAR, &id)?.handle;
    link(tx, &REGISTRAR, &id, handle, row, was)
}

/// `field` is `authInfo of NAME` or `authInfo of contact HANDLE`.
fn unset(tx: &mut Tx, field: &str, row: JournalKey) -> Result<Event, Fault> {
    let object = field.strip_prefix("authInfo of ").ok_or_else(|| unreadable(field))?;
    match object.strip_prefix("contact ") {
        Some(handle) => {
            link_contact(tx, handle, row, Some(ContactWas { authinfo: true, ..ContactWas::default() }))
        }
        None => link_domain(tx, object, row, Some(DomainWas { authinfo: true, ..DomainWas::default() })),
    }
}

/// The old values of a registrar, except for its profile.
fn registrar_was(changes: &old::Changes) -> Result<RegistrarWas, Fault> {
    let mut was = RegistrarWas::default();
    for (field, text) in changes {
        match &**field {
            "password" => was.password = true,
            "sessions_max" => was.sessions_max = Some(text.parse().map_err(|_| unreadable(text))?),
            "certificate" => was.certificates = Some(convert::certificates(fingerprint(text))),
            // "no", or "since INSTANT: NOTE"
            "suspended" => {
                let parts = text.strip_prefix("since ").and_then(|rest| rest.split_once(": "));
                let suspension = parts
                    .map(|(since, note)| instant(since).map(|since| Suspension { since, note: note.into() }));
                was.suspended = Some(suspension.transpose()?);
            }
            _ => {}
        }
    }
    Ok(was)
}

/// Undoes the updates of registrars, newest first: an old row has only the fields that changed.
fn former_profiles(from: &View) -> Result<BTreeMap<JournalKey, Profile>, Fault> {
    let mut profiles = BTreeMap::new();
    for item in from.range(&old::REGISTRAR, ..) {
        let (_, registrar) = item?;
        profiles.insert(registrar::fold(&registrar.handle), registrar.profile);
    }
    let mut former = BTreeMap::new();
    for item in from.range_rev(&old::JOURNAL, ..) {
        let (key, row) = item?;
        if row.verb == "registrar_update"
            && let Some(profile) = profiles.get_mut(&registrar::fold(&row.object))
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

fn undo(profile: &mut Profile, field: &str, text: String) {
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
    let (street, city, country) = (vec![street.into()], city.into(), country.into());
    Some(PostalAddress { street, city, state: None, postal_code: None, country })
}

/// `None` for the text "none".
fn fingerprint(hex: &str) -> Option<[u8; 32]> {
    let bytes = (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok());
    bytes.collect::<Option<Vec<u8>>>()?.try_into().ok()
}

fn former_mark(changes: &old::Changes) -> Result<old::Mark, Fault> {
    let [(_, kind), (_, since), (_, note)] = &changes[..] else { return Err(unreadable("a mark")) };
    let kind = if kind == "blocked" { MarkKind::Blocked } else { MarkKind::Reserved };
    Ok(old::Mark { kind, since: instant(since)?, note: note.clone() })
}

fn get<K: Key, V: Record>(tx: &Tx, table: &Table<K, V>, key: &K) -> Result<V, Fault> {
    let missing =
        || Fault::corrupt(format!("the journal names a row that the table {} lacks", table.meta().name));
    tx.get(table, key)?.ok_or_else(missing)
}

fn name(text: &str) -> Result<DomainName, Fault> {
    DomainName::parse(text).map_err(|_| unreadable(text))
}

fn instant(text: &str) -> Result<Timestamp, Fault> {
    Timestamp::parse(text).ok_or_else(|| unreadable(text))
}

fn epoch(object: &str) -> Result<u32, Fault> {
    object.strip_prefix("epoch ").and_then(|number| number.parse().ok()).ok_or_else(|| unreadable(object))
}

fn unreadable(text: &str) -> Fault {
    Fault::corrupt(format!("the old journal has {text:?}, which that version never wrote"))
}
