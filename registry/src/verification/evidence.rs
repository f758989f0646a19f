//! Evidence says how a claim was verified. The contact keeps the claim as verified as long as its value stays the same.

use super::{Claim, Claims, RegistrantKind};
use crate::{RegistrarId, crypto::seal::Sealed, types::time::Timestamp};
use serde::{Deserialize, Serialize};
use words::words;

words! {
    /// How somebody verified claims. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum VerificationMethod {
        /// A message arrived: a link, a code or a letter.
        Reach = "reach",
        /// A document was seen.
        Document = "document",
        /// An official register was asked.
        Register = "register",
        /// An electronic identity. The means is the name of the scheme.
        Eid = "eid",
        /// A payment came from an account in this name.
        Payment = "payment",
        /// A database of addresses was asked.
        Data = "data",
    }
}

impl VerificationMethod {
    /// What the method can prove with these means; nothing if it does not know them.
    fn proves(self, means: &str, kind: RegistrantKind) -> Claims {
        let both = Claims::only(Claim::Name).union(Claims::only(Claim::Address));
        match (self, means) {
            (VerificationMethod::Reach, "link") => Claims::only(Claim::Email),
            (VerificationMethod::Reach, "code") => Claims::only(Claim::Phone),
            (VerificationMethod::Reach, "letter") => Claims::only(Claim::Address),
            (
                VerificationMethod::Document,
                "id_card"
                | "population_register"
                | "residence_permit"
                | "utility_bill"
                | "bank_statement"
                | "tax_statement",
            ) => both,
            (VerificationMethod::Document, "passport" | "driving_licence") => Claims::only(Claim::Name),
            (VerificationMethod::Register, "company_register" | "company_statement")
                if kind == RegistrantKind::Legal =>
            {
                both
            }
            (VerificationMethod::Register, "company_register" | "company_statement") => {
                Claims::only(Claim::Address)
            }
            (VerificationMethod::Eid, scheme) if !scheme.is_empty() => both,
            (VerificationMethod::Payment, "bank_account") => Claims::only(Claim::Name),
            (VerificationMethod::Data, "address_database") => Claims::only(Claim::Address),
            _ => Claims::NONE,
        }
    }
}

/// The longest name of means, in bytes.
const MEANS_MAX: usize = 64;

/// What a registrar, the registry or its provider says about claims that it verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    pub claims: Claims,
    pub method: VerificationMethod,
    /// What it was verified with, such as `passport`.
    pub means: Box<str>,
    pub at: Timestamp,
    /// The verifier's own reference, sealed by [`crate::contact::seal_reference`].
    pub reference: Option<Sealed>,
}

impl Evidence {
    /// Whether the method proves all claims, and did so before now.
    pub(crate) fn is_valid(&self, kind: RegistrantKind, now: Timestamp) -> bool {
        let proved = self.method.proves(&self.means, kind);
        let is_whole = !self.claims.is_empty() && self.claims.without(proved).is_empty();
        is_whole && self.means.len() <= MEANS_MAX && self.at <= now
    }
}

/// Who verified a claim. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verifier {
    Registrar(RegistrarId),
    /// The registry, by its own links or by its staff.
    Registry,
    /// The registry's verification provider.
    Provider,
}

/// A verified claim of a contact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifiedClaim {
    pub since: Timestamp,
    /// When the registry got the evidence. `since` is only what the verifier states.
    pub received: Timestamp,
    pub method: VerificationMethod,
    pub means: Box<str>,
    pub by: Verifier,
    /// The verifier's own reference.
    pub reference: Option<Sealed>,
}
