//! Prices, the ledger, invoices and payments.

pub mod card_payments;
pub mod charges;
pub mod closed_accounts;
pub mod corrected_invoices;
pub mod drop_fee;
mod ledger_balance;
pub mod month_end_invoices;
pub mod payment_days;
pub mod payments;
mod price_classes;
mod price_guarantees;
mod price_safeguards;
pub mod reversals;
pub mod scenarios;
mod tax_rows;
mod transfer_cost;
