//! Updates an undecided application (RFC 8334 section 3.4).

use super::{Application, ApplicationRef, application::write};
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
