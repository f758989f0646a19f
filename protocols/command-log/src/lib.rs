//! The commands that registrars sent to this node, and its replies, so that a registrar can see why a command was
//! refused. They are stored in separate files for 90 days or up to 2 GiB. Nothing of this goes through the cluster's
//! log.
//!
//! They contain no secrets and no personal data, since [`mask_personal_data`] removes both. Who may read them is decided elsewhere.

mod mask_personal_data;
mod rotating_writer;
mod search;

pub use mask_personal_data::mask_frame;
pub use rotating_writer::{CommandLog, DailyCount, RetentionLimits};
pub use search::{CommandMatches, CommandQuery};

use serde::{Deserialize, Serialize};

/// The maximum size of a stored frame, in bytes.
pub const FRAME_MAX: usize = 16 << 10;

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
    /// The number of the registrar.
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
    pub ms: u64,
    /// The command's frame, if it was refused, without secrets and personal data.
    #[serde(default)]
    pub sent: String,
}

impl CommandRecord {
    pub fn is_refused(&self) -> bool {
        self.code >= 2000
    }
}
