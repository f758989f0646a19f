//! The interface to the network: send a request in bytes to a peer, get its response. `transport` implements it with
//! sockets, a simulation with messages in memory.

use crate::type_config::NodeInfo;
use serde::{Deserialize, Serialize};
use std::{fmt, future::Future, time::Duration};

/// Requests of different urgency use separate connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TrafficClass {
    /// Votes and heartbeats.
    Raft,
    /// Appends with entries, and their commit notices.
    Entries,
    /// Forwarded commands that are large.
    Upload,
    /// Forwarded commands and status requests.
    Forward,
    /// Requests that readers wait for. Runs on the readers' runtime.
    Read,
    /// Parts of a snapshot.
    Snapshot,
    /// Large probes between voters, and checks of new addresses. If they get stuck, nothing else waits behind them.
    Probe,
    /// Checks of a moved member's old address. A failure means that nobody is there, so the call's limit doesn't cut the
    /// look-up and the handshakes short.
    OldAddress,
}

impl TrafficClass {
    /// Whether its requests queue behind each other. Their deadlines then count from the last response.
    pub fn is_bulk(self) -> bool {
        matches!(self, TrafficClass::Entries | TrafficClass::Upload | TrafficClass::Snapshot)
    }
}

/// Why a call has no response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PeerCallError {
    /// The request was not sent.
    #[error("not reachable: {0}")]
    Unreachable(String),
    /// The request was not sent, because the peer's machine or a proxy turned the new connection away. This is how a
    /// process that has ended looks.
    #[error("not reachable: {0}")]
    ConnectionRefused(String),
    /// The peer may have received the request.
    #[error("no answer: {0}")]
    Lost(String),
    /// The peer received the request but did not act on it.
    #[error("refused: {0}")]
    Refused(String),
}

/// An error as nodes send it to each other: only its message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(transparent)]
#[error("{0}")]
pub struct RemoteError(pub(crate) String);

impl RemoteError {
    pub(crate) fn new(error: impl fmt::Display) -> RemoteError {
        RemoteError(error.to_string())
    }
}

pub trait Network: Clone + Send + Sync + 'static {
    /// Sends `request` to the peer and waits for its response: for `limit`, and what [`crate::deadlines`] adds.
    fn call(
        &self,
        to: u64,
        node: &NodeInfo,
        lane: TrafficClass,
        request: Vec<u8>,
        limit: Duration,
    ) -> impl Future<Output = Result<Vec<u8>, PeerCallError>> + Send;

    /// The shortest recent round trip to a peer, if it was ever reached.
    fn round_trip(&self, to: u64) -> Option<Duration>;

    /// Begins to open a connection that may be needed in a hurry.
    fn preconnect(&self, to: u64, node: &NodeInfo, lane: TrafficClass);
}

pub trait PeerService: Clone + Send + Sync + 'static {
    /// Answers a request from peer `from`, whose identity was verified.
    fn handle(&self, from: u64, request: Vec<u8>) -> impl Future<Output = Vec<u8>> + Send;

    /// Peer `from` has opened a connection. [`PeerService::connection_closed`] follows once for each.
    fn connection_opened(&self, _from: u64) {}

    /// A connection from this peer has ended, for whatever reason.
    fn connection_closed(&self, _from: u64) {}
}
