//! Reads the Trademark Clearinghouse's lists and a LORDN log.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use registry::{
    Timestamp,
    clearinghouse::{
        TmchList,
        lordn::{LordnFile, LordnState},
    },
};

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    for list in [TmchList::Dnl, TmchList::Smdrl] {
        if let Ok(content) = tmch::lists::parse_list(list, input) {
            assert!(content.entries.iter().all(|(key, it)| key.is_ascii() && it.lookup_key.is_ascii()));
        }
    }
    let state = LordnState::Created;
    let file = LordnFile {
        created: Timestamp(0),
        lines: 1,
        state,
        receipt: None,
        codes: Vec::new(),
        error: None,
        repeats: None,
    };
    let _ = tmch::lordn::parse_log(input, &file);
    let _ = tmch::crl::parse_authority(input);
});
