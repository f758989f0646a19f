//! Why a sealing key can't be generated, stored or sent to another node.

use storage::StorageError;

#[derive(Debug, thiserror::Error)]
pub enum KeyRingError {
    #[error("edges neither give nor take sealing keys")]
    ExchangeWithEdge,
    #[error("epoch {0} is in use")]
    EpochInUse(u32),
    #[error("epoch {0} is not held here")]
    NotHeld(u32),
    #[error("it has not heard of this epoch")]
    NotAnnounced,
    #[error("the request can't be read")]
    MalformedRequest,
    #[error("not a secret")]
    MalformedSecret,
    #[error("the response is malformed")]
    MalformedResponse,
    #[error("unexpected response: {0}")]
    UnexpectedResponse(String),
    #[error("node {node}: {cause}")]
    Offer { node: u64, cause: Box<KeyRingError> },
    #[error(
        "the key of epoch {epoch} did not reach every node, so nothing is sealed with it: {}; see to these nodes and \
         rotate again",
        .failures.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
    )]
    NotDistributed { epoch: u32, failures: Vec<KeyRingError> },
    /// The node's keys don't match the replicated state. The text says how to repair that.
    #[error("{0}")]
    Mismatch(String),
    #[error(transparent)]
    Request(#[from] raft::AppRequestError),
    #[error(transparent)]
    Files(#[from] config::BundleError),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}
