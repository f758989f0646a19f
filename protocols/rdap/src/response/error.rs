//! Error answers with their HTTP status (RFC 9083 section 6) and the terms of service.

use hyper::StatusCode;
use registry::{RuleError, Unavailable, crypto::seal::SealError};
use storage::StorageError;
use tracing::{error, warn};

use super::{RdapResponse, ResponseContext};
use crate::{object::ErrorObject, request_path::RequestError};

/// Why there is no object.
#[derive(Debug)]
pub(crate) enum RdapError {
    /// The object does not exist here. Other registries are not asked.
    NotFound,
    /// The domain does not exist, and is `reserved` or `blocked`.
    Withheld(&'static str),
    /// Unknown kind of resource.
    NotOffered,
    /// RFC 9082 section 1.
    NotImplemented,
    Malformed(RequestError),
    /// RFC 9082 section 4.1.
    SeveralWildcards,
    /// A token is missing or wrong.
    Unauthorized(&'static str),
    Forbidden(String),
    /// Too many searches are waiting.
    Busy,
    Method,
    UriTooLong,
    /// The client's network sends too many queries.
    TooMany {
        /// How long to wait before the next query.
        seconds: u64,
    },
    /// The state can't be read at the moment.
    Unavailable,
    /// The state is damaged.
    Internal,
}

impl RdapError {
    pub(crate) fn to_response(&self, context: &ResponseContext<'_>) -> RdapResponse {
        let (status, label) = self.kind();
        let title = status.canonical_reason().unwrap_or_default();
        let description = self.description();
        let object = ErrorObject { error_code: status.as_u16(), title, description: [&description] };
        RdapResponse::close(status, label, context.document(&object))
    }

    /// The value of `Retry-After`.
    pub(crate) fn retry_after_s(&self) -> Option<u64> {
        match self {
            RdapError::TooMany { seconds } => Some(*seconds),
            RdapError::Busy => Some(10),
            _ => None,
        }
    }

    /// The status, and the label in the metrics.
    pub(crate) fn kind(&self) -> (StatusCode, &'static str) {
        match self {
            RdapError::NotFound | RdapError::Withheld(_) => (StatusCode::NOT_FOUND, "not_found"),
            RdapError::NotOffered => (StatusCode::NOT_FOUND, "invalid"),
            RdapError::NotImplemented => (StatusCode::NOT_IMPLEMENTED, "invalid"),
            RdapError::Malformed(_) => (StatusCode::BAD_REQUEST, "invalid"),
            RdapError::SeveralWildcards => (StatusCode::UNPROCESSABLE_ENTITY, "invalid"),
            RdapError::Unauthorized(_) => (StatusCode::UNAUTHORIZED, "invalid"),
            RdapError::Forbidden(_) => (StatusCode::FORBIDDEN, "invalid"),
            RdapError::Busy => (StatusCode::TOO_MANY_REQUESTS, "limited"),
            RdapError::Method => (StatusCode::METHOD_NOT_ALLOWED, "invalid"),
            RdapError::UriTooLong => (StatusCode::URI_TOO_LONG, "invalid"),
            RdapError::TooMany { .. } => (StatusCode::TOO_MANY_REQUESTS, "limited"),
            RdapError::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "error"),
            RdapError::Internal => (StatusCode::INTERNAL_SERVER_ERROR, "error"),
        }
    }

    fn description(&self) -> String {
        match self {
            RdapError::NotFound => "This registry has no such object.".into(),
            RdapError::Withheld(status) => format!("This name is {status} by the registry."),
            RdapError::NotOffered => RequestError::NotOffered.to_string(),
            RdapError::NotImplemented => RequestError::NotImplemented.to_string(),
            RdapError::Malformed(error) => error.to_string(),
            RdapError::SeveralWildcards => "A pattern has at most one *.".into(),
            RdapError::Unauthorized(reason) => (*reason).into(),
            RdapError::Forbidden(reason) => reason.clone(),
            RdapError::Busy => "Too many searches are waiting. Try again in 10 s.".into(),
            RdapError::Method => "This service supports GET and HEAD.".into(),
            RdapError::UriTooLong => RequestError::TooLong.to_string(),
            RdapError::TooMany { seconds } => {
                format!("Your network has sent too many queries. Try again in {seconds} s.")
            }
            RdapError::Unavailable => {
                "The registry can't answer at the moment. Try again in a minute.".into()
            }
            RdapError::Internal => "The registry could not read its data.".into(),
        }
    }
}

impl From<Unavailable> for RdapError {
    fn from(cause: Unavailable) -> RdapError {
        warn!(service = "rdap", %cause, "the state can't be read or written");
        RdapError::Unavailable
    }
}

impl From<RuleError> for RdapError {
    fn from(stop: RuleError) -> RdapError {
        error!(service = "rdap", %stop, "a query failed because the state is damaged");
        RdapError::Internal
    }
}

impl From<StorageError> for RdapError {
    fn from(cause: StorageError) -> RdapError {
        RuleError::from(cause).into()
    }
}

impl From<SealError> for RdapError {
    fn from(cause: SealError) -> RdapError {
        error!(service = "rdap", %cause, "a disclosure failed");
        RdapError::Internal
    }
}
