//! Read index (Raft dissertation, 6.4): confirms that this node still leads, and returns the index that a reader must
//! wait for.
//!
//! A leader can serve a read if, after the read arrived, a majority of the voters still follows no later leader. It
//! asks them outside of consensus for the vote in their logs. A node stores its vote before it acts on it, so this
//! reveals every voter that helped to elect a later leader. No read may rely on openraft's leader lease, because
//! `fast_failover` elects a leader before that lease ends.
//!
//! The leader asks only as many voters as it needs, first those that answered fastest lately. If they are slow, it asks
//! the others too. If the read comes from a voter, its request already contains its vote.

use crate::{
    health::is_majority,
    network::{Network, TrafficClass},
    peer::messages::{PeerRequest, ReadIndex},
    shared_node_state::Node,
    type_config::{Leader, NodeInfo, TypeConfig, Vote},
};
use futures_util::{
    StreamExt,
    future::{Either, select},
    stream::FuturesUnordered,
};
use openraft::{ServerState, async_runtime::WatchReceiver, type_config::TypeConfigExt};
use std::{collections::BTreeSet, pin::pin, sync::Arc, time::Duration};
use storage::{LogMetaKey, codec};

/// How long to wait for a majority.
const TIMEOUT: Duration = Duration::from_millis(500);
/// After this time the remaining voters are asked too.
const HEDGE_DELAY: Duration = Duration::from_millis(10);

impl<C: TypeConfig, N: Network> Node<C, N> {
    /// The vote stored in the log.
    fn vote(&self) -> Option<Vote> {
        let bytes = self.log.get_meta(LogMetaKey::Vote)?;
        let vote = codec::decode_record(&bytes);
        vote.inspect_err(|error| tracing::error!(%error, "the vote in the log can't be read")).ok()
    }

    /// The leader that this node voted for. It may be this node itself.
    pub(crate) fn voted_for(&self) -> Option<Leader> {
        self.vote().map(|vote| vote.leader_id)
    }

    /// [`Node::own_read_index`] for a peer. `requester` is that peer and the leader it follows. A separate task,
    /// because it asks other nodes, and answering them can involve asking again.
    pub(crate) async fn read_index_for_peer(self: &Arc<Self>, requester: Option<(u64, Leader)>) -> ReadIndex {
        let node = self.clone();
        C::spawn(async move { node.own_read_index(requester, TrafficClass::Forward).await }).await.ok()?
    }

    /// An index that covers everything acknowledged before this call. `None` unless this node leads and a majority
    /// confirms it within half a second. The voters are asked over `lane`.
    pub(crate) async fn own_read_index(
        &self,
        requester: Option<(u64, Leader)>,
        lane: TrafficClass,
    ) -> ReadIndex {
        let (leader, index) = self.acknowledged()?;
        if let Some((peer, _)) = requester {
            self.leader_state.want(peer, index);
        }
        let mut followers = BTreeSet::from([self.id]);
        followers.extend(requester.filter(|(_, follows)| *follows == leader).map(|(id, _)| id));
        let confirmed = C::timeout(TIMEOUT, self.is_confirmed(leader, followers, lane)).await;
        confirmed.unwrap_or(false).then_some(index)
    }

    /// If this node leads: its leader id, and the highest index that may have been acknowledged. That is what it has
    /// applied or told others to be committed. Until it has applied an entry of its own term, it is the whole log.
    fn acknowledged(&self) -> Option<(Leader, u64)> {
        let vote = self.vote()?;
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        // the vote alone isn't enough: after a restart, the announced index is lost
        if metrics.vote != vote || metrics.state != ServerState::Leader {
            return None;
        }
        let leader = vote.leader_id;
        if metrics.last_applied.is_some_and(|id| id.leader_id == leader) {
            return Some((leader, self.store.applied().max(self.leader_state.announced())));
        }
        let (index, _) = self.log.bounds().ok()?.1?;
        Some((leader, index))
    }

    /// Whether a majority follows `leader`. `followers` already reported it.
    async fn is_confirmed(&self, leader: Leader, mut followers: BTreeSet<u64>, lane: TrafficClass) -> bool {
        // The newest membership in this log, or the previous one while a change is being written. Either will do, because
        // the majorities of two successive memberships intersect. openraft adds a joint one where they would not.
        let (configs, mut others) = self.quorum(&followers);

        self.leader_state.sort(&mut others);
        let needed = (0..=others.len()).find(|n| {
            let hoped: BTreeSet<u64> =
                followers.iter().copied().chain(others[..*n].iter().map(|(id, _)| *id)).collect();
            is_majority(&configs, &hoped)
        });
        let (now, later) = match needed {
            None => return false,
            Some(0) => return true,
            Some(needed) => others.split_at(needed),
        };

        // Only as many voters as a majority needs are asked at first. The rest follow if one fails or is late.
        let ask = |(id, node): &(u64, NodeInfo)| self.confirm_with(leader, *id, node.clone(), lane);
        let mut later = Some(later);
        let mut asked: FuturesUnordered<_> = now.iter().map(ask).collect();
        let mut hedge = pin!(C::sleep(HEDGE_DELAY));
        loop {
            let response = match later {
                None => asked.next().await,
                Some(_) => match select(asked.next(), hedge.as_mut()).await {
                    Either::Left((response, _)) => response,
                    Either::Right(_) => Some(None),
                },
            };

            match response {
                None => return false,
                Some(Some(id)) => {
                    self.leader_state.answered(id);
                    followers.insert(id);
                    if is_majority(&configs, &followers) {
                        return true;
                    }
                }
                Some(None) => asked.extend(later.take().into_iter().flatten().map(ask)),
            }
        }
    }

    /// The voter sets that each need a majority, and the voters not yet in `followers`.
    fn quorum(&self, followers: &BTreeSet<u64>) -> (Vec<BTreeSet<u64>>, Vec<(u64, NodeInfo)>) {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let configs = membership.get_joint_config();
        let voters: BTreeSet<u64> = configs.iter().flatten().copied().collect();
        let others =
            voters.difference(followers).filter_map(|id| Some((*id, membership.get_node(id)?.clone())));
        (configs.clone(), others.collect())
    }

    /// The voter's id, if it follows `leader`.
    async fn confirm_with(&self, leader: Leader, id: u64, node: NodeInfo, lane: TrafficClass) -> Option<u64> {
        let follows: Option<Leader> =
            self.call_on(lane, id, &node, &PeerRequest::Follows, TIMEOUT).await.ok()?;
        (follows == Some(leader)).then_some(id)
    }
}
