//! The operator's commands for existing domains. Each has a reason, which the journal keeps and the sponsor reads in a
//! message.

use super::{ContactLink, DomainView, Ds, Operation};
use serde::{Deserialize, Serialize};

/// Sets and removes server statuses, and changes anything that the sponsor could change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct DomainUpdate {
    pub name: String,
    /// EPP words, such as `serverHold`.
    pub add: Vec<String>,
    pub remove: Vec<String>,
    /// As in [`super::DomainCreate`].
    pub add_name_servers: Vec<String>,
    pub remove_name_servers: Vec<String>,
    pub add_ds: Vec<Ds>,
    pub remove_ds: Vec<Ds>,
    /// An empty handle removes the registrant.
    pub registrant: Option<String>,
    pub add_contacts: Vec<ContactLink>,
    pub remove_contacts: Vec<ContactLink>,
    pub reason: String,
}

/// Deletes a domain as its sponsor would, but ignores the clients' prohibitions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DomainDelete {
    pub name: String,
    pub reason: String,
}

/// Renews a domain. Its sponsor pays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DomainRenew {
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
pub struct DomainRestore {
    pub name: String,
    /// Whether the sponsor pays nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub free: bool,
    pub reason: String,
}

/// Answers a pending transfer instead of the sponsor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DomainTransfer {
    pub name: String,
    /// `false`: the transfer is rejected.
    pub approve: bool,
    pub reason: String,
}

/// Moves a domain to another registrar, in any state. This adds no year and costs nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DomainMove {
    pub name: String,
    /// The clID of the new sponsor.
    pub to: String,
    pub reason: String,
}

/// Moves a domain to a price class that costs its sponsor no more than the present one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DomainClass {
    pub name: String,
    pub class: String,
    pub reason: String,
}

/// The command was carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acted {
    pub svtrid: String,
    /// The domain's new state; `None`: the name is free.
    pub domain: Option<DomainView>,
}

impl Operation for DomainUpdate {
    const NAME: &'static str = "domain/update";
    type Reply = Acted;
}

impl Operation for DomainDelete {
    const NAME: &'static str = "domain/delete";
    type Reply = Acted;
}

impl Operation for DomainRenew {
    const NAME: &'static str = "domain/renew";
    type Reply = Acted;
}

impl Operation for DomainRestore {
    const NAME: &'static str = "domain/restore";
    type Reply = Acted;
}

impl Operation for DomainTransfer {
    const NAME: &'static str = "domain/transfer";
    type Reply = Acted;
}

impl Operation for DomainClass {
    const NAME: &'static str = "domain/class";
    type Reply = Acted;
}

impl Operation for DomainMove {
    const NAME: &'static str = "domain/move";
    type Reply = Acted;
}
