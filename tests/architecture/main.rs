//! Checks the structure of the code: which crate may use which, and what must not appear at all.
//!
//! Most checks ignore comments. This folder is not searched, because it has to name what it forbids.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod anonymous_queries;
mod cli_io;
mod command_names;
mod compared_tables;
mod counted_work;
mod doc_links;
mod finding_texts;
mod floors;
mod ignored_tests;
mod layers;
mod logged_commands;
mod module_cycles;
mod mutation_script_is_current;
mod named_feature_levels;
mod no_orphaned_test_files;
mod one_way_to_connect;
mod pinned_dependencies;
mod public_subjects;
mod repeatable_tests;
mod source_scanner;
mod stored_texts;
mod tree;
mod typed_errors;
mod words_of_enums;
mod workspace_features;
mod xml_trees_are_bounded;

use source_scanner::{code_lines, files, functions, lines_with, root, rust};

use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    path::{Path, PathBuf},
    process::Command,
};

/// Maximum lines in a file. Blank lines and comments count for neither limit.
const FILE_LINES: usize = 600;
/// Maximum lines in a function.
const FUNCTION_LINES: usize = 90;
/// Longer files and functions, as `path` or `path: function`, with the reason.
const LENGTH_EXCEPTIONS: &[(&str, &str)] = &[
    (
        "cluster/config/tests/config.rs: each_error_names_file_line_and_key",
        "a table of errors, one after the other",
    ),
    ("panel/src/pages/poll/sentences.rs: of", "a sentence for each message"),
    ("panel/src/routes.rs: routes", "a line for each page and button"),
    ("registry/src/auth/required_permissions.rs: required_permission", "a line for each command"),
    ("registry/src/auth/role.rs: permissions", "a list for each role"),
    ("registry/src/poll/message.rs: fmt", "a sentence for each message"),
];

/// External crates that only these crates may use.
const WRAPPED_CRATES: [(&str, &[&str]); 7] = [
    // The folder, and the name of its package.
    ("rusqlite", &["admin-cli", "namingo-admin"]),
    ("openraft", &["raft"]),
    ("openraft_rt_tokio", &["raft"]),
    ("redb", &["storage"]),
    ("bincode", &["storage"]),
    ("pgp", &["formats/openpgp"]),
    // The library for S3 builds its own client.
    ("reqwest", &["lib/http-client", "cluster/backup"]),
];

/// The external crates that `registry` may use. None of them is an async runtime or a random number generator.
const REGISTRY_USES: [&str; 22] = [
    "argon2",
    "crc32fast",
    "data-encoding",
    "icu_normalizer",
    "icu_normalizer_data",
    "icu_properties",
    "icu_properties_data",
    "idna",
    "idna_adapter",
    "ipnet",
    "jiff",
    "jiff-core",
    "parking_lot",
    "passwords",
    "percent-encoding",
    "regex-lite",
    "ring",
    "serde",
    "serde_bytes",
    "thiserror",
    "totp-rs",
    "tracing",
];

/// Things that could make nodes differ, or that wait. They are found as whole paths or identifiers.
const NOT_IN_REGISTRY: [&str; 18] = [
    "SystemTime",
    "Instant",
    "SystemRandom",
    "SecureRandom",
    "RandomState",
    "HashMap",
    "HashSet",
    "f32",
    "f64",
    "tokio",
    "futures",
    "futures_util",
    "spawn",
    "sleep",
    "File",
    "TcpStream",
    "TcpListener",
    "UdpSocket",
];

fn assert_none(found: &[String], rule: &str) {
    assert!(found.is_empty(), "{rule}:\n  {}", found.join("\n  "));
}

/// Runs cargo in the workspace, and returns what it prints.
fn cargo(arguments: &str) -> String {
    let cargo = env::var_os("CARGO").map_or_else(|| PathBuf::from("cargo"), PathBuf::from);
    let output =
        Command::new(cargo).args(arguments.split(' ')).current_dir(root()).output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("text")
}

fn cargo_metadata() -> serde_json::Value {
    serde_json::from_str(&cargo("metadata --no-deps --offline --format-version 1")).expect("JSON")
}

/// Returns the dependencies of each crate with their kind. `None` is a normal dependency.
fn manifests() -> BTreeMap<String, Vec<(String, Option<String>)>> {
    let metadata = cargo_metadata();
    let word = |value: &serde_json::Value| value.as_str().map(str::to_owned);
    let crates = metadata["packages"].as_array().expect("packages").iter().map(|package| {
        let dependencies = package["dependencies"].as_array().expect("dependencies").iter();
        let dependencies = dependencies.map(|d| (word(&d["name"]).expect("a name"), word(&d["kind"])));
        (word(&package["name"]).expect("a name"), dependencies.collect())
    });
    crates.collect()
}

#[test]
fn external_crates_stay_in_their_wrappers() {
    let manifests = manifests();
    for (foreign, homes) in WRAPPED_CRATES {
        let package = foreign.replace('_', "-");
        for (name, dependencies) in &manifests {
            let named = dependencies.iter().any(|(dependency, _)| *dependency == package);
            assert!(
                !named || homes.iter().any(|home| Path::new(home).ends_with(name)),
                "{name} depends on {package}, which is kept in {homes:?}"
            );
        }
        let outside = rust().iter().filter(|source| !homes.iter().any(|home| source.in_crate(home)));
        let found = outside.flat_map(|source| {
            // A file such as `state.redb` is not the crate.
            lines_with(&source.code().replace(&format!(".{foreign}"), ""), foreign)
                .into_iter()
                .map(move |line| format!("{}:{line}", source.path))
        });
        assert_none(&found.collect::<Vec<_>>(), &format!("{foreign} is named only in {homes:?}"));
    }
}

