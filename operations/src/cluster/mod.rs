//! Operations on the cluster and its nodes.

mod backup;
mod clock;
mod drill;
mod jobs;
mod keys;
mod membership;
mod status;

pub use backup::*;
pub use clock::*;
pub use drill::*;
pub use jobs::*;
pub use keys::*;
pub use membership::*;
pub use status::*;
