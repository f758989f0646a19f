//! Operations on DNS zones.

mod provider;
mod publication;

pub use provider::*;
pub use publication::*;
