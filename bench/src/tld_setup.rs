//! Changes TLDs as an operator does, with `namingo-admin`: their policies, and their DNS providers.

use crate::{clients::epp::Account, create_registrars::admin};
use serde_json::Value;
use std::{error::Error, path::Path};

/// The provider that takes the zones.
const PROVIDER: &str = "bench";
/// The price of a create, in EUR and in cents.
const PRICE: &str = "12.00";
pub const PRICE_CENTS: u64 = 1200;
/// How much a registrar may spend: enough for any run.
const CREDIT_LIMIT: &str = "10000000000.00";

/// A value for the policy key `price`.
pub fn price_list() -> String {
    format!(
        r#"[{{ currency = "EUR", create = "{PRICE}", renew = "9.50", transfer = "9.50", restore = "60.00" }}]"#
    )
}

/// A value for the policy key `dns`, with which the zone is published.
pub fn dns(zone: &str) -> String {
    format!(r#"{{ servers = ["ns1.nic.{zone} 127.0.0.1", "ns.elsewhere.invalid"] }}"#)
}

/// Gives each registrar an account in EUR.
///
/// # Errors
/// `namingo-admin` reports an error.
pub fn open_accounts(data_dir: &Path, accounts: &[Account]) -> Result<(), Box<dyn Error>> {
    for account in accounts {
        admin(data_dir, &["billing", "account", &account.registrar, "EUR", "--limit", CREDIT_LIMIT], "")?;
    }
    Ok(())
}

/// Gives keys of a TLD's policy other values. If "zone" is one of the keys, creates that TLD with the same policy.
///
/// # Errors
/// `namingo-admin` reports an error.
pub fn change(data_dir: &Path, zone: &str, keys: &[(&str, &str)]) -> Result<(), Box<dyn Error>> {
    let file = edited(&admin(data_dir, &["tld", "export", zone], "")?, keys);
    apply(data_dir, "-", &file)
}

/// Plans and applies the policy in a file, or in `input` if the path is `-`.
pub fn apply(data_dir: &Path, path: &str, input: &str) -> Result<(), Box<dyn Error>> {
    let planned: Value = serde_json::from_str(&admin(data_dir, &["tld", "plan", path, "--json"], input)?)?;
    let plan = &planned["plan"];
    let number = plan["number"].as_str().ok_or_else(|| format!("no plan: {planned}"))?;
    let holds_already = plan["is_new"] == false && plan["changes"].as_array().is_some_and(Vec::is_empty);
    if !holds_already {
        admin(data_dir, &["tld", "apply", path, "--plan", number], input)?;
    }
    Ok(())
}

/// The policy file with other values for these keys.
fn edited(file: &str, keys: &[(&str, &str)]) -> String {
    let is_kept = |line: &&str| !keys.iter().any(|(key, _)| line.split([' ', '=']).next() == Some(key));
    let kept = file.lines().filter(is_kept).map(str::to_owned);
    let new = keys.iter().map(|(key, value)| format!("{key} = {value}"));
    kept.chain(new).map(|line| line + "\n").collect()
}

/// Adds a provider without servers.
///
/// # Errors
/// `namingo-admin` reports an error.
pub fn add_provider(data_dir: &Path) -> Result<(), Box<dyn Error>> {
    // fails if no earlier run left one
    let _ = admin(data_dir, &["zone", "provider", "remove", PROVIDER], "");
    admin(data_dir, &["zone", "provider", "add", PROVIDER, "--json"], "")?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_named_keys_change() {
        let file = "# text\nzone = \"example\"\ndns = { }      # servers\ndns_shrink_max = 1\n";
        let expected = "# text\nzone = \"example\"\ndns_shrink_max = 1\ndns = { servers = [] }\n";
        assert_eq!(edited(file, &[("dns", "{ servers = [] }")]), expected);
    }
}
