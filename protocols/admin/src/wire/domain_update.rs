//! The operator's commands for existing domains. Each has a reason, which the journal keeps and the sponsor reads in a
//! message.

use super::{ContactLink, DomainView, DsRecord, Operation};
use serde::{Deserialize, Serialize};

/// Sets and removes server statuses, and changes anything that the sponsor could change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateDomain {
    pub name: String,
    /// EPP words, such as `serverHold`.
    pub add: Vec<String>,
    pub remove: Vec<String>,
    /// As in [`super::CreateDomain`].
    pub add_name_servers: Vec<String>,
    pub remove_name_servers: Vec<String>,
    pub add_ds: Vec<DsRecord>,
    pub remove_ds: Vec<DsRecord>,
    /// An empty handle removes the registrant.
    pub registrant: Option<String>,
    pub add_contacts: Vec<ContactLink>,
    pub remove_contacts: Vec<ContactLink>,
    pub reason: String,
}

/// Deletes a domain as its sponsor would, but ignores the clients' prohibitions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeleteDomain {
    pub name: String,
    pub reason: String,
}

/// Renews a domain. Its sponsor pays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RenewDomain {
    pub name: String,
    /// The default is one year.
    #[serde(default)]
    pub years: Option<u16>,
    /// Whether the sponsor pays nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub free: bool,
    pub reason: String,
}

/// Restores a deleted domain at once. The reason also serves as the restore report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RestoreDomain {
    pub name: String,
    /// Whether the sponsor pays nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub free: bool,
    pub reason: String,
}

/// Approves or rejects a pending transfer instead of the sponsor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DecideTransfer {
    pub name: String,
    /// `false`: the transfer is rejected.
    pub approve: bool,
    pub reason: String,
}

/// Moves a domain to another registrar, in any state. This adds no year and costs nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MoveDomain {
    pub name: String,
    /// The clID of the new sponsor.
    pub to: String,
    pub reason: String,
}

/// Moves a domain to a price class that costs its sponsor no more than the present one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetPriceClass {
    pub name: String,
    pub class: String,
    pub reason: String,
}

/// The command was executed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainChanged {
    pub svtrid: String,
    /// The domain's new state; `None`: the name is free.
    pub domain: Option<DomainView>,
}

impl Operation for UpdateDomain {
    const NAME: &'static str = "domain/update";
    type Reply = DomainChanged;
}

impl Operation for DeleteDomain {
    const NAME: &'static str = "domain/delete";
    type Reply = DomainChanged;
}

impl Operation for RenewDomain {
    const NAME: &'static str = "domain/renew";
    type Reply = DomainChanged;
}

impl Operation for RestoreDomain {
    const NAME: &'static str = "domain/restore";
    type Reply = DomainChanged;
}

impl Operation for DecideTransfer {
    const NAME: &'static str = "domain/transfer";
    type Reply = DomainChanged;
}

impl Operation for SetPriceClass {
    const NAME: &'static str = "domain/class";
    type Reply = DomainChanged;
}

impl Operation for MoveDomain {
    const NAME: &'static str = "domain/move";
    type Reply = DomainChanged;
}
