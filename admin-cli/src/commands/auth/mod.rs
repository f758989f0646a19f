//! Users, roles and four-eyes approval.
//!
//! These commands may not decide what is allowed. They send a request of `operations`, and print its reply.

pub(crate) mod approval;
pub(crate) mod role;
pub(crate) mod user;
