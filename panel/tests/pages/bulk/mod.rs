//! Changes to many domains at once.

mod actions;
mod jobs;
mod transfers;
