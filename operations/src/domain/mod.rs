//! Operations on domains.

mod create;
pub(crate) mod fields;
mod lifecycle;
mod list;
mod registrar_actions;
mod show;
mod update;

pub use create::*;
pub use fields::*;
pub use lifecycle::*;
pub use list::*;
pub use registrar_actions::*;
pub use show::*;
pub use update::*;
