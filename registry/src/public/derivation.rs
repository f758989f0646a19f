//! The list of the tables that an edge has, and how a voter derives their rows.

use super::{
    contact::{self, LinkedContact},
    domain, drop_list, entity, host, journal_end, label, registrar, settings,
    unnamed_contacts::UnnamedContacts,
    withheld,
};
use crate::{
    ContactId, DomainName,
    engine::tables::*,
    tld::{PartReader, Tld, TldCache},
};
use std::{cell::RefCell, collections::BTreeMap, ops::Bound, rc::Rc, sync::Arc};
use storage::{Key, RawKey, Read, Record, StorageError, TableMeta, Tx, View, codec};

pub(super) const DERIVATIONS: &[Derivation] = &[
    Derivation::copy(LEVEL.meta()),
    Derivation::copy(NODE.meta()),
    Derivation::copy(BRANDING.meta()),
    Derivation::copy(PUBLIC_SETTINGS.meta()),
    Derivation::copy(SERVICE_NAME.meta()),
    Derivation::copy(REGISTRAR_HANDLE.meta()),
    Derivation::copy(REGISTRAR_IANA.meta()),
    Derivation::copy(REGISTRAR_NAME.meta()),
    Derivation::copy(HOST_NAME.meta()),
    Derivation::copy(RELEASED_LABEL.meta()),
    Derivation::copy(IDN_TABLE.meta()),
    Derivation::copy(IDN_SOURCE.meta()),
    Derivation::map(REPOSITORY.meta(), REPOSITORY.meta(), settings::repository_row),
    Derivation::map(TLD.meta(), TLD.meta(), settings::tld_row),
    Derivation::map(QUERY_RULE.meta(), QUERY_RULE.meta(), settings::query_rule_row),
    Derivation::map(IDN_STATE.meta(), IDN_STATE.meta(), label::idn_state_row),
    Derivation::map(IDN_LABEL.meta(), IDN_LABEL.meta(), label::idn_label_row),
    Derivation::map(VARIANT_SET.meta(), VARIANT_SET.meta(), label::variant_set_row),
    Derivation::map(PUBLIC_DOMAIN.meta(), DOMAIN.meta(), domain::row),
    Derivation::map(PUBLIC_CASE.meta(), CASE.meta(), domain::case_row),
    Derivation::map(PUBLIC_HOST.meta(), HOST.meta(), host::row),
    Derivation::map(DOMAIN_HOST.meta(), DOMAIN_HOST.meta(), host::link_row),
    Derivation::map(PUBLIC_REGISTRAR.meta(), REGISTRAR.meta(), registrar::row),
    Derivation::map(PUBLIC_CONTACT_LINK.meta(), DOMAIN_CONTACT.meta(), entity::link_row),
    Derivation::map(PUBLIC_CONTACT_ROID.meta(), CONTACT_ROID.meta(), entity::roid_row),
    Derivation::join(LABEL_ENTRY.meta(), label::keys, label::row),
    Derivation::join(PUBLIC_CONTACT.meta(), contact::keys, contact::row),
    Derivation::join(PUBLIC_DROP.meta(), drop_list::keys, drop_list::row),
    Derivation::join(PUBLIC_APPLICATION.meta(), withheld::application_keys, withheld::application_row),
    Derivation::join(PUBLIC_LEFTOVER.meta(), withheld::leftover_keys, withheld::leftover_row),
    Derivation::join(PUBLIC_JOURNAL.meta(), only_key, journal_end::row),
    Derivation::join(PUBLIC_MARK.meta(), only_key, mark_row),
];

/// How many contacts a [`Deriver`] remembers.
const CONTACTS_MAX: usize = 10_000;

/// A public row as it is stored; `None` if there is none. That of an index is empty.
pub(super) type DerivedRow = Result<Option<Vec<u8>>, StorageError>;
/// Keys in ascending order. They may repeat, and need not have a row.
pub(super) type RawKeys<'a> = Box<dyn Iterator<Item = Result<RawKey, StorageError>> + 'a>;

/// Takes the key and the stored value of a row of the source table.
type MapFn = fn(&Deriver<'_>, &RawKey, &[u8]) -> DerivedRow;
type JoinFn = fn(&Deriver<'_>, &RawKey) -> DerivedRow;
type KeysFn = for<'a> fn(&'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError>;

/// Where the rows of one public table come from.
pub(super) struct Derivation {
    pub(super) table: TableMeta,
    pub(super) rows: RowSource,
}

#[derive(Clone, Copy)]
pub(super) enum RowSource {
    Mapped { source: TableMeta, row: MapFn },
    Joined { keys: KeysFn, row: JoinFn },
}

impl Derivation {
    /// A table whose rows are public as they are.
    const fn copy(table: TableMeta) -> Derivation {
        Derivation::map(table, table, copied_row)
    }

    /// A table with at most one row for each row of `source`, under the same key.
    const fn map(table: TableMeta, source: TableMeta, row: MapFn) -> Derivation {
        Derivation { table, rows: RowSource::Mapped { source, row } }
    }

    /// A table with keys of its own.
    const fn join(table: TableMeta, keys: KeysFn, row: JoinFn) -> Derivation {
        Derivation { table, rows: RowSource::Joined { keys, row } }
    }

    /// # Errors
    /// An edge has no table with this number.
    pub(super) fn by_id(id: u8) -> Result<&'static Derivation, StorageError> {
        let found = DERIVATIONS.iter().find(|derivation| derivation.table.id == id);
        found.ok_or_else(|| StorageError::corrupt(format!("table {id} is not public")))
    }

    pub(super) fn derive(&self, deriver: &Deriver<'_>, key: &RawKey) -> DerivedRow {
        match self.rows {
            RowSource::Mapped { source, row } => match deriver.db.get_raw(source, key)? {
                Some(stored) => row(deriver, key, &stored),
                None => Ok(None),
            },
            RowSource::Joined { row, .. } => row(deriver, key),
        }
    }
}

/// One private state, with what many of its public rows share.
pub(super) struct Deriver<'a> {
    pub(super) db: &'a Tx,
    pub(super) tlds: Arc<TldCache>,
    pub(super) list_parts: RefCell<PartReader>,
    contacts: RefCell<BTreeMap<ContactId, Rc<LinkedContact>>>,
    /// Empty unless all rows are derived.
    pub(super) unnamed: UnnamedContacts,
}

