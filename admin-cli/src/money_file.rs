//! Files of payments and of manual entries. A file is checked completely before anything is booked.

use crate::{
    answer::{Answer, Stop},
    output,
    table_file::{self, Errors, located},
};
use admin::{
    CallError, Client, lists,
    wire::{BookAll, Booked, ManualEntry, Pay, PaymentsCheck},
};
use registry::money::{Currency, Money};
use std::{collections::BTreeMap, path::Path};
use table::{Column, Layout, Notice, Row, parse_amount, same_word};

const NOTHING: &str = "Nothing was booked.";

const REGISTRAR: Column = Column::required("registrar").aliases(&["registrar id", "clid", "account"]);
const AMOUNT: Column = Column::required("amount");
const CURRENCY: Column = Column::required("currency").aliases(&["ccy"]);
const REFERENCE: Column =
    Column::required("reference").aliases(&["ref", "bank reference", "payment reference"]);
const ENTRY: Column = Column::optional("entry").aliases(&["of", "charge"]);
/// Columns that can reverse the meaning of an amount, so they can't be ignored.
const DIRECTIONS: &[&str] =
    &["debit", "credit", "debit/credit", "credit/debit", "d/c", "c/d", "dr/cr", "cr/dr", "direction", "sign"];

fn layout(last: Column) -> Layout {
    let why = "can change what an amount means: remove it, and write a debit as a negative amount";
    lists::layout([REGISTRAR, AMOUNT, CURRENCY, last]).refuse_columns(DIRECTIONS, why)
}

/// The registrar and the amount of a row. `None` for the total that spreadsheets have below the rows.
fn parse(file: &Path, row: &Row) -> Result<Option<(String, Money)>, String> {
    let [registrar, amount, code] = ["registrar", "amount", "currency"].map(|column| row.get(column));
    if code.is_empty() && ["total", "sum"].iter().any(|word| same_word(word, registrar.trim_end_matches(':')))
    {
        table_file::print_notices(file, &[Notice::at(row.line, "skipped the total")]);
        return Ok(None);
    }
    if let Some(column) = ["registrar", "amount", "currency"].iter().find(|column| row.get(column).is_empty())
    {
        return Err(format!("the {column} is missing: a row begins as alpha,12.00,EUR"));
    }
    let currency = Currency::parse(&code.to_ascii_uppercase()).ok_or_else(|| {
        let hint = match code.bytes().all(|byte| byte.is_ascii_digit()) {
            true => "put quotes around an amount with a comma",
            false => "use its code, such as EUR",
        };
        format!("{code:?} is not a currency: {hint}")
    })?;
    let units = parse_amount(&without_unit(amount, currency), currency.decimals().into())?;
    Ok(Some((registrar.to_owned(), Money { units, currency })))
}

/// An amount without the code or the symbol of its own currency.
fn without_unit(amount: &str, currency: Currency) -> String {
    let code = currency.as_str();
    let symbol = match code {
        "EUR" => "€",
        "GBP" => "£",
        "JPY" | "CNY" => "¥",
        "USD" | "CAD" | "AUD" | "NZD" | "SGD" | "HKD" => "$",
        _ => code,
    };
    let is_outside = |part: &str| !part.contains(|c: char| c.is_ascii_digit());
    match amount.split_once(code).or_else(|| amount.split_once(symbol)) {
        Some((before, after)) if is_outside(before) || is_outside(after) => format!("{before}{after}"),
        _ => amount.to_owned(),
    }
}

/// Whether a spreadsheet has shortened a long number to a form such as `1.23457E+19`.
fn has_lost_digits(reference: &str) -> bool {
    let is_number = |text: &str| !text.is_empty() && text.chars().all(|c| matches!(c, '0'..='9' | '.' | ','));
    reference.split_once("E+").is_some_and(|(digits, exponent)| is_number(digits) && is_number(exponent))
}

