//! Requests for non-public registration data: the pages of requesters, staff and registrants.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod json_api;
pub mod letter_form;
pub mod public_policy;
pub mod queue;
pub mod registrant_log;
pub mod request_form;
pub mod requester_accounts;
