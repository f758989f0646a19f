//! Updates and withdraws undecided applications (RFC 8334 sections 3.4 and 3.5).

use super::{Application, ApplicationRef, allocation::reject, application::write, contenders};
use crate::{
    Reply, RuleError,
    domain::DomainUpdate,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Changes anything that a domain update can, except statuses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplicationUpdate {
    pub application: ApplicationRef,
    pub update: DomainUpdate,
}

impl Rule for ApplicationUpdate {
    fn object(&self) -> String {
        self.update.object()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        self.update.epochs()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = self.application.load_undecided(ctx, &self.update.name)?;
        let mut domain = self.update.change_application(ctx, &old.name, &old.current_domain(ctx)?)?;
        // Its name servers are now newer than all purges so far.
        if crate::Feature::PurgeEndsAllReferences.is_on(&*ctx)? {
            domain.row = ctx.row;
        }
        write(ctx, Some(&old), Some(&Application { domain, ..old.clone() }))?;
        Ok(Reply::Ok)
    }
}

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
