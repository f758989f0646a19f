//! Reads from a certificate which node or administrator it belongs to. The identity is a DNS name that only the
//! cluster's authority can have issued (RFC 5280, 4.2.1.6).
//!
//! `node-3.<cluster id>.namingo` is node 3. `operator.admin.<cluster id>.namingo` is the administrator "operator". The
//! TLS handshake checks whether the certificate is genuine; this module does not.

use rustls::pki_types::CertificateDer;
use std::fmt;
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

/// The last label of the names. It does not exist in the DNS.
const ROOT: &str = "namingo";
/// Hexadecimal digits of a cluster ID (128 bits).
pub const CLUSTER_ID_DIGITS: usize = 32;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PeerIdentity {
    Node(u64),
    /// An administrator, by the name in the certificate.
    Admin(String),
}

impl fmt::Display for PeerIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PeerIdentity::Node(id) => write!(f, "node {id}"),
            PeerIdentity::Admin(name) => write!(f, "administrator {name}"),
        }
    }
}

/// An identity and the cluster it belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateSubject {
    pub cluster_id: String,
    pub identity: PeerIdentity,
}

/// When a certificate expires, in seconds of Unix time. `None` if it can't be read.
pub fn expiry_of(certificate: &CertificateDer<'_>) -> Option<i64> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    Some(certificate.validity().not_after.timestamp())
}

impl CertificateSubject {
    /// The DNS name of the subject.
    pub fn dns_name(&self) -> String {
        match &self.identity {
            PeerIdentity::Node(id) => format!("node-{id}.{}.{ROOT}", self.cluster_id),
            PeerIdentity::Admin(name) => format!("{name}.admin.{}.{ROOT}", self.cluster_id),
        }
    }

    fn from_dns_name(name: &str) -> Option<CertificateSubject> {
        let (rest, cluster_id) = name.strip_suffix(ROOT)?.strip_suffix('.')?.rsplit_once('.')?;
        if !is_cluster_id(cluster_id) {
            return None;
        }
        let identity = match rest.strip_suffix(".admin") {
            Some(admin) => PeerIdentity::Admin(admin.to_owned()),
            None => PeerIdentity::Node(rest.strip_prefix("node-")?.parse().ok()?),
        };
        let subject = CertificateSubject { cluster_id: cluster_id.to_owned(), identity };
        // Each subject has only one valid spelling. `node-01` and an administrator `a.b` are refused.
        let well_formed = match &subject.identity {
            PeerIdentity::Node(id) => *id > 0,
            PeerIdentity::Admin(name) => is_admin_name(name),
        };
        (well_formed && subject.dns_name() == name).then_some(subject)
    }

    /// Returns the subject of a certificate, or `None` if it has none or more than one.
    pub fn from_certificate(certificate: &CertificateDer<'_>) -> Option<CertificateSubject> {
        let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
        let names = certificate.subject_alternative_name().ok()??;
        let mut subjects = names.value.general_names.iter().filter_map(|name| match name {
            GeneralName::DNSName(name) => CertificateSubject::from_dns_name(name),
            _ => None,
        });
        let subject = subjects.next()?;
        subjects.next().is_none().then_some(subject)
    }
}

/// Whether a text has the form of a cluster's ID.
pub fn is_cluster_id(s: &str) -> bool {
    s.len() == CLUSTER_ID_DIGITS && s.bytes().all(|b| b.is_ascii_digit() || (b'a'..=b'f').contains(&b))
}

/// One DNS label of letters, digits and inner hyphens.
pub(crate) fn is_admin_name(s: &str) -> bool {
    let inner = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    (1..=63).contains(&s.len()) && s.bytes().all(inner) && !s.starts_with('-') && !s.ends_with('-')
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = "00112233445566778899aabbccddeeff";

    #[test]
    fn names_round_trip() {
        for identity in
            [PeerIdentity::Node(1), PeerIdentity::Node(u64::MAX), PeerIdentity::Admin("operator".into())]
        {
            let subject = CertificateSubject { cluster_id: ID.into(), identity };
            assert_eq!(CertificateSubject::from_dns_name(&subject.dns_name()), Some(subject));
        }
    }

    #[test]
    fn other_names_have_no_identity() {
        for name in [
            format!("node-0.{ID}.namingo"),
            format!("node-01.{ID}.namingo"),
            format!("node-1.{ID}.namingo."),
            format!("x.node-1.{ID}.namingo"),
            format!("node-1.{}.namingo", &ID[1..]),
            format!("node-1.{}.namingo", ID.to_uppercase()),
            format!("a.b.admin.{ID}.namingo"),
            format!(".admin.{ID}.namingo"),
            format!("{ID}.namingo"),
            "localhost".into(),
            "namingo".into(),
            String::new(),
        ] {
            assert_eq!(CertificateSubject::from_dns_name(&name), None, "{name}");
        }
    }
}
