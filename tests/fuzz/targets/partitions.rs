//! Parses a `partitions.toml`. What is accepted must read the same after it is written.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use config::PartitionsFile;

libfuzzer_sys::fuzz_target!(|text: &str| {
    let parse = |text: &str| PartitionsFile::parse("partitions.toml".as_ref(), text);
    if let Ok(file) = parse(text) {
        assert_eq!(parse(&file.to_string()), Ok(file));
    }
});
