//! Lists for people who work with the registry, page by page: contacts, hosts, transfers, messages, and the journal.
//! Each page begins at a key, examines a limited number of rows, and says where to continue. Registrars see only their
//! own objects.

use crate::{
    DomainName,
    contact::{self, Contact},
    domain::{Domain, settled},
    host::{Host, info},
    journal::{JournalKey, JournalRow},
    money::account_in,
    money::{Account, AccountKey, Currency, Party},
    tables::{ACCOUNT, CONTACT_HANDLE, DOMAIN_TRANSFER, HOST_NAME, JOURNAL},
    tld::Zones,
};
use storage::{Fault, Read, View};

/// How many rows one request examines.
const LOOKS_MAX: usize = 20_000;

/// The accounts of a registrar, by currency.
///
/// # Errors
/// A storage fault.
pub fn accounts(db: &View, registrar: u64) -> Result<Vec<(Currency, Account)>, Fault> {
    let first = Party::Registrar(registrar).key(Currency::default());
    let own = |item: &Result<(AccountKey, Account), Fault>| {
        item.as_ref().map_or(true, |(key, _)| (key.0, key.1) == (first.0, first.1))
    };
    let all = db.range(&ACCOUNT, first..).take_while(own);
    all.map(|item| item.map(|(key, account)| (key.2, account))).collect()
}

/// The account for clients that know only one: the first by currency from which the registrar pays in some TLD, or
/// else its first.
pub fn primary_account(db: &View, registrar: u64) -> Result<Option<(Currency, Account)>, Fault> {
    let mut in_use = Vec::new();
    for (_, tld) in Zones::of(db)?.names() {
        in_use.extend(account_in(db, &tld.policy, registrar)?.map(|(currency, _)| currency));
    }
    Ok(accounts(db, registrar)?.into_iter().min_by_key(|(currency, _)| !in_use.contains(currency)))
}

/// Part of a list, and the key at which it continues; `None`: this is the last part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slice<T, K = String> {
    pub items: Vec<T>,
    pub next: Option<K>,
}

fn slice<K: Clone, T>(
    keys: impl Iterator<Item = Result<K, Fault>>,
    most: usize,
    mut look: impl FnMut(&K) -> Result<Option<T>, Fault>,
) -> Result<Slice<T, K>, Fault> {
    let mut items = Vec::new();
    for (looks, key) in keys.enumerate() {
        let key = key?;
        if items.len() == most || looks == LOOKS_MAX {
            return Ok(Slice { items, next: Some(key) });
        }
        items.extend(look(&key)?);
    }
    Ok(Slice { items, next: None })
}

/// Contacts whose handles begin with `prefix`, sorted by handle, from the handle `from` on.
///
/// # Errors
/// A storage fault.
pub fn contacts(
    db: &View,
    registrar: Option<u64>,
    prefix: &str,
    from: Option<&str>,
    most: usize,
) -> Result<Slice<Contact>, Fault> {
    let prefix = contact::fold(prefix);
    let from = from.map_or_else(|| prefix.clone(), contact::fold).max(prefix.clone());
    let keys = db
        .row_keys(&CONTACT_HANDLE, from..)
        .take_while(|key| key.as_ref().map_or(true, |handle| handle.starts_with(&prefix)));
    slice(keys, most, |handle| {
        let found = contact::by_handle(db, handle)?.map(|(_, contact)| contact);
        Ok(found.filter(|contact| registrar.is_none_or(|own| contact.sponsor == own)))
    })
}

/// Hosts whose names begin with `prefix`, sorted by name, from the name `from` on.
///
/// # Errors
/// A storage fault.
pub fn hosts(
    db: &View,
    registrar: Option<u64>,
    prefix: &str,
    from: Option<&DomainName>,
    most: usize,
) -> Result<Slice<Host, DomainName>, Fault> {
    let prefix = prefix.to_ascii_lowercase();
    let first = DomainName::beginning(&prefix);
    let from = from.map_or_else(|| first.clone(), Clone::clone).max(first);
    let keys = db
        .row_keys(&HOST_NAME, from..)
        .take_while(|key| key.as_ref().map_or(true, |name| name.as_str().starts_with(&prefix)));
    slice(keys, most, |name| {
        let found = info::settled(db, name)?.map(|(_, host)| host);
        Ok(found.filter(|host| registrar.is_none_or(|own| host.sponsor == own)))
    })
}

/// Domains with pending transfers, next deadline first. For a registrar, these are its own domains, and those that it
/// has requested.
///
/// # Errors
/// A storage fault.
pub fn transfers(
    db: &View,
    registrar: Option<u64>,
) -> impl Iterator<Item = Result<(DomainName, Domain), Fault>> {
    let first = |id| (id, i64::MIN, DomainName::lowest());
    let id = registrar.unwrap_or(0);
    let pending = move |(_, _, name): (u64, i64, DomainName)| {
        let domain = settled(db, &name)?.filter(|domain| domain.pending_transfer().is_some());
        Ok(domain.map(|domain| (name, domain)))
    };
    let keys = db.keys(&DOMAIN_TRANSFER, first(id)..first(id + 1)).take(LOOKS_MAX);
    keys.filter_map(move |key| key.and_then(pending).transpose())
}

/// Journal rows before a key, newest first: all rows, or a registrar's own commands. Only rows that `wanted` accepts
/// are returned.
///
/// # Errors
/// A storage fault.
pub fn journal(
    db: &View,
    registrar: Option<u64>,
    before: Option<JournalKey>,
    most: usize,
    wanted: impl Fn(&JournalRow) -> bool,
) -> Result<Slice<(JournalKey, JournalRow), JournalKey>, Fault> {
    let mut items = Vec::new();
    let rows = db.range_rev(&JOURNAL, ..before.unwrap_or((u64::MAX, u16::MAX)));
    let mut last = None;
    for (looks, row) in rows.enumerate() {
        let (key, row) = row?;
        if items.len() == most || looks == LOOKS_MAX {
            return Ok(Slice { items, next: last });
        }
        last = Some(key);
        let is_own = registrar.is_none_or(|own| row.by.registrar() == Some(own));
        if is_own && wanted(&row) {
            items.push((key, row));
        }
    }
    Ok(Slice { items, next: None })
}
