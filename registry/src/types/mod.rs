//! Value types that all objects share: names, times, statuses, identifiers, DS records, authInfo and transfers.

pub mod authinfo;
pub mod country;
pub mod dnssec;
pub mod id;
pub mod name;
pub mod roid;
pub mod status;
pub mod svtrid;
pub mod text;
pub mod time;
pub mod transfer;
