//! Why a request failed, and the ways to say it.

use std::{error::Error, io, net::IpAddr};

#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    #[error(transparent)]
    Transfer(#[from] reqwest::Error),
    /// The body has more bytes than this limit.
    #[error("length limit exceeded")]
    TooLarge(usize),
    #[error("{0} is not among the allowed addresses")]
    Address(IpAddr),
}

impl HttpError {
    pub fn is_timeout(&self) -> bool {
        matches!(self, HttpError::Transfer(error) if error.is_timeout())
    }

    /// For a URL that may have a key in it.
    #[must_use]
    pub fn without_url(self) -> HttpError {
        match self {
            HttpError::Transfer(error) => error.without_url().into(),
            other => other,
        }
    }

    /// The message with all its causes. By itself, it often names only the URL.
    pub fn with_causes(&self) -> String {
        self.chain().map(ToString::to_string).collect::<Vec<_>>().join(": ")
    }

    /// Only what the socket, TLS or HTTP reported, for a message that already names the URL.
    pub fn reason(&self) -> String {
        let reason = self.chain().find(|cause| cause.is::<io::Error>() || cause.is::<hyper::Error>());
        reason.map_or_else(|| self.with_causes(), ToString::to_string)
    }

    fn chain(&self) -> impl Iterator<Item = &(dyn Error + 'static)> {
        std::iter::successors(Some(self as &(dyn Error + 'static)), |error| (*error).source())
    }
}
