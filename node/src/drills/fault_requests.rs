//! Requests that inject faults in other nodes, and their responses.

use super::{DrillError, DrillRunner};
use crate::{fault_injection::FAULT_DURATION_MAX, process};
use raft::{AppRequestError, DiskCondition, HistoryHash, RaftRole, network::PeerCallError};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::time::Duration;
use storage::codec;
use tokio::time::sleep;

/// The first byte of a request about drills. Other requests begin with a version.
pub const DRILL_REQUEST: u8 = 0xD0;
/// How long a node may take to respond.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a node may take to read its whole state file.
pub(super) const SCRUB_TIMEOUT: Duration = Duration::from_secs(1800);
/// Time to send the response before the process ends.
const KILL_DELAY: Duration = Duration::from_millis(50);

/// A request to a node. The order is the wire format: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum DrillRequest {
    /// Only asks for the node's status.
    Tell,
    /// The process ends at once, as if killed, and starts again later.
    Die {
        down_ms: u64,
    },
    /// The node stops gracefully and starts again.
    Restart,
    Cut {
        ms: u64,
    },
    FillDisk {
        ms: u64,
    },
    ShiftClock {
        by_ms: u64,
        ms: u64,
    },
    /// Fails unless the node could repair its state file.
    CheckRepairable,
    /// Fails unless the node's whole state file is sound.
    Scrub,
    DamageState,
    /// Only asks for the node's [`Symptoms`].
    Examine,
    /// A length of 0 ends the fault.
    SlowDisk {
        ms: u64,
    },
    /// A length of 0 ends the fault.
    StickLink {
        ms: u64,
    },
    /// Only asks for the node's [`HistoryPosition`].
    Position,
}

/// The last entry that a node has applied, and the hash of its history there. The order is the wire format.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct HistoryPosition {
    pub(super) index: u64,
    pub(super) hash: HistoryHash,
}

/// The status of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct DrillResponse {
    /// Changes with each start.
    pub(super) boot: u64,
    pub(super) ready: bool,
}

/// What a node reports of the faults of `slow-disk` and `stuck-link`. The order is the wire format.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Symptoms {
    pub(super) is_ready: bool,
    pub(super) has_slow_disk: bool,
    pub(super) has_stuck_link: bool,
    /// How often the process has stepped aside as the leader.
    pub(super) step_asides: u64,
}

impl DrillRunner {
    /// Sends a request to a member.
    pub(super) async fn send_request(
        &self,
        to: u64,
        order: DrillRequest,
    ) -> Result<DrillResponse, DrillError> {
        self.call(to, order).await
    }

    /// Causes a fault in a member, which may be this node.
    pub(super) async fn inject(&self, node: u64, fault: DrillRequest) -> Result<(), DrillError> {
        if node == self.cluster.id() {
            return self.execute(fault).await;
        }
        self.send_request(node, fault).await.map(drop)
    }

    /// Asks a member, which may be this node.
    pub(super) async fn symptoms_of(&self, node: u64) -> Result<Symptoms, DrillError> {
        if node == self.cluster.id() {
            return Ok(self.own_symptoms());
        }
        self.call(node, DrillRequest::Examine).await
    }

    /// Asks a member, which may be this node.
    pub(super) async fn position_of(&self, node: u64) -> Result<HistoryPosition, DrillError> {
        if node == self.cluster.id() {
            return self.own_position();
        }
        self.call(node, DrillRequest::Position).await
    }

    fn own_symptoms(&self) -> Symptoms {
        let health = self.cluster.health();
        Symptoms {
            is_ready: self.readiness.is_ready(),
            has_slow_disk: health.disk.condition != DiskCondition::Healthy,
            has_stuck_link: !health.stuck_links.is_empty(),
            step_asides: health.step_asides,
        }
    }

    async fn call<T: DeserializeOwned>(&self, to: u64, order: DrillRequest) -> Result<T, DrillError> {
        let mut request = vec![DRILL_REQUEST];
        request.extend(codec::encode_record(&order));
        let limit = if order == DrillRequest::Scrub { SCRUB_TIMEOUT } else { RESPONSE_TIMEOUT };
        let response = self.cluster.request(to, request, limit).await?;
        codec::decode_record(&response).map_err(|_| DrillError::MalformedResponse)
    }

    /// Sends a request that ends a member's process, which may happen before it responds. The caller must wait for a new
    /// [`DrillResponse::boot`], which proves that the request has arrived.
    pub(super) async fn request_restart(&self, to: u64, order: DrillRequest) -> Result<(), DrillError> {
        match self.send_request(to, order).await {
            Ok(_) | Err(DrillError::Request(AppRequestError::Call(PeerCallError::Lost(_)))) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Handles a member's request, which begins with [`DRILL_REQUEST`].
    pub async fn handle_request(
        &self,
        from: u64,
        role: RaftRole,
        request: &[u8],
    ) -> Result<Vec<u8>, DrillError> {
        if role == RaftRole::Edge {
            return Err(DrillError::FromEdge);
        }
        let order = codec::decode_record(&request[1..]).map_err(|_| DrillError::MalformedRequest)?;
        if order == DrillRequest::Position {
            return Ok(codec::encode_record(&self.own_position()?));
        }
        if order != DrillRequest::Tell && !self.is_allowed() {
            return Err(DrillError::Forbidden);
        }
        if order == DrillRequest::Examine {
            return Ok(codec::encode_record(&self.own_symptoms()));
        }

        if order != DrillRequest::Tell {
            if matches!(order, DrillRequest::SlowDisk { ms: 0 } | DrillRequest::StickLink { ms: 0 }) {
                tracing::info!(from, ?order, "a drill's fault ends here");
            } else {
                tracing::warn!(from, ?order, "a drill begins here");
            }
            self.execute(order).await?;
        }
        let response = DrillResponse { boot: self.boot_id, ready: self.readiness.is_ready() };
        Ok(codec::encode_record(&response))
    }

    async fn execute(&self, order: DrillRequest) -> Result<(), DrillError> {
        let ms = |ms| Duration::from_millis(ms).min(FAULT_DURATION_MAX);
        match order {
            DrillRequest::Tell | DrillRequest::Examine | DrillRequest::Position => {}
            DrillRequest::CheckRepairable => self.state.ensure_repairable()?,
            DrillRequest::Scrub => self.state.scrub().await?,
            DrillRequest::DamageState => drop(tokio::spawn(self.state.clone().inject(self.faults.clone()))),
            DrillRequest::Die { down_ms } => {
                tokio::spawn(async move {
                    sleep(KILL_DELAY).await;
                    let error = process::restart::restart(ms(down_ms));
                    tracing::error!(%error, "this node could not be killed for the drill; it goes on");
                });
            }
            // Ignore errors: the node may already be stopping.
            DrillRequest::Restart => drop(self.restart.send(())),
            DrillRequest::Cut { ms: length } => self.faults.partition(ms(length)),
            DrillRequest::SlowDisk { ms: length } => self.faults.slow_down_disk(ms(length)),
            DrillRequest::StickLink { ms: length } => self.faults.block_large_messages(ms(length)),
            DrillRequest::FillDisk { ms: length } => self.cluster.store().space().simulate_full(ms(length)),
            DrillRequest::ShiftClock { by_ms, ms: length } => {
                self.cluster.expect_clock_drill();
                self.faults.shift_clock(Duration::from_millis(by_ms), ms(length));
                let cluster = self.cluster.clone();
                tokio::spawn(async move {
                    sleep(ms(length)).await;
                    cluster.accept_own_clock();
                });
            }
        }
        Ok(())
    }
}
