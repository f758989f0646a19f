//! Operations on TLDs, their policies and their labels.

mod branding;
mod contact_model;
mod create;
mod delete;
pub(crate) mod inner;
pub mod label_list_columns;
mod nic_delegation;
mod pause;
pub(crate) mod policy;
mod premium_names;
pub(crate) mod release_warnings;
mod repository_settings;
mod reserved_names;
pub(crate) mod show;

pub use branding::*;
pub use contact_model::*;
pub use create::*;
pub use delete::*;
pub use nic_delegation::*;
pub use pause::*;
pub use policy::*;
pub use premium_names::*;
pub use repository_settings::*;
pub use reserved_names::*;
pub use show::*;
