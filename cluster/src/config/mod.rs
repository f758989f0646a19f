//! What `cluster.toml` configures: a type for each section, and the file's parser and writer.

pub(crate) mod access;
pub(crate) mod address;
pub(crate) mod backup;
pub(crate) mod file;
pub(crate) mod limits;
pub(crate) mod mail;
pub(crate) mod role;
