//! A write budget in requests and replies.

use crate::ApiError;
use registry::registrar::WriteBudget;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// How fast a registrar may write, over all interfaces and nodes together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WriteBudgetView {
    /// 0: no limit.
    pub max_writes_per_second: u32,
    /// How many writes pass at once after a quiet time.
    pub write_burst: u32,
}

impl From<WriteBudget> for WriteBudgetView {
    fn from(budget: WriteBudget) -> WriteBudgetView {
        WriteBudgetView { max_writes_per_second: budget.per_second, write_burst: budget.burst }
    }
}

impl fmt::Display for WriteBudgetView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", WriteBudget { per_second: self.max_writes_per_second, burst: self.write_burst })
    }
}

/// The budget that a request sets, if any.
pub(crate) fn requested_budget(
    per_second: Option<u32>,
    burst: Option<u32>,
) -> Result<Option<WriteBudget>, ApiError> {
    if per_second.is_none() && burst.is_some() {
        return Err(ApiError::bad_request("write_budget", "write_burst requires max_writes_per_second"));
    }
    Ok(per_second.map(|per_second| WriteBudget::new(per_second, burst)))
}
