//! Finds mistakes in a price list.

use super::{Policy, PolicyFault};
use crate::{
    money::{Buyer, Column, Currency, Market, STANDARD, phase_at},
    time::Timestamp,
};
use std::collections::BTreeSet;

impl Policy {
    /// Whether the zone has prices.
    pub fn is_priced(&self) -> bool {
        !self.currencies.is_empty()
    }

    /// The prices for a buyer at an instant.
    pub fn market<'a>(&'a self, currency: Currency, buyer: &'a Buyer, at: Timestamp) -> Market<'a> {
        let phase = phase_at(&self.phases, at).map(|phase| &*phase.phase);
        Market { rows: &self.price, currency, buyer, phase, at }
    }

    /// Everything that is wrong with the keys about money.
    pub(super) fn price_faults(&self) -> Vec<PolicyFault> {
        let mut faults = Vec::new();
        let mut add = |key: &'static str, nth: Option<usize>, must: String| {
            faults.push(PolicyFault {
                key,
                beside: if nth.is_some() { key } else { "currencies" },
                nth,
                must,
            });
        };
        if !self.is_priced() && !self.price.is_empty() {
            add("price", Some(0), "come with the key currencies: without it, all names are free".into());
        }
        let buyer = Buyer::default();
        for currency in &self.currencies {
            let market = self.market(*currency, &buyer, Timestamp::LAST);
            let rows = || self.price.iter().enumerate().filter(|(_, row)| row.currency == *currency);
            let classes: BTreeSet<&str> = rows().map(|(_, row)| &*row.class).chain([STANDARD]).collect();
            for class in classes {
                let first = rows().find(|(_, row)| *row.class == *class).map(|(n, _)| n);
                for column in self.needed().filter(|column| !market.has(class, *column)) {
                    let word = column.word();
                    let must = format!(
                        "have one for {word} in {currency}, class {class}: every name can come to need it"
                    );
                    add("price", first, must);
                }
            }
        }
        for (n, promotion) in self.promotion.iter().enumerate() {
            if self.promotion[..n].iter().any(|earlier| earlier.name == promotion.name) {
                add("promotion", Some(n), format!("have each name once: {} is there twice", promotion.name));
            }
        }
        for (n, phase) in self.phases.iter().enumerate() {
            if self.phases[..n].iter().any(|other| other.from < phase.until && phase.from < other.until) {
                add("phases", Some(n), format!("follow each other: {} overlaps another one", phase.phase));
            }
        }
        if self.agp_percent > 100 {
            add("agp_percent", None, "be 100 at most".into());
        }
        faults
    }

    /// Whether the price list has a row for a class in a currency.
    pub(super) fn has_class(&self, class: &str, currency: Currency) -> bool {
        self.price.iter().any(|row| (&*row.class, row.currency) == (class, currency))
    }

    /// The prices that a registered name can come to need.
    pub(crate) fn needed_after_create(&self) -> impl Iterator<Item = Column> + '_ {
        self.needed().filter(|column| *column != Column::Create)
    }

    fn needed(&self) -> impl Iterator<Item = Column> + '_ {
        Column::ALL.into_iter().filter(|column| match column {
            Column::Create | Column::Renew => true,
            Column::Transfer => self.transfer_years_max > 0,
            Column::Restore => self.redemption_days > 0,
        })
    }
}

impl Market<'_> {
    fn has(&self, class: &str, column: Column) -> bool {
        self.parts(class, column, 1).is_some()
    }
}
