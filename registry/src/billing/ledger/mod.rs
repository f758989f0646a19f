//! Accounts, and the entries that move money between them.

pub(crate) mod account;
pub(crate) mod agp_limit;
pub(crate) mod entry;
pub(crate) mod manual_entry;
pub(crate) mod open_account;
pub(crate) mod payment;
pub(crate) mod pending_charges;
pub(crate) mod reconciliation;
