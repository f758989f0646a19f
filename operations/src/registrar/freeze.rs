//! Freezes a registrar, and lifts the freeze.

use super::{DomainsAtRisk, ExpiringDomain};
use crate::{
    ApiError, Context, Mutation,
    context::scan,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::Secret,
};
use clap::Args;
use registry::{
    Command,
    registrar::{RegistrarFreeze, RegistrarUnfreeze},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Suspends a registrar without approval, ends its sessions, stops its outgoing transfers, and mails it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FreezeRegistrar {
    /// The clID of the registrar
    pub handle: String,
    /// Shown to operators only, at most 255 characters
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub note: String,
}

impl Mutation for FreezeRegistrar {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::RegistrarFreeze(RegistrarFreeze { handle: self.handle, note: self.note })))
    }
}

/// A freeze that is in force.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RegistrarFrozen {
    pub svtrid: String,
    /// The first 1,000 domains that expire within 30 days and are not renewed automatically.
    pub expiring: Vec<ExpiringDomain>,
    /// The first 1,000 domains that have expired, and can still be renewed or restored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub expired: Vec<ExpiringDomain>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for RegistrarFrozen {
    async fn build(submitted: SubmittedCommand, context: &Context) -> Result<RegistrarFrozen, ApiError> {
        let handle = submitted.command.object();
        let found = scan(context.view().await?, move |view| Ok(DomainsAtRisk::find(view, &handle)?)).await?;
        let (expired, expiring) = found.into_views();
        Ok(RegistrarFrozen {
            svtrid: submitted.svtrid.to_string(),
            expiring,
            expired,
            unchanged: submitted.unchanged,
        })
    }
}

/// Lifts a freeze. This needs four-eyes approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UnfreezeRegistrar {
    /// The clID of the registrar
    pub handle: String,
    /// A new EPP password. With it, the registrar's API tokens, webhooks and authInfo end, and so do its users' credentials.
    #[serde(default)]
    #[arg(skip)]
    pub password: Option<Secret>,
    /// Kept in the journal. The registrar can read it
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for UnfreezeRegistrar {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let password = match self.password {
            Some(password) => {
                Some(context.services().hasher.seal_for_registrar(&self.handle, password).await?)
            }
            None => None,
        };
        let unfreeze = RegistrarUnfreeze { handle: self.handle, password };
        Ok(Prepared::with_optional_reason(Command::RegistrarUnfreeze(Box::new(unfreeze)), self.reason))
    }
}
