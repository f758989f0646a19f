//! Proofs and marks. A proof says how a claim was verified; the contact keeps a mark for it as long as the claim's value
//! stays the same.

use super::{Claim, Claims, HolderKind};
use crate::{seal::Sealed, time::Timestamp};
use serde::{Deserialize, Serialize};

/// How somebody verified claims. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Method {
    /// A message arrived: a link, a code or a letter.
    Reach,
    /// A document was seen.
    Document,
    /// An official register was asked.
    Register,
    /// An electronic identity. The means is the name of the scheme.
    Eid,
    /// A payment came from an account in this name.
    Payment,
    /// A database of addresses was asked.
    Data,
}

impl Method {
    pub const ALL: [Method; 6] =
        [Method::Reach, Method::Document, Method::Register, Method::Eid, Method::Payment, Method::Data];

    pub fn word(self) -> &'static str {
        match self {
            Method::Reach => "reach",
            Method::Document => "document",
            Method::Register => "register",
            Method::Eid => "eid",
            Method::Payment => "payment",
            Method::Data => "data",
        }
    }

    pub fn parse(text: &str) -> Option<Method> {
        Method::ALL.into_iter().find(|method| method.word() == text)
    }

    /// What the method can prove with these means; nothing if it does not know them.
    fn proves(self, means: &str, kind: HolderKind) -> Claims {
        let both = Claims::only(Claim::Name).and(Claims::only(Claim::Address));
        match (self, means) {
            (Method::Reach, "link") => Claims::only(Claim::Email),
            (Method::Reach, "code") => Claims::only(Claim::Phone),
            (Method::Reach, "letter") => Claims::only(Claim::Address),
            (
                Method::Document,
                "id_card"
                | "population_register"
                | "residence_permit"
                | "utility_bill"
                | "bank_statement"
                | "tax_statement",
            ) => both,
            (Method::Document, "passport" | "driving_licence") => Claims::only(Claim::Name),
            (Method::Register, "company_register" | "company_statement") if kind == HolderKind::Legal => both,
            (Method::Register, "company_register" | "company_statement") => Claims::only(Claim::Address),
            (Method::Eid, scheme) if !scheme.is_empty() => both,
            (Method::Payment, "bank_account") => Claims::only(Claim::Name),
            (Method::Data, "address_database") => Claims::only(Claim::Address),
            _ => Claims::NONE,
        }
    }
}

/// The longest name of means, in octets.
const MEANS_MAX: usize = 64;

/// What a registrar, the registry or its service says about claims that it verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    pub claims: Claims,
    pub method: Method,
    /// What it was verified with, such as `passport`.
    pub means: Box<str>,
    pub at: Timestamp,
    /// The verifier's own reference, sealed by [`crate::contact::seal_reference`].
    pub reference: Option<Sealed>,
}

impl Proof {
    /// Whether the method proves all claims, and did so before now.
    pub(crate) fn fits(&self, kind: HolderKind, now: Timestamp) -> bool {
        let proved = self.method.proves(&self.means, kind);
        let is_whole = !self.claims.is_empty() && self.claims.without(proved).is_empty();
        is_whole && self.means.len() <= MEANS_MAX && self.at <= now
    }
}

/// Who verified a claim. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verifier {
    Registrar(u64),
    /// The registry, by its own links or by its people.
    Registry,
    /// The service that verifies for the registry.
    Service,
}

/// A verified claim of a contact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub since: Timestamp,
    /// When the registry got the proof. `since` is only the verifier's word.
    pub received: Timestamp,
    pub method: Method,
    pub means: Box<str>,
    pub by: Verifier,
    /// The verifier's own reference.
    pub reference: Option<Sealed>,
}
