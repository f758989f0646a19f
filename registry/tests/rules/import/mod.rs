//! Imports from another registry.

pub mod objects;
pub mod steps;
