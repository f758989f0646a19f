//! The certificates of EPP, the control panel and RDAP. Each comes from files or from an ACME server, and is replaced
//! without a restart. Open connections continue.

mod acme_challenges;
mod acme_renewal;
mod reload;

pub use acme_challenges::ChallengeExchange;
pub use acme_renewal::RenewalContext;
pub use acme_renewal::client as acme_client;
pub use reload::{Reloader, listen_for_sighup};

use crate::{
    fatal_error::FatalError,
    health::{Readiness, Validity},
    metrics::NodeMetrics,
};
use config::{CertificateSource, ClusterFile, TlsService, expiry_of, paths};
use hyper::http::uri::Authority;
use net::{
    Fingerprint, Tls,
    tls::{self, ServerIdentity, TlsError},
};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// A certificate from files is due this long before it expires, or in the last quarter of a short life.
const RENEWAL_MARGIN_S: i64 = 14 * 86_400;

/// A certificate in use. Clones share it.
#[derive(Clone)]
pub struct ServerCertificate {
    /// Asks for a client certificate.
    pub epp: Tls,
    /// For browsers.
    pub panel: Tls,
    /// Also offers HTTP/2.
    pub rdap: Tls,
    validity: Validity,
    owner: TlsService,
    source: CertificateSource,
    metrics: NodeMetrics,
}

impl ServerCertificate {
    /// Uses a chain and its key for new connections.
    ///
    /// # Errors
    /// A file can't be used. The error names it, and nothing has changed.
    fn install(&self, chain: &Path, key: &Path) -> Result<Fingerprint, TlsError> {
        let identity = ServerIdentity::load(chain, key)?;
        // A chain expires with the first of its certificates.
        let fingerprint = identity.fingerprint();
        let ends = identity.chain().iter().filter_map(expiry_of).min();
        let issued = identity.chain().iter().filter_map(|der| acme::IssuedCertificate::parse(der));
        let begins = issued.clone().map(|it| it.not_after_s - it.lifetime_s()).max();
        let due_s = issued.map(|it| it.not_after_s - RENEWAL_MARGIN_S.min(it.lifetime_s() / 4)).min();

        let web = identity.web_config()?;
        self.epp.replace(identity.server_config()?);
        self.rdap.replace(tls::with_http2(&web));
        self.panel.replace(web);
        self.validity.set(begins.unwrap_or(0)..ends.unwrap_or(i64::MAX));
        self.metrics.set_certificate_expiry(self.owner.as_str(), ends);

        // For a certificate from the ACME server, its job then sets the time that it has chosen.
        if let Some(due_s) = due_s {
            self.metrics.set_renewal_due(self.owner.as_str(), due_s);
        }
        Ok(fingerprint)
    }
}

/// The certificates of this node, by the service that each is configured for.
#[derive(Clone)]
pub struct Certificates(BTreeMap<TlsService, ServerCertificate>);

impl Certificates {
    /// Reads the certificates. Until the ACME server has issued its first one, a service has the certificate from
    /// `cluster init`, or on an edge none.
    ///
    /// # Errors
    /// A configured file can't be used.
    pub fn load(file: &ClusterFile, node: u64, metrics: &NodeMetrics) -> Result<Certificates, FatalError> {
        let mut all = BTreeMap::new();
        for owner in TlsService::ALL {
            let Some(source) = file.certificate_source(node, owner) else { continue };
            let none = tls::without_certificate()?;
            let [epp, panel, rdap] = [(); 3].map(|()| Tls::new(none.clone()));
            let certificate = ServerCertificate {
                epp,
                panel,
                rdap,
                validity: Validity::default(),
                owner,
                source,
                metrics: metrics.clone(),
            };
            if let CertificateSource::Files(chain, key) = &certificate.source {
                certificate.install(chain, key)?;
            } else {
                let issued = acme_file(file, node, owner);
                let dir = file.node_dir(node);
                if certificate.install(&issued, &issued).is_err() {
                    certificate.install(&dir.join(paths::EPP_CERTIFICATE), &dir.join(paths::EPP_KEY)).ok();
                    // no client trusts it, so the alert must fire
                    certificate.validity.set(0..0);
                    metrics.set_certificate_expiry(owner.as_str(), Some(acme::unix_time()));
                    metrics.set_renewal_due(owner.as_str(), 0);
                }
            }
            all.insert(owner, certificate);
        }
        Ok(Certificates(all))
    }

    /// Makes `/servingz` depend on the certificate of RDAP, if the node serves that over HTTPS.
    pub fn report_to(&self, readiness: &Readiness, section: &config::NodeSection) {
        if !section.https.rdap_https.is_empty()
            && let Some(certificate) = self.get(TlsService::Rdap)
        {
            readiness.watch_certificate(certificate.validity.clone());
        }
    }

    /// The certificate of a service: its own, or else that of EPP.
    pub fn get(&self, service: TlsService) -> Option<&ServerCertificate> {
        self.0.get(&service).or_else(|| self.0.get(&TlsService::Epp))
    }
}

/// Checks the files that [`Certificates::load`] and the ACME client need.
pub fn preflight(file: &ClusterFile, node: u64) -> Result<(), FatalError> {
    for service in TlsService::ALL {
        if let Some(CertificateSource::Files(chain, key)) = file.certificate_source(node, service) {
            ServerIdentity::load(&chain, &key)?.server_config()?;
        }
    }
    acme_client(file, node).map(drop)
}

fn acme_file(file: &ClusterFile, node: u64, service: TlsService) -> PathBuf {
    paths::acme_certificate(&file.node_dir(node), service.as_str())
}

/// The names that a service's own certificate is ordered for.
fn acme_names(file: &ClusterFile, node: u64, service: TlsService) -> Vec<String> {
    match file.certificate_source(node, service) {
        Some(CertificateSource::Acme(names)) => names,
        _ => Vec::new(),
    }
}

/// The hosts, each with its port if it has one, under which browsers reach this node over HTTPS, as far as
/// `cluster.toml` says. Those of URLs come first.
pub fn web_authorities(file: &ClusterFile, node: u64) -> Vec<String> {
    let urls = [file.nodes[&node].addresses.rdap_url.as_deref(), file.panel_url()];
    let urls = urls.into_iter().flatten().filter(|url| url.starts_with("https://"));
    let names = [TlsService::Rdap, TlsService::Panel].map(|service| acme_names(file, node, service));
    urls.filter_map(authority_of).map(|authority| authority.to_string()).chain(names.concat()).collect()
}

fn authority_of(url: &str) -> Option<Authority> {
    url.to_ascii_lowercase().parse::<hyper::Uri>().ok()?.into_parts().authority
}

/// The names of a node's RDAP service that neither EPP nor the control panel has: a certificate is valid on every port.
fn rdap_only_names(file: &ClusterFile, node: u64) -> Vec<String> {
    let host = |url: Option<&str>| url.and_then(authority_of).map(|authority| authority.host().to_owned());
    let others = file.login_hosts();
    let own = acme_names(file, node, TlsService::Rdap).into_iter();
    let own = own.chain(host(file.nodes[&node].addresses.rdap_url.as_deref()));
    own.filter(|name| !others.contains(name)).collect()
}
