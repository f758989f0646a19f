//! Requests between nodes that don't concern consensus. This module carries them over the peers' connections; the
//! handler interprets them.

use crate::{
    net::{Network, PeerCallError},
    node::Node,
    types::{RaftRole, TypeConfig},
    wire::PeerRequest,
};
use std::{
    fmt,
    future::Future,
    pin::Pin,
    sync::{Arc, OnceLock},
    time::Duration,
};

/// The longest request or answer in bytes.
const BYTES_MAX: usize = 64 << 10;

/// The response to a request, or an error message.
pub type HandlerReply = Pin<Box<dyn Future<Output = Result<Vec<u8>, String>> + Send>>;

/// Answers requests. Gets the sender's node id, its role and the request.
pub type RequestHandler = Arc<dyn Fn(u64, RaftRole, Vec<u8>) -> HandlerReply + Send + Sync>;

/// The request handler of this node, once it is set.
#[derive(Default)]
pub(crate) struct Handler(OnceLock<RequestHandler>);

impl fmt::Debug for Handler {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Handler(is_set: {})", self.0.get().is_some())
    }
}

impl Handler {
    /// Sets the handler. Only the first call counts.
    pub(crate) fn set(&self, handler: RequestHandler) {
        // setting a second handler is a mistake of the caller
        let _ = self.0.set(handler);
    }

    pub(crate) async fn run<C: TypeConfig, N: Network>(
        &self,
        node: &Node<C, N>,
        from: u64,
        request: Vec<u8>,
    ) -> Result<Vec<u8>, String> {
        let Some(member) = node.members().remove(&from) else {
            return Err(format!("node {from} is not a member of the cluster"));
        };
        let Some(handler) = self.0.get() else {
            return Err("this node is still starting; try again".into());
        };
        if request.len() > BYTES_MAX {
            return Err(format!("a request has at most {BYTES_MAX} octets"));
        }
        handler(from, member.role, request).await.and_then(check_length)
    }
}

pub(crate) async fn send<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    to: u64,
    request: Vec<u8>,
    limit: Duration,
) -> Result<Vec<u8>, String> {
    if request.len() > BYTES_MAX {
        return Err(format!("a request has at most {BYTES_MAX} octets, this one {}", request.len()));
    }
    let asked: Result<Result<Vec<u8>, String>, PeerCallError> =
        node.call(to, &PeerRequest::Application { bytes: request }, limit).await;
    asked.map_err(|e| e.to_string())?.and_then(check_length)
}

/// Rejects a response that is too long.
fn check_length(response: Vec<u8>) -> Result<Vec<u8>, String> {
    match response.len() {
        0..=BYTES_MAX => Ok(response),
        bytes => Err(format!("the answer has {bytes} octets, at most {BYTES_MAX} are carried")),
    }
}
