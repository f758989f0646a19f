//! The way of one write through the cluster.

use crate::{ApiError, Context, Query, values::Open};
use registry::cluster::node::NodeRole;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use words::words;

/// Sends one write that changes no object, and shows when it reached each node. Ask a voter or a standby.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TraceWrite {}

impl Query for TraceWrite {
    async fn run(self, context: &Context) -> Result<WriteTrace, ApiError> {
        context.services().control.trace_write().await
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WriteTrace {
    /// The node that took the write. All times are on its clock.
    pub node: u64,
    pub leader: Option<u64>,
    /// The write's entry in the log.
    pub index: u64,
    /// Whether a node has `simulated_delay_ms`.
    pub has_simulated_distances: bool,
    /// By time. Those without one come last.
    pub steps: Vec<TraceStep>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceStep {
    pub node: u64,
    pub label: Option<String>,
    pub role: Open<NodeRole>,
    /// `received`, `proposed`, `committed`, `answered` or `applied`. Without a time: `behind` or `silent`.
    pub event: Open<TraceEvent>,
    /// Milliseconds since the write was received.
    pub after_ms: Option<u64>,
    /// `measured`, `estimated` from a round trip, or an `upper_bound`.
    pub precision: Option<Open<TracePrecision>>,
}

words! {
    pub enum TraceEvent {
        Received = "received",
        Proposed = "proposed",
        Committed = "committed",
        /// The client has its response.
        Answered = "answered",
        /// The node's answers include the write.
        Applied = "applied",
        /// The node responds, but did not get the write in time.
        Behind = "behind",
        Silent = "silent",
    }
}

words! {
    pub enum TracePrecision {
        /// It happened on the node that took the write.
        Measured = "measured",
        /// Another node said how long ago it happened, and its response took half a round trip.
        Estimated = "estimated",
        /// The node has the write by now, but doesn't know since when, because it came with a snapshot.
        UpperBound = "upper_bound",
    }
}
