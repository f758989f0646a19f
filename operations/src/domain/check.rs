//! Whether names are available.

use crate::{ApiError, Context, Query, context::scan};
use clap::Args;
use registry::{
    Actor, RuleError,
    domain::check,
    view::{self, DasStatus, ViewCache, pasted_name},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

const NAMES_MAX: usize = 1000;

/// Checks whether names can be registered, as EPP's `check` does.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckDomains {
    /// The domains, at most 1000
    #[arg(required = true, value_name = "NAME")]
    pub names: Vec<String>,
    /// Answer as for this registrar. Without it, the answer is for staff, who can register reserved names
    #[serde(default)]
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainAvailability {
    pub name: String,
    pub available: bool,
    /// Why it is not available, or that only staff can register it.
    pub reason: Option<String>,
}

impl Query for CheckDomains {
    async fn run(self, context: &Context) -> Result<Vec<DomainAvailability>, ApiError> {
        if self.names.len() > NAMES_MAX {
            return Err(ApiError::bad_request("names", format!("at most {NAMES_MAX} names at a time")));
        }
        let actor = context.actor().clone();
        scan(context.view().await?, move |view| {
            let by = if actor.registrar().is_none()
                && let Some(handle) = &self.registrar
            {
                Actor::Registrar(crate::billing::registrar_id(view, handle)?)
            } else {
                actor
            };
            let cache = ViewCache::default();
            let refusal =
                |by: &Actor, name: &str| match check::availability_with(view, &cache, by, name, None, true) {
                    Err(RuleError::Refused(refusal)) => Ok(Some(refusal)),
                    other => other,
                };

            let mut all = Vec::new();
            for name in &self.names {
                let name = pasted_name(name).into_owned();
                let own = refusal(&by, &name)?;
                let available = own.is_none();
                let reason = match own {
                    Some(refusal) => Some(refusal.to_string()),
                    None => {
                        is_reserved(view, &name)?.then(|| "reserved: only staff can register it".to_owned())
                    }
                };
                all.push(DomainAvailability { name, available, reason });
            }
            Ok(all)
        })
        .await
    }
}

fn is_reserved(view: &View, name: &str) -> Result<bool, ApiError> {
    Ok(view::das(view, name)? == DasStatus::Reserved)
}
