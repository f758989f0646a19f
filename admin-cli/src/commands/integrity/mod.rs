//! Checks of the stored data, and their repairs.
//!
//! These commands may not decide what is allowed. They send a request of `operations`, and print its reply.

pub(crate) mod data;
pub(crate) mod invalid_values;
