//! The price list of a zone, and the list price for a number of years.

use super::{Currency, Money};
use crate::{event::Service, time::Timestamp};
use serde::{Deserialize, Serialize};

/// The class of every name that has no other class.
pub const STANDARD: &str = "standard";

/// A row of a price list. The operator can edit, move or remove it. Every version of a policy is kept, so the one in force
/// at the time of a charge explains its price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PriceRow {
    pub currency: Currency,
    pub class: Box<str>,
    pub whom: Whom,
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
pub enum Whom {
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
    pub(super) fn of_one_year(&self) -> Option<i64> {
        match self {
            Price::Year(price) => Some(*price),
            Price::Periods(periods) => periods.iter().find(|(years, _)| *years == 1).map(|(_, price)| *price),
            Price::Standard => None,
        }
    }
}

/// The service that a price is for. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Column {
    Create,
    Renew,
    Transfer,
    Restore,
}

impl Column {
    pub const ALL: [Column; 4] = [Column::Create, Column::Renew, Column::Transfer, Column::Restore];

    pub fn word(self) -> &'static str {
        match self {
            Column::Create => "create",
            Column::Renew => "renew",
            Column::Transfer => "transfer",
            Column::Restore => "restore",
        }
    }
}

impl From<Service> for Column {
    fn from(service: Service) -> Column {
        match service {
            Service::Create => Column::Create,
            Service::Renew | Service::AutoRenew => Column::Renew,
            Service::Transfer => Column::Transfer,
            Service::Restore => Column::Restore,
        }
    }
}

impl PriceRow {
    pub fn price(&self, column: Column) -> Option<&Price> {
        match column {
            Column::Create => self.create.as_ref(),
            Column::Renew => self.renew.as_ref(),
            Column::Transfer => self.transfer.as_ref(),
            Column::Restore => self.restore.as_ref(),
        }
    }

    fn counts(&self, at: Timestamp) -> bool {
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
    pub(crate) fn is(&self, whom: &Whom) -> bool {
        match whom {
            Whom::Everybody => true,
            Whom::Group(group) => self.group.as_deref() == Some(group),
            Whom::Registrar(handle) => self.handle.eq_ignore_ascii_case(handle),
        }
    }
}

/// What a price depends on besides the name: buyer, time and currency.
#[derive(Clone, Copy, Debug)]
pub struct Market<'a> {
    pub rows: &'a [PriceRow],
    pub currency: Currency,
    pub buyer: &'a Buyer,
    /// The launch phase.
    pub phase: Option<&'a str>,
    pub at: Timestamp,
}

/// Years that each cost the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Part<'a> {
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

impl Part<'_> {
    pub fn total(&self) -> i64 {
        if self.is_whole { self.price } else { self.price * i64::from(self.years) }
    }
}

impl<'a> Market<'a> {
    /// Precedence: the registrar's own price, then its group's, then the general one. After that, a price for this
    /// phase wins, then the newest.
    fn find(&self, class: &str, column: Column) -> Option<(u16, &'a PriceRow, &'a Price)> {
        let fits = |row: &PriceRow| {
            row.currency == self.currency
                && *row.class == *class
                && row.counts(self.at)
                && row.phase.as_deref().is_none_or(|phase| Some(phase) == self.phase)
                && self.buyer.is(&row.whom)
        };
        let rank = |row: &PriceRow| {
            let whom = match row.whom {
                Whom::Everybody => 0,
                Whom::Group(_) => 1,
                Whom::Registrar(_) => 2,
            };
            (whom, row.phase.is_some(), row.from)
        };
        let priced = (0..).zip(self.rows).filter_map(|(n, row)| Some((n, row, row.price(column)?)));
        priced.filter(|(_, row, _)| fits(row)).max_by_key(|(_, row, _)| rank(row))
    }

    fn part(&self, class: &str, column: Column, years: u8) -> Option<Part<'a>> {
        let (row, found, price) = self.find(class, column)?;
        let part = |price, is_whole| Part { class: &found.class, row, years, price, is_whole };
        match price {
            Price::Year(price) => Some(part(*price, false)),
            Price::Periods(periods) => {
                periods.iter().find(|(period, _)| *period == years).map(|(_, price)| part(*price, true))
            }
            Price::Standard if class != STANDARD => self.part(STANDARD, column, years),
            Price::Standard => None,
        }
    }

    /// The list price in parts; `None`: not for sale. Creating a name for several years costs one create plus renewals,
    /// unless the list has a price for the whole period.
    pub fn parts(&self, class: &str, column: Column, years: u8) -> Option<Vec<Part<'a>>> {
        let first = self.part(class, column, years.max(1))?;
        if column != Column::Create || first.is_whole || years <= 1 {
            return Some(vec![first]);
        }
        Some(vec![Part { years: 1, ..first }, self.part(class, Column::Renew, years - 1)?])
    }

    /// The total list price.
    pub fn total(&self, class: &str, column: Column, years: u8) -> Option<Money> {
        let parts = self.parts(class, column, years)?;
        Some(Money { units: parts.iter().map(Part::total).sum(), currency: self.currency })
    }
}
