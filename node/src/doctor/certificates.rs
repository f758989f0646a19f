//! Connects to this node's own services as a client that trusts the system's authorities.

use super::{ONLY_LOOPBACK, Observer, PROBE_TIMEOUT, host_of};
use crate::trusted_authorities;
use config::{CertificateSource, NodeAddress, ServerChain, TlsService, expiry_of};
use futures_util::future::join_all;
use operations::{
    doctor::{FindingText, Probe, TextValue},
    text,
};
use registry::Timestamp;
use rustls::{CertificateError, pki_types::ServerName};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    net::SocketAddr,
    sync::Arc,
};
use tokio::{io::AsyncWriteExt, net::TcpStream, time::timeout};
use tokio_rustls::TlsConnector;

/// A certificate should be replaced this many days before it expires. One from ACME may live only six days.
const RENEW_DAYS: i64 = 7;
const ACME_RENEW_DAYS: i64 = 1;

#[derive(Default)]
pub(super) struct CertificateProbes {
    pub by_service: BTreeMap<String, Probe<Option<Timestamp>>>,
    /// The services that have failed for lack of a trusted authority.
    pub untrusted: BTreeSet<String>,
}

impl Observer {
    pub(super) async fn certificates(&self) -> CertificateProbes {
        let section = &self.file.nodes[&self.jobs.cluster.id()];
        let listeners = [
            (TlsService::Epp, section.addresses.epp),
            (TlsService::Panel, section.addresses.panel),
            (TlsService::Rdap, section.https.rdap_https.first().copied()),
        ];

        let mut probes = Vec::new();
        for (service, at) in listeners {
            let Some(at) = at else { continue };
            probes.push(async move { (service.to_string(), Box::pin(self.certificate(service, at)).await) });
        }

        let mut found = CertificateProbes::default();
        for (service, result) in join_all(probes).await {
            if result == Err(text!("no-trusted-authority-issued")) {
                found.untrusted.insert(service.clone());
            }
            found.by_service.insert(service, result.unwrap_or_else(|reason| Probe::Failed(reason.english())));
        }
        found
    }

    pub(super) fn acme_services(&self) -> BTreeSet<String> {
        let is_ordered =
            |service: &TlsService| matches!(self.source(*service), Some(CertificateSource::Acme(_)));
        TlsService::ALL.into_iter().filter(is_ordered).map(|service| service.to_string()).collect()
    }

    /// Why this node must not have its certificate, if it is an edge.
    pub(super) async fn edge_certificate_problem(&self) -> Option<String> {
        let id = self.jobs.cluster.id();
        let path = match self.source(TlsService::Rdap)? {
            CertificateSource::Files(chain, _) => chain,
            CertificateSource::Acme(_) => self.file.path.clone(),
        };
        let file = self.file.clone();
        let validated = path_permits::read(&path, move |_| file.validate_edge_certificate(&file.nodes[&id]));
        Some(Box::pin(validated).await.ok()?.err()?.to_string())
    }

    /// A service without a certificate of its own shows that of EPP.
    fn source(&self, service: TlsService) -> Option<CertificateSource> {
        let source = |service| self.file.certificate_source(self.jobs.cluster.id(), service);
        source(service).or_else(|| source(TlsService::Epp))
    }

    /// The error says why a client rejects the certificate.
    async fn certificate(
        &self,
        service: TlsService,
        listener: SocketAddr,
    ) -> Result<Probe<Option<Timestamp>>, FindingText> {
        let at = config::local_address(listener);
        if !self.may_contact(&at.ip().to_string()) {
            return Ok(Probe::Unknown(ONLY_LOOPBACK.into()));
        }

        let source = self.source(service);
        let days =
            if matches!(source, Some(CertificateSource::Acme(_))) { ACME_RENEW_DAYS } else { RENEW_DAYS };
        let name = match self.public_name(service) {
            Some(name) => name,
            None => first_name(source).await.unwrap_or_else(|| at.ip().to_string()),
        };

        // Certificates don't follow the registry's test clock.
        let soon_s = dns::checks::now_s().cast_signed() + days * 86_400;
        match timeout(PROBE_TIMEOUT, handshake(at, &name)).await {
            Ok(Ok(expiry_s)) => {
                Ok(Probe::Passed(expiry_s.filter(|at| *at < soon_s).map(|at| Timestamp(at * 1000))))
            }
            Ok(Err(error)) => match rejection(&error, &name) {
                Some(reason) => Err(reason),
                None => Ok(Probe::Unknown(format!("{at}: {}", error.kind()))),
            },
            Err(_) => Ok(Probe::Unknown(format!("{at} does not respond"))),
        }
    }

    /// The host that clients are told to use.
    fn public_name(&self, service: TlsService) -> Option<String> {
        match service {
            TlsService::Epp => self.file.epp_public_address.as_ref().map(|address| match address {
                NodeAddress::Name(host, _) => host.clone(),
                NodeAddress::Ip(at) => at.ip().to_string(),
            }),
            TlsService::Panel => host_of(self.file.panel_url()?),
            TlsService::Rdap => {
                host_of(self.file.nodes[&self.jobs.cluster.id()].addresses.rdap_url.as_ref()?)
            }
        }
    }
}

async fn first_name(source: Option<CertificateSource>) -> Option<String> {
    let names = match source? {
        CertificateSource::Acme(names) => names,
        CertificateSource::Files(chain, _) => {
            let pem = path_permits::read(&chain, |chain| fs::read(chain)).await.ok()?.ok()?;
            ServerChain::parse(&pem)?.names
        }
    };
    names.into_iter().next()
}

/// Returns when the server's certificate expires, as Unix time.
async fn handshake(at: SocketAddr, name: &str) -> io::Result<Option<i64>> {
    let config = trusted_authorities::client_config(None).await?;
    let name = ServerName::try_from(name.to_owned()).map_err(io::Error::other)?;
    let tcp = TcpStream::connect(at).await?;
    net::note_own_probe(tcp.local_addr()?);
    let mut stream = TlsConnector::from(Arc::new(config)).connect(name, tcp).await?;
    let expiry_s = stream.get_ref().1.peer_certificates().and_then(|chain| expiry_of(chain.first()?));
    stream.shutdown().await.ok();
    Ok(expiry_s)
}

/// Why a client rejects the certificate. The texts of rustls have the present time, so they would change with each run.
pub(super) fn rejection(error: &io::Error, name: &str) -> Option<FindingText> {
    let cause = error.get_ref()?;
    if let Some(inner) = cause.downcast_ref::<io::Error>() {
        return rejection(inner, name);
    }

    let problem = match cause.downcast_ref::<rustls::Error>()? {
        rustls::Error::InvalidCertificate(problem) => problem,
        other => return Some(other.to_text()),
    };
    Some(match problem {
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => {
            "the certificate has expired".to_text()
        }
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
            "the certificate is not valid yet".to_text()
        }
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            format!("the certificate is not valid for {name}").to_text()
        }
        _ => text!("no-trusted-authority-issued"),
    })
}
