//! The public row of a registrar.

use super::derivation::{DerivedRow, Deriver, encode};
use crate::{
    RegistrarId, Timestamp,
    engine::tables::{PUBLIC_REGISTRAR, REGISTRAR},
    registrar::{Registrar, RegistrarProfile},
};
use serde::{Deserialize, Serialize};
use storage::{RawKey, Read, Record, StorageError, codec};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarRow {
    pub(crate) handle: String,
    pub(crate) profile: RegistrarProfile,
    pub(crate) created: Timestamp,
    pub(crate) updated: Option<Timestamp>,
    /// The public list of registrars leaves it out then.
    pub(crate) is_suspended: bool,
}

impl Record for RegistrarRow {}

impl RegistrarRow {
    fn of(registrar: Registrar) -> RegistrarRow {
        let Registrar {
            handle,
            profile,
            created,
            updated,
            suspended,
            certificates: _,
            allow_from: _,
            sessions_max: _,
            maximum_data: _,
            attests: _,
            billing: _,
            status_tolerance: _,
            freeze_index: _,
            write_budget: _,
            session_resets: _,
            credentials_replaced: _,
            password: _,
            row: _,
        } = registrar;
        RegistrarRow { handle, profile, created, updated, is_suspended: suspended.is_some() }
    }
}

pub(crate) fn registrar(db: &impl Read, id: RegistrarId) -> Result<Option<RegistrarRow>, StorageError> {
    if db.is_public() {
        db.get(&PUBLIC_REGISTRAR, &id)
    } else {
        Ok(db.get(&REGISTRAR, &id)?.map(RegistrarRow::of))
    }
}

/// The registrars from this number on.
pub(crate) fn registrar_ids(db: &impl Read, from: RegistrarId) -> Result<Vec<RegistrarId>, StorageError> {
    if db.is_public() {
        db.row_keys(&PUBLIC_REGISTRAR, from..).collect()
    } else {
        db.row_keys(&REGISTRAR, from..).collect()
    }
}

pub(super) fn row(_: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    encode(Some(RegistrarRow::of(codec::decode_record(stored)?)))
}
