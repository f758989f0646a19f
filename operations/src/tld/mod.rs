//! Operations on TLDs, their policies and their labels.

pub(crate) mod create_show_delete;
pub mod label_list_columns;
pub(crate) mod policy;
mod release_warnings;
mod reserve_and_block_labels;

pub use create_show_delete::*;
pub use policy::*;
pub use reserve_and_block_labels::*;
