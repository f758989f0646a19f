//! What staff announce to registrars: maintenance (RFC 9167), and notices in free text.

mod free_text;
mod maintenance;
mod maintenance_plan;

pub use free_text::{NOTICES_KEPT, Notice, NoticeSend, sent};
pub use maintenance::{
    MAINTENANCE_KEPT_DAYS, MAINTENANCE_MAX, Maintenance, MaintenanceCancel, MaintenanceEvent, MaintenanceRow,
    MaintenanceSet, maintenance_for,
};
pub(crate) use maintenance::{next_task, run_task};
pub use maintenance_plan::{AffectedSystem, Impact, MaintenancePlan, MaintenanceStatus, SYSTEMS_MAX};

use crate::{
    Refusal, RuleError,
    types::unsafe_chars::{is_unprintable, is_xml_char},
};
use serde::{Deserialize, Serialize};

/// The longest notice, description or URL, in characters.
pub const TEXT_MAX: usize = 2000;

/// Why a notice or a maintenance is refused. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum NoticeError {
    #[error("the text must have 1 to {TEXT_MAX} characters, and no control characters except line breaks")]
    Text,
    #[error("the end must be after the start")]
    EndBeforeStart,
    #[error("the end must be in the future")]
    EndInPast,
    #[error("name 1 to {SYSTEMS_MAX} different systems, each with 1 to 64 characters")]
    Systems,
    #[error("the URL must be a valid http or https address of at most {TEXT_MAX} characters")]
    Url,
    #[error("this maintenance has ended; schedule a new one")]
    Ended,
    #[error("nothing would change; give at least one new value")]
    Unchanged,
    #[error("at most {MAINTENANCE_MAX} maintenance windows can be listed; cancel one first")]
    TooMany,
}

impl From<NoticeError> for RuleError {
    fn from(error: NoticeError) -> RuleError {
        Refusal::AnnouncementInvalid { error }.into()
    }
}

/// Whether EPP, a page and a terminal can all show a text as it is.
fn is_valid_text(text: &str, max: usize) -> bool {
    !text.trim().is_empty()
        && text.chars().count() <= max
        && text.chars().all(|c| c == '\n' || is_xml_char(c) && !is_unprintable(c))
}
