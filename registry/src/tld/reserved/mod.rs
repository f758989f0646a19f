//! Reserved, blocked and premium names.

pub(crate) mod label;
pub(crate) mod label_batch;
pub(crate) mod lists;
pub(crate) mod staged_change;
