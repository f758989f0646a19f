//! The client's terms for a command: the most that it will pay, and its allocation token.

use super::{Decimal, Money, TokenHash};
use crate::{
    domain::{DomainCreate, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate},
    event::Event,
    outcome::Reply,
    refusal::Stop,
    rule::{Act, Rule},
    verb::Verb,
};
use serde::{Deserialize, Serialize};

/// Sent with a command. The command's own rule doesn't look at it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    pub fee: Option<Offer>,
    pub token: Option<TokenHash>,
    /// Whether the operator makes the command free.
    pub is_gift: bool,
}

/// The highest fee that a client accepts: the sum of its fees and credits (RFC 8748 section 3.4).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    pub amount: Decimal,
    /// As sent; `None`: the currency of the sale.
    pub currency: Option<Box<str>>,
}

/// A command with its terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bid {
    pub on: Purchase,
    pub terms: Terms,
}

/// The commands that may have terms. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Purchase {
    Create(Box<DomainCreate>),
    Renew(DomainRenew),
    Transfer(DomainTransfer),
    Restore(DomainRestore),
    Update(Box<DomainUpdate>),
}

impl Purchase {
    fn rule(&self) -> &dyn Rule {
        match self {
            Purchase::Create(rule) => rule,
            Purchase::Renew(rule) => rule,
            Purchase::Transfer(rule) => rule,
            Purchase::Restore(rule) => rule,
            Purchase::Update(rule) => rule,
        }
    }

    /// The name of the command itself. The journal, logs and metrics use only this one.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Purchase::Create(_) => "domain_create",
            Purchase::Renew(_) => "domain_renew",
            Purchase::Transfer(_) => "domain_transfer",
            Purchase::Restore(_) => "domain_restore",
            Purchase::Update(_) => "domain_update",
        }
    }
}

impl Verb {
    /// Adds terms to a command. A command that can't have terms, or gets none, stays as it is.
    #[must_use]
    pub fn with_terms(self, terms: Terms) -> Verb {
        if terms == Terms::default() {
            return self;
        }
        let on = match self {
            Verb::DomainCreate(create) => Purchase::Create(create),
            Verb::DomainRenew(renew) => Purchase::Renew(renew),
            Verb::DomainTransfer(transfer) => Purchase::Transfer(transfer),
            Verb::DomainRestore(restore) => Purchase::Restore(restore),
            Verb::DomainUpdate(update) => Purchase::Update(update),
            other => return other,
        };
        Verb::Bid(Box::new(Bid { on, terms }))
    }
}

/// What the operator gave away with a command: the list prices of all that it booked. `None`: nothing.
pub(crate) fn gift(verb: &Verb, events: &[Event]) -> Option<Money> {
    if !matches!(verb, Verb::Bid(bid) if bid.terms.is_gift) {
        return None;
    }
    let prices = events.iter().filter_map(|event| match event {
        Event::Entry(entry) if entry.money.units == 0 => Some(Money { units: entry.list, ..entry.money }),
        _ => None,
    });
    prices.reduce(|sum, price| Money { units: sum.units + price.units, ..sum })
}

impl Rule for Bid {
    fn object(&self) -> String {
        self.on.rule().object()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        self.on.rule().epochs()
    }

    fn tells_fees(&self) -> bool {
        self.on.rule().tells_fees()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        if self.terms.is_gift {
            act.by.must_operate()?;
        }
        act.terms = self.terms.clone();
        self.on.rule().apply(act)
    }
}
