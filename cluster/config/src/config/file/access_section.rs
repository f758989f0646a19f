//! Reads and writes the section `[access]`.

use super::{
    ConfigError,
    parse::Section,
    write::{key, quoted},
};
use crate::AccessConfig;
use ipnet::IpNet;
use registry::registrar::canonical_network;
use std::{
    fmt::{self, Formatter},
    net::IpAddr,
};

const ACCESS: &[&str] = &["proxies", "refused", "unlimited", "metrics"];

pub(super) fn read(root: &Section<'_>) -> Result<AccessConfig, ConfigError> {
    let default = AccessConfig::default();
    let Some(section) = root.optional_section("access", ACCESS)? else { return Ok(default) };
    Ok(AccessConfig {
        proxies: networks(&section, "proxies")?.unwrap_or(default.proxies),
        refused: networks(&section, "refused")?.unwrap_or(default.refused),
        unlimited: networks(&section, "unlimited")?.unwrap_or(default.unlimited),
        metrics: networks(&section, "metrics")?.unwrap_or(default.metrics),
    })
}

/// Reads a list of networks such as `192.0.2.0/24`, or single addresses.
pub(super) fn networks(section: &Section<'_>, key: &str) -> Result<Option<Vec<IpNet>>, ConfigError> {
    let network = |text: &str| {
        let network = text.parse().or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
        let reason = || section.error(key, format!("{text:?} is not a network, such as \"192.0.2.0/24\""));
        network.map(|network| canonical_network(&network)).map_err(|_| reason())
    };
    let Some(texts) = section.texts(key)? else { return Ok(None) };
    texts.into_iter().map(network).collect::<Result<_, _>>().map(Some)
}

/// Writes the lists that differ from the defaults.
pub(super) fn write(f: &mut Formatter<'_>, access: &AccessConfig) -> fmt::Result {
    let default = AccessConfig::default();
    let lists = [
        ("proxies", &access.proxies, &default.proxies, "their PROXY header names the client"),
        ("refused", &access.refused, &default.refused, "may not connect"),
        ("unlimited", &access.unlimited, &default.unlimited, "may send any number of queries"),
        ("metrics", &access.metrics, &default.metrics, "get all metrics, as loopback does"),
    ];
    let mut differing = lines_that_differ(&lists).peekable();
    if differing.peek().is_some() {
        f.write_str("\n[access]\n")?;
    }
    differing.try_for_each(|(name, configured, _, comment)| {
        let configured: Vec<String> = configured.iter().map(|network| quoted(&network.to_string())).collect();
        key(f, name, &format!("[{}]", configured.join(", ")), comment)
    })
}

/// A list, its default, and its description.
type List<'a> = (&'static str, &'a Vec<IpNet>, &'a Vec<IpNet>, &'static str);

fn lines_that_differ<'a>(lists: &'a [List<'a>]) -> impl Iterator<Item = &'a List<'a>> {
    lists.iter().filter(|(_, configured, default, _)| configured != default)
}
