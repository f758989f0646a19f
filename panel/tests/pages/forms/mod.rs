//! Forms keep what was typed, and what was stored.

mod advice;
mod limits;
mod reasons;
pub mod repeats;
mod resend;
mod stored_values;
mod typed_input;
mod untouched_fields;
