//! The bank accounts that invoices name.

use super::payment_reference::mod_97;
use crate::{
    billing::{Currency, ledger::payment::invalid},
    engine::refusal::RuleError,
    registrar::is_text,
    types::{country_codes::is_country, unsafe_chars::is_xml_char},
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

impl BankAccount {
    /// Whether the number begins like an IBAN (ISO 13616).
    pub fn is_iban(&self) -> bool {
        let has_digits = self.number.get(2..4).is_some_and(|check| check.bytes().all(|b| b.is_ascii_digit()));
        has_digits && self.number.get(..2).is_some_and(is_country)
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
        if self.is_iban() && (number.len() < 15 || mod_97(&number[4..], &number[..4]) != Some(1)) {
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
