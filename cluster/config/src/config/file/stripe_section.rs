//! Reads and writes the section `[stripe]`: top-up by card.

use super::{
    ConfigError,
    parse::Section,
    validate::is_secure_url,
    write::{key, quoted},
};
use registry::billing::Money;
use std::{
    fmt::{self, Formatter},
    path::PathBuf,
};

const KEYS: &[&str] = &["key_file", "amount_max", "amount_min", "url"];

/// Every voter needs the same.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StripeConfig {
    pub key_file: PathBuf,
    /// The smallest and the largest top-up in each currency that is offered.
    pub limits: Vec<(Money, Money)>,
    pub url: String,
}

/// At most one positive amount in each currency.
fn amounts(section: &Section<'_>, key: &str) -> Result<Vec<Money>, ConfigError> {
    let mut all: Vec<Money> = Vec::new();
    for text in section.texts(key)?.unwrap_or_default() {
        let money = Money::parse(text).filter(|money| (1..=Money::MAX).contains(&money.units));
        let unreadable = || section.error(key, format!("{text:?} is no amount such as \"5000.00 EUR\""));
        let money = money.ok_or_else(unreadable)?;
        if all.iter().any(|other| other.currency == money.currency) {
            return Err(section.error(key, format!("has two amounts in {}", money.currency)));
        }
        all.push(money);
    }
    Ok(all)
}

pub(super) fn read(root: &Section<'_>) -> Result<Option<StripeConfig>, ConfigError> {
    let Some(section) = root.optional_section("stripe", KEYS)? else { return Ok(None) };
    let url = section.optional_text("url")?.unwrap_or("https://api.stripe.com");
    if !is_secure_url(url) {
        return Err(section.error("url", "must be a URL with https"));
    }

    let largest = amounts(&section, "amount_max")?;
    let mut limits: Vec<_> = largest.into_iter().map(|max| (Money { units: 1, ..max }, max)).collect();
    if limits.is_empty() {
        return Err(
            section.error("amount_max", "needs an amount for each currency, such as [\"5000.00 EUR\"]")
        );
    }
    for min in amounts(&section, "amount_min")? {
        let found = limits.iter_mut().find(|(_, max)| max.currency == min.currency && min.units <= max.units);
        found.ok_or_else(|| section.error("amount_min", format!("{min} needs a larger amount_max")))?.0 = min;
    }

    Ok(Some(StripeConfig { key_file: section.text("key_file")?.into(), limits, url: url.to_owned() }))
}

pub(super) fn write(f: &mut Formatter<'_>, config: &StripeConfig) -> fmt::Result {
    let (smallest, largest): (Vec<_>, Vec<_>) =
        config.limits.iter().map(|(min, max)| (quoted(&min.to_string()), quoted(&max.to_string()))).unzip();
    f.write_str("\n[stripe]\n")?;
    key(f, "key_file", &quoted(&config.key_file.to_string_lossy()), "its first line is the API key")?;
    key(f, "amount_max", &format!("[{}]", largest.join(", ")), "the largest top-up in each currency")?;
    key(f, "amount_min", &format!("[{}]", smallest.join(", ")), "the smallest")?;
    key(f, "url", &quoted(&config.url), "of Stripe's API")
}
