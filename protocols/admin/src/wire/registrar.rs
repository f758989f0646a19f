//! Registrars.

use super::{DateTime, Operation, Receipt, Secret};
use serde::{Deserialize, Serialize};

/// Creates a registrar.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CreateRegistrar {
    /// The clID, 3 to 16 characters.
    pub handle: String,
    /// The public name.
    pub name: String,
    #[serde(default)]
    pub iana_id: Option<u32>,
    #[serde(default)]
    pub url: Option<String>,
    #[serde(default)]
    pub whois_server: Option<String>,
    #[serde(default)]
    pub rdap_url: Option<String>,
    #[serde(default)]
    pub abuse_email: Option<String>,
    #[serde(default)]
    pub abuse_phone: Option<String>,
    #[serde(default)]
    pub address: Option<RegistrarAddress>,
    #[serde(default)]
    pub phone: Option<String>,
    #[serde(default)]
    pub fax: Option<String>,
    #[serde(default)]
    pub email: Option<String>,
    /// The client certificate that it must use at login: in PEM, or its SHA-256 fingerprint (64 hexadecimal digits,
    /// colons allowed). A fingerprint doesn't say when the certificate ends.
    #[serde(default)]
    pub certificate: Option<String>,
    /// Networks or addresses that it may connect from; empty: anywhere.
    #[serde(default)]
    pub allow_from: Vec<String>,
    /// How many EPP sessions it may have on one node; the default is 100.
    #[serde(default)]
    pub sessions_max: Option<u32>,
    /// 8 to 128 characters. Clients without loginSec-1.0 can only send 16.
    pub password: Secret,
}

/// Changes a registrar. Absent fields stay as they are. An empty text, or IANA id 0, clears a field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateRegistrar {
    pub handle: String,
    pub name: Option<String>,
    pub iana_id: Option<u32>,
    pub url: Option<String>,
    pub whois_server: Option<String>,
    pub rdap_url: Option<String>,
    pub abuse_email: Option<String>,
    pub abuse_phone: Option<String>,
    /// Replaces the whole address.
    pub address: Option<RegistrarAddress>,
    pub phone: Option<String>,
    pub fax: Option<String>,
    pub email: Option<String>,
    /// Makes this the only accepted certificate, as in [`CreateRegistrar`]; empty: none is required any more.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub certificate: Option<String>,
    /// Adds an accepted certificate, as in [`CreateRegistrar`].
    pub add_certificate: Option<String>,
    /// Revokes a certificate: its sessions end on all nodes.
    pub withdraw_certificate: Option<String>,
    /// Removes all certificates, so that none is required any more.
    pub no_certificate: bool,
    /// Adds networks that it may connect from.
    pub allow_from: Vec<String>,
    /// Removes networks from the list: sessions from there end on all nodes.
    pub disallow_from: Vec<String>,
    /// Clears the list, so that it may connect from anywhere.
    pub allow_from_anywhere: bool,
    pub sessions_max: Option<u32>,
    /// Whether its new domains have contacts, in TLDs with `data = "registrar"`.
    pub maximum_data: Option<bool>,
    /// Whether the registry accepts its attestations that it has verified registrants.
    pub attests: Option<bool>,
    /// Whether it may add a status that is set, and remove one that is not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_tolerance: Option<bool>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListRegistrars {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowRegistrar {
    pub handle: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetRegistrarPassword {
    pub handle: String,
    pub password: Secret,
}

/// Suspends a registrar and ends its sessions on all nodes. If it is already suspended, only the note changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SuspendRegistrar {
    pub handle: String,
    /// For operators; at most 255 characters.
    #[serde(default)]
    pub note: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ResumeRegistrar {
    pub handle: String,
}

/// Moves everything that a registrar has to another one, a batch with each request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MovePortfolio {
    pub from: String,
    pub to: String,
    pub reason: String,
}

/// How much was moved since the first request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortfolioMoved {
    pub domains: u64,
    pub contacts: u64,
    /// Only external hosts. Subordinate hosts move together with their domains.
    pub hosts: u64,
    /// Whether to send the request again. It continues from there, even after a pause.
    pub more: bool,
}

/// A registrar's postal address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RegistrarAddress {
    /// One to three lines.
    pub street: Vec<String>,
    pub city: String,
    #[serde(default)]
    pub state: Option<String>,
    #[serde(default)]
    pub postal_code: Option<String>,
    /// ISO 3166-1 alpha-2.
    pub country: String,
}

/// When a registrar was suspended, and the operator's note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuspensionView {
    pub since: DateTime,
    pub note: String,
}

/// A client certificate that a registrar or a user may log in with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateView {
    /// SHA-256, in hexadecimal digits.
    pub fingerprint: String,
    /// When the certificate ends, unless only its fingerprint is known.
    pub expires: Option<DateTime>,
}

/// A registrar without its credentials.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarView {
    pub handle: String,
    pub name: String,
    pub iana_id: Option<u32>,
    pub url: Option<String>,
    pub whois_server: Option<String>,
    pub rdap_url: Option<String>,
    pub abuse_email: Option<String>,
    pub abuse_phone: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<RegistrarAddress>,
    pub phone: Option<String>,
    pub fax: Option<String>,
    pub email: Option<String>,
    /// The fingerprint of the certificate that was added last; `None`: none is required.
    #[serde(default)]
    pub certificate: Option<String>,
    /// It must use one of these at login; empty: none is required.
    pub certificates: Vec<CertificateView>,
    /// Networks that it may connect from; empty: anywhere.
    pub allow_from: Vec<String>,
    pub created: DateTime,
    pub updated: Option<DateTime>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suspended: Option<SuspensionView>,
    /// How many EPP sessions it may have on one node.
    pub sessions_max: u32,
    /// Whether its domains have contacts, in TLDs with `data = "registrar"`.
    #[serde(default)]
    pub maximum_data: bool,
    /// Whether the registry accepts its attestations that it has verified registrants.
    #[serde(default)]
    pub attests: bool,
    /// Whether it may add a status that is set, and remove one that is not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub status_tolerance: bool,
}

impl Operation for CreateRegistrar {
    const NAME: &'static str = "registrar/create";
    type Reply = Receipt;
}

impl Operation for UpdateRegistrar {
    const NAME: &'static str = "registrar/update";
    type Reply = Receipt;
}

impl Operation for ListRegistrars {
    const NAME: &'static str = "registrar/list";
    type Reply = Vec<RegistrarView>;
}

impl Operation for ShowRegistrar {
    const NAME: &'static str = "registrar/show";
    type Reply = RegistrarView;
}

impl Operation for SuspendRegistrar {
    const NAME: &'static str = "registrar/suspend";
    type Reply = Receipt;
}

impl Operation for ResumeRegistrar {
    const NAME: &'static str = "registrar/resume";
    type Reply = Receipt;
}

impl Operation for MovePortfolio {
    const NAME: &'static str = "registrar/move-all";
    type Reply = PortfolioMoved;
}

impl Operation for SetRegistrarPassword {
    const NAME: &'static str = "registrar/set-password";
    type Reply = Receipt;
}
