//! The profiles that an operator chooses from, by the distance between the voters.

/// Timing of heartbeats and elections, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimingProfile {
    /// Also how long a leader must refuse connections before it counts as gone.
    pub heartbeat_ms: u64,
    pub election_min_ms: u64,
    pub election_max_ms: u64,
}

impl TimingProfile {
    /// For voters in one region. When a leader falls silent, writes stop for about 0.75 s.
    pub const REGION: TimingProfile =
        TimingProfile { heartbeat_ms: 100, election_min_ms: 200, election_max_ms: 400 };
    /// For voters across a continent, with round trips of up to 100 ms. When a leader falls silent, writes stop for
    /// about 3.7 s.
    pub const CONTINENT: TimingProfile =
        TimingProfile { heartbeat_ms: 250, election_min_ms: 1000, election_max_ms: 2000 };
}
