//! Imports from the registry systems of `docs/SOURCES.md`, through to the values in the registry.

mod mariadb;
mod php;

use tests::process::Registry;

const NOW: &str = "2027-03-01T12:00:00Z";

/// Runs `namingo-admin` with arguments that contain no spaces. It must succeed.
fn admin(registry: &Registry, line: &str) -> String {
    let (done, output) = registry.admin(1, &line.split(' ').collect::<Vec<_>>());
    assert!(done, "{line}\n{output}");
    output
}

#[track_caller]
fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is missing in\n{text}");
    }
}
