//! What all sessions of a node share: its name, keys, transaction identifiers, list of sessions, limits and metrics.

use std::sync::Arc;
use std::time::Duration;

use activity::Activity;
use net::{Metrics, Turns};
use registry::SvTrids;
use registry::authinfo::NewAuthInfo;
use registry::backend::Clock;
use registry::seal::{Keys, SealFault};
use registry::view::Kept;
use ring::rand::SystemRandom;

use crate::attempts::Attempts;
use crate::failures::Failures;
use crate::frame::{Budget, FRAME_MAX, KEPT};
use crate::guess::Guesses;
use crate::passwords::Passwords;
use crate::sessions::Sessions;

/// The shared parts of a node's EPP server.
pub struct Site {
    /// `svID` of the greeting: 3 to 64 characters.
    pub name: String,
    /// Creates the server transaction identifiers of this process.
    pub svtrids: Arc<SvTrids>,
    /// Sealing keys. A node without keys has no EPP server.
    pub keys: Arc<Keys>,
    pub passwords: Passwords,
    pub attempts: Attempts,
    pub failures: Failures,
    pub guesses: Guesses,
    pub sessions: Sessions,
    /// Memory for long frames.
    pub frames: Budget,
    /// Shares the processor fairly between registrars. All clients before their login count as one.
    pub turns: Turns<Option<u64>>,
    /// The wall clock, for the greeting's `svDate`.
    pub clock: Clock,
    pub metrics: Metrics,
    /// Stores commands for the control panel, if there is one.
    pub activity: Option<Activity>,
    /// A cache of tables that rarely change.
    pub kept: Kept,
    pub limits: SessionLimits,
}

#[derive(Clone, Copy, Debug)]
pub struct SessionLimits {
    /// Longest frame in octets, including the length field.
    pub frame_bytes_max: usize,
    /// The same before the login. It is lower, so that strangers can't take memory from registrars.
    pub login_frame_bytes_max: usize,
    /// Time from the greeting to the login.
    pub login: Duration,
    /// How long a client may be silent after its login.
    pub idle: Duration,
    /// How long the transfer of one frame may take.
    pub transfer: Duration,
    /// Most objects in one check.
    pub checks_max: usize,
    /// Failed logins in one connection. The last one closes it.
    pub login_failures_max: u32,
}

impl Default for SessionLimits {
    fn default() -> SessionLimits {
        SessionLimits {
            frame_bytes_max: FRAME_MAX,
            login_frame_bytes_max: KEPT,
            login: Duration::from_secs(60),
            idle: Duration::from_secs(600),
            transfer: Duration::from_secs(30),
            checks_max: 500,
            login_failures_max: 3,
        }
    }
}

impl Site {
    /// Returns random octets for a salt or a nonce.
    pub fn draw<const N: usize>(&self) -> [u8; N] {
        ring::rand::generate(&SystemRandom::new())
            .expect("the operating system's random generator does not fail once it works")
            .expose()
    }

    /// Hashes an authInfo for storage in a cluster at this feature level.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn authinfo(&self, level: u8, secret: &str) -> Result<NewAuthInfo, SealFault> {
        NewAuthInfo::new(&self.keys, level, self.draw(), secret)
    }
}
