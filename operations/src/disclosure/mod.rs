//! Operations on requests for data that is not public.

mod request;
mod requester;

pub use request::*;
pub use requester::*;
