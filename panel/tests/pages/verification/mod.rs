//! The verification of registrants.

mod decisions;
mod email_confirmation_links;
