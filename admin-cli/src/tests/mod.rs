//! Tests of the command line's definition. `tests/commands` runs the program.

mod aliases;
mod grammar;
mod dry_runs;
mod help_is_complete;
mod printed_commands;
#[path = "../../../protocols/admin/tests/support/mod.rs"]
mod support;
