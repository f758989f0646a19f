//! Statements as tables. Banks share no layout, so the columns have many names.

use super::{BankStatement, StatementError, StatementLine, is_reference};
use registry::{
    DAY_MS, Timestamp,
    billing::{Currency, Money},
};
use spreadsheet::{ColumnSpec, NoticeEffect, TableLayout, TableReader, TableRow, TableSource, same_word};

#[rustfmt::skip]
const COLUMNS: [ColumnSpec; 11] = [
    ColumnSpec::required("date").aliases(&["booking date", "transaction date", "posting date", "datum", "buchungstag",
        "buchungsdatum", "boekdatum", "date comptable", "date opération"]),
    ColumnSpec::optional("amount").aliases(&["betrag", "betrag (eur)", "umsatz", "bedrag", "bedrag (eur)", "montant"]),
    ColumnSpec::optional("credit").aliases(&["paid in", "money in", "haben", "crédit"]),
    ColumnSpec::optional("debit").aliases(&["paid out", "money out", "soll", "débit"]),
    ColumnSpec::optional("direction").aliases(&["debit/credit", "credit/debit", "d/c", "c/d", "dr/cr", "cr/dr", "af bij",
        "soll/haben", "sens"]),
    ColumnSpec::optional("currency").aliases(&["ccy", "währung", "waehrung", "munt", "valuta code", "devise"]),
    ColumnSpec::optional("description").aliases(&["text", "details", "narrative", "message", "remittance information",
        "verwendungszweck", "omschrijving", "omschrijving-1", "mededelingen", "libellé", "communication"]),
    ColumnSpec::optional("reference").aliases(&["payment reference", "betalingskenmerk", "referenz", "référence"]),
    ColumnSpec::optional("payer").aliases(&["name", "payer name", "counterparty", "auftraggeber", "naam tegenpartij",
        "beguenstigter/zahlungspflichtiger", "naam / omschrijving", "contrepartie"]),
    ColumnSpec::optional("transaction id").aliases(&["id", "bank reference", "transactiereferentie"]),
    ColumnSpec::optional("status").aliases(&["state", "info"]),
];

const CREDITS: &[&str] = &["c", "cr", "crdt", "credit", "crédit", "bij", "h", "haben", "in"];
const DEBITS: &[&str] = &["d", "dr", "dbit", "debit", "débit", "af", "s", "soll", "out"];
const NOT_BOOKED: &[&str] =
    &["pending", "pdng", "declined", "failed", "cancelled", "vorgemerkt", "umsatz vorgemerkt"];

#[derive(Debug, thiserror::Error)]
enum RowError {
    #[error(transparent)]
    Date(#[from] spreadsheet::ParseTimeError),
    #[error(transparent)]
    Amount(#[from] spreadsheet::ParseAmountError),
    #[error(
        "the currency is missing or unknown: add a column \"currency\" with a code such as EUR, or choose one for the file"
    )]
    Currency,
    #[error("the column for debit or credit has neither: write D or C")]
    Direction,
    #[error("the amount is too large")]
    TooLarge,
    #[error("the transaction ID has lost digits in a spreadsheet: use the bank's own file")]
    LostDigits,
}

pub fn layout() -> TableLayout {
    TableLayout::new(COLUMNS).ignore_unknown_columns()
}

pub fn parse(text: &str, currency: Option<Currency>) -> Result<BankStatement, StatementError> {
    let mut reader = TableReader::new(TableSource::text(text), &layout())?;
    for needed in [["amount", "credit"], ["description", "reference"]] {
        if !needed.iter().any(|column| reader.has(column)) {
            let problem =
                format!("there is no column {:?} or {:?}: rename the one that has it", needed[0], needed[1]);
            return Err(StatementError::Line { line: reader.header_line(), problem });
        }
    }

    let mut statement = BankStatement::default();
    let mut pending = 0;
    let has_amount = reader.has("amount");
    let has_direction = reader.has("direction");
    for row in reader.by_ref() {
        let row = row?;
        if is_any(NOT_BOOKED, row.get("status")) {
            pending += 1;
            continue;
        }
        let line = parse_row(&row, currency, has_amount, has_direction);
        statement
            .lines
            .push(line.map_err(|error| StatementError::Line { line: row.line, problem: error.to_string() })?);
    }

    let notices = reader.notices().into_iter().filter(|notice| notice.effect != NoticeEffect::Ignored);
    statement.notices.extend(notices.map(|notice| notice.to_string()));
    statement
        .notices
        .extend((pending > 0).then(|| format!("skipped entries that are not booked yet: {pending}")));
    Ok(statement)
}

fn is_any(words: &[&str], text: &str) -> bool {
    words.iter().any(|word| same_word(word, text))
}

fn parse_row(
    row: &TableRow,
    default: Option<Currency>,
    has_amount: bool,
    has_direction: bool,
) -> Result<StatementLine, RowError> {
    let currency = row.value("currency").map_or(default, |code| Currency::parse(&code.to_ascii_uppercase()));
    let currency = currency.ok_or(RowError::Currency)?;

    let amount = |text: &str| {
        let plain = text
            .replace(currency.as_str(), "")
            .replace('€', if currency.as_str() == "EUR" { "" } else { "€" });
        let units = spreadsheet::parse_amount(&plain, currency.decimals().into())?;
        if units.abs() > Money::MAX { Err(RowError::TooLarge) } else { Ok(units) }
    };
    let units = match row.get("direction") {
        _ if !has_amount => {
            let side = |column| row.value(column).map_or(Ok(0), amount);

            // A debit must reduce the amount whether or not the bank writes it with a minus sign.
            side("credit")? - side("debit")?.abs()
        }
        _ if !has_direction => amount(row.get("amount"))?,
        word if is_any(CREDITS, word) => amount(row.get("amount"))?,
        word if is_any(DEBITS, word) => -amount(row.get("amount"))?.abs(),
        _ => return Err(RowError::Direction),
    };

    let reference = row.value("transaction id").filter(|text| is_reference(text)).unwrap_or_default();

    // Spreadsheets round long numbers to scientific notation, which no longer identifies a transaction.
    if reference.split_once("E+").is_some_and(|(_, exponent)| exponent.parse::<u8>().is_ok()) {
        return Err(RowError::LostDigits);
    }

    Ok(StatementLine {
        day: parse_day(row.get("date"))?,
        money: Money { units, currency },
        reference: reference.into(),
        payer: row.get("payer").into(),
        text: format!("{} {}", row.get("reference"), row.get("description")),
        is_reversal: false,
        is_doubtful: false,
        account: String::new(),
    })
}

/// Many banks write `31.01.27`. With dots, the day comes first.
fn parse_day(text: &str) -> Result<Timestamp, spreadsheet::ParseTimeError> {
    let at = match text.split('.').collect::<Vec<_>>()[..] {
        [day, month, year] if text.len() == 8 && year.len() == 2 => {
            spreadsheet::parse_time(&format!("{day}.{month}.20{year}"))
        }
        _ => spreadsheet::parse_time(text),
    };
    Ok(Timestamp(at?.as_millisecond().div_euclid(DAY_MS) * DAY_MS))
}
