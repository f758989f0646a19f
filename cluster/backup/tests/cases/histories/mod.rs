//! Copied and rolled-back machines that share one location.

mod examples;
mod machine;
mod property;
mod second_clusters;
mod succession;
