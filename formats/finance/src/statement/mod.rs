//! Reads bank statements: camt of ISO 20022, MT940, or a table.

mod accounts;
mod balances;
mod camt;
mod csv;
mod doubt;
mod files;
mod mt940;
mod words;

pub use accounts::{iban_length, is_same_account};
pub use csv::{ColumnRole, DATE_ORDERS, StatementColumn, StatementTable, VALUE_MEANINGS, parse_day};
pub use doubt::{Doubt, DoubtKind};
pub use files::{STATEMENT_FILES_MAX, StatementFiles};

use registry::{
    Timestamp,
    billing::{BANK_REFERENCE_MAX, BankCsvFormats, Currency, Money},
    types::{dnssec::hex, unsafe_chars::is_unprintable},
};
use ring::digest::{SHA256, digest};
use std::collections::BTreeMap;

/// The largest statement.
pub const STATEMENT_BYTES_MAX: usize = 8 << 20;
/// The most rows of a table.
const STATEMENT_ROWS_MAX: usize = 100_000;
/// Begins the reference of a pending payment, so that its booking never counts as imported before. It is stored.
pub const PENDING_PREFIX: &str = "pending:";
/// The most characters of a payer's name, and of a text.
const NAME_MAX: usize = 140;
const TEXT_MAX: usize = 1000;

/// Why a statement can't be read. Nothing of it is imported then.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StatementError {
    #[error("the file is larger than 8 MiB, as it is or unpacked; export a shorter period")]
    TooLarge,
    #[error("the file is empty; download the statement again")]
    Empty,
    #[error("the XML is damaged ({0}); download the statement again")]
    Xml(String),
    #[error("this XML is not a bank statement; export it as camt.053")]
    NotCamt,
    #[error("{0}, so this is not a bank statement or too long a one; export a shorter period")]
    Limit(String),
    #[error("line {line}: {problem}")]
    Line { line: u64, problem: String },
    #[error(transparent)]
    Table(#[from] spreadsheet::Error),
    #[error("the file has no bank statement; export one as camt.053, MT940 or CSV")]
    NoStatement,
    #[error(
        "line {line}: no single column is recognized for: {missing}. Choose with `--column ROLE=COLUMN` from {columns}"
    )]
    Columns { line: u64, missing: String, columns: String },
    #[error(
        "line {line}: {date:?} is ambiguous: choose the order of day, month and year, as in `--date-order dmy`"
    )]
    DateOrder { line: u64, date: String },
    #[error("{choice:?} can't be used: {remedy}")]
    Choice { choice: String, remedy: String },
    #[error("the ZIP archive can't be read ({0}); unpack it, or download it again")]
    Archive(String),
    #[error("the archive has more than {STATEMENT_FILES_MAX} files; export a shorter period")]
    TooManyFiles,
    #[error("{name}: {error}")]
    InFile { name: String, error: Box<StatementError> },
}

impl StatementError {
    pub fn is_wrong_encoding(&self) -> bool {
        match self {
            StatementError::Table(error) => error.is_wrong_encoding,
            StatementError::InFile { error, .. } => error.is_wrong_encoding(),
            _ => false,
        }
    }

    /// Whether the user must choose a table's columns, or the order in its dates.
    pub fn needs_choices(&self) -> bool {
        match self {
            StatementError::Columns { .. } | StatementError::DateOrder { .. } => true,
            StatementError::InFile { error, .. } => error.needs_choices(),
            _ => false,
        }
    }

    /// Adds the name of a file in an archive, unless it is empty.
    pub fn in_file(self, name: &str) -> StatementError {
        if name.is_empty() {
            self
        } else {
            StatementError::InFile { name: name.into(), error: Box::new(self) }
        }
    }
}

/// One transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatementLine {
    /// The start of the booking day.
    pub day: Timestamp,
    /// Negative for a debit.
    pub money: Money,
    /// The bank's reference, or else a digest of the other fields. No two lines of a day have the same.
    pub reference: String,
    pub payer: String,
    /// The account that the statement is about. Empty if it names none.
    pub account: String,
    /// What the payer wrote.
    pub text: String,
    /// A debit that returns a payment.
    pub is_reversal: bool,
    /// Why staff must decide.
    pub doubt: Option<Doubt>,
    /// By how much the closing balance of its statement exceeds the opening balance and the booked transactions.
    pub difference: Option<Money>,
}

