//! Makes backups of a running registry, and restores them.
//!
//! ```text
//!   PLACE/CLUSTER/state/INDEX/backup.json, part-00001, …   a whole state, as of one entry of the log
//!   PLACE/CLUSTER/log/FIRST-NODE                           the log from entry FIRST on, as a leader archived it
//!   PLACE/CLUSTER/live.json, held.json                     since when the cluster is a live registry, or a held copy
//! ```
//! A state is written from a snapshot that pins the state file, so the registry doesn't have to wait. Together with the
//! archived log, any second can be restored. Contacts and passwords stay sealed in a backup, so a restore needs the
//! exported keys.
//!
//! [`create`] and [`Archive`] write backups, [`verify`] and [`prune`] maintain them. [`restore`] and [`recover`] found
//! a new cluster on a state. The node decides when to make backups.

mod anew;
mod catalogue;
mod create;
mod digest;
mod error;
mod log;
mod manifest;
mod marker;
mod place;
mod prune;
mod read;
mod recover;
mod rehearse;
mod restore;
mod select;
mod verify;

pub use anew::Founded;
pub use catalogue::Catalogue;
pub use create::{Subject, create};
pub use error::BackupError;
pub use log::Archive;
pub use manifest::{Manifest, Owner};
pub use marker::Marker;
pub use place::{Credentials, Machine, Place, S3Settings};
pub use prune::{Pruned, prune};
pub use recover::{Loss, Uncertain, recover};
pub use rehearse::rehearse;
pub use restore::{restore, restore_dry_run};
pub use select::{Selected, Selector, select};
pub use verify::{Verified, verify};
