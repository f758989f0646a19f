//! Why a node doesn't serve. `/readyz` shares some of these reasons with `/servingz`.

use operations::cluster::MemberState;

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotServing {
    #[error("drained: `cluster undrain` ends that")]
    Drained,
    #[error("starting: this node has no data yet")]
    NoData,
    #[error("starting or stopping: the public ports are closed")]
    PortsClosed,
    #[error("behind: catching up, {0} s behind the leader")]
    Behind(u64),
    #[error("stuck: {0} s behind the leader")]
    Stuck(u64),
    #[error("stuck: the voters went back in time, and no leader continues this node's log")]
    LogConflict,
    #[error("no valid certificate for RDAP")]
    NoCertificate,
    #[error("too old: the data is from {0} s ago")]
    TooOld(u64),
    #[error("stale: no leader confirms the data, so no name is reported as free")]
    StalePartition,
    #[error("failed: /partitions says why")]
    FailedPartition,
}

impl NotServing {
    pub(super) fn state(self) -> MemberState {
        match self {
            NotServing::Drained => MemberState::Drained,
            NotServing::NoData | NotServing::PortsClosed => MemberState::Starting,
            NotServing::Behind(_) | NotServing::TooOld(_) | NotServing::StalePartition => MemberState::Behind,
            NotServing::Stuck(_) | NotServing::LogConflict => MemberState::Stuck,
            NotServing::NoCertificate => MemberState::NoCertificate,
            NotServing::FailedPartition => MemberState::Silent,
        }
    }
}
