//! Reads the input as a request from another node.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

libfuzzer_sys::fuzz_target!(|input: &[u8]| raft::read_peer_request(input));
