//! The background jobs, what is held back since a restore, and how to release it.

use super::{Context, Handle, NodeControl};
use crate::wire::{
    ApiError, DateTime, DiscardHeldEffects, HeldEffectsDiscarded, JobsStatus, Receipt, ResumeJobs, ShowJobs,
};
use registry::{
    Backend, Command, Freshness,
    cluster::{restore_hold, restore_hold::RestoreHold},
    engine::tables::OUTBOX,
    mail::outbox::MailQueueAction,
    zone,
    zone::{PublishedZone, ZoneDecide, ZoneDecision},
};
use storage::{Read, StorageError, View};

/// The published zones.
fn published_zones(view: &View) -> Result<Vec<(String, PublishedZone)>, StorageError> {
    let published = |zone: &PublishedZone| zone.serial.is_some();
    let all = zone::all(view)?.into_iter();
    Ok(all.filter_map(|(name, zone)| Some((name.to_string(), zone.filter(published)?))).collect())
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowJobs {
    async fn handle(self, context: &Context<B, C>) -> Result<JobsStatus, ApiError> {
        let (jobs, unreachable_nodes) = context.services().control.jobs().await;
        // The jobs' errors matter most when the cluster doesn't work.
        let view = match context.view().await {
            Ok(view) => view,
            Err(error) => context.services().backend.view(Freshness::Local).await.map_err(|_| error)?,
        };
        let zones = published_zones(&view)?.into_iter().map(|(name, _)| name).collect();
        Ok(JobsStatus {
            held_since: restore_hold::since(&view)?.map(DateTime),
            zones,
            jobs,
            unreachable_nodes,
        })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ResumeJobs {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let (svtrid, _) = context.write(Command::RestoreHold(RestoreHold { is_on: false })).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DiscardHeldEffects {
    async fn handle(self, context: &Context<B, C>) -> Result<HeldEffectsDiscarded, ApiError> {
        let zones = published_zones(&context.view().await?)?;
        let mut frozen = Vec::new();
        // freeze the zones first: otherwise changes could be published in between
        for (zone, _) in zones.into_iter().filter(|(_, zone)| !zone.frozen) {
            let freeze = ZoneDecide { zone: zone.clone(), decision: ZoneDecision::Freeze };
            context.write(Command::ZoneDecide(freeze)).await?;
            frozen.push(zone);
        }
        // what the lost cluster may have sent is not sent again
        loop {
            context.write(Command::MailQueueAction(MailQueueAction::Drop)).await?;
            if context.view().await?.row_keys(&OUTBOX, ..).next().is_none() {
                break;
            }
        }
        let (svtrid, _) = context.write(Command::RestoreHold(RestoreHold { is_on: false })).await?;
        Ok(HeldEffectsDiscarded { frozen, svtrid: svtrid.to_string() })
    }
}
