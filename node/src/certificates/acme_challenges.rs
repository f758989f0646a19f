//! Shares the answers to ACME challenges between nodes, because the server's validation may reach any node that has the
//! name. They go straight to the other nodes and not through the log, so an edge can order too.

use crate::consensus::RaftNode;
use acme::{Challenge, Challenges};
use config::ClusterFile;
use futures_util::future::join_all;
use raft::{EDGE_REQUEST, HandlerResult, RaftRole};
use std::{sync::Arc, time::Duration};
use storage::codec;

/// How long a node may take to confirm.
const TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, thiserror::Error)]
enum ChallengeError {
    #[error("an edge gets certificates only for names of this node's RDAP service that no other service has")]
    Name,
    #[error("the challenge is malformed")]
    Malformed,
}

/// The answers that this node gives. Clones share them.
#[derive(Clone)]
pub struct ChallengeExchange {
    pub answers: Arc<Challenges>,
    /// With a stolen edge, nobody must get a certificate for EPP or the control panel.
    edge_names: Arc<[String]>,
}

impl ChallengeExchange {
    pub fn new(file: &ClusterFile, node: u64) -> ChallengeExchange {
        ChallengeExchange { answers: Arc::default(), edge_names: super::rdap_only_names(file, node).into() }
    }

    /// Makes every member answer a challenge. One that is down or has other names doesn't stop the order. Without
    /// `cluster`, only this node answers.
    pub(super) async fn publish(&self, node: u64, cluster: Option<&RaftNode>, challenge: Challenge) {
        let request = [vec![EDGE_REQUEST], codec::encode(&challenge)].concat();
        self.answers.insert(node, challenge);
        let Some(cluster) = cluster else { return };
        let others: Vec<u64> =
            cluster.status().members.into_keys().filter(|node| *node != cluster.id()).collect();
        let replies =
            join_all(others.iter().map(|node| cluster.request(*node, request.clone(), TIMEOUT))).await;
        for (node, reply) in others.iter().zip(replies) {
            if let Err(reason) = reply {
                tracing::info!(node, %reason, "this node won't answer the ACME challenge");
            }
        }
    }

    /// Accepts another node's challenge.
    pub fn handle_request(&self, from: u64, role: RaftRole, request: &[u8]) -> HandlerResult {
        let challenge: Challenge =
            codec::decode(request.get(1..).unwrap_or_default()).map_err(|_| ChallengeError::Malformed)?;
        if role == RaftRole::Edge && !self.edge_names.contains(&challenge.name) {
            return Err(ChallengeError::Name.into());
        }
        if self.answers.insert(from, challenge) {
            Ok(Vec::new())
        } else {
            Err(ChallengeError::Malformed.into())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edge_gets_answers_only_for_rdap() {
        let exchange =
            ChallengeExchange { answers: Arc::default(), edge_names: ["rdap.example".to_owned()].into() };
        let is_accepted = |role, name: &str| {
            let challenge = Challenge { name: name.into(), key_authorization: "token.key".into() };
            exchange
                .handle_request(4, role, &[vec![EDGE_REQUEST], codec::encode(&challenge)].concat())
                .is_ok()
        };
        assert!(is_accepted(RaftRole::Edge, "rdap.example") && is_accepted(RaftRole::Voter, "epp.example"));
        assert!(!is_accepted(RaftRole::Edge, "epp.example"));
    }
}
