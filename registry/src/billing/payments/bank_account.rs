//! The bank accounts that invoices name.

use super::payment_reference::mod_97;
use crate::{
    billing::{Currency, ledger::payment::invalid},
    engine::refusal::RuleError,
    registrar::is_text,
    types::{
        country_codes::is_country,
        unsafe_chars::{is_unprintable, is_xml_char},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Where registrars pay in one currency.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankAccount {
    pub currency: Currency,
    /// An IBAN without spaces, or a national account number.
    pub number: String,
    /// ISO 9362.
    pub bic: Option<String>,
    /// The bank's name, with a routing number or branch where payers need one.
    pub bank: Option<String>,
}

/// The length of the shortest IBAN, that of Norway.
const IBAN_MIN: usize = 15;

fn begins_like_iban(number: &str) -> bool {
    let has_digits = number.get(2..4).is_some_and(|check| check.bytes().all(|b| b.is_ascii_digit()));
    has_digits && number.get(..2).is_some_and(is_country)
}

/// In capitals, without white space and the invisible characters that come with a copy.
fn compact(text: &str) -> String {
    let is_invisible =
        |c: char| is_unprintable(c) || matches!(c, '\u{ad}' | '\u{200b}' | '\u{2060}' | '\u{feff}');
    text.replace(|c: char| c.is_whitespace() || is_invisible(c), "").to_ascii_uppercase()
}

impl BankAccount {
    /// A number as it is stored. A pasted IBAN loses its label, and the marks between its groups.
    pub fn normalize_number(text: &str) -> String {
        let number = compact(text);
        let plain = number.replace(['-', '/', '.', ':'], "");
        let unlabelled = plain.strip_prefix("IBAN").unwrap_or(&plain);
        if begins_like_iban(unlabelled) { unlabelled.to_owned() } else { number }
    }

    /// A BIC as it is stored. With a label before it, one of 8 characters would pass for one of 11.
    pub fn normalize_bic(text: &str) -> String {
        let is_label =
            |word: &str| ["", "BIC", "SWIFT", "CODE"].iter().any(|it| it.eq_ignore_ascii_case(word));
        let words = text.split(|c: char| c.is_whitespace() || matches!(c, ':' | '/' | '-'));
        let code = compact(&String::from_iter(words.skip_while(|word| is_label(word))));
        if [8, 11].contains(&code.len()) { code } else { compact(text) }
    }

    /// Whether the number begins like an IBAN (ISO 13616).
    pub fn is_iban(&self) -> bool {
        begins_like_iban(&self.number)
    }

    /// Whether it is an IBAN with a slip in its first characters, or with other text before it. It would pass for a
    /// national number, which has no check digits. National numbers of this length don't begin with two letters.
    pub fn is_garbled_iban(&self) -> bool {
        let plain = self.number.replace(['-', '/', '.'], "");
        if self.is_iban() || plain.len() < IBAN_MIN {
            return false;
        }
        let contains_iban =
            (0..=plain.len() - IBAN_MIN).any(|at| plain.get(at..).is_some_and(begins_like_iban));
        contains_iban || plain.bytes().take(2).all(|b| b.is_ascii_alphabetic())
    }

    /// The number as it is printed: an IBAN in groups of four.
    pub fn printed_number(&self) -> String {
        if self.is_iban() { in_groups(&self.number) } else { self.number.clone() }
    }

    fn validate(&self) -> Result<(), RuleError> {
        let is_code = |text: &str| text.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit());
        let number = &self.number;
        if !(4..=34).contains(&number.len()) || !is_code(&number.replace(['-', '/', '.'], "")) {
            return Err(invalid(
                "bank_account",
                "an IBAN, or an account number of 4 to 34 letters and digits",
            ));
        }
        if self.is_iban() && (number.len() < IBAN_MIN || mod_97(&number[4..], &number[..4]) != Some(1)) {
            return Err(invalid(
                "bank_account",
                &format!("the check digits of the IBAN {number} don't match"),
            ));
        }
        if self.bic.as_deref().is_some_and(|bic| ![8, 11].contains(&bic.len()) || !is_code(bic)) {
            return Err(invalid("bic", "8 or 11 letters and digits, such as ABNANL2A"));
        }
        if self.bank.as_deref().is_some_and(|bank| !is_text(bank) || !bank.chars().all(is_xml_char)) {
            return Err(invalid("bank", "1 to 255 printable characters"));
        }
        Ok(())
    }
}

/// `NL91 ABNA 0417 1643 00 (EUR, ABNANL2A)`.
impl std::fmt::Display for BankAccount {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} ({}", self.printed_number(), self.currency)?;
        self.bic.iter().chain(&self.bank).try_for_each(|part| write!(f, ", {part}"))?;
        f.write_str(")")
    }
}

pub(crate) fn validate_all(accounts: &[BankAccount]) -> Result<(), RuleError> {
    let currencies: BTreeSet<_> = accounts.iter().map(|account| account.currency).collect();
    if currencies.len() < accounts.len() {
        return Err(invalid("bank_account", "one account for each currency"));
    }
    accounts.iter().try_for_each(BankAccount::validate)
}

/// `RF18 5390 0754 7034`.
pub(super) fn in_groups(code: &str) -> String {
    let groups: Vec<_> = code.as_bytes().chunks(4).map(String::from_utf8_lossy).collect();
    groups.join(" ")
}
