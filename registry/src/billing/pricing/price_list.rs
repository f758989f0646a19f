//! The price list of a TLD, and the list price for a number of years.

use crate::{
    billing::{Currency, Money},
    engine::event::BillableService,
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use words::words;

/// The class of every name that has no other class.
pub const STANDARD: &str = "standard";

/// A row of a price list. The operator can edit, move or remove it. Every version of a policy is kept, so the one in force
/// at the time of a charge explains its price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PriceRow {
    pub currency: Currency,
    pub class: Box<str>,
    pub whom: PriceScope,
    /// Valid only in this launch phase.
    pub phase: Option<Box<str>>,
    /// Valid from this instant up to, but not including, `until`.
    pub from: Option<Timestamp>,
    pub until: Option<Timestamp>,
    pub create: Option<Price>,
    pub renew: Option<Price>,
    pub transfer: Option<Price>,
    pub restore: Option<Price>,
}

/// Who pays this price. The order is replicated and sets the precedence: append only.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PriceScope {
    Everybody,
    Group(Box<str>),
    /// By clID.
    Registrar(Box<str>),
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Price {
    /// The price of each year.
    Year(i64),
    /// The total prices of exactly these periods. Other periods are not for sale.
    Periods(Vec<(u8, i64)>),
    /// The same price as in the class `standard`.
    Standard,
}

impl Price {
    /// What one year costs, if this price says so itself.
    pub(super) fn per_year(&self) -> Option<i64> {
        match self {
            Price::Year(price) => Some(*price),
            Price::Periods(periods) => periods.iter().find(|(years, _)| *years == 1).map(|(_, price)| *price),
            Price::Standard => None,
        }
    }
}

words! {
    /// The service that a price is for. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum PricedCommand {
        Create = "create",
        Renew = "renew",
        Transfer = "transfer",
        Restore = "restore",
    }
}

impl From<BillableService> for PricedCommand {
    fn from(service: BillableService) -> PricedCommand {
        match service {
            BillableService::Create => PricedCommand::Create,
            BillableService::Renew | BillableService::AutoRenew => PricedCommand::Renew,
            BillableService::Transfer => PricedCommand::Transfer,
            BillableService::Restore => PricedCommand::Restore,
        }
    }
}

impl PriceRow {
    pub fn price(&self, command: PricedCommand) -> Option<&Price> {
        match command {
            PricedCommand::Create => self.create.as_ref(),
            PricedCommand::Renew => self.renew.as_ref(),
            PricedCommand::Transfer => self.transfer.as_ref(),
            PricedCommand::Restore => self.restore.as_ref(),
        }
    }

    fn is_valid_at(&self, at: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= at) && self.until.is_none_or(|until| at < until)
    }
}

/// The buyer's properties that prices depend on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Buyer {
    /// The clID.
    pub handle: String,
    pub group: Option<String>,
}

impl Buyer {
    pub(crate) fn is_in_scope(&self, scope: &PriceScope) -> bool {
        match scope {
            PriceScope::Everybody => true,
            PriceScope::Group(group) => self.group.as_deref() == Some(group),
            PriceScope::Registrar(handle) => self.handle.eq_ignore_ascii_case(handle),
        }
    }
}

/// What a price depends on besides the name: buyer, time and currency.
#[derive(Clone, Copy, Debug)]
pub struct PricingContext<'a> {
    pub rows: &'a [PriceRow],
    pub currency: Currency,
    pub buyer: &'a Buyer,
    /// The launch phase.
    pub phase: Option<&'a str>,
    pub at: Timestamp,
}

/// Years that each cost the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PricePart<'a> {
    /// The class in which the price was found.
    pub class: &'a str,
    /// The position of its row in the list.
    pub row: u16,
    pub years: u8,
    /// The price of one year, or of all years together.
    pub price: i64,
    /// Whether it is one price for the whole period.
    pub is_whole: bool,
}

impl PricePart<'_> {
    pub fn total(&self) -> i64 {
        if self.is_whole { self.price } else { self.price * i64::from(self.years) }
    }
}

impl<'a> PricingContext<'a> {
    /// Precedence: the registrar's own price, then its group's, then the general one. After that, a price for this
    /// phase wins, then the newest.
    fn find(&self, class: &str, command: PricedCommand) -> Option<(u16, &'a PriceRow, &'a Price)> {
        let applies = |row: &PriceRow| {
            row.currency == self.currency
                && *row.class == *class
                && row.is_valid_at(self.at)
                && row.phase.as_deref().is_none_or(|phase| Some(phase) == self.phase)
                && self.buyer.is_in_scope(&row.whom)
        };
        let rank = |row: &PriceRow| {
            let scope = match row.whom {
                PriceScope::Everybody => 0,
                PriceScope::Group(_) => 1,
                PriceScope::Registrar(_) => 2,
            };
            (scope, row.phase.is_some(), row.from)
        };
        let priced = (0..).zip(self.rows).filter_map(|(n, row)| Some((n, row, row.price(command)?)));
        priced.filter(|(_, row, _)| applies(row)).max_by_key(|(_, row, _)| rank(row))
    }

    fn part(&self, class: &str, command: PricedCommand, years: u8) -> Option<PricePart<'a>> {
        let (row, found, price) = self.find(class, command)?;
        let part = |price, is_whole| PricePart { class: &found.class, row, years, price, is_whole };
        match price {
            Price::Year(price) => Some(part(*price, false)),
            Price::Periods(periods) => {
                periods.iter().find(|(period, _)| *period == years).map(|(_, price)| part(*price, true))
            }
            Price::Standard if class != STANDARD => self.part(STANDARD, command, years),
            Price::Standard => None,
        }
    }

    /// The list price in parts; `None`: not for sale. Creating a name for several years costs one create plus renewals,
    /// unless the list has a price for the whole period.
    pub fn parts(&self, class: &str, command: PricedCommand, years: u8) -> Option<Vec<PricePart<'a>>> {
        let first = self.part(class, command, years.max(1))?;
        if command != PricedCommand::Create || first.is_whole || years <= 1 {
            return Some(vec![first]);
        }
        Some(vec![PricePart { years: 1, ..first }, self.part(class, PricedCommand::Renew, years - 1)?])
    }

    /// The total list price.
    pub fn total(&self, class: &str, command: PricedCommand, years: u8) -> Option<Money> {
        let parts = self.parts(class, command, years)?;
        Some(Money { units: parts.iter().map(PricePart::total).sum(), currency: self.currency })
    }
}
