//! The review that precedes a change.

mod amounts;
mod comparison;
mod confirmation;
mod outdated;
mod overrides;
mod repeats;
mod whole_records;
