//! Limits on writes: which ones wait, which are refused, and that refused ones were never proposed.

use crate::support::{Harness, LOST_ONCE, Node};
use raft::{RaftRole, WriteLimits};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, RegistrarId, Unavailable,
    engine::feature_level::LevelRaise,
    registrar::WriteBudget,
    repository::{RepositorySettings, SettingsSet},
};
use storage::{Read, WritePressure};
use test_support::{Deadline, TIMEOUT};
use tokio::task::JoinHandle;

const VOTERS: [RaftRole; 3] = [RaftRole::Voter, RaftRole::Voter, RaftRole::Voter];

/// Starts a write by a registrar. The registry refuses it, but that outcome goes through the log like any other.
fn write(harness: &Harness, node: &Node, n: usize) -> JoinHandle<Result<Outcome, Unavailable>> {
    let (node, svtrid) = (node.clone(), harness.svtrid(node.id()));
    tokio::spawn(async move {
        node.submit(Harness::reserve(&format!("n{n}")), Actor::Registrar(RegistrarId(9)), svtrid).await
    })
}

fn is_decided(outcome: &Result<Outcome, Unavailable>) -> bool {
    matches!(outcome, Ok(Outcome::Refused(_)))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn write_over_the_limit_waits_and_is_refused() {
    const BOUND: usize = 4;
    let harness =
        Harness::with_limits(&VOTERS, WriteLimits { writes: BOUND, ..WriteLimits::default() }).await;
    harness.seed().await;
    let leader = harness.leader().await;
    (1..=3).filter(|id| *id != leader.id()).for_each(|id| harness.cut(id));
    // without a majority no write can finish
    let writes: Vec<_> = (0..BOUND).map(|n| write(&harness, &leader, n)).collect();
    let deadline = Deadline::start();
    while leader.write_stats().in_progress < BOUND as u64 {
        deadline.check("the first writes are in progress");
        tokio::task::yield_now().await;
    }
    let late = write(&harness, &leader, BOUND);
    while leader.write_stats().waiting == 0 {
        deadline.check("the late write waits");
        tokio::task::yield_now().await;
    }
    assert_eq!(late.await.unwrap(), Err(Unavailable::Busy));
    assert_eq!(leader.write_stats().refused.node, 1);
    harness.heal();
    for one in writes {
        let outcome = one.await.unwrap();
        assert!(is_decided(&outcome) || matches!(outcome, Err(Unavailable::Unknown { .. })), "{outcome:?}");
    }
    let leader = harness.leader().await;
    assert!(is_decided(&write(&harness, &leader, 99).await.unwrap()));
    assert_eq!(leader.write_stats().in_progress, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_limit_serializes_writes_of_all_nodes() {
    let harness = Harness::with_limits(&VOTERS, WriteLimits { writes: 8, proposals: 1 }).await;
    harness.seed().await;
    let nodes = harness.nodes();
    let all: Vec<_> = (0..120).map(|n| write(&harness, &nodes[n % 3], n)).collect();
    for one in all {
        let outcome = one.await.unwrap();
        assert!(is_decided(&outcome), "{outcome:?}");
    }
    for node in nodes {
        let writes = node.write_stats();
        assert_eq!((writes.in_progress, writes.waiting, writes.proposals), (0, 0, 0));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_overloaded_leader_proposes_nothing() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    harness.bounds = WriteLimits { proposals: 0, ..WriteLimits::default() };
    for i in 0..VOTERS.len() {
        harness.crash(i).await;
        harness.start(i).await;
    }
    let leader = harness.leader().await;
    let other = harness.nodes().into_iter().find(|node| node.id() != leader.id()).unwrap();
    other.view(Freshness::Linearizable).await.unwrap();
    let asked = [write(&harness, &other, 1), write(&harness, &leader, 2)];
    for one in asked {
        assert_eq!(one.await.unwrap(), Err(Unavailable::Busy));
    }
    assert_eq!((other.write_stats().refused.leader, leader.write_stats().refused.leader), (1, 1));
    let view = other.view(Freshness::Linearizable).await.unwrap();
    let journal = view
        .range(&registry::engine::tables::JOURNAL, ..)
        .filter(|row| row.as_ref().is_ok_and(|(_, row)| row.by == Actor::Registrar(RegistrarId(9))));
    assert_eq!(journal.count(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_whose_memory_is_full_takes_no_more_entries_and_can_be_stopped() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    let i = harness.machines.iter().position(|m| m.id != leader.id()).unwrap();
    let full = harness.node(harness.machines[i].id);
    harness.stop_flushing(i);
    // more entries than consensus queues for apply
    for n in 0..2_000 {
        let done = harness.submit(&leader, Harness::reserve(&format!("n{n}"))).await;
        assert!(matches!(done, Ok(Outcome::Done(_))), "the others go on: {done:?}");
    }
    assert_eq!(full.store().pressure(), WritePressure::Full);
    let its = full.status().last_log;
    let all = leader.status().last_log;
    assert!(its + 500 < all, "it took {its} of {all} entries");
    tokio::time::timeout(TIMEOUT, full.stop()).await.expect("a stop does not wait for its disk");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_write_that_may_be_in_the_log_is_neither_refused_nor_charged_again() {
    const SUBMIT_CHARGED: u8 = 0x20;
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    let other = harness.node(leader.id() % 3 + 1);
    let kind_of_retry = async || {
        other.view(Freshness::Linearizable).await.unwrap();
        let by = Actor::Registrar(RegistrarId(9));
        let outcome = other.submit(Harness::reserve(LOST_ONCE), by, harness.svtrid(other.id())).await;
        assert!(is_decided(&outcome), "{outcome:?}");
        harness.take_attempts()[1]
    };

    harness.submit(&leader, Command::LevelRaise(LevelRaise { to: 7 })).await.unwrap();
    let settings =
        RepositorySettings { write_budget: WriteBudget::new(1, None), ..RepositorySettings::default() };
    harness.submit(&leader, Command::SettingsSet(Box::new(SettingsSet { settings }))).await.unwrap();
    leader.charge_writes(RegistrarId(9), 100_000);
    let refused = write(&harness, &other, 1).await.unwrap();
    assert!(matches!(refused, Err(Unavailable::OverBudget { .. })), "{refused:?}");
    assert_eq!(kind_of_retry().await, SUBMIT_CHARGED);
}
