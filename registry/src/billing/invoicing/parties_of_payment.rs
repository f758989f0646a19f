//! The seller and the buyer by which a payment is taxed. Its tax is due on receipt (VAT directive, article 65), so it must
//! not depend on when staff post it.
//!
//! Only what decides the tax is that of the payment's day. Names, streets and a corrected VAT number are today's.

use crate::{
    Feature, RegistrarId, Timestamp,
    billing::Seller,
    engine::{
        record_with_history::{RecordChange, RecordWithHistory},
        rule::RuleContext,
        tables::{FORMER_SELLER, JOURNAL, SELLER},
    },
    registrar::{self, Registrar},
    types::time::day_of,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// The seller at the beginning of a day on which it was set. `None`: there was none, so what staff correct on the first
/// day also counts for earlier payments.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerSeller(Option<Seller>);

impl Record for FormerSeller {}

/// Keeps a seller that is being replaced, unless the day has seen a change already.
pub(super) fn keep_former_seller(
    ctx: &mut RuleContext<'_>,
    old: Option<&Seller>,
) -> Result<(), StorageError> {
    let today = day_of(ctx.at);
    if !Feature::PaymentsTaxedByTheirDay.is_on(ctx)? || ctx.has(&FORMER_SELLER, &today)? {
        return Ok(());
    }
    ctx.insert(&FORMER_SELLER, &today, &FormerSeller(old.cloned()))
}

/// The earliest seller from the end of a day on, unless that is the present one.
fn former_seller(db: &impl Read, day: i64) -> Result<Option<Seller>, StorageError> {
    for row in db.range(&FORMER_SELLER, day + 1..) {
        if let (_, FormerSeller(Some(former))) = row? {
            return Ok(Some(former));
        }
    }
    Ok(None)
}

/// The seller at the end of the day `booked`; `None`: today.
pub(super) fn seller_on(db: &impl Read, booked: Option<Timestamp>) -> Result<Option<Seller>, StorageError> {
    let Some(mut seller) = db.get(&SELLER, &0)? else { return Ok(None) };
    if let Some(booked) = booked
        && let Some(former) = former_seller(db, day_of(booked))?
    {
        // The rates have their own dates.
        seller.vat_at = former.vat_at;
        seller.currency = former.currency;
        if former.address.country != seller.address.country {
            seller.address = former.address;
            seller.vat_id = former.vat_id;
        }
    }
    Ok(Some(seller))
}

/// The same for a registrar.
pub(super) fn buyer_on(
    db: &impl Read,
    id: RegistrarId,
    booked: Option<Timestamp>,
) -> Result<Option<Registrar>, StorageError> {
    let Some(mut buyer) = registrar::by_id(db, id)? else { return Ok(None) };
    if let Some(booked) = booked
        && Feature::PaymentsTaxedByTheirDay.is_on(db)?
    {
        let former = undo_later_days(db, buyer.clone(), day_of(booked))?;
        // A first address is no move.
        if let Some(address) = former.profile.address
            && buyer.profile.address.as_ref().is_none_or(|current| current.country != address.country)
        {
            buyer.profile.address = Some(address);
            buyer.billing.vat_id = former.billing.vat_id;
        }
    }
    Ok(Some(buyer))
}

/// Follows a registrar's history back to the end of a day. Only its profile and its billing data are taken back.
fn undo_later_days(db: &impl Read, mut buyer: Registrar, day: i64) -> Result<Registrar, StorageError> {
    let mut next = Some(buyer.row);
    while let Some(key) = next.take()
        && let Some(row) = db.get(&JOURNAL, &key)?
        && day_of(row.at) > day
    {
        // A row may change a registrar more than once.
        for event in row.events.iter().rev() {
            match Registrar::change(event, &buyer.handle) {
                Some(RecordChange::Updated { was, before }) => {
                    if let Some(profile) = &was.profile {
                        buyer.profile.clone_from(profile);
                    }
                    if let Some(billing) = &was.billing {
                        buyer.billing.clone_from(billing);
                    }
                    next = Some(*before);
                }
                Some(_) => return Ok(buyer),
                None => {}
            }
        }
    }
    Ok(buyer)
}
