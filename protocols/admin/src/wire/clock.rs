//! The registry's time, and the nodes' clocks.

use super::{DateTime, Operation};
use registry::TimeSpan;
use serde::{Deserialize, Serialize};

/// Requests the registry's time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowClock {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockView {
    pub now: DateTime,
    /// Whether only [`AdvanceClock`] moves the clock. This is for test registries.
    pub stands_still: bool,
}

/// Moves a clock that stands still. The reply comes when every reachable node has run all tasks due until then.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AdvanceClock {
    pub by: TimeSpan,
}

/// Accepts the present clocks of this node and of the leader, after a jump or a long stop.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AcceptClock {}

/// The node's clock status afterwards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockAccepted {
    pub clock: String,
}

impl Operation for ShowClock {
    const NAME: &'static str = "clock/show";
    type Reply = ClockView;
}

impl Operation for AdvanceClock {
    const NAME: &'static str = "clock/advance";
    type Reply = ClockView;
}

impl Operation for AcceptClock {
    const NAME: &'static str = "clock/accept";
    type Reply = ClockAccepted;
}
