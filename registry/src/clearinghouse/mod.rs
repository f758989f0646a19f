//! The Trademark Clearinghouse (RFC 9361): whom the registry trusts, its copies of the lists, and the reports of
//! registered names (LORDN).
//!
//! Signatures are verified before a command is proposed. One copy of each list serves all TLDs.
//!
//! These rules may not know how the Clearinghouse is reached. The node downloads its lists and sends the reports.

mod duties;
mod lists;
mod load_list;
pub mod lordn;
mod trust;

pub use duties::{TmchDuty, TmchDutyKind, TmchDutyStatus, duties, is_needed};
pub use lists::{
    ListEntry, ListState, ListVersion, TmchList, claim, is_certificate_revoked, is_smd_revoked, list_state,
    serial_key,
};
pub use load_list::{ListContent, ListStep, TmchListLoad, load_commands};
pub(crate) use lordn::report_allocation;
pub use lordn::{LordnLine, LordnProof, unreported};
pub use trust::{Authority, ListKey, TmchTrustSet, Trust, authority, trust};

use crate::{Refusal, RuleError, Timestamp};
use serde::{Deserialize, Serialize};

/// Why a command about the Clearinghouse is refused. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum TmchError {
    #[error("the CRL's URL must begin with http:// or https://, and have no user, query or fragment")]
    CrlUrl,
    #[error("a certificate or key can have at most 64 KiB")]
    KeyTooLarge,
    #[error("this list is older than the one of {newest}, which stays in force")]
    OlderList { newest: Timestamp },
    #[error("another command changed this list or file in the meantime; try again")]
    Changed,
    #[error("this TLD has no account at the Clearinghouse; add one with `namingo-admin duty set tmdb TLD`")]
    NoAccount,
    #[error("the Clearinghouse has not answered the last LORDN file yet; wait for its log")]
    AwaitsLog,
    #[error("no registration is ready to be reported; see `namingo-admin tmch lordn list TLD`")]
    NothingToReport,
    #[error("a sunrise line takes an SMD ID such as 1-2, and a claims line a notice ID of 27 characters")]
    Proof,
}

impl From<TmchError> for RuleError {
    fn from(error: TmchError) -> RuleError {
        Refusal::TmchInvalid { error }.into()
    }
}

/// Whether a text has the syntax of an SMD's ID, such as `1-2` (RFC 7848 section 2.3).
pub fn is_smd_id(text: &str) -> bool {
    let is_number = |part: &str| (1..=64).contains(&part.len()) && part.bytes().all(|b| b.is_ascii_digit());
    text.split_once('-').is_some_and(|(local, issuer)| is_number(local) && is_number(issuer))
}
