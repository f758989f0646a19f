//! Ends the hold after a restore, and releases or discards the zone changes, mail and webhooks that wait.

use super::background_job_status::published_zones;
use crate::{ApiError, ApiErrorKind, Context, Mutation, Prepared, Workflow};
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResumeJobs {}

impl Mutation for ResumeJobs {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::RestoreHold(RestoreHold { is_on: false })))
    }
}

/// Discards the changes that are on hold after a restore. Zones stay frozen as last published.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DiscardHeldEffects {}

impl Workflow for DiscardHeldEffects {
    async fn execute(self, context: &Context) -> Result<HeldEffectsDiscarded, ApiError> {
        if restore_hold::since(&context.view().await?)?.is_none() {
            let message = "this cluster is not on restore hold, so there is nothing to discard";
            return Err(ApiError::new(ApiErrorKind::Refused, "nothing_to_do", message));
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

/// What was discarded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HeldEffectsDiscarded {
    /// The zones that are frozen now.
    pub frozen: Vec<String>,
    pub svtrid: String,
}
