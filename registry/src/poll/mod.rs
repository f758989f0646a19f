//! Poll messages for registrars (RFC 5730 section 2.9.2.3): their content, and each registrar's queue.

pub mod message;
pub mod queue;
