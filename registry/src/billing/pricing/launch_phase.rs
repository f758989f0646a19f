//! The phases of a TLD's launch as its policy lists them. [`crate::launch`] has their rules.

use crate::{launch::PhaseKind, types::time::Timestamp};
use serde::{Deserialize, Serialize};

/// A phase of a TLD's launch (RFC 8334).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LaunchPhase {
    pub phase: Box<str>,
    pub from: Timestamp,
    pub until: Timestamp,
    /// `None`: the phase only selects prices, unless it is called [`SUNRISE`].
    #[serde(with = "storage::Since::<4>")]
    pub kind: Option<PhaseKind>,
    /// Whether its kind applies only to internationalized names.
    #[serde(with = "storage::Since::<4>")]
    pub idn_only: bool,
    /// For claims: how long ago a notice may have been accepted.
    #[serde(with = "storage::Since::<4>")]
    pub acceptance_hours: Option<u16>,
}

impl LaunchPhase {
    pub fn contains(&self, at: Timestamp) -> bool {
        self.from <= at && at < self.until
    }
}

/// The phase for trademark owners. Without a kind, it closes the TLD to registrars.
pub const SUNRISE: &str = "sunrise";
/// The name for the time outside all phases.
pub const OPEN: &str = "open";

/// The phase at an instant, apart from a claims period.
pub fn phase_at(phases: &[LaunchPhase], at: Timestamp) -> Option<&LaunchPhase> {
    phases.iter().find(|phase| phase.contains(at) && !phase.is_claims())
}
