//! What a contact's row says about its verification. It has no personal data, so every node may have it.

use super::{Claim, Claims, HolderKind, Mark};
use crate::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The verification of a contact as a holder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    pub kind: HolderKind,
    /// In the order of [`Claim::ALL`].
    marks: [Option<Mark>; 4],
    /// When a name of this holder was last deleted because it did not answer.
    pub lapsed: Option<Timestamp>,
    pub serials: Serials,
}

/// Numbers that tie letters and links to an e-mail address of a contact. Unlike hashes, they stay the same when the
/// contact is sealed anew, and differ when an earlier address returns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Serials {
    last: u32,
    /// Of the address that counts.
    pub address: u32,
    /// Of the links that can confirm it. It also changes when the address loses its mark.
    pub link: u32,
}

impl Serials {
    /// A number that the contact has not used yet.
    pub(crate) fn draw(&mut self) -> u32 {
        self.last = self.last.wrapping_add(1);
        self.last
    }

    pub(crate) fn change_to(&mut self, serial: u32) {
        (self.address, self.link) = (serial, serial);
    }
}

impl Holder {
    pub fn of_kind(kind: HolderKind) -> Holder {
        Holder { kind, ..Holder::default() }
    }

    pub fn mark(&self, claim: Claim) -> Option<&Mark> {
        self.marks[claim as usize].as_ref()
    }

    pub(crate) fn set(&mut self, claim: Claim, mark: Option<Mark>) {
        self.marks[claim as usize] = mark;
    }

    pub fn verified(&self) -> Claims {
        Claim::ALL.into_iter().filter(|claim| self.mark(*claim).is_some()).collect()
    }

    pub(crate) fn forget(&mut self, claims: Claims) {
        if claims.common(self.verified()).has(Claim::Email) {
            self.serials.link = self.serials.draw();
        }
        claims.iter().for_each(|claim| self.set(claim, None));
    }

    /// Forgets the verifiers' references. They are sealed for the contact that they were made for.
    pub(crate) fn drop_references(&mut self, claims: Claims) {
        for claim in claims.iter() {
            if let Some(mark) = &mut self.marks[claim as usize] {
                mark.reference = None;
            }
        }
    }
}
