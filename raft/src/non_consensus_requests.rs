//! Requests between nodes that don't concern consensus. This module carries them over the peers' connections; the
//! handler interprets them.

use crate::{
    network::{Network, PeerCallError, RemoteError},
    peer::messages::PeerRequest,
    shared_node_state::Node,
    type_config::{RaftRole, TypeConfig},
};
use std::{
    error::Error,
    fmt,
    future::Future,
    pin::Pin,
    sync::{Arc, OnceLock},
    time::Duration,
};

/// The longest request or answer in bytes.
const BYTES_MAX: usize = 64 << 10;

/// Why a request to another node failed.
#[derive(Debug, thiserror::Error)]
pub enum AppRequestError {
    #[error("a request has at most {BYTES_MAX} bytes, but this one has {0}")]
    RequestTooLong(usize),
    #[error("a response has at most {BYTES_MAX} bytes, but this one has {0}")]
    ResponseTooLong(usize),
    #[error("node {0} is an edge, which gets no request of this kind")]
    NotForEdge(u64),
    #[error(transparent)]
    Call(#[from] PeerCallError),
    /// The other node or its handler refused.
    #[error(transparent)]
    Remote(#[from] RemoteError),
}

/// Why a request did not reach the handler.
#[derive(Debug, thiserror::Error)]
enum DispatchError {
    #[error("node {0} is not a member of the cluster")]
    NotAMember(u64),
    #[error("this node is still starting; try again")]
    Starting,
    #[error("a request has at most {BYTES_MAX} bytes")]
    TooLong,
}

/// The response to a request. Of an error, the sender gets the message.
pub type HandlerResult = Result<Vec<u8>, Box<dyn Error + Send + Sync>>;
pub type HandlerReply = Pin<Box<dyn Future<Output = HandlerResult> + Send>>;

/// Answers requests. Gets the sender's node id, its role and the request.
pub type RequestHandler = Arc<dyn Fn(u64, RaftRole, Vec<u8>) -> HandlerReply + Send + Sync>;

/// The request handler of this node, once it is set.
#[derive(Default)]
pub(crate) struct Handler {
    respond: OnceLock<RequestHandler>,
    /// The first bytes of the requests that this node may send to an edge.
    pub(crate) edge_kinds: OnceLock<&'static [u8]>,
}

impl fmt::Debug for Handler {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Handler(is_set: {})", self.respond.get().is_some())
    }
}

impl Handler {
    /// Sets the handler. Only the first call counts.
    pub(crate) fn set(&self, handler: RequestHandler) {
        // setting a second handler is a mistake of the caller
        let _ = self.respond.set(handler);
    }

    pub(crate) async fn run<C: TypeConfig, N: Network>(
        &self,
        node: &Node<C, N>,
        from: u64,
        request: Vec<u8>,
    ) -> HandlerResult {
        let member = node.members().remove(&from).ok_or(DispatchError::NotAMember(from))?;
        let handler = self.respond.get().ok_or(DispatchError::Starting)?;
        if request.len() > BYTES_MAX {
            return Err(DispatchError::TooLong.into());
        }
        Ok(check_length(handler(from, member.role, request).await?)?)
    }
}

/// `edge_kinds` are the first bytes of the requests that an edge may get.
pub(crate) async fn send<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    edge_kinds: &[u8],
    to: u64,
    request: Vec<u8>,
    limit: Duration,
) -> Result<Vec<u8>, AppRequestError> {
    if request.len() > BYTES_MAX {
        return Err(AppRequestError::RequestTooLong(request.len()));
    }
    let is_edge = node.members().get(&to).is_some_and(|member| member.role == RaftRole::Edge);
    if is_edge && !request.first().is_some_and(|kind| edge_kinds.contains(kind)) {
        return Err(AppRequestError::NotForEdge(to));
    }

    let request = PeerRequest::Application { bytes: request };
    check_length(node.call::<Result<Vec<u8>, RemoteError>>(to, &request, limit).await??)
}

/// Rejects a response that is too long.
fn check_length(response: Vec<u8>) -> Result<Vec<u8>, AppRequestError> {
    match response.len() {
        0..=BYTES_MAX => Ok(response),
        bytes => Err(AppRequestError::ResponseTooLong(bytes)),
    }
}
