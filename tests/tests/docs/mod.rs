//! The manual agrees with the programs.

mod guarantees;
mod match_code;
mod production_tutorial;
mod readme_commands;
mod sql_how_to;
