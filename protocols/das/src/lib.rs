//! The domain availability service (DAS): one answer line for each query line, for as long as the client likes.
//!
//! A query is a domain name and ends with LF or CRLF. The answer is `NAME STATUS` and ends with LF. It has the name in
//! lower case, then `free`, `registered`, `reserved`, `blocked` or `invalid`. `invalid` means that the name can't be
//! registered here, for example because it is in a foreign zone. Every line has exactly one answer, in order, even if
//! it is empty, unprintable or too long. The name is then shown in a safe form. So a client may send many lines at once
//! and count the answers. No standard describes this service.
//!
//! [`registry::view`] defines what a status means. Not supported: limits on the number of queries (a listener limits
//! connections), reasons for a status.

mod answer;
mod batch;
mod connection;
mod site;

use std::sync::Arc;

use net::{Listener, Metrics, Peer, Plain, Shutdown};
use registry::Backend;

/// The form of answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `NAME STATUS` for each line.
    Lines,
    /// As PHP Namingo: one digit for the first line, and then the connection closes.
    SingleDigit,
}

/// Answers queries until `shutdown` is requested.
pub async fn serve<B: Backend>(
    listener: Listener,
    backend: B,
    format: Format,
    metrics: Metrics,
    shutdown: Shutdown,
) {
    let site = Arc::new(site::Site::new(backend, format, metrics));
    let (patience, rates) = (listener.patience(), listener.rates());
    let connection = move |wire, peer: Peer, shutdown| {
        let (site, allowance) = (Arc::clone(&site), rates.allowance(peer.address.ip()));
        async move { connection::converse(wire, &site, allowance, patience, shutdown).await }
    };
    listener.serve(Plain, shutdown, connection).await;
}
