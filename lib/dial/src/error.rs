//! Why a name has no address, or none of its addresses a connection.

use std::{collections::BTreeMap, fmt, io, net::SocketAddr};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LookupError {
    #[error("{0:?} is not a host with a port")]
    Invalid(String),
    #[error("{name} has no address: {cause}")]
    Failed { name: String, cause: String },
    #[error("the look-up of {0} got no answer in time; check the resolvers in /etc/resolv.conf")]
    TimedOut(String),
}

impl From<LookupError> for io::Error {
    fn from(error: LookupError) -> io::Error {
        let kind = match error {
            LookupError::Invalid(_) => io::ErrorKind::InvalidInput,
            LookupError::Failed { .. } => io::ErrorKind::Other,
            LookupError::TimedOut(_) => io::ErrorKind::TimedOut,
        };
        io::Error::new(kind, error)
    }
}

/// All that went wrong. The same causes give the same text, in whatever order they came.
#[derive(Debug, Default)]
pub struct ConnectError {
    pub lookup: Option<LookupError>,
    pub attempts: BTreeMap<SocketAddr, io::Error>,
}

impl fmt::Display for ConnectError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let attempts = self.attempts.iter().map(|(address, error)| format!("{address}: {error}"));
        let causes: Vec<String> = attempts.chain(self.lookup.iter().map(ToString::to_string)).collect();
        if causes.is_empty() {
            return f.write_str("there is no address to connect to");
        }
        f.write_str(&causes.join("; "))
    }
}

impl std::error::Error for ConnectError {}

impl From<ConnectError> for io::Error {
    fn from(error: ConnectError) -> io::Error {
        let kind = error.attempts.values().next().map_or(io::ErrorKind::Other, io::Error::kind);
        io::Error::new(kind, error)
    }
}
