//! Tests of the command line's definition. `tests/commands` runs the program.

mod dry_runs;
mod grammar;
mod help_is_complete;
mod printed_commands;
mod repeats;
mod small_tld_guide;
#[allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#[path = "../../../protocols/admin/tests/support/mod.rs"]
mod support;
