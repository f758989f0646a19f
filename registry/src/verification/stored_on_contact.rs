//! What a contact's row says about its verification. It has no personal data, so every node may have it.

use super::{Claim, Claims, RegistrantKind, VerifiedClaim};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The verification of a contact as a registrant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrantVerification {
    pub kind: RegistrantKind,
    /// In the order of [`Claim::ALL`].
    claims: [Option<VerifiedClaim>; 4],
    /// When a name of this registrant was last deleted because it did not answer.
    pub lapsed: Option<Timestamp>,
    pub serials: EmailSerials,
}

/// Numbers that tie emails and links to an e-mail address of a contact. Unlike hashes, they stay the same when the
/// contact is resealed, and differ when an earlier address returns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EmailSerials {
    last: u32,
    /// Of the current address.
    pub address: u32,
    /// Of the links that can confirm it. It also changes when the address loses its verification.
    pub link: u32,
}

impl EmailSerials {
    /// A number that the contact has not used yet.
    pub(crate) fn generate(&mut self) -> u32 {
        self.last = self.last.wrapping_add(1);
        self.last
    }

    pub(crate) fn change_to(&mut self, serial: u32) {
        (self.address, self.link) = (serial, serial);
    }
}

impl RegistrantVerification {
    pub fn of_kind(kind: RegistrantKind) -> RegistrantVerification {
        RegistrantVerification { kind, ..RegistrantVerification::default() }
    }

    pub fn verified_claim(&self, claim: Claim) -> Option<&VerifiedClaim> {
        self.claims[claim as usize].as_ref()
    }

    pub(crate) fn set(&mut self, claim: Claim, verified_claim: Option<VerifiedClaim>) {
        self.claims[claim as usize] = verified_claim;
    }

    pub fn verified(&self) -> Claims {
        Claim::ALL.into_iter().filter(|claim| self.verified_claim(*claim).is_some()).collect()
    }

    pub(crate) fn forget(&mut self, claims: Claims) {
        if claims.intersection(self.verified()).has(Claim::Email) {
            self.serials.link = self.serials.generate();
        }
        claims.iter().for_each(|claim| self.set(claim, None));
    }

    /// Forgets the verifiers' references. They are sealed for the contact that they were made for.
    pub(crate) fn drop_references(&mut self, claims: Claims) {
        for claim in claims.iter() {
            if let Some(verified_claim) = &mut self.claims[claim as usize] {
                verified_claim.reference = None;
            }
        }
    }
}
