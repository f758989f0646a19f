//! Sends a deposit or a report again, at a user's request.

use super::{Channel, DeliveryId, DeliveryState, destination, invalid, queued, write};
use crate::{
    Reply, RuleError,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// A report is sent with the same bytes. A deposit is written again from the current state, with the next revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryResend {
    pub id: DeliveryId,
}

impl Rule for DeliveryResend {
    fn object(&self) -> String {
        self.id.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;

        let DeliveryId { tld, kind, period } = &self.id;
        let current = kind.period_at(&destination::load(ctx, tld, kind.channel())?, ctx.at);
        let is_report = kind.channel() == Channel::IcannApi;
        if !is_report && *period != current {
            return Err(invalid(format!(
                "only the deposit for {} can be sent again: it is a full one, and replaces all earlier ones",
                current.date()
            )));
        }

        let has_ended = |state| matches!(state, DeliveryState::Delivered | DeliveryState::Rejected);
        let Some(old) = self.id.load(ctx)?.filter(|old| has_ended(old.state)) else {
            return Err(invalid(format!(
                "the {} has not been sent yet: see `namingo-admin duty list`",
                self.id
            )));
        };

        let new = match is_report {
            true => queued(Some(&old), old.revision, old.body.clone()),
            false => queued(Some(&old), old.revision.saturating_add(1), String::new()),
        };
        write(ctx, &self.id, Some(&old), &new)?;
        Ok(Reply::Ok)
    }
}
