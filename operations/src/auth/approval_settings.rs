//! The parts of four-eyes approval that a registry can turn on and off.

use crate::{ApiError, Context, Mutation, Query, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    auth::approval::{self, ApprovalSettings, ApprovalSettingsSet},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Shows which optional parts of four-eyes approval are on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowApprovalSettings {}

impl Query for ShowApprovalSettings {
    async fn run(self, context: &Context) -> Result<ApprovalSettingsView, ApiError> {
        let ApprovalSettings { registrar_access, payments, .. } = approval::settings(&context.view().await?)?;
        Ok(ApprovalSettingsView { registrar_access, payments })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApprovalSettingsView {
    /// Whether a registrar's tokens, password, certificates, networks and users need a second user.
    pub registrar_access: bool,
    /// Whether payments, bank statements and higher credit limits count towards the approval threshold.
    pub payments: bool,
}

/// Turns optional parts of four-eyes approval on or off. Turning one off needs approval.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SetApprovalSettings {
    /// Whether a registrar's tokens, password, certificates, networks and users need a second user, and an auction's
    /// surplus counts towards the approval threshold
    #[arg(long, value_name = "true|false")]
    pub registrar_access: Option<bool>,
    /// Whether payments, bank statements and higher credit limits count towards the approval threshold
    #[arg(long, value_name = "true|false")]
    pub payments: Option<bool>,
}

impl Mutation for SetApprovalSettings {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let SetApprovalSettings { registrar_access, payments } = self;
        Ok(Prepared::new(Command::ApprovalSettingsSet(ApprovalSettingsSet {
            registrar_access,
            payments,
            delegations: None,
        })))
    }
}
