//! Entries: an amount that moves between a registrar's account and another one. An entry is part of the journal row
//! that caused it, so there is no charge without its effect.

use crate::{
    RegistrarId, TldId,
    billing::{AccountOwner, Currency, InvoiceNumber, Money, PricedBy, account},
    engine::{
        event::{BillableService, Event, EventKey},
        journal::JournalRow,
        tables::JOURNAL,
    },
    types::time::{Month, Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};
use words::words;

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum LedgerEntryKind {
        Create = "create" => "registration",
        Renew = "renew" => "renewal",
        AutoRenew = "auto_renew" => "automatic renewal",
        Transfer = "transfer" => "transfer",
        Restore = "restore" => "restore",
        /// The early access fee, on top of a create.
        EarlyAccess = "early_access" => "early access",
        /// Names deleted in their add grace period beyond the monthly limit: charged again.
        AddGrace = "agp" => "deleted in the add grace period, beyond the free ones",
        Payment = "payment" => "payment",
        /// A manual entry.
        Manual = "manual" => "correction",
        Vat = "vat" => "tax",
        /// A year of a registry lock.
        RegistryLock = "registry_lock" => "registry lock",
        /// The fee for a name that was just released, on top of a create.
        DropFee = "drop_fee" => "drop fee",
    }
    /// The description in replies and on invoices.
    pub fn description;
}

impl LedgerEntryKind {
    /// Whether it belongs on an invoice.
    pub fn is_invoiced(self) -> bool {
        !matches!(self, LedgerEntryKind::Payment | LedgerEntryKind::Vat)
    }

    /// The account on the other side of such an entry in a TLD.
    pub fn counterparty(self, tld: TldId) -> AccountOwner {
        match self {
            LedgerEntryKind::Payment => AccountOwner::Bank,
            LedgerEntryKind::Vat => AccountOwner::Tax,
            LedgerEntryKind::Manual => AccountOwner::Corrections,
            _ => AccountOwner::Tld(tld),
        }
    }
}

impl From<BillableService> for LedgerEntryKind {
    fn from(service: BillableService) -> LedgerEntryKind {
        match service {
            BillableService::Create => LedgerEntryKind::Create,
            BillableService::Renew => LedgerEntryKind::Renew,
            BillableService::AutoRenew => LedgerEntryKind::AutoRenew,
            BillableService::Transfer => LedgerEntryKind::Transfer,
            BillableService::Restore => LedgerEntryKind::Restore,
        }
    }
}

/// One movement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LedgerEntry {
    pub registrar: RegistrarId,
    pub kind: LedgerEntryKind,
    /// The TLD on the other side, or [`TldId::NONE`].
    pub tld: TldId,
    /// From the registrar's point of view: a charge is negative.
    pub money: Money,
    /// The registrar's balance afterwards.
    pub balance: i64,
    /// The previous entry of the account.
    pub previous: Option<EventKey>,
    pub years: u8,
    /// `None`: `standard`, or no name at all.
    pub class: Option<Box<str>>,
    /// The charge itself, or the charge that this entry refunds.
    pub charge: Option<EventKey>,
    /// The period that was bought: from when until when.
    pub period: Option<(Timestamp, Timestamp)>,
    pub list_price: i64,
    pub priced_by: PricedBy,
    /// The bank's reference, the number of an invoice, or the manual entry that this one reverses.
    pub reference: Box<str>,
    /// The month whose invoice includes it. Payments and tax have none.
    pub month: Month,
    /// The day on which a payment's money moved, if it was posted on a later one. A reversal has that of its payment.
    #[serde(with = "storage::Since::<9>")]
    pub booked: Option<Timestamp>,
}

impl LedgerEntry {
    /// The charge of the entry at `key`. A fee that buys no service has no event of its own, and goes by its entry.
    pub fn charge_at(&self, key: EventKey) -> Option<EventKey> {
        self.charge.or(matches!(
            self.kind,
            LedgerEntryKind::EarlyAccess
                | LedgerEntryKind::AddGrace
                | LedgerEntryKind::RegistryLock
                | LedgerEntryKind::DropFee
        )
        .then_some(key))
    }

