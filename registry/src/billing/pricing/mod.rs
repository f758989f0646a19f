//! What a service costs: price lists, promotions, allocation tokens and fee checks.

pub(crate) mod allocation_token;
pub mod fee_check;
pub(crate) mod fee_limit_and_token;
pub(crate) mod price_list;
pub(crate) mod promotions_and_launch_phases;
pub(crate) mod quote;
