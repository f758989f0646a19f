//! The missing data that blocks an invoice. An invoice never changes, so a late one is better than a wrong one.

use super::{entries_to_invoice_lines::AccountMonthKey, monthly_invoice_run::tax, vat_number_syntax};
use crate::{
    billing::{Currency, ExchangeRates, Seller, TaxTreatment},
    registrar,
    types::time::Timestamp,
};
use std::fmt;
use storage::{Read, StorageError};

/// What an invoice lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingInvoiceData {
    Address,
    /// The buyer is in the European Union, where the tax depends on it.
    VatId,
    /// The buyer's VAT number can't be one of its country.
    WellFormedVatId,
    /// EN 16931, BR-S-02 and BR-AE-02.
    SellerVatId,
    /// No tax rate covers an entry of this instant.
    TaxRate(Timestamp),
    /// An exchange rate.
    ExchangeRate(Currency),
    /// The account's entries are broken, or don't add up to its sum.
    Defect,
}

impl fmt::Display for MissingInvoiceData {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MissingInvoiceData::Address => f.write_str("the registrar's address is missing"),
            MissingInvoiceData::VatId => f.write_str("the registrar's VAT number is missing"),
            MissingInvoiceData::WellFormedVatId => f.write_str(
                "the registrar's VAT number lacks the prefix or the form of its country; correct it with `billing profile`",
            ),
            MissingInvoiceData::SellerVatId => f.write_str(
                "the seller has no VAT number with the prefix and the form of its country; set it with `billing seller`",
            ),
            MissingInvoiceData::TaxRate(at) => write!(
                f,
                "no tax rate covers {}; add one with `billing seller --rate`, 0 if you charge no VAT",
                at.date()
            ),
            MissingInvoiceData::ExchangeRate(currency) => write!(f, "the exchange rate of {currency} is missing"),
            MissingInvoiceData::Defect => f.write_str("the account contradicts its entries; run `data check`"),
        }
    }
}

/// How a month of an account is taxed, or what its invoice lacks whatever was bought.
pub(super) fn tax_or_missing(
    db: &impl Read,
    seller: &Seller,
    key: AccountMonthKey,
    rates: &ExchangeRates,
) -> Result<Result<TaxTreatment, MissingInvoiceData>, StorageError> {
    let (registrar, currency, month) = key;
    let Some(buyer) = registrar::by_id(db, registrar)? else { return Ok(Err(MissingInvoiceData::Address)) };
    let Some(address) = &buyer.profile.address else { return Ok(Err(MissingInvoiceData::Address)) };

    let is_malformed = |number: &str| !vat_number_syntax::is_well_formed(number, &address.country);
    let is_foreign = seller.currency.is_some_and(|tax_currency| tax_currency != currency);
    let lacks_rate = is_foreign && !rates.contains_key(&currency);
    Ok(match (tax(seller, &buyer), seller.highest_rate(month)) {
        (None, _) => Err(MissingInvoiceData::VatId),
        (Some(TaxTreatment::Standard), None) => Err(MissingInvoiceData::TaxRate(month.start())),
        // these show neither VAT numbers nor tax
        (Some(tax @ TaxTreatment::Outside), _) | (Some(tax @ TaxTreatment::Standard), Some(0)) => Ok(tax),
        _ if buyer.billing.vat_id.as_deref().is_some_and(is_malformed) => {
            Err(MissingInvoiceData::WellFormedVatId)
        }
        _ if !seller.has_vat_id() => Err(MissingInvoiceData::SellerVatId),
        (Some(TaxTreatment::Standard | TaxTreatment::ReverseCharge), _) if lacks_rate => {
            Err(MissingInvoiceData::ExchangeRate(currency))
        }
        (Some(tax), _) => Ok(tax),
    })
}
