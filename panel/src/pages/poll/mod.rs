//! A registrar's poll messages, in the user's language.
//!
//! It may not know their form in EPP.

pub mod messages;
mod sentences;
