//! More tests with the same harness.

mod log_archive;
mod s3;
mod select_cluster;
