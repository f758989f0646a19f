//! What a service costs: price lists, promotions, allocation tokens and fee checks.

pub(crate) mod allocation_token;
pub(crate) mod drop_fee;
pub(crate) mod early_access;
pub mod fee_check;
pub(crate) mod launch_phase;
pub(crate) mod price_list;
pub(crate) mod promotion;
pub(crate) mod purchase_terms;
pub(crate) mod quote;
