//! Moves the cursors of endpoints: the leader reports its attempts, or staff drop what waits after a restore.

use super::{AttemptResult, Webhook, all, by_id, event, id_text, manage::replace};
use crate::{
    Feature, RegistrarId, Reply, RuleError, Timestamp,
    engine::{
        event::EventKey,
        rule::{Rule, RuleContext},
    },
    poll::message::PollMessage,
    types::url,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttemptReport {
    pub event: EventKey,
    pub at: Timestamp,
    pub result: AttemptResult,
    /// `None` after a failure: the delivery is given up.
    pub retry_at: Option<Timestamp>,
}

/// Records a batch of attempts at one endpoint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookRecord {
    pub registrar: RegistrarId,
    pub id: u64,
    /// [`Webhook::cursor`]
    pub cursor: EventKey,
    pub attempts: Vec<AttemptReport>,
    /// [`Webhook::paused_until`]
    pub paused_until: Option<Timestamp>,
}

impl Rule for WebhookRecord {
    fn object(&self) -> String {
        id_text(self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = by_id(ctx, self.registrar, self.id)?.ok_or(RuleError::Superseded)?;

        // The report of a former leader may arrive late.
        let cursor = old.cursor.max(self.cursor);
        let mut new = Webhook { cursor, paused_until: self.paused_until, ..old.clone() };
        let may_be_repeat = Feature::WebhookAttemptsLeaveNoRow.is_on(ctx)?;
        let mut given_up = Vec::new();
        for attempt in &self.attempts {
            let delivery = new.delivery_mut(attempt.event);
            if may_be_repeat && delivery.last_attempt == Some((attempt.at, attempt.result)) {
                continue;
            }
            delivery.attempts = delivery.attempts.saturating_add(1);
            delivery.last_attempt = Some((attempt.at, attempt.result));
            delivery.next_attempt = attempt.retry_at;
            if !attempt.result.is_success() && attempt.retry_at.is_none() {
                given_up.push(attempt);
            }
        }

        let spares_working = Feature::OnlyDeadWebhooksDisabled.is_on(ctx)?;
        let is_dead = |last: &AttemptReport| {
            !spares_working || last.result == AttemptResult::GONE || !new.takes_events_around(last.event)
        };
        if given_up.into_iter().any(is_dead) && old.disabled.is_none() {
            new.disabled = Some(ctx.at);
            let host = url::host(&old.url).to_owned();
            ctx.notify(old.registrar, PollMessage::WebhookDisabled { id: old.id, host });
        }
        replace(ctx, &old, &new)
    }
}

/// Drops all that waits for any endpoint. Registrars can still list those events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhooksSkip {}

impl Rule for WebhooksSkip {
    fn object(&self) -> String {
        "webhooks".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for old in all(ctx)?.iter() {
            let mut new = Webhook { cursor: event::end_of(ctx.row), ..old.clone() };
            new.deliveries.retain(|delivery| delivery.next_attempt.is_none());
            replace(ctx, old, &new)?;
        }
        Ok(Reply::Ok)
    }
}
