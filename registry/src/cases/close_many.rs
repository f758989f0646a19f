//! Closes several cases with one outcome: all of them, or none.

use super::{CaseAction, CaseAudience, CaseOutcome, DomainCaseAct, load_all};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainCasesClose {
    pub numbers: BTreeSet<u64>,
    pub outcome: CaseOutcome,
    pub notify: CaseAudience,
}

impl Rule for DomainCasesClose {
    fn object(&self) -> String {
        match self.numbers.first() {
            Some(number) if self.numbers.len() == 1 => format!("case {number}"),
            _ => format!("{} cases", self.numbers.len()),
        }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for (number, _) in load_all(ctx, &self.numbers)? {
            let action = CaseAction::Close { outcome: self.outcome };
            DomainCaseAct { number, action, note: None, notify: self.notify }.apply(ctx)?;
        }
        Ok(Reply::Ok)
    }
}
