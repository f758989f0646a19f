//! An edge gets only public rows, whatever it asks for, and no other node takes those. A label is public, and its note
//! is not.

use crate::support::{
    Harness, Node,
    disk_copy::{contains, files_with},
    forged_message_fixtures::{PIPELINED_APPEND, PeerRequest},
};
use futures_util::FutureExt;
use openraft::{
    Entry, LogId,
    impls::{Vote, leader_id_adv::LeaderId},
    raft::AppendEntriesRequest,
};
use raft::{
    HistoryHash, LiveConfig, OffsetVerdict, Payload, PublicCommand,
    RaftRole::{Edge, Standby, Voter},
    network::PeerService,
};
use registry::{
    Command, Outcome, SvTridGenerator, Timestamp,
    cluster::node::NodeRole,
    engine::{
        feature_level::{LevelRaise, NEWEST},
        tables::LEVEL,
    },
    public,
    tld::{ReservationType, ReserveLabel},
};
use std::{sync::Arc, time::Duration};
use storage::{Disk, Read, StateHeader, codec};
use test_support::{Deadline, TIMEOUT};

const MARKER: &str = "planted marker";
/// The second byte of these requests.
const SNAPSHOT_BEGIN: u8 = 9;
const REPAIR_BEGIN: u8 = 23;
const REPAIR_PART: u8 = 24;
const DIGEST_OFFSET: u8 = 25;
/// A key of the levels' table that no rule writes.
const STRAY_KEY: u8 = 99;
/// They have a request of every kind.
const GOLDEN_BYTES: [&str; 2] =
    [include_str!("golden_bytes/0.4.0.txt"), include_str!("golden_bytes/derived.txt")];

/// Node 1 is the only voter in all these tests. Returns once every running node has the write.
async fn write(harness: &Harness, command: Command) {
    let voter = harness.node(1);
    let outcome = harness.submit(&voter, command).await;
    assert!(matches!(outcome, Ok(Outcome::Done(_))), "{outcome:?}");
    for node in harness.nodes() {
        assert!(node.wait_until_applied(voter.store().applied(), TIMEOUT).await, "node {}", node.id());
    }
}

async fn plant(harness: &Harness, label: &str) {
    let kind = ReservationType::Reserved;
    let reserve = ReserveLabel { tld: "example".into(), label: label.into(), kind, note: MARKER.into() };
    write(harness, Command::ReserveLabel(reserve)).await;
}

/// Plants a marker before the raise of the feature level, and one after it.
async fn upgrade(harness: &Harness) {
    harness.seed().await;
    plant(harness, "before-the-raise").await;
    write(harness, Command::LevelRaise(LevelRaise { to: NEWEST })).await;
    plant(harness, "after-the-raise").await;
}

async fn assert_equal(harness: &Harness, edge: u64) {
    let found = harness.node(1).compare_digests(harness.svtrid(1), true).await.unwrap();
    let recorded = found.members[&edge].as_ref().unwrap().recorded;
    assert!(recorded.is_some() && recorded == found.public_digest_of(edge), "{found:?}");
    assert!(found.differing().is_empty(), "{found:?}");
}

