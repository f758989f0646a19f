//! What it means for a running name server when its file is replaced.

use super::{NameServerSoftware, chain::WRITTEN_BY};
use std::{
    collections::BTreeSet,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
};

/// The difference between two files of a server. It has none of their secrets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerFileChange {
    /// Why a reload is not enough.
    pub restart_reason: Option<&'static str>,
    /// The addresses on which only the old file listens.
    pub lost_addresses: Vec<SocketAddr>,
    /// The files that only the old file includes, unless that is the package's.
    pub lost_includes: Vec<String>,
    /// The included files without which the server doesn't start.
    pub required_files: Vec<String>,
}

impl ServerFileChange {
    /// `old` may be empty, or written or edited by hand. The files that it includes are not read.
    pub fn between(old: &str, new: &str, software: NameServerSoftware) -> ServerFileChange {
        let was_generated = old.contains(WRITTEN_BY);
        let old = tokens(old);
        let new = tokens(new);
        let old_addresses = listening_addresses(&old);
        let new_addresses = listening_addresses(&new);
        let old_includes = if was_generated { includes(&old) } else { BTreeSet::new() };
        let new_includes = includes(&new);

        let restart_reason = if !was_generated {
            Some("this is its first generated file")
        } else if old_addresses != new_addresses {
            Some("its addresses have changed")
        } else if follows_catalog(&old) != follows_catalog(&new) {
            Some("it now finds new zones in another way")
        } else if software != NameServerSoftware::Bind && startup_settings(&old) != startup_settings(&new) {
            Some("it reads some of the changed settings only at its start")
        } else {
            None
        };

        ServerFileChange {
            restart_reason,
            lost_addresses: old_addresses.difference(&new_addresses).copied().collect(),
            lost_includes: old_includes.difference(&new_includes).cloned().collect(),
            required_files: new_includes.into_iter().filter(|path| !path.contains('*')).collect(),
        }
    }
}

/// Without punctuation and line comments, the files of all three programs read alike.
fn tokens(text: &str) -> Vec<&str> {
    let is_separator = |c: char| c.is_whitespace() || "[]{},;\"".contains(c);
    let mut all = Vec::new();
    for line in text.lines() {
        let code = line.split('#').next().unwrap_or_default();
        let words = code.split(is_separator).filter(|word| !word.is_empty());
        all.extend(words.take_while(|word| !word.starts_with("//")));
    }
    all
}

/// A generated file for Knot or NSD has the settings of the process and its databases before the keys.
fn startup_settings<'t>(tokens: &[&'t str]) -> Vec<&'t str> {
    tokens.iter().copied().take_while(|token| *token != "key:").collect()
}

fn follows_catalog(tokens: &[&str]) -> bool {
    tokens.iter().any(|token| matches!(*token, "catalog-role:" | "catalog-zones" | "catalog:"))
}

fn includes(tokens: &[&str]) -> BTreeSet<String> {
    let pairs = tokens.windows(2).filter(|pair| matches!(pair[0], "include" | "include:"));
    pairs.map(|pair| pair[1].to_owned()).collect()
}

/// Reads `listen: [ 192.0.2.1@53, ::1 ]`, `ip-address: 192.0.2.1` and `listen-on port 53 { 192.0.2.1; };`.
fn listening_addresses(tokens: &[&str]) -> BTreeSet<SocketAddr> {
    let mut all = BTreeSet::new();
    for (index, option) in tokens.iter().enumerate() {
        let wildcard = match *option {
            "listen:" | "ip-address:" | "interface:" | "listen-on" => IpAddr::from(Ipv4Addr::UNSPECIFIED),
            "listen-on-v6" => IpAddr::from(Ipv6Addr::UNSPECIFIED),
            _ => continue,
        };
        let (default_port, values) = match &tokens[index + 1..] {
            ["port", port, values @ ..] => (*port, values),
            values => ("53", values),
        };

        all.extend(values.iter().copied().map_while(|value| {
            let (ip, port) = value.split_once('@').unwrap_or((value, default_port));
            let ip = if ip == "any" { wildcard } else { ip.split('/').next()?.parse().ok()? };
            Some(SocketAddr::new(ip, port.parse().ok()?))
        }));
    }
    all
}
