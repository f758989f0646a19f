//! Peers that lie. An edge or a removed node has a valid certificate. Whatever it sends or answers, it must not depose
//! a leader, crash a node or use up the terms. A single number from a voter must not do so either.

use crate::support::{Harness, forged_message_fixtures};
use parking_lot::Mutex;
use raft::{
    RaftRole::{self, Edge, Standby, Voter},
    network::PeerService,
};
use registry::{Backend, Freshness, Outcome, cluster::node::NodeRole};
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use test_support::{Deadline, by_size};

/// Elections that a busy machine may cause during a test. Each lie that is believed would cause one too.
const ELECTIONS: u64 = 2;
/// How far a false term is ahead: by one, by as much as is still accepted, by more than that, and almost the maximum.
const TERMS: [u64; 4] = [1, 1_000, 1 << 40, u64::MAX - 1];
/// The leader backs off after a forged response, so more writes would not bring the next one sooner.
const ROUND_PAUSE: Duration = Duration::from_millis(100);

/// The second byte of the request that ends a transfer.
const SNAPSHOT_END: u8 = 11;

/// The terms used in lies.
fn terms(now: u64) -> impl Iterator<Item = u64> {
    TERMS.into_iter().map(move |ahead| now.saturating_add(ahead).min(u64::MAX - 1))
}

/// The number of panics. The runtime hides panics in tasks, and consensus is a task. In production they end the
/// process.
static PANICS: AtomicUsize = AtomicUsize::new(0);

fn count_panics() {
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        PANICS.fetch_add(1, Ordering::Relaxed);
        before(info);
    }));
}

/// A cluster with a lying peer.
struct Scenario {
    harness: Harness,
    term: u64,
}

impl Scenario {
    async fn new(roles: &[RaftRole]) -> Scenario {
        count_panics();
        let harness = Harness::new(roles).await;
        harness.seed().await;
        let term = harness.leader().await.status().term;
        Scenario { harness, term }
    }

    /// Three voters, from which a new node needs a snapshot.
    async fn with_purged_log() -> Scenario {
        let stage = Scenario::new(&[Voter, Voter, Voter]).await;
        for n in 0..by_size(400, 1_200) {
            let leader = stage.harness.leader().await;
            assert!(stage.harness.submit(&leader, Harness::reserve(&format!("n{n}"))).await.is_ok());
        }
        stage.harness.purge(0).await;
        stage
    }

