//! Error answers with their HTTP status (RFC 9083 section 6) and the terms of service.

use hyper::StatusCode;

use super::{Answer, Context};
use crate::object::ErrorObject;
use crate::request::RequestFault;

/// Why there is no object.
#[derive(Debug)]
pub(crate) enum Problem {
    /// The object does not exist here. Other registries are not asked.
    NotFound,
    /// Unknown kind of resource.
    NotOffered,
    /// RFC 9082 section 1.
    NotImplemented,
    Malformed(RequestFault),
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

impl Problem {
    pub(crate) fn answer(&self, context: &Context<'_>) -> Answer {
        let (status, word) = self.kind();
        let title = status.canonical_reason().unwrap_or_default();
        let description = self.description();
        let object = ErrorObject { error_code: status.as_u16(), title, description: [&description] };
        Answer::with(status, word, context.document(&object))
    }

    fn kind(&self) -> (StatusCode, &'static str) {
        match self {
            Problem::NotFound => (StatusCode::NOT_FOUND, "not_found"),
            Problem::NotOffered => (StatusCode::NOT_FOUND, "invalid"),
            Problem::NotImplemented => (StatusCode::NOT_IMPLEMENTED, "invalid"),
            Problem::Malformed(_) => (StatusCode::BAD_REQUEST, "invalid"),
            Problem::Method => (StatusCode::METHOD_NOT_ALLOWED, "invalid"),
            Problem::UriTooLong => (StatusCode::URI_TOO_LONG, "invalid"),
            Problem::TooMany { .. } => (StatusCode::TOO_MANY_REQUESTS, "limited"),
            Problem::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "error"),
            Problem::Internal => (StatusCode::INTERNAL_SERVER_ERROR, "error"),
        }
    }

    fn description(&self) -> String {
        match self {
            Problem::NotFound => "This registry has no such object.".into(),
            Problem::NotOffered => RequestFault::NotOffered.to_string(),
            Problem::NotImplemented => RequestFault::NotImplemented.to_string(),
            Problem::Malformed(fault) => fault.to_string(),
            Problem::Method => "This service supports GET and HEAD.".into(),
            Problem::UriTooLong => RequestFault::TooLong.to_string(),
            Problem::TooMany { seconds } => {
                format!("Your network has sent too many queries. Try again in {seconds} s.")
            }
            Problem::Unavailable => "The registry can't answer at the moment. Try again in a minute.".into(),
            Problem::Internal => "The registry could not read its data.".into(),
        }
    }
}
