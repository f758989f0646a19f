//! More tests with the same harness.

mod compression;
mod damaged_backups;
mod histories;
mod known_backups;
mod log_archive;
mod lost_changes;
mod s3;
mod sandbox;
mod select_cluster;
mod unfinished_backups;
mod unreadable_files;
