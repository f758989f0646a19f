//! Checks of a `cluster.toml` beyond the syntax of single keys.

use super::{ClusterFile, ConfigError, LABEL_MAX, NodeSection, TermsOfUse, parse::KeyLines};
use crate::{ConfiguredRole, NodeAddress};
use registry::{
    HttpUrl,
    repository::public_settings::{TERMS_MAX, is_valid_terms, is_valid_url},
};

/// More nodes than anybody needs.
const MAX_NODES: usize = 64;
/// Names that a repository can't have, because the node's directory uses them.
const RESERVED_NAMES: &[&str] = &["keys"];

pub(super) fn validate(file: &ClusterFile, lines: &KeyLines) -> Result<(), ConfigError> {
    validate_names(file, lines)?;
    validate_terms(&file.terms, lines)?;
    if file.service.is_some() && file.mail.is_none() {
        let reason = "needs a section [mail] too: registrants get the service's links by mail";
        return Err(lines.error("service", reason));
    }
    if file.nodes.len() > MAX_NODES {
        return Err(lines.error("node", format!("more than {MAX_NODES} nodes")));
    }
    for (id, node) in &file.nodes {
        validate_epp(*id, node, lines)?;
        validate_reachable(*id, node, lines)?;
        validate_placement(*id, node, lines)?;
        if node.placement.simulated_delay_ms.is_some() && !file.drills {
            let reason =
                "this slows the cluster down on purpose; remove it, or set drills = true in [cluster]";
            return Err(lines.error(&format!("node.{id}.simulated_delay_ms"), reason));
        }
    }
    super::https_keys::validate(file, lines)?;
    validate_addresses(file, lines)
}

fn validate_names(file: &ClusterFile, lines: &KeyLines) -> Result<(), ConfigError> {
    let printable = |s: &str| s.chars().all(|c| !c.is_control()) && s.trim() == s;
    if !(1..=64).contains(&file.name.chars().count()) || !printable(&file.name) {
        return Err(lines.error("cluster.name", "a name has 1 to 64 printable characters"));
    }
    if file.data_dir.as_os_str().is_empty() {
        return Err(lines.error("cluster.data_dir", "the path is empty; \".\" is the file's own directory"));
    }

    let repository = &file.repository;
    let label = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    if !(1..=32).contains(&repository.name.len()) || !repository.name.bytes().all(label) {
        let reason =
            "a name has 1 to 32 lower-case letters, digits and hyphens, because it names a directory";
        return Err(lines.error("repository.name", reason));
    }
    if RESERVED_NAMES.contains(&repository.name.as_str()) {
        let reason = format!("{:?} is reserved for another directory of the node", repository.name);
        return Err(lines.error("repository.name", reason));
    }

    let word = |b: u8| b.is_ascii_alphanumeric() || b == b'_';
    if !(1..=8).contains(&repository.roid_suffix.len()) || !repository.roid_suffix.bytes().all(word) {
        let reason = "a suffix has 1 to 8 letters, digits and underscores (RFC 5730, roidType)";
        return Err(lines.error("repository.roid_suffix", reason));
    }

    Ok(())
}

fn validate_terms(terms: &TermsOfUse, lines: &KeyLines) -> Result<(), ConfigError> {
    if terms.text.as_deref().is_some_and(|text| !is_valid_terms(text)) {
        let reason =
            format!("the terms must have 1 to {TERMS_MAX} printable characters, on one line or several");
        return Err(lines.error("repository.terms", reason));
    }
    if terms.url.as_deref().is_some_and(|url| !is_valid_url(url)) {
        let reason = "the page with the terms must be a URL such as \"https://registry.example/terms\"";
        return Err(lines.error("repository.terms_url", reason));
    }
    Ok(())
}

pub(super) fn parse_url(text: &str) -> Option<HttpUrl<'_>> {
    HttpUrl::parse(text).filter(|_| is_valid_url(text))
}

/// Whether a URL has TLS, or stays on this machine.
pub(super) fn is_secure_url(text: &str) -> bool {
    parse_url(text).is_some_and(|url| url.is_https() || matches!(url.host(), "127.0.0.1" | "localhost"))
}

