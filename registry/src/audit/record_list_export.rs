//! Records that somebody exports a whole list. Nothing else changes.

use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// How much of a filter the journal keeps, in characters.
const FILTER_MAX: usize = 200;

/// Must be carried out before the list is sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListExport {
    /// The list, as `domains`.
    pub list: String,
    /// What it was filtered by; may be empty.
    pub filter: String,
}

impl Rule for ListExport {
    fn object(&self) -> String {
        let filter: String = self.filter.chars().take(FILTER_MAX).collect();
        format!("{} {filter}", self.list).trim_end().to_owned()
    }

    fn apply(&self, _: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        Ok(Reply::Ok)
    }
}
