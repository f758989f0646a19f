//! The enums about launches.

use crate::fixture::*;
use registry::{
    launch::{
        ApplicationMessage, ApplicationStatus, Decision as ApplicationDecision, LaunchObject, MarkError,
        NoticeError as ClaimsNoticeError, PhaseKind,
    },
    poll::message::PollMessage,
};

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
    StartDateSunrise, EndDateSunrise, Landrush, FirstCome, Token, Closed, Claims,
} }

pinned! { objects LaunchObject { Application, Registration } }

pinned! { statuses ApplicationStatus { Validated, PendingAllocation, Allocated, Rejected } }

pinned! { decisions ApplicationDecision {
    Allocate = ApplicationDecision::Allocate { price: None },
    Reject,
} }

pinned! { mark_errors MarkError {
    UntrustedCa,
    CertificateNotYetValid = MarkError::CertificateNotYetValid(START),
    CertificateExpired = MarkError::CertificateExpired(START),
    CertificateRevoked,
    NotYetValid = MarkError::NotYetValid(START),
    Expired = MarkError::Expired(START),
    Revoked,
    LabelMismatch,
} }

pinned! { notice_errors ClaimsNoticeError {
    UnknownValidator,
    Checksum,
    Expired = ClaimsNoticeError::Expired(START),
    AcceptedInFuture,
    AcceptedTooEarly = ClaimsNoticeError::AcceptedTooEarly { hours: 1 },
} }
