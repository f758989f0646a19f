//! Reads the first line as the name of an archived file, and the rest as its content.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let mut parts = input.splitn(2, |byte| *byte == b'\n');
    let name = String::from_utf8_lossy(parts.next().unwrap_or_default());
    backup::read_any_file(&name, parts.next().unwrap_or_default());
});
