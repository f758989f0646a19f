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
//! [`create()`] and [`LogArchiver`] write backups, [`verify()`] and [`prune()`] maintain them. [`restore()`] and [`recover`]
//! bootstrap a new cluster on a state. The node decides when to make backups.

mod bootstrap_new_cluster;
mod checksum;
mod compression;
mod create;
mod error;
mod former_members;
mod fresh_identifiers;
mod list_backups;
mod live_or_copy_marker;
mod location;
mod log_archive;
mod lost_events;
mod manifest;
mod prune;
mod read_state;
mod rebuild;
mod recover_from_disk;
mod restore;
mod restore_loss;
mod select_cluster;
mod trial_restore;
mod verify;

pub use bootstrap_new_cluster::RestoredCluster;
pub use create::{BackupSource, create};
pub use error::BackupError;
pub use list_backups::BackupCatalog;
pub use live_or_copy_marker::ClusterMarker;
pub use location::{
    BackupLocation, CredentialEnvironment, CredentialSource, CredentialsFileError, S3ConfigError, S3Settings,
};
pub use log_archive::{ArchiveCheck, LogArchiver};
pub use manifest::{BackupManifest, BackupOwner};
pub use prune::{PruneReport, prune};
pub use rebuild::{Rebuild, RebuildError, RebuiltState, RestoreLoss};
pub use recover_from_disk::{RecoveryLoss, UncertainCommand, recover};
pub use restore::{RestoreOptions, restore, restore_with};
pub use restore_loss::{Repetition, TakenBack};
pub use select_cluster::{ClusterSelector, SelectedCluster, select};
pub use trial_restore::test_restore;
pub use verify::{BackupVerification, verify};
