//! `reasons.txt`: the words that say why something failed. `refusal` is a word of the registry's rules, `failure` one
//! of the API or of `namingo-admin`.
//!
//! Most failures need a broken cluster, so their words are looked for in the source, in whichever file they are.
//! `json.txt` has those that a session provokes.

use super::{Lines, check, is_in, names_in, root};
use std::{fs, path::Path};
use tests::test_cluster::{TestCluster, http};

pub const FILE: &str = "reasons.txt";

/// A node counts each refusal from its start.
fn refusals() -> Lines {
    let registry = TestCluster::start(1, 0);
    let (_, metrics) = http(registry.at(1, 7090), "GET", "/metrics").unwrap();
    let words = metrics.lines().filter_map(|line| line.strip_prefix("namingo_epp_refusals_total{reason=\""));
    words.map(|rest| format!("refusal {}", rest.split('"').next().unwrap())).collect()
}

/// Collects the product's code without tests, comments and white space.
fn sources(dir: &Path, all: &mut Vec<String>) {
    for name in names_in(dir) {
        let path = dir.join(&name);
        if path.is_dir() && !name.starts_with('.') && !["bench", "data", "target", "tests"].contains(&&*name)
        {
            sources(&path, all);
        } else if name.ends_with(".rs") {
            let text = fs::read_to_string(path).unwrap();
            let code = text.split("#[cfg(test)]").next().unwrap().lines();
            let code = code.filter(|line| !line.trim_start().starts_with("//"));
            all.push(code.flat_map(str::split_whitespace).collect());
        }
    }
}

fn code() -> Vec<String> {
    let mut all = Vec::new();
    sources(root().ancestors().nth(2).unwrap(), &mut all);
    all
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn refusals_and_failures_keep_their_words() {
    let refusals = refusals();
    let code = code();
    check(FILE, |line| match line.strip_prefix("failure ") {
        Some(word) if code.iter().any(|file| file.contains(&format!("\"{word}\""))) => Ok(()),
        _ => is_in(&refusals, line),
    });
}

pub fn record() -> Lines {
    let mut lines = refusals();
    for file in code() {
        for call in ["ApiError::bad_request(", "ApiError::new("] {
            for rest in file.split(call).skip(1) {
                let rest = rest
                    .strip_prefix("ApiErrorKind::")
                    .and_then(|rest| rest.split_once(','))
                    .map_or(rest, |(_, r)| r);
                let word = rest.strip_prefix('"').and_then(|rest| rest.split_once("\","));
                let word = word.filter(|(word, _)| word.chars().all(|c| c.is_ascii_lowercase() || c == '_'));
                lines.extend(word.map(|(word, _)| format!("failure {word}")));
            }
        }
    }
    assert!(
        ["failure body", "failure no_keys"].iter().all(|line| lines.contains(*line)),
        "failures are now built in another way: teach it to this function"
    );
    // Words in constants, and those of `namingo-admin` itself.
    lines.extend(
        ["connection_broken", "failed", "garbled", "no_leader", "unreachable", "usage"]
            .map(|word| format!("failure {word}")),
    );
    lines
}