/// reqwest is among [`WRAPPED_CRATES`], so this looks for the clients of hyper.
#[test]
fn no_other_crate_builds_an_http_client() {
    let mut found = Vec::new();
    for source in rust().iter().filter(|source| source.path.contains("/src/")) {
        let code = source.code();
        let is_client = ["client::conn::", "client::legacy"].iter().any(|path| code.contains(path));
        if is_client && !source.in_crate("tests") && !source.in_crate("bench") {
            found.push(source.path.clone());
        }
    }
    assert_eq!(found, ["protocols/admin/src/client.rs"], "send requests with lib/http-client");
}

#[test]
fn random_values_come_from_one_crate() {
    let users = rust().iter().filter(|source| source.code().contains("SystemRandom"));
    assert_eq!(Vec::from_iter(users.map(|source| source.path.as_str())), ["lib/random/src/lib.rs"]);
}

#[test]
fn registry_has_no_clock_randomness_hash_map_or_runtime() {
    let mut found = Vec::new();
    for source in rust().iter().filter(|source| source.in_crate("registry/src")) {
        let code = source.code();
        for word in NOT_IN_REGISTRY {
            found.extend(lines_with(code, word).iter().map(|line| format!("{}:{line}: {word}", source.path)));
        }
        let clocks = code.lines().enumerate().filter(|(_, line)| line.contains("::now("));
        found.extend(clocks.map(|(at, _)| format!("{}:{}: a clock", source.path, at + 1)));
        // Only the interface to consensus may wait.
        if source.path != "registry/src/engine/backend.rs" {
            for word in ["async", "await", "Future", "Mutex"] {
                found.extend(
                    lines_with(code, word).iter().map(|line| format!("{}:{line}: {word}", source.path)),
                );
            }
        }
    }
    assert_none(&found, "registry is deterministic and synchronous");
    let manifests = manifests();
    let foreign = manifests["registry"]
        .iter()
        .filter(|(name, kind)| kind.is_none() && name != "storage" && name != "words")
        .cloned();
    assert_eq!(
        foreign.map(|(name, _)| name).collect::<Vec<_>>(),
        REGISTRY_USES,
        "the list of registry's crates"
    );
}

/// Rows can be read only with the trait `storage::Read`, so the panel may name little else of `storage` either.
#[test]
fn the_panel_reads_no_tables() {
    const ALLOWED: [&str; 3] = ["StorageError", "View", "codec"];
    let sources: Vec<_> = rust().iter().filter(|source| source.in_crate("panel/src")).collect();
    assert!(!sources.is_empty(), "the panel has no source");
    let mut found = Vec::new();
    for source in sources {
        let code = source.code();
        let imported = code.split("storage::").skip(1).flat_map(module_cycles::first_names);
        let forbidden = imported.filter(|name| !ALLOWED.contains(name));
        found.extend(forbidden.map(|name| format!("{}: storage::{name}", source.path)));
        if code.contains("tables::") {
            found.push(format!("{}: tables::", source.path));
        }
    }
    assert_none(&found, "add a query to registry::view instead");
}

#[test]
fn nothing_is_unsafe_or_unfinished() {
    let marks = ["TODO", "FIXME", "XXX", "HACK"];
    let mut found = Vec::new();
    for source in rust() {
        let code = source.code();
        for word in ["unsafe", "todo", "unimplemented", "dbg"] {
            found.extend(lines_with(code, word).iter().map(|line| format!("{}:{line}: {word}", source.path)));
        }
        for mark in marks {
            found.extend(
                lines_with(&source.text, mark).iter().map(|line| format!("{}:{line}: {mark}", source.path)),
            );
        }
    }
    for source in files(".md").into_iter().chain(files(".toml")) {
        for mark in marks {
            found.extend(
                lines_with(&source.text, mark).iter().map(|line| format!("{}:{line}: {mark}", source.path)),
            );
        }
    }
    assert_none(&found, "finished, safe code");
}

#[test]
fn files_and_functions_stay_short() {
    let mut found = Vec::new();
    let mut excused = BTreeSet::new();
    let mut too_long = |what: String, lines: usize, limit: usize| {
        if LENGTH_EXCEPTIONS.iter().any(|(known, _)| *known == what) {
            excused.insert(what);
        } else {
            found.push(format!("{what}: {lines} lines, at most {limit}"));
        }
    };
    for source in rust() {
        let code = source.code();
        let lines = code_lines(code).count();
        if lines > FILE_LINES {
            too_long(source.path.clone(), lines, FILE_LINES);
        }
        for (name, lines) in functions(code) {
            if lines > FUNCTION_LINES {
                too_long(format!("{}: {name}", source.path), lines, FUNCTION_LINES);
            }
        }
    }
    assert_none(&found, "split them, or list them with a reason");
    assert_eq!(
        excused.len(),
        LENGTH_EXCEPTIONS.len(),
        "the list of longer ones holds what is not long any more"
    );
}
