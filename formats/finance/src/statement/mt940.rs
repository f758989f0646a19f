//! SWIFT's MT940, with the deviations that banks' exports have. Its interim form, MT942, is read but never posted.
//!
//! ```text
//! :25:NL91ABNA0417164300                  the account
//! :60F:C270404EUR100,00                   the opening balance, which gives the currency
//! :61:2704050405C78,05NTRFNONREF//A1      value date, booking day, credit, amount, type, references
//! :86:Invoice 2027-000007                 the payer's text
//! :62F:C270405EUR178,05                   the closing balance
//! ```
//!
//! The format has no quoting. So from a page's first transaction to its closing balance, where payers' texts are, a tag
//! counts only at the start of a line. Nothing can tell it from a payer's tag that the bank has put there.

use super::{
    BankStatement, Doubt, DoubtKind, NAME_MAX, StatementError, StatementLine, balances::Balances,
    is_reference, is_row_number, one_line,
};
use registry::{
    Timestamp,
    billing::{Currency, Decimal, Money},
};
use std::collections::BTreeSet;

/// The German banks' codes for a transfer that came back.
const RETURN_CODES: [&str; 3] = ["059?", "159?", "160?"];
/// A line of field 86 is broken at this length, even inside a word.
const LINE_CHARS: usize = 65;
const FIELDS_MAX: usize = 300_000;
const TABLE_SEPARATORS: [char; 4] = [',', ';', '\t', '|'];

struct Field<'t> {
    line: u64,
    tag: &'t str,
    /// Never empty.
    lines: Vec<&'t str>,
}

impl Field<'_> {
    fn invalid(&self, problem: &str) -> StatementError {
        let problem = format!("the field :{}: {problem}; download the statement again", self.tag);
        StatementError::Line { line: self.line, problem }
    }
}

/// The tag at the very start of a line, and the rest of the line.
fn tagged(line: &str) -> Option<(&str, &str)> {
    let (tag, rest) = line.strip_prefix(':')?.split_once(':')?;
    let known = "13 13D 20 21 25 25P 28 28C 34F 60F 60M 61 62F 62M 64 65 86 90C 90D NS";
    known.split(' ').any(|known| known == tag).then_some((tag, rest))
}

fn unpadded(line: &str) -> &str {
    line.trim_start_matches(|c| c <= ' ' || c == '\u{feff}')
}

/// As [`tagged`], but also after spaces, control characters or SWIFT's header blocks. No payer may have written the line.
fn loosely_tagged(line: &str) -> Option<(&str, &str)> {
    tagged(unpadded(line)).or_else(|| {
        let (_, rest) = line.split_once("{4:").filter(|(blocks, _)| !blocks.contains(TABLE_SEPARATORS))?;
        tagged(unpadded(rest))
    })
}

/// Tags in or below a row of a table don't count, because a payer's text can have them.
pub fn is_mt940(text: &str) -> bool {
    let is_row = |line: &str| {
        let has_cells = line.contains('"') || line.trim().matches(TABLE_SEPARATORS).count() > 1;
        has_cells && loosely_tagged(line.trim_start_matches('@')).is_none()
    };
    let lines = text.split(['\n', '\r']).take_while(|line| !is_row(line)).flat_map(|line| line.split('@'));
    let tags: Vec<_> = lines.take(100).filter_map(loosely_tagged).map(|(tag, _)| tag).collect();
    tags.contains(&"20") && tags.len() > 1
}

/// The first field, which no payer writes, tells whether lines also end with a carriage return alone, or with two at
/// signs as in old German files.
fn with_line_feeds(text: &str) -> String {
    let from_field = text.find(":20:").map_or(text, |at| &text[at..]);
    let (first, rest) = from_field.split_at(from_field.find(['\n', '\r']).unwrap_or(from_field.len()));

    let plain = text.replace("\r\n", "\n");
    if first.contains("@@:25:") {
        plain.replace("@@", "\n").replace('\r', "\n")
    } else if rest.starts_with('\r') && !rest.starts_with("\r\n") {
        plain.replace('\r', "\n")
    } else {
        plain
    }
}

fn split_fields(text: &str) -> Result<Vec<Field<'_>>, StatementError> {
    let mut fields: Vec<Field<'_>> = Vec::new();
    // Among transactions: how far the first is indented. Some files are indented as a whole.
    let mut indent: Option<&str> = None;
    for (content, line) in text.split('\n').zip(1..) {
        let found = match indent {
            Some(indent) => tagged(content.strip_prefix(indent).unwrap_or(content)),
            None => loosely_tagged(content),
        };
        let Some((tag, rest)) = found else {
            if let Some(field) = fields.last_mut().filter(|_| !matches!(content.trim(), "" | "-")) {
                field.lines.push(content);
            }
            continue;
        };

        match tag {
            "61" => indent = indent.or(content.strip_suffix(unpadded(content))),
            "20" | "62F" | "62M" | "90C" | "90D" => indent = None,
            _ => {}
        }
        if fields.len() == FIELDS_MAX {
            return Err(StatementError::Limit(format!("line {line}: more than {FIELDS_MAX} fields")));
        }
        fields.push(Field { line, tag, lines: vec![rest] });
    }
    Ok(fields)
}

