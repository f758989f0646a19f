//! Pauses a TLD's harmful deadlines.

use crate::{ApiError, Context, Mutation, operation::Prepared, values::DateTime};
use clap::Args;
use registry::{Command, DomainName, tld};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Moves a TLD's harmful deadlines before a time to that time, or extends such a pause.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PauseTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The end of the pause, at most 30 days from now
    #[arg(long, value_name = "TIME")]
    pub until: DateTime,
    /// Leave the TLDs inside this one running, such as co.example
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub outer_only: bool,
    /// Kept in the journal, and sent to all registrars
    #[arg(long)]
    pub reason: String,
}

impl Mutation for PauseTld {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        // The rule refuses an invalid name.
        let mut inner = BTreeSet::new();
        if !self.outer_only
            && let Ok(outer) = DomainName::parse(&self.name)
        {
            let view = context.view().await?;
            inner.extend(tld::inner(&view, &outer)?.into_iter().map(|(name, _)| name));
        }

        let pause = tld::TldPause { name: self.name, until: self.until.0, inner };
        Ok(Prepared::with_reason(Command::TldPause(pause), self.reason))
    }
}
