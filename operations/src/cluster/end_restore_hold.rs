//! Ends the hold after a restore, and releases or discards the zone changes, mail and webhooks that wait.

use super::background_job_status::published_zones;
use crate::{ApiError, Context, Mutation, Workflow, api_error::ApiErrorKind, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    engine::tables::OUTBOX,
    mail::outbox::MailQueueAction,
    repository::restore_hold::{self, RestoreHold},
    webhook::{self, WebhooksSkip},
    zone::{ZoneDecide, ZoneDecision},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::Read;

/// Ends the hold after a restore: zone changes and mail go out again.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResumeJobs {
    /// Release this cluster even if the one that it was restored from still runs
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Mutation for ResumeJobs {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        if !self.force && restore_hold::since(&context.view().await?)?.is_some() {
            ensure_no_original_runs(context).await?;
        }
        Ok(Prepared::new(Command::RestoreHold(RestoreHold { is_on: false })))
    }
}

/// Discards the changes that are on hold after a restore. Zones stay frozen as last published.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DiscardHeldEffects {
    /// Release this cluster even if the one that it was restored from still runs
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Workflow for DiscardHeldEffects {
    async fn execute(self, context: &Context) -> Result<HeldEffectsDiscarded, ApiError> {
        if restore_hold::since(&context.view().await?)?.is_none() {
            let message = "this cluster is not on restore hold, so there is nothing to discard";
            return Err(ApiError::new(ApiErrorKind::Refused, "nothing_to_do", message));
        }
        if !self.force {
            ensure_no_original_runs(context).await?;
        }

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
        if !webhook::all(&context.view().await?)?.is_empty() {
            context.write(Command::WebhooksSkip(WebhooksSkip {})).await?;
        }
        let svtrid = context.write(Command::RestoreHold(RestoreHold { is_on: false })).await?.svtrid;
        Ok(HeldEffectsDiscarded { frozen, svtrid: svtrid.to_string() })
    }
}

/// A released copy would send mail and deposits beside the registry, and compete with its backups.
async fn ensure_no_original_runs(context: &Context) -> Result<(), ApiError> {
    let Some(other) = context.services().control.running_relative().await else { return Ok(()) };
    let message = format!(
        "cluster {other} of this registry has archived changes since this node started, so this cluster seems to be a \
         copy. If it replaces that one, stop that one, and add --force"
    );
    Err(ApiError::new(ApiErrorKind::Refused, "original_running", message))
}

/// What was discarded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HeldEffectsDiscarded {
    /// The zones that are frozen now.
    pub frozen: Vec<String>,
    pub svtrid: String,
}