fn validate_epp(id: u64, node: &NodeSection, lines: &KeyLines) -> Result<(), ConfigError> {
    let key = |name: &str| format!("node.{id}.{name}");
    if node.role == ConfiguredRole::Edge && node.addresses.epp.is_some() {
        return Err(lines.error(&key("epp"), "an edge has no keys and can't serve EPP; remove the line"));
    }
    if node.role == ConfiguredRole::Edge && node.addresses.dns.is_some() {
        let reason = "an edge holds no keys and can't know who may have the zones; remove the line";
        return Err(lines.error(&key("dns"), reason));
    }

    if node.addresses.panel.is_some() && node.addresses.epp.is_none() {
        return Err(
            lines.error(&key("panel"), "the control panel uses the certificate of EPP; add an epp address")
        );
    }

    if node.local_checks_ms.is_some() && node.addresses.epp.is_none() {
        return Err(
            lines.error(&key("local_checks_ms"), "this node has no epp address, so it answers no checks")
        );
    }

    let pair = [("epp_certificate", &node.epp_certificate), ("epp_key", &node.epp_key)];
    if let [(_, Some(_)), (missing, None)] | [(missing, None), (_, Some(_))] = pair {
        let other = if missing == "epp_key" { "epp_certificate" } else { "epp_key" };
        return Err(lines.error(&key(other), format!("needs {missing} too")));
    }
    if node.epp_certificate.is_some() && node.addresses.epp.is_none() {
        return Err(
            lines.error(&key("epp_certificate"), "this node has no epp address, so it needs no certificate")
        );
    }

    Ok(())
}

fn validate_placement(id: u64, node: &NodeSection, lines: &KeyLines) -> Result<(), ConfigError> {
    if let Some(label) = &node.placement.label
        && (!(1..=LABEL_MAX).contains(&label.chars().count()) || label.contains(char::is_control))
    {
        let reason = format!("a label has 1 to {LABEL_MAX} printable characters");
        return Err(lines.error(&format!("node.{id}.label"), reason));
    }
    if node.placement.prefer_leader && node.role != ConfiguredRole::Voter {
        return Err(
            lines.error(&format!("node.{id}.prefer_leader"), "only a voter can lead; remove the line")
        );
    }
    Ok(())
}

/// Checks that other machines can connect to the node: no wildcard address for `raft` and `admin`, and a valid URL for
/// RDAP.
fn validate_reachable(id: u64, node: &NodeSection, lines: &KeyLines) -> Result<(), ConfigError> {
    for (name, address) in node.addresses.named().take(2) {
        if address.ip().is_some_and(|ip| ip.is_unspecified()) {
            let reason = format!(
                "\"{address}\" can't be reached from other machines; use the address of one interface"
            );
            return Err(lines.error(&format!("node.{id}.{name}"), reason));
        }
    }
    let Some(url) = &node.addresses.rdap_url else { return Ok(()) };
    if !parse_url(url).is_some_and(HttpUrl::is_base) {
        let reason =
            format!("{url:?} is not a base URL such as \"https://rdap.example/\", with a slash at its end");
        return Err(lines.error(&format!("node.{id}.rdap_url"), reason));
    }
    Ok(())
}

/// Whether the node listens on all addresses of its machine.
fn is_wildcard(address: &NodeAddress) -> bool {
    address.ip().is_none_or(|ip| ip.is_unspecified())
}

/// Whether two nodes can each have this address: one for loopback, anycast or a network behind NAT.
fn can_share(address: &NodeAddress, one: &NodeSection, other: &NodeSection) -> bool {
    let [one, other] = [one, other].map(|node| node.addresses.raft.host());
    one != other && !one.is_loopback() && !other.is_loopback() && ![one, other].contains(&address.host())
}

/// Checks that no two listeners share an address. A wildcard address conflicts only within its own node, because other
/// nodes are on other machines.
fn validate_addresses(file: &ClusterFile, lines: &KeyLines) -> Result<(), ConfigError> {
    let mut taken: Vec<(u64, &str, NodeAddress)> = Vec::new();
    for (id, node) in &file.nodes {
        for (name, address) in node.listeners() {
            let clash = taken.iter().find(|(other_id, _, other)| {
                let any = is_wildcard(&address)
                    || is_wildcard(other)
                    || can_share(&address, node, &file.nodes[other_id]);
                address.port() == other.port() && if any { id == other_id } else { address == *other }
            });
            if let Some((other_id, other_name, _)) = clash {
                let other = format!("node.{other_id}.{other_name}");
                let line = lines.line_of(&other).map(|line| format!(" in line {line}")).unwrap_or_default();
                let reason = format!("\"{address}\" is already used by {other}{line}");
                return Err(lines.error(&format!("node.{id}.{name}"), reason));
            }
            taken.push((*id, name, address));
        }
    }
    Ok(())
}
