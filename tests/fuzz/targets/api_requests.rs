//! Sends a request to the registrar API of a registry in memory: its path, query, headers and body.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]
#![allow(dead_code, reason = "the API's tests use the rest of these modules")]

#[path = "../../tests/http_api/any_request.rs"]
mod any_request;
#[path = "../../../registry/tests/rules/fixture.rs"]
mod fixture;
#[path = "../../tests/http_api/in_process.rs"]
mod in_process;

use std::cell::RefCell;

thread_local! {
    static SERVER: RefCell<in_process::Server> = RefCell::new(any_request::start());
}

// The server starts first, so that hashing its passwords doesn't count as the time of an input.
libfuzzer_sys::fuzz_target!(init: { SERVER.with(|_| ()); }, |input: &[u8]| send(input));

fn send(input: &[u8]) {
    SERVER.with_borrow_mut(|server| any_request::check(server, String::from_utf8_lossy(input).trim_end()));
}
