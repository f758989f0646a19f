//! Writes a `cluster.toml` with explanatory comments. Parsing the text gives the same value again.

use super::{
    ClusterFile, NodeSection, access_section, backup_section, https_keys, limits_section, mail_section,
    service_section,
};
use crate::RepositoryConfig;
use std::fmt::{self, Display, Formatter};
use toml_writer::{ToTomlValue, TomlStringBuilder};

pub(super) const HEADER: &str = "\
    # The nodes that bootstrap a cluster. `namingo-admin cluster init --config cluster.toml` creates their\n\
    # certificates and keys. `namingo-node run --config cluster.toml --id 1` starts node 1. Once the cluster is\n\
    # running, it keeps its own list of members. This file then only says where the nodes listen.\n";

impl Display for ClusterFile {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(HEADER)?;
        f.write_str("\n[cluster]\n")?;
        key(f, "name", &quoted(&self.name), "display name; also in certificates")?;
        key(
            f,
            "data_dir",
            &quoted(&self.data_dir.to_string_lossy()),
            "relative to this file; contains node-N/",
        )?;
        key(f, "profile", &quoted(&self.profile.to_string()), "election times: region or continent")?;
        let keep = self.log_keep_mib.to_string();
        key(f, "log_keep_mib", &keep, "log kept for nodes that were away, in MiB")?;
        let memory = self.das_memory_mib.to_string();
        key(f, "das_memory_mib", &memory, "memory for DAS, in MiB; if it is too small, DAS reads from disk")?;
        if self.das_single_digit {
            key(f, "das_single_digit", "true", "DAS answers one digit and closes, as in PHP Namingo")?;
        }
        let cache = self.state_cache_mib.to_string();
        key(f, "state_cache_mib", &cache, "page cache of the state file, in MiB")?;

        if self.drills {
            key(f, "drills", "true", "`drill` may cause faults")?;
        }
        if let Some(address) = &self.epp_public_address {
            key(
                f,
                "epp_public_address",
                &quoted(&address.to_string()),
                "where registrars reach EPP, as the panel tells them",
            )?;
        }
        if let Some(path) = &self.heartbeat_url_file {
            key(
                f,
                "heartbeat_url_file",
                &quoted(&path.to_string_lossy()),
                "the leader calls its URL each minute",
            )?;
        }
        if let Some(dir) = &self.translations_dir {
            key(f, "translations_dir", &quoted(&dir.to_string_lossy()), "your own texts and languages")?;
        }
        if !self.invoice_fonts.is_empty() {
            let paths = Vec::from_iter(self.invoice_fonts.iter().map(|path| quoted(&path.to_string_lossy())));
            key(
                f,
                "invoice_fonts",
                &format!("[{}]", paths.join(", ")),
                "for further scripts in PDF invoices",
            )?;
        }
        if let Some(url) = &self.panel_url {
            key(f, "panel_url", &quoted(url), "the control panel, as the public reaches it")?;
        }

        write_repository(f, &self.repository)?;
        if let Some(text) = &self.terms.text {
            key(f, "terms", &quoted(text), "part of every answer of WHOIS and RDAP")?;
        }
        if let Some(url) = &self.terms.url {
            key(f, "terms_url", &quoted(url), "the page with the full terms")?;
        }

        access_section::write(f, &self.access)?;
        limits_section::write(f, &self.limits)?;
        super::dns_checks_section::write(f, &self.dns_checks)?;
        super::webhooks_section::write(f, &self.webhooks)?;
        super::http_proxy_section::write(f, self.http_proxy.as_ref())?;
        if let Some(config) = &self.backup {
            backup_section::write(f, config)?;
        }
        if let Some(config) = &self.mail {
            mail_section::write(f, config)?;
        }
        if let Some(config) = &self.service {
            service_section::write(f, config)?;
        }
        if let Some(config) = &self.acme {
            https_keys::write_acme(f, config)?;
        }
        super::feed_sections::write(f, &self.feeds)?;
        self.stripe.iter().try_for_each(|config| super::stripe_section::write(f, config))?;

