//! Reads a bank statement. Every line that comes out must be one that the registry can identify.

#![no_main]

use registry::billing::{BANK_REFERENCE_MAX, Currency};
use std::collections::BTreeSet;

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let Ok(text) = finance::statement_text(input) else { return };
    let Ok(statement) = finance::parse_statement(&text, Currency::parse("EUR")) else { return };
    let mut seen = BTreeSet::new();
    for line in &statement.lines {
        assert!((1..=BANK_REFERENCE_MAX).contains(&line.reference.chars().count()), "{line:?}");
        assert!(
            ![&line.reference, &line.payer, &line.text].iter().any(|text| text.contains(char::is_control))
        );
        assert!(seen.insert((line.day, line.money.currency, &line.reference)), "{line:?}");
    }
});
