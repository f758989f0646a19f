//! Contacts and their personal data.

mod cleared_fields;
mod copies_after_transfer;
mod erasure;
