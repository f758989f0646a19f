//! Cancels a bulk job. What it has changed stays changed, and batches that are on their way come to nothing.

use super::{BulkJob, by_number};
use crate::{
    CommandField, Refusal, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::{BULK_JOB, BULK_RUNNING},
    },
};
use serde::{Deserialize, Serialize};

/// Staff can cancel any job, and a registrar its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkCancel {
    pub job: u64,
}

impl Rule for BulkCancel {
    fn object(&self) -> String {
        format!("bulk action {}", self.job)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let is_visible =
            |job: &BulkJob| ctx.by.registrar().is_none_or(|own| job.author.registrar() == Some(own));
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.object() };
        let old = by_number(ctx, self.job)?.filter(is_visible).ok_or_else(missing)?;
        if old.finished.is_some() {
            return Err(Refusal::NothingToDo.into());
        }

        let new = BulkJob { finished: Some(ctx.at), is_cancelled: true, ..old.clone() };
        ctx.reindex(&BULK_RUNNING, old.running_key(self.job), None)?;
        ctx.replace(&BULK_JOB, &self.job, &old, &new)?;
        Ok(Reply::Ok)
    }
}
