//! Top-up by card, with Stripe Checkout. No card data reaches the registry, and nothing is stored before a payment.
//!
//! Stripe's objects are the only record of who has paid. They are fetched when the payer returns, and by a job. Each
//! movement of money has a reference from Stripe's IDs, which the ledger accepts once. So order and repetition don't matter.

mod amounts;
mod client;
mod objects;
mod transactions;

pub use client::{Checkout, ObjectKind, Stripe, StripeError};
pub use transactions::{Merchant, Transaction};
