//! The QR code that banking apps turn into a SEPA credit transfer (EPC069-12, version 002).

use registry::billing::{Currency, PaymentReference, Seller};

/// The most characters of the beneficiary's name.
const NAME_MAX: usize = 70;
/// The most bytes of the whole text.
const PAYLOAD_MAX: usize = 331;
/// 999,999,999.99 euro.
const CENTS_MAX: i64 = 99_999_999_999;

/// The text of the code. Without `cents`, the payer chooses the amount. `None`: the currency is not the euro, or the
/// seller has no IBAN for it.
pub fn epc_payload(
    seller: &Seller,
    currency: Currency,
    cents: Option<i64>,
    reference: PaymentReference,
) -> Option<String> {
    let account =
        seller.bank_account(currency).filter(|account| account.is_iban() && currency.as_str() == "EUR")?;
    let amount = match cents {
        Some(cents @ 1..=CENTS_MAX) => format!("EUR{}", currency.format_amount(cents)),
        Some(_) => return None,
        None => String::new(),
    };
    let name: String = seller.name.chars().take(NAME_MAX).collect();
    let bic = account.bic.as_deref().unwrap_or_default();
    // "1" is UTF-8, and the empty line is the purpose code
    let lines = ["BCD", "002", "1", "SCT", bic, &name, &account.number, &amount, "", &reference.electronic()];
    Some(lines.join("\n")).filter(|payload| payload.len() <= PAYLOAD_MAX)
}
