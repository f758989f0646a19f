//! Snapshots and repairs over a connection that breaks, with plain parts, and with a peer that lies.

use crate::support::{CallResult, Harness, Node};
use flate2::{
    Compression,
    write::{DeflateDecoder, DeflateEncoder},
};
use parking_lot::Mutex;
use raft::{
    RaftRole::{Edge, Voter},
    network::{PeerCallError, PeerService},
};
use registry::{Backend, Freshness, Outcome, engine::tables::FORMER_NAME};
use std::{collections::BTreeMap, io::Write, sync::Arc, time::Duration};
use storage::{Read, codec};
use test_support::Deadline;
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

/// A request begins with its level and its kind. That of a part goes on with the transfer and the part's number, which
/// have a byte each while they are small.
const PART: u8 = 10;
const REPAIR_PART: u8 = 24;
const COMPRESSED_PART: u8 = 27;
const REPAIR_COMPRESSED_PART: u8 = 28;
const WINDOW: u8 = 64;

/// The rows fill ten parts, and a little of the eleventh.
const ROWS: u64 = 640;
const ROW_BYTES: usize = 4096;
/// The connection breaks after 80 % of them.
const PARTS_BEFORE_CUT: u8 = 8;

#[derive(Clone, Copy, Debug)]
enum Transfer {
    Snapshot,
    Repair,
}

fn row(number: u64) -> String {
    let name = |position: usize| format!("{number:04}{position:03}.example ");
    (0..ROW_BYTES / 16).map(name).collect()
}

/// A voter with these rows, and an edge that is down and lacks them.
async fn prepare(rows: u64) -> Harness {
    let mut harness = Harness::new(&[Voter, Edge]).await;
    harness.seed().await;
    assert!(harness.node(2).view(Freshness::Linearizable).await.is_ok());
    harness.wait_until_flushed(2).await;
    harness.crash(1).await;

    let node = harness.node(1);
    let mut batch = node.store().begin();
    for number in 0..rows {
        batch.insert(&FORMER_NAME, &number, &row(number)).unwrap();
    }
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);

    assert!(matches!(harness.submit(&node, Harness::reserve("last")).await, Ok(Outcome::Done(_))));
    node.snapshot().await.unwrap();
    harness
}

/// Brings the edge back. The rows are in no log entry, so only a transfer can give them to it.
async fn complete(harness: &mut Harness, transfer: Transfer, rows: u64) {
    match transfer {
        Transfer::Snapshot => harness.purge(0).await,
        Transfer::Repair => harness.repair(1, 1).await.unwrap(),
    }
    harness.start(1).await;
    let edge = harness.node(2);
    let deadline = Deadline::start();
    while edge.store().view().get(&FORMER_NAME, &(rows - 1)).unwrap() != Some(row(rows - 1)) {
        deadline.check("the rows arrive");
        sleep(Duration::from_millis(10)).await;
    }
    storage::verify_digest(&edge.store().view()).unwrap();
}

/// The bytes that went over a connection that breaks once.
#[derive(Default)]
struct Traffic {
    /// The first attempt of each part.
    parts: BTreeMap<u8, usize>,
    has_refused: bool,
    after_cut: usize,
}

