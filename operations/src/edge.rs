//! What an edge serves of the admin API. Its state has no users, and nothing else that operations read.

use crate::{
    ApiError, Operation,
    api_error::ApiErrorKind,
    cluster::{DrainNode, ShowClusterStatus, ShowJobs, UndrainNode},
};

const OPERATIONS: [&str; 4] = [ShowClusterStatus::NAME, DrainNode::NAME, UndrainNode::NAME, ShowJobs::NAME];

/// The error for every caller but the owner of the node.
pub(crate) fn unknown_user() -> ApiError {
    let message =
        "this node is an edge, and knows no users; ask a voter or a standby, with --node or --endpoint";
    ApiError::new(ApiErrorKind::Forbidden, "not_at_edge", message)
}

pub(crate) fn ensure_served(operation: &str) -> Result<(), ApiError> {
    if OPERATIONS.contains(&operation) {
        return Ok(());
    }
    let message = "this node is an edge, and serves only status, drain and jobs; ask a voter or a standby, with --node \
                   or --endpoint";
    Err(ApiError::new(ApiErrorKind::Refused, "not_at_edge", message))
}
