//! Accounts, and the entries that move money between them.

pub(crate) mod account;
pub(crate) mod add_grace_refund_limit;
pub(crate) mod charges_of_command;
pub(crate) mod close_account;
pub(crate) mod currency_change;
pub(crate) mod entry;
pub(crate) mod invoice_credits;
pub(crate) mod manual_entry;
pub(crate) mod open_account;
pub(crate) mod payment;
pub(crate) mod reconcile_with_journal;
pub(crate) mod shortfall;