    /// The manual entry that this one reverses.
    pub fn reverses(&self) -> Option<EventKey> {
        if self.kind == LedgerEntryKind::Manual { EventKey::parse(&self.reference) } else { None }
    }

    /// The invoice that a manual entry credits as a whole or in part.
    pub fn credited_invoice(&self) -> Option<InvoiceNumber> {
        if self.kind == LedgerEntryKind::Manual { InvoiceNumber::parse(&self.reference) } else { None }
    }

    /// The account on the other side.
    pub fn counterparty(&self) -> AccountOwner {
        self.kind.counterparty(self.tld)
    }

    /// The charge that a manual entry refunds, or whose refund it reverses. Only the charge has the domain and the TLD.
    pub fn corrected_charge(&self, db: &impl Read) -> Result<Option<PostedEntry>, StorageError> {
        match self.charge {
            Some(charge) if self.kind == LedgerEntryKind::Manual => charge_of(db, charge),
            _ => Ok(None),
        }
    }
}

/// An entry with its position in the journal.
#[derive(Clone, Debug)]
pub struct PostedEntry {
    pub key: EventKey,
    pub entry: LedgerEntry,
    pub row: JournalRow,
}

impl PostedEntry {
    /// When it took effect.
    pub fn at(&self) -> Timestamp {
        self.row.due.unwrap_or(self.row.at)
    }

    /// When a payment's money moved.
    pub fn booked(&self) -> Timestamp {
        self.entry.booked.unwrap_or(self.at())
    }
}

/// The entries of a registrar's account, newest first, starting with `from` if given.
pub fn entries<'d>(
    db: &'d impl Read,
    registrar: RegistrarId,
    currency: Currency,
    from: Option<EventKey>,
) -> impl Iterator<Item = Result<PostedEntry, StorageError>> + 'd {
    let mut next = match from {
        Some(from) => Ok(Some(from)),
        None => account(db, registrar, currency).map(|account| account.and_then(|account| account.last)),
    };
    std::iter::from_fn(move || {
        let key = match std::mem::replace(&mut next, Ok(None)) {
            Ok(key) => key?,
            Err(error) => return Some(Err(error)),
        };
        let posted = load_entry(db, key);
        if let Ok(PostedEntry { entry, .. }) = &posted {
            next = Ok(entry.previous);
        }
        Some(posted)
    })
}

/// The entry of a charge; `None` if the charge had no price.
pub fn charge_of(db: &impl Read, charge: EventKey) -> Result<Option<PostedEntry>, StorageError> {
    let Some(row) = db.get(&JOURNAL, &charge.row)? else { return Ok(None) };
    let found = (0..).zip(&row.events).find_map(|(n, event)| match event {
        Event::LedgerEntry(entry)
            if entry.charge_at(EventKey { n, ..charge }) == Some(charge) && entry.money.units <= 0 =>
        {
            Some((EventKey { row: charge.row, n }, (**entry).clone()))
        }
        _ => None,
    });
    Ok(found.map(|(key, entry)| PostedEntry { key, entry, row }))
}

/// The entry at a position in the journal.
///
/// # Errors
/// A storage error, also if there is no entry.
pub fn load_entry(db: &impl Read, key: EventKey) -> Result<PostedEntry, StorageError> {
    let reason = "an account points to an entry that is none";
    find_entry(db, key)?.ok_or_else(|| StorageError::inconsistent(JOURNAL.meta(), &key.row, reason))
}

/// Like [`load_entry`], for a position that a user has named.
pub fn find_entry(db: &impl Read, key: EventKey) -> Result<Option<PostedEntry>, StorageError> {
    let Some(row) = db.get(&JOURNAL, &key.row)? else { return Ok(None) };
    Ok(match row.events.get(usize::from(key.n)) {
        Some(Event::LedgerEntry(entry)) => Some(PostedEntry { key, entry: (**entry).clone(), row }),
        _ => None,
    })
}
