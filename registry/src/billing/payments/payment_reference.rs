//! Payment references: creditor references of ISO 11649, such as `RF93 2027 0001 23`. Their check digits catch typing
//! errors. They are derived from the number of an invoice or a registrar, so nothing is stored.

use super::bank_account::in_groups;
use crate::{
    RegistrarId,
    billing::{Currency, InvoiceNumber, account, invoice},
};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// The shortest and the longest part after the check digits.
const BODY: std::ops::RangeInclusive<usize> = 10..=21;
/// What payers write directly before an invoice number. Other letters can mean an order or a credit note.
const INVOICE_PREFIXES: &str = "inv invoice bill no nr ref r re rg rn rnr renr rgnr rech rechnung rechnungsnr f fa fac fact facture factuur";
/// How many invoices one payment can name.
pub(crate) const INVOICES_MAX: usize = 20;

/// What a payment is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PaymentReference {
    Invoice(InvoiceNumber),
    /// A payment in advance to a registrar's account.
    Account(RegistrarId),
}

/// The remainder of ISO 7064 MOD 97-10. `None`: there is a character other than a letter or digit.
pub(super) fn mod_97(body: &str, head: &str) -> Option<u32> {
    body.chars().chain(head.chars()).try_fold(0, |rest, c| {
        let value = c.to_digit(36)?;
        Some((rest * if value < 10 { 10 } else { 100 } + value) % 97)
    })
}

impl PaymentReference {
    pub fn invoice(self) -> Option<InvoiceNumber> {
        if let PaymentReference::Invoice(number) = self { Some(number) } else { None }
    }

    /// Without spaces, for machines.
    pub fn electronic(self) -> String {
        let body = match self {
            PaymentReference::Invoice(number) => format!("{:04}{:06}", number.year, number.nth),
            PaymentReference::Account(registrar) => format!("R{:09}", registrar.0),
        };
        format!("RF{:02}{body}", 98 - mod_97(&body, "RF00").unwrap_or_default())
    }

    /// In groups of four, for people.
    pub fn printed(self) -> String {
        in_groups(&self.electronic())
    }

    fn parse(code: &str) -> Option<PaymentReference> {
        let body = code.get(4..)?;
        let found = match body.strip_prefix('R') {
            Some(id) => PaymentReference::Account(RegistrarId(id.parse().ok()?)),
            None => {
                let (year, nth) = body.split_at_checked(4)?;
                let year = year.parse().ok()?;
                let nth = nth.parse().ok()?;
                PaymentReference::Invoice(InvoiceNumber { is_credit: false, year, nth })
            }
        };
        (found.electronic() == code).then_some(found)
    }

    /// The references and invoice numbers in a payer's text. Banks break lines anywhere, so spaces in a reference don't
    /// count.
    pub fn find_all(text: &str) -> BTreeSet<PaymentReference> {
        let compact = text.replace(|c: char| !c.is_ascii_alphanumeric(), "").to_ascii_uppercase();
        let references = compact.match_indices("RF").filter_map(|(start, _)| {
            BODY.filter_map(|length| compact.get(start..start + 4 + length)).find_map(PaymentReference::parse)
        });
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
        let numbers = words.filter_map(|word| {
            let (prefix, word) = word.split_at(word.find(|c: char| c.is_ascii_digit())?);
            let is_known =
                |part: &str| INVOICE_PREFIXES.split(' ').any(|known| known.eq_ignore_ascii_case(part));
            if !prefix.split('-').all(|part| part.is_empty() || is_known(part)) {
                return None;
            }
            InvoiceNumber::parse(word).filter(|number| !number.is_credit && number.to_string() == word)
        });
        references.chain(numbers.map(PaymentReference::Invoice)).collect()
    }
}

/// The registrar that a payment is from, and the invoices that it names.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Payer {
    pub registrar: RegistrarId,
    pub invoices: Vec<InvoiceNumber>,
}

/// Matches a payer's text. `None`: it names no account in this currency, or those of several registrars.
pub fn match_payment(db: &impl Read, currency: Currency, text: &str) -> Result<Option<Payer>, StorageError> {
    let mut registrars = BTreeSet::new();
    let mut invoices = Vec::new();
    for reference in PaymentReference::find_all(text) {
        match reference {
            PaymentReference::Invoice(number) => {
                if let Some(found) = invoice(db, number)?.filter(|found| found.currency == currency) {
                    registrars.insert(found.registrar);
                    if !invoices.contains(&found.original()) {
                        invoices.push(found.original());
                    }
                }
            }
            PaymentReference::Account(id) => registrars.extend(account(db, id, currency)?.map(|_| id)),
        }
    }
    invoices.truncate(INVOICES_MAX);
    Ok(registrars.first().filter(|_| registrars.len() == 1).map(|&registrar| Payer { registrar, invoices }))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NUMBER: InvoiceNumber = InvoiceNumber { is_credit: false, year: 2027, nth: 123 };

    #[test]
    fn check_digits_are_those_of_the_standards_examples() {
        assert_eq!(mod_97("539007547034", "RF18"), Some(1));
        assert_eq!(mod_97("WEST12345698765432", "GB82"), Some(1));
    }

    #[test]
    fn references_are_found_however_banks_write_them() {
        let invoice = PaymentReference::Invoice(NUMBER);
        let account = PaymentReference::Account(RegistrarId(12));
        let code = invoice.electronic();
        let printed = invoice.printed().to_lowercase();
        for text in
            [format!("SVWZ+{code}4 Mai"), format!("surf {printed}, thanks"), "Inv. 2027-000123.".into()]
        {
            assert_eq!(PaymentReference::find_all(&text), BTreeSet::from([invoice]), "{text}");
        }
        let both = format!("{} {}", account.printed(), invoice.printed());
        assert_eq!(PaymentReference::find_all(&both), BTreeSet::from([invoice, account]));
        for text in [&code.replace("123", "132"), "2027-03", "C2027-000123", "RF", "RFé"] {
            assert_eq!(PaymentReference::find_all(text), BTreeSet::new(), "{text}");
        }
    }
}
