//! Checks that no test passes by luck, or by skipping itself.

use super::{
    assert_none,
    source_scanner::{root, rust},
};
use std::{env, fs};

#[test]
fn the_runner_passes_the_seed_and_retries_nothing() {
    assert!(env::var_os("PROPTEST_RNG_SEED").is_some(), "without it, proptest draws a new seed in each run");
    let runner = fs::read_to_string(root().join(".config/nextest.toml")).unwrap();
    assert!(!runner.contains("retries"), "fix the cause of a failure instead");
}

#[test]
fn outside_data_is_found_in_one_place() {
    let sources = rust().iter().filter(|source| !source.in_crate("lib/test-support"));
    let found: Vec<_> = sources
        .filter(|source| source.code().contains("../shared"))
        .map(|source| source.path.clone())
        .collect();
    assert_none(&found, "use test_support::shared");
}
