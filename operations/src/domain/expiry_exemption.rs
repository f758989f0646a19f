//! Exempts domains from expiry, and lists them.

use crate::{ApiError, Context, Mutation, Query, context::scan, operation::Prepared, values::DateTime};
use clap::Args;
use registry::{Command, domain, registrar};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Exempts a domain from expiry: it renews for free each year. This needs four-eyes approval, and so does ending it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetExpiryExemption {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// End the exemption instead
    #[serde(default)]
    #[arg(long)]
    pub remove: bool,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for SetExpiryExemption {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let command = domain::DomainExempt { name: self.name, is_exempt: !self.remove };
        Ok(Prepared::with_reason(Command::DomainExempt(command), self.reason))
    }
}

/// Lists the domains that are exempt from expiry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListExpiryExemptions {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExemptDomainView {
    pub name: String,
    /// The clID.
    pub registrar: String,
    /// When it gets its next year.
    pub expiry: DateTime,
}

impl Query for ListExpiryExemptions {
    async fn run(self, context: &Context) -> Result<Vec<ExemptDomainView>, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| {
            let mut listed = Vec::new();
            for name in domain::exempt_names(view)? {
                if let Some(found) = domain::find_effective(view, &name)?
                    && own.is_none_or(|own| own == found.sponsor)
                {
                    let registrar = registrar::handle_of(view, found.sponsor)?;
                    listed.push(ExemptDomainView {
                        name: name.to_string(),
                        registrar,
                        expiry: DateTime(found.expiry),
                    });
                }
            }
            Ok(listed)
        })
        .await
    }
}
