//! Parses a `cluster.toml`. Unknown keys are errors, because a misspelt key could otherwise silently turn off a
//! service.

use super::{
    ClusterFile, ConfigError, DEFAULT_DAS_MEMORY_MIB, DEFAULT_LOG_KEEP_MIB, DEFAULT_STATE_CACHE_MIB,
    NodeSection, Placement, TermsOfUse, access_section, backup_section, https_keys, limits_section,
    mail_section, service_section,
};
use crate::{ElectionProfile, NodeAddress, NodeAddresses, ParseChoiceError, RepositoryConfig};
use registry::registrar::WriteBudget;
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    ops::RangeInclusive,
    path::{Path, PathBuf},
};
use toml::{
    Spanned,
    de::{DeTable, DeValue},
};

const SECTIONS: &[&str] = &[
    "cluster",
    "repository",
    "access",
    "limits",
    "dns_checks",
    "webhooks",
    "http_proxy",
    "backup",
    "mail",
    "service",
    "feed",
    "stripe",
    "acme",
    "node",
];
/// With a smaller cache, each query would read the same pages again. The maximum is 1 TiB.
const STATE_CACHE_MIB: RangeInclusive<u32> = 16..=1_048_576;

const CLUSTER: &[&str] = &[
    "name",
    "data_dir",
    "profile",
    "log_keep_mib",
    "das_memory_mib",
    "das_single_digit",
    "state_cache_mib",
    "drills",
    "panel_url",
    "translations_dir",
    "invoice_fonts",
    "epp_public_address",
    "heartbeat_url_file",
];
const REPOSITORY: &[&str] = &[
    "name",
    "roid_suffix",
    "documentation_addresses",
    "sandbox",
    "max_writes_per_second",
    "max_wait_seconds",
    "terms",
    "terms_url",
];
const NODE: &[&str] = &[
    "role",
    "raft",
    "admin",
    "metrics",
    "epp",
    "whois",
    "das",
    "rdap",
    "dns",
    "panel",
    "rdap_url",
    "epp_certificate",
    "epp_key",
    "epp_acme",
    "local_checks_ms",
    "panel_certificate",
    "panel_key",
    "panel_acme",
    "rdap_https",
    "rdap_certificate",
    "rdap_key",
    "rdap_acme",
    "acme_http",
    "label",
    "prefer_leader",
    "behind_nat",
    "memory_mib",
    "simulated_delay_ms",
];

/// The line of every key, for errors that are found after parsing.
#[derive(Debug)]
pub(super) struct KeyLines {
    file: PathBuf,
    lines: BTreeMap<String, usize>,
}

impl KeyLines {
    pub fn error(&self, key: &str, reason: impl Into<String>) -> ConfigError {
        ConfigError::new(&self.file, self.line_of(key), key, reason)
    }

    pub fn line_of(&self, key: &str) -> Option<usize> {
        self.lines.get(key).copied()
    }
}

pub(super) fn read(path: &Path, text: &str) -> Result<(ClusterFile, KeyLines), ConfigError> {
    read_with(path, text, SECTIONS, |root| read_file(path, root))
}

