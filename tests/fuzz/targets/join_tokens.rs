//! Parses the token of `namingo-node join`. What is accepted must read the same after it is written.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use config::join::JoinToken;

libfuzzer_sys::fuzz_target!(|text: &str| {
    if let Ok(token) = text.parse::<JoinToken>() {
        assert!(token.encode().parse::<JoinToken>().is_ok_and(|again| again == token));
    }
});
