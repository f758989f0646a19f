//! The state of a node's clock, as peers and the operator see it.

use super::JUMP_MAX_MS;
use registry::{DAY_MS, MINUTE_MS};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Up to this far behind state time, waiting is quicker than a restore.
const SHORT_WAIT_MAX_MS: i64 = 15 * MINUTE_MS;

/// What is known about a node's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClockState {
    /// Too few voters have reported their time.
    #[default]
    Unknown,
    Agrees,
    /// More than 2 s off from a majority of the voters.
    Off,
    /// The wall clock jumped; the voters or the operator must confirm it.
    Jumped {
        by_ms: i64,
    },
    /// The last command is this long ago; the operator must confirm it.
    Gap {
        by_ms: i64,
    },
    /// State time is this far ahead. The node waits until its clock has passed it.
    Behind {
        by_ms: i64,
    },
}

impl ClockState {
    /// Whether somebody must set or confirm the clock of this node, or wait for it.
    pub fn is_wrong(self) -> bool {
        match self {
            ClockState::Unknown | ClockState::Agrees => false,
            ClockState::Off
            | ClockState::Jumped { .. }
            | ClockState::Gap { .. }
            | ClockState::Behind { .. } => true,
        }
    }
}

impl fmt::Display for ClockState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = |ms: &i64| ms / 1000;
        match self {
            ClockState::Unknown => f.write_str("too few voters have reported their time yet"),
            ClockState::Agrees => f.write_str("agrees with a majority of the voters"),
            ClockState::Off => {
                f.write_str("more than 2 s from a majority of the voters: set this machine's clock")
            }
            ClockState::Jumped { by_ms } => write!(
                f,
                "moved by {} s against the monotonic clock, and the voters have not confirmed it: check it, then \
                 `namingo-admin clock accept`",
                seconds(by_ms)
            ),
            ClockState::Gap { by_ms } => write!(
                f,
                "{} days after the last command: check it, then `namingo-admin clock accept`",
                by_ms / DAY_MS
            ),
            ClockState::Behind { by_ms } if *by_ms <= SHORT_WAIT_MAX_MS => write!(
                f,
                "{} s behind the registry's last command: writes resume automatically in {} s",
                seconds(by_ms),
                by_ms.saturating_sub(JUMP_MAX_MS).max(0).unsigned_abs().div_ceil(1000)
            ),
            ClockState::Behind { by_ms } => write!(
                f,
                "{} s behind the registry's last command: no writes until it has caught up. If the clock is right, \
                 see \"The registry ran in the future\" in the manual",
                seconds(by_ms)
            ),
        }
    }
}