pub fn parse(text: &str) -> Result<BankStatement, StatementError> {
    let text = with_line_feeds(text);
    let fields = split_fields(&text)?;

    let mut statement = BankStatement::default();
    let mut seen = BTreeSet::new();
    for message in fields.chunk_by(|_, next| next.tag != "20") {
        let content = message.iter().filter(|field| field.tag != "20").map(|field| field.lines[0]);
        if !seen.insert(Vec::from_iter(content)) {
            statement.notices.push(format!("line {}: skipped a repeated statement", message[0].line));
            continue;
        }

        let unclosed = match message.iter().any(|field| field.tag == "34F") {
            true => DoubtKind::NotBooked.because("MT942"),
            false => DoubtKind::Incomplete.because(":62F:"),
        };
        let mut reader = MessageReader { account: String::new(), currency: None, unclosed };
        for page in message.chunk_by(|_, next| !next.tag.starts_with("60")) {
            reader.read_page(page, &mut statement)?;
        }
    }
    Ok(statement)
}

struct MessageReader {
    account: String,
    currency: Option<Currency>,
    /// Why a transaction waits that no closing balance follows.
    unclosed: Doubt,
}

impl MessageReader {
    /// Reads the fields from one opening balance to the next, or those before the first.
    fn read_page(
        &mut self,
        fields: &[Field<'_>],
        statement: &mut BankStatement,
    ) -> Result<(), StatementError> {
        let mut opening = None;
        let mut booked = 0;
        let mut difference = None;
        let mut closed: Vec<StatementLine> = Vec::new();
        let mut open: Vec<StatementLine> = Vec::new();

        for field in fields {
            let first = field.lines[0].trim();
            match field.tag {
                "25" | "25P" => self.account = one_line(first, NAME_MAX),
                "34F" => self.currency = first.get(..3).and_then(Currency::parse),
                "60F" | "60M" => {
                    self.currency = first.get(7..10).and_then(Currency::parse);
                    opening = balance(first);
                }
                "61" => {
                    let currency = self.currency;
                    let currency =
                        currency.ok_or_else(|| field.invalid("follows no balance in a known currency"))?;
                    let line = transaction(field, currency);
                    let line = line.ok_or_else(|| field.invalid("has no valid date, mark and amount"))?;
                    if !line.is_pending() {
                        booked += i128::from(line.money.units);
                    }
                    open.push(StatementLine { account: self.account.clone(), ..line });
                }
                // After the closing balance, it is about the whole statement, and no line is open.
                "86" | "NS" => open.last_mut().into_iter().for_each(|line| add_details(line, field)),
                "62F" | "62M" => {
                    closed.append(&mut open);
                    // A page has a second closing balance if a payer has written one. Each must agree.
                    difference = difference.or_else(|| compare(opening, booked, field, statement));
                }
                _ => {}
            }
        }

        statement.lines.extend(closed.into_iter().map(|line| StatementLine { difference, ..line }));
        let unclosed = |line: StatementLine| StatementLine { doubt: Some(self.unclosed.clone()), ..line };
        statement.lines.extend(open.into_iter().map(unclosed));
        Ok(())
    }
}

/// The difference between a closing balance and what precedes it. There is none if a balance can't be read.
fn compare(
    opening: Option<Money>,
    booked: i128,
    field: &Field<'_>,
    statement: &mut BankStatement,
) -> Option<Money> {
    match opening.zip(balance(field.lines[0].trim())) {
        Some((opening, closing)) if opening.currency == closing.currency => {
            Balances { opening, booked, closing }.report(field.line, statement)
        }
        _ => {
            let notice = format!("line {}: the balances can't be compared with the transactions", field.line);
            statement.notices.push(notice);
            None
        }
    }
}

fn balance(text: &str) -> Option<Money> {
    let currency = Currency::parse(text.get(7..10)?)?;
    let units = amount(text.get(10..)?, currency)?;
    Some(Money { units: if text.starts_with('D') { -units } else { units }, currency })
}

fn amount(text: &str, currency: Currency) -> Option<i64> {
    // Some banks write a point. Before three digits, it could separate thousands.
    let at_point = text.split_once('.').filter(|(_, cents)| cents.len() < 3);
    let (whole, fraction) = text.split_once(',').or(at_point).unwrap_or((text, ""));
    let decimal = Decimal::parse(&format!("{}.{fraction}0", whole.parse::<u64>().ok()?))?;
    decimal.units_of(currency).filter(|units| (0..=Money::MAX).contains(units))
}

/// The booking day has no year, and can be on the other side of New Year from the value date.
fn booking_day(dates: &str) -> Option<Timestamp> {
    let number = |at: usize| dates.get(at..at + 2)?.parse::<i32>().ok();
    let at = match dates.len() {
        6 => 2,
        10 => 6,
        _ => return None,
    };
    let year = 2000 + number(0)? + (number(2)? - number(at)?) / 7;
    Timestamp::parse(&format!("{year}-{:02}-{:02}", number(at)?, number(at + 2)?))
}

fn transaction(field: &Field<'_>, currency: Currency) -> Option<StatementLine> {
    let first = field.lines[0].trim();
    let (dates, rest) = first.split_at(first.find(|c: char| c.is_ascii_alphabetic())?);
    // Some banks break the line before the amount.
    let is_broken = !rest.contains(|c: char| c.is_ascii_digit());
    let rest = if is_broken { format!("{rest}{}", field.lines.get(1)?) } else { rest.to_owned() };
    let (mark, rest) = rest.split_at(rest.find(|c: char| c.is_ascii_digit())?);
    let (digits, rest) = rest.split_at(rest.find(|c: char| c.is_ascii_alphabetic() || c == '/')?);
    let (kind, references) =
        rest.split_at_checked(if rest.starts_with('/') { 0 } else { 4 }).unwrap_or((rest, ""));

    // R marks a reversal, and E an expected entry. A further letter is the last of the currency's code.
    let sign = match mark.trim_start_matches('E').as_bytes() {
        [b'C'] | [b'C', _] | [b'R', b'D'] | [b'R', b'D', _] => 1,
        [b'D'] | [b'D', _] | [b'R', b'C'] | [b'R', b'C', _] => -1,
        _ => return None,
    };
    let money = Money { units: sign * amount(digits, currency)?, currency };
    let is_returned = mark.starts_with('R') || kind == "NRTI";
    let expected = mark.starts_with('E').then(|| DoubtKind::NotBooked.because(mark));

    let (payers, banks) = references.split_once("//").unwrap_or((references, ""));
    let further = field.lines.iter().skip(1 + usize::from(is_broken)).copied();
    let words = [payers].into_iter().chain(further).map(str::trim).filter(|text| is_reference(text));
    let reference = Some(banks.trim()).filter(|text| is_reference(text) && !is_row_number(text));
    Some(StatementLine {
        reference: reference.unwrap_or_default().to_owned(),
        text: Vec::from_iter(words).join(" "),
        is_reversal: is_returned && sign < 0,
        doubt: is_returned.then(|| DoubtKind::Returned.because(&format!("{mark} {kind}"))).or(expected),
        ..StatementLine::new(booking_day(dates.trim())?, money)
    })
}

/// Field 86 is free text, has numbered parts as in `166?20text?32name`, or has named ones as in `/NAME/name/REMI/text`.
fn add_details(line: &mut StatementLine, field: &Field<'_>) {
    let joined = field.lines.concat();
    let has_code = joined.bytes().take(3).all(|byte| byte.is_ascii_digit());
    line.text.push(' ');

    if let Some(separator) = joined.chars().nth(3).filter(|c| has_code && "?><~^".contains(*c)) {
        if RETURN_CODES.iter().any(|code| joined.starts_with(code)) {
            line.doubt = Some(DoubtKind::Returned.because(&joined[..3]));
        }
        for part in joined.split(separator).skip(1) {
            match part.split_at_checked(2).unwrap_or(("", part)) {
                ("32" | "33", name) => line.payer += name,
                ("10" | "30" | "31" | "34" | "38", _) => {}
                (_, text) => append(&mut line.text, text, 27),
            }
        }
    } else if joined.starts_with('/') {
        let after = |name: &str, skipped: usize| joined.split_once(name)?.1.split('/').nth(skipped);
        line.payer += after("/NAME/", 0).or_else(|| after("/CNTP/", 2)).unwrap_or_default();
        line.text += &joined;
    } else {
        // The tag may or may not count for the length of the first line.
        field.lines.iter().for_each(|text| append(&mut line.text, text, LINE_CHARS - 4));
    }
}

/// A part that has the full length continues in the next one, unless that begins with a keyword such as `SVWZ+`.
fn append(text: &mut String, part: &str, full: usize) {
    if part.get(4..5) == Some("+") {
        text.push(' ');
    }
    *text += part;
    if part.chars().count() < full && !part.ends_with('-') {
        text.push(' ');
    }
}