impl StatementLine {
    fn new(day: Timestamp, money: Money) -> StatementLine {
        StatementLine {
            day,
            money,
            reference: String::new(),
            payer: String::new(),
            account: String::new(),
            text: String::new(),
            is_reversal: false,
            doubt: None,
            difference: None,
        }
    }

    /// What stands for the bank's reference if there is none. It is stored, so never change it.
    pub fn digest(&self) -> String {
        let fields = format!("{}\n{}\n{}", self.money, self.payer, self.text);
        format!("{}-{}", self.day.date(), hex(&digest(&SHA256, fields.as_bytes()).as_ref()[..6]))
    }

    /// Whether it is not known to be booked, and a later statement may have its booking.
    pub fn is_pending(&self) -> bool {
        let is_undone = |text: &str| words::UNDONE.find_in(text).or(words::RETURNED.find_in(text)).is_some();
        self.doubt
            .as_ref()
            .is_some_and(|doubt| doubt.kind == DoubtKind::NotBooked && !is_undone(&doubt.detail))
    }

    pub fn has_digest(&self) -> bool {
        self.reference.contains(&self.digest())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BankStatement {
    pub lines: Vec<StatementLine>,
    /// What was skipped or assumed.
    pub notices: Vec<String>,
    /// The choices for a table, if they differ from the remembered ones.
    pub formats: BankCsvFormats,
}

/// How to read a table.
#[derive(Clone, Debug, Default)]
pub struct StatementOptions {
    /// The currency of a table that names none.
    pub currency: Option<Currency>,
    /// Each is `ROLE=COLUMN`.
    pub columns: Vec<String>,
    /// Each is `MEANING=WORD`.
    pub values: Vec<String>,
    pub date_order: Option<String>,
    pub remembered: BankCsvFormats,
    /// Whether the choices replace the remembered ones, instead of adding to them.
    pub forgets: bool,
}

/// Whether a statement is neither XML nor MT940.
pub fn is_table(text: &str) -> bool {
    !decoding::without_bom(text).trim_start().starts_with('<') && !mt940::is_mt940(text)
}

/// Reads one of the [`StatementFiles`].
pub fn parse_statement(text: &str, options: &StatementOptions) -> Result<BankStatement, StatementError> {
    if text.len() > STATEMENT_BYTES_MAX {
        return Err(StatementError::TooLarge);
    }
    let start = decoding::without_bom(text).trim_start();
    if start.is_empty() {
        return Err(StatementError::Empty);
    }

    let mut statement = if start.starts_with('<') {
        camt::parse(start)?
    } else if mt940::is_mt940(text) {
        mt940::parse(text)?
    } else {
        csv::parse(text, options)?
    };
    statement.lines.retain(|line| line.money.units != 0);

    let mut seen = BTreeMap::new();
    for line in &mut statement.lines {
        (line.payer, line.text) = (one_line(&line.payer, NAME_MAX), one_line(&line.text, TEXT_MAX));
        line.reference = one_line(&line.reference, BANK_REFERENCE_MAX - 10);
        let has_reference = !line.reference.is_empty();
        if !has_reference {
            line.reference = line.digest();
        }
        if line.is_pending() {
            line.reference =
                one_line(&format!("{PENDING_PREFIX}{}", line.reference), BANK_REFERENCE_MAX - 10);
        }
        line.account = one_line(&line.account, NAME_MAX);

        // Our own transfer that comes back can name a supplier's invoice with the number of one of ours.
        if line.money.units > 0 && line.doubt.is_none() {
            line.doubt = words::RETURNED.find_in(&line.text).map(|word| DoubtKind::Returned.because(word));
        }

        let count: &mut u32 =
            seen.entry((line.day, line.money.currency, line.reference.clone())).or_default();
        *count += 1;
        if *count > 1 {
            if has_reference && line.doubt.is_none() {
                line.doubt = Some(DoubtKind::Duplicate.because(&line.reference));
            }
            // no reference of a bank has two spaces in a row any more
            line.reference = format!("{}  #{count}", line.reference);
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

/// A short number may only count the rows of one export, so it identifies nothing.
fn is_row_number(text: &str) -> bool {
    text.trim_matches(['#', '.']).parse::<u32>().is_ok_and(|number| number < 100_000)
}

#[cfg(test)]
mod hostile_input_tests;
#[cfg(test)]
mod tests;
