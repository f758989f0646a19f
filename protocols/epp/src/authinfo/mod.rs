//! The authInfo of domains and contacts: its element, and the limit on guesses.
//!
//! It may not know who needs an authInfo for what. The rules in `registry` decide that.

pub mod element;
pub mod throttle;
