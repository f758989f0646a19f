//! More tests with the same laboratory.

mod archive;
mod s3;
mod select;
