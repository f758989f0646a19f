//! Backups of the cluster.

use crate::{ApiError, Context, Query, Workflow, api_error::ApiErrorKind, values::DateTime};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Starts a backup at this node, after any that is in progress. Poll `backup/status` until it is finished.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateBackup {}

impl Workflow for CreateBackup {
    async fn execute(self, context: &Context) -> Result<BackupStatus, ApiError> {
        context.services().control.start_backup().await.map_err(unavailable)
    }
}

/// Shows the newest backup, and whether this node is making one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowBackupStatus {}

impl Query for ShowBackupStatus {
    async fn run(self, context: &Context) -> Result<BackupStatus, ApiError> {
        context.services().control.backup_status().await.map_err(unavailable)
    }
}

/// The state of backups, as a node sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupStatus {
    /// Where backups are stored.
    pub place: String,
    /// Whether the node is making one now.
    pub running: bool,
    /// How many times it has begun to make backups since the node's start.
    pub begun: u64,
    /// Why the node's last backup failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// The cluster's newest backup, whichever node made it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<BackupView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupView {
    /// The last log entry that it includes.
    pub index: u64,
    /// The registry's time at that entry.
    pub time: DateTime,
    /// The digest of the whole state, in hexadecimal.
    pub digest: String,
    pub octets: u64,
    /// The epochs of the sealing keys that it needs.
    pub keys: Vec<u32>,
}

fn unavailable(error: impl fmt::Display) -> ApiError {
    ApiError::new(ApiErrorKind::Unavailable, "no_backup", error.to_string())
}
