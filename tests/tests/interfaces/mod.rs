//! Checks that programs written against a release keep working: everything in `tests/interfaces/RELEASE/` must still be
//! there. Additions are fine. Each module describes its file, checks it and records it.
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
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

type Lines = BTreeSet<String>;

/// The files that a release may have. Each has a test.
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
const FIRST: &str = "19076b0";

/// Policy files and the registrar API came after the first release.
fn has_file(release: &str, file: &str) -> bool {
    match file {
        released_config_keys::POLICY => release != FIRST,
        released_registrar_api::FILE => ![FIRST, "0.2.0", "0.3.0"].contains(&release),
        _ => true,
    }
}

fn root() -> PathBuf {
    tests::package_dir().join("interfaces")
}

fn names_in(dir: &Path) -> Lines {
    let entries = fs::read_dir(dir).unwrap_or_else(|e| panic!("{}: {e}", dir.display()));
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

/// The recorded releases, the oldest first.
fn releases() -> Vec<String> {
    let mut all = Vec::from_iter(names_in(&root()));
    all.sort_by_key(|name| name.split('.').map(|part| part.parse::<u32>().ok()).collect::<Vec<_>>());
    all
}

/// The lines of a release's file, without comments.
fn read(release: &str, file: &str) -> Vec<String> {
    if !has_file(release, file) {
        return Vec::new();
    }
    let path = root().join(release).join(file);
    let text = fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()));
    let lines: Vec<_> =
        text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect();
    assert!(!lines.is_empty(), "{} is empty", path.display());
    lines
}

/// The lines of this file in any release, each with the first release that has it.
fn released(file: &str) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for release in releases() {
        for line in read(&release, file) {
            all.entry(line).or_insert_with(|| release.clone());
        }
    }
    all
}

/// Probes each released line of a file, and fails with all those that no longer hold.
fn check(file: &str, mut probe: impl FnMut(&str) -> Result<(), String>) {
    let broken = released(file).into_iter().filter_map(|(line, release)| {
        probe(&line).err().map(|reason| format!("{release}/{file}: {line}: {reason}"))
    });
    assert_none(&broken.collect::<Vec<_>>());
}

fn assert_none(broken: &[String]) {
    assert!(broken.is_empty(), "released interfaces are broken:\n  {}", broken.join("\n  "));
}

fn is_in(found: &Lines, line: &str) -> Result<(), String> {
    if found.contains(line) { Ok(()) } else { Err("gone".to_owned()) }
}

#[test]
fn every_release_has_the_files_that_are_checked_and_no_other() {
    let all = releases();
    assert_eq!(all[..2], [FIRST, "0.2.0"]);
    for release in all {
        let expected = FILES.into_iter().filter(|file| has_file(&release, file));
        assert_eq!(names_in(&root().join(&release)), expected.map(str::to_owned).collect(), "{release}");
    }
}

/// Records the version of `Cargo.toml`, or `NAMINGO_RELEASE`. The hand-written files begin as copies of the last
/// release's. If they leave something out, this fails and names it: add it, and run this again.
#[test]
#[ignore = "writes the files of a release: see tests/scripts/record-release"]
fn record() {
    let release = std::env::var("NAMINGO_RELEASE").unwrap_or_else(|_| env!("CARGO_PKG_VERSION").to_owned());
    let last = root().join(releases().last().unwrap());
    let dir = root().join(&release);
    fs::create_dir_all(&dir).unwrap();
    for file in [released_config_keys::CLUSTER, released_config_keys::POLICY, released_cli_session::SCRIPT] {
        if !dir.join(file).exists() {
            fs::copy(last.join(file), dir.join(file)).unwrap();
        }
    }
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
    write(released_cli_session::JSON, released_cli_session::record(&release));
    let lacking =
        [released_config_keys::missing_keys(&release), released_cli_session::unused_commands(&release)]
            .concat();
    assert!(
        lacking.is_empty(),
        "add these to {}, and run the last line of tests/scripts/record-release again:\n  {}",
        dir.display(),
        lacking.join("\n  ")
    );
}
