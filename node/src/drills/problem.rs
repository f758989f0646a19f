//! What keeps a drill from passing.

use super::error::DrillError;
use registry::SvTrid;

#[derive(Debug)]
pub enum Problem {
    /// The drill could not do its work.
    Obstacle(DrillError),
    /// Something took too long. That is the cluster's fault, unless a machine was slow or somebody interfered.
    Delay { node: u64, what: Delay },
    /// No slowness explains it.
    Defect(Defect),
}

/// Each message follows the name of a node.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Delay {
    #[error("was not replaced as the leader in time")]
    Election,
    #[error("got no write through in time")]
    Write,
    #[error("has not recovered from its fault in time")]
    Recovery,
    #[error("doesn't report a slow disk, or is not ready")]
    SlowDiskReport,
    #[error("doesn't report its stuck link")]
    StuckLinkReport,
    #[error("did not step aside in time")]
    StepAside,
    #[error("answered no query while it was disconnected and writes went on")]
    Answer,
    #[error("could not hand over or take the leadership ({0})")]
    Handover(String),
    #[error("sent {count} writes that failed ({cause})")]
    FailedWrites { count: u64, cause: String },
    #[error("left {0} queries of WHOIS, RDAP or DAS unanswered while it ran")]
    Unanswered(u64),
    #[error("lacks acknowledged writes: it has applied entry {applied} of {index}")]
    Behind { applied: u64, index: u64 },
}

/// Each message names a node, and says what to do.
#[derive(Debug, thiserror::Error)]
pub enum Defect {
    #[error(
        "the log of node {node} lacks {count} acknowledged writes; report this with the logs of all voters"
    )]
    WritesLost { node: u64, count: u64 },
    #[error("node {node} lacks the acknowledged write {svtrid}; report this with the logs of all voters")]
    WriteLost { node: u64, svtrid: SvTrid },
    #[error("node {0} got a write acknowledged without a majority; report this with the logs of all voters")]
    WrittenWithoutMajority(u64),
    #[error("node {node} has another history at entry {index}; run `namingo-admin cluster status --digest`")]
    HistoryDiffers { node: u64, index: u64 },
    #[error("node {0} has another digest than the majority; run `namingo-admin cluster status --digest`")]
    StateDiffers(u64),
    #[error("the new state file of node {node} is not sound ({reason}); look at its log and its disk")]
    NotRepaired { node: u64, reason: String },
    #[error("the process of node {0} has ended, and has not started again; look at its log, and start it")]
    StaysDown(u64),
    #[error("node {node} can't restore the newest backup ({reason}); run `namingo-admin backup verify`")]
    NotRestored { node: u64, reason: String },
}

impl Problem {
    /// For a handover that is under test, and doesn't only prepare a fault.
    pub fn of_handover(error: DrillError) -> Problem {
        match error {
            DrillError::Handover { node, cause } => {
                Problem::Delay { node, what: Delay::Handover(cause.to_string()) }
            }
            other => Problem::Obstacle(other),
        }
    }
}

impl From<DrillError> for Problem {
    fn from(error: DrillError) -> Problem {
        Problem::Obstacle(error)
    }
}

impl From<Defect> for Problem {
    fn from(defect: Defect) -> Problem {
        Problem::Defect(defect)
    }
}

/// A problem, and where in the drill it belongs.
pub struct Finding {
    pub problem: Problem,
    /// When it was noticed. `None`: it has kept the drill from reaching its next step.
    pub at_ms: Option<u64>,
}
