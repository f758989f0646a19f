//! The enums about maintenance, notices and exemptions.

use super::T;
use registry::{
    domain::ExemptionError,
    notices::{Impact, Maintenance, MaintenanceEvent, NoticeError},
    poll::message::PollMessage,
};

pub fn maintenance_message() -> PollMessage {
    let item = Maintenance { id: 1, plan: crate::notices::hour_from(T), created: T, updated: None };
    PollMessage::Maintenance { item: Box::new(item), event: MaintenanceEvent::Create }
}

pinned! { impacts Impact { Full, Partial, None } }

pinned! { events MaintenanceEvent { Create, Update, Delete, Courtesy, End } }

pinned! { notice_errors NoticeError {
    Text, EndBeforeStart, EndInPast, Systems, Url, Ended, Unchanged, TooMany,
} }

pinned! { exemption_errors ExemptionError { AlreadyExempt, NotExempt, NotActive, TooMany } }
