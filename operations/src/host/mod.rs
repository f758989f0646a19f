//! Hosts: showing and changing them as the operator.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

mod list;

pub use list::*;

use crate::{
    ApiError, Context, Mutation, Query,
    api_error::ApiErrorKind,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::DateTime,
};
use clap::Args;
use registry::{
    Command,
    host::{self, HostAddRem, info},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::View;

/// Shows a host.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowHost {
    /// The host name
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
}

impl Query for ShowHost {
    async fn run(self, context: &Context) -> Result<HostView, ApiError> {
        host_view(&context.view().await?, &self.name)
    }
}

/// Creates a host for a registrar.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateHost {
    /// The host name
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The registrar that will sponsor it, by clID
    #[arg(long = "registrar", value_name = "CLID")]
    pub sponsor: String,
    /// Its addresses, if it is in a TLD of this registry
    #[serde(default)]
    #[arg(long = "address", value_name = "ADDRESS", num_args = 1..)]
    pub addresses: Vec<IpAddr>,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for CreateHost {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        // a registrar's own user names no sponsor
        let sponsor = Some(self.sponsor).filter(|sponsor| !sponsor.is_empty());
        let create = host::HostCreate { name: self.name, addresses: self.addresses, sponsor };
        Ok(Prepared::with_reason(Command::HostCreate(Box::new(create)), self.reason))
    }
}

/// Changes a host's server statuses, addresses or name.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
pub struct UpdateHost {
    /// The host name
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Statuses to set: serverUpdateProhibited or serverDeleteProhibited
    #[arg(long, value_name = "STATUS", group = "change")]
    pub add: Vec<String>,
    /// Statuses to remove
    #[arg(long, value_name = "STATUS", group = "change")]
    pub remove: Vec<String>,
    /// Addresses to add
    #[arg(long = "add-address", value_name = "ADDRESS", num_args = 1.., group = "change")]
    pub add_addresses: Vec<IpAddr>,
    /// Addresses to remove
    #[arg(long = "remove-address", value_name = "ADDRESS", num_args = 1.., group = "change")]
    pub remove_addresses: Vec<IpAddr>,
    /// Its new name; all domains that use it follow
    #[arg(long = "rename", value_name = "NAME", group = "change")]
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    pub new_name: Option<String>,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for UpdateHost {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let update = host::HostUpdate {
            name: self.name,
            add: HostAddRem { addresses: self.add_addresses, statuses: self.add },
            rem: HostAddRem { addresses: self.remove_addresses, statuses: self.remove },
            new_name: self.new_name,
        };
        Ok(Prepared::with_reason(Command::HostUpdate(Box::new(update)), self.reason))
    }
}

/// Deletes a host that no domain uses.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteHost {
    /// The host name
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for DeleteHost {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let delete = Command::HostDelete(host::HostDelete { name: self.name });
        Ok(Prepared::with_reason(delete, self.reason))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostView {
    pub name: String,
    pub roid: String,
    pub statuses: Vec<String>,
    pub addresses: Vec<IpAddr>,
    pub sponsor: String,
    /// Its superordinate domain, if that is in a TLD of this registry.
    pub below: Option<String>,
    pub created: DateTime,
    pub creator: String,
    pub updated: Option<DateTime>,
    pub updater: Option<String>,
}

/// The command was executed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostChanged {
    pub svtrid: String,
    /// The host's new state; `None`: it was deleted.
    pub host: Option<HostView>,
    /// What would have stopped a registrar.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for HostChanged {
    async fn build(submitted: SubmittedCommand, context: &Context) -> Result<HostChanged, ApiError> {
        let new_name =
            if let Command::HostUpdate(update) = &submitted.command { update.new_name.clone() } else { None };
        let name = new_name.unwrap_or_else(|| submitted.command.object());
        let host = match host_view(&context.view().await?, &name) {
            Err(error) if error.kind == ApiErrorKind::Refused => None,
            found => Some(found?),
        };
        Ok(HostChanged {
            svtrid: submitted.svtrid.to_string(),
            host,
            warnings: submitted.warnings,
            unchanged: submitted.unchanged,
        })
    }
}

pub(crate) fn host_view(view: &View, name: &str) -> Result<HostView, ApiError> {
    let info::HostInfo { roid, host, statuses, sponsor, creator, updater } = info::info(view, name)?;
    Ok(HostView {
        name: host.name.to_string(),
        roid,
        statuses,
        addresses: host.addresses,
        sponsor,
        below: host.superordinate.map(|domain| domain.to_string()),
        created: DateTime(host.created),
        creator,
        updated: host.updated.map(DateTime),
        updater,
    })
}
