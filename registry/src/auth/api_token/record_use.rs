//! Records when tokens were last used. Each node reports in batches, so that a request writes nothing.

use super::ApiToken;
use crate::{
    RegistrarId, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::API_TOKEN,
    },
};
use serde::{Deserialize, Serialize};
use storage::Read;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiTokensUsed {
    /// Each by registrar and number.
    pub tokens: Vec<(RegistrarId, u64)>,
}

impl Rule for ApiTokensUsed {
    fn object(&self) -> String {
        String::new()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for key in &self.tokens {
            let Some(old) = ctx.get(&API_TOKEN, key)? else { continue };
            let new = ApiToken { last_used: Some(ctx.at), ..old.clone() };
            ctx.set_row(&API_TOKEN, key, Some(&old), Some(&new))?;
        }
        Ok(Reply::Ok)
    }
}
