//! Why an operation failed: a kind and a word for programs, a sentence for users.

use crate::auth::password_hasher::no_keys;
use registry::{Refusal, Unavailable, crypto::seal::SealError};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The kind of an error, which determines what to do about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ApiErrorKind {
    /// The request is invalid.
    BadRequest,
    /// The caller may not do this.
    Forbidden,
    /// The registry's rules refuse it.
    Refused,
    /// Nothing was done. The same request may succeed later or at another node.
    Unavailable,
    /// It may or may not have been carried out: ask for the outcome of the svTRID.
    Unknown,
    /// A bug or a broken disk.
    Internal,
    /// The command is stored, and will be executed when a second user approves it.
    Waiting,
}

/// The body of every error response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApiError {
    pub kind: ApiErrorKind,
    /// A stable word: the refusal's, or for example `no_leader` or `unknown_outcome`.
    pub reason: String,
    pub message: String,
    /// The command whose outcome is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub svtrid: Option<String>,
    /// In a request with a list of entries: the one that is wrong, counted from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry: Option<usize>,
    /// Nothing was stored, because an equal request waits for approval already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
    /// The refusal itself, for callers in the same process. It is not sent.
    #[serde(skip)]
    pub refusal: Option<Box<Refusal>>,
}

impl ApiError {
    /// The values of [`ApiError::reason`] that the HTTP status or another operation depends on.
    pub const NO_SUCH_OPERATION: &str = "no_such_operation";
    pub const WRONG_METHOD: &str = "method";
    pub const BODY_TOO_LARGE: &str = "body_too_large";
    pub const NOT_FOUND: &str = "not_found";
    pub const NO_LEADER: &str = "no_leader";

    pub fn new(kind: ApiErrorKind, reason: &str, message: impl Into<String>) -> ApiError {
        ApiError {
            kind,
            reason: reason.to_owned(),
            message: message.into(),
            svtrid: None,
            entry: None,
            unchanged: false,
            refusal: None,
        }
    }

    /// Appends the warnings of a command that waits for approval.
    pub(crate) fn with_warnings(self, warnings: &[String]) -> ApiError {
        if warnings.is_empty() {
            return self;
        }
        let message = format!("{}. Warning: {}", self.message, warnings.join(" ").trim_end_matches('.'));
        ApiError { message, ..self }
    }

    pub fn bad_request(reason: &str, message: impl Into<String>) -> ApiError {
        ApiError::new(ApiErrorKind::BadRequest, reason, message)
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> ApiError {
        let error = ApiError::new(ApiErrorKind::Refused, refusal.reason(), refusal.to_string());
        ApiError { refusal: Some(Box::new(refusal)), ..error }
    }
}

impl From<Unavailable> for ApiError {
    fn from(reason: Unavailable) -> ApiError {
        let message = reason.to_string();
        match reason {
            Unavailable::NoLeader => ApiError::new(ApiErrorKind::Unavailable, ApiError::NO_LEADER, message),
            Unavailable::ClockDiffers { .. } => {
                ApiError::new(ApiErrorKind::Unavailable, "clock_differs", message)
            }
            Unavailable::ClockHeld => ApiError::new(ApiErrorKind::Unavailable, "clock_held", message),
            Unavailable::RestoreHold => ApiError::new(
                ApiErrorKind::Unavailable,
                "restore_hold",
                format!("{message}; see `namingo-admin restore-hold status`"),
            ),
            Unavailable::Busy => ApiError::new(ApiErrorKind::Unavailable, "busy", message),
            Unavailable::OverBudget { .. } => {
                ApiError::new(ApiErrorKind::Unavailable, "rate_limited", message)
            }
            Unavailable::DiskFull => ApiError::new(ApiErrorKind::Unavailable, "disk_full", message),
            Unavailable::Storage(_) => ApiError::new(ApiErrorKind::Internal, "fault", message),
            Unavailable::Unknown { svtrid } => ApiError {
                svtrid: Some(svtrid.to_string()),
                ..ApiError::new(
                    ApiErrorKind::Unknown,
                    "unknown_outcome",
                    format!(
                        "whether {svtrid} was carried out is not known yet; in a minute `namingo-admin outcome \
                         {svtrid}` answers for certain"
                    ),
                )
            },
        }
    }
}

impl From<storage::StorageError> for ApiError {
    fn from(error: storage::StorageError) -> ApiError {
        Unavailable::from(error).into()
    }
}

impl From<registry::RuleError> for ApiError {
    fn from(stop: registry::RuleError) -> ApiError {
        match stop {
            registry::RuleError::Refused(refusal) => refusal.into(),
            registry::RuleError::Storage(error) => error.into(),
            registry::RuleError::Superseded | registry::RuleError::Overdue(_) => superseded(),
        }
    }
}

impl From<SealError> for ApiError {
    fn from(error: SealError) -> ApiError {
        match error {
            SealError::NoKey { .. } => no_keys(),
            SealError::Broken { .. } => ApiError::new(ApiErrorKind::Internal, "internal", error.to_string()),
        }
    }
}

/// The state that a command was based on has changed. Operators' commands rarely depend on one, so this is unusual.
pub(crate) fn superseded() -> ApiError {
    ApiError::new(
        ApiErrorKind::Unavailable,
        "superseded",
        "the object changed meanwhile; nothing was done, try again",
    )
}

impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.message, self.reason)
    }
}

impl std::error::Error for ApiError {}

/// Why a text on a command line is not a value of a request's field.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseFieldError {
    #[error("neither a date nor a time could be read: {0}")]
    DateTime(spreadsheet::ParseTimeError),
    #[error("{0:?} is neither a date nor an RFC 3339 instant, nor a number of days")]
    SearchStart(String),
    #[error("a drill is one of {known}")]
    DrillKind { known: String },
    #[error("a data model is minimum (no contacts), maximum, or registrar (as each one does)")]
    ContactModel,
    #[error("the examples are nl, cz, ke and gtld")]
    PolicyExample,
    #[error("a contact type is admin, billing or tech")]
    ContactType,
    #[error("a contact reads TYPE=HANDLE, such as tech=sh8013")]
    ContactLink,
    #[error("a DS reads \"KEYTAG ALGORITHM DIGESTTYPE DIGEST\", as in a zone file")]
    DsRecord,
}