/// Parses a file that may have these sections, and gives its root to `read`.
pub(super) fn read_with<T>(
    path: &Path,
    text: &str,
    sections: &[&str],
    read: impl FnOnce(&Section<'_>) -> Result<T, ConfigError>,
) -> Result<(T, KeyLines), ConfigError> {
    let line_at = |offset: usize| text.as_bytes()[..offset].iter().filter(|b| **b == b'\n').count() + 1;
    let root = DeTable::parse(text).map_err(|e| {
        let line = e.span().map(|span| line_at(span.start.min(text.len())));
        ConfigError::new(path, line, "", crate::toml_error::message(text, &e))
    })?;
    let mut lines = KeyLines { file: path.to_owned(), lines: BTreeMap::new() };
    record_lines(root.get_ref(), "", &line_at, &mut lines.lines);
    let root = Section::new(&lines, String::new(), root.get_ref(), sections)?;
    let file = read(&root)?;
    Ok((file, lines))
}

/// Records the lines of all keys in a table and its subtables.
fn record_lines(
    table: &DeTable<'_>,
    prefix: &str,
    line_at: &impl Fn(usize) -> usize,
    lines: &mut BTreeMap<String, usize>,
) {
    for (key, value) in table {
        let name = dotted(prefix, key.get_ref());
        if let DeValue::Table(inner) = value.get_ref() {
            record_lines(inner, &name, line_at, lines);
        }
        lines.insert(name, line_at(key.span().start));
    }
}

fn dotted(prefix: &str, key: &str) -> String {
    if prefix.is_empty() { key.to_owned() } else { format!("{prefix}.{key}") }
}

fn read_file(path: &Path, root: &Section<'_>) -> Result<ClusterFile, ConfigError> {
    let cluster = root.section("cluster", CLUSTER)?;
    let repository = root.section("repository", REPOSITORY)?;
    Ok(ClusterFile {
        path: path.to_owned(),
        name: cluster.text("name")?.to_owned(),
        data_dir: PathBuf::from(cluster.text("data_dir")?),
        profile: cluster.parsed::<ElectionProfile>("profile")?.unwrap_or_default(),
        log_keep_mib: cluster.integer("log_keep_mib")?.unwrap_or(DEFAULT_LOG_KEEP_MIB),
        das_memory_mib: cluster.integer("das_memory_mib")?.unwrap_or(DEFAULT_DAS_MEMORY_MIB),
        das_single_digit: cluster.flag("das_single_digit")?.unwrap_or(false),
        state_cache_mib: cluster
            .integer_in("state_cache_mib", &STATE_CACHE_MIB)?
            .unwrap_or(DEFAULT_STATE_CACHE_MIB),
        drills: cluster.flag("drills")?.unwrap_or(false),
        epp_public_address: cluster.node_address("epp_public_address")?,
        heartbeat_url_file: cluster.optional_text("heartbeat_url_file")?.map(PathBuf::from),
        translations_dir: cluster.optional_text("translations_dir")?.map(PathBuf::from),
        invoice_fonts: cluster.texts("invoice_fonts")?.into_iter().flatten().map(PathBuf::from).collect(),
        repository: RepositoryConfig {
            name: repository.text("name")?.to_owned(),
            roid_suffix: repository.text("roid_suffix")?.to_owned(),
            documentation_addresses: repository.flag("documentation_addresses")?.unwrap_or(false),
            sandbox: repository.flag("sandbox")?.unwrap_or(false),
            max_writes_per_second: repository
                .integer_in("max_writes_per_second", &(1..=WriteBudget::PER_SECOND_MAX))?,
            max_wait_seconds: repository.integer_in("max_wait_seconds", &(0..=WriteBudget::WAIT_MAX_S))?,
        },
        terms: TermsOfUse {
            text: repository.optional_text("terms")?.map(str::to_owned),
            url: repository.optional_text("terms_url")?.map(str::to_owned),
        },
        access: access_section::read(root)?,
        limits: limits_section::read(root)?,
        dns_checks: super::dns_checks_section::read(root)?,
        webhooks: super::webhooks_section::read(root)?,
        http_proxy: super::http_proxy_section::read(root)?,
        backup: backup_section::read(root)?,
        mail: mail_section::read(root)?,
        service: service_section::read(root)?,
        feeds: super::feed_sections::read(root)?,
        stripe: super::stripe_section::read(root)?,
        acme: https_keys::read_acme(root)?,
        panel_url: cluster.optional_text("panel_url")?.map(str::to_owned),
        nodes: nodes(root)?,
    })
}

fn nodes(root: &Section<'_>) -> Result<BTreeMap<u64, NodeSection>, ConfigError> {
    let Some(table) = root.table("node")? else {
        return Err(root.lines.error("node", "no [node.N] section; each node of the cluster needs one"));
    };
    let mut nodes = BTreeMap::new();
    for (key, value) in table {
        let name = dotted("node", key.get_ref());
        let id = key.get_ref().parse::<u64>().ok().filter(|id| *id > 0 && id.to_string() == **key.get_ref());
        let Some(id) = id else {
            return Err(root.lines.error(&name, "a node ID must be a whole number from 1, as in [node.1]"));
        };
        let DeValue::Table(table) = value.get_ref() else {
            return Err(root.lines.error(&name, "expected a section, [node.N]"));
        };
        nodes.insert(id, node(&Section::new(root.lines, name, table, NODE)?)?);
    }
    Ok(nodes)
}

fn node(section: &Section<'_>) -> Result<NodeSection, ConfigError> {
    let role = section.required("role", section.parsed("role")?)?;
    let mut node = NodeSection {
        role,
        addresses: NodeAddresses {
            raft: section.required("raft", section.node_address("raft")?)?,
            admin: section.required("admin", section.node_address("admin")?)?,
            metrics: section.socket_address("metrics")?,
            epp: section.socket_address("epp")?,
            whois: section.socket_address("whois")?,
            das: section.socket_address("das")?,
            rdap: section.socket_address("rdap")?,
            dns: section.socket_address("dns")?,
            panel: section.socket_address("panel")?,
            rdap_url: section.optional_text("rdap_url")?.map(str::to_owned),
        },
        epp_certificate: section.optional_text("epp_certificate")?.map(PathBuf::from),
        epp_key: section.optional_text("epp_key")?.map(PathBuf::from),
        local_checks_ms: section.integer_in("local_checks_ms", &(100..=60_000))?,
        https: https_keys::read(section)?,
        placement: Placement {
            label: section.optional_text("label")?.map(str::to_owned),
            prefer_leader: section.flag("prefer_leader")?.unwrap_or(false),
            behind_nat: section.flag("behind_nat")?.unwrap_or(false),
            memory_mib: section.integer_in("memory_mib", &crate::config::memory::memory_mib_range(role))?,
            simulated_delay_ms: section.integer_in("simulated_delay_ms", &(1..=600))?,
        },
    };
    node.apply_nat();
    Ok(node)
}

/// A table that has only known keys.
pub(super) struct Section<'a> {
    lines: &'a KeyLines,
    name: String,
    table: &'a DeTable<'a>,
}

