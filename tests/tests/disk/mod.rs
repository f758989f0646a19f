//! Crashes, full disks and damaged data.

mod crash_recovery;
pub mod damaged_state_file;
pub mod data_repair;
mod full_disk;
pub mod self_repair;
