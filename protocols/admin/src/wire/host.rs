//! Hosts: showing and changing them as the operator.

use super::{DateTime, Operation};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowHost {
    pub name: String,
}

/// Creates a host for a registrar.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CreateHost {
    pub name: String,
    /// The registrar that will sponsor it, by clID.
    pub sponsor: String,
    #[serde(default)]
    pub addresses: Vec<IpAddr>,
    pub reason: String,
}

/// Sets and removes server statuses, and changes addresses and the name like the sponsor could.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateHost {
    pub name: String,
    /// EPP words, such as `serverUpdateProhibited`.
    pub add: Vec<String>,
    pub remove: Vec<String>,
    pub add_addresses: Vec<IpAddr>,
    pub remove_addresses: Vec<IpAddr>,
    pub new_name: Option<String>,
    pub reason: String,
}

/// Deletes a host that no domain uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeleteHost {
    pub name: String,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostChanged {
    pub svtrid: String,
    /// The host's new state; `None`: it was deleted.
    pub host: Option<HostView>,
}

impl Operation for ShowHost {
    const NAME: &'static str = "host/show";
    type Reply = HostView;
}

impl Operation for CreateHost {
    const NAME: &'static str = "host/create";
    type Reply = HostChanged;
}

impl Operation for UpdateHost {
    const NAME: &'static str = "host/update";
    type Reply = HostChanged;
}

impl Operation for DeleteHost {
    const NAME: &'static str = "host/delete";
    type Reply = HostChanged;
}
