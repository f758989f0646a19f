//! Reads a bank statement. Every line that comes out must be one that the registry can identify.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "libFuzzer's macro writes a file")]

use registry::billing::{BANK_REFERENCE_MAX, Currency};
use std::collections::BTreeSet;

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let Ok(read) = finance::StatementFiles::read(input, None, &Default::default()) else { return };
    let options = finance::StatementOptions { currency: Currency::parse("EUR"), ..Default::default() };
    let Ok(statement) = finance::parse_statement(&read.files[0].1, &options) else { return };
    let mut seen = BTreeSet::new();
    for line in &statement.lines {
        assert!((1..=BANK_REFERENCE_MAX).contains(&line.reference.chars().count()), "{line:?}");
        assert!(
            ![&line.reference, &line.payer, &line.text].iter().any(|text| text.contains(char::is_control))
        );
        assert!(seen.insert((line.day, line.money.currency, &line.reference)), "{line:?}");
    }
});
