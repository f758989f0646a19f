//! Files of payments and of manual entries. A file is checked completely before anything is posted.

use crate::{
    input::table_file::{self, FileErrors, located},
    output::{
        self,
        result::{CliError, CommandOutput},
    },
};
use admin::{CallError, Client};
use decoding::Encoding;
use operations::{
    api_error::ApiErrorKind,
    billing::{CheckPayments, EntryPosted, NewEntry, PostEntries, PostPayment},
    dry_run::DryRunReport,
    tld::label_list_columns,
};
use registry::billing::{Currency, Money};
use spreadsheet::{ColumnSpec, DateOrder, NoticeEffect, TableLayout, TableNotice, TableRow, same_word};
use std::{collections::BTreeMap, path::Path};

const NOTHING_POSTED: &str = "Nothing was posted.";

const REGISTRAR: ColumnSpec = ColumnSpec::required("registrar").aliases(&["registrar id", "clid", "account"]);
const AMOUNT: ColumnSpec = ColumnSpec::required("amount");
const CURRENCY: ColumnSpec = ColumnSpec::required("currency").aliases(&["ccy"]);
const REFERENCE: ColumnSpec =
    ColumnSpec::required("reference").aliases(&["ref", "bank reference", "payment reference"]);
/// A column named `date` stays ignored, because it need not be the day of the booking.
const DAY: ColumnSpec = ColumnSpec::optional("day").aliases(&["booking day", "booking date"]);
const ENTRY: ColumnSpec = ColumnSpec::optional("entry").aliases(&["of", "charge"]);
/// Columns that can reverse the meaning of an amount, so they can't be ignored.
const DIRECTIONS: &[&str] =
    &["debit", "credit", "debit/credit", "credit/debit", "d/c", "c/d", "dr/cr", "cr/dr", "direction", "sign"];

