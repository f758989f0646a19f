//! Exchanges sealing keys between nodes over mutual TLS. In a rotation, the operator's node sends the new key to every
//! voter and standby. Each node reports the fingerprints of its keys.
//!
//! The leader sends the current keys to members whose bundle is older than these keys.
//!
//! A node accepts a key only if the replicated state has its fingerprint. No node can request a key.

use super::{KeyRing, Secret};
use crate::consensus::Peers;
use cluster::SealingKeys;
use futures_util::future::join_all;
use raft::Role;
use registry::keys::{self, Fingerprint, KeyEpoch, Stage};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::codec;
use tokio::time::{Instant, sleep};
use zeroize::{Zeroize, Zeroizing};

/// How long a node may take to answer.
const ANSWER_LIMIT: Duration = Duration::from_secs(2);
/// How long to try to send a key to a node. The node must first apply the command that proposes the key.
const OFFER_LIMIT: Duration = Duration::from_secs(10);
const RETRY: Duration = Duration::from_millis(100);

/// A request to another node. The order is the wire format: append only.
#[derive(Serialize, Deserialize)]
enum Request {
    /// Asks for the fingerprints of the node's keys.
    Held,
    /// Asks the node to store the key of an epoch.
    Take { epoch: u32, secret: Vec<u8> },
}

/// The answer to a request. The order is the wire format: append only.
#[derive(Debug, Serialize, Deserialize)]
enum Reply {
    Held(BTreeMap<u32, Fingerprint>),
    Taken,
    /// The node does not know the epoch yet, or knows another fingerprint for it.
    NotAnnounced,
}

impl Drop for Request {
    fn drop(&mut self) {
        if let Request::Take { secret, .. } = self {
            secret.zeroize();
        }
    }
}

/// The epochs of each node's keys, or why the node did not answer.
pub type KeysByNode = BTreeMap<u64, Result<BTreeMap<u32, Fingerprint>, String>>;

impl KeyRing {
    /// Answers another node.
    ///
    /// # Errors
    /// Why there is no answer.
    pub async fn answer(
        self: Arc<KeyRing>,
        from: u64,
        role: Role,
        request: Zeroizing<Vec<u8>>,
    ) -> Result<Vec<u8>, String> {
        if role == Role::Edge || !self.seals {
            return Err("edges neither give nor take sealing keys".into());
        }
        let asked: Request =
            codec::decode_record(&request).map_err(|_| "the request can't be read".to_owned())?;
        let reply = match &asked {
            Request::Held => Reply::Held(self.key_fingerprints()),
            Request::Take { epoch, secret } => {
                let secret = Secret::new(secret.as_slice().try_into().map_err(|_| "not a secret")?);
                let (epoch, ring) = (*epoch, self.clone());
                tracing::info!(epoch, from, "a sealing key is offered");
                let taken = tokio::task::spawn_blocking(move || ring.take(epoch, &secret)).await;
                taken.map_err(|e| e.to_string())??
            }
        };
        Ok(codec::encode_record(&reply))
    }

    fn take(&self, epoch: u32, secret: &Secret) -> Result<Reply, String> {
        let offered = Fingerprint(cluster::fingerprint(secret));
        if self.lock().get(&epoch) == Some(&offered) {
            return Ok(Reply::Taken);
        }
        match self.known(epoch)? {
            Some(known) if known.fingerprint == offered && self.may_take(&known) => {
                self.keep(epoch, secret).map(|_| Reply::Taken)
            }
            Some(_) | None => Ok(Reply::NotAnnounced),
        }
    }

    fn may_take(&self, known: &KeyEpoch) -> bool {
        known.stage == Stage::Proposed || (known.is_needed() && self.joined_later())
    }

    /// Sends the key of an epoch to every other voter and standby. Returns their IDs and that of this node.
    ///
    /// # Errors
    /// The key is not on this node, or some nodes did not accept it. The error names each with its reason.
    pub async fn spread(&self, cluster: &Peers, epoch: u32) -> Result<Vec<u64>, String> {
        let keys = SealingKeys::of_node(&self.bundle.dir).map_err(|e| e.to_string())?;
        let secret = keys.by_epoch().get(&epoch).ok_or_else(|| format!("epoch {epoch} is not held here"))?;
        let offered = Request::Take { epoch, secret: secret.to_vec() };
        let offered = Zeroizing::new(codec::encode_record(&offered));
        let others = sealing_members(cluster);
        let offers = others.iter().map(|id| offer(cluster, *id, &offered));
        let failed: Vec<String> = join_all(offers).await.into_iter().filter_map(Result::err).collect();
        if failed.is_empty() {
            return Ok(others.into_iter().chain([self.bundle.node]).collect());
        }
        Err(format!(
            "the key of epoch {epoch} did not reach every node, so nothing is sealed with it: {}; see to \
             these nodes and rotate again",
            failed.join("; ")
        ))
    }

