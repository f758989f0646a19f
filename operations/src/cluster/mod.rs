//! Operations on the cluster and its nodes.

mod add_and_remove_nodes;
mod background_job_status;
mod compare_digests;
mod create_backup_and_status;
mod drain;
mod end_restore_hold;
mod fault_drills;
mod node_health;
mod raise_feature_level;
mod sealing_key_rotation;
mod show_advance_accept_clock;
mod status;
mod transfer_leader;

pub use add_and_remove_nodes::*;
pub use background_job_status::*;
pub use compare_digests::*;
pub use create_backup_and_status::*;
pub use drain::*;
pub use end_restore_hold::*;
pub use fault_drills::*;
pub use node_health::*;
pub use raise_feature_level::*;
pub use sealing_key_rotation::*;
pub use show_advance_accept_clock::*;
pub use status::*;
pub use transfer_leader::*;
