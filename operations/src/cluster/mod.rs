//! Operations on the cluster and its nodes.

mod background_job_status;
mod backup;
mod clock;
mod compare_digests;
mod consensus_report;
mod drain;
mod end_restore_hold;
mod fault_drills;
mod membership;
mod node_health;
mod problems;
mod public_settings;
mod quorum;
mod sealing_key_rotation;
mod status;
mod trace;
mod transfer_leader;
mod upgrade;

pub use background_job_status::*;
pub use backup::*;
pub use clock::*;
pub use compare_digests::*;
pub use consensus_report::*;
pub use drain::*;
pub use end_restore_hold::*;
pub use fault_drills::*;
pub use membership::*;
pub use node_health::*;
pub use problems::*;
pub use public_settings::*;
pub use sealing_key_rotation::*;
pub use status::*;
pub use trace::*;
pub use transfer_leader::*;
pub use upgrade::*;
