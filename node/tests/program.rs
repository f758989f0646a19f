//! Cargo builds a package's program for `cargo test` only if the package has an integration test. So this file is also
//! what gives the tests of other packages their `namingo-node`.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

use std::process::Command;

#[test]
fn the_program_prints_its_version() {
    let output = Command::new(env!("CARGO_BIN_EXE_namingo-node")).arg("--version").output().unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    assert_eq!(printed.trim_end(), concat!("namingo-node ", env!("CARGO_PKG_VERSION")));
}
