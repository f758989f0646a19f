//! Reads and writes the section `[dns_checks]`.

use super::{
    ConfigError,
    access_section::networks,
    parse::Section,
    write::{key, quoted},
};
use crate::DnsChecksConfig;
use std::fmt::{self, Formatter};

const KEYS: &[&str] =
    &["resolver", "allow_networks", "port", "watch_every_s", "expiry_warning_s", "scan_every_s", "scan_rate"];
const MONTH_S: u32 = 31 * 86_400;

pub(super) fn read(root: &Section<'_>) -> Result<DnsChecksConfig, ConfigError> {
    let default = DnsChecksConfig::default();
    let Some(section) = root.optional_section("dns_checks", KEYS)? else { return Ok(default) };
    let number = |key: &str, max: u32| section.integer_in(key, &(1..=max));
    Ok(DnsChecksConfig {
        resolver: section.socket_address("resolver")?,
        allow_networks: networks(&section, "allow_networks")?.unwrap_or_default(),
        port: number("port", u16::MAX.into())?.unwrap_or(default.port),
        watch_every_s: number("watch_every_s", 3600)?.unwrap_or(default.watch_every_s),
        expiry_warning_s: number("expiry_warning_s", MONTH_S)?.unwrap_or(default.expiry_warning_s),
        scan_every_s: number("scan_every_s", MONTH_S)?.unwrap_or(default.scan_every_s),
        scan_rate: number("scan_rate", 10_000)?.unwrap_or(default.scan_rate),
    })
}

/// Writes the section, unless it has only defaults.
pub(super) fn write(f: &mut Formatter<'_>, config: &DnsChecksConfig) -> fmt::Result {
    if *config == DnsChecksConfig::default() {
        return Ok(());
    }
    f.write_str("\n[dns_checks]\n")?;
    if let Some(resolver) = config.resolver {
        key(f, "resolver", &quoted(&resolver.to_string()), "a validating resolver")?;
    }
    let allowed: Vec<String> =
        config.allow_networks.iter().map(|network| quoted(&network.to_string())).collect();
    key(f, "allow_networks", &format!("[{}]", allowed.join(", ")), "not global, but may be asked")?;
    key(f, "port", &config.port.to_string(), "of name servers")?;
    key(f, "watch_every_s", &config.watch_every_s.to_string(), "checks the signed zones")?;
    key(f, "expiry_warning_s", &config.expiry_warning_s.to_string(), "alerts before signatures expire")?;
    key(f, "scan_every_s", &config.scan_every_s.to_string(), "scans all domains")?;
    key(f, "scan_rate", &config.scan_rate.to_string(), "domains a second")
}
