//! Checks that `tests/run -p CRATE` compiles no dependency again. See `tests/workspace-features/Cargo.toml`.

use super::{assert_none, cargo, source_scanner::root};
use std::{collections::BTreeSet, fs};

/// Each package that a selection builds, with its features.
fn packages(selection: &str) -> BTreeSet<String> {
    let tree = cargo(&format!("tree --offline --prefix none --format {{p}}:{{f}} {selection}"));
    tree.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

#[test]
fn one_crate_is_tested_with_the_features_of_the_workspace() {
    let runner = fs::read_to_string(root().join("tests/run")).unwrap();
    let selection =
        runner.lines().find_map(|line| line.strip_prefix("feature_packages=(")?.strip_suffix(')'));

    // Nothing can depend on these two.
    let selected = packages(&format!("{} -p architecture -p fuzz", selection.unwrap()));
    let missing: Vec<_> = packages("--workspace").difference(&selected).cloned().collect();
    assert_none(&missing, "add the dev-dependency that brings these to tests/workspace-features/Cargo.toml");
}
