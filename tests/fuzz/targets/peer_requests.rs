//! Reads the input as a request from another node.

#![no_main]

libfuzzer_sys::fuzz_target!(|input: &[u8]| raft::read_peer_request(input));
