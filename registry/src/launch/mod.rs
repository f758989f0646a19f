//! The launch of a TLD (RFC 8334, RFC 9361): phases, signed marks, claims notices and applications.
//!
//! A create is first admitted under the phase that is running. It then becomes a domain, or an [`Application`].
//! Applications have their own table, so the DNS and the public never see them. In a TLD without a launch, a create writes
//! nothing here.

mod admission;
mod allocation;
mod application;
mod auction;
mod claims;
mod delete;
mod info;
mod phase;
mod registration;
mod release;
mod signed_mark;
mod update;

pub(crate) use admission::{Admission, admit, ensure_open};
pub use admission::{LaunchCreate, LaunchObject, phase_kind};
pub use allocation::{ApplicationDecide, ApplicationMessage, Decision};
pub(crate) use allocation::{next_task, reject_batch, run_task};
pub use application::{
    APPLICATIONS_MAX, Application, ApplicationRef, ApplicationStatus, all, awaiting_staff, by_id, contenders,
    has_undecided, undecided,
};
pub(crate) use application::{
    awaits_decision, contended_label, ensure_current, ensure_not_applied_for, is_linked, linking, submit,
};
pub use auction::{AuctionAllocate, WinningBid};
pub use claims::{ACCEPTANCE_HOURS_MAX, ClaimsNotice, NoticeError, claim_key, trademark_key};
pub use delete::ApplicationDelete;
pub use info::{LaunchInfo, application_info, registration_info};
pub use phase::{CLAIMS, PhaseKind, PhaseName, ensure_phase};
pub use registration::LaunchRegistration;
pub(crate) use registration::{forget_registration, record_registration, report_approved};
pub use release::{CLAIMS_DAYS, FormerLabelRules, ReleaseClaims, release_needs_claims};
pub(crate) use release::{
    has_recent_release, record_policy_change, record_release, record_released_own_names,
};
pub use signed_mark::{MarkError, SignedMark, ValidatorCertificate};
pub use update::ApplicationUpdate;
