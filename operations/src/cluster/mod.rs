//! Operations on the cluster and its nodes.

mod backup;
mod clock;
mod compare_digests;
mod drill;
mod jobs;
mod keys;
mod membership;
mod raise_feature_level;
mod restore_hold;
mod status;
mod transfer_leader;

pub use backup::*;
pub use clock::*;
pub use compare_digests::*;
pub use drill::*;
pub use jobs::*;
pub use keys::*;
pub use membership::*;
pub use raise_feature_level::*;
pub use restore_hold::*;
pub use status::*;
pub use transfer_leader::*;
