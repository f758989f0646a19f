//! The next raise of the feature level: when it happens by itself, what it changes, and what staff can choose.

use super::MemberStatus;
use crate::{
    ApiError, Context, Workflow,
    api_error::ApiErrorKind,
    doctor::{FindingText, comma_separated},
    text,
    values::DateTime,
};
use registry::{
    Command, Timestamp,
    cluster::upgrade::{self, UpgradeNote, WAIT_DAYS, unsafe_defaults},
    engine::feature_level,
    repository::restore_hold,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

/// An upgrade that is not finished: the answering node reads a higher feature level than the cluster uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UpgradeStatus {
    /// The new feature level.
    pub to: u8,
    /// The earliest time at which the level rises by itself.
    pub due: DateTime,
    /// Whether that time has come.
    pub is_due: bool,
    /// The members that can't read the new level.
    pub outdated: Vec<u64>,
    /// The members that don't answer.
    pub silent: Vec<u64>,
    /// Whether `cluster.toml` has a location for backups.
    pub has_backups: bool,
    /// Whether staff have put the upgrade on hold.
    pub is_held: bool,
    pub is_on_restore_hold: bool,
    pub defaults: Vec<FormerDefault>,
    /// In the reply to a choice: nothing was written, because staff had made it already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

/// Why the level doesn't rise by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpgradeObstacle {
    Hold,
    OutdatedMembers,
    SilentMembers,
    NoBackups,
    RestoreHold,
}

impl UpgradeStatus {
    /// `None` if there is nothing to finish, or the cluster is below the levels that are served.
    pub fn of(
        view: &View,
        members: &[MemberStatus],
        has_backups: bool,
    ) -> Result<Option<UpgradeStatus>, StorageError> {
        let Some(to) = feature_level::next(view)? else { return Ok(None) };
        let ids = |is_wanted: &dyn Fn(&MemberStatus) -> bool| {
            members.iter().filter(|member| is_wanted(member)).map(|member| member.id).collect()
        };
        let now = Timestamp(view.header().state_time);
        let due = upgrade::due(view)?.unwrap_or(now.plus_days(WAIT_DAYS));
        Ok(Some(UpgradeStatus {
            to,
            due: DateTime(due),
            is_due: due <= now,
            outdated: ids(&|member| member.reads.is_some_and(|reads| reads < to)),
            silent: ids(&|member| member.reads.is_none()),
            has_backups,
            is_held: UpgradeNote::Hold.find(view)?.is_some(),
            is_on_restore_hold: restore_hold::since(view)?.is_some(),
            defaults: FormerDefault::pending(view, to)?,
            unchanged: false,
        }))
    }

    pub fn obstacle(&self) -> Option<UpgradeObstacle> {
        let all = [
            (self.is_held, UpgradeObstacle::Hold),
            (!self.outdated.is_empty(), UpgradeObstacle::OutdatedMembers),
            (!self.silent.is_empty(), UpgradeObstacle::SilentMembers),
            (!self.has_backups, UpgradeObstacle::NoBackups),
            (self.is_on_restore_hold, UpgradeObstacle::RestoreHold),
        ];
        all.into_iter().find(|(applies, _)| *applies).map(|(_, obstacle)| obstacle)
    }

    /// When the level rises by itself, or why it doesn't, as a sentence.
    pub fn summary(&self) -> String {
        self.summary_text().english()
    }

    pub(crate) fn summary_text(&self) -> FindingText {
        let level = self.to;
        match self.obstacle() {
            None if self.is_due => text!("upgrade-is-due", level),
            None => text!("upgrade-finishes-by-itself", level, time = self.due.0),
            Some(UpgradeObstacle::Hold) => text!("upgrade-on-hold", level),
            Some(UpgradeObstacle::OutdatedMembers) => {
                text!("upgrade-waits-newer-version", level, nodes = comma_separated(&self.outdated))
            }
            Some(UpgradeObstacle::SilentMembers) => {
                text!("upgrade-waits-nodes-answer", level, nodes = comma_separated(&self.silent))
            }
            Some(UpgradeObstacle::NoBackups) => text!("upgrade-needs-backups", level),
            Some(UpgradeObstacle::RestoreHold) => text!("upgrade-waits-restore-hold", level),
        }
    }
}

/// A setting with an unsafe former default, which a raise replaces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FormerDefault {
    /// Such as `registrar_access`, or `authinfo_reset:example` for a TLD.
    pub setting: String,
    pub former: String,
    pub safe: String,
    /// What the former value allows.
    pub risk: String,
    /// Whether staff keep the former value.
    pub is_kept: bool,
}

