//! Prices, invoices and payments, from end to end.

pub mod card_top_up;
mod large_premium_list;
mod mailed_invoices;