impl<'a> Deriver<'a> {
    pub(super) fn new(db: &'a Tx) -> Result<Deriver<'a>, StorageError> {
        let tlds = db.cached(TLD.meta(), TldCache::load)?;
        Ok(Deriver {
            db,
            tlds,
            list_parts: RefCell::default(),
            contacts: RefCell::default(),
            unnamed: UnnamedContacts::default(),
        })
    }

    pub(super) fn tld_of(&self, domain: &DomainName) -> Option<&Tld> {
        self.tlds.get(&domain.parent()?).map(Arc::as_ref)
    }

    pub(super) fn contact(&self, id: ContactId) -> Result<Rc<LinkedContact>, StorageError> {
        let mut contacts = self.contacts.borrow_mut();
        if let Some(known) = contacts.get(&id) {
            return Ok(Rc::clone(known));
        }
        if contacts.len() == CONTACTS_MAX {
            contacts.clear();
        }

        let contact = Rc::new(LinkedContact::load(self.db, id)?);
        contacts.insert(id, Rc::clone(&contact));
        Ok(contact)
    }
}

pub(super) fn encode<V: Record>(row: Option<V>) -> DerivedRow {
    Ok(row.map(|row| codec::encode_record(&row)))
}

pub(super) fn index_row(is_present: bool) -> DerivedRow {
    Ok(is_present.then(Vec::new))
}

pub(super) fn raw_keys<'a, K: Key + 'a>(
    keys: impl Iterator<Item = Result<K, StorageError>> + 'a,
) -> RawKeys<'a> {
    Box::new(keys.map(|key| key.map(|key| RawKey::of(&key))))
}

fn copied_row(_: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    Ok(Some(stored.to_vec()))
}

fn only_key<'a>(_: &'a Deriver<'a>) -> Result<RawKeys<'a>, StorageError> {
    Ok(raw_keys(std::iter::once(Ok(0_u8))))
}

fn mark_row(_: &Deriver<'_>, _: &RawKey) -> DerivedRow {
    index_row(true)
}

/// Passes every row of a view's public state to `emit`, as it is stored: by table number, then by key. The view may be
/// public itself.
///
/// # Errors
/// Those of `emit`, or the view can't be read.
#[allow(clippy::type_complexity, reason = "a table, a key and a value")]
pub fn derive_all<E: From<StorageError>>(
    view: &View,
    emit: &mut dyn FnMut(TableMeta, &[u8], &[u8]) -> Result<(), E>,
) -> Result<(), E> {
    let db = view.draft();
    let mut deriver = Deriver::new(&db)?;
    if !db.is_public() {
        deriver.unnamed = UnnamedContacts::scan(&db)?;
    }
    let mut derivations = Vec::from_iter(DERIVATIONS);
    derivations.sort_by_key(|derivation| derivation.table.id);

    for derivation in derivations {
        let table = derivation.table;
        let rows = if db.is_public() { Derivation::copy(table).rows } else { derivation.rows };
        match rows {
            RowSource::Mapped { source, row } => {
                for stored in db.raw_rows(source, Bound::Unbounded) {
                    let (key, stored) = stored?;
                    if let Some(value) = row(&deriver, &key, &stored)? {
                        emit(table, key.as_bytes(), &value)?;
                    }
                }
            }
            RowSource::Joined { keys, row } => {
                let mut last: Option<RawKey> = None;
                for key in keys(&deriver)? {
                    let key = key?;
                    if last.as_ref() != Some(&key)
                        && let Some(value) = row(&deriver, &key)?
                    {
                        emit(table, key.as_bytes(), &value)?;
                    }
                    last = Some(key);
                }
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Otherwise an edge would take an empty table for an answer, or refuse its own rows.
    #[test]
    fn an_edge_can_read_exactly_the_tables_that_it_gets() {
        let readable = ALL.iter().filter(|table| table.is_public);
        let mut readable = Vec::from_iter(readable.map(|table| table.name));
        // Readers of labels ask for a change that is being written. An edge has its labels already, and so finds none.
        let derived = DERIVATIONS.iter().map(|derivation| derivation.table).chain([LIST_CHANGE.meta()]);
        let mut derived = Vec::from_iter(derived.map(|table| table.name));
        readable.sort_unstable();
        derived.sort_unstable();
        assert_eq!(readable, derived);
    }
}
