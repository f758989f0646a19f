//! Looks at the columns without a role. Any of them may say that a row is no booked credit in its currency.

use super::{
    ColumnRole, StatementTable,
    amounts::{MarkedAmount, currencies, currency_in},
    dates::is_date,
    roles::without_currency,
};
use crate::statement::{
    DoubtKind,
    words::{
        BALANCE_TITLES, CREDIT, DEBIT, KIND_TITLES, NEUTRAL_TITLES, ORIGINAL_TITLES, PENDING, RETURNED,
        UNDONE, Words, fold,
    },
};
use registry::billing::Money;

/// A date, an amount or a mark under such a title says that the payment was undone.
const UNDONE_TITLES: [Words; 4] = [RETURNED, UNDONE, PENDING, Words("cancellation stornodatum")];

#[derive(Clone, Copy, PartialEq)]
enum Content {
    /// A second name or reference, or what the payer sent before a conversion.
    Irrelevant,
    /// Unknown values do no harm.
    Neutral,
    Kind,
    Undone,
    /// It has negative numbers and the amounts have none, so it may be the real amount.
    Signed,
    Unknown,
}

pub struct OtherColumn<'t> {
    pub at: usize,
    content: Content,
    /// The one in its title, as in `Balance (USD)`.
    currency: Option<&'t str>,
}

impl<'t> OtherColumn<'t> {
    /// `has_signs`: the table tells debits from credits in a way that is understood.
    pub fn all(table: &'t StatementTable, has_signs: bool) -> Vec<OtherColumn<'t>> {
        let names_currency = table.columns.iter().any(|column| match column.role {
            Some(role) if role.is_money() => currency_in(&column.title).is_some(),
            role => role == Some(ColumnRole::Currency),
        });
        let column = |at: usize| {
            let title = &table.columns[at].title;
            let plain = without_currency(title);
            let mut numbers = table.rows.iter().filter_map(|row| MarkedAmount::split(row.cell(at)).value());
            let content = match ColumnRole::of_title(title) {
                Some((ColumnRole::Payer | ColumnRole::Id | ColumnRole::Reference, _)) => Content::Irrelevant,
                Some((ColumnRole::Description, _)) => Content::Neutral,
                Some((ColumnRole::Debit, _)) => Content::Undone,
                _ if ORIGINAL_TITLES.has(&plain) && names_currency => Content::Irrelevant,
                _ if BALANCE_TITLES.has(&plain) => Content::Neutral,
                _ if NEUTRAL_TITLES.has(&plain) || KIND_TITLES.has(&plain) && has_signs => Content::Neutral,
                _ if KIND_TITLES.has(&plain) => Content::Kind,
                _ if UNDONE_TITLES.iter().any(|words| words.find_in(title).is_some()) => Content::Undone,
                _ if !has_signs && numbers.any(|number| number < 0) => Content::Signed,
                _ => Content::Unknown,
            };
            OtherColumn { at, content, currency: currency_in(title).filter(|_| !names_currency) }
        };
        (0..table.columns.len()).filter(|at| table.columns[*at].role.is_none()).map(column).collect()
    }

    /// What speaks against posting a credit of `money` that has this value.
    pub fn objection(&self, table: &StatementTable, value: &str, money: Money) -> Option<DoubtKind> {
        if value.is_empty() || self.content == Content::Irrelevant {
            return None;
        }
        let is_neutral = self.content == Content::Neutral;
        let amount = MarkedAmount::split(value);
        let number = amount.value();

        let marks = [self.currency, amount.currency.filter(|_| number.is_some()), Some(value)];
        let mut named = marks.into_iter().flatten().map(currencies);
        if named.any(|all| !all.is_empty() && !all.contains(&money.currency)) {
            return Some(DoubtKind::OtherCurrency);
        }
        if self.content == Content::Undone {
            let is_unset = number == Some(0) || Words("no false n nein nee non").has(value);
            return (!is_unset).then_some(DoubtKind::Returned);
        }

        // In an unknown column, C can stand for "cancelled" and H for "held".
        let is_letter = value.len() == 1 && !table.format.values.contains_key(&fold(value));
        match table.meaning(value) {
            _ if is_letter && is_neutral && !KIND_TITLES.has(&table.columns[self.at].title) => None,
            Some("debit") => Some(DoubtKind::Debit),
            Some("pending") => Some(DoubtKind::NotBooked),
            Some(_) if !is_letter || self.content == Content::Kind => None,
            _ if PENDING.find_in(value).or(UNDONE.find_in(value)).is_some() => Some(DoubtKind::NotBooked),
            _ if RETURNED.find_in(value).is_some() => Some(DoubtKind::Returned),
            _ if DEBIT.find_in(value).is_some() => Some(DoubtKind::Debit),
            _ if is_neutral || is_date(value) || !currencies(value).is_empty() => None,
            // "Credit transfer" and "credit card" go both ways.
            _ if CREDIT.find_in(value).is_some_and(|word| fold(word) != "credit")
                && self.content == Content::Kind =>
            {
                None
            }
            _ if self.content == Content::Signed && number != Some(0) => Some(DoubtKind::UnknownValue),
            // A whole number can be the code of a state, or an account.
            _ if number.is_some_and(|number| number >= 0) && has_decimals(value) => None,
            _ => Some(DoubtKind::UnknownValue),
        }
    }
}

/// Programs that hold numbers as floats write the whole number 3 as `3.0`.
fn has_decimals(number: &str) -> bool {
    number.rsplit_once(['.', ',']).is_some_and(|(_, decimals)| decimals != "0")
}
