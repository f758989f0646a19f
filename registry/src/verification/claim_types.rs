//! The details that a registrant can be asked to prove, and the kinds of registrant.

use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};
use storage::{Key, StorageError};
use words::words;

words! {
    /// A detail that a registrant states about itself. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum Claim {
        /// Of a legal person, its organization.
        Name = "name",
        Address = "address",
        Email = "email",
        Phone = "phone",
    }
    impl FromStr: ParseClaimError = |text| ParseClaimError(text.to_owned());
}

impl Claim {
    const fn bit(self) -> u8 {
        1 << self as u8
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a claim; use name, address, email or phone")]
pub struct ParseClaimError(String);

/// Some of the four claims.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Claims(u8);

impl Key for Claims {
    fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
    }

    fn decode(bytes: &mut &[u8]) -> Result<Claims, StorageError> {
        u8::decode(bytes).map(Claims)
    }
}

impl Claims {
    pub const NONE: Claims = Claims(0);
    pub const ALL: Claims = Claims(0b1111);

    pub const fn only(claim: Claim) -> Claims {
        Claims(claim.bit())
    }

    pub(crate) const fn bits(self) -> u8 {
        self.0
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub const fn has(self, claim: Claim) -> bool {
        self.0 & claim.bit() != 0
    }

    #[must_use]
    pub const fn union(self, others: Claims) -> Claims {
        Claims(self.0 | others.0)
    }

    #[must_use]
    pub const fn without(self, others: Claims) -> Claims {
        Claims(self.0 & !others.0)
    }

    /// Those that are in both.
    #[must_use]
    pub const fn intersection(self, others: Claims) -> Claims {
        Claims(self.0 & others.0)
    }

    pub fn iter(self) -> impl Iterator<Item = Claim> {
        Claim::ALL.into_iter().filter(move |claim| self.has(*claim))
    }
}

impl FromIterator<Claim> for Claims {
    fn from_iter<I: IntoIterator<Item = Claim>>(claims: I) -> Claims {
        claims.into_iter().fold(Claims::NONE, |all, claim| all.union(Claims::only(claim)))
    }
}

impl From<&BTreeSet<Claim>> for Claims {
    fn from(claims: &BTreeSet<Claim>) -> Claims {
        claims.iter().copied().collect()
    }
}

/// The words, separated by commas.
impl fmt::Display for Claims {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words: Vec<_> = self.iter().map(Claim::as_str).collect();
        f.write_str(&words.join(", "))
    }
}

words! {
    /// What kind of registrant a contact is, as its registrar says. The order is replicated: append only.
    #[derive(Default, Serialize, Deserialize)]
    pub enum RegistrantKind {
        #[default]
        Unstated = "unstated",
        Natural = "natural",
        Legal = "legal",
        /// A sole proprietorship.
        Sole = "sole",
    }
    impl FromStr: ParseRegistrantKindError = |text| ParseRegistrantKindError(text.to_owned());
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a kind of registrant; use natural, legal, sole or unstated")]
pub struct ParseRegistrantKindError(String);
