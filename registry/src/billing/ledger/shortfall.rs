//! What a registrar lacks after a purchase. Its own would be refused for that, but staff's is posted.

use super::{
    account::account,
    entry::{LedgerEntry, LedgerEntryKind},
};
use crate::{
    RegistrarId,
    billing::{Currency, Money},
};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

impl LedgerEntry {
    /// Whether it charges or refunds a service, at a price that nobody has typed.
    pub fn is_for_service(&self) -> bool {
        self.kind.is_invoiced() && self.kind != LedgerEntryKind::Manual
    }

    /// The account that pays, if it charges for a service.
    pub fn payer(&self) -> Option<(RegistrarId, Currency)> {
        if self.is_for_service() && self.money.units < 0 {
            Some((self.registrar, self.money.currency))
        } else {
            None
        }
    }
}

/// By how much each of the accounts exceeds its funds, including its credit limit. The others are left out.
pub fn shortfalls(
    db: &impl Read,
    payers: impl IntoIterator<Item = (RegistrarId, Currency)>,
) -> Result<Vec<(RegistrarId, Money)>, StorageError> {
    let mut found = Vec::new();
    for (registrar, currency) in BTreeSet::from_iter(payers) {
        let available = account(db, registrar, currency)?.map_or(0, |it| it.available());
        if available < 0 {
            found.push((registrar, Money { units: -available, currency }));
        }
    }
    Ok(found)
}
