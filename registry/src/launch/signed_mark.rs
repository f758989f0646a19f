//! The checks of a signed mark that depend on the state (RFC 9361 section 5.2.2).

use crate::{DomainName, Refusal, RuleError, Timestamp, clearinghouse, crypto::document::Document};
use serde::{Deserialize, Serialize};
use storage::Read;

/// The facts of a signed mark whose chain and signature the accepting node has verified. No client can supply them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedMark {
    pub id: String,
    /// A-labels.
    pub labels: Vec<String>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    pub certificate: ValidatorCertificate,
    /// The `mark:mark` element as a `String`. It holds personal data.
    pub document: Document,
}

/// The certificate that signed a mark.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ValidatorCertificate {
    /// Big-endian.
    pub serial: Vec<u8>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    /// The SHA-256 of the certificate of the CA that issued it.
    pub ca: [u8; 32],
}

/// Why a signed mark gives no right to a name. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum MarkError {
    #[error("its validator's certificate is not from the trusted CA")]
    UntrustedCa,
    #[error("its validator's certificate is not valid before {0}")]
    CertificateNotYetValid(Timestamp),
    #[error("its validator's certificate expired on {0}")]
    CertificateExpired(Timestamp),
    #[error("its validator's certificate is revoked")]
    CertificateRevoked,
    #[error("the mark is not valid before {0}")]
    NotYetValid(Timestamp),
    #[error("the mark expired on {0}")]
    Expired(Timestamp),
    #[error("the mark is revoked")]
    Revoked,
    #[error("none of its labels matches the name")]
    LabelMismatch,
}

impl SignedMark {
    pub(super) fn ensure_valid(
        &self,
        db: &impl Read,
        name: &DomainName,
        at: Timestamp,
    ) -> Result<(), RuleError> {
        let ValidatorCertificate { serial, not_before, not_after, ca } = &self.certificate;
        // The CA may have been replaced since the node verified the chain.
        let is_trusted = clearinghouse::authority(db)?.is_some_and(|authority| authority.fingerprint == *ca);
        let has_label = self.labels.iter().any(|label| label.eq_ignore_ascii_case(name.label()));

        let checks = [
            (!is_trusted, MarkError::UntrustedCa),
            (at < *not_before, MarkError::CertificateNotYetValid(*not_before)),
            (at > *not_after, MarkError::CertificateExpired(*not_after)),
            (clearinghouse::is_certificate_revoked(db, serial)?, MarkError::CertificateRevoked),
            (at < self.not_before, MarkError::NotYetValid(self.not_before)),
            (at > self.not_after, MarkError::Expired(self.not_after)),
            (clearinghouse::is_smd_revoked(db, &self.id)?, MarkError::Revoked),
            (!has_label, MarkError::LabelMismatch),
        ];
        match checks.into_iter().find(|(has_failed, _)| *has_failed) {
            Some((_, fault)) => Err(Refusal::MarkInvalid { name: name.to_string(), fault }.into()),
            None => Ok(()),
        }
    }
}
