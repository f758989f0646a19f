//! Parses the amounts and currencies in requests.

use crate::ApiError;
use registry::billing::{Currency, Money};

pub(crate) fn parse_amount(text: &str) -> Result<Money, ApiError> {
    let form = || {
        format!("{text:?} is not an amount; write it with all decimals and its currency, as \"12.00 EUR\"")
    };
    Money::parse(text).ok_or_else(|| ApiError::bad_request("amount", form()))
}

pub(super) fn parse_currency(text: &str) -> Result<Currency, ApiError> {
    Currency::parse(text).ok_or_else(|| ApiError::bad_request("currency", format!("{text:?} is no currency")))
}
