//! Abuse reports, cases and registry locks.

pub mod attachments;
pub mod handling;
