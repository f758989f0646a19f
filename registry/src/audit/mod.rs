//! Who did what: journal search, object history, records of exports, and usage counts.

pub mod export;
pub mod history;
pub mod search;
pub mod usage;
