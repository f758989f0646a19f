//! Checks that no test passes by luck, or by skipping itself.

use super::{
    assert_none,
    source_scanner::{root, rust},
};
use std::{
    env, fs,
    io::Write,
    process::{Command, Stdio},
};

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

/// Whether a list in `tests/expected-skips` accepts this output of a test.
fn is_expected(list: &str, output: &str) -> bool {
    let mut command = Command::new(root().join("tests/scripts/check-skips"));
    command.arg(root().join("tests/expected-skips").join(list));
    let mut check = command.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap();
    writeln!(check.stdin.take().unwrap(), "{output}").unwrap();
    check.wait().unwrap().success()
}

#[test]
fn a_skip_fails_unless_the_list_expects_it() {
    let no_release = "SKIPPED: 0.4.0 is not built; run tests/scripts/build-old-version 0.4.0\tsome_test";
    let no_root = "SKIPPED: a full disk: this user may not mount a file system";
    for list in ["ci-run.txt", "github-ci.txt"] {
        assert!(is_expected(list, no_release), "{list}");
        assert!(!is_expected(list, &format!("{no_release}\n{no_root}")), "{list}");
    }

    assert!(is_expected("github-release.txt", "all passed"));
    assert!(!is_expected("github-release.txt", no_release));
}
