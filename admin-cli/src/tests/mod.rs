//! Tests of the command line's definition. `tests/commands` runs the program.

mod aliases;
mod grammar;
mod help_is_complete;
mod printed_commands;
