//! Moves of members to other addresses. A node that starts elsewhere tells the members that it knows. They remember it
//! at once, so that an election is possible, and the leader writes it into the membership.
//!
//! Only the node itself can announce a move, because its certificate proves who it is. A wrong address harms only its
//! own node: a connection to another node's address fails at the handshake.

use super::{
    bootstrap::ROUND_INTERVAL,
    members::{Members, MembershipError},
};
use crate::{
    network::{Network, PeerCallError, RemoteError, TrafficClass},
    peer::messages::PeerRequest,
    type_config::{NodeInfo, TypeConfig},
};
use futures_util::future::join_all;
use openraft::{ChangeMembers, type_config::TypeConfigExt};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// How long a member may take to answer.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);
/// The log says what the node waits for, once in this many rounds.
const LOG_EVERY: u64 = 50;
const LOG_AT: u64 = 10;

impl<C: TypeConfig, N: Network> Members<C, N> {
    /// Announces this node's address until the membership has it. `listed`: where others may be if they moved too.
    pub(crate) async fn announce(self: &Arc<Self>, raft: &str, listed: &BTreeMap<u64, String>) {
        let own = self.node.id;
        let mut rounds = 0_u64;
        while self.node.listed(own).is_none_or(|member| member.raft != raft) {
            rounds += 1;
            // until it is a member, its request to join has the address
            if self.node.listed(own).is_some() {
                self.notify_members(raft, listed).await;
                if rounds % LOG_EVERY == LOG_AT {
                    tracing::warn!(raft, "the cluster does not know this node's new address yet");
                }
            }
            C::sleep(ROUND_INTERVAL).await;
        }
    }

    async fn notify_members(self: &Arc<Self>, raft: &str, listed: &BTreeMap<u64, String>) {
        if self.node.is_leader() {
            let moved = self.handle_address_change(self.node.id, raft.to_owned()).await;
            return moved
                .unwrap_or_else(|reason| tracing::debug!(%reason, "this node's address is not changed yet"));
        }
        let mut asked = Vec::new();
        for (id, member) in self.node.members().into_iter().filter(|(id, _)| *id != self.node.id) {
            // on a lane of its own, because a call to an address where nobody is can take long
            let elsewhere = listed.get(&id).filter(|at| **at != member.raft);
            let elsewhere = elsewhere.map(|at| NodeInfo { raft: at.clone(), ..member.clone() });
            asked.extend(elsewhere.map(|there| (TrafficClass::Snapshot, id, there)));
            asked.push((TrafficClass::Forward, id, member));
        }
        let request = &PeerRequest::Moved { raft: raft.to_owned() };
        join_all(asked.iter().map(|(lane, id, member)| async move {
            let reply: Result<Result<(), RemoteError>, PeerCallError> =
                self.node.call_on(*lane, *id, member, request, RESPONSE_TIMEOUT).await;
            tracing::debug!(peer = id, at = member.raft, ?reply, "told of this node's new address");
        }))
        .await;
    }

    /// Learns from member `id` itself that it has moved.
    ///
    /// # Errors
    /// The membership is not changed yet.
    pub(crate) async fn handle_address_change(
        self: &Arc<Self>,
        id: u64,
        raft: String,
    ) -> Result<(), MembershipError> {
        let member = self.node.listed(id).ok_or(MembershipError::NotAMember(id))?;
        if id != self.node.id && !self.node.leader_state.record_address(id, member.raft.clone(), raft.clone())
        {
            return Err(MembershipError::MovedRecently(id));
        }
        if member.raft == raft {
            return Ok(());
        }
        if !self.node.is_leader() {
            return Err(MembershipError::NotLeader(self.node.id));
        }
        self.finish_change().await?;
        let from = member.raft.clone();
        let moved = NodeInfo { raft: raft.clone(), ..member };
        self.change(ChangeMembers::SetNodes(BTreeMap::from([(id, moved)]))).await?;
        tracing::info!(node = id, from, to = raft, "the node has moved");
        Ok(())
    }
}
