//! Checks which tests `cargo test` leaves out, and that their names tell the profiles of `.config/nextest.toml` the same.

use super::{
    assert_none,
    source_scanner::{SourceFile, rust},
};

const SLOW: &str = "slow: run with tests/run --all";
const SYSTEM: &str = "system test: run with tests/run --all";
const OUTSIDE_PROGRAMS: &str = "needs outside programs: run tests/install, then tests/run --all";
const FULL_SIZE: &str = "full size: run with tests/run --full-size";
const ON_REQUEST: &str = "on request: see docs/how-to/testing.md";

/// CI leaves out the tests whose names begin like this.
const PREFIXES: [(&str, &str); 2] = [("full_size_", FULL_SIZE), ("on_request_", ON_REQUEST)];

/// The folders of the long programs. CI would never run a test of the first three that is not ignored.
const LONG_PROGRAMS: [(&str, &str); 4] = [
    ("admin-cli/tests/commands", SLOW),
    ("panel/tests/pages", SLOW),
    ("raft/tests/sim", SLOW),
    ("tests/tests", SYSTEM),
];

const SHORT_SYSTEM_TESTS: [&str; 3] = [
    "tests/tests/epp_transcripts.rs",
    "tests/tests/failover/fast_failover.rs",
    "tests/tests/failover/leader_loss.rs",
];

/// The reason that a test must give, if there is one.
fn required_reason(source: &SourceFile, test: &str) -> Option<&'static str> {
    if let Some((_, reason)) = PREFIXES.into_iter().find(|(prefix, _)| test.starts_with(prefix)) {
        return Some(reason);
    }
    if SHORT_SYSTEM_TESTS.contains(&source.path.as_str()) {
        return None;
    }
    LONG_PROGRAMS.into_iter().find(|(folder, _)| source.in_crate(folder)).map(|(_, reason)| reason)
}

/// Says what to change at each test of a file whose attribute is wrong.
fn corrections(source: &SourceFile) -> Vec<String> {
    let text = source.code();
    let starts = text.match_indices("#[test]").chain(text.match_indices("#[tokio::test"));

    let mut found = Vec::new();
    for (start, _) in starts {
        let Some((attributes, function)) = text[start..].split_once("fn ") else { continue };
        let name = function.split('(').next().unwrap();

        let has_reason = |reason: &str| attributes.contains(&format!("#[ignore = \"{reason}\"]"));
        if let Some(reason) = required_reason(source, name) {
            if !has_reason(reason) {
                found.push(format!("{}: {name} needs #[ignore = \"{reason}\"]", source.path));
            }
        } else if attributes.contains("#[ignore") && !has_reason(SLOW) && !has_reason(OUTSIDE_PROGRAMS) {
            found.push(format!(
                "{}: {name} may only be ignored as {SLOW:?} or {OUTSIDE_PROGRAMS:?}",
                source.path
            ));
        }
    }
    found
}

#[test]
fn each_long_test_is_ignored_with_a_standard_reason() {
    let found: Vec<_> = rust().iter().flat_map(corrections).collect();
    assert_none(&found, "see \"Writing a test\" in docs/how-to/testing.md");

    for (folder, _) in LONG_PROGRAMS {
        assert!(rust().iter().any(|source| source.in_crate(folder)), "{folder} is gone");
    }
}

#[test]
fn a_missing_or_wrong_reason_is_found() {
    let is_accepted = |path: &str, reason: Option<&str>, name: &str| {
        let ignore = reason.map(|reason| format!("#[ignore = \"{reason}\"]\n")).unwrap_or_default();
        let text = format!("#[tokio::test]\n{ignore}async fn {name}() {{}}\n");
        corrections(&SourceFile::new(path.to_owned(), text)).is_empty()
    };
    assert!(is_accepted("panel/tests/pages/new.rs", Some(SLOW), "it_works"));
    assert!(!is_accepted("panel/tests/pages/new.rs", None, "it_works"));
    assert!(is_accepted(SHORT_SYSTEM_TESTS[0], None, "it_works"));
    assert!(is_accepted("tests/tests/new.rs", Some(FULL_SIZE), "full_size_it_works"));
    assert!(!is_accepted("tests/tests/new.rs", Some(FULL_SIZE), "it_works"));
    assert!(!is_accepted("tests/tests/new.rs", Some(SYSTEM), "full_size_it_works"));
    assert!(!is_accepted("storage/tests/new.rs", Some("flaky"), "it_works"));
}
