//! Operations on requests for data that is not public.

mod decide_requests;
mod enter_letter;
mod requester_accounts;

pub use decide_requests::*;
pub use enter_letter::*;
pub use requester_accounts::*;
