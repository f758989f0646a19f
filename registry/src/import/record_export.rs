//! Records that somebody exports whole TLDs, perhaps with personal data. Nothing else changes.

use super::load_tld;
use crate::engine::{
    actor::Actor,
    outcome::Reply,
    refusal::{Refusal, RuleError},
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Must be committed before the first object is exported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportBegin {
    pub tlds: Vec<String>,
    /// Whether the export includes the contacts' data.
    pub personal: bool,
}

impl Rule for ExportBegin {
    fn object(&self) -> String {
        let tlds = self.tlds.join(" ");
        if self.personal { format!("{tlds}, with personal data") } else { tlds }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for text in &self.tlds {
            load_tld(ctx, text)?;
        }
        match ctx.by {
            Actor::Operator { reason, .. } if reason.is_empty() => Err(Refusal::ReasonMissing.into()),
            _ => Ok(Reply::Ok),
        }
    }
}
