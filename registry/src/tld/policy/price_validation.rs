//! Validates a price list.

use crate::{
    billing::{Buyer, Currency, PricedCommand, PricingContext, STANDARD, phase_at},
    tld::{Policy, PolicyError},
    types::time::Timestamp,
};
use std::collections::BTreeSet;

/// How many steps a drop fee can have.
const DROP_FEE_STEPS_MAX: usize = 100;

impl Policy {
    /// Whether the TLD has prices.
    pub fn is_priced(&self) -> bool {
        !self.currencies.is_empty()
    }

    /// The prices for a buyer at an instant.
    pub fn pricing<'a>(&'a self, currency: Currency, buyer: &'a Buyer, at: Timestamp) -> PricingContext<'a> {
        let phase = phase_at(&self.phases, at).map(|phase| &*phase.phase);
        PricingContext { rows: &self.price, currency, buyer, phase, at }
    }

    /// All errors in the pricing keys.
    pub(super) fn price_errors(&self) -> Vec<PolicyError> {
        let mut errors = Vec::new();
        let mut add = |key: &'static str, nth: Option<usize>, must: String| {
            errors.push(PolicyError {
                key,
                conflicts_with: if nth.is_some() { key } else { "currencies" },
                nth,
                must,
            });
        };

        if !self.is_priced() && !self.price.is_empty() {
            add("price", Some(0), "come with the key currencies: without it, all names are free".into());
        }

        let buyer = Buyer::default();
        for currency in &self.currencies {
            let pricing = self.pricing(*currency, &buyer, Timestamp::LAST);
            let rows = || self.price.iter().enumerate().filter(|(_, row)| row.currency == *currency);
            let classes: BTreeSet<&str> = rows().map(|(_, row)| &*row.class).chain([STANDARD]).collect();
            for class in classes {
                let first = rows().find(|(_, row)| *row.class == *class).map(|(n, _)| n);
                for command in self.needed().filter(|command| !pricing.has(class, *command)) {
                    let word = command.as_str();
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
            // A claims period runs beside the other phases.
            let mut earlier = self.phases[..n].iter().filter(|other| other.is_claims() == phase.is_claims());
            if earlier.any(|other| other.from < phase.until && phase.from < other.until) {
                add("phases", Some(n), format!("follow each other: {} overlaps another one", phase.phase));
            }
        }

        if self.agp_percent > 100 {
            add("agp_percent", None, "be 100 at most".into());
        }

        errors
    }

    /// All errors that `drop_fee` causes.
    pub(super) fn drop_fee_errors(&self) -> Vec<PolicyError> {
        let Some(fee) = &self.drop_fee else { return Vec::new() };
        let mut errors = Vec::new();
        let mut add = |key: &'static str, conflicts_with: &'static str, must: String| {
            errors.push(PolicyError { key, conflicts_with, nth: None, must });
        };
        let key = "drop_fee";

        let count = fee.steps.iter().map(|(_, fees)| fees.len()).max().unwrap_or_default();
        if fee.hours == 0 || !(1..=DROP_FEE_STEPS_MAX).contains(&count) {
            add(key, key, format!("have 1 to {DROP_FEE_STEPS_MAX} steps of at least 1 hour"));
        }

        for (currency, fees) in &fee.steps {
            if !self.currencies.contains(currency) {
                add(key, "currencies", format!("be in one of the currencies: {currency} is not"));
            }
            if fees.iter().any(|units| *units <= 0) || !fees.iter().rev().is_sorted() {
                add(key, key, format!("have fees above 0 that never rise: check those in {currency}"));
            }
        }

        for currency in &self.currencies {
            if !fee.steps.iter().any(|(known, fees)| known == currency && fees.len() == count) {
                let must = format!("have a fee for every step in every currency: {currency} lacks some");
                add(key, "currencies", must);
            }
        }

        if self.pending_create_days > 0 {
            add("pending_create_days", key, "be 0, since drop_fee can't be reserved".into());
        }
        errors
    }

    /// Whether the price list has a row for a class in a currency.
    pub(super) fn has_class(&self, class: &str, currency: Currency) -> bool {
        self.price.iter().any(|row| (&*row.class, row.currency) == (class, currency))
    }

    /// The prices that a registered name can come to need.
    pub(crate) fn needed_after_create(&self) -> impl Iterator<Item = PricedCommand> + '_ {
        self.needed().filter(|command| *command != PricedCommand::Create)
    }

    fn needed(&self) -> impl Iterator<Item = PricedCommand> + '_ {
        PricedCommand::ALL.into_iter().filter(|command| match command {
            PricedCommand::Create | PricedCommand::Renew => true,
            PricedCommand::Transfer => self.charges_transfers(),
            PricedCommand::Restore => self.redemption_days > 0,
        })
    }
}

impl PricingContext<'_> {
    fn has(&self, class: &str, command: PricedCommand) -> bool {
        self.parts(class, command, 1).is_some()
    }
}
