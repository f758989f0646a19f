//! `namingo-node`

mod manual;

use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    namingo_node::main(manual::FILES)
}
