//! Parses and formats the client certificates that operators enter.

use super::DateTime;
use crate::{ApiError, NodeControl, domain::input::decode_hex};
use config::{ClientCertificate, PeerIdentity};
use registry::{Timestamp, registrar::AcceptedCertificate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The beginning of a certificate in PEM.
const PEM: &str = "-----BEGIN";

/// A client certificate that a registrar or a user may log in with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CertificateView {
    /// SHA-256, in hexadecimal digits.
    pub fingerprint: String,
    /// When the certificate ends, unless only its fingerprint is known.
    pub expires: Option<DateTime>,
}

/// Parses a certificate in PEM, or a fingerprint, which says nothing else about the certificate.
pub(crate) fn parse_certificate(text: &str) -> Result<AcceptedCertificate, ApiError> {
    if !text.contains(PEM) {
        return parse_fingerprint(text).map(|fingerprint| AcceptedCertificate { fingerprint, until: None });
    }
    let found = ClientCertificate::find(text.as_bytes());
    found
        .map(|found| pin_certificate(&found))
        .map_err(|e| ApiError::bad_request("certificate", e.to_string()))
}

/// Like [`parse_certificate`], but refuses a certificate with which `user` can't log in to the admin API.
pub(crate) fn parse_user_certificate(
    text: &str,
    user: &str,
    node: &dyn NodeControl,
) -> Result<AcceptedCertificate, ApiError> {
    let Ok(found) = ClientCertificate::find(text.as_bytes()) else { return parse_certificate(text) };
    let cause = match node.identity_of(&found) {
        Some(PeerIdentity::Admin(name)) if name == user => return Ok(pin_certificate(&found)),
        Some(other) => format!("it was issued to {other}"),
        None => "it is not from this cluster's certificate authority, or has expired".to_owned(),
    };
    let remedy = "create one with `namingo-admin user certificate issue NAME`";
    Err(ApiError::bad_request(
        "certificate",
        format!("this user can't log in with the certificate, because {cause}; {remedy}"),
    ))
}

/// What the registry stores of a certificate.
pub fn pin_certificate(certificate: &ClientCertificate) -> AcceptedCertificate {
    let until = Some(Timestamp(certificate.not_after_s.saturating_mul(1000)));
    AcceptedCertificate { fingerprint: net::Fingerprint::of(&certificate.der).0, until }
}

/// The form of a certificate in responses.
pub(crate) fn certificate_view(c: &AcceptedCertificate) -> CertificateView {
    let fingerprint = net::Fingerprint(c.fingerprint).to_string();
    CertificateView { fingerprint, expires: c.until.map(DateTime) }
}

/// Parses a SHA-256 fingerprint as `openssl x509 -fingerprint -sha256` prints it, with or without colons.
pub(crate) fn parse_fingerprint(text: &str) -> Result<[u8; 32], ApiError> {
    let bad = || {
        ApiError::bad_request(
            "fingerprint",
            "a fingerprint is 64 hexadecimal digits, as `openssl x509 -fingerprint -sha256` prints them",
        )
    };
    decode_hex(&text.replace(':', "")).and_then(|bytes| bytes.try_into().ok()).ok_or_else(bad)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_fingerprints_with_and_without_colons() {
        let plain = "00ff".repeat(16);
        let colons =
            plain.as_bytes().chunks(2).map(|pair| std::str::from_utf8(pair).unwrap()).collect::<Vec<_>>();
        assert_eq!(parse_fingerprint(&plain).unwrap()[..2], [0, 255]);
        assert_eq!(
            parse_fingerprint(&colons.join(":")).unwrap(),
            parse_fingerprint(&plain.to_uppercase()).unwrap()
        );
        for bad in ["", "00", &plain[1..], &format!("{plain}00"), &plain.replace('f', "g")] {
            assert!(parse_fingerprint(bad).is_err(), "{bad}");
        }
    }
}
