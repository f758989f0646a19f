//! Exchanges sealing keys between nodes over mutual TLS. In a rotation, the operator's node sends the new key to every
//! voter and standby. Each node reports the fingerprints of its keys.
//!
//! The leader sends the current keys to members whose bundle is older than these keys.
//!
//! A node accepts a key only if the replicated state has its fingerprint. No node can request a key.

use super::{KeyRing, KeyRingError, Secret};
use crate::consensus::RaftNode;
use config::SealingKeys;
use futures_util::future::join_all;
use raft::RaftRole;
use registry::crypto::{
    keys,
    keys::{EpochStage, KeyEpoch, KeyFingerprint},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::codec;
use tokio::time::{Instant, sleep};
use zeroize::{Zeroize, Zeroizing};

/// How long a node may take to answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long to try to send a key to a node. The node must first apply the command that proposes the key.
const OFFER_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// A request to another node. The order is the wire format: append only.
#[derive(Serialize, Deserialize)]
enum KeyRequest {
    /// Asks for the fingerprints of the node's keys.
    Held,
    /// Asks the node to store the key of an epoch.
    Take { epoch: u32, secret: Vec<u8> },
}

/// The response to a request. The order is the wire format: append only.
#[derive(Debug, Serialize, Deserialize)]
enum KeyResponse {
    Held(BTreeMap<u32, KeyFingerprint>),
    Taken,
    /// The node does not know the epoch yet, or knows another fingerprint for it.
    NotAnnounced,
}

impl Drop for KeyRequest {
    fn drop(&mut self) {
        if let KeyRequest::Take { secret, .. } = self {
            secret.zeroize();
        }
    }
}

/// The epochs of each node's keys, or why the node did not answer.
pub type KeysByNode = BTreeMap<u64, Result<BTreeMap<u32, KeyFingerprint>, KeyRingError>>;

impl KeyRing {
    /// Handles another node's request.
    pub async fn handle_request(
        self: Arc<KeyRing>,
        from: u64,
        role: RaftRole,
        request: Zeroizing<Vec<u8>>,
    ) -> Result<Vec<u8>, KeyRingError> {
        if role == RaftRole::Edge || !self.holds_keys {
            return Err(KeyRingError::ExchangeWithEdge);
        }
        let asked: KeyRequest = codec::decode_record(&request).map_err(|_| KeyRingError::MalformedRequest)?;
        let reply = match &asked {
            KeyRequest::Held => KeyResponse::Held(self.key_fingerprints()),
            KeyRequest::Take { epoch, secret } => {
                let secret =
                    Secret::new(secret.as_slice().try_into().map_err(|_| KeyRingError::MalformedSecret)?);
                let epoch = *epoch;
                let key_ring = self.clone();
                tracing::info!(epoch, from, "a sealing key is offered");
                let taken = tokio::task::spawn_blocking(move || key_ring.accept_key(epoch, &secret)).await;
                taken??
            }
        };
        Ok(codec::encode_record(&reply))
    }

    fn accept_key(&self, epoch: u32, secret: &Secret) -> Result<KeyResponse, KeyRingError> {
        let offered = KeyFingerprint(config::fingerprint(secret));
        if self.key_fingerprints.lock().get(&epoch) == Some(&offered) {
            return Ok(KeyResponse::Taken);
        }
        match self.epoch_state(epoch)? {
            Some(known) if known.fingerprint == offered && self.may_accept(&known) => {
                self.store_key(epoch, secret).map(|_| KeyResponse::Taken)
            }
            Some(_) | None => Ok(KeyResponse::NotAnnounced),
        }
    }

    fn may_accept(&self, known: &KeyEpoch) -> bool {
        known.stage == EpochStage::Proposed || (known.is_needed() && self.joined_later())
    }

    /// Sends the key of an epoch to every other voter and standby. Returns their IDs and that of this node.
    ///
    /// # Errors
    /// The key is not on this node, or some nodes did not accept it. The error names each with its reason.
    pub async fn distribute(&self, cluster: &RaftNode, epoch: u32) -> Result<Vec<u64>, KeyRingError> {
        let keys = SealingKeys::load_for_node(&self.bundle.dir)?;
        let secret = keys.by_epoch().get(&epoch).ok_or(KeyRingError::NotHeld(epoch))?;
        let offered = KeyRequest::Take { epoch, secret: secret.to_vec() };
        let offered = Zeroizing::new(codec::encode_record(&offered));
        let others = sealing_members(cluster);
        let offers = others.iter().map(|id| offer(cluster, *id, &offered));
        let failed: Vec<_> = join_all(offers).await.into_iter().filter_map(Result::err).collect();
        if failed.is_empty() {
            return Ok(others.into_iter().chain([self.bundle.node]).collect());
        }
        Err(KeyRingError::NotDistributed { epoch, failures: failed })
    }

    /// On the leader: sends the current keys to members that lack them, for example because their bundle is older than
    /// a rotation.
    pub async fn hand_over(&self, cluster: &RaftNode) -> Result<(), KeyRingError> {
        let needed = keys::all(&self.store.view())?;
        let needed: Vec<u32> =
            needed.into_iter().filter(|(_, known)| known.is_needed()).map(|(epoch, _)| epoch).collect();
        let lacking = missing_keys(&needed, &self.keys_by_node(cluster).await);
        if lacking.is_empty() {
            return Ok(());
        }
        let keys = SealingKeys::load_for_node(&self.bundle.dir)?;
        for (id, epoch) in lacking.into_iter().filter(|(id, _)| *id != self.bundle.node) {
            let Some(secret) = keys.by_epoch().get(&epoch) else { continue };
            let offered = KeyRequest::Take { epoch, secret: secret.to_vec() };
            offer(cluster, id, &Zeroizing::new(codec::encode_record(&offered))).await?;
            tracing::info!(node = id, epoch, "handed a sealing key over to a member that lacked it");
        }
        Ok(())
    }

    /// Asks every voter and standby which keys it has.
    pub async fn keys_by_node(&self, cluster: &RaftNode) -> KeysByNode {
        let others = sealing_members(cluster);
        let asked = others.iter().map(|id| async move {
            let reply = send_request(cluster, *id, &codec::encode_record(&KeyRequest::Held)).await;
            let node_keys = reply.and_then(|reply| match reply {
                KeyResponse::Held(node_keys) => Ok(node_keys),
                other => Err(KeyRingError::UnexpectedResponse(format!("{other:?}"))),
            });
            (*id, node_keys)
        });
        let mut all: KeysByNode = join_all(asked).await.into_iter().collect();
        all.insert(self.bundle.node, Ok(self.key_fingerprints()));
        all
    }
}

/// Returns which members lack which of the necessary epochs.
fn missing_keys(needed: &[u32], by_node: &KeysByNode) -> Vec<(u64, u32)> {
    let replies = by_node.iter().filter_map(|(id, reply)| Some((*id, reply.as_ref().ok()?)));
    replies
        .flat_map(|(id, node_keys)| {
            needed.iter().filter(|epoch| !node_keys.contains_key(epoch)).map(move |epoch| (id, *epoch))
        })
        .collect()
}

/// The other members with sealing keys.
fn sealing_members(cluster: &RaftNode) -> Vec<u64> {
    let status = cluster.status();
    let sealing = status.members.iter().filter(|(id, node)| node.role != RaftRole::Edge && **id != status.id);
    sealing.map(|(id, _)| *id).collect()
}

async fn send_request(cluster: &RaftNode, to: u64, request: &[u8]) -> Result<KeyResponse, KeyRingError> {
    let response = cluster.request(to, request.to_vec(), RESPONSE_TIMEOUT).await?;
    codec::decode_record(&response).map_err(|_| KeyRingError::MalformedResponse)
}

async fn offer(cluster: &RaftNode, to: u64, request: &[u8]) -> Result<(), KeyRingError> {
    let until = Instant::now() + OFFER_TIMEOUT;
    loop {
        let reason = match send_request(cluster, to, request).await {
            Ok(KeyResponse::Taken) => return Ok(()),
            Ok(KeyResponse::NotAnnounced) => KeyRingError::NotAnnounced,
            Ok(other) => KeyRingError::UnexpectedResponse(format!("{other:?}")),
            Err(reason) => reason,
        };
        if Instant::now() >= until {
            return Err(KeyRingError::Offer { node: to, cause: Box::new(reason) });
        }
        sleep(RETRY_DELAY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_missing_keys_and_skips_unreachable_nodes() {
        let print = |byte| KeyFingerprint([byte; 8]);
        let by_node = KeysByNode::from([
            (1, Ok(BTreeMap::from([(1, print(1)), (2, print(2)), (3, print(3))]))),
            (2, Ok(BTreeMap::new())),
            (3, Err(KeyRingError::MalformedResponse)),
            (4, Ok(BTreeMap::from([(2, print(9))]))),
        ]);
        // A different key is not replaced. The operator must decide what to do.
        assert_eq!(missing_keys(&[2, 3], &by_node), [(2, 2), (2, 3), (4, 3)]);
        assert_eq!(missing_keys(&[], &by_node), []);
    }
}
