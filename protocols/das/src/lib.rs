//! The domain availability service (DAS): one response line for each query line, for as long as the client likes.
//!
//! A query is a domain name and ends with LF or CRLF. The answer is `NAME STATUS` and ends with LF. It has the name in
//! lower case, then `free`, `registered`, `reserved`, `blocked` or `invalid`. `invalid` means that the name can't be
//! registered here, for example because its TLD is not served. An edge of several partitions says `unavailable` if
//! the name's partition is down or behind. Every line has exactly one answer, in order, even if
//! it is empty, unprintable or too long. The name is then shown in a safe form. So a client may send many lines at once
//! and count the responses. No standard describes this service.
//!
//! [`registry::view`] defines what a status means. Not supported: limits on the number of queries (a listener limits
//! connections), reasons for a status.

mod batch_lookup;
mod connection;
mod line_buffer;
mod response_line;
mod shared_state;

use std::sync::Arc;

use net::{Listener, Metrics, Partitions, Peer, PlainTcp, Shutdown};
use registry::Backend;
use tokio::sync::watch;

/// The form of responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DasFormat {
    /// `NAME STATUS` for each line.
    Lines,
    /// As PHP Namingo: one digit for the first line, and then the connection closes.
    SingleDigit,
}

/// Answers queries until `shutdown` is requested. A connection keeps the format with which it began.
pub async fn serve<B: Backend>(
    listener: Listener,
    partitions: Partitions<B>,
    format: watch::Receiver<DasFormat>,
    metrics: Metrics,
    shutdown: Shutdown,
) {
    let context = Arc::new(shared_state::DasContext::new(partitions, format, metrics));
    let timeouts = listener.timeouts();
    let rates = listener.rate_limiter();
    let connection = move |stream, peer: Peer, shutdown| {
        let context = Arc::clone(&context);
        let rate_limit = rates.for_client(peer.address.ip());
        async move { connection::serve_connection(stream, &context, rate_limit, timeouts, shutdown).await }
    };
    listener.serve(PlainTcp, shutdown, connection).await;
}
