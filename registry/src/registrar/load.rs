//! The load that a registrar causes. Nodes count it in memory, and no rule reads it.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadCounts {
    /// EPP commands and API requests.
    pub commands: u64,
    /// Those of them that were answered with an error.
    pub refusals: u64,
    /// Commands that entered the log, from any interface, and the items of bulk jobs.
    pub writes: u64,
    /// Writes that the budget has delayed or refused.
    pub throttled: u64,
}

impl LoadCounts {
    /// One command that was answered with this result code of RFC 5730.
    pub fn of_command(code: u16) -> LoadCounts {
        LoadCounts { commands: 1, refusals: u64::from(code >= 2000), ..LoadCounts::default() }
    }

    pub fn plus(self, other: LoadCounts) -> LoadCounts {
        self.combine(other, u64::saturating_add)
    }

    pub fn minus(self, other: LoadCounts) -> LoadCounts {
        self.combine(other, u64::saturating_sub)
    }

    fn combine(self, other: LoadCounts, operation: impl Fn(u64, u64) -> u64) -> LoadCounts {
        LoadCounts {
            commands: operation(self.commands, other.commands),
            refusals: operation(self.refusals, other.refusals),
            writes: operation(self.writes, other.writes),
            throttled: operation(self.throttled, other.throttled),
        }
    }
}
