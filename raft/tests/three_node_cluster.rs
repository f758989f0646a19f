//! Three nodes in one process: forwarded commands, linearizable views, commands that take effect exactly once, leaders
//! that die, and power failures.

use crate::support::{Harness, forged_message_fixtures::PeerRequest};
use raft::{ClockState, RaftRole};
use registry::{
    Backend, Freshness, Outcome, Unavailable,
    view::{DasStatus, das},
};
use std::{sync::atomic::Ordering, time::Duration};
use storage::Read;
use test_support::{Deadline, TIMEOUT, by_size};

const VOTERS: [RaftRole; 3] = [RaftRole::Voter, RaftRole::Voter, RaftRole::Voter];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_writes_and_reads_what_the_others_wrote() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let nodes = harness.nodes();
    for round in 0..150_usize {
        let writer = &nodes[round % 3];
        let reader = &nodes[(round + 1) % 3];
        let outcome = harness.submit(writer, Harness::reserve(&format!("name{round}"))).await.unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
        let view = reader.view(Freshness::Linearizable).await.unwrap();
        assert_eq!(
            das(&view, &format!("name{round}.example")).unwrap(),
            DasStatus::Reserved,
            "round {round}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn resent_command_is_executed_once() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let a = harness.node(1);
    let b = harness.node(2);
    let id = harness.svtrid(1);
    let by = || registry::Actor::operator("lab");
    let first = a.submit(Harness::reserve("once"), by(), id).await.unwrap();
    let unmark = registry::Command::UnreserveLabel(registry::tld::UnreserveLabel {
        tld: "example".into(),
        label: "once".into(),
        kind: registry::tld::ReservationType::Reserved,
    });
    harness.submit(&b, unmark).await.unwrap();
    // the same command through another node: the outcome is remembered, and nothing happens again
    let again = b.submit(Harness::reserve("once"), by(), id).await.unwrap();
    assert_eq!(first, again);
    let view = b.view(Freshness::Linearizable).await.unwrap();
    assert_eq!(das(&view, "once.example").unwrap(), DasStatus::Free);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_leader_is_replaced_and_nothing_acknowledged_is_lost() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let mut written = Vec::new();
    for cycle in 0..4 {
        for n in 0..60 {
            let nodes = harness.nodes();
            let label = format!("c{cycle}n{n}");
            match harness.submit(&nodes[n % nodes.len()], Harness::reserve(&label)).await {
                Ok(Outcome::Done(_)) => written.push(label),
                other => panic!("{label}: {other:?}"),
            }
        }
        let leader = harness.leader().await.id();
        let i = harness.machines.iter().position(|m| m.id == leader).unwrap();
        harness.crash(i).await;
        let survivor = harness.nodes().remove(0);
        let label = format!("c{cycle}after");
        assert!(matches!(harness.submit(&survivor, Harness::reserve(&label)).await, Ok(Outcome::Done(_))));
        written.push(label);
        harness.start(i).await;
    }
    for node in harness.nodes() {
        let view = node.view(Freshness::Linearizable).await.unwrap();
        for label in &written {
            assert_eq!(das(&view, &format!("{label}.example")).unwrap(), DasStatus::Reserved, "{label}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn power_lost_everywhere_loses_nothing_acknowledged() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;

    // Whether the old leader could give an outdated read index depends on timing, so one round isn't enough.
    for round in 0..4 {
        let leader = harness.leader().await;
        for n in 0..50 {
            let done = harness.submit(&leader, Harness::reserve(&format!("r{round}n{n}"))).await;
            assert!(matches!(done, Ok(Outcome::Done(_))), "{done:?}");
            // The leader will come back with a state of its own term, which lacks the last names.
            if n == 25 {
                harness.wait_until_flushed(leader.id()).await;
            }
        }
        for i in 0..3 {
            harness.crash(i).await;
        }
        for i in 0..3 {
            harness.start(i).await;
        }

        // Its followers read first: they still ask it for the index, and all votes are still for it.
        let mut nodes = harness.nodes();
        nodes.sort_by_key(|node| node.id() == leader.id());
        for node in nodes {
            let view = node.view(Freshness::Linearizable).await.unwrap();
            for n in 0..50 {
                let name = format!("r{round}n{n}.example");
                assert_eq!(das(&view, &name).unwrap(), DasStatus::Reserved, "{name}");
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_majority_reads_and_writes_say_so() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    harness.cut(leader.id());
    // the old leader is cut off and must not answer with data that may be outdated
    assert_eq!(leader.view(Freshness::Linearizable).await.err(), Some(Unavailable::NoLeader));
    harness.heal();
    let leader = harness.leader().await;
    assert!(matches!(harness.submit(&leader, Harness::reserve("healed")).await, Ok(Outcome::Done(_))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learners_follow_and_leadership_can_be_handed_over() {
    let harness =
        Harness::new(&[RaftRole::Voter, RaftRole::Voter, RaftRole::Voter, RaftRole::Standby, RaftRole::Edge])
            .await;
    harness.seed().await;
    let edge = harness.node(5);
    assert!(matches!(harness.submit(&harness.node(4), Harness::reserve("far")).await, Ok(Outcome::Done(_))));
    let view = edge.view(Freshness::Linearizable).await.unwrap();
    assert_eq!(das(&view, "far.example").unwrap(), DasStatus::Reserved);
    assert_eq!(edge.status().members[&5].role, RaftRole::Edge);

    let old = harness.leader().await.id();
    let to = (1..=3).find(|id| *id != old).unwrap();
    harness.node(4).transfer_leader(to).await.unwrap();
    assert_eq!(harness.leader().await.id(), to);
    assert!(harness.node(4).transfer_leader(5).await.is_err(), "an edge can't lead");
    assert!(matches!(harness.submit(&harness.node(4), Harness::reserve("led")).await, Ok(Outcome::Done(_))));
    tokio::time::sleep(Duration::from_millis(10)).await;
    assert!(edge.view(Freshness::Local).await.unwrap().header().index > 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_behind_the_purge_point_comes_back_by_snapshot_while_writing_goes_on() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await.id();
    let away = (0..3).find(|i| harness.machines[*i].id != leader).unwrap();
    harness.crash(away).await;
    let missed: u64 = by_size(900, 3_000);
    let all = missed + 200;
    for n in 0..missed {
        assert!(matches!(
            harness.submit(&harness.node(leader), Harness::reserve(&format!("n{n}"))).await,
            Ok(Outcome::Done(_))
        ));
    }
    harness.purge(0).await;
    assert!(harness.node(leader).status().purged > missed / 3);
    harness.start(away).await;
    let back = harness.machines[away].id;
    for n in missed..all {
        assert!(matches!(
            harness.submit(&harness.node(leader), Harness::reserve(&format!("n{n}"))).await,
            Ok(Outcome::Done(_))
        ));
    }
    let view = harness.node(back).view(Freshness::Linearizable).await.unwrap();
    for n in 0..all {
        assert_eq!(das(&view, &format!("n{n}.example")).unwrap(), DasStatus::Reserved, "n{n}");
    }
    storage::verify_digest(&view).unwrap();
    // the state also survives a power failure right afterwards
    harness.crash(away).await;
    harness.start(away).await;
    let view = harness.node(back).view(Freshness::Linearizable).await.unwrap();
    assert_eq!(das(&view, &format!("n{}.example", all - 1)).unwrap(), DasStatus::Reserved);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_a_year_ahead_neither_leads_nor_poisons_state_time() {
    const YEAR_MS: i64 = 365 * 24 * 3_600_000;
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    // restart node 1 with a wrong clock, then crash each leader
    harness.crash(0).await;
    harness.machines[0].ahead_ms.store(YEAR_MS, Ordering::Relaxed);
    harness.start(0).await;
    for round in 0..3 {
        let leader = harness.leader().await.id();
        assert_ne!(leader, 1, "a node with a wrong clock leads");
        assert!(matches!(
            harness.submit(&harness.node(2), Harness::reserve(&format!("r{round}"))).await,
            Ok(Outcome::Done(_))
        ));
        let i = harness.machines.iter().position(|m| m.id == leader).unwrap();
        harness.crash(i).await;
        // two nodes are left; the one with the wrong clock must still not lead
        tokio::time::sleep(Duration::from_millis(1500)).await;
        assert!(harness.nodes().iter().all(|n| !n.is_leader() || n.id() != 1));
        harness.start(i).await;
    }
    harness.leader().await;
    let view = harness.node(2).view(Freshness::Linearizable).await.unwrap();
    let ahead = view.header().state_time - crate::support::now().0;
    assert!(ahead < 5_000, "state time is {ahead} ms ahead");
    assert_eq!(harness.node(1).clock_state(), ClockState::Off);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_clock_that_jumps_or_a_long_gap_waits_for_the_operator() {
    const MONTH_MS: i64 = 31 * 24 * 3_600_000;
    let mut harness = Harness::new(&[RaftRole::Voter]).await;
    harness.seed().await;
    let node = harness.node(1);
    harness.machines[0].ahead_ms.store(600_000, Ordering::Relaxed);
    let deadline = Deadline::start();
    while !matches!(node.clock_state(), ClockState::Jumped { .. }) {
        deadline.check("the node sees the jump");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    node.accept_clock().await.unwrap();
    assert!(matches!(harness.submit(&node, Harness::reserve("jumped")).await, Ok(Outcome::Done(_))));

    // the node was off for more than a month
    drop(node);
    harness.crash(0).await;
    harness.machines[0].ahead_ms.store(MONTH_MS, Ordering::Relaxed);
    harness.start(0).await;
    let node = harness.leader().await;
    assert_eq!(harness.submit(&node, Harness::reserve("late")).await, Err(Unavailable::ClockHeld));
    node.accept_clock().await.unwrap();
    assert!(matches!(harness.submit(&node, Harness::reserve("late")).await, Ok(Outcome::Done(_))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_state_differs_is_found_and_withdrawn() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Voter, RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    for n in 0..50 {
        assert!(matches!(
            harness.submit(&harness.node(1), Harness::reserve(&format!("n{n}"))).await,
            Ok(Outcome::Done(_))
        ));
    }
    let equal = harness.node(2).compare_digests(harness.svtrid(2), true).await.unwrap();
    assert_eq!(equal.differing(), [0_u64; 0], "{equal:?}");
    assert!(equal.majority.is_some() && equal.members.values().flatten().count() == 4, "{equal:?}");

    // change one node's memory without the log
    let odd = harness.node(4);
    let mut tx = odd.store().begin();
    tx.insert(&registry::engine::tables::REGISTRAR_IANA, &7, &registry::RegistrarId(7)).unwrap();
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
    let found = harness.node(1).compare_digests(harness.svtrid(1), false).await.unwrap();
    assert_eq!(found.differing(), [4], "{found:?}");
    let reason = tokio::time::timeout(TIMEOUT, odd.quarantined()).await.expect("the node is withdrawn");
    assert!(reason.contains("majority"), "{reason}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_may_read_and_nothing_else() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Edge]).await;
    harness.seed().await;
    let edge = harness.node(2);
    let refused = harness.submit(&edge, Harness::reserve("stolen")).await;
    assert!(refused.is_err(), "{refused:?}");
    assert!(edge.transfer_leader(1).await.is_ok(), "node 1 leads already");
    let view = edge.view(Freshness::Linearizable).await.unwrap();
    assert_eq!(das(&view, "stolen.example").unwrap(), DasStatus::Free);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn where_no_digest_has_a_majority_nobody_is_withdrawn_and_all_are_shown() {
    let harness = Harness::new(&[RaftRole::Voter, RaftRole::Voter]).await;
    harness.seed().await;
    let odd = harness.node(2);
    odd.view(Freshness::Linearizable).await.unwrap();
    let mut tx = odd.store().begin();
    tx.insert(&registry::engine::tables::REGISTRAR_IANA, &7, &registry::RegistrarId(7)).unwrap();
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
    let found = harness.node(1).compare_digests(harness.svtrid(1), false).await.unwrap();
    assert_eq!((found.majority, found.differing()), (None, vec![1, 2]), "{found:?}");
    assert!(found.is_undecided() && found.to_quarantine().is_empty(), "{found:?}");
    for node in harness.nodes() {
        let quarantined = tokio::time::timeout(Duration::from_secs(1), node.quarantined()).await;
        assert!(quarantined.is_err(), "{quarantined:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_stepped_down_purges_what_it_kept_for_a_transfer() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let old = harness.leader().await.id();
    let (away, third) = if old == 1 { (1, 3) } else { (0, if old == 2 { 3 } else { 2 }) };
    harness.crash(away).await;
    let count: u64 = by_size(1_200, 2_500);
    let fill = async |harness: &Harness, prefix: &str| {
        for n in 0..count {
            let label = format!("{prefix}{n}");
            let outcome = harness.submit(&harness.node(third), Harness::reserve(&label)).await;
            assert!(matches!(outcome, Ok(Outcome::Done(_))), "{label}: {outcome:?}");
        }
        harness.wait_until_flushed(old).await;
    };
    fill(&harness, "a").await;
    harness.purge(0).await;
    // the leader tries to send a snapshot to the missing node, and keeps the log for it
    tokio::time::sleep(Duration::from_secs(1)).await;
    let purged_before = harness.node(old).status().purged;
    harness.node(third).transfer_leader(third).await.unwrap();
    fill(&harness, "b").await;
    let deadline = Deadline::start();
    let expected = purged_before + count * 4 / 5;
    while harness.node(old).status().purged < expected {
        harness.node(old).purge_log(0).await.unwrap();
        tokio::time::sleep(Duration::from_millis(20)).await;
        deadline.check(format_args!("the old leader purges from {purged_before} up to {expected}"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_is_not_handed_to_a_silent_voter_and_the_leader_goes_on() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    let silent = (1..=3).find(|id| *id != leader.id()).unwrap();
    harness.cut(silent);
    tokio::time::sleep(Duration::from_secs(3)).await;
    let term = leader.status().term;
    assert!(!leader.status().successors().contains(&silent), "a silent voter inherits");
    let handed = leader.transfer_leader(silent).await;
    assert!(handed.is_err(), "handed to a voter that is not there");
    let written = harness.submit(&leader, Harness::reserve("on")).await;
    assert!(matches!(written, Ok(Outcome::Done(_))), "{written:?}");
    assert_eq!((leader.is_leader(), leader.status().term), (true, term), "it had to be elected again");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn writes_continue_if_the_next_leader_dies_during_the_handover() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    let successor = (1..=3).find(|id| *id != leader.id()).unwrap();
    harness.cut_when_offered(successor);
    // it doesn't matter who leads in the end
    drop(leader.transfer_leader(successor).await);
    let written = harness.submit(&leader, Harness::reserve("on")).await;
    assert!(matches!(written, Ok(Outcome::Done(_))), "{written:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_may_not_lead_does_not_take_leadership_over() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    let wrong = (1..=3).find(|id| *id != leader.id()).unwrap();
    let i = harness.machines.iter().position(|m| m.id == wrong).unwrap();
    harness.machines[i].ahead_ms.store(3_600_000, Ordering::Relaxed);
    let deadline = Deadline::start();
    while harness.node(wrong).clock_state() != ClockState::Off {
        deadline.check("the voter sees that its clock is wrong");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let vote = openraft::impls::Vote::new_committed(leader.status().term, leader.id());
    let request = PeerRequest::TransferLeader(openraft::raft::TransferLeaderRequest::new(vote, wrong, None));
    assert!(!harness.is_answered(leader.id(), wrong, &request).await, "it takes over with a wrong clock");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopping_voter_gets_no_leadership() {
    let harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let leader = harness.leader().await;
    let [first, second] = (1..=3).filter(|id| *id != leader.id()).collect::<Vec<_>>()[..] else {
        panic!("three voters")
    };
    harness.node(first).begin_shutdown();
    let error = leader.transfer_leader(first).await.unwrap_err();
    assert!(matches!(error, raft::LeaderTransferError::Ineligible(_)), "{error}");
    // the leader would now choose the other voter
    let deadline = Deadline::start();
    while leader.status().successors().first() != Some(&second) {
        deadline.check("the leader hears of the shutdown");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    // that voter may not know yet whether its own clock is right
    while let Err(reason) = leader.transfer_leader(second).await {
        deadline.check(format_args!("the other voter takes over: {reason}"));
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert!(matches!(harness.submit(&leader, Harness::reserve("on")).await, Ok(Outcome::Done(_))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_whose_disk_stands_still_hands_over_and_may_lead_again() {
    let mut harness = Harness::new(&VOTERS).await;
    harness.seed().await;
    let stalled = harness.leader().await;
    let i = harness.machines.iter().position(|m| m.id == stalled.id()).unwrap();
    harness.stall(i);
    // the other voters' disks still work; the stalled node can't store a vote, so it doesn't notice a new leader
    let via = harness.node(stalled.id() % 3 + 1);
    let mut written = 0;
    let deadline = Deadline::start();
    while via.leader().is_none_or(|leader| leader == stalled.id()) {
        deadline.check("the stalled leader hands over");
        let command = Harness::reserve(&format!("n{written}"));
        assert!(matches!(harness.submit(&via, command).await, Ok(Outcome::Done(_))));
        written += 1;
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(matches!(harness.submit(&via, Harness::reserve("on")).await, Ok(Outcome::Done(_))));
    assert!(via.transfer_leader(stalled.id()).await.is_err(), "leadership to a disk that stands still");
    harness.resume(i);
    let deadline = Deadline::start();
    while via.transfer_leader(stalled.id()).await.is_err() {
        deadline.check("the node may lead again");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_is_never_purged_past_what_the_state_file_holds() {
    let harness = Harness::new(&[RaftRole::Voter]).await;
    harness.seed().await;
    let node = harness.node(1);
    let count: u64 = by_size(900, 3_000);
    for n in 0..count {
        assert!(matches!(
            harness.submit(&node, Harness::reserve(&format!("n{n}"))).await,
            Ok(Outcome::Done(_))
        ));
        if n % 10 == 0 {
            node.purge_log(0).await.unwrap();
            // read `purged` first, because `flushed` only grows
            let purged = node.status().purged;
            let flushed = node.store().flushed_index();
            assert!(purged <= flushed, "purged up to {purged}, drained up to {flushed}");
        }
    }
    assert!(node.status().purged > count / 3, "a purge that does not come about proves nothing");
}
