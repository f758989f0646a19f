//! Tests of the command line's definition. `tests/commands` runs the program.

mod aliases;
mod help;
mod printed_commands;