    /// On the leader: sends the current keys to members that lack them, for example because their bundle is older than
    /// a rotation.
    pub async fn hand_over(&self, cluster: &Peers) -> Result<(), String> {
        let needed = keys::all(&self.store.view()).map_err(|fault| fault.to_string())?;
        let needed: Vec<u32> =
            needed.into_iter().filter(|(_, known)| known.is_needed()).map(|(epoch, _)| epoch).collect();
        let lacking = lacking(&needed, &self.keys_by_node(cluster).await);
        if lacking.is_empty() {
            return Ok(());
        }
        let keys = SealingKeys::of_node(&self.bundle.dir).map_err(|e| e.to_string())?;
        for (id, epoch) in lacking.into_iter().filter(|(id, _)| *id != self.bundle.node) {
            let Some(secret) = keys.by_epoch().get(&epoch) else { continue };
            let offered = Request::Take { epoch, secret: secret.to_vec() };
            offer(cluster, id, &Zeroizing::new(codec::encode_record(&offered))).await?;
            tracing::info!(node = id, epoch, "handed a sealing key over to a member that lacked it");
        }
        Ok(())
    }

    /// Asks every voter and standby which keys it has.
    pub async fn keys_by_node(&self, cluster: &Peers) -> KeysByNode {
        let others = sealing_members(cluster);
        let asked = others.iter().map(|id| async move {
            let reply = ask(cluster, *id, &codec::encode_record(&Request::Held)).await;
            let node_keys = reply.and_then(|reply| match reply {
                Reply::Held(node_keys) => Ok(node_keys),
                other => Err(format!("an answer that does not fit: {other:?}")),
            });
            (*id, node_keys)
        });
        let mut all: KeysByNode = join_all(asked).await.into_iter().collect();
        if self.seals {
            all.insert(self.bundle.node, Ok(self.key_fingerprints()));
        }
        all
    }
}

/// Returns which members lack which of the necessary epochs.
fn lacking(needed: &[u32], by_node: &KeysByNode) -> Vec<(u64, u32)> {
    let replies = by_node.iter().filter_map(|(id, reply)| Some((*id, reply.as_ref().ok()?)));
    replies
        .flat_map(|(id, node_keys)| {
            needed.iter().filter(|epoch| !node_keys.contains_key(epoch)).map(move |epoch| (id, *epoch))
        })
        .collect()
}

/// The other members with sealing keys.
fn sealing_members(cluster: &Peers) -> Vec<u64> {
    let status = cluster.status();
    let sealing = status.members.iter().filter(|(id, node)| node.role != Role::Edge && **id != status.id);
    sealing.map(|(id, _)| *id).collect()
}

async fn ask(cluster: &Peers, to: u64, request: &[u8]) -> Result<Reply, String> {
    let answer = cluster.request(to, request.to_vec(), ANSWER_LIMIT).await?;
    codec::decode_record(&answer).map_err(|_| "an answer that can't be read".to_owned())
}

async fn offer(cluster: &Peers, to: u64, request: &[u8]) -> Result<(), String> {
    let until = Instant::now() + OFFER_LIMIT;
    loop {
        let why = match ask(cluster, to, request).await {
            Ok(Reply::Taken) => return Ok(()),
            Ok(Reply::NotAnnounced) => "it has not heard of this epoch".to_owned(),
            Ok(other) => format!("an answer that does not fit: {other:?}"),
            Err(why) => why,
        };
        if Instant::now() >= until {
            return Err(format!("node {to}: {why}"));
        }
        sleep(RETRY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_lacks_a_key_that_is_in_use_is_found_and_the_silent_are_left() {
        let print = |octet| Fingerprint([octet; 8]);
        let by_node = KeysByNode::from([
            (1, Ok(BTreeMap::from([(1, print(1)), (2, print(2)), (3, print(3))]))),
            (2, Ok(BTreeMap::new())),
            (3, Err("not reachable".into())),
            (4, Ok(BTreeMap::from([(2, print(9))]))),
        ]);
        // A different key is not replaced. The operator must decide what to do.
        assert_eq!(lacking(&[2, 3], &by_node), [(2, 2), (2, 3), (4, 3)]);
        assert_eq!(lacking(&[], &by_node), []);
    }
}
