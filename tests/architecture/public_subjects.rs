//! The path of a public item shows its subject.

use crate::{assert_none, source_scanner::rust};

const ROOTS: [&str; 2] = ["operations/src/lib.rs", "registry/src/lib.rs"];

#[test]
fn crates_with_subjects_have_no_glob_at_their_root() {
    let mut found = Vec::new();
    for path in ROOTS {
        let source = rust().iter().find(|source| source.path == path).expect("the crate's root");
        let globs = source.code().lines().filter(|line| line.contains('*'));
        found.extend(globs.map(|line| format!("{path}: {}", line.trim())));
    }
    assert_none(&found, "make the module public instead");
}
