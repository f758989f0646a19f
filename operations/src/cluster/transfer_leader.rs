//! Hands leadership to another voter.

use crate::{ApiError, Context, Workflow, api_error::ApiErrorKind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Hands leadership to another voter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TransferLeader {
    /// The ID of the new leader. The default is the most up-to-date voter.
    #[serde(default)]
    pub to: Option<u64>,
}

impl Workflow for TransferLeader {
    async fn execute(self, context: &Context) -> Result<NewLeader, ApiError> {
        let transfer = context.services().control.transfer_leader(self.to).await;
        transfer
            .map(|leader| NewLeader { leader })
            .map_err(|error| ApiError::new(ApiErrorKind::Refused, "not_transferred", error.to_string()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NewLeader {
    pub leader: u64,
}
