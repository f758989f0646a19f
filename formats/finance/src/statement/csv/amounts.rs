//! Amounts and titles that name a currency or a direction: `-$76.00`, `500,00 USD`, `12.00 DR`, `Betrag (€)`.

use crate::statement::words::{CREDIT, DEBIT};
use registry::billing::Currency;

/// Each symbol, and the currencies that it can stand for.
const SYMBOLS: [(&str, &str); 12] = [
    ("€", "EUR"),
    ("euro", "EUR"),
    ("£", "GBP"),
    ("$", "USD CAD AUD NZD SGD HKD MXN"),
    ("us$", "USD"),
    ("r$", "BRL"),
    ("¥", "JPY CNY"),
    ("₹", "INR"),
    ("kr", "SEK NOK DKK ISK"),
    ("zł", "PLN"),
    ("kč", "CZK"),
    ("ft", "HUF"),
];

/// The currencies that a code or a symbol can mean.
pub fn currencies(mark: &str) -> Vec<Currency> {
    let lower = mark.to_lowercase();
    match SYMBOLS.iter().find(|(symbol, _)| *symbol == lower) {
        Some((_, codes)) => codes.split(' ').filter_map(Currency::parse).collect(),
        None => Vec::from_iter(Currency::parse(&mark.to_ascii_uppercase())),
    }
}

fn is_in_mark(c: char) -> bool {
    c.is_alphabetic() || "€£$¥₹".contains(c)
}

fn marks(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| !is_in_mark(c)).filter(|mark| !mark.is_empty())
}

/// The first code or symbol in a title. Some codes are also words, as in "all transactions".
pub fn currency_in(title: &str) -> Option<&str> {
    let is_word = |mark: &str| {
        let is_common =
            ["all", "top", "try", "cup", "pen", "bob", "ron"].contains(&mark.to_lowercase().as_str());
        is_common && !title.contains(&format!("({mark})")) && (mark == "ALL" || mark != mark.to_uppercase())
    };
    marks(title).take(100).find(|mark| !is_word(mark) && !currencies(mark).is_empty())
}

pub struct MarkedAmount<'t> {
    /// Without the marks that were understood.
    pub number: String,
    pub currency: Option<&'t str>,
    pub is_debit: bool,
}

impl<'t> MarkedAmount<'t> {
    pub fn split(text: &'t str) -> MarkedAmount<'t> {
        let currency = marks(text).find(|mark| !currencies(mark).is_empty());
        let direction = marks(text).find(|mark| CREDIT.has(mark) || DEBIT.has(mark));
        let mut number = text.to_owned();
        for mark in currency.into_iter().chain(direction) {
            // A letter between digits is damage, and must not join them.
            let has_digit = |part: &str| part.contains(char::is_numeric);
            if number.split_once(mark).is_some_and(|(before, after)| !has_digit(before) || !has_digit(after))
            {
                number = number.replacen(mark, "", 1);
            }
        }
        MarkedAmount { number, currency, is_debit: direction.is_some_and(|mark| DEBIT.has(mark)) }
    }

    /// The amount in ten-thousandths, which fit every currency.
    pub fn value(&self) -> Option<i64> {
        let value = spreadsheet::parse_amount(&self.number, 4).ok()?;
        Some(if self.is_debit { -value.abs() } else { value })
    }
}
