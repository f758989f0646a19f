//! Amounts: whole numbers of a currency's smallest unit. There are no floats, and amounts in different currencies are
//! never added.

use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Key, StorageError};

/// An ISO 4217 code.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Currency([u8; 3]);

const WITHOUT_DECIMALS: &str = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF";
const WITH_THREE_DECIMALS: &str = "BHD IQD JOD KWD LYD OMR TND";
/// Currencies with four decimals (CLF, UYW), metals, funds and test codes are in no list.
const WITH_TWO_DECIMALS: &str = "AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BRL BSD BTN BWP BYN BZD CAD CDF \
    CHF CNY COP CRC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HTG HUF IDR \
    ILS INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MYR \
    MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP \
    STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD UYU UZS VED VES WST XCD XCG YER ZAR ZMW ZWG";

impl Currency {
    pub fn parse(text: &str) -> Option<Currency> {
        let is_code = text.len() == 3 && text.bytes().all(|b| b.is_ascii_uppercase());
        let is_known = is_code
            && [WITHOUT_DECIMALS, WITH_THREE_DECIMALS, WITH_TWO_DECIMALS]
                .iter()
                .any(|all| all.contains(text));
        text.as_bytes().try_into().ok().filter(|_| is_known).map(Currency)
    }

    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.0).unwrap_or_default()
    }

    /// Digits after the point.
    pub fn decimals(self) -> u8 {
        let is_in = |list: &str| list.as_bytes().chunks(4).any(|code| code.starts_with(&self.0));
        if is_in(WITHOUT_DECIMALS) {
            0
        } else if is_in(WITH_THREE_DECIMALS) {
            3
        } else {
            2
        }
    }

    /// An amount with all its decimals: `12.00`, `-0.50`, `1200` yen.
    pub fn format_amount(self, units: i64) -> String {
        let mut text = units.to_string();
        let decimals = usize::from(self.decimals());
        let sign = usize::from(units < 0);
        while text.len() - sign <= decimals {
            text.insert(sign, '0');
        }
        if decimals > 0 {
            text.insert(text.len() - decimals, '.');
        }
        text
    }

    /// Reads an amount exactly as [`Currency::format_amount`] writes it. Any other form is probably a typing error.
    pub fn parse_amount(self, text: &str) -> Option<i64> {
        let units = Decimal::parse(text)?.units_of(self)?;
        (self.format_amount(units) == text).then_some(units)
    }
}

impl fmt::Display for Currency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Currency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl Key for Currency {
    fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
    }

    fn decode(b: &mut &[u8]) -> Result<Currency, StorageError> {
        <[u8; 3]>::decode(b).map(Currency)
    }
}

/// An amount of a currency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Money {
    pub units: i64,
    pub currency: Currency,
}

/// `12.00 EUR`.
impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.currency.format_amount(self.units), self.currency)
    }
}

impl Money {
    /// The largest amount in a command. An account has room for 900,000 of them.
    pub const MAX: i64 = 10_000_000_000_000;

    /// `12.00 EUR`, with all decimals.
    pub fn parse(text: &str) -> Option<Money> {
        let (amount, code) = text.split_once(' ')?;
        let currency = Currency::parse(code)?;
        Some(Money { units: currency.parse_amount(amount)?, currency })
    }
}

/// A decimal number as XML writes it, before its currency is known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decimal {
    digits: i64,
    /// How many of the digits are after the point. The last one is not zero.
    decimals: u8,
}

/// The most digits before the point.
const WHOLE_MAX: usize = 15;
/// The most digits in all. XML Schema lets every program count on so many.
const DIGITS_MAX: usize = 18;

impl Decimal {
    /// Reads a `decimal` of XML Schema: `12`, `+12.0`, `-.5`.
    pub fn parse(text: &str) -> Option<Decimal> {
        let (sign, digits) = match text.strip_prefix('-') {
            Some(rest) => (-1, rest),
            None => (1, text.strip_prefix('+').unwrap_or(text)),
        };
        let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
        let all = [whole, part].concat();
        if all.is_empty() || !all.bytes().all(|b| b.is_ascii_digit()) {
            return None;
        }
        let whole = whole.trim_start_matches('0');
        let part = part.trim_end_matches('0');
        if whole.len() > WHOLE_MAX || whole.len() + part.len() > DIGITS_MAX {
            return None;
        }
        let digits = format!("0{whole}{part}").parse::<i64>().ok()?;
        Some(Decimal { digits: sign * digits, decimals: u8::try_from(part.len()).ok()? })
    }