/// What is wrong with a row.
#[derive(Debug, thiserror::Error)]
enum RowError {
    #[error("the {0} is missing: a row begins as alpha,12.00,EUR")]
    MissingColumn(&'static str),
    #[error("{0:?} is not a currency: use its code, such as EUR")]
    UnknownCurrency(String),
    #[error("{0:?} is not a currency: put quotes around an amount with a comma")]
    SplitAmount(String),
    #[error(transparent)]
    Amount(#[from] spreadsheet::ParseAmountError),
    #[error("the reference is missing: a row is registrar,amount,currency,reference")]
    MissingReference,
    #[error("the reference {0} has lost digits in a spreadsheet: format the column as text")]
    TruncatedReference(String),
    #[error("the reference {reference:?} is in line {first}, too: each payment needs its own")]
    DuplicateReference { reference: String, first: u64 },
    #[error("{0}; or remove the column of days, to post with today's day")]
    Day(#[from] spreadsheet::ParseTimeError),
    #[error(
        "{0:?} is not a day: put quotes around a reference with a comma, write a day as 2026-01-31, or leave it out"
    )]
    SplitReference(String),
    #[error("column 4 seems to have the entry to refund: name it \"entry\", or remove it")]
    UnnamedEntryColumn,
}

fn layout(last: &[ColumnSpec]) -> TableLayout {
    let reason = "can change what an amount means: remove it, and write a debit as a negative amount";
    label_list_columns::layout([&[REGISTRAR, AMOUNT, CURRENCY], last].concat())
        .money()
        .refuse_columns(DIRECTIONS, reason)
}

/// The registrar and the amount of a row. `None` for the total that spreadsheets have below the rows.
fn parse_row(file: &Path, row: &TableRow) -> Result<Option<(String, Money)>, RowError> {
    let [registrar, amount, code] = ["registrar", "amount", "currency"].map(|column| row.get(column));
    if code.is_empty() && ["total", "sum"].iter().any(|word| same_word(word, registrar.trim_end_matches(':')))
    {
        table_file::print_notices(file, &[TableNotice::at(row.line, NoticeEffect::Skipped, "the total")]);
        return Ok(None);
    }
    if let Some(column) = ["registrar", "amount", "currency"].iter().find(|column| row.get(column).is_empty())
    {
        return Err(RowError::MissingColumn(column));
    }
    let currency = Currency::parse(&code.to_ascii_uppercase()).ok_or_else(|| {
        match code.bytes().all(|byte| byte.is_ascii_digit()) {
            true => RowError::SplitAmount(code.to_owned()),
            false => RowError::UnknownCurrency(code.to_owned()),
        }
    })?;
    let units = operations::billing::parse_units(amount, currency)?;
    Ok(Some((registrar.to_owned(), Money { units, currency })))
}

/// Whether a spreadsheet has shortened a long number to a form such as `1.23457E+19`.
fn has_lost_digits(reference: &str) -> bool {
    let is_number = |text: &str| !text.is_empty() && text.chars().all(|c| matches!(c, '0'..='9' | '.' | ','));
    reference.split_once("E+").is_some_and(|(digits, exponent)| is_number(digits) && is_number(exponent))
}

fn read_payments(
    file: &Path,
    encoding: Option<Encoding>,
    force: bool,
) -> Result<Vec<(u64, PostPayment)>, CliError> {
    let mut seen = BTreeMap::new();
    let layout = layout(&[REFERENCE, DAY]).encoding(encoding);
    table_file::read_with_dates(file, &layout, Some("day"), NOTHING_POSTED, |row, date_order| {
        let Some((registrar, money)) = parse_row(file, row)? else { return Ok(None) };
        let reference = row.get("reference").to_owned();
        if reference.is_empty() {
            return Err(RowError::MissingReference);
        }
        if has_lost_digits(&reference) {
            return Err(RowError::TruncatedReference(reference));
        }
        let first = *seen
            .entry((money.currency, operations::billing::normalize_bank_reference::normalize(&reference)))
            .or_insert(row.line);
        if first != row.line {
            return Err(RowError::DuplicateReference { reference, first });
        }

        let day = parse_day(row.get("day"), date_order)?;
        Ok(Some((row.line, PostPayment { registrar, amount: money.to_string(), reference, day, force })))
    })
}

fn parse_day(text: &str, order: Option<DateOrder>) -> Result<Option<String>, RowError> {
    if text.is_empty() {
        return Ok(None);
    }
    if !text.contains(|c: char| c.is_ascii_digit()) {
        return Err(RowError::SplitReference(text.to_owned()));
    }
    Ok(Some(operations::values::parse_day(text, order)?.date()))
}

/// Asks the node whether it would refuse any of the payments.
async fn validate_payments(
    client: &Client,
    file: &Path,
    payments: &[(u64, PostPayment)],
) -> Result<(), CliError> {
    let mut errors = FileErrors::new(file);
    for part in payments.chunks(CheckPayments::PAYMENTS_MAX) {
        let check = CheckPayments { payments: part.iter().map(|(_, pay)| pay.clone()).collect() };
        let refusals = client.call(&check).await?;
        for ((line, _), refusal) in part.iter().zip(refusals) {
            if let Some(refusal) = refusal {
                errors.add(Some(*line), &refusal);
            }
        }
    }

    errors.report(NOTHING_POSTED).map_or(Ok(()), |report| Err(CliError::Failed(report)))
}

/// Posts the payments of a file. Those that are posted already are skipped, so it can be repeated.
pub async fn post_payments(
    client: &Client,
    file: &Path,
    encoding: Option<Encoding>,
    force: bool,
) -> Result<CommandOutput, CliError> {
    let payments = read_payments(file, encoding, force)?;
    validate_payments(client, file, &payments).await?;
    let mut posted = 0;
    let mut known = 0;
    let mut waiting = 0;
    let mut previews = DryRunReport::default();
    let mut progress = output::Progress::default();
    for (line, pay) in &payments {
        progress.show(&format!("{} of {} payments", posted + known + waiting, payments.len()));
        // Each was compared with the ledger above. Two rows of one file with the same amount are two payments.
        match client.call(&PostPayment { force: true, ..pay.clone() }).await {
            Ok(receipt) => {
                posted += 1;
                for warning in &receipt.warnings {
                    output::note(&format!("Warning: {}", located(file, Some(*line), warning)));
                }
            }
            Err(CallError::Previewed(report)) => previews.add(*report),
            Err(CallError::Failed(failure)) if failure.reason == "exists" => {
                known += 1;
                if PostPayment::was_reversed(&failure) {
                    let warning =
                        format!("skipped: {}. If nothing is left to post, remove this row", failure.message);
                    output::note(&format!("Warning: {}", located(file, Some(*line), &warning)));
                }
            }
            Err(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Waiting => waiting += 1,
            Err(error) => {
                let error = located(file, Some(*line), &error);
                return Err(CliError::Failed(format!(
                    "{error}; {posted} were posted. Running it again skips those"
                )));
            }
        }
    }

    if client.is_dry_run() {
        return crate::dry_run::render(&previews);
    }
    let text = format!("{posted} payments are posted, {known} were there already");
    if waiting == 0 {
        return CommandOutput::new(&(posted, known), text);
    }
    let text = format!("{text}, {waiting} wait for a second user; `approval list` shows those");
    Ok(CommandOutput::new(&(posted, known), text)?.awaiting_approval())
}

/// Posts all manual entries of a file, or none.
pub async fn post_manual_entries(
    client: &Client,
    file: &Path,
    encoding: Option<Encoding>,
    reason: String,
    force: bool,
) -> Result<EntryPosted, CliError> {
    let problem = "belongs to payments: post those with `billing pay --file`, or remove the column";
    let layout = layout(&[ENTRY]).refuse_columns(&["reference"], problem).encoding(encoding);

    let rows = table_file::read(file, &layout, NOTHING_POSTED, |row| {
        let of = row.value("entry").map(str::to_owned);
        let is_entry = |text: &str| text.split('.').map(|part| part.parse::<u64>().is_ok()).eq([true; 3]);
        if of.is_none() && row.ignored().any(|(at, value)| at == 3 && is_entry(value.trim())) {
            return Err(RowError::UnnamedEntryColumn);
        }

        let entry =
            |(registrar, money): (String, Money)| NewEntry { registrar, amount: money.to_string(), of };
        Ok(parse_row(file, row)?.map(|found| (row.line, entry(found))))
    })?;

    let (lines, entries): (Vec<u64>, _) = rows.into_iter().unzip();
    client.call(&PostEntries { entries, reason, force }).await.map_err(|mut error| {
        // the node counts entries, not lines
        if let CallError::Failed(failure) = &mut error
            && let Some(number) = failure.entry
            && let Some(line) = number.checked_sub(1).and_then(|index| lines.get(index))
        {
            failure.message = located(file, Some(*line), &format!("{}; nothing was posted", failure.message));
        }
        error.into()
    })
}
