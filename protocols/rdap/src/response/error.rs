//! Error answers with their HTTP status (RFC 9083 section 6) and the terms of service.

use hyper::StatusCode;

use super::{RdapResponse, ResponseContext};
use crate::{object::ErrorObject, request_path::RequestError};

/// Why there is no object.
#[derive(Debug)]
pub(crate) enum RdapError {
    /// The object does not exist here. Other registries are not asked.
    NotFound,
    /// Unknown kind of resource.
    NotOffered,
    /// RFC 9082 section 1.
    NotImplemented,
    Malformed(RequestError),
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
        RdapResponse::with(status, label, context.document(&object))
    }

    fn kind(&self) -> (StatusCode, &'static str) {
        match self {
            RdapError::NotFound => (StatusCode::NOT_FOUND, "not_found"),
            RdapError::NotOffered => (StatusCode::NOT_FOUND, "invalid"),
            RdapError::NotImplemented => (StatusCode::NOT_IMPLEMENTED, "invalid"),
            RdapError::Malformed(_) => (StatusCode::BAD_REQUEST, "invalid"),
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
            RdapError::NotOffered => RequestError::NotOffered.to_string(),
            RdapError::NotImplemented => RequestError::NotImplemented.to_string(),
            RdapError::Malformed(error) => error.to_string(),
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
