//! What an operator orders through one node for another. Edges may not send these requests.

use super::{Fleet, leader_preference::ChosenLeader};
use futures_util::future::join_all;
use operations::cluster::DrainStatus;
use raft::AppRequestError;
use serde::{Deserialize, Serialize};
use std::{
    io,
    time::{Duration, Instant},
};
use storage::codec;
use tokio::{task::spawn_blocking, time::sleep};

/// The first byte of an [`Order`].
pub const ORDER_REQUEST: u8 = 0xD1;
const ORDER_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a drain waits for another leader.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The order of the variants is the wire format: append only.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Order {
    SetDrained(bool),
    /// An operator has handed leadership to this voter.
    KeepLeader(u64),
}

#[derive(Debug, thiserror::Error)]
pub enum OrderError {
    #[error("node {0} is not a member; `cluster status` lists them")]
    NotAMember(u64),
    #[error("an edge drains only itself; run this beside node {0} or a voter")]
    FromEdge(u64),
    #[error("node {node} did not confirm; run this beside it: {cause}")]
    Request { node: u64, cause: AppRequestError },
    #[error("the node's directory can't be written: {0}")]
    Disk(#[from] io::Error),
    #[error("the request is malformed")]
    Malformed,
}

impl Fleet {
    pub async fn set_drained(&self, id: u64, drained: bool) -> Result<DrainStatus, OrderError> {
        if id != self.cluster.id() {
            self.ensure_may_order(id)?;
        }
        self.send(id, Order::SetDrained(drained)).await?;

        let until = Instant::now() + HANDOVER_TIMEOUT;
        let leads = || self.cluster.leader() == Some(id);
        while drained && leads() && self.cluster.voters().len() > 1 && Instant::now() < until {
            sleep(POLL_INTERVAL).await;
        }
        Ok(DrainStatus { id, drained, leads: leads(), unavailable_services: Vec::new(), unchanged: false })
    }

    fn ensure_may_order(&self, id: u64) -> Result<(), OrderError> {
        if !self.cluster.status().members.contains_key(&id) {
            return Err(OrderError::NotAMember(id));
        }
        if !self.section().role.holds_keys() {
            return Err(OrderError::FromEdge(id));
        }
        Ok(())
    }

    /// Keeps `prefer_leader` from undoing a manual transfer. A voter that misses this is restarting or cut off.
    pub async fn announce_chosen_leader(&self, leader: u64) {
        let own = self.cluster.status();
        join_all(own.voters.difference(&own.silent).map(|id| self.send(*id, Order::KeepLeader(leader))))
            .await;
    }

    async fn send(&self, node: u64, order: Order) -> Result<(), OrderError> {
        if node == self.cluster.id() {
            return self.execute(order).await;
        }
        let request = [vec![ORDER_REQUEST], codec::encode_record(&order)].concat();
        let response = self.cluster.request(node, request, ORDER_TIMEOUT).await;
        response.map(drop).map_err(|cause| OrderError::Request { node, cause })
    }

    /// The response to [`ORDER_REQUEST`].
    pub async fn handle_order(&self, request: &[u8]) -> Result<Vec<u8>, OrderError> {
        self.execute(codec::decode_record(&request[1..]).map_err(|_| OrderError::Malformed)?).await?;
        Ok(Vec::new())
    }

    async fn execute(&self, order: Order) -> Result<(), OrderError> {
        match order {
            Order::KeepLeader(id) => self.state.lock().chosen_leader = Some(ChosenLeader::new(id)),
            Order::SetDrained(is_drained) => {
                let readiness = self.readiness.clone();
                let saved = spawn_blocking(move || readiness.drain.set(is_drained)).await;
                self.cluster.set_drained(self.readiness.drain.is_on());
                saved.map_err(io::Error::other)??;

                self.state.lock().chosen_leader = None;
                tracing::info!(is_drained, "an operator has changed this node's drain");
            }
        }
        Ok(())
    }
}
