//! Converts between the registry's values and the notation of the billing scenarios.

use super::handle;
use crate::{fixture::*, scenario_parser::Step};
use registry::billing::{
    Decimal, FeeData, FeeLimit, Invoice, LedgerEntry, Money, PurchaseTerms, TokenHash,
    pricing::fee_check::{DomainFees, FeeCommand, FeeQuery},
};

/// `2027-000001 alpha 21.50 S 4.52 26.02 EUR`.
pub fn issued_as(invoice: &Invoice) -> String {
    let sign = if invoice.number.is_credit { -1 } else { 1 };
    let net = sign * invoice.net();
    let tax = sign * invoice.tax_amount();
    let [net, tax, total] = [net, tax, net + tax].map(|units| invoice.currency.format_amount(units));
    let of = invoice.corrects.map(|of| format!(" of {of}")).unwrap_or_default();
    let who = handle(invoice.registrar);
    format!("{} {who} {net} {} {tax} {total} {}{of}", invoice.number, invoice.tax.as_str(), invoice.currency)
}

pub fn terms(step: &Step) -> PurchaseTerms {
    let fee = step.text("fee").map(|fee| FeeLimit {
        amount: Decimal::parse(fee).unwrap(),
        currency: step.text("currency").map(Into::into),
    });
    PurchaseTerms { fee, token: step.text("token").map(TokenHash::new), waives_fee: false }
}

/// `"create 2"`.
pub fn parse_fee_query(text: &str, phase: Option<&str>) -> FeeQuery {
    let (word, number) = text.split_once(' ').unwrap_or((text, ""));
    let command = match word {
        "create" => FeeCommand::Create,
        "renew" => FeeCommand::Renew,
        "transfer" => FeeCommand::Transfer,
        "restore" => FeeCommand::Restore,
        _ => FeeCommand::Delete,
    };
    FeeQuery { command, period: number.parse().ok().and_then(years), phase: phase.map(str::to_owned) }
}

/// The price of each command, with all its fees added up.
pub fn fees(reported: &DomainFees, queries: &[String]) -> Vec<String> {
    let Some(currency) = reported.currency.filter(|_| reported.reason.is_none()) else { return Vec::new() };
    let price = |(ask, answer): (&String, &registry::billing::pricing::fee_check::CommandFee)| {
        let sum = answer.lines.iter().map(|line| line.units).sum();
        let is_told = answer.reason.is_none() && !answer.lines.is_empty();
        format!("{ask} {}", if is_told { currency.format_amount(sum) } else { "none".into() })
    };
    queries.iter().zip(&reported.fees).map(price).collect()
}

/// `alpha create 3 -31.00 EUR`.
pub fn describe_entry(entry: &LedgerEntry) -> String {
    let Money { units, currency } = entry.money;
    let sign = if units > 0 { "+" } else { "" };
    let years = if entry.years > 0 { format!(" {}", entry.years) } else { String::new() };
    format!(
        "{} {}{years} {sign}{} {currency}",
        handle(entry.registrar),
        entry.kind,
        currency.format_amount(units)
    )
}

/// The fee data of a reply, in the scenarios' notation.
pub fn fee_data(fee_details: &FeeData) -> Vec<String> {
    let line = |line: &registry::billing::FeeLine| {
        let word = if line.units < 0 { "credit" } else { "fee" };
        let grace = if line.grace_days > 0 { format!(" P{}D", line.grace_days) } else { String::new() };
        let delayed = if line.is_delayed { " delayed" } else { "" };
        format!("{word} {}{grace}{delayed}", fee_details.currency.format_amount(line.units))
    };
    let account = fee_details.account.iter().flat_map(|(balance, limit)| {
        [
            format!("balance {}", fee_details.currency.format_amount(*balance)),
            format!("limit {}", fee_details.currency.format_amount(*limit)),
        ]
    });
    fee_details.lines.iter().map(line).chain(account).collect()
}