/// Answers no part until all before the cut are in flight. Then loses the later parts and all acknowledgements, and
/// refuses one call.
async fn break_once(traffic: watch::Sender<Traffic>, from: u64, node: Node, request: Vec<u8>) -> CallResult {
    let is_cut =
        |traffic: &Traffic| traffic.parts.range(..PARTS_BEFORE_CUT).count() == usize::from(PARTS_BEFORE_CUT);
    let kind = request[1];
    let sent = request.len();
    let part = [COMPRESSED_PART, REPAIR_COMPRESSED_PART].contains(&kind).then(|| request[3]);

    let Some(number) = part.filter(|number| !traffic.borrow().parts.contains_key(number)) else {
        if !is_cut(&traffic.borrow()) {
            return Ok(node.handle(from, request).await);
        }
        if traffic.send_if_modified(|traffic| !std::mem::replace(&mut traffic.has_refused, true)) {
            return Err(PeerCallError::ConnectionRefused("not yet".into()));
        }
        let response = node.handle(from, request).await;
        traffic.send_modify(|traffic| traffic.after_cut += sent + response.len());
        return Ok(response);
    };

    let is_repair = kind == REPAIR_COMPRESSED_PART;
    let is_early = number < PARTS_BEFORE_CUT;
    let response = if is_repair || is_early { node.handle(from, request).await } else { Vec::new() };
    traffic.send_modify(|traffic| traffic.parts.extend([(number, sent + response.len())]));
    // The first part of a repair goes alone.
    if !is_repair || number > 0 {
        let mut changes = traffic.subscribe();
        let cut = async { changes.wait_for(is_cut).await.is_ok() };
        assert!(timeout(Duration::from_secs(120), cut).await.expect("several parts are in flight"));
    }
    if is_repair && is_early { Ok(response) } else { Err(PeerCallError::Lost("the connection broke".into())) }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_transfer_is_compressed_has_several_parts_in_flight_and_resumes() {
    for transfer in [Transfer::Snapshot, Transfer::Repair] {
        let mut harness = prepare(ROWS).await;
        let traffic = watch::Sender::new(Traffic::default());
        let shared = traffic.clone();
        harness
            .intercept_snapshots(move |from, node, request| break_once(shared.clone(), from, node, request));
        complete(&mut harness, transfer, ROWS).await;

        let whole: usize = traffic.borrow().parts.values().sum();
        let after_cut = traffic.borrow().after_cut;
        assert!(whole < ROWS as usize * ROW_BYTES / 2, "{transfer:?}: {whole} bytes");
        assert!(
            (whole / 10..=whole * 3 / 10).contains(&after_cut),
            "{transfer:?}: {after_cut} of {whole} bytes"
        );
    }
}

fn deflate(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

/// Turns each request for a compressed part into the second try of 0.9.0.
async fn use_plain_parts(from: u64, node: Node, request: Vec<u8>) -> CallResult {
    if request[1] == COMPRESSED_PART {
        let (_, transfer, number, part): (u8, u64, u64, Vec<u8>) = codec::decode_record(&request).unwrap();
        let mut decoder = DeflateDecoder::new(Vec::new());
        decoder.write_all(&part).unwrap();
        let plain = codec::encode_record(&(PART, transfer, number, decoder.finish().unwrap()));
        return Ok(node.handle(from, plain).await);
    }
    if request[1] == REPAIR_COMPRESSED_PART {
        let response = node.handle(from, codec::encode_record(&(REPAIR_PART, request[2]))).await;
        let part: Result<Vec<u8>, String> = codec::decode_record(&response).unwrap();
        let part = part.map(|part| if part.is_empty() { part } else { deflate(&part) });
        return Ok(codec::encode_record(&part));
    }
    Ok(node.handle(from, request).await)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_may_use_plain_parts() {
    for transfer in [Transfer::Snapshot, Transfer::Repair] {
        let mut harness = prepare(1).await;
        harness.intercept_snapshots(use_plain_parts);
        complete(&mut harness, transfer, 1).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_part_that_unpacks_to_too_much_ends_its_transfer() {
    let bomb = deflate(&vec![0; 2 << 20]);

    let mut harness = prepare(1).await;
    let answers = Arc::new(Mutex::new(String::new()));
    let seen = answers.clone();
    let as_response = codec::encode_record(&Ok::<_, String>(bomb.clone()));
    let as_request = Mutex::new(Some(bomb));
    harness.intercept_snapshots(move |from, node, mut request| {
        if let Some(bomb) = as_request.lock().take_if(|_| request[1] == COMPRESSED_PART) {
            request = codec::encode_record(&(COMPRESSED_PART, request[2], request[3], bomb));
        }
        let forged = (request[1] == REPAIR_COMPRESSED_PART).then(|| as_response.clone());
        let seen = seen.clone();
        async move {
            let response = node.handle(from, request).await;
            seen.lock().push_str(&String::from_utf8_lossy(&response));
            Ok(forged.unwrap_or(response))
        }
    });

    let error = harness.repair(1, 1).await.unwrap_err().to_string();
    assert!(error.contains("a part unpacks to more than"), "{error}");

    // The leader begins again, and then sends the true part.
    complete(&mut harness, Transfer::Snapshot, 1).await;
    assert!(answers.lock().contains("a part unpacks to more than"));
}

/// Why a node refuses this request for a part, once its byte at `position` has grown by `step`.
async fn refusal(node: &Node, from: u64, request: &[u8], position: usize, step: u8) -> String {
    let mut request = request.to_vec();
    request[position] += step;
    let response = node.handle(from, request).await;
    codec::decode_record::<Result<(), String>>(&response).unwrap().unwrap_err()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_part_of_another_transfer_or_outside_the_window_is_refused_and_does_no_harm() {
    for transfer in [Transfer::Snapshot, Transfer::Repair] {
        let mut harness = prepare(1).await;
        let refusals = Arc::new(Mutex::new(Vec::new()));
        let seen = refusals.clone();
        harness.intercept_snapshots(move |from, node, request| {
            let seen = seen.clone();
            async move {
                if [COMPRESSED_PART, REPAIR_COMPRESSED_PART].contains(&request[1]) && request[3] == 0 {
                    let other = refusal(&node, from, &request, 2, 1).await;
                    let distant = refusal(&node, from, &request, 3, WINDOW).await;
                    seen.lock().push((other, distant));
                }
                Ok(node.handle(from, request).await)
            }
        });
        complete(&mut harness, transfer, 1).await;

        let (other, distant) = refusals.lock()[0].clone();
        assert!(other.contains("transfer was") && distant.contains("part 64"), "{other}; {distant}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repair_that_asks_for_the_same_part_again_and_again_is_ended() {
    let mut harness = prepare(1).await;
    harness.intercept_snapshots(|from, node, request| async move {
        let repeats = if request[1] == REPAIR_COMPRESSED_PART { 1000 } else { 0 };
        for _ in 0..repeats {
            node.handle(from, request.clone()).await;
        }
        Ok(node.handle(from, request).await)
    });
    let error = harness.repair(1, 1).await.unwrap_err().to_string();
    assert!(error.contains("the transfer was"), "{error}");
}
