//! Getting paid: the seller's bank accounts, payment references, what is open of an invoice, and bank statements.

pub(super) mod accept_statement;
pub(crate) mod bank_account;
pub(super) mod bank_csv_format;
pub(crate) mod bank_transaction;
pub(super) mod card_payment;
pub(crate) mod open_invoices;
pub(crate) mod payment_reference;
pub(crate) mod reminder;
pub(super) mod reversal;
pub(super) mod transaction_payments;
