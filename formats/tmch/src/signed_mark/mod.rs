//! Signed marks (RFC 7848): the checks of RFC 9361 section 5.2.2 that need neither the time nor a revocation list.
//!
//! XML signatures are a general language, in which a valid signature can cover something else than the reader looks at.
//! So only the profile of the Clearinghouse is accepted: each element has one possible place, no reference is ever
//! followed, and the facts come from the element whose digest was checked.

mod canonical_xml;
mod certificate;
mod document;
mod error;
mod signature;

pub use error::SignedMarkError;

use document::{MARK, SMD, XMLDSIG};
use registry::{Timestamp, clearinghouse::Authority, launch::ValidatorCertificate};
use roxmltree::Node;

/// What a validator has signed. The registry's rule still checks the times, the revocation lists and the label.
#[derive(Clone, PartialEq, Eq)]
pub struct VerifiedMark {
    pub id: String,
    /// A-labels in lower case.
    pub labels: Vec<String>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    pub certificate: ValidatorCertificate,
    /// The element `mark:mark` with its namespace declarations. It contains personal data.
    pub mark_xml: String,
}

/// Verifies the chain and the signature of a mark. `encoded` is Base64, or a whole SMD file (RFC 9361 section 6.4).
///
/// # Errors
/// The mark is malformed or of another profile, was changed, or its validator has no certificate from `authority`.
pub fn verify(encoded: &str, authority: &Authority) -> Result<VerifiedMark, SignedMarkError> {
    let xml = document::decode(encoded)?;
    let document = document::parse(&xml)?;
    let root = document.root_element();
    if !root.has_tag_name((SMD, "signedMark")) {
        return Err(SignedMarkError::Misplaced("signedMark"));
    }
    let [id, _, not_before, not_after, mark, signature] = document::children(
        root,
        [
            (SMD, "id"),
            (SMD, "issuerInfo"),
            (SMD, "notBefore"),
            (SMD, "notAfter"),
            (MARK, "mark"),
            (XMLDSIG, "Signature"),
        ],
    )?;

    let signature = signature::read(root, signature)?;
    let validator = certificate::verify(&signature.certificate, authority)?;
    signature.verify(&validator.public_key)?;

    let labels = mark.descendants().filter(|node| node.has_tag_name((MARK, "label")));
    let labels = labels.map(|label| document::text(label).map(str::to_ascii_lowercase));
    Ok(VerifiedMark {
        id: document::text(id)?.to_owned(),
        labels: labels.collect::<Result<_, _>>()?,
        not_before: time(not_before)?,
        not_after: time(not_after)?,
        certificate: validator.certificate,
        mark_xml: canonical_xml::of(mark, None),
    })
}

fn time(element: Node<'_, '_>) -> Result<Timestamp, SignedMarkError> {
    Timestamp::parse(document::text(element)?).ok_or(SignedMarkError::Time)
}
