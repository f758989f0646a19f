//! How each class of command runs: checks, other reads, and writes.
//!
//! The files in `domain`, `host` and `contact` parse and render single commands. This part may not know frames or sockets.

pub(crate) mod check;
pub(crate) mod read;
pub mod write;