    fn scaled(self, decimals: u8) -> Option<i64> {
        let more = decimals.checked_sub(self.decimals)?;
        self.digits.checked_mul(10_i64.checked_pow(more.into())?)
    }

    /// `None`: it has more than six decimals, or is negative.
    pub fn millionths(self) -> Option<u64> {
        u64::try_from(self.scaled(6)?).ok()
    }

    pub fn plus(self, other: Decimal) -> Option<Decimal> {
        let decimals = self.decimals.max(other.decimals);
        Some(Decimal { digits: self.scaled(decimals)?.checked_add(other.scaled(decimals)?)?, decimals })
    }

    /// `None`: the number has a fraction of the smallest unit.
    pub fn units_of(self, currency: Currency) -> Option<i64> {
        let mut exact = self;
        while exact.decimals > 0 && exact.digits % 10 == 0 {
            exact = Decimal { digits: exact.digits / 10, decimals: exact.decimals - 1 };
        }
        exact.scaled(currency.decimals())
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let decimals = usize::from(self.decimals);
        let digits = format!("{:0>width$}", self.digits.unsigned_abs(), width = decimals + 1);
        let (whole, part) = digits.split_at(digits.len() - decimals);
        let sign = if self.digits < 0 { "-" } else { "" };
        let point = if part.is_empty() { "" } else { "." };
        write!(f, "{sign}{whole}{point}{part}")
    }
}

/// `21 %`, `9.5 %`. Rates are in hundredths of a percent.
pub fn format_rate(rate: u16) -> String {
    let text = format!("{}.{:02}", rate / 100, rate % 100);
    format!("{} %", text.trim_end_matches('0').trim_end_matches('.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn currency(code: &str) -> Currency {
        Currency::parse(code).unwrap()
    }

    #[test]
    fn formats_rates_without_trailing_zeros() {
        assert_eq!([2100, 950, 1025, 0].map(format_rate), ["21 %", "9.5 %", "10.25 %", "0 %"]);
    }

    #[test]
    fn amounts_have_the_decimals_of_their_currency() {
        for (code, units, text) in [
            ("EUR", 1200, "12.00"),
            ("EUR", -5, "-0.05"),
            ("JPY", 1200, "1200"),
            ("KWD", 4500, "4.500"),
            ("USD", 0, "0.00"),
        ] {
            assert_eq!(currency(code).format_amount(units), text);
            assert_eq!(currency(code).parse_amount(text), Some(units), "{code} {text}");
        }
        for (code, text) in
            [("EUR", "12.5"), ("EUR", "12"), ("JPY", "12.0"), ("EUR", "+1.00"), ("EUR", "1,00")]
        {
            assert_eq!(currency(code).parse_amount(text), None, "{code} {text}");
        }
        for bad in ["", "eur", "XTS", "XAU", "CLF", "UYW", "R B", "EURO", "ABC"] {
            assert_eq!(Currency::parse(bad), None, "{bad}");
        }
        assert_eq!(Money::parse("12.00 EUR").map(|m| m.to_string()).as_deref(), Some("12.00 EUR"));
    }

    #[test]
    fn decimals_are_compared_by_value() {
        let units = |text: &str| Decimal::parse(text)?.units_of(currency("EUR"));
        for text in ["12", "+12.0", "12.0000", "0012.00"] {
            assert_eq!(units(text), Some(1200), "{text}");
        }
        assert_eq!((units("12.001"), units(".5"), units("-1.5")), (None, Some(50), Some(-150)));
        // what a client sends that calculates with floats
        assert_eq!(Decimal::parse("12.000000000000002").map(|n| n.units_of(currency("EUR"))), Some(None));
        for bad in ["", ".", "-", "1.2.3", "1e3", " 1", "1234567890123456"] {
            assert_eq!(Decimal::parse(bad), None, "{bad}");
        }
        let sum = Decimal::parse("10.5").unwrap().plus(Decimal::parse("1.50").unwrap()).unwrap();
        assert_eq!((sum.units_of(currency("JPY")), sum.to_string()), (Some(12), "12.0".into()));
    }
}
