//! Lists, approves and rejects creates in TLDs with `pending_create_days`.

use crate::{ApiError, Context, DateTime, Mutation, Prepared, Query, context::scan};
use clap::Args;
use registry::{Command, contact, domain, registrar};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many pending creates are listed.
pub const PENDING_CREATES_LISTED_MAX: usize = 1000;

/// Lists the domains that wait for approval, earliest deadline first; at most 1000.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListPendingCreates {
    /// Only those of this TLD
    #[arg(long, value_name = "TLD")]
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub tld: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PendingCreateView {
    pub name: String,
    /// The clID.
    pub registrar: String,
    /// The contact handle.
    pub registrant: Option<String>,
    pub years: u8,
    /// The reserved price, such as `12.00 EUR`.
    pub price: Option<String>,
    pub requested: DateTime,
    /// It is rejected then, unless staff have approved it.
    pub deadline: DateTime,
}

impl Query for ListPendingCreates {
    async fn run(self, context: &Context) -> Result<Vec<PendingCreateView>, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| {
            let tld = self.tld.map(|tld| crate::tld::show::find_tld(view, &tld)).transpose()?;

            let mut listed = Vec::new();
            for item in domain::pending_creates(view) {
                let (_, name) = item?;
                if listed.len() < PENDING_CREATES_LISTED_MAX
                    && tld.as_ref().is_none_or(|(tld, _)| name.is_child_of(tld))
                    && let Some(found) = domain::find_effective(view, &name)?
                    && own.is_none_or(|own| own == found.sponsor)
                    && let Some(pending) = found.pending_create()
                {
                    listed.push(PendingCreateView {
                        name: name.to_string(),
                        registrar: registrar::handle_of(view, found.sponsor)?,
                        registrant: found.registrant.map(|id| contact::handle_of(view, id)).transpose()?,
                        years: pending.years,
                        price: pending.quote.as_ref().map(|quote| quote.money.to_string()),
                        requested: DateTime(found.created),
                        deadline: DateTime(pending.until),
                    });
                }
            }

            Ok(listed)
        })
        .await
    }
}

/// Approves a pending create. The term begins now, and the registrar is charged the reserved price.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveCreate {
    /// The domain
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub name: String,
    /// The reason, kept in the journal and sent to the registrar
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for ApproveCreate {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let decide = domain::DomainDecide { name: self.name, approve: true };
        Ok(Prepared::with_optional_reason(Command::DomainDecide(decide), self.reason))
    }
}

/// Rejects a pending create. The name is free again, and the registrar pays nothing.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RejectCreate {
    /// The domain
    #[serde(deserialize_with = "crate::any_script::a_labels")]
    pub name: String,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for RejectCreate {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let decide = domain::DomainDecide { name: self.name, approve: false };
        Ok(Prepared::with_reason(Command::DomainDecide(decide), self.reason))
    }
}
