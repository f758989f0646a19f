//! Records that somebody reads the personal data of a contact. The journal keeps who did it, and the operator's reason.

use super::load_sponsored;
use crate::engine::{
    outcome::Reply,
    refusal::{Refusal, RuleError},
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Must be committed before the data is shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactReveal {
    pub handle: String,
}

impl Rule for ContactReveal {
    fn object(&self) -> String {
        self.handle.clone()
    }

    /// A registrar's users may read their registrar's contacts and need no reason.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if ctx.by.is_client() {
            return Err(Refusal::NotOperator.into());
        }
        let (id, contact) = load_sponsored(ctx, &self.handle)?;
        ctx.by.ensure_reason()?;
        crate::verification::record_reader(ctx, id, &contact)?;
        Ok(Reply::Ok)
    }
}

/// Records that staff searched contacts by name or e-mail address, and what they found. The search text is personal
/// data, so it is not part of the command. Must be committed before the results are shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactSearch {
    /// The handles of the contacts that were found.
    pub found: Vec<String>,
}

impl ContactSearch {
    /// The most contacts that one search returns.
    pub const FOUND_MAX: usize = 50;
}

impl Rule for ContactSearch {
    fn object(&self) -> String {
        self.found[..self.found.len().min(ContactSearch::FOUND_MAX)].join(" ")
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        Ok(Reply::Ok)
    }
}
