//! Account numbers as statements write them.

use super::NAME_MAX;
use registry::billing::Currency;

/// The lengths of IBANs in Europe (ISO 13616), each with its countries.
const IBAN_LENGTHS: [(usize, &str); 12] = [
    (15, "NO"),
    (16, "BE"),
    (18, "DK FI NL"),
    (19, "SI"),
    (20, "AT EE LT LU"),
    (21, "CH HR LI LV"),
    (22, "BG DE GB IE"),
    (24, "AD CZ ES RO SE SK"),
    (25, "PT"),
    (27, "FR GR IT MC SM"),
    (28, "CY HU PL"),
    (31, "MT"),
];

/// How many characters the IBANs of this one's country have, if that is known.
pub fn iban_length(iban: &str) -> Option<usize> {
    let country = iban.get(..2)?;
    let found = IBAN_LENGTHS.iter().find(|(_, countries)| countries.split(' ').any(|known| known == country));
    found.map(|(length, _)| *length)
}

pub fn compact(text: &str) -> String {
    text.replace(|c: char| !c.is_ascii_alphanumeric(), "").to_ascii_uppercase()
}

/// The first word, or run of groups, that has the form of an IBAN.
pub fn iban_in(text: &str) -> Option<String> {
    let words: Vec<_> = text.split(|c: char| !c.is_ascii_alphanumeric()).take(100).collect();
    (0..words.len()).find_map(|start| {
        let rest = &words[start..];
        let groups = rest.iter().take_while(|word| word.len() == 4).count();
        let has_last = rest.get(groups).is_some_and(|word| word.contains(|c: char| c.is_ascii_digit()));
        let iban = rest[..groups + usize::from(has_last)].concat().to_ascii_uppercase();
        let has_prefix = matches!(iban.as_bytes(), [b'A'..=b'Z', b'A'..=b'Z', b'0'..=b'9', b'0'..=b'9', ..]);
        (has_prefix && (15..=NAME_MAX).contains(&iban.len())).then_some(iban)
    })
}

/// Whether a statement's account is `own`. It can be the national part of that IBAN, have the bank in front, and have
/// the currency behind it: `37040044/532013000EUR` is `DE89370400440532013000`.
pub fn is_same_account(written: &str, own: &str) -> bool {
    let own = compact(own);
    if let Some(iban) = iban_in(written) {
        return iban.starts_with(&own) || own.len() >= 6 && iban.ends_with(&own);
    }

    let written = match written.split_at_checked(written.len().saturating_sub(3)) {
        Some((number, code)) if Currency::parse(code).is_some() => number.trim_end_matches(['/', ' ']),
        _ => written,
    };
    let (bank, number) = written.rsplit_once('/').unwrap_or(("", written));
    let number = compact(number);
    let number = number.trim_start_matches('0');
    let is_other_bank = bank.parse::<u64>().is_ok() && iban_in(&own).is_some() && !own.contains(bank);
    compact(written) == own || number.len() >= 5 && own.ends_with(number) && !is_other_bank
}
