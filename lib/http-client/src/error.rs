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
        self.chain().map(|cause| describe_cause(cause, "[http_proxy]")).collect::<Vec<_>>().join(": ")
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

/// The text of an error, in plain words if it is a proxy's refusal. `proxy_source` says where the proxy is set.
pub fn describe_cause(cause: &dyn Error, proxy_source: &str) -> String {
    // hyper-util doesn't export the type of these errors.
    let text = cause.to_string();
    match text.strip_prefix("tunnel error: ") {
        Some("unsuccessful") => format!("the proxy of {proxy_source} refused to connect to this host"),
        Some("proxy authorization required") => {
            format!("the proxy of {proxy_source} needs a valid user and password")
        }
        _ => text,
    }
}
