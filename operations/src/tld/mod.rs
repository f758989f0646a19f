//! Operations on TLDs, their policies and their labels.

pub mod label_csv;
mod labels;
pub(crate) mod manage;
pub(crate) mod policy;

pub use labels::*;
pub use manage::*;
pub use policy::*;
