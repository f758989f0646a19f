//! Reads bank statements: camt.053 of ISO 20022, or a table.

mod camt;
mod csv;

use registry::{
    Timestamp,
    billing::{BANK_REFERENCE_MAX, Currency, Money},
    types::{ds_and_dnskey::hex, unsafe_chars::is_unprintable},
};
use ring::digest::{SHA256, digest};
use spreadsheet::FileKind;
use std::collections::BTreeMap;

/// The largest statement.
pub const STATEMENT_BYTES_MAX: usize = 8 << 20;
/// The most characters of a payer's name, and of a text.
const NAME_MAX: usize = 140;
const TEXT_MAX: usize = 1000;

/// Why a statement can't be read. Nothing of it is imported then.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StatementError {
    #[error("the file is larger than 8 MiB; export a shorter period")]
    TooLarge,
    #[error("the file is empty; download the statement again")]
    Empty,
    #[error("the XML is damaged ({0}); download the statement again")]
    Xml(String),
    #[error("this XML is not a bank statement; export it as camt.053")]
    NotCamt,
    #[error("line {line}: {problem}")]
    Line { line: u64, problem: String },
    #[error(transparent)]
    Table(#[from] spreadsheet::Error),
}

/// One booked transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatementLine {
    /// The start of the booking day.
    pub day: Timestamp,
    /// Negative for a debit.
    pub money: Money,
    /// The bank's reference, or else a digest of the other fields. No two lines of a day have the same.
    pub reference: String,
    pub payer: String,
    /// The IBAN of the account that the statement is about. Empty if it names none.
    pub account: String,
    /// What the payer wrote.
    pub text: String,
    /// A debit that returns a payment.
    pub is_reversal: bool,
    /// Staff must decide: an earlier line has the same bank reference, or this one is the sum of several payments.
    pub is_doubtful: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BankStatement {
    pub lines: Vec<StatementLine>,
    /// What was skipped or assumed.
    pub notices: Vec<String>,
}

fn is_xml(bytes: &[u8]) -> bool {
    matches!(spreadsheet::file_kind(bytes), Some(FileKind::Xml))
        || spreadsheet::decode(bytes).is_ok_and(|(text, _)| text.trim_start().starts_with('<'))
}

/// A file as text for [`parse_statement`], whatever its encoding. A workbook becomes CSV.
pub fn statement_text(bytes: &[u8]) -> Result<String, StatementError> {
    if bytes.len() > STATEMENT_BYTES_MAX {
        return Err(StatementError::TooLarge);
    }
    Ok(if is_xml(bytes) { spreadsheet::decode(bytes)? } else { spreadsheet::to_text(bytes, &csv::layout())? }
        .0)
}

/// `currency` is that of a table without such a column.
pub fn parse_statement(text: &str, currency: Option<Currency>) -> Result<BankStatement, StatementError> {
    if text.len() > STATEMENT_BYTES_MAX {
        return Err(StatementError::TooLarge);
    }
    let start = text.trim_start_matches('\u{feff}').trim_start();
    if start.is_empty() {
        return Err(StatementError::Empty);
    }

    let mut statement =
        if start.starts_with('<') { camt::parse(start)? } else { csv::parse(text, currency)? };
    statement.lines.retain(|line| line.money.units != 0);

    let mut seen = BTreeMap::new();
    for line in &mut statement.lines {
        (line.payer, line.text) = (one_line(&line.payer, NAME_MAX), one_line(&line.text, TEXT_MAX));
        line.reference = one_line(&line.reference, BANK_REFERENCE_MAX - 10);
        let has_reference = !line.reference.is_empty();
        if !has_reference {
            let fields = format!("{}\n{}\n{}", line.money, line.payer, line.text);
            let sum = hex(&digest(&SHA256, fields.as_bytes()).as_ref()[..6]);
            line.reference = format!("{}-{sum}", line.day.date());
        }

        let count: &mut u32 =
            seen.entry((line.day, line.money.currency, line.reference.clone())).or_default();
        *count += 1;
        if *count > 1 {
            // no reference of a bank has two spaces in a row any more
            line.reference = format!("{}  #{count}", line.reference);
            line.is_doubtful |= has_reference;
        }
    }

    Ok(statement)
}

/// Printable, with single spaces, and composed, so that the same transaction is the same in every export.
fn one_line(text: &str, max: usize) -> String {
    let words = text.split(|c: char| c.is_whitespace() || is_unprintable(c)).filter(|word| !word.is_empty());
    let joined = words.collect::<Vec<_>>().join(" ");
    let composed = icu_normalizer::ComposingNormalizerBorrowed::new_nfc().normalize(&joined);
    composed.chars().take(max).collect::<String>().trim_end().to_owned()
}

/// Banks write these words where there is no reference.
fn is_reference(text: &str) -> bool {
    !["", "NOTPROVIDED", "NONREF", "N/A", "-"].iter().any(|word| word.eq_ignore_ascii_case(text))
}

#[cfg(test)]
mod tests;
