//! Registrant verification (NIS2, Article 28): what a domain's registrant must prove, by when, and what happens otherwise.
//!
//! A contact keeps a [`VerifiedClaim`] for each verified claim. A [`VerificationCase`] lists what a registrant must still prove in a TLD, and
//! covers all affected domains. `triggers` opens cases, `lifecycle` handles their deadlines, and `results` closes them.

mod affected_domains;
mod case;
mod case_list;
mod claim;
mod evidence;
mod lifecycle;
mod notifications;
mod open_link;
pub mod provider;
mod registrant;
mod results;
mod revoke_attestations;
mod signed_link;
mod staff_actions;
mod state;
pub mod stats;
mod triggers;

pub use affected_domains::{case_affecting, is_suspended};
pub(crate) use affected_domains::{ensure_current, next_date, overdue, preview_suspension};
pub use case::{CaseEvent, CaseReason, CaseTransition, VerificationCase, VerificationStatus, cases_of};
pub(crate) use case::{next, remove_all};
pub use case_list::{CaseItem, list};
pub use claim::{Claim, Claims, RegistrantKind};
pub use evidence::{Evidence, VerificationMethod, VerifiedClaim, Verifier};
pub use lifecycle::SuspensionLimit;
pub(crate) use lifecycle::{end_all, next_tld_task, on_unlock, run_task, run_tld_task};
pub use open_link::{
    JoinedLink, OpenedLink, address_link, is_mailbox_unpublished, joined_link, open_joined_link, open_link,
};
pub use registrant::{EmailSerials, RegistrantVerification};
pub use results::{LinkResponse, MailBounced, RegistrantResponse, VerificationReview};
pub(crate) use results::{attest, close_verified, resend_request, revise};
pub use revoke_attestations::{AttestationRevocation, RevokeAttestations};
pub(crate) use revoke_attestations::{next_revocation_task, run_revocation_task};
pub use signed_link::{LinkPurpose, SignedLink};
pub use staff_actions::{CaseDecide, CaseDecision, CaseOpen};
pub use state::{CaseState, ClaimState, RegistrantEvent, RegistrantState, is_offered, state};
pub(crate) use triggers::{
    RecheckReason, Trigger, ensure_verified, on_contact_copy, on_registrant_change, on_renew, on_restore,
    on_transfer, recheck_all, request_verification,
};
