//! Operations on DNS zones.

mod dns_providers;
mod status_freeze_export;

pub use dns_providers::*;
pub use status_freeze_export::*;
