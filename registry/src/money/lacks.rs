//! Why an invoice waits for a person. An invoice never changes, so a late one is better than a wrong one.

use super::{Currency, Rates, Seller, Tax, closing::tax, sums::AccountMonthKey, vat_id};
use crate::{level, registrar, time::Timestamp};
use std::fmt;
use storage::{Fault, Read};

/// What an invoice lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lacks {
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
    Rate(Currency),
    /// The seller charges no tax, which feature level 1 can't state.
    Level,
}

impl fmt::Display for Lacks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Lacks::Address => f.write_str("the registrar's address is missing"),
            Lacks::VatId => f.write_str("the registrar's VAT number is missing"),
            Lacks::WellFormedVatId => f.write_str(
                "the registrar's VAT number lacks the prefix or the form of its country; correct it with `money billing`",
            ),
            Lacks::SellerVatId => f.write_str(
                "the seller has no VAT number with the prefix and the form of its country; set it with `money seller`",
            ),
            Lacks::TaxRate(at) => write!(
                f,
                "no tax rate covers {}; add one with `money seller --rate`, 0 if you charge no VAT",
                at.date()
            ),
            Lacks::Rate(currency) => write!(f, "the exchange rate of {currency} is missing"),
            Lacks::Level => f.write_str("an invoice without VAT needs feature level 2; run `cluster upgrade`"),
        }
    }
}

/// How a month of an account is taxed, or what its invoice lacks whatever was bought.
pub(super) fn tax_or_lack(
    db: &impl Read,
    seller: &Seller,
    (registrar, currency, month): AccountMonthKey,
    rates: &Rates,
) -> Result<Result<Tax, Lacks>, Fault> {
    let Some(buyer) = registrar::by_id(db, registrar)? else { return Ok(Err(Lacks::Address)) };
    let Some(address) = &buyer.profile.address else { return Ok(Err(Lacks::Address)) };
    let is_malformed = |number: &str| !vat_id::is_well_formed(number, &address.country);
    let is_foreign = seller.currency.is_some_and(|own| own != currency);
    Ok(match (tax(seller, &buyer), seller.highest_rate(month)) {
        (None, _) => Err(Lacks::VatId),
        (Some(Tax::Standard), None) => Err(Lacks::TaxRate(month.begins())),
        (Some(Tax::Standard), Some(0)) if level::of(db)? < 2 => Err(Lacks::Level),
        // these show neither VAT numbers nor tax
        (Some(tax @ Tax::Outside), _) | (Some(tax @ Tax::Standard), Some(0)) => Ok(tax),
        _ if buyer.billing.vat_id.as_deref().is_some_and(is_malformed) => Err(Lacks::WellFormedVatId),
        _ if !seller.has_vat_id() => Err(Lacks::SellerVatId),
        (Some(Tax::Standard), _) if is_foreign && !rates.contains_key(&currency) => {
            Err(Lacks::Rate(currency))
        }
        (Some(tax), _) => Ok(tax),
    })
}
