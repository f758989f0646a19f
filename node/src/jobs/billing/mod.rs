//! The jobs that post card payments and close months.
//!
//! They may not know prices or the ledger's rules. They submit commands of `registry::billing`.

pub(crate) mod card_payments;
mod month_end;
