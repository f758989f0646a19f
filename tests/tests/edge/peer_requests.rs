//! Sends a voter every kind of request with an edge's certificate, and searches the responses.
//!
//! The requests are built from their numbers, so that a kind that is added later is sent too.

use super::markers::{PUBLIC_TEXT, found_in};
use config::NodeBundle;
use raft::{HEALTH_REQUEST, network::TrafficClass};
use std::collections::BTreeSet;
use storage::codec;
use tests::{
    peer_client::{PeerClient, is_value},
    test_cluster::TestCluster,
};

const VOTER: u64 = 1;

/// The numbers of some variants of `PeerRequest`, and a bound for all.
const STATUS: u32 = 7;
const APPLICATION: u32 = 16;
const MOVED: u32 = 20;
const REPAIR_BEGIN: u32 = 23;
const REPAIR_PART: u32 = 24;
const KINDS_MAX: u32 = 64;

struct Edge<'a> {
    registry: &'a TestCluster,
    client: PeerClient,
}

impl Edge<'_> {
    fn ask(&self, class: TrafficClass, request: Vec<u8>) -> Vec<u8> {
        self.client
            .call(VOTER, self.registry.at(VOTER, 7001), class, request)
            .expect("a response or a refusal")
    }

    /// The whole state that the voter offers for a repair, uncompressed.
    fn download_state(&self, min_index: u64) -> Vec<u8> {
        let mut state = Vec::new();
        self.registry.wait_until("the voter offers its state", || {
            state = self.ask(TrafficClass::Snapshot, codec::encode_record(&(REPAIR_BEGIN, min_index)));
            is_value(&state)
        });

        // The offer begins with the transfer's number, which is small.
        let transfer = u64::from(state[2]);
        loop {
            let response = self.ask(TrafficClass::Snapshot, codec::encode_record(&(REPAIR_PART, transfer)));
            let part = codec::decode_record::<Result<Vec<u8>, String>>(&response).unwrap().unwrap();
            if part.is_empty() {
                return state;
            }
            state.extend(part);
        }
    }
}

/// Each kind with each shape of arguments that the requests of an edge have. The voter can't read most of them.
fn requests(index: u64, own_address: &str) -> Vec<Vec<u8>> {
    let mut all = vec![codec::encode_record(&(MOVED, own_address))];
    // Those two would change what follows.
    for kind in (0..KINDS_MAX).filter(|kind| ![MOVED, REPAIR_BEGIN].contains(kind)) {
        all.push(codec::encode_record(&kind));
        all.push(codec::encode_record(&(kind, None::<u64>)));
        all.push(codec::encode_record(&(kind, index)));
        all.push(codec::encode_record(&(kind, index, false)));
        all.push(codec::encode_record(&(kind, index, index)));
    }
    all.extend((0..=u8::MAX).map(application_request));
    all
}

/// The second byte asks for details.
fn application_request(kind: u8) -> Vec<u8> {
    codec::encode_record(&(APPLICATION, vec![kind, 1]))
}

pub fn assert_responses_are_public(registry: &TestCluster, id: u64) {
    let bundle = NodeBundle::load(&registry.node_dir(id), id).unwrap();
    let edge = Edge { registry, client: PeerClient::new(bundle) };
    let index = registry.metric(VOTER, "namingo_raft_applied_index") as u64;

    let state = edge.download_state(index);
    assert!(String::from_utf8_lossy(&state).contains(PUBLIC_TEXT));
    assert_eq!(found_in(&state), BTreeSet::new(), "the state for a repair");

    let mut answered = Vec::new();
    for request in requests(index, &registry.at(id, 7001).to_string()) {
        let response = edge.ask(TrafficClass::Forward, request.clone());
        assert_eq!(found_in(&response), BTreeSet::new(), "{request:?}");
        if is_value(&response) {
            answered.push(request);
        }
    }
    assert!(answered.contains(&codec::encode_record(&STATUS)), "{answered:?}");
    assert!(answered.contains(&application_request(HEALTH_REQUEST)), "{answered:?}");
}
