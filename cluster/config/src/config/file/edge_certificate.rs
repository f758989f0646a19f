//! An edge may run on a machine that is less trusted. A certificate is valid on every port, so whoever has the edge's
//! key must not be able to pose as EPP or the control panel with it.

use super::{ClusterFile, ConfigError, NodeSection, validate::parse_url};
use crate::{CertificateSource, Host, bounded_read::read_bytes};
use rustls::{
    client::verify_server_name,
    pki_types::{CertificateDer, ServerName, pem::PemObject},
    server::ParsedCertificate,
};
use std::{collections::BTreeSet, path::Path};

/// Why an edge must not have its certificate.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EdgeCertificateError {
    #[error("its RDAP key is the private key of EPP or the control panel")]
    SharedKey,
    #[error("its RDAP certificate covers {0}, a name of EPP or the control panel")]
    SharedName(String),
}

impl ClusterFile {
    /// The hosts of EPP and the control panel, in lower case.
    pub fn login_hosts(&self) -> BTreeSet<String> {
        let mut hosts = Vec::from_iter(self.epp_public_address.iter().map(|at| at.host().to_string()));
        hosts.extend(self.panel_url().and_then(parse_url).map(|url| url.host().to_owned()));
        for node in self.nodes.values() {
            hosts.extend(node.https.epp_acme.iter().flatten().cloned());
            if let Some(CertificateSource::Acme(names)) = &node.https.panel {
                hosts.extend(names.iter().cloned());
            }
        }
        hosts.iter().map(|host| host.trim_matches(['[', ']']).to_ascii_lowercase()).collect()
    }

    /// Checks the certificate of `section`, if that is an edge. It reads the chain if this machine has that file.
    ///
    /// # Errors
    /// The edge could pose as EPP or the control panel.
    pub fn validate_edge_certificate(&self, section: &NodeSection) -> Result<(), EdgeCertificateError> {
        if section.role.holds_keys() {
            return Ok(());
        }
        let mut hosts = self.login_hosts();
        // No client reaches another machine under such a name.
        hosts.retain(|host| !host.parse::<Host>().is_ok_and(|host| host.is_loopback()));

        let shared = match &section.https.rdap {
            None => None,
            Some(CertificateSource::Acme(names)) => hosts.into_iter().find(|host| names.contains(host)),
            Some(CertificateSource::Files(chain, key)) => {
                if self.is_login_key(key) {
                    return Err(EdgeCertificateError::SharedKey);
                }
                let pem = read_bytes(&self.resolve(chain)).unwrap_or_default();
                hosts.into_iter().find(|host| covers(&pem, host))
            }
        };
        shared.map_or(Ok(()), |host| Err(EdgeCertificateError::SharedName(host)))
    }

    /// [`ClusterFile::validate_edge_certificate`] for a node that is about to be set up. Reading the file doesn't
    /// check this, so that an edge of an earlier version keeps running.
    ///
    /// # Errors
    /// The edge could pose as EPP or the control panel.
    pub fn ensure_edge_certificate(&self, id: u64) -> Result<(), ConfigError> {
        let Some(section) = self.nodes.get(&id) else { return Ok(()) };
        self.validate_edge_certificate(section).map_err(|error| {
            let reason =
                format!("this is an edge, and {error}; give it a certificate and a key for RDAP alone");
            ConfigError::new(&self.path, None, &format!("node.{id}"), reason)
        })
    }

    /// Whether the certificate of `edge` may be passed on to another machine.
    pub(crate) fn has_certificate_for_rdap_alone(&self, edge: &NodeSection) -> bool {
        let Some(source) = &edge.https.rdap else { return false };

        // The edges of `namingo-node dev` borrow the key that was generated for EPP. No section names that as
        // `epp_key`, and it has to stay on its machine.
        if let CertificateSource::Files(_, key) = source {
            let mut identities = self.nodes.keys().filter_map(|id| self.epp_identity(*id));
            if identities.any(|(_, epp_key)| is_same_path(&epp_key, &self.resolve(key))) {
                return false;
            }
        }
        self.validate_edge_certificate(edge).is_ok()
    }

    /// Whether a node's section names this file as the key of EPP or the control panel.
    fn is_login_key(&self, key: &Path) -> bool {
        let is_same = |other: &Path| is_same_path(&self.resolve(other), &self.resolve(key));
        self.nodes.values().any(|node| {
            node.epp_key.as_deref().is_some_and(is_same)
                || matches!(&node.https.panel, Some(CertificateSource::Files(_, other)) if is_same(other))
        })
    }
}

fn is_same_path(one: &Path, other: &Path) -> bool {
    std::path::absolute(one).ok() == std::path::absolute(other).ok()
}

/// Whether a client would accept the chain's first certificate for `host`, also through a wildcard.
fn covers(pem: &[u8], host: &str) -> bool {
    let Ok(der) = CertificateDer::from_pem_slice(pem) else { return false };
    let Ok(certificate) = ParsedCertificate::try_from(&der) else { return false };
    ServerName::try_from(host).is_ok_and(|name| verify_server_name(&certificate, &name).is_ok())
}
