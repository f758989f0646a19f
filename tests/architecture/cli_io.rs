//! `namingo-admin` prints in one place, which escapes control characters, and reads files in one place, which limits
//! their size.

use crate::{assert_none, source_scanner::rust};

/// The crates that run inside `namingo-admin`.
const CRATES: [&str; 10] = [
    "admin-cli/src",
    "cluster/backup/src",
    "cluster/config/src",
    "formats/escrow/src",
    "operations/src",
    "protocols/admin/src",
    "protocols/epp-client/src",
    "registry/src",
    "protocols/rst/src",
    "formats/spreadsheet/src",
];

/// The lines outside unit tests that have one of `patterns`.
fn uses(folders: &[&str], except: &[&str], patterns: &[&str]) -> Vec<String> {
    let sources = rust().iter().filter(|source| folders.iter().any(|folder| source.in_crate(folder)));
    let mut found = Vec::new();
    for source in sources.filter(|source| !except.contains(&source.path.as_str())) {
        let code = source.code();
        let lines = code.lines().take_while(|line| *line != "mod tests {").enumerate();
        let lines = lines.filter(|(_, line)| patterns.iter().any(|pattern| line.contains(pattern)));
        found.extend(lines.map(|(at, line)| format!("{}:{}: {}", source.path, at + 1, line.trim())));
    }
    found
}

#[test]
fn only_output_prints() {
    let printing = ["print!(", "println!(", "stdout", "stderr", "Stdout", "Stderr", "Cli::parse", ".exit()"];
    assert!(!uses(&["admin-cli/src"], &[], &printing).is_empty(), "the search finds nothing");
    assert_none(
        &uses(&CRATES, &["admin-cli/src/output/mod.rs"], &printing),
        "print with admin-cli/src/output/mod.rs",
    );
}

#[test]
fn whole_files_are_read_with_a_limit() {
    let reading = ["fs::read(", "read_to_string(", "read_to_end(", "from_pem_file", "pem_file_iter"];
    // `mail bounce` reads the beginning of a message, however long that is
    let bounded = [
        // tests, which read the sources and the last release's session
        "admin-cli/src/tests/dry_runs.rs",
        "admin-cli/src/tests/printed_commands.rs",
        "admin-cli/src/input/mod.rs",
        "admin-cli/src/commands/mail.rs",
        "cluster/config/src/bounded_read.rs",
        "protocols/epp-client/src/tls.rs",
    ];
    let folders = ["admin-cli/src", "cluster/config/src", "protocols/epp-client/src"];
    assert!(!uses(&folders, &[], &reading).is_empty(), "the search finds nothing");
    assert_none(
        &uses(&folders, &bounded, &reading),
        "read with admin-cli/src/input/mod.rs or cluster/config/src/bounded_read.rs",
    );
}
