//! Operations on domains.

mod create;
pub(crate) mod fields;
mod lifecycle;
mod list;
mod show;
mod sponsor;
mod update;

pub use create::*;
pub use fields::*;
pub use lifecycle::*;
pub use list::*;
pub use show::*;
pub use sponsor::*;
pub use update::*;
