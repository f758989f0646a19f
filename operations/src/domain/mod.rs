//! Operations on domains.

mod check;
mod create;
mod dependents;
mod expiry_exemption;
pub(crate) mod input;
mod lifecycle_view;
mod list;
mod panel_only_actions;
pub(crate) mod pending_creates;
mod pending_transfers;
mod show;
mod staff_actions;
mod state_view;
mod status_preset;
mod transfer_list;

pub use check::*;
pub use create::*;
pub(crate) use dependents::loss_warnings;
pub use expiry_exemption::*;
pub use input::*;
pub use lifecycle_view::*;
pub use list::*;
pub use panel_only_actions::*;
pub use pending_creates::*;
pub use pending_transfers::*;
pub use show::*;
pub use staff_actions::*;
pub use state_view::NameStateView;
pub use status_preset::StatusPreset;
pub(crate) use status_preset::staff_measure;
pub use transfer_list::*;
