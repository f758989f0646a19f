//! Accounts, charges, statements and payments.

mod accounts;
pub mod charges;
pub mod payments;
mod statement;
