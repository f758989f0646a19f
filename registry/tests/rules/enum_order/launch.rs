//! The enums about launches.

use crate::{compatibility, fixture::*};
use registry::{
    launch::{
        ApplicationMessage, ApplicationStatus, Decision as ApplicationDecision, LaunchObject, MarkError,
        NoticeError as ClaimsNoticeError, PhaseKind,
    },
    poll::message::PollMessage,
};
use storage::codec::{encode, encode_record};

pub fn message() -> PollMessage {
    PollMessage::Application(Box::new(ApplicationMessage {
        name: String::new(),
        id: 1,
        roid: String::new(),
        sponsor: String::new(),
        phase: crate::launch::phase("sunrise"),
        status: ApplicationStatus::Allocated,
        price: None,
        cltrid: None,
        svtrid: svtrid(1),
    }))
}

pinned! { phase_kinds PhaseKind {
    StartDateSunrise = PhaseKind::StartDateSunrise,
    EndDateSunrise = PhaseKind::EndDateSunrise,
    Landrush = PhaseKind::Landrush,
    FirstCome = PhaseKind::FirstCome,
    Token = PhaseKind::Token,
    Closed = PhaseKind::Closed,
    Claims = PhaseKind::Claims,
} }

pinned! { objects LaunchObject {
    Application = LaunchObject::Application,
    Registration = LaunchObject::Registration,
} }

pinned! { statuses ApplicationStatus {
    Validated = ApplicationStatus::Validated,
    PendingAllocation = ApplicationStatus::PendingAllocation,
    Allocated = ApplicationStatus::Allocated,
    Rejected = ApplicationStatus::Rejected,
} }

pinned! { decisions ApplicationDecision {
    Allocate = ApplicationDecision::Allocate { price: None },
    Reject = ApplicationDecision::Reject,
} }

pinned! { mark_errors MarkError {
    UntrustedCa = MarkError::UntrustedCa,
    CertificateNotYetValid = MarkError::CertificateNotYetValid(START),
    CertificateExpired = MarkError::CertificateExpired(START),
    CertificateRevoked = MarkError::CertificateRevoked,
    NotYetValid = MarkError::NotYetValid(START),
    Expired = MarkError::Expired(START),
    Revoked = MarkError::Revoked,
    LabelMismatch = MarkError::LabelMismatch,
} }

pinned! { notice_errors ClaimsNoticeError {
    UnknownValidator = ClaimsNoticeError::UnknownValidator,
    Checksum = ClaimsNoticeError::Checksum,
    Expired = ClaimsNoticeError::Expired(START),
    AcceptedInFuture = ClaimsNoticeError::AcceptedInFuture,
    AcceptedTooEarly = ClaimsNoticeError::AcceptedTooEarly { hours: 1 },
} }
