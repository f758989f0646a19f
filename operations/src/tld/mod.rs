//! Operations on TLDs, their policies and their labels.

mod branding;
pub mod label_list_columns;
pub(crate) mod policy;
mod release_warnings;
mod repository_settings;
mod reserved_names;
pub(crate) mod show;

pub use branding::*;
pub use policy::*;
pub use repository_settings::*;
pub use reserved_names::*;
pub use show::*;
