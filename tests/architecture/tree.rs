//! Checks that the tree of files stays readable, and that the other checks name paths that exist.

use crate::{
    assert_none,
    source_scanner::{SourceFile, files, root, rust},
};
use std::collections::BTreeMap;

/// A source folder with more files probably has several subjects.
const FOLDER_FILES: usize = 25;
const TEST_FOLDER_FILES: usize = 30;

fn assert_not_crowded(is_counted: fn(&str) -> bool, files_max: usize) {
    let mut counts = BTreeMap::<String, usize>::new();
    for source in files(".rs").iter().filter(|source| is_counted(&source.path)) {
        let (folder, _) = source.path.rsplit_once('/').unwrap();
        *counts.entry(folder.to_owned()).or_default() += 1;
    }
    let crowded = counts.iter().filter(|(_, count)| **count > files_max);
    let found: Vec<_> = crowded.map(|(folder, count)| format!("{folder}: {count} files")).collect();
    assert_none(&found, &format!("a folder has at most {files_max} files; group them by subject"));
}

#[test]
fn source_folders_are_not_crowded() {
    assert_not_crowded(|path| path.contains("/src/"), FOLDER_FILES);
}

#[test]
fn test_folders_are_not_crowded() {
    assert_not_crowded(|path| !path.contains("/src/"), TEST_FOLDER_FILES);
}

#[test]
fn no_file_name_lists_its_contents() {
    let paths = files(".rs").into_iter().map(|source| source.path);
    let found: Vec<_> = paths.filter(|path| path.contains("_and_")).collect();
    assert_none(&found, "name the file for its one job, or split it");
}

#[test]
fn each_source_folder_says_what_it_does() {
    let is_front = |source: &&SourceFile| source.path.contains("/src/") && source.path.ends_with("/mod.rs");
    let silent = rust().iter().filter(is_front).filter(|source| !source.text.starts_with("//! "));
    let found: Vec<_> = silent.map(|source| source.path.clone()).collect();
    assert_none(&found, "begin with a comment on what the part does, and what it may not know");
}

/// A check that selects files by a stale path would pass on nothing.
#[test]
fn checks_name_paths_that_exist() {
    let mut named = 0;
    let mut found = Vec::new();
    for check in files(".rs").iter().filter(|source| source.in_crate("tests/architecture")) {
        for text in check.code().split('"') {
            // A path may be followed by the name of a function.
            let path = text.split(':').next().unwrap();
            let Some((package, _)) = path.split_once("/src") else { continue };
            if package.is_empty() || path.contains(char::is_whitespace) || !root().join(package).is_dir() {
                continue;
            }
            named += 1;
            if !root().join(path).exists() {
                found.push(format!("{}: {path}", check.path));
            }
        }
    }
    assert!(named > 0, "the search finds nothing");
    assert_none(&found, "these paths are gone");
}
