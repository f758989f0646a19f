//! A node that lost its log counts as another node: it takes no part in consensus, can't return under its old id, and
//! is replaced by a node with a new id. Removed nodes get no answers.

use crate::support::{Harness, Node, forged_message_fixtures::PeerRequest};
use raft::{RaftRole, StartError, network::PeerCallError};
use registry::{
    Backend, Freshness, Outcome,
    cluster::node::NodeRole,
    view::{DasStatus, das},
};
use std::{sync::Arc, time::Duration};
use storage::{Log, LogMetaKey, SimDisk, codec};
use test_support::{Deadline, TIMEOUT};

const VOTERS: [RaftRole; 3] = [RaftRole::Voter, RaftRole::Voter, RaftRole::Voter];

async fn write(harness: &Harness, node: &Node, label: &str) {
    let outcome = harness.submit(node, Harness::reserve(label)).await;
    assert!(matches!(outcome, Ok(Outcome::Done(_))), "{label}: {outcome:?}");
}

async fn assert_has(node: &Node, label: &str) {
    let view = node.view(Freshness::Linearizable).await.unwrap();
    assert_eq!(das(&view, &format!("{label}.example")).unwrap(), DasStatus::Reserved, "{label}");
}

/// Waits until a node reports that it was removed.
async fn wait_until_removed(node: &Node) {
    let message = tokio::time::timeout(Duration::from_secs(60), node.removed()).await;
    assert!(message.unwrap().contains("was removed from the cluster"));
}

