//! Reads a feed, and a list of names that a user has pasted.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use operations::{
    cases::{FeedScanner, defang, defang_text},
    domain::parse_transfer_list,
    values::{ListKind, NameList},
};

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let view = storage::Store::memory(registry::engine::tables::ALL).view();
    let mut scanner = FeedScanner::new("list");
    input.chunks(7).for_each(|part| scanner.push(&view, part).unwrap());
    drop(scanner.finish(&view).unwrap());
    let text = String::from_utf8_lossy(input);
    assert!(!defang_text(&text).contains("https://"));
    for line in parse_transfer_list(&text).unwrap_or_default() {
        assert!(!line.code.expose().is_empty() && !line.code.expose().contains('\n'));
    }
    for kind in [ListKind::Reported, ListKind::Domains, ListKind::Candidates, ListKind::Labels] {
        for name in NameList::parse(&text, kind, None).unwrap_or_default().names {
            assert!(!defang(&name).contains("http://"));
        }
    }
});
