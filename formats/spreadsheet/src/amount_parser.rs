//! Amounts of money as written by hand or by spreadsheets.

use crate::{error::quoted, expected_columns::narrow, parse_dates::is_digits, split_csv_cells::trim};

/// Why a text is not an amount. The message has the value and the remedy.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} {cause}", quoted(text))]
pub struct ParseAmountError {
    text: String,
    cause: Cause,
}

/// `places` is the number of the currency's decimals.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
enum Cause {
    #[error("is not an amount: write it as {}", example(*places))]
    Invalid { places: usize },
    #[error("is not an amount with all its digits: write it as {}, without an exponent", example(*places))]
    Rounded { places: usize },
    #[error("is ambiguous, since {point:?} can mark thousands or decimals: write the amount as {}", example(*places))]
    Ambiguous { point: String, places: usize },
    #[error("has more decimals than the currency, which has {places}: round it")]
    TooManyDecimals { places: usize },
    #[error("is too large")]
    TooLarge,
}

fn example(places: usize) -> String {
    if places == 0 { "1250".to_owned() } else { format!("1250.{:0<places$}", 5) }
}

/// An amount in minor units, for a currency with that many decimals. It is never rounded.
///
/// `1.250` is an error, since it can mean 1250 or 1.25.
pub fn parse_amount(text: &str, decimals: u32) -> Result<i64, ParseAmountError> {
    let places = decimals as usize;
    let error = |cause| ParseAmountError { text: text.to_owned(), cause };
    let plain: String = trim(text).chars().map(ascii).collect();
    let (is_negative, number) = signed(&plain);

    if let Some((mantissa, exponent)) = number.split_once(['E', 'e']) {
        let plain =
            without_exponent(mantissa, exponent, places).ok_or_else(|| error(Cause::Rounded { places }))?;
        return parse_amount(&plain, decimals).map(|units| if is_negative { -units } else { units });
    }

    let (whole, point, fraction) = match number.rfind(['.', ',']).map(|at| number.split_at(at)) {
        // a mark that comes twice stands between thousands
        Some((whole, rest)) if !whole.contains(&rest[..1]) => (whole, &rest[..1], &rest[1..]),
        _ => (number, "", ""),
    };
    let digits = ungrouped(whole).filter(|_| is_digits(fraction) || point.is_empty() && !whole.is_empty());
    let digits = digits.ok_or_else(|| error(Cause::Invalid { places }))?;

    let can_be_thousands = fraction.len() == 3 && (1..=3).contains(&whole.len()) && !whole.starts_with('0');
    let is_usual_form = places == 3 && point == ".";
    if can_be_thousands && !is_usual_form {
        return Err(error(Cause::Ambiguous { point: point.to_owned(), places }));
    }

    let fraction = fraction.trim_end_matches('0');
    if fraction.len() > places {
        return Err(error(Cause::TooManyDecimals { places }));
    }
    let units: i64 = format!("0{digits}{fraction:0<places$}").parse().map_err(|_| error(Cause::TooLarge))?;
    Ok(if is_negative { -units } else { units })
}

/// `1.25050E+03` as a plain number. `None` if its digits end before the minor unit, since a spreadsheet rounds what it shows.
fn without_exponent(mantissa: &str, exponent: &str, places: usize) -> Option<String> {
    let (whole, fraction) = mantissa.split_once(['.', ',']).unwrap_or((mantissa, ""));
    let shift = usize::from(exponent.parse::<u8>().ok()?);
    let is_complete = is_digits(&format!("{whole}{fraction}")) && fraction.len() >= shift + places;
    // the leading zero says that the point doesn't mark thousands
    is_complete.then(|| format!("0{whole}{}.{}0", &fraction[..shift], &fraction[shift..]))
}

fn ascii(c: char) -> char {
    match narrow(c) {
        '\u{2212}' | '\u{2013}' => '-',
        '\u{2019}' => '\'',
        c if c.is_whitespace() => ' ',
        c => c,
    }
}

/// Accountants also write a negative amount as `5.00-` or `(5.00)`.
fn signed(text: &str) -> (bool, &str) {
    let in_brackets = || text.strip_prefix('(')?.strip_suffix(')');
    match text.strip_prefix('-').or_else(|| text.strip_suffix('-')).or_else(in_brackets) {
        Some(rest) => (true, rest.trim()),
        None => (false, text.strip_prefix('+').unwrap_or(text).trim()),
    }
}

/// The digits of a whole number, which may be grouped as 1,234,567 or, in India, as 12,34,567.
fn ungrouped(whole: &str) -> Option<String> {
    let Some(mark) = whole.chars().find(|c| !c.is_ascii_digit()) else { return Some(whole.to_owned()) };
    let groups: Vec<&str> = whole.split(mark).collect();
    let [first, middle @ .., last] = &groups[..] else { return None };
    let all_have = |length: usize| middle.iter().all(|group| group.len() == length);
    let is_grouped = matches!(mark, '.' | ',' | ' ' | '\'')
        && groups.iter().all(|group| is_digits(group))
        && first.len() <= 3
        && !first.starts_with('0')
        && (all_have(3) || mark == ',' && all_have(2))
        && last.len() == 3;
    is_grouped.then(|| groups.concat())
}