impl<'a> Section<'a> {
    fn new(
        lines: &'a KeyLines,
        name: String,
        table: &'a DeTable<'a>,
        known: &[&str],
    ) -> Result<Section<'a>, ConfigError> {
        for key in table.keys() {
            if !known.contains(&key.get_ref().as_ref()) {
                let reason = match nearest(key.get_ref(), known) {
                    Some(near) => format!("unknown key; did you mean {near}?"),
                    None => format!("unknown key; valid keys are {}", known.join(", ")),
                };
                return Err(lines.error(&dotted(&name, key.get_ref()), reason));
            }
        }
        Ok(Section { lines, name, table })
    }

    fn key(&self, key: &str) -> String {
        dotted(&self.name, key)
    }

    fn value(&self, key: &str) -> Option<&'a DeValue<'a>> {
        self.table.get(key).map(Spanned::get_ref)
    }

    fn type_error(&self, key: &str, expected: &str, found: &DeValue<'_>) -> ConfigError {
        self.lines.error(&self.key(key), format!("expected {expected}, found {}", found.type_str()))
    }

    pub(super) fn table(&self, key: &str) -> Result<Option<&'a DeTable<'a>>, ConfigError> {
        match self.value(key) {
            None => Ok(None),
            Some(DeValue::Table(table)) => Ok(Some(table)),
            Some(other) => Err(self.type_error(key, "a section", other)),
        }
    }

    pub(super) fn section(&self, key: &str, known: &[&str]) -> Result<Section<'a>, ConfigError> {
        let missing = || self.error(key, format!("the section [{key}] is missing"));
        self.optional_section(key, known)?.ok_or_else(missing)
    }

    pub(super) fn optional_section(
        &self,
        key: &str,
        known: &[&str],
    ) -> Result<Option<Section<'a>>, ConfigError> {
        let Some(table) = self.table(key)? else { return Ok(None) };
        Section::new(self.lines, self.key(key), table, known).map(Some)
    }

    /// Returns an error about the value of a key.
    pub(super) fn error(&self, key: &str, reason: impl Into<String>) -> ConfigError {
        self.lines.error(&self.key(key), reason)
    }

    pub(super) fn optional_text(&self, key: &str) -> Result<Option<&'a str>, ConfigError> {
        match self.value(key) {
            None => Ok(None),
            Some(DeValue::String(text)) => Ok(Some(text)),
            Some(other) => Err(self.type_error(key, "text in quotes", other)),
        }
    }

    /// Reads a list of texts.
    pub(super) fn texts(&self, key: &str) -> Result<Option<Vec<&'a str>>, ConfigError> {
        let Some(value) = self.value(key) else { return Ok(None) };
        let DeValue::Array(all) = value else {
            return Err(self.type_error(key, "a list of texts in quotes", value));
        };
        let text = |value: &'a Spanned<DeValue<'a>>| match value.get_ref() {
            DeValue::String(text) => Ok(&**text),
            other => Err(self.type_error(key, "texts in quotes", other)),
        };
        all.iter().map(text).collect::<Result<_, _>>().map(Some)
    }

    pub(super) fn required<T>(&self, key: &str, value: Option<T>) -> Result<T, ConfigError> {
        value.ok_or_else(|| {
            let line = self.lines.line_of(&self.name);
            let reason = format!("missing in [{}]", self.name);
            ConfigError::new(&self.lines.file, line, &self.key(key), reason)
        })
    }

    pub(super) fn text(&self, key: &str) -> Result<&'a str, ConfigError> {
        self.required(key, self.optional_text(key)?)
    }

    fn integer(&self, key: &str) -> Result<Option<u32>, ConfigError> {
        self.integer_in(key, &(0..=u32::MAX))
    }

    /// Reads a whole number and checks its range.
    pub(super) fn integer_in(
        &self,
        key: &str,
        range: &RangeInclusive<u32>,
    ) -> Result<Option<u32>, ConfigError> {
        let literal = match self.value(key) {
            None => return Ok(None),
            Some(DeValue::Integer(literal)) => literal,
            Some(other) => return Err(self.type_error(key, "a whole number", other)),
        };
        match u32::from_str_radix(literal.as_str(), literal.radix()) {
            Ok(number) if range.contains(&number) => Ok(Some(number)),
            _ => {
                let min = range.start();
                let max = range.end();
                Err(self.error(key, format!("{literal} is not a number from {min} to {max}")))
            }
        }
    }

    pub(super) fn flag(&self, key: &str) -> Result<Option<bool>, ConfigError> {
        match self.value(key) {
            None => Ok(None),
            Some(DeValue::Boolean(flag)) => Ok(Some(*flag)),
            Some(other) => Err(self.type_error(key, "true or false", other)),
        }
    }

    pub(super) fn parsed<T: std::str::FromStr<Err = ParseChoiceError>>(
        &self,
        key: &str,
    ) -> Result<Option<T>, ConfigError> {
        let Some(text) = self.optional_text(key)? else { return Ok(None) };
        let parsed =
            text.parse().map_err(|reason| self.lines.error(&self.key(key), format!("{text:?}: {reason}")));
        parsed.map(Some)
    }

    /// Reads an address or a host name, with a port.
    fn node_address(&self, key: &str) -> Result<Option<NodeAddress>, ConfigError> {
        let Some(text) = self.optional_text(key)? else { return Ok(None) };
        text.parse::<NodeAddress>().map(Some).map_err(|error| self.error(key, error.to_string()))
    }

    /// Reads an address with a port.
    pub(super) fn socket_address(&self, key: &str) -> Result<Option<SocketAddr>, ConfigError> {
        match self.node_address(key)? {
            Some(NodeAddress::Name(host, _)) => Err(self.error(
                key,
                format!("{host:?} is a name, but this service needs an IP address of the machine"),
            )),
            Some(NodeAddress::Ip(address)) => Ok(Some(address)),
            None => Ok(None),
        }
    }
}

/// Returns the known word that `word` probably misspells.
fn nearest<'k>(word: &str, known: &[&'k str]) -> Option<&'k str> {
    // No key is that long, and the time grows with the length.
    let word: String = word.chars().take(64).collect();
    let (distance, near) = known.iter().map(|k| (strsim::osa_distance(&word, k), *k)).min()?;
    (distance <= near.len().div_ceil(3)).then_some(near)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_the_nearest_key() {
        assert_eq!(nearest("whios", NODE), Some("whois"));
        assert_eq!(nearest("rdap-url", NODE), Some("rdap_url"));
        assert_eq!(nearest("nodes", SECTIONS), Some("node"));
        assert_eq!(nearest("firewall", NODE), None);
    }
}
