//! `tests/scripts/mutation-test` takes minutes and is run by hand. This checks quickly that what it quotes still exists.

use super::{
    assert_none,
    source_scanner::{root, rust},
};
use std::fs;

/// The first `count` words of a shell command. Understands single quotes and continued lines.
fn shell_words(mut text: &str, count: usize) -> Vec<&str> {
    let mut words = Vec::new();
    while words.len() < count {
        text = text.trim_start_matches([' ', '\\', '\n']);
        let split = match text.strip_prefix('\'') {
            Some(quoted) => quoted.split_once('\''),
            None => text.split_once([' ', '\n']),
        };
        let (word, rest) = split.expect("another word");
        words.push(word);
        text = rest;
    }
    words
}

#[test]
fn each_leadership_rule_has_its_mutation() {
    let script = fs::read_to_string(root().join("tests/scripts/mutation-test")).unwrap();
    let (_, group) = script.split_once("\ngroup=leadership").unwrap();
    let (group, _) = group.split_once("\n\n").unwrap();
    let mutated: Vec<_> = group.lines().filter_map(|line| line.strip_prefix("    raft ")).collect();

    let record =
        fs::read_to_string(root().join("docs/explanation/decisions/0013-leadership-rules.md")).unwrap();
    let listed: Vec<_> =
        record.lines().filter_map(|line| line.strip_suffix("` |")?.rsplit('`').next()).collect();
    assert!(!listed.is_empty());
    assert_eq!(listed, mutated);
}

#[test]
fn quoted_code_and_test_names_exist() {
    let script = fs::read_to_string(root().join("tests/scripts/mutation-test")).unwrap();
    let sources = rust();
    let mut checked = 0;
    let mut stale = Vec::new();
    for (at, command) in script.match_indices("\nwithout ") {
        let [path, code, _, _, test] = shell_words(&script[at + command.len()..], 5)[..] else {
            panic!("five words");
        };
        if !sources.iter().any(|source| source.path == path && source.text.contains(code)) {
            stale.push(format!("{path} does not have: {code}"));
        }
        let definition = format!("fn {test}(");
        if !sources.iter().any(|source| source.text.contains(&definition)) {
            stale.push(format!("there is no test {test}"));
        }
        checked += 1;
    }
    assert!(checked > 40, "only {checked} mutations were checked");
    assert_none(&stale, "update tests/scripts/mutation-test");
}