impl FormerDefault {
    /// Those that a raise to `level` concerns.
    pub fn pending(view: &View, level: u8) -> Result<Vec<FormerDefault>, StorageError> {
        let mut all = Vec::new();
        for setting in unsafe_defaults::pending(view, level)? {
            all.push(FormerDefault {
                setting: setting.name(),
                former: setting.default.former.into(),
                safe: setting.default.safe.into(),
                risk: setting.default.risk.into(),
                is_kept: setting.is_kept(view)?,
            });
        }
        Ok(all)
    }
}

/// Raises the cluster's feature level now, if every member can read it. It never falls. The raise replaces the unsafe
/// former defaults that staff don't keep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RaiseFeatureLevel {
    /// The new feature level.
    pub to: u8,
}

impl Workflow for RaiseFeatureLevel {
    async fn execute(self, context: &Context) -> Result<FeatureLevelRaised, ApiError> {
        let members = context.services().control.cluster_status().await.members;
        let blockers: Vec<String> =
            members.iter().filter_map(|member| upgrade_blocker(member, self.to)).collect();
        if !blockers.is_empty() {
            let reason = format!("the feature level stays as it is: {}", blockers.join("; "));
            return Err(ApiError::new(ApiErrorKind::Refused, "level_unreadable", reason));
        }

        let defaults = FormerDefault::pending(&context.view().await?, self.to)?;
        context.write(Command::LevelRaise(feature_level::LevelRaise { to: self.to })).await?;
        Ok(FeatureLevelRaised { level: self.to, defaults })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FeatureLevelRaised {
    pub level: u8,
    /// The former defaults that were replaced or kept.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub defaults: Vec<FormerDefault>,
}

/// Why the cluster can't use this feature level because of one member.
fn upgrade_blocker(member: &MemberStatus, level: u8) -> Option<String> {
    match (member.reads, &member.version) {
        (Some(reads), _) if reads >= level => None,
        (Some(reads), Some(version)) => {
            Some(format!("node {} runs version {version}, which reads only up to level {reads}", member.id))
        }
        _ => Some(format!("node {} does not answer", member.id)),
    }
}

/// Keeps the feature level from rising by itself, or ends that hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct HoldUpgrade {
    /// `false` ends the hold.
    pub is_held: bool,
}

impl Workflow for HoldUpgrade {
    async fn execute(self, context: &Context) -> Result<UpgradeStatus, ApiError> {
        let upgrade = current_upgrade(context).await?;
        if upgrade.is_held == self.is_held {
            return Ok(UpgradeStatus { unchanged: true, ..upgrade });
        }
        choose(context, UpgradeNote::Hold, self.is_held).await
    }
}

/// Lets a setting keep its unsafe former default at the next raise, or ends that choice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct KeepFormerDefault {
    /// As in the status of the upgrade, such as `authinfo_reset:example`.
    pub setting: String,
    /// `false` lets the raise replace it.
    pub is_kept: bool,
}

impl Workflow for KeepFormerDefault {
    async fn execute(self, context: &Context) -> Result<UpgradeStatus, ApiError> {
        let upgrade = current_upgrade(context).await?;
        let Some(found) = upgrade.defaults.iter().find(|it| it.setting == self.setting) else {
            let message = format!(
                "the upgrade changes no setting {}; `namingo-admin cluster upgrade` lists those that it changes",
                self.setting
            );
            return Err(ApiError::bad_request("setting", message));
        };
        if found.is_kept == self.is_kept {
            return Ok(UpgradeStatus { unchanged: true, ..upgrade });
        }
        choose(context, UpgradeNote::Keep(&self.setting), self.is_kept).await
    }
}

async fn current_upgrade(context: &Context) -> Result<UpgradeStatus, ApiError> {
    // The status is from this node's own state, which must first have the last choice.
    context.view().await?;
    let message = "no upgrade is waiting: the cluster uses the newest feature level of this node";
    let upgrade = context.services().control.cluster_status().await.upgrade;
    upgrade.ok_or_else(|| ApiError::bad_request("no_upgrade", message))
}

/// Writes or removes a note, and returns the status with it.
async fn choose(
    context: &Context,
    note: UpgradeNote<'_>,
    is_chosen: bool,
) -> Result<UpgradeStatus, ApiError> {
    let node = context.services().control.cluster_status().await.node;
    context.write(if is_chosen { note.write(node) } else { note.remove() }).await?;
    current_upgrade(context).await
}
