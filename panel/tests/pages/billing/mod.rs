//! Accounts, charges, statements and payments.

mod accounts;
pub mod charges;
mod corrections;
pub mod payments;
mod statement;
mod vat_return;
