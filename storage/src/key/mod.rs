//! Keys as bytes: their encoding and their order.
//!
//! It may not know tables or layers.

pub(crate) mod encoding;
pub(crate) mod order;
