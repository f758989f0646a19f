//! The cluster's state and leadership.

use super::{Context, Handle, NodeControl};
use crate::wire::{
    ApiError, ApiErrorKind, ClusterStatus, CompareDigests, DigestReport, FeatureLevelRaised, MemberStatus,
    NewLeader, RaiseFeatureLevel, ShowClusterStatus, TransferLeader,
};
use registry::{Backend, Command, engine::feature_level};

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowClusterStatus {
    async fn handle(self, context: &Context<B, C>) -> Result<ClusterStatus, ApiError> {
        Ok(context.services().control.cluster_status().await)
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for CompareDigests {
    async fn handle(self, context: &Context<B, C>) -> Result<DigestReport, ApiError> {
        Ok(context.services().control.digest(self.recompute).await?)
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for TransferLeader {
    async fn handle(self, context: &Context<B, C>) -> Result<NewLeader, ApiError> {
        let transfer = context.services().control.transfer_leader(self.to).await;
        transfer
            .map(|leader| NewLeader { leader })
            .map_err(|reason| ApiError::new(ApiErrorKind::Refused, "not_transferred", reason))
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RaiseFeatureLevel {
    async fn handle(self, context: &Context<B, C>) -> Result<FeatureLevelRaised, ApiError> {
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
