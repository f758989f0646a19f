//! The commands that registrars sent to this node, and its replies, so that a registrar can see when a command arrived
//! and why it was refused. They are stored in files for up to 90 days. Nothing of this goes through the cluster's log.
//!
//! They contain no secrets and no personal data, since `mask_personal_data` removes both. Who may read them is decided elsewhere.

#![allow(clippy::disallowed_methods, reason = "a log must not wait for syncs")]

mod gap;
mod index;
mod log;
mod mask_personal_data;
mod page;
mod partition;
mod queue;
mod retention;
mod search;
#[cfg(test)]
mod tests;
mod writer;

pub use gap::{Gap, GapCause};
pub use log::CommandLog;
pub use mask_personal_data::{login_client, mask_frame, mask_response};
pub use page::{CommandPage, Position};
pub use queue::DailyCount;
pub use retention::RetentionLimits;
pub use search::{CommandSearch, ROWS_MAX};

use serde::{Deserialize, Serialize};

/// The maximum size of a stored frame, in bytes.
pub const FRAME_MAX: usize = 16 << 10;

const DAY_MS: i64 = 86_400_000;

/// A command and its reply.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandRecord {
    /// When it was answered, in milliseconds since 1970.
    pub at: i64,
    /// The number of the node that answered.
    pub node: u64,
    pub svtrid: String,
    #[serde(default)]
    pub cltrid: String,
    /// The number of the registrar; 0 for a login with an unknown clID.
    pub registrar: u64,
    /// `domain:create`
    pub verb: String,
    /// The object that the command was about, if there was exactly one.
    #[serde(default)]
    pub object: String,
    /// The result code of RFC 5730.
    pub code: u16,
    /// The registry's name for the refusal.
    #[serde(default)]
    pub refusal: String,
    /// The sentence in the reply.
    #[serde(default)]
    pub reason: String,
    /// From its arrival to its answer, with all waits. It is by the same clock as `at`, which may be frozen.
    pub ms: u64,
    /// The command's frame, if it was refused, without secrets and personal data.
    #[serde(default)]
    pub sent: String,
    /// The response's frame, masked likewise.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub response: String,
    /// The client's IP address, for a login.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub address: String,
    /// The SHA-256 fingerprint of the client's certificate in hexadecimal, for a login.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub certificate: String,
}

impl CommandRecord {
    /// When the node had read the command, in milliseconds since 1970.
    pub fn arrived(&self) -> i64 {
        self.at.saturating_sub_unsigned(self.ms)
    }

    fn position(&self) -> Position {
        Position { at: self.arrived(), svtrid: self.svtrid.clone() }
    }

    pub fn is_refused(&self) -> bool {
        self.code >= 2000
    }
}
