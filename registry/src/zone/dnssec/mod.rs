//! DNSSEC: DS records that child zones ask for, notices about them, and the stage of a key rollover.
//!
//! It may not query DNS or check signatures. The crate `dns` does that, and its results arrive as values.

pub(crate) mod cds;
pub(crate) mod cds_retry;
pub(crate) mod notices;
pub(crate) mod signing_status;
