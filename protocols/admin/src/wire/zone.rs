//! Published zones, and the providers that receive them.

use super::{DateTime, Operation, Receipt, Secret};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Requests the state of all zones, and which serials the providers' servers have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListZones {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneView {
    pub zone: String,
    pub state: ZoneState,
    /// The serial of the zone in service.
    pub serial: Option<u32>,
    /// When this serial was published.
    pub published: Option<DateTime>,
    pub delegations: u64,
    /// Why the zone is not being published.
    pub concern: Option<String>,
    /// Whether an operator may approve this.
    pub approvable: bool,
    pub secondaries: Vec<SecondaryView>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ZoneState {
    /// The zone follows the registry.
    Published,
    /// The zone stays as it is until somebody unfreezes it.
    Frozen,
    /// A check stopped a change. The last good version stays in service.
    Held,
    /// The zone was never in service.
    Unpublished,
}

impl fmt::Display for ZoneState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ZoneState::Published => "published",
            ZoneState::Frozen => "frozen",
            ZoneState::Held => "held",
            ZoneState::Unpublished => "unpublished",
        })
    }
}

/// A provider's server, as the answering node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondaryView {
    #[serde(skip)]
    pub zone: String,
    pub provider: String,
    pub address: String,
    pub behind_signer: bool,
    /// Whether it serves a signed zone, whose serials are the signer's.
    #[serde(default)]
    pub signed: bool,
    /// The serial in its last answer.
    pub serial: Option<u32>,
    /// For how many seconds it has not had the newest version; `None`: it has it.
    pub behind_s: Option<u64>,
    pub error: Option<String>,
}

/// Decides on the publication of a zone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DecideZone {
    pub zone: String,
    pub decision: PublicationDecision,
    /// Why, for the journal.
    #[serde(default)]
    pub reason: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PublicationDecision {
    Freeze,
    Thaw,
    Approve,
    Discard,
    /// The next serial must be higher than this one.
    After(u32),
}

/// Requests the zone in service as a file. The answer is text of any length.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportZone {
    pub zone: String,
}

/// A server that is notified of new serials.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProviderServer {
    /// Address and port.
    pub address: String,
    /// Whether it gets the zone from a signer.
    #[serde(default)]
    pub behind_signer: bool,
}

/// Adds a provider. Its key is generated here and shown once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AddProvider {
    pub name: String,
    #[serde(default)]
    pub servers: Vec<ProviderServer>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderAdded {
    pub svtrid: String,
    pub key: String,
    pub algorithm: String,
    /// In base64, the form for name servers.
    pub secret: Secret,
    /// The name of the zone that lists all zones (RFC 9432).
    pub catalog: String,
}

/// Replaces a provider's servers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UpdateProvider {
    pub name: String,
    pub servers: Vec<ProviderServer>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemoveProvider {
    pub name: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListProviders {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderView {
    pub name: String,
    pub created: DateTime,
    pub servers: Vec<ProviderServer>,
}

impl Operation for ListZones {
    const NAME: &'static str = "zone/status";
    type Reply = Vec<ZoneView>;
}

impl Operation for DecideZone {
    const NAME: &'static str = "zone/decide";
    type Reply = Receipt;
}

impl Operation for ExportZone {
    const NAME: &'static str = "zone/export";
    type Reply = String;
}

impl Operation for AddProvider {
    const NAME: &'static str = "provider/add";
    type Reply = ProviderAdded;
}

impl Operation for UpdateProvider {
    const NAME: &'static str = "provider/change";
    type Reply = Receipt;
}

impl Operation for RemoveProvider {
    const NAME: &'static str = "provider/remove";
    type Reply = Receipt;
}

impl Operation for ListProviders {
    const NAME: &'static str = "provider/list";
    type Reply = Vec<ProviderView>;
}
