//! Reads a name server's file, as `zone config --install` does. A file that replaces itself loses nothing.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use operations::zone::{NameServerSoftware, ServerFileChange};

libfuzzer_sys::fuzz_target!(|text: &str| {
    let change = ServerFileChange::between(text, text, NameServerSoftware::Knot);
    assert!(change.lost_addresses.is_empty() && change.lost_includes.is_empty());
});