fn files_of_machine_with(harness: &Harness, i: usize, text: &str) -> Vec<String> {
    let machine = &harness.machines[i];
    [files_with(&machine.log_disk, text), files_with(&machine.state_disk, text)].concat()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_edge_gets_no_private_byte_while_it_joins_follows_and_is_repaired() {
    let mut harness = Harness::new(&[Voter]).await;
    upgrade(&harness).await;
    let edge = harness.add(NodeRole::Edge).await;
    harness.record_requests_to(edge);
    harness.join(edge, Edge).await.unwrap();
    plant(&harness, "while-it-joins").await;
    plant(&harness, "streamed").await;
    assert_equal(&harness, edge).await;

    let received = harness.record_requests_to(edge).concat();
    assert!(contains(&received, "streamed") && !contains(&received, MARKER));
    harness.wait_until_flushed(edge).await;
    harness.crash(1).await;
    assert!(!files_of_machine_with(&harness, 1, "streamed").is_empty());
    assert_eq!(files_of_machine_with(&harness, 1, MARKER), Vec::<String>::new());

    plant(&harness, "while-it-is-down").await;
    harness.repair(1, 1).await.unwrap();
    assert_eq!(files_of_machine_with(&harness, 1, MARKER), Vec::<String>::new());
    harness.start(1).await;
    plant(&harness, "repaired").await;
    assert_equal(&harness, edge).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_that_is_repaired_after_the_raise_deletes_its_old_log() {
    let mut harness = Harness::new(&[Voter, Edge]).await;
    harness.seed().await;
    plant(&harness, "before-the-raise").await;
    harness.wait_until_flushed(2).await;
    harness.crash(1).await;
    let old_files = files_with(&harness.machines[1].log_disk, MARKER);
    assert!(!old_files.is_empty());

    write(&harness, Command::LevelRaise(LevelRaise { to: NEWEST })).await;
    harness.repair(1, 1).await.unwrap();
    harness.start(1).await;
    let deadline = Deadline::start();
    while old_files.iter().any(|name| harness.machines[1].log_disk.exists(name).unwrap()) {
        deadline.check("the old segments are deleted");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    plant(&harness, "after-the-raise").await;
    assert!(public::is_public_state(&harness.node(2).store().view()).unwrap());
    harness.crash(1).await;
    assert_eq!(files_of_machine_with(&harness, 1, MARKER), Vec::<String>::new());
}

/// What `source` sends node `from` for a repair: the state's header, and its uncompressed stream.
async fn download(source: &Node, from: u64) -> (StateHeader, Vec<u8>) {
    let offer = source.handle(from, codec::encode_record(&(REPAIR_BEGIN, 0_u64))).await;
    let offer: Result<(u64, StateHeader), String> = codec::decode_record(&offer).unwrap();
    let (transfer, header) = offer.unwrap();

    let mut stream = Vec::new();
    loop {
        let part = source.handle(from, codec::encode_record(&(REPAIR_PART, transfer))).await;
        let part = codec::decode_record::<Result<Vec<u8>, String>>(&part).unwrap().unwrap();
        if part.is_empty() {
            return (header, stream);
        }
        stream.extend(part);
    }
}

fn golden_requests() -> Vec<Vec<u8>> {
    let lines = GOLDEN_BYTES.into_iter().flat_map(str::lines);
    let hex = lines.filter_map(|line| match line.split(' ').collect::<Vec<_>>()[..] {
        [name, "request", hex, ..] if name != "#" => Some(hex),
        _ => None,
    });
    let byte = |hex: &str, at: usize| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
    hex.map(|hex| (0..hex.len()).step_by(2).map(|at| byte(hex, at)).collect()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_request_of_an_edge_or_a_stranger_returns_anything_private() {
    const EDGE: u64 = 2;
    const STANDBY: u64 = 3;
    const STRANGER: u64 = 9;
    let harness = Harness::new(&[Voter, Edge, Standby]).await;
    upgrade(&harness).await;
    let voter = harness.node(1);
    voter.serve_repairs(Arc::new(SvTridGenerator::new(1, 0xfeed)));

    let (header, stream) = download(&voter, EDGE).await;
    assert!(contains(&stream, "before-the-raise") && !contains(&stream, MARKER));
    assert!(HistoryHash::of(&header).unwrap().is_none() && header.digest == 0);
    let (header, stream) = download(&voter, STANDBY).await;
    assert!(contains(&stream, MARKER) && !HistoryHash::of(&header).unwrap().is_none());

    for (from, is_answered) in [(EDGE, false), (STRANGER, false), (STANDBY, true)] {
        let digest = PeerRequest::Digest { index: 1, recompute: false };
        assert_eq!(harness.is_answered(from, 1, &digest).await, is_answered, "node {from}");
        let offset = voter.handle(from, codec::encode_record(&(DIGEST_OFFSET, 1_u64))).await;
        assert_eq!(offset[1] == 0, is_answered, "node {from}");
    }

    let requests = golden_requests();
    assert!(requests.len() > 36);
    for (from, to) in [(EDGE, 1), (EDGE, STANDBY), (STRANGER, 1)] {
        for request in &requests {
            let response = harness.node(to).handle(from, request.clone()).await;
            assert!(!contains(&response, MARKER), "{request:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_all_rows_refuses_public_entries_and_snapshots() {
    let harness = Harness::new(&[Voter, Edge, Standby]).await;
    harness.record_requests_to(2);
    upgrade(&harness).await;
    let standby = harness.node(3);

    let offer = harness.record_requests_to(2).into_iter().rfind(|request| request[1] == SNAPSHOT_BEGIN);
    let refusal = standby.handle(1, offer.unwrap()).await;
    assert!(contains(&refusal, "for a node with another role"), "{}", String::from_utf8_lossy(&refusal));

    let status = harness.node(1).status();
    let leader_id = LeaderId { term: status.term, node_id: 1 };
    let svtrid = harness.svtrid(1);
    let command = PublicCommand { at: Timestamp(0), svtrid, is_checkpoint: false, changes: Arc::default() };
    let log_id = LogId::new(leader_id, status.applied + 1);
    let append = AppendEntriesRequest::<LiveConfig> {
        vote: Vote { leader_id, committed: true },
        prev_log_id: Some(LogId::new(leader_id, status.applied)),
        entries: vec![Entry { log_id, payload: Payload::Public(command) }],
        leader_commit: None,
    };
    standby.handle(1, codec::encode_record(&(PIPELINED_APPEND, append, false))).await;
    assert_eq!(standby.last_log_index().unwrap(), status.applied);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edge_with_a_wrong_row_gets_a_snapshot_and_is_not_withdrawn() {
    let harness = Harness::new(&[Voter, Edge]).await;
    upgrade(&harness).await;
    let voter = harness.node(1);
    let edge = harness.node(2);

    for (label, is_found_by_scrub) in [("compared", false), ("scrubbed", true)] {
        harness.wait_until_flushed(2).await;
        let mut batch = edge.store().begin();
        batch.insert(&LEVEL, &STRAY_KEY, &1).unwrap();
        let header = batch.header().clone();
        batch.commit(header.index, header.meta);

        if is_found_by_scrub {
            assert_eq!(edge.compare_digest_offset(1).await, OffsetVerdict::Replaced);
        } else {
            let cheap = voter.compare_digests_without_edges(harness.svtrid(1)).await.unwrap();
            assert!(cheap.members.keys().eq(&[1]), "{cheap:?}");
            assert_eq!(voter.compare_digests(harness.svtrid(1), false).await.unwrap().differing(), [2]);
        }

        let deadline = Deadline::start();
        while edge.store().view().get(&LEVEL, &STRAY_KEY).unwrap().is_some() {
            deadline.check("a snapshot replaces the rows");
            write(&harness, Command::Heartbeat).await;
        }
        plant(&harness, label).await;
        assert_equal(&harness, 2).await;
        assert!(edge.quarantined().now_or_never().is_none());
    }
}
