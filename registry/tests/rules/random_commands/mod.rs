//! Generators of random commands, for the tests that need long histories.

pub mod bank;
pub mod generator;
pub mod verification;
