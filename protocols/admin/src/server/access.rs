//! Parses and formats the certificates and networks that operators enter.

use super::domain::octets;
use crate::wire::{Failure, Instant, RegistrarCertificate, RegistrarUpdate};
use cluster::ClientCertificate;
use ipnet::IpNet;
use registry::{
    Timestamp,
    registrar::{AccessChange, Certificate},
};
use std::net::IpAddr;

/// The beginning of a certificate in PEM.
const PEM: &str = "-----BEGIN";

pub(super) fn change(update: &RegistrarUpdate) -> Result<AccessChange, Failure> {
    let replaces = update.certificate.is_some();
    let edits = update.add_certificate.is_some() || update.withdraw_certificate.is_some();
    if replaces && (edits || update.no_certificate) {
        let why = "certificate replaces all certificates: send it without add_certificate, withdraw_certificate \
                   and no_certificate";
        return Err(Failure::bad_request("certificate", why));
    }
    let replacement = update.certificate.as_deref().filter(|text| !text.is_empty());
    Ok(AccessChange {
        add_certificate: replacement.or(update.add_certificate.as_deref()).map(certificate).transpose()?,
        withdraw_certificate: update.withdraw_certificate.as_deref().map(fingerprint).transpose()?,
        no_certificate: replaces || update.no_certificate,
        allow_from: networks(&update.allow_from)?,
        disallow_from: networks(&update.disallow_from)?,
        allow_from_anywhere: update.allow_from_anywhere,
    })
}

/// Parses a certificate in PEM, or a fingerprint, which says nothing else about the certificate.
pub(super) fn certificate(text: &str) -> Result<Certificate, Failure> {
    if !text.contains(PEM) {
        return fingerprint(text).map(|fingerprint| Certificate { fingerprint, until: None });
    }
    let found = ClientCertificate::find(text.as_bytes());
    found.map(|found| pinned(&found)).map_err(|e| Failure::bad_request("certificate", e.to_string()))
}

/// What the registry stores of a certificate.
pub fn pinned(certificate: &ClientCertificate) -> Certificate {
    let until = Some(Timestamp(certificate.not_after_s.saturating_mul(1000)));
    Certificate { fingerprint: net::Fingerprint::of(&certificate.der).0, until }
}

/// The form of a certificate in answers.
pub(super) fn to_view(c: &Certificate) -> RegistrarCertificate {
    let fingerprint = net::Fingerprint(c.fingerprint).to_string();
    RegistrarCertificate { fingerprint, expires: c.until.map(Instant) }
}

/// Parses a SHA-256 fingerprint as `openssl x509 -fingerprint -sha256` prints it, with or without colons.
pub(super) fn fingerprint(text: &str) -> Result<[u8; 32], Failure> {
    let bad = || {
        Failure::bad_request(
            "fingerprint",
            "a fingerprint is 64 hexadecimal digits, as `openssl x509 -fingerprint -sha256` prints them",
        )
    };
    octets(&text.replace(':', "")).and_then(|octets| octets.try_into().ok()).ok_or_else(bad)
}

/// Parses networks such as `192.0.2.0/24`, or single addresses.
pub(super) fn networks(texts: &[String]) -> Result<Vec<IpNet>, Failure> {
    let bad = |text: &String| {
        let why =
            format!("{text:?} is neither an address nor a network such as 192.0.2.0/24 or 2001:db8::/48");
        Failure::bad_request("network", why)
    };
    let read = |text: &String| {
        let address = || text.parse::<IpAddr>().map(IpNet::from);
        text.parse::<IpNet>().or_else(|_| address()).map_err(|_| bad(text))
    };
    texts.iter().map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fingerprints_come_with_and_without_colons() {
        let plain = "00ff".repeat(16);
        let colons =
            plain.as_bytes().chunks(2).map(|pair| std::str::from_utf8(pair).unwrap()).collect::<Vec<_>>();
        assert_eq!(fingerprint(&plain).unwrap()[..2], [0, 255]);
        assert_eq!(fingerprint(&colons.join(":")).unwrap(), fingerprint(&plain.to_uppercase()).unwrap());
        for bad in ["", "00", &plain[1..], &format!("{plain}00"), &plain.replace('f', "g")] {
            assert!(fingerprint(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn an_address_is_a_network_of_one() {
        let read = |text: &str| networks(&[text.to_owned()]).map(|all| all[0].to_string());
        assert_eq!(read("192.0.2.1").unwrap(), "192.0.2.1/32");
        assert_eq!(read("2001:db8::/48").unwrap(), "2001:db8::/48");
        for bad in ["", "192.0.2", "192.0.2.0/33", "alpha.example", "192.0.2.0/24 "] {
            assert!(read(bad).is_err(), "{bad}");
        }
    }
}
