//! The certificate of the Clearinghouse's CA, and its list of revoked validator certificates. Both may be PEM or DER.

use registry::{
    Timestamp,
    clearinghouse::{Authority, ListContent, ListEntry, TmchList, serial_key},
};
use ring::digest::{SHA256, digest};
use x509_parser::{parse_x509_certificate, parse_x509_crl, pem::parse_x509_pem, time::ASN1Time};

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CrlError {
    #[error("this is not one X.509 certificate in PEM or DER")]
    NoCertificate,
    #[error("this certificate is not a CA's; use the Clearinghouse's, not a validator's")]
    NoAuthority,
    #[error("this is not one X.509 CRL in PEM or DER")]
    NoCrl,
    #[error("the CRL was not signed by the trusted CA")]
    OtherIssuer,
    #[error("the CRL has a critical extension, so it may be partial; use the CA's full CRL")]
    Partial,
}

/// `None` if a file has several blocks: any choice could be the wrong one.
fn der_of(bytes: &[u8]) -> Option<Vec<u8>> {
    match parse_x509_pem(bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes)) {
        Ok((rest, pem)) => parse_x509_pem(rest).is_err().then_some(pem.contents),
        Err(_) => Some(bytes.to_vec()),
    }
}

fn timestamp(time: ASN1Time) -> Timestamp {
    Timestamp(time.timestamp().saturating_mul(1000))
}

/// # Errors
/// It is not the certificate of one CA.
pub fn parse_authority(pem_or_der: &[u8]) -> Result<Authority, CrlError> {
    let der = der_of(pem_or_der).ok_or(CrlError::NoCertificate)?;
    let Ok(([], certificate)) = parse_x509_certificate(&der) else { return Err(CrlError::NoCertificate) };
    if !certificate.is_ca() {
        return Err(CrlError::NoAuthority);
    }
    let mut fingerprint = [0; 32];
    fingerprint.copy_from_slice(digest(&SHA256, &der).as_ref());
    Ok(Authority { der: der.clone(), fingerprint })
}

/// The CA's distinguished name, which tells ICANN's pilot CA from the real one.
pub fn subject(authority: &Authority) -> String {
    parse_x509_certificate(&authority.der).map(|(_, it)| it.subject().to_string()).unwrap_or_default()
}

/// Reads a CRL and verifies its signature.
///
/// # Errors
/// It is not a full CRL of this CA.
pub fn parse_crl(pem_or_der: &[u8], authority: &Authority) -> Result<ListContent, CrlError> {
    let (_, issuer) = parse_x509_certificate(&authority.der).map_err(|_| CrlError::NoCertificate)?;
    let der = der_of(pem_or_der).ok_or(CrlError::NoCrl)?;
    let Ok(([], crl)) = parse_x509_crl(&der) else { return Err(CrlError::NoCrl) };
    crl.verify_signature(issuer.public_key()).map_err(|_| CrlError::OtherIssuer)?;
    // Delta and partitioned CRLs are marked in this way (RFC 5280 sections 5.2.4 and 5.2.5).
    if crl.extensions().iter().any(|extension| extension.critical) {
        return Err(CrlError::Partial);
    }

    let entries = crl.iter_revoked_certificates().map(|revoked| {
        let entry = ListEntry { lookup_key: String::new(), inserted: timestamp(revoked.revocation_date) };
        (serial_key(revoked.raw_serial()), entry)
    });
    Ok(ListContent {
        list: TmchList::Crl,
        created: timestamp(crl.last_update()),
        next_update: crl.next_update().map(timestamp),
        entries: entries.collect(),
    })
}
