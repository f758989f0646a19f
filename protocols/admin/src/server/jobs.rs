//! The background jobs, what is held back since a restore, and how to release it.

use super::{Context, Control, Handle};
use crate::wire::{Failure, Instant, JobsDiscard, JobsDiscarded, JobsQuery, JobsResume, JobsStatus, Written};
use registry::{
    Backend, Freshness, Verb,
    hold::{self, Hold},
    outbox::MailOrder,
    tables::OUTBOX,
    zone::{self, Decision, Zone, ZoneDecide},
};
use storage::{Fault, Read, View};

/// The published zones.
fn published(view: &View) -> Result<Vec<(String, Zone)>, Fault> {
    let published = |zone: &Zone| zone.serial.is_some();
    let all = zone::all(view)?.into_iter();
    Ok(all.filter_map(|(name, zone)| Some((name.to_string(), zone.filter(published)?))).collect())
}

impl<B: Backend, C: Control> Handle<B, C> for JobsQuery {
    async fn handle(self, context: &Context<B, C>) -> Result<JobsStatus, Failure> {
        let (jobs, unreachable_nodes) = context.site().control.jobs().await;
        // The jobs' errors matter most when the cluster doesn't work.
        let view = match context.view().await {
            Ok(view) => view,
            Err(failure) => context.site().backend.view(Freshness::Local).await.map_err(|_| failure)?,
        };
        let zones = published(&view)?.into_iter().map(|(name, _)| name).collect();
        Ok(JobsStatus { held_since: hold::since(&view)?.map(Instant), zones, jobs, unreachable_nodes })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for JobsResume {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let (svtrid, _) = context.write(Verb::Hold(Hold { is_on: false })).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for JobsDiscard {
    async fn handle(self, context: &Context<B, C>) -> Result<JobsDiscarded, Failure> {
        let zones = published(&context.view().await?)?;
        let mut frozen = Vec::new();
        // freeze the zones first: otherwise changes could be published in between
        for (zone, _) in zones.into_iter().filter(|(_, zone)| !zone.frozen) {
            let freeze = ZoneDecide { zone: zone.clone(), decision: Decision::Freeze };
            context.write(Verb::ZoneDecide(freeze)).await?;
            frozen.push(zone);
        }
        // what the lost cluster may have sent is not sent again
        loop {
            context.write(Verb::MailOrder(MailOrder::Drop)).await?;
            if context.view().await?.row_keys(&OUTBOX, ..).next().is_none() {
                break;
            }
        }
        let (svtrid, _) = context.write(Verb::Hold(Hold { is_on: false })).await?;
        Ok(JobsDiscarded { frozen, svtrid: svtrid.to_string() })
    }
}
