//! Closes an alarm for mass changes.

use crate::{
    CommandField, Refusal, Reply, RuleError, Timestamp,
    engine::{
        rule::{Rule, RuleContext},
        tables::DELEGATION_CHANGES,
    },
    registrar,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// Staff have dealt with an alarm. A later burst raises a new one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MassChangeClose {
    pub registrar: String,
    /// [`super::MassChange::since`] of the alarm.
    pub since: Timestamp,
}

impl Rule for MassChangeClose {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let id = registrar::acting_for(ctx, ctx.by, Some(&self.registrar))?;
        let missing = || {
            let object = format!("an open alarm of {} since {}", self.registrar, self.since);
            Refusal::NotFound { about: CommandField::Object, object }
        };
        let old = ctx.get(&DELEGATION_CHANGES, &id)?.ok_or_else(missing)?;
        let position = old.alarms.iter().position(|it| it.since == self.since && it.is_open(ctx.at));
        let position = position.ok_or_else(missing)?;

        let mut new = old.clone();
        new.alarms[position].closed = Some(ctx.at);
        // Otherwise the next single change would count the same ones again.
        if new.alarms[position].is_ongoing(ctx.at) {
            new.servers.restart();
            new.others.values_mut().for_each(super::Rate::restart);
        }
        ctx.replace(&DELEGATION_CHANGES, &id, &old, &new)?;
        Ok(Reply::Ok)
    }
}
