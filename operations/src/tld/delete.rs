//! Deletes a TLD.

use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{Command, tld};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Deletes a TLD that has no domains and no ledger entries.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Kept in the journal
    #[arg(long)]
    pub reason: String,
}

impl Mutation for DeleteTld {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let delete = tld::TldDelete { name: self.name };
        Ok(Prepared::with_reason(Command::TldDelete(delete), self.reason))
    }
}
