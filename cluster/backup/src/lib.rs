//! Makes backups of a running registry, and restores them.
//!
//! ```text
//!   PLACE/CLUSTER/history/state/INDEX-HASH/backup.json, part-00001, …   a whole state, as of one entry of the log
//!   PLACE/CLUSTER/history/log/FIRST-HASH-LAST-HASH-NODE                 the entries FIRST to LAST
//!   PLACE/CLUSTER/history/choices/, discontinuities/                    what operators and nodes know about forks
//!   PLACE/CLUSTER/state/INDEX/, log/FIRST-NODE                          legacy files, which name no history
//!   PLACE/CLUSTER/live.json, held.json                                  since when it is a live registry, or a held copy
//!   PLACE/CLUSTER/keys/                                                 the sealing keys, encrypted to a recovery key
//!   PLACE/CLUSTER/pruned/INDEX                                          how far pruning has gone
//!   PLACE/CLUSTER/relatives/, PLACE/choices/                            what is known about clusters that overlap
//! ```
//! A state is written from a snapshot that pins the state file, so the registry doesn't have to wait. Together with the
//! archived log, any second can be restored. Contacts and passwords stay sealed in a backup, so a restore needs the
//! recovery key, or an export of the sealing keys.
//!
//! [`create()`] and [`LogArchiver`] write backups, [`verify()`] and [`prune()`] maintain them. [`restore()`] and [`recover`]
//! bootstrap a new cluster on a state. The node decides when to make backups.

mod bootstrap_new_cluster;
mod catalog_cache;
mod checksum;
mod compression;
mod create;
mod error;
mod former_members;
mod fresh_identifiers;
mod history;
mod keys;
mod known_backups;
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
mod recovery_archive;
mod restore;
mod restore_loss;
mod restore_successors;
mod select_cluster;
mod succession;
mod trial_restore;
mod verify;

pub use bootstrap_new_cluster::RestoredCluster;
pub use catalog_cache::CatalogCache;
pub use create::{BackupSource, create};
pub use error::BackupError;
pub use history::{
    ForkCheck, HistoryPoint, HistorySummary, LocalLog, MissingWrites, OwnArchive, ParseHistoryError, choose,
    lists_entries_after, log_end, missing_writes,
};
pub use keys::{available::AvailableKeys, saved::save_keys};
pub use known_backups::{KnownBackups, MissingBackups};
pub use list_backups::BackupCatalog;
pub use live_or_copy_marker::ClusterMarker;
pub use location::{
    BackupLocation, CredentialEnvironment, CredentialSource, CredentialsFileError, S3ConfigError, S3Settings,
};
#[doc(hidden)]
pub use log_archive::read_any_file;
pub use log_archive::{ArchiveCheck, ArchiveFindings, LogArchiver};
pub use manifest::{BackupManifest, BackupOwner};
pub use prune::{PruneReport, prune, prune_own};
pub use rebuild::{Rebuild, RebuildError, RebuiltState, RestoreLoss};
pub use recover_from_disk::{RecoveryLoss, RecoveryOptions, UncertainCommand, recover};
pub use restore::{RestoreOptions, restore, restore_with};
pub use restore_loss::{Repetition, TakenBack};
pub use select_cluster::{ClusterSelector, SelectedCluster, select};
pub use succession::{
    Rival, RivalCheck, Successor, SuccessorCause, choose_cluster, is_settled, running_relative, settle,
    successors,
};
pub use trial_restore::{load_state, newest_state, test_restore};
pub use verify::{BackupVerification, verify};
