//! Verification of registrants: staff's cases, the mailed links, and the provider's results.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod cases;
pub mod email_confirmation;
pub(crate) mod provider_webhook;
