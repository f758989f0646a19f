//! What a source row adds to an index or a sum, and how that is written.

use super::{CaseRank, DomainKey, LedgerGroup, LedgerSum, LinkGroup};
use crate::{
    DomainName, RegistrarId,
    engine::{
        journal::JournalKey,
        tables::{
            CASE_QUEUE, DOMAIN_GROUP, HOST_RENAME, HOST_SUFFIX, LEDGER_SUM, LINK_COUNT, REFERENCE,
            REGISTRANT_DOMAIN, REGISTRAR_JOURNAL, SPONSORED,
        },
    },
};
use storage::{RawKey, Read, StorageError, TableMeta, Tx};

/// A key of an index, or a share of a sum. Each variant is named after its table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    DomainGroup(DomainKey),
    /// One link.
    LinkCount(LinkGroup),
    RegistrantDomain((LinkGroup, DomainName)),
    Sponsored((RegistrarId, u8, String)),
    HostSuffix((bool, String)),
    Reference((String, u8, String)),
    CaseQueue(CaseRank),
    RegistrarJournal((RegistrarId, JournalKey)),
    HostRename((String, JournalKey, String)),
    /// One ledger entry. It is never removed.
    LedgerSum(LedgerGroup, LedgerSum),
}

/// Removes the entries that a row no longer has, and adds its new ones.
pub(super) fn replace(tx: &mut Tx, old: &[Entry], new: &[Entry]) -> Result<(), StorageError> {
    old.iter().filter(|entry| !new.contains(entry)).try_for_each(|entry| entry.write(tx, false))?;
    new.iter().filter(|entry| !old.contains(entry)).try_for_each(|entry| entry.write(tx, true))
}

impl Entry {
    /// Its table, and its key there.
    pub(super) fn location(&self) -> (TableMeta, RawKey) {
        match self {
            Entry::DomainGroup(key) => (DOMAIN_GROUP.meta(), RawKey::of(key)),
            Entry::LinkCount(key) => (LINK_COUNT.meta(), RawKey::of(key)),
            Entry::RegistrantDomain(key) => (REGISTRANT_DOMAIN.meta(), RawKey::of(key)),
            Entry::Sponsored(key) => (SPONSORED.meta(), RawKey::of(key)),
            Entry::HostSuffix(key) => (HOST_SUFFIX.meta(), RawKey::of(key)),
            Entry::Reference(key) => (REFERENCE.meta(), RawKey::of(key)),
            Entry::CaseQueue(key) => (CASE_QUEUE.meta(), RawKey::of(key)),
            Entry::RegistrarJournal(key) => (REGISTRAR_JOURNAL.meta(), RawKey::of(key)),
            Entry::HostRename(key) => (HOST_RENAME.meta(), RawKey::of(key)),
            Entry::LedgerSum(key, _) => (LEDGER_SUM.meta(), RawKey::of(key)),
        }
    }

    /// A key may be there or gone already. A sum is changed each time.
    pub(super) fn write(&self, tx: &mut Tx, is_added: bool) -> Result<(), StorageError> {
        match self {
            // Every create has this entry, so it saves the look-up.
            Entry::DomainGroup(key) if is_added => tx.add(&DOMAIN_GROUP, key),
            Entry::LinkCount(group) => match (tx.get(&LINK_COUNT, group)?, is_added) {
                (None, true) => tx.insert(&LINK_COUNT, group, &1),
                (None, false) => Ok(()),
                (Some(old), true) => tx.replace(&LINK_COUNT, group, &old, &old.saturating_add(1)),
                (Some(old @ 0..=1), false) => tx.remove(&LINK_COUNT, group, &old),
                (Some(old), false) => tx.replace(&LINK_COUNT, group, &old, &(old - 1)),
            },
            Entry::LedgerSum(group, more) => match tx.get(&LEDGER_SUM, group)? {
                Some(old) => tx.replace(&LEDGER_SUM, group, &old, &old.plus(*more)),
                None => tx.insert(&LEDGER_SUM, group, more),
            },
            _ => {
                let (index, key) = self.location();
                tx.set_raw(index, &key, is_added.then(Vec::new))
            }
        }
    }
}
