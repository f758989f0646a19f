//! Withdraws an undecided application (RFC 8334 section 3.5).

use super::{Application, ApplicationRef, allocation::reject, application::write, contenders};
use crate::{
    Reply, RuleError,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Removes an application, and releases its price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplicationDelete {
    pub name: String,
    pub application: ApplicationRef,
}

impl Rule for ApplicationDelete {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = self.application.load_undecided(ctx, &self.name)?;
        let rejected = reject(ctx, &old)?;
        write(ctx, Some(&rejected), None)?;

        // The last contender no longer needs a decision.
        if let [sole] = contenders(ctx, &old.name)?.as_slice() {
            let due = sole.due.or(Some(ctx.at));
            write(ctx, Some(sole), Some(&Application { due, ..sole.clone() }))?;
        }
        Ok(Reply::Ok)
    }
}