fn at(harness: &Harness, id: u64) -> usize {
    harness.machines.iter().position(|m| m.id == id).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wiped_voter_can_neither_vote_nor_rejoin() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await.id();
    let emptied = (1..=3).find(|id| *id != leader).unwrap();
    // only the leader and the node that will lose its disks acknowledged this; the third doesn't know it
    let third = (1..=3).find(|id| *id != leader && *id != emptied).unwrap();
    harness.cut(third);
    write(&harness, &harness.node(leader), "kept").await;
    harness.wipe(at(&harness, emptied)).await;
    harness.crash(at(&harness, leader)).await;
    harness.heal();
    harness.start(at(&harness, emptied)).await;
    // if the emptied node voted, the third would lead, and the name would be lost
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert!(
        harness.nodes().iter().all(|node| !node.is_leader()),
        "a leader was elected by a voter without memory"
    );
    assert_eq!(harness.node(emptied).status().last_log, 0, "a node that has no voice took entries");
    let refused = harness.bootstrap(emptied).await.unwrap_err();
    assert!(matches!(refused, StartError::LogLost { .. }), "{refused}");
    let message = refused.to_string();
    assert!(message.contains("`namingo-admin cluster replace-node "), "{message}");
    assert_eq!(message.lines().count(), 1, "{message}");
    harness.start(at(&harness, leader)).await;
    harness.leader().await;
    write(&harness, &harness.node(third), "after").await;
    assert_has(&harness.node(third), "kept").await;
    assert_eq!(harness.node(emptied).status().last_log, 0, "a node that has no voice took entries");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wiped_learner_cannot_rejoin() {
    let mut harness = Harness::new(&[RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    write(&harness, &harness.node(1), "before").await;
    assert_has(&harness.node(2), "before").await;
    harness.wipe(1).await;
    harness.start(1).await;
    let refused = harness.bootstrap(2).await.unwrap_err();
    assert!(matches!(refused, StartError::LogLost { id: 2, .. }), "{refused}");
    write(&harness, &harness.node(1), "after").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_refuses_no_node_before_it_knows_the_initial_members() {
    let mut harness = Harness::new(&[RaftRole::Voter]).await;
    harness.seed().await;
    harness.crash(0).await;
    harness.start(0).await;
    harness.leader().await;
    harness.boot_new(9).await;

    let mut joining = std::pin::pin!(harness.join(9, RaftRole::Edge));
    let early = tokio::time::timeout(Duration::from_secs(1), &mut joining).await;
    assert!(early.is_err(), "{early:?}");

    harness.bootstrap(1).await.unwrap();
    let refused = joining.await.unwrap_err();
    assert!(matches!(refused, StartError::NotAdmitted { id: 9, .. }), "{refused}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_allocated_nodes_join_and_only_with_their_role() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    harness.boot_new(9).await;
    let refused = harness.join(9, RaftRole::Edge).await.unwrap_err();
    assert!(matches!(refused, StartError::NotAdmitted { id: 9, .. }), "{refused}");
    let id = harness.add(NodeRole::Edge).await;
    assert_eq!(id, 10, "every number that is known is in use");
    let refused = harness.join(id, RaftRole::Voter).await.unwrap_err();
    assert!(refused.to_string().contains("allocated as edge, not as voter"), "{refused}");
    harness.join(id, RaftRole::Edge).await.unwrap();
    write(&harness, &harness.node(1), "seen-at-the-edge").await;
    assert_has(&harness.node(id), "seen-at-the-edge").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_was_elected_as_the_only_voter_can_step_aside() {
    let mut harness = Harness::new(&[RaftRole::Voter]).await;
    harness.seed().await;
    for _ in 0..2 {
        let id = harness.add(NodeRole::Voter).await;
        harness.join(id, RaftRole::Voter).await.unwrap();
    }
    write(&harness, &harness.node(3), "before").await;

    harness.lose_entries_of(1);
    write(&harness, &harness.node(3), "after").await;
    assert_ne!(harness.node(3).leader(), Some(1));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_node_gets_no_answers() {
    let mut harness =
        Harness::new(&[RaftRole::Voter, RaftRole::Voter, RaftRole::Voter, RaftRole::Standby]).await;
    harness.seed().await;
    write(&harness, &harness.node(4), "while-a-member").await;
    harness.remove(4, NodeRole::Standby).await;
    wait_until_removed(&harness.node(4)).await;
    assert!(!harness.leader().await.status().members.contains_key(&4));
    let leader = harness.leader().await.id();
    let asked = harness.node(4).status_of(leader, TIMEOUT).await;
    assert!(matches!(asked, Err(PeerCallError::Refused(_))), "{asked:?}");
    assert!(harness.node(4).view(Freshness::Linearizable).await.is_err());

    // a voter that was removed while it was down returns with its log, and must not disturb the others
    let leader = harness.leader().await.id();
    let away = (1..=3).find(|id| *id != leader).unwrap();
    harness.crash(at(&harness, away)).await;
    harness.remove(away, NodeRole::Voter).await;
    let term = harness.leader().await.status().term;
    harness.start(at(&harness, away)).await;
    wait_until_removed(&harness.node(away)).await;
    assert_eq!(harness.leader().await.status().term, term, "a removed node forced an election");
    // without its log it must not pass as a new node
    harness.wipe(at(&harness, away)).await;
    harness.start(at(&harness, away)).await;
    let refused = harness.bootstrap(away).await.unwrap_err();
    assert!(matches!(refused, StartError::Removed { .. }), "{refused}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replacement_joins_by_snapshot_votes_and_carries_the_cluster() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await.id();
    let dead = (1..=3).find(|id| *id != leader).unwrap();
    harness.wipe(at(&harness, dead)).await;
    let count: u64 = test_support::by_size(400, 1_500);
    for n in 0..count {
        write(&harness, &harness.node(leader), &format!("n{n}")).await;
    }
    harness.purge(0).await;
    harness.remove(dead, NodeRole::Voter).await;
    let new = harness.add(NodeRole::Voter).await;
    assert_eq!(new, 4);
    harness.join(new, RaftRole::Voter).await.unwrap();
    let voters = harness.leader().await.voters();
    assert!(voters.contains(&new) && !voters.contains(&dead) && voters.len() == 3, "{voters:?}");
    let node = harness.node(new);
    assert_has(&node, "n0").await;
    assert_has(&node, &format!("n{}", count - 1)).await;

    // a majority of the three: the new node and one of the old ones
    let leader = harness.leader().await.id();
    let second = (1..=4).find(|id| ![dead, new, leader].contains(id)).unwrap_or(leader);
    harness.crash(at(&harness, second)).await;
    harness.leader().await;
    write(&harness, &node, "after-another-loss").await;
    assert_has(&node, "after-another-loss").await;

    // the new node can return with its log too
    harness.crash(at(&harness, new)).await;
    harness.start(at(&harness, new)).await;
    harness.join(new, RaftRole::Voter).await.unwrap();
    assert_has(&harness.node(new), "after-another-loss").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_was_away_listens_to_a_leader_that_joined_meanwhile() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await.id();
    let away = (1..=3).find(|id| *id != leader).unwrap();
    harness.crash(at(&harness, away)).await;
    let new = harness.add(NodeRole::Voter).await;
    harness.join(new, RaftRole::Voter).await.unwrap();
    let deadline = Deadline::start();
    while !harness.node(new).is_leader() {
        // a voter must compare its clock with the others before it can lead
        let handed = harness.node(leader).transfer_leader(new).await;
        deadline.check(format_args!("the new voter leads: {handed:?}"));
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    write(&harness, &harness.node(new), "by-the-new-leader").await;
    harness.start(at(&harness, away)).await;
    assert_has(&harness.node(away), "by-the-new-leader").await;
    assert!(harness.node(away).status().voters.contains(&new));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn neither_the_leader_nor_the_last_voter_is_removed() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Standby]).await;
    harness.seed().await;
    write(&harness, &harness.node(2), "so-it-knows-the-leader").await;
    let leads = harness.node(2).remove(1).await.unwrap_err().to_string();
    assert!(leads.contains("transfer-leader"), "{leads}");
    harness.node(2).remove(7).await.unwrap();
    write(&harness, &harness.node(2), "as-before").await;
}

/// Checks that a start is refused, with the commands to replace the node.
async fn assert_start_refused(harness: &mut Harness, i: usize) {
    let refused = harness.try_start(i).await.expect_err("it started");
    assert!(matches!(refused, StartError::LogLost { .. }), "{refused}");
    assert_names_replace_command(&refused);
}

fn assert_names_replace_command(refused: &StartError) {
    let message = refused.to_string();
    assert!(message.contains("`namingo-admin cluster replace-node "), "{message}");
    assert_eq!(message.lines().count(), 1, "{message}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voter_without_its_log_cannot_rejoin() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let (leader, lost) = leader_and_other(&harness).await;
    harness.wait_until_flushed(lost).await;
    let i = at(&harness, lost);
    harness.crash(i).await;
    harness.machines[i].log_disk = SimDisk::new();
    assert_start_refused(&mut harness, i).await;
    assert_start_refused(&mut harness, i).await;
    // a log that was created later doesn't have the incarnation that the cluster knows
    let log = Arc::new(Log::open(Arc::new(harness.machines[i].log_disk.clone())).unwrap());
    log.put_meta(LogMetaKey::Incarnation, codec::encode_record(&77_u128).into(), Box::new(drop));
    log.flush().unwrap();
    drop(log);
    assert_start_refused(&mut harness, i).await;
    write(&harness, &harness.node(leader), "after").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_lost_its_state_and_kept_its_log_does_not_start_with_a_gap() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let (leader, lost) = leader_and_other(&harness).await;
    let i = at(&harness, lost);
    // nothing was purged yet, so the log can restore the whole state
    harness.crash(i).await;
    harness.machines[i].state_disk = SimDisk::new();
    harness.start(i).await;
    assert_has(&harness.node(lost), "kept").await;
    harness.wait_until_flushed(lost).await;
    harness.purge(0).await;
    harness.crash(i).await;
    harness.machines[i].state_disk = SimDisk::new();
    let refused = harness.try_start(i).await.expect_err("it started");
    assert!(matches!(refused, StartError::StateLost { state: 0, .. }), "{refused}");
    assert_names_replace_command(&refused);
    write(&harness, &harness.node(leader), "after").await;
}

/// The leader, and another voter that has the name `kept`.
async fn leader_and_other(harness: &Harness) -> (u64, u64) {
    let leader = harness.leader().await.id();
    let other = (1..=3).find(|id| *id != leader).unwrap();
    assert_has_after_write(harness, other, "kept").await;
    (leader, other)
}

async fn assert_has_after_write(harness: &Harness, id: u64, label: &str) {
    write(harness, &harness.node(id), label).await;
    assert_has(&harness.node(id), label).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_can_not_end_other_nodes() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Voter, RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    assert_has_after_write(&harness, 1, "before").await;
    harness.forge(4, |hello| hello.gone = true);
    let nodes: Vec<Node> = (1..=3).map(|id| harness.node(id)).collect();
    let ended = nodes.iter().map(|node| tokio::time::timeout(Duration::from_secs(9), node.removed()));
    for (message, node) in futures_util::future::join_all(ended).await.into_iter().zip(&nodes) {
        assert!(message.is_err(), "node {} believed an edge: {message:?}", node.id());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn edge_cannot_vouch_for_an_unknown_peer() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Voter, RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    harness.forge(4, |hello| {
        hello.index = 1 << 40;
        hello.members.insert(9, raft::NodeInfo::default());
    });
    for _ in 0..30 {
        assert!(
            !harness.is_answered(9, 1, &PeerRequest::Status).await,
            "a stranger is heard at an edge's word"
        );
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn edge_cannot_request_a_recomputation() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    let index = harness.node(1).store().applied();
    let digest = |recompute| PeerRequest::Digest { index, recompute };
    assert!(harness.is_answered(2, 1, &digest(false)).await, "what an edge that is to withdraw asks");
    assert!(!harness.is_answered(2, 1, &digest(true)).await, "a full scan at an edge's word");
}
