//! The commands that registrars sent to this node, and its replies, so that a registrar can see why a command was
//! refused. They are stored in separate files for 90 days or up to 2 GiB. Nothing of this goes through the cluster's
//! log. Refused logins have files and a size limit of their own, so that strangers can't push out registrars' commands.
//!
//! They contain no secrets and no personal data, since `mask_personal_data` removes both. Who may read them is decided elsewhere.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "the files of tests need no sync"))]

mod mask_personal_data;
mod rotating_writer;
mod search;

pub use mask_personal_data::{login_client, mask_frame, mask_response};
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
    pub fn is_refused(&self) -> bool {
        self.code >= 2000
    }

    /// Empties the fields that version 0.2 lacks. They are then left out, so the record has the bytes that it reads.
    pub fn clear_newer_fields(&mut self) {
        (self.response, self.address, self.certificate) = Default::default();
    }
}
