//! Entries: an amount that moves between a registrar's account and another one. An entry is part of the journal row
//! that caused it, so there is no charge without its effect.

use super::{Currency, Money, Party, PricedBy, account};
use crate::{
    event::{Event, EventKey, Service},
    journal::JournalRow,
    tables::JOURNAL,
    time::{Month, Timestamp},
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Fault, Read};

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    Create,
    Renew,
    AutoRenew,
    Transfer,
    Restore,
    /// The early access fee, on top of a create.
    EarlyAccess,
    /// Names deleted in their add grace period beyond the monthly limit: charged again.
    AddGrace,
    Payment,
    /// A manual entry.
    Manual,
    Vat,
}

impl Kind {
    pub fn word(self) -> &'static str {
        match self {
            Kind::Create => "create",
            Kind::Renew => "renew",
            Kind::AutoRenew => "auto_renew",
            Kind::Transfer => "transfer",
            Kind::Restore => "restore",
            Kind::EarlyAccess => "early_access",
            Kind::AddGrace => "agp",
            Kind::Payment => "payment",
            Kind::Manual => "manual",
            Kind::Vat => "vat",
        }
    }

    /// The description in replies and on invoices.
    pub fn description(self) -> &'static str {
        match self {
            Kind::Create => "registration",
            Kind::Renew => "renewal",
            Kind::AutoRenew => "automatic renewal",
            Kind::Transfer => "transfer",
            Kind::Restore => "restore",
            Kind::EarlyAccess => "early access",
            Kind::AddGrace => "deleted in the add grace period, beyond the free ones",
            Kind::Payment => "payment",
            Kind::Manual => "correction",
            Kind::Vat => "tax",
        }
    }

    /// Whether it belongs on an invoice.
    pub fn is_invoiced(self) -> bool {
        !matches!(self, Kind::Payment | Kind::Vat)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl From<Service> for Kind {
    fn from(service: Service) -> Kind {
        match service {
            Service::Create => Kind::Create,
            Service::Renew => Kind::Renew,
            Service::AutoRenew => Kind::AutoRenew,
            Service::Transfer => Kind::Transfer,
            Service::Restore => Kind::Restore,
        }
    }
}

/// One movement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub registrar: u64,
    pub kind: Kind,
    /// The zone on the other side; 0: none.
    pub zone: u64,
    /// From the registrar's point of view: a charge is negative.
    pub money: Money,
    /// The registrar's balance afterwards.
    pub balance: i64,
    /// The previous entry of the account.
    pub before: Option<EventKey>,
    pub years: u8,
    /// `None`: `standard`, or no name at all.
    pub class: Option<Box<str>>,
    /// The charge itself, or the charge that this entry refunds.
    pub charge: Option<EventKey>,
    /// The period that was bought: from when until when.
    pub period: Option<(Timestamp, Timestamp)>,
    pub list: i64,
    pub by: PricedBy,
    /// The bank's reference, the number of an invoice, or the manual entry that this one takes back.
    pub reference: Box<str>,
    /// The month whose invoice includes it.
    pub month: Month,
}

impl Entry {
    /// The charge of the entry at `key`. A fee that buys no service has no event of its own, and goes by its entry.
    pub fn charge_at(&self, key: EventKey) -> Option<EventKey> {
        self.charge.or(matches!(self.kind, Kind::EarlyAccess | Kind::AddGrace).then_some(key))
    }

    /// The manual entry that this one takes back.
    pub fn takes_back(&self) -> Option<EventKey> {
        if self.kind == Kind::Manual { EventKey::parse(&self.reference) } else { None }
    }

    /// The account on the other side.
    pub fn other(&self) -> Party {
        match self.kind {
            Kind::Payment => Party::Bank,
            Kind::Vat => Party::Tax,
            Kind::Manual => Party::Corrections,
            _ => Party::Zone(self.zone),
        }
    }
}

/// An entry with its position in the journal.
#[derive(Clone, Debug)]
pub struct Booked {
    pub key: EventKey,
    pub entry: Entry,
    pub row: JournalRow,
}

impl Booked {
    /// When it took effect.
    pub fn at(&self) -> Timestamp {
        self.row.due.unwrap_or(self.row.at)
    }
}

/// The entries of a registrar's account, newest first, starting with `from` if given.
pub fn entries<'d>(
    db: &'d impl Read,
    registrar: u64,
    currency: Currency,
    from: Option<EventKey>,
) -> impl Iterator<Item = Result<Booked, Fault>> + 'd {
    let mut next = match from {
        Some(from) => Ok(Some(from)),
        None => account(db, registrar, currency).map(|account| account.and_then(|account| account.last)),
    };
    std::iter::from_fn(move || {
        let key = match std::mem::replace(&mut next, Ok(None)) {
            Ok(key) => key?,
            Err(fault) => return Some(Err(fault)),
        };
        let booked = read(db, key);
        if let Ok(Booked { entry, .. }) = &booked {
            next = Ok(entry.before);
        }
        Some(booked)
    })
}

/// The entry of a charge; `None` if the charge had no price.
///
/// # Errors
/// A storage fault.
pub fn charge_of(db: &impl Read, charge: EventKey) -> Result<Option<Booked>, Fault> {
    let Some(row) = db.get(&JOURNAL, &charge.row)? else { return Ok(None) };
    let found = (0..).zip(&row.events).find_map(|(n, event)| match event {
        Event::Entry(entry)
            if entry.charge_at(EventKey { n, ..charge }) == Some(charge) && entry.money.units <= 0 =>
        {
            Some((EventKey { row: charge.row, n }, (**entry).clone()))
        }
        _ => None,
    });
    Ok(found.map(|(key, entry)| Booked { key, entry, row }))
}

/// The entry at a position in the journal.
///
/// # Errors
/// A storage fault, also if there is no entry.
pub fn read(db: &impl Read, key: EventKey) -> Result<Booked, Fault> {
    let corrupt = || Fault::Corrupt {
        table: JOURNAL.meta().name,
        key: key.row.0.to_be_bytes().to_vec(),
        why: "an account points to an entry that is none".into(),
    };
    find(db, key)?.ok_or_else(corrupt)
}

/// Like [`read`], for a position that a person has named.
pub(super) fn find(db: &impl Read, key: EventKey) -> Result<Option<Booked>, Fault> {
    let Some(row) = db.get(&JOURNAL, &key.row)? else { return Ok(None) };
    Ok(match row.events.get(usize::from(key.n)) {
        Some(Event::Entry(entry)) => Some(Booked { key, entry: (**entry).clone(), row }),
        _ => None,
    })
}
