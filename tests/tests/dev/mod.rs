//! `namingo-node dev`.

mod command_hints;
mod frozen_clock;
mod history;
mod pipe;
mod stopped;
mod world;
