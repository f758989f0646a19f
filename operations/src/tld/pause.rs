//! Pauses a TLD's harmful deadlines.

use crate::{ApiError, Context, DateTime, Mutation, Prepared};
use clap::Args;
use registry::{Command, tld};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Moves a TLD's harmful deadlines before a time to that time, or extends such a pause.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PauseTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub name: String,
    /// The end of the pause, at most 30 days from now
    #[arg(long, value_name = "TIME")]
    pub until: DateTime,
    /// Kept in the journal
    #[arg(long)]
    pub reason: String,
}

impl Mutation for PauseTld {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let pause = tld::TldPause { name: self.name, until: self.until.0 };
        Ok(Prepared::with_reason(Command::TldPause(pause), self.reason))
    }
}