        self.nodes.iter().try_for_each(|(id, node)| SectionText(*id, node).fmt(f))
    }
}

/// Writes an empty line and one section.
pub(super) struct SectionText<'a>(pub u64, pub &'a NodeSection);

impl Display for SectionText<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        section(f, self.0, self.1)
    }
}

fn write_repository(f: &mut Formatter<'_>, repository: &RepositoryConfig) -> fmt::Result {
    f.write_str("\n[repository]\n")?;
    key(f, "name", &quoted(&repository.name), "the directory of the data inside node-N/")?;
    key(f, "roid_suffix", &quoted(&repository.roid_suffix), "of the ROIDs of hosts and contacts")?;
    key(
        f,
        "documentation_addresses",
        &repository.documentation_addresses.to_string(),
        "true allows host addresses such as 192.0.2.1, for tests",
    )?;
    if repository.sandbox {
        key(f, "sandbox", "true", "a test system for registrars; this never changes")?;
    }
    if let Some(rate) = repository.max_writes_per_second {
        key(
            f,
            "max_writes_per_second",
            &rate.to_string(),
            "of each registrar; later, use `registrar write-budget`",
        )?;
    }
    if let Some(seconds) = repository.max_wait_seconds {
        key(f, "max_wait_seconds", &seconds.to_string(), "how long an EPP write waits for that budget")?;
    }
    Ok(())
}

fn section(f: &mut Formatter<'_>, id: u64, node: &NodeSection) -> fmt::Result {
    write!(f, "\n[node.{id}]\n")?;
    key(f, "role", &quoted(&node.role.to_string()), "voter, standby or edge")?;
    if let Some(label) = &node.placement.label {
        key(f, "label", &quoted(label), "shown beside the node's number")?;
    }
    if node.placement.prefer_leader {
        key(f, "prefer_leader", "true", "leadership returns to this voter")?;
    }
    if node.placement.behind_nat {
        key(f, "behind_nat", "true", "the address of raft is a router's")?;
    }
    if let Some(memory_mib) = node.placement.memory_mib {
        key(f, "memory_mib", &memory_mib.to_string(), "the most memory that this node takes")?;
    }
    if let Some(delay_ms) = node.placement.simulated_delay_ms {
        key(f, "simulated_delay_ms", &delay_ms.to_string(), "added to each round trip with another node")?;
    }
    for (name, address) in node.addresses.named() {
        key(f, name, &quoted(&address.to_string()), purpose(name))?;
    }
    if let Some(url) = &node.addresses.rdap_url {
        key(f, "rdap_url", &quoted(url), "the public base URL of RDAP")?;
    }
    if let (Some(certificate), Some(secret)) = (&node.epp_certificate, &node.epp_key) {
        key(f, "epp_certificate", &quoted(&certificate.to_string_lossy()), "PEM chain")?;
        key(f, "epp_key", &quoted(&secret.to_string_lossy()), "PEM")?;
    }
    if let Some(ms) = node.local_checks_ms {
        key(f, "local_checks_ms", &ms.to_string(), "how late a domain:check may be")?;
    }
    https_keys::write(f, &node.https)
}

fn purpose(service: &str) -> &'static str {
    match service {
        "raft" => "other nodes connect here, with mutual TLS",
        "admin" => "administrators connect here, with mutual TLS",
        "metrics" => "plain HTTP: /metrics, /healthz, /readyz, /servingz",
        "epp" => "TLS",
        "whois" => "usually port 43",
        "das" => "one name per line",
        "rdap" => "plain HTTP, behind a proxy that handles TLS",
        "dns" => "zones for name servers, over TCP and UDP",
        "panel" => "the control panel, HTTPS with the certificate of EPP",
        _ => "",
    }
}

pub(super) fn key(f: &mut Formatter<'_>, name: &str, value: &str, comment: &str) -> fmt::Result {
    let assignment = format!("{name} = {value}");
    writeln!(f, "{assignment:<32} # {comment}")
}

/// Quotes a text as a TOML basic string.
pub(super) fn quoted(text: &str) -> String {
    TomlStringBuilder::new(text).as_basic().to_toml_value()
}
