//! `namingo-node` as if it were the next release: it reads one more feature level, and allocation tokens came with it.
//! Tests of upgrades run it beside nodes of this release.

use registry::{Command, engine::feature_level};
use std::process::ExitCode;

fn main() -> ExitCode {
    feature_level::simulate_next_level(|command| {
        if matches!(command, Command::TokenCreate(_)) {
            feature_level::NEWEST + 1
        } else {
            feature_level::FIRST
        }
    });
    namingo_node::main(&[])
}
