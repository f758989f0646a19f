//! Writes files that survive a power cut. When a call succeeds, the content and the name are on disk. `clippy.toml`
//! forbids the other ways.
//!
//! | for | use |
//! |---|---|
//! | a path that the user names | [`write()`], [`write_private`], or [`Draft`] to decide later |
//! | a file of the program's own | [`replace`], [`replace_with`] |
//! | a file that must not exist yet | [`write_new`] |
//! | a large file | [`FileWriter`] |
//!
//! Errors are those of the system, so the caller adds the path. The umask applies to each `mode`.

#![allow(clippy::disallowed_methods, reason = "this crate adds the syncs")]

mod directory;
mod file_writer;
mod own_file;
mod temporary;
#[cfg(test)]
mod tests;
mod user_file;

pub use directory::{create_dir_all, create_private_dir_all, rename, sync, sync_files, sync_name};
pub use file_writer::FileWriter;
pub use own_file::{replace, replace_with, write_new};
pub use temporary::temp_dir;
pub use user_file::{Draft, write, write_private};

/// The mode that leaves the decision to the umask.
pub const DEFAULT_MODE: u32 = 0o666;
/// The mode for secrets and personal data.
pub const PRIVATE_MODE: u32 = 0o600;
