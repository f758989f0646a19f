//! Abuse reports, cases and registry locks.

mod attachments;
pub mod handling;
