//! A node gets a peer's state, which may be older or newer than its log, or wrong.

use crate::support::{Harness, disk_copy::copy_disk};
use raft::RaftRole::{Edge, Voter};
use registry::{Backend, Freshness, Outcome, RegistrarId, Unavailable, engine::tables::REGISTRAR_IANA};
use std::{sync::Arc, time::Duration};
use storage::{Disk, Log, LogMetaKey, Read, STATE_FILE};
use test_support::Deadline;

async fn write(harness: &Harness, id: u64, label: &str) {
    let node = harness.node(id);
    let outcome = harness.submit(&node, Harness::reserve(label)).await;
    assert!(matches!(outcome, Ok(Outcome::Done(_))), "{label}: {outcome:?}");
    assert!(node.view(Freshness::Linearizable).await.is_ok());
}

fn vote_and_log(harness: &Harness, i: usize) -> Vec<Arc<[u8]>> {
    let log = Log::open(Arc::new(harness.machines[i].log_disk.clone())).unwrap();
    log.get_meta(LogMetaKey::Vote).into_iter().chain(log.read(0..u64::MAX).unwrap()).collect()
}

async fn assert_equal(harness: &Harness, id: u64) {
    let all = harness.node(id).compare_digests(harness.svtrid(id), true).await.unwrap();
    assert!(all.majority.is_some() && all.differing().is_empty(), "{all:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_older_state_leaves_vote_and_log_and_two_voters_need_no_leader() {
    let mut harness = Harness::new(&[Voter; 3]).await;
    harness.seed().await;
    write(&harness, 1, "flushed").await;
    harness.node(1).snapshot().await.unwrap();
    // Once the second write is committed, nodes 2 and 3 have it on their disks, and node 1 lacks it.
    harness.cut(1);
    write(&harness, 2, "logged").await;
    harness.crash(1).await;
    harness.crash(2).await;
    harness.heal();

    for i in [1, 2] {
        let before = vote_and_log(&harness, i);
        harness.repair(i, 1).await.unwrap();
        assert_eq!(vote_and_log(&harness, i), before);
        harness.start(i).await;
    }
    let view = harness.node(1).view(Freshness::Linearizable).await.unwrap();
    assert_ne!(registry::view::das(&view, "logged.example").unwrap(), registry::view::DasStatus::Free);
    assert_equal(&harness, 3).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_newer_state_supersedes_the_uncommitted_entries_of_a_former_leader() {
    // The new state ends after the old log, or inside it.
    for uncommitted in [1, 30] {
        let mut harness = Harness::new(&[Voter; 3]).await;
        harness.seed().await;
        let old = harness.leader().await;
        let id = old.id();
        let last = old.status().last_log + uncommitted;
        harness.cut(id);
        let deadline = Deadline::start();
        while old.status().last_log < last {
            deadline.check("the former leader appends the entries");
            drop(
                tokio::time::timeout(
                    Duration::from_millis(2),
                    harness.submit(&old, Harness::reserve("lost")),
                )
                .await,
            );
        }
        drop(old);
        let peer = id % 3 + 1;
        write(&harness, peer, "committed").await;
        harness.node(peer).snapshot().await.unwrap();
        harness.crash(id as usize - 1).await;
        harness.heal();

        harness.repair(id as usize - 1, peer).await.unwrap();

        // Without the new leader, an election needs the repaired node.
        let leader = harness.leader().await.id();
        harness.crash(leader as usize - 1).await;
        harness.start(id as usize - 1).await;
        write(&harness, id, "after").await;
        assert_equal(&harness, id).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_refuses_an_edge_that_asks_again_and_everybody_if_its_digest_differs() {
    let mut harness = Harness::new(&[Voter, Voter, Voter, Edge]).await;
    harness.seed().await;
    write(&harness, 1, "first").await;
    harness.crash(3).await;

    // A request that meets another snapshot costs the edge two seconds, and a transfer a minute.
    let permit = harness.node(1).store().snapshot().reserve_for_peer().unwrap();
    harness.repair(3, 1).await.unwrap_err();
    drop(permit);
    tokio::time::sleep(Duration::from_secs(2)).await;
    harness.repair(3, 1).await.unwrap();
    tokio::time::sleep(Duration::from_secs(2)).await;
    let refusal = harness.repair(3, 1).await.unwrap_err().to_string();
    assert!(refusal.contains("less than a minute ago"), "{refusal}");

    harness.crash(2).await;
    write(&harness, 1, "second").await;
    let odd = harness.node(1);
    let mut batch = odd.store().begin();
    batch.insert(&REGISTRAR_IANA, &7, &RegistrarId(7)).unwrap();
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    let refusal = harness.repair(2, 1).await.unwrap_err().to_string();
    assert!(refusal.contains("its digest differs"), "{refusal}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_node_blames_its_storage_and_not_the_leader() {
    let mut harness = Harness::new(&[Voter]).await;
    harness.seed().await;
    // A table with pages that a start doesn't read.
    let node = harness.node(1);
    let mut batch = node.store().begin();
    for id in 20_000..23_000 {
        batch.insert(&REGISTRAR_IANA, &id, &RegistrarId(7)).unwrap();
    }
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    write(&harness, 1, "flushed").await;
    node.snapshot().await.unwrap();
    let pages = node.store().pages_in_use().unwrap();
    let page = pages.iter().rfind(|page| page.table.as_deref() == Some(REGISTRAR_IANA.meta().name)).unwrap();
    drop(node);
    harness.crash(0).await;
    harness.machines[0].state_disk.open(STATE_FILE).unwrap().write(page.offset, &[0; 8]).unwrap();

    harness.start(0).await;
    let node = harness.node(1);
    assert!(node.store().scrub(&mut |_| true).unwrap_err().is_damage());
    node.stop().await;
    let refusal = node.view(Freshness::Linearizable).await.err();
    assert!(matches!(refusal, Some(Unavailable::Storage(_))), "{refusal:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repair_takes_no_state_from_a_voter_that_was_rolled_back() {
    let mut harness = Harness::new(&[Voter, Edge]).await;
    harness.seed().await;
    harness.crash(0).await;
    let log_disk = copy_disk(&harness.machines[0].log_disk);
    let state_disk = copy_disk(&harness.machines[0].state_disk);
    harness.start(0).await;
    for n in 0..3 {
        write(&harness, 1, &format!("lost-{n}")).await;
        assert!(harness.node(2).view(Freshness::Linearizable).await.is_ok());
    }
    harness.node(2).snapshot().await.unwrap();
    harness.crash(1).await;

    harness.crash(0).await;
    harness.machines[0].log_disk = log_disk;
    harness.machines[0].state_disk = state_disk;
    harness.start(0).await;
    for n in 0..10 {
        write(&harness, 1, &format!("new-{n}")).await;
    }
    harness.node(1).snapshot().await.unwrap();

    let before = vote_and_log(&harness, 1);
    let refusal = harness.repair(1, 1).await.unwrap_err().to_string();
    assert!(refusal.contains("went back in time"), "{refusal}");

    // Once the voter has purged its log, only the edge's record of the conflict is left.
    harness.start(1).await;
    let deadline = Deadline::start();
    while !harness.machines[1].log_disk.exists("log-conflict").unwrap() {
        deadline.check("the edge records the conflict");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    harness.crash(1).await;
    harness.purge(0).await;
    let refusal = harness.repair(1, 1).await.unwrap_err().to_string();
    assert!(refusal.contains("went back in time"), "{refusal}");
    assert_eq!(vote_and_log(&harness, 1), before);
}
