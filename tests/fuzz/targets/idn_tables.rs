//! Compiles an IDN table in both formats, and judges labels with it.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use registry::idn::VariantIndex;

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let text = String::from_utf8_lossy(input);
    for file in ["t.xml", "t.txt"] {
        let table = match lgr::compile(file, &text) {
            Ok(table) => table,
            Err(error) => {
                assert!((1..=text.matches(['\n', '\r']).count() + 1).contains(&error.line), "{error}");
                continue;
            }
        };
        let entries = table.repertoire.keys().rev().take(20);
        let label: String = entries.flat_map(|entry| entry.chars()).cycle().take(input.len() % 64).collect();
        drop(table.validate(&label));
        if let Ok(variants) = VariantIndex::merge([&table]) {
            table.is_allocatable(&label, &variants.index_label(&label));
            assert_eq!(variants.index_label("strasse-0"), "strasse-0");
        }
    }
});
