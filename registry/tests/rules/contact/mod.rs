//! Contacts in transfers.

pub mod copies;
pub mod transfer;
