//! Registrant verification (NIS2, Article 28): what a domain's registrant must prove, by when, and what happens otherwise.
//!
//! A contact keeps a [`VerifiedClaim`] for each verified claim. A [`VerificationCase`] lists what a registrant must still prove in a TLD, and
//! covers all affected domains. `triggers` opens cases, `scheduled_tasks` handles their deadlines, and
//! `apply_results` closes them.

mod affected_domains;
mod apply_results;
mod case;
mod claim_types;
mod evidence;
mod list_open_cases;
mod notifications;
mod open_emailed_link;
pub mod provider_result;
mod readers;
mod revoke_attestations;
mod scheduled_tasks;
mod signed_email_link;
mod staff_actions;
mod status_for_registrars;
mod stored_on_contact;
mod triggers;
mod unsent_mail;
pub mod yearly_statistics;

pub(crate) use affected_domains::{can_be_suspended, ensure_current, overdue, preview_suspension};
pub use affected_domains::{case_affecting, is_suspended};
pub use apply_results::{LinkResponse, MailBounced, RegistrantResponse, VerificationReview};
pub(crate) use apply_results::{attest, close_verified, resend_request, revise};
pub use case::{
    CaseEvent, CaseReason, CaseScope, CaseTransition, VerificationCase, VerificationStatus, cases_of,
};
pub(crate) use case::{next, remove_all, stored_cases_of};
pub use claim_types::{Claim, Claims, RegistrantKind};
pub use evidence::{Evidence, VerificationMethod, VerifiedClaim, Verifier};
pub use list_open_cases::{CaseItem, list, page};
pub(crate) use notifications::resend_link;
pub use open_emailed_link::{
    JoinedLink, OpenedLink, address_link, is_mailbox_unpublished, joined_link, open_joined_link, open_link,
};
pub(crate) use readers::record_reader;
pub use revoke_attestations::{AttestationRevocation, RevokeAttestations};
pub(crate) use revoke_attestations::{next_revocation_task, run_revocation_task};
pub use scheduled_tasks::SuspensionLimit;
pub(crate) use scheduled_tasks::{end_all, next_tld_task, on_unlock, run_task, run_tld_task};
pub use signed_email_link::{LinkPurpose, SignedLink};
pub use staff_actions::{CaseDecide, CaseDecision, CaseOpen};
pub use status_for_registrars::{CaseState, ClaimState, RegistrantEvent, RegistrantState, is_offered, state};
pub use stored_on_contact::{EmailSerials, RegistrantVerification};
pub(crate) use triggers::{
    RecheckReason, Trigger, ensure_verified, on_contact_copy, on_registrant_change, on_renew, on_restore,
    on_transfer, recheck_all, request_verification,
};
pub(crate) use unsent_mail::{deadline_if_sent, start_deadline};
