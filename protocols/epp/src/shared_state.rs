//! What all sessions of a node share: its name, keys, transaction identifiers, list of sessions, limits and metrics.

use std::{sync::Arc, time::Duration};

use command_log::CommandLog;
use net::{FairScheduler, Metrics};
use registry::{
    SvTridGenerator,
    crypto::seal::{Keys, SealError},
    engine::backend::Clock,
    types::authinfo::NewAuthInfo,
    view::ViewCache,
};

use crate::{
    authinfo::throttle::AuthInfoThrottle,
    domain::local_checks::LocalChecks,
    frame::{FRAME_MAX, FrameBudget, SMALL_FRAME_MAX},
    login::{failure_counts::FailedLogins, hashing_pool::PasswordPool, throttle::EppLoginThrottle},
    session::open_sessions::OpenSessions,
};

/// The shared parts of a node's EPP server.
pub struct EppService {
    /// `svID` of the greeting: 3 to 64 characters.
    pub name: String,
    /// Creates the server transaction identifiers of this process.
    pub svtrids: Arc<SvTridGenerator>,
    /// Sealing keys. A node without keys has no EPP server.
    pub keys: Arc<Keys>,
    pub passwords: PasswordPool,
    pub login_throttle: EppLoginThrottle,
    pub failed_logins: FailedLogins,
    pub authinfo_throttle: AuthInfoThrottle,
    pub sessions: OpenSessions,
    /// Memory for long frames.
    pub frame_budget: FrameBudget,
    /// Shares the processor fairly between registrars. All clients before their login count as one.
    pub scheduler: FairScheduler<Option<u64>>,
    /// The wall clock, for the greeting's `svDate`.
    pub clock: Clock,
    pub metrics: Metrics,
    /// Stores commands for the control panel, if there is one.
    pub command_log: Option<CommandLog>,
    /// A cache of tables that rarely change.
    pub cache: ViewCache,
    /// `None`: checks are linearizable like all other reads.
    pub local_checks: Option<LocalChecks>,
    pub limits: SessionLimits,
}

#[derive(Clone, Copy, Debug)]
pub struct SessionLimits {
    /// Longest frame in bytes, including the length field.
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
            login_frame_bytes_max: SMALL_FRAME_MAX,
            login: Duration::from_secs(60),
            idle: Duration::from_secs(600),
            transfer: Duration::from_secs(30),
            checks_max: 500,
            login_failures_max: 3,
        }
    }
}

impl EppService {
    /// Hashes an authInfo for storage.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn hash_authinfo(&self, secret: &str) -> Result<NewAuthInfo, SealError> {
        NewAuthInfo::new(&self.keys, random::bytes(), secret)
    }
}
