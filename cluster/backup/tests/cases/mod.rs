//! More tests with the same harness.

mod compression;
mod damaged_backups;
mod identifiers_and_loss;
mod log_archive;
mod s3;
mod sandbox;
mod select_cluster;
mod unfinished_backups;
