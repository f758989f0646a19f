//! Cargo demands a target. `Cargo.toml` says what this package is for.
