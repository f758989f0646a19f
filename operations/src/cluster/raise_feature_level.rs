//! Raises the cluster's feature level, if every member can read it.

use crate::{ApiError, ApiErrorKind, Context, MemberStatus, Workflow};
use registry::{Command, engine::feature_level};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Raises the cluster's feature level, if every member can read it. It never falls.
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
        context.write(Command::LevelRaise(feature_level::LevelRaise { to: self.to })).await?;
        Ok(FeatureLevelRaised { level: self.to })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FeatureLevelRaised {
    pub level: u8,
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
