//! Operations on requests for data that is not public.

mod decide_requests;
mod requester_accounts;

pub use decide_requests::*;
pub use requester_accounts::*;