fn payments(file: &Path) -> Result<Vec<(u64, Pay)>, Stop> {
    let mut seen = BTreeMap::new();
    table_file::read(file, &layout(REFERENCE), NOTHING, |row| {
        let Some((registrar, money)) = parse(file, row)? else { return Ok(None) };
        let reference = row.get("reference").to_owned();
        if reference.is_empty() {
            return Err("the reference is missing: a row is registrar,amount,currency,reference".to_owned());
        }
        if has_lost_digits(&reference) {
            return Err(format!(
                "the reference {reference} has lost digits in a spreadsheet: format the column as text"
            ));
        }
        let first =
            *seen.entry((money.currency, admin::reference::normalized(&reference))).or_insert(row.line);
        if first != row.line {
            return Err(format!(
                "the reference {reference:?} is in line {first}, too: each payment needs its own"
            ));
        }
        Ok(Some((row.line, Pay { registrar, amount: money.to_string(), reference })))
    })
}

/// Asks the node whether it would refuse any of the payments.
async fn check(client: &Client, file: &Path, payments: &[(u64, Pay)]) -> Result<(), Stop> {
    let mut errors = Errors::new(file);
    for part in payments.chunks(PaymentsCheck::PAYMENTS_MAX) {
        let check = PaymentsCheck { payments: part.iter().map(|(_, pay)| pay.clone()).collect() };
        let refusals = match client.call(&check).await {
            Err(CallError::Failed(failure)) if failure.reason == "no_such_operation" => {
                output::note(
                    "This node is too old to check the payments first. They are booked up to the first error.",
                );
                return Ok(());
            }
            answer => answer?,
        };
        for ((line, _), refusal) in part.iter().zip(refusals) {
            if let Some(refusal) = refusal {
                errors.add(Some(*line), &refusal);
            }
        }
    }
    errors.report(NOTHING).map_or(Ok(()), |report| Err(Stop::Failed(report)))
}

/// Books the payments of a file. Those that are booked already are skipped, so it can be repeated.
pub async fn pay(client: &Client, file: &Path) -> Result<Answer, Stop> {
    let payments = payments(file)?;
    check(client, file, &payments).await?;
    let (mut booked, mut known, mut progress) = (0, 0, output::Progress::default());
    for (line, pay) in &payments {
        progress.show(&format!("{} of {} payments", booked + known, payments.len()));
        match client.call(pay).await {
            Ok(_) => booked += 1,
            Err(CallError::Failed(failure)) if failure.reason == "exists" => known += 1,
            Err(error) => {
                let error = located(file, Some(*line), &error);
                return Err(Stop::Failed(format!(
                    "{error}; {booked} were booked. Running it again skips those"
                )));
            }
        }
    }
    Answer::new(&(booked, known), format!("{booked} payments are booked, {known} were there already"))
}

/// Books all manual entries of a file, or none.
pub async fn book(client: &Client, file: &Path, reason: String) -> Result<Booked, Stop> {
    let why = "belongs to payments: book those with `money pay --file`, or remove the column";
    let layout = layout(ENTRY).refuse_columns(&["reference"], why);
    let rows = table_file::read(file, &layout, NOTHING, |row| {
        let of = row.value("entry").map(str::to_owned);
        let is_entry = |text: &str| text.split('.').map(|part| part.parse::<u64>().is_ok()).eq([true; 3]);
        if of.is_none() && row.ignored().any(|(at, value)| at == 3 && is_entry(value.trim())) {
            return Err(
                "column 4 seems to have the entry to refund: name it \"entry\", or remove it".to_owned()
            );
        }
        let entry =
            |(registrar, money): (String, Money)| ManualEntry { registrar, amount: money.to_string(), of };
        Ok(parse(file, row)?.map(|found| (row.line, entry(found))))
    })?;
    let (lines, entries): (Vec<u64>, _) = rows.into_iter().unzip();
    client.call(&BookAll { entries, reason }).await.map_err(|mut error| {
        // the node counts entries, not lines
        if let CallError::Failed(failure) = &mut error
            && let Some((number, why)) =
                failure.message.strip_prefix("entry ").and_then(|rest| rest.split_once(": "))
            && let Some(line) =
                number.parse::<usize>().ok().and_then(|number| lines.get(number.checked_sub(1)?))
        {
            failure.message = located(file, Some(*line), &format!("{why}; nothing was booked"));
        }
        error.into()
    })
}
