//! Promotions: temporary prices, and their discounts.

use super::price_list::{PricePart, PriceScope};
use crate::{
    billing::{Currency, Money},
    engine::event::BillableService,
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::Record;

/// A temporary price. Its name is never reused in its TLD.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Promotion {
    pub name: Box<str>,
    pub from: Timestamp,
    pub until: Timestamp,
    pub on: Vec<BillableService>,
    pub discount: Discount,
    /// How many years of a purchase it discounts, counted from the first.
    pub years: u8,
    pub classes: Vec<Box<str>>,
    /// Empty: for everybody.
    pub whom: Vec<PriceScope>,
    /// How often it can be used in total, and by each registrar. A refund doesn't restore a use.
    pub limit: Option<u32>,
    pub limit_each: Option<u32>,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Discount {
    Percent(u8),
    /// A fixed price per year.
    Price(Vec<(Currency, i64)>),
}

impl Record for Promotion {}

words::words! {
    pub enum PromotionStatus {
        Scheduled = "scheduled",
        Active = "active",
        Ended = "ended",
    }
}

impl Promotion {
    /// By its dates. An active one may have reached its limit.
    pub fn status(&self, at: Timestamp) -> PromotionStatus {
        if at < self.from {
            PromotionStatus::Scheduled
        } else if at < self.until {
            PromotionStatus::Active
        } else {
            PromotionStatus::Ended
        }
    }

    pub(super) fn is_for(&self, class: &str) -> bool {
        self.classes.iter().any(|known| **known == *class)
    }
}

impl Discount {
    /// Whether the resulting price can't be negative or too large.
    pub fn is_valid(&self) -> bool {
        match self {
            Discount::Percent(percent) => *percent <= 100,
            Discount::Price(prices) => prices.iter().all(|(_, units)| (0..=Money::MAX).contains(units)),
        }
    }

    /// The discounted price. Each year is rounded separately, half a unit up, so that a year costs the same in every
    /// period. `None`: the promotion has no price in this currency.
    pub fn reduced(&self, parts: &[PricePart<'_>], currency: Currency, years: u8) -> Option<i64> {
        let mut left = years;
        let mut total = 0;
        for part in parts {
            let count = if part.is_whole { part.years } else { part.years.min(left) };
            if count > left || count == 0 {
                total += part.total();
                continue;
            }

            left -= count;
            let cheap = i64::from(count);
            let full = i64::from(part.years - count);
            total += match self {
                Discount::Percent(percent) => {
                    let price = (part.price * i64::from(100 - percent) + 50) / 100;
                    if part.is_whole { price } else { price * cheap + part.price * full }
                }
                Discount::Price(prices) => {
                    let (_, price) = prices.iter().find(|(known, _)| *known == currency)?;
                    price * cheap + part.price * full
                }
            };
        }

        Some(total)
    }
}
