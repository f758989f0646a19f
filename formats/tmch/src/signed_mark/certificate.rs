//! The certificate of a trademark validator, which the Clearinghouse's CA issues directly.

use super::error::SignedMarkError;
use registry::{Timestamp, clearinghouse::Authority, launch::ValidatorCertificate};
use x509_parser::{
    certificate::X509Certificate,
    oid_registry::{OID_PKCS1_SHA256WITHRSA, OID_PKCS1_SHA384WITHRSA, OID_PKCS1_SHA512WITHRSA},
    parse_x509_certificate,
    time::ASN1Time,
};

pub struct Validator {
    pub certificate: ValidatorCertificate,
    pub public_key: Vec<u8>,
}

pub fn verify(der: &[u8], authority: &Authority) -> Result<Validator, SignedMarkError> {
    let ca = parse(&authority.der)?;
    let own = parse(der)?;
    if encode(&own) != der || !is_issued_by(&own, &ca) || !may_sign(&own) {
        return Err(SignedMarkError::Certificate);
    }

    // A chain is valid only while both certificates are.
    let time = |time: ASN1Time| Timestamp(time.timestamp().saturating_mul(1000));
    let certificate = ValidatorCertificate {
        serial: own.raw_serial().iter().copied().skip_while(|byte| *byte == 0).collect(),
        not_before: time(own.validity().not_before).max(time(ca.validity().not_before)),
        not_after: time(own.validity().not_after).min(time(ca.validity().not_after)),
        ca: authority.fingerprint,
    };
    Ok(Validator { certificate, public_key: own.public_key().subject_public_key.data.to_vec() })
}

fn parse(der: &[u8]) -> Result<X509Certificate<'_>, SignedMarkError> {
    match parse_x509_certificate(der) {
        Ok(([], certificate)) => Ok(certificate),
        _ => Err(SignedMarkError::Certificate),
    }
}

/// The one valid encoding around the signed part (RFC 5280 section 4.1.1). The parser also takes others, with wrong tags
/// or parameters, which no signature covers.
fn encode(own: &X509Certificate<'_>) -> Vec<u8> {
    const BIT_STRING: u8 = 0x03;
    const NULL: u8 = 0x05;
    const OID: u8 = 0x06;
    const SEQUENCE: u8 = 0x30;

    let signed = &own.tbs_certificate;
    let mut algorithm = der_value(OID, signed.signature.algorithm.as_bytes());
    if signed.signature.parameters.is_some() {
        algorithm.extend(der_value(NULL, &[]));
    }
    let bits = [&[0][..], &own.signature_value.data[..]].concat();
    let parts = [signed.as_ref().to_vec(), der_value(SEQUENCE, &algorithm), der_value(BIT_STRING, &bits)];
    der_value(SEQUENCE, &parts.concat())
}

/// Writes tag, length and content, for less than 64 KiB.
fn der_value(tag: u8, content: &[u8]) -> Vec<u8> {
    let [.., high, low] = content.len().to_be_bytes();
    let mut value = match content.len() {
        0..0x80 => vec![tag, low],
        0x80..0x100 => vec![tag, 0x81, low],
        _ => vec![tag, 0x82, high, low],
    };
    value.extend_from_slice(content);
    value
}

fn is_issued_by(own: &X509Certificate<'_>, ca: &X509Certificate<'_>) -> bool {
    // The library would accept SHA-1, too.
    let algorithms = [OID_PKCS1_SHA256WITHRSA, OID_PKCS1_SHA384WITHRSA, OID_PKCS1_SHA512WITHRSA];
    algorithms.contains(&own.signature_algorithm.algorithm)
        && own.issuer().as_raw() == ca.subject().as_raw()
        && own.verify_signature(Some(ca.public_key())).is_ok()
}

fn may_sign(own: &X509Certificate<'_>) -> bool {
    !own.is_ca()
        && own.key_usage().is_ok_and(|usage| usage.is_none_or(|usage| usage.value.digital_signature()))
}
