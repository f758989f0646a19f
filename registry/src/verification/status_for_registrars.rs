//! A registrant's verification status as registrars see it.

use super::{Claim, Claims, RegistrantKind, VerificationCase, affected_domains::affected, case::cases_of};
use crate::{
    ContactId,
    contact::Contact,
    engine::tables::TLD,
    tld::TldCache,
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};
use words::words;

/// The verification state of a registrant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrantState {
    pub handle: String,
    pub kind: RegistrantKind,
    /// All four.
    pub claims: Vec<(Claim, ClaimState)>,
    pub cases: Vec<CaseState>,
}

/// The state of a claim. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClaimState {
    /// Nobody asked for it.
    Open,
    Wanted,
    Verified {
        since: Timestamp,
    },
    False,
}

impl ClaimState {
    pub fn as_str(self) -> &'static str {
        match self {
            ClaimState::Open => "open",
            ClaimState::Wanted => "wanted",
            ClaimState::Verified { .. } => "verified",
            ClaimState::False => "false",
        }
    }
}

/// An open case, as registrars see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseState {
    pub tld: DomainName,
    /// How many names it concerns. Very long lists are not counted to the end.
    pub names: u32,
    /// When they leave the zone, or left it.
    pub hold: Timestamp,
    /// When they are deleted; set while they are out of the zone.
    pub delete: Option<Timestamp>,
}

words! {
    /// What a message to registrars is about. The order is replicated: append only.
    /// The word is the `event` of `verify:state`.
    #[derive(Serialize, Deserialize)]
    pub enum RegistrantEvent {
        Wanted = "wanted",
        Reminder = "reminder",
        Held = "held",
        Failed = "failed",
        Verified = "verified",
        Withdrawn = "withdrawn",
    }
}

/// Whether registrars are offered the verification extension: some TLD verifies, and none is under contract with
/// ICANN, whose tests refuse extensions that IANA does not list.
pub fn is_offered(db: &impl Read) -> Result<bool, StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    Ok(tlds.verify && !tlds.any(|policy| policy.icann))
}

/// The verification state of a registrant, with all of its cases.
pub fn state(db: &impl Read, id: ContactId, contact: &Contact) -> Result<RegistrantState, StorageError> {
    let mut all = Vec::new();
    for (tld_name, case) in cases_of(db, id)? {
        let names = affected(db, id, &tld_name, Some(&case))?.count;
        all.push((tld_name, case, names));
    }
    Ok(state_with(contact, all.iter().map(|(tld_name, case, names)| (tld_name, case, *names))))
}

pub(super) fn state_with<'c>(
    contact: &Contact,
    cases: impl Iterator<Item = (&'c DomainName, &'c VerificationCase, u32)> + Clone,
) -> RegistrantState {
    let wanted = cases.clone().fold(Claims::NONE, |all, (_, case, _)| all.union(case.wanted));
    let is_false = contact.refuted_claims();
    let claim_state = |claim| match contact.verification.verified_claim(claim) {
        Some(verified_claim) => ClaimState::Verified { since: verified_claim.since },
        None if is_false.has(claim) => ClaimState::False,
        None if wanted.has(claim) => ClaimState::Wanted,
        None => ClaimState::Open,
    };

    let of_case = |(tld_name, case, names): (&DomainName, &VerificationCase, u32)| CaseState {
        tld: tld_name.clone(),
        names,
        hold: case.hold,
        delete: case.delete,
    };

    RegistrantState {
        handle: contact.handle.clone(),
        kind: contact.verification.kind,
        claims: Claim::ALL.into_iter().map(|claim| (claim, claim_state(claim))).collect(),
        cases: cases.map(of_case).collect(),
    }
}
