//! Checks that programs written against the last release keep working: everything in `tests/interfaces/RELEASE/` must
//! still be there. Additions are fine, and a deliberate break removes its lines. Each module describes its file, checks it
//! and records it.
//!
//! The checks ask the programs, so they depend neither on help texts nor on names in the code.

mod example_value_generator;
mod list_json_fields;
mod released_api_fields;
mod released_cli_flags;
mod released_cli_session;
mod released_config_keys;
mod released_metrics;
mod released_refusal_reasons;
mod released_registrar_api;
pub mod released_routes;
mod superseded_api_fields;

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

type Lines = BTreeSet<String>;

/// The files of a release. Each has a test.
const FILES: [&str; 10] = [
    released_api_fields::FILE,
    released_cli_flags::FILE,
    released_config_keys::CLUSTER,
    released_config_keys::POLICY,
    released_metrics::FILE,
    released_refusal_reasons::FILE,
    released_registrar_api::FILE,
    released_routes::FILE,
    released_cli_session::JSON,
    released_cli_session::SCRIPT,
];

fn root() -> PathBuf {
    tests::package_dir().join("interfaces")
}

fn names_in(dir: &Path) -> Lines {
    let entries = fs::read_dir(dir).unwrap_or_else(|e| panic!("{}: {e}", dir.display()));
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

/// The folder of the last release.
fn release_dir() -> PathBuf {
    let releases = Vec::from_iter(names_in(&root()));
    assert_eq!(releases.len(), 1, "only the last release is kept: {releases:?}");
    root().join(&releases[0])
}

/// The lines of a file, without comments.
fn read(file: &str) -> Vec<String> {
    let path = release_dir().join(file);
    let text = fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()));
    let lines: Vec<_> =
        text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect();
    assert!(!lines.is_empty(), "{} is empty", path.display());
    lines
}

/// Probes each line of a file, and fails with all those that no longer hold.
fn check(file: &str, mut probe: impl FnMut(&str) -> Result<(), String>) {
    let broken = read(file)
        .into_iter()
        .filter_map(|line| probe(&line).err().map(|reason| format!("{file}: {line}: {reason}")));
    assert_none(&broken.collect::<Vec<_>>());
}

fn assert_none(broken: &[String]) {
    assert!(broken.is_empty(), "released interfaces are broken:\n  {}", broken.join("\n  "));
}

fn is_in(found: &Lines, line: &str) -> Result<(), String> {
    if found.contains(line) { Ok(()) } else { Err("gone".to_owned()) }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_release_has_the_files_that_are_checked_and_no_other() {
    assert_eq!(names_in(&release_dir()), Lines::from(FILES.map(str::to_owned)));
}

/// Replaces the last release by the version of `Cargo.toml`. The hand-written files stay. If they leave something out,
/// this fails and names it: add it, and run this again.
#[test]
#[ignore = "on request: see docs/how-to/testing.md"]
fn on_request_record() {
    if !test_support::is_recording_release() {
        return;
    }
    let dir = root().join(env!("CARGO_PKG_VERSION"));
    fs::rename(release_dir(), &dir).unwrap();
    let write = |file: &str, lines: Lines| {
        assert!(!lines.is_empty(), "nothing was found for {file}");
        fs::write(dir.join(file), lines.into_iter().map(|line| line + "\n").collect::<String>()).unwrap();
    };
    write(released_cli_flags::FILE, released_cli_flags::record());
    write(released_api_fields::FILE, released_api_fields::record());
    write(released_registrar_api::FILE, released_registrar_api::record());
    write(released_routes::FILE, released_routes::record());
    write(released_refusal_reasons::FILE, released_refusal_reasons::record());
    write(released_metrics::FILE, released_metrics::record());
    write(released_cli_session::JSON, released_cli_session::record());
    let lacking = [released_config_keys::missing_keys(), released_cli_session::unused_commands()].concat();
    assert!(
        lacking.is_empty(),
        "add these to {}, and run tests/scripts/record-release --interfaces:\n  {}",
        dir.display(),
        lacking.join("\n  ")
    );
}
