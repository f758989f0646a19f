//! The part of `cluster.toml` that an edge gets. Its machine is less trusted, so a key stays behind unless it is listed
//! here.

use super::{ClusterFile, ConfigError, write::HEADER};
use crate::{CertificateSource, NodeAddress, TlsService, paths};
use std::collections::BTreeSet;
use toml::Value;

const GENERAL: &[&str] = &[
    "cluster.name",
    "cluster.data_dir",
    "cluster.profile",
    "cluster.log_keep_mib",
    "cluster.das_memory_mib",
    "cluster.das_single_digit",
    "cluster.state_cache_mib",
    "cluster.drills",
    "cluster.translations_dir",
    "cluster.panel_url",
    "cluster.epp_public_address",
    "repository.name",
    "repository.roid_suffix",
    "repository.documentation_addresses",
    "repository.sandbox",
    "repository.max_writes_per_second",
    "repository.max_wait_seconds",
    "repository.terms",
    "repository.terms_url",
    "access.proxies",
    "access.refused",
    "access.unlimited",
    "access.metrics",
];
/// For an edge that orders its own certificate.
const WITH_ACME: &[&str] = &[
    "acme.directory",
    "acme.agree_to_terms",
    "acme.email",
    "acme.ca_file",
    "acme.eab_key_id",
    "acme.eab_key_file",
    "http_proxy.url",
    "http_proxy.no_proxy",
];
/// An edge finds its peers by these. Any of them may answer its ACME challenges.
const OF_EVERY_NODE: &[&str] = &["role", "raft", "admin", "label", "simulated_delay_ms", "acme_http"];
const OF_OWN_NODE: &[&str] = &[
    "metrics",
    "whois",
    "das",
    "rdap",
    "rdap_url",
    "rdap_https",
    "rdap_certificate",
    "rdap_key",
    "rdap_acme",
    "behind_nat",
    "memory_mib",
];

/// For a user who is told to copy the file to an edge's machine.
pub const EDGE_FILE_NOTE: &str =
    "An edge's machine gets only its part of the file, which `cluster edge-config N` prints.";

impl ClusterFile {
    pub fn has_edges(&self) -> bool {
        self.nodes.values().any(|node| !node.role.holds_keys())
    }

    /// The text of the file for the edge `id`.
    ///
    /// # Errors
    /// That node is not an edge.
    pub fn edge_text(&self, id: u64) -> Result<String, ConfigError> {
        if self.nodes.get(&id).is_none_or(|node| node.role.holds_keys()) {
            let reason = "this is not an edge; voters and standbys need the whole file";
            return Err(ConfigError::new(&self.path, None, &format!("node.{id}"), reason));
        }
        let text = self.edge_part(id)?.to_string();
        let part = text.trim_start_matches(HEADER);
        Ok(format!(
            "# Only the part for edge {id}. To add, replace or restore nodes, use a voter's file.\n{part}"
        ))
    }

    /// The sections, or keys of `[cluster]`, in which this file has more than the edge `id` gets.
    pub fn surplus_for_edge(&self, id: u64) -> BTreeSet<String> {
        // The writer gives both files the defaults of some keys.
        let part = self.edge_part(id).map(|part| part.values()).unwrap_or_default();
        let mut surplus = BTreeSet::new();
        for (key, value) in self.values() {
            if self.is_for_edge(id, &key, &value) || part.get(&key) == Some(&value) {
                continue;
            }
            surplus.insert(match key.rsplit_once('.') {
                Some((section, _)) if section != "cluster" => section.to_owned(),
                _ => key.clone(),
            });
        }
        surplus
    }

    /// Whether a URL has a password, or may have a key. Those of feeds and of the verification service can have one anywhere.
    pub fn has_secret_urls(&self) -> bool {
        let has_proxy_password = self.http_proxy.as_ref().is_some_and(|proxy| proxy.url.password().is_some());
        has_proxy_password || !self.feeds.is_empty() || self.service.is_some()
    }

    /// Whether this machine has the authority, a voter or a standby. They need the whole file, also beside an edge.
    pub fn is_needed_whole(&self) -> bool {
        let has_keys = self.nodes.iter().any(|(id, node)| node.role.holds_keys() && self.is_in_use(*id));
        has_keys || paths::ca_dir(&self.data_dir()).exists()
    }

    pub(super) fn edge_part(&self, id: u64) -> Result<ClusterFile, ConfigError> {
        let mut whole = self.clone();

        // The edge links to the panel, and checks that its certificate covers neither that nor EPP. These names may
        // come from keys that stay behind.
        whole.panel_url = self.panel_url().map(str::to_owned);
        whole.epp_public_address = whole.epp_public_address.or_else(|| self.ordered_epp_address());

        // Only a URL without a host refuses these changes, and the parser accepts none.
        if let Some(proxy) = &mut whole.http_proxy {
            let _ = proxy.url.set_password(None);
            let _ = proxy.url.set_username("");
        }

        let kept = whole.values().into_iter().filter(|(key, value)| self.is_for_edge(id, key, value));
        let text: String = kept.map(|(key, value)| format!("{key} = {value}\n")).collect();
        ClusterFile::parse(&self.path, &text)
    }

    /// The first name for which a node orders a certificate for EPP.
    fn ordered_epp_address(&self) -> Option<NodeAddress> {
        self.nodes.values().find_map(|node| {
            let name = node.https.epp_acme.as_ref()?.first()?;
            format!("{name}:{}", node.addresses.epp?.port()).parse().ok()
        })
    }

    fn is_for_edge(&self, id: u64, key: &str, value: &Value) -> bool {
        if let Some((node, name)) = key.strip_prefix("node.").and_then(|rest| rest.split_once('.')) {
            let is_own = node == id.to_string();
            return OF_EVERY_NODE.contains(&name) || (is_own && OF_OWN_NODE.contains(&name));
        }
        if WITH_ACME.contains(&key) {
            return matches!(self.certificate_source(id, TlsService::Rdap), Some(CertificateSource::Acme(_)));
        }
        GENERAL.contains(&key) || (key.starts_with("limits.") && value.is_integer())
    }
}