    /// Checks that every voter accepts a write and a read, and that the term has hardly grown.
    async fn assert_available(&self, during: &str) {
        for id in self.harness.leader().await.voters() {
            let node = self.harness.node(id);
            let label = format!("{during}-{id}");
            let outcome = self.harness.submit(&node, Harness::reserve(&label)).await;
            assert!(matches!(outcome, Ok(Outcome::Done(_))), "{label}: {outcome:?}");
            assert!(node.view(Freshness::Linearizable).await.is_ok(), "{label}");
            let term = node.status().term;
            assert!(term <= self.term + ELECTIONS, "{label}: the term went from {} to {term}", self.term);
            assert_eq!(PANICS.load(Ordering::Relaxed), 0, "{label}: a node would have ended");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_answers_of_a_learner_depose_nobody() {
    for role in [Edge, Standby] {
        let stage = Scenario::new(&[Voter, Voter, Voter, role]).await;
        let leader = stage.harness.leader().await.id();
        let all: Vec<_> = terms(stage.term)
            .flat_map(|term| forged_message_fixtures::forged_responses(4, leader, term))
            .collect();
        let count = all.len();
        let sent = Arc::new(AtomicUsize::new(0));
        let next = sent.clone();
        stage
            .harness
            .forge_responses(4, move || all[next.fetch_add(1, Ordering::Relaxed) % all.len()].clone());
        let mut round = 0;
        for nth in 1..=by_size(count, 2 * count) {
            let deadline = Deadline::start();
            while sent.load(Ordering::Relaxed) < nth {
                deadline.check(format_args!("forged response {nth} is sent"));
                round += 1;
                stage.assert_available(&format!("{role}{round}")).await;
                tokio::time::sleep(ROUND_PAUSE).await;
            }
        }
    }
}

/// A node that needs purged log gets a snapshot, which has its own kinds of responses.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_answers_of_an_edge_to_a_snapshot_depose_nobody() {
    let mut stage = Scenario::with_purged_log().await;
    let edge = stage.harness.add(NodeRole::Edge).await;
    let leader = stage.harness.leader().await.id();
    let all: Vec<_> = terms(stage.term)
        .flat_map(|term| forged_message_fixtures::forged_responses(edge, leader, term))
        .collect();
    let count = all.len();
    let sent = Arc::new(AtomicUsize::new(0));
    let next = sent.clone();
    // each response twice: to the announcement and to what follows
    stage
        .harness
        .forge_responses(edge, move || all[next.fetch_add(1, Ordering::Relaxed) / 2 % all.len()].clone());
    stage.harness.join(edge, Edge).await.unwrap();
    for nth in 1..=count {
        let deadline = Deadline::start();
        while sent.load(Ordering::Relaxed) < nth {
            deadline.check(format_args!("forged response {nth} is sent"));
            stage.assert_available(&format!("told{}", sent.load(Ordering::Relaxed))).await;
            tokio::time::sleep(ROUND_PAUSE).await;
        }
    }
}

/// Only the last response of a transfer has a vote, so the edge is honest until then.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_higher_vote_at_the_end_of_a_snapshot_deposes_nobody() {
    let mut stage = Scenario::with_purged_log().await;
    let edge = stage.harness.add(NodeRole::Edge).await;
    let lie = forged_message_fixtures::snapshot_response(stage.term + 1_000, edge, true);
    let lie = Arc::new(Mutex::new(Some(lie)));
    let unsent = lie.clone();
    stage.harness.intercept_snapshots(move |from, node, request| {
        let forged = unsent.lock().take_if(|_| request[1] == SNAPSHOT_END);
        async move {
            let response = node.handle(from, request).await;
            Ok(forged.unwrap_or(response))
        }
    });
    stage.harness.join(edge, Edge).await.unwrap();

    let deadline = Deadline::start();
    while lie.lock().is_some() {
        deadline.check("the edge lies");
        tokio::time::sleep(ROUND_PAUSE).await;
    }

    // The edge gets a later entry only after the leader has handled the lie.
    let at_lie = stage.harness.leader().await.store().applied();
    let mut round = 0;
    while stage.harness.node(edge).store().applied() <= at_lie {
        deadline.check("the edge catches up");
        round += 1;
        stage.assert_available(&format!("round{round}")).await;
        tokio::time::sleep(ROUND_PAUSE).await;
    }
    stage.assert_available("afterwards").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn false_requests_change_no_leader() {
    let stage = Scenario::new(&[Voter, Voter, Voter, Edge]).await;
    let leader = stage.harness.leader().await.id();
    let voter = (1..=3).find(|id| *id != leader).unwrap();
    // an edge, an unknown peer, and a voter with terms that no honest voter would use
    for (from, terms) in [
        (4, terms(stage.term).collect()),
        (9, terms(stage.term).collect()),
        (voter, vec![1 << 40, u64::MAX - 1]),
    ] {
        for to in (1..=4).filter(|to| *to != from) {
            for request in
                terms.iter().flat_map(|term| forged_message_fixtures::forged_requests(from, to, *term))
            {
                stage.harness.send(from, to, request).await;
            }
        }
        stage.assert_available(&format!("asked-by-{from}")).await;
    }
}

/// A new node has no membership yet, so it doesn't know who is an edge.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_node_ignores_edges_and_removed_nodes() {
    let mut stage = Scenario::new(&[Voter, Voter, Voter, Edge, Standby]).await;
    stage.harness.remove(5, NodeRole::Standby).await;
    let new = stage.harness.add(NodeRole::Voter).await;
    stage.harness.restrict_access(new, Some(4));
    let harness = &stage.harness;
    let besieged = async {
        let deadline = Deadline::start();
        while !harness.leader().await.status().members.contains_key(&new) {
            deadline.check("the leader adds the new node");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        // the leader has added the node but can't reach it
        for _ in 0..10 {
            tokio::time::sleep(Duration::from_millis(100)).await;
            for liar in [4, 5] {
                harness.restrict_access(new, Some(liar));
                for request in terms(stage.term)
                    .flat_map(|term| forged_message_fixtures::forged_requests(liar, new, term))
                {
                    harness.send(liar, new, request).await;
                }
            }
        }
        harness.restrict_access(new, None);
    };
    let (joined, ()) = futures_util::future::join(harness.join(new, Voter), besieged).await;
    joined.unwrap();
    stage.assert_available("joined").await;
    assert!(stage.harness.leader().await.voters().contains(&new));
}
