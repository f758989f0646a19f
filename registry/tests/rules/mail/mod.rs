//! Mail that the registry sends.

mod outbox;
pub mod registrant_message;
