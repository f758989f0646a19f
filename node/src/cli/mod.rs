//! The command line of `namingo-node`.
//!
//! It parses arguments and reports errors. It may not know the order in which a node starts its parts.

pub(crate) mod check;
pub(crate) mod join;
pub(crate) mod manual;
