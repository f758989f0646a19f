//! Reads the input as the header and as a page of a state file.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

#[allow(dead_code, reason = "the target needs only the parsers")]
#[path = "../../../storage/src/state_file/redb_format.rs"]
mod redb_format;

use redb_format::{FileHeader, TreePage, TreeShape};

libfuzzer_sys::fuzz_target!(|input: &[u8]| read(input));

fn read(input: &[u8]) {
    let _ = input.first_chunk().and_then(|header| FileHeader(*header).roots());

    let Some((&[flags, key, value], bytes)) = input.split_first_chunk() else { return };
    let shape = TreeShape {
        key_width: (flags & 1 != 0).then_some(key),
        value_width: (flags & 2 != 0).then_some(value),
        is_table_list: flags & 4 != 0,
    };
    // With the right checksum, an input that ends where its page ends reaches the code behind the check.
    if let Some(page) = TreePage::verify(bytes, shape, redb_format::checksum(bytes)) {
        let _ = page.children();
        let _ = page.entries();
    }
}
