//! Asks a peer whether it leads, for a node whose own consensus has not started.

use super::status::RaftStatus;
use crate::{
    network::{Network, TrafficClass},
    peer::messages::{self, PeerRequest},
    type_config::{LiveConfig, NodeInfo},
};
use std::time::Duration;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// Whether the node `id` at `address` says that it leads, and hears a majority. A follower's word would not do, because
/// it goes on naming a leader that is gone.
pub async fn peer_leads(net: &impl Network, id: u64, address: String) -> bool {
    let node = NodeInfo { raft: address, ..NodeInfo::default() };
    let request = messages::encode(&PeerRequest::<LiveConfig>::Status);
    let response = net.call(id, &node, TrafficClass::Forward, request, RESPONSE_TIMEOUT).await;
    let Ok(status) = response.and_then(|bytes| messages::call_result::<RaftStatus>(&bytes)) else {
        return false;
    };
    let heard = status.voters.difference(&status.silent).count();
    status.leader == Some(id) && 2 * heard > status.voters.len()
}
