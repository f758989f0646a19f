//! The details that a holder can be asked to prove, and the kinds of holder.

use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt, str::FromStr};

/// Something that a holder says of itself. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Claim {
    /// Of a legal person, its organization.
    Name,
    Address,
    Email,
    Phone,
}

impl Claim {
    pub const ALL: [Claim; 4] = [Claim::Name, Claim::Address, Claim::Email, Claim::Phone];

    pub fn word(self) -> &'static str {
        match self {
            Claim::Name => "name",
            Claim::Address => "address",
            Claim::Email => "email",
            Claim::Phone => "phone",
        }
    }

    const fn bit(self) -> u8 {
        1 << self as u8
    }
}

impl fmt::Display for Claim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl FromStr for Claim {
    type Err = String;

    fn from_str(text: &str) -> Result<Claim, String> {
        let found = Claim::ALL.into_iter().find(|claim| claim.word() == text);
        found.ok_or_else(|| format!("{text:?} is no claim; there are name, address, email and phone"))
    }
}

/// Some of the four claims.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claims(u8);

impl Claims {
    pub const NONE: Claims = Claims(0);
    pub const ALL: Claims = Claims(0b1111);

    pub const fn only(claim: Claim) -> Claims {
        Claims(claim.bit())
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub const fn has(self, claim: Claim) -> bool {
        self.0 & claim.bit() != 0
    }

    #[must_use]
    pub const fn and(self, others: Claims) -> Claims {
        Claims(self.0 | others.0)
    }

    #[must_use]
    pub const fn without(self, others: Claims) -> Claims {
        Claims(self.0 & !others.0)
    }

    /// Those that are in both.
    #[must_use]
    pub const fn common(self, others: Claims) -> Claims {
        Claims(self.0 & others.0)
    }

    pub fn iter(self) -> impl Iterator<Item = Claim> {
        Claim::ALL.into_iter().filter(move |claim| self.has(*claim))
    }
}

impl FromIterator<Claim> for Claims {
    fn from_iter<I: IntoIterator<Item = Claim>>(claims: I) -> Claims {
        claims.into_iter().fold(Claims::NONE, |all, claim| all.and(Claims::only(claim)))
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
        let words: Vec<_> = self.iter().map(Claim::word).collect();
        f.write_str(&words.join(", "))
    }
}

/// What kind of holder a contact is, as its registrar says. The order is replicated: append only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum HolderKind {
    #[default]
    Unstated,
    Natural,
    Legal,
    /// A person's own business.
    Sole,
}

impl HolderKind {
    pub const ALL: [HolderKind; 4] =
        [HolderKind::Unstated, HolderKind::Natural, HolderKind::Legal, HolderKind::Sole];

    pub fn word(self) -> &'static str {
        match self {
            HolderKind::Unstated => "unstated",
            HolderKind::Natural => "natural",
            HolderKind::Legal => "legal",
            HolderKind::Sole => "sole",
        }
    }
}

impl fmt::Display for HolderKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl FromStr for HolderKind {
    type Err = String;

    fn from_str(text: &str) -> Result<HolderKind, String> {
        let found = HolderKind::ALL.into_iter().find(|kind| kind.word() == text);
        found.ok_or_else(|| {
            format!("{text:?} is no kind of holder; there are natural, legal, sole and unstated")
        })
    }
}
