//! Converts amounts. For a few currencies, Stripe's smallest unit is not that of ISO 4217.

use registry::billing::{Currency, Money};

/// `None` if Stripe can't charge exactly this amount.
pub fn to_stripe(money: Money) -> Option<i64> {
    let Money { units, currency } = money;
    match currency.as_str() {
        "MGA" => (units % 100 == 0).then_some(units / 100),
        "ISK" | "UGX" => units.checked_mul(100),
        _ => (currency.decimals() < 3 || units % 10 == 0).then_some(units),
    }
}

/// `None` if the registry doesn't know the currency.
pub fn from_stripe(amount: i64, code: &str) -> Option<Money> {
    let currency = Currency::parse(&code.to_ascii_uppercase())?;
    let units = match currency.as_str() {
        "MGA" => amount.checked_mul(100)?,
        "ISK" | "UGX" => amount / 100,
        _ => amount,
    };
    Some(Money { units, currency })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_in_stripes_smallest_unit() {
        for (text, expected) in [
            ("12.34 EUR", Some(1234)),
            ("500 JPY", Some(500)),
            ("500 ISK", Some(50_000)),
            ("500 UGX", Some(50_000)),
            ("500.00 MGA", Some(500)),
            ("500.20 MGA", None),
            ("5.120 KWD", Some(5120)),
            ("5.124 KWD", None),
        ] {
            let money = Money::parse(text).unwrap();
            assert_eq!(to_stripe(money), expected, "{text}");
            let code = money.currency.as_str().to_ascii_lowercase();
            assert!(expected.is_none_or(|amount| from_stripe(amount, &code) == Some(money)), "{text}");
        }
    }
}
