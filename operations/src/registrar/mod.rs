//! Registrars and their credentials.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

pub(crate) mod at_risk;
mod credentials;
pub(crate) mod currency_switch;
mod freeze;
pub(crate) mod onboarding;
mod write_budget;

pub use at_risk::{DomainsAtRisk, ExpiringDomain};
pub use credentials::*;
pub use currency_switch::CurrencySwitch;
pub use freeze::*;
pub use onboarding::*;
pub use write_budget::WriteBudgetView;
pub(crate) use write_budget::requested_budget;

use crate::{
    ApiError, Context, Mutation, Query,
    context::scan,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::{
        CertificateView, DateTime, Secret, any_script,
        certificate::{certificate_view, parse_certificate, parse_fingerprint},
        network::parse_networks,
    },
};
use clap::Args;
use ipnet::IpNet;
use registry::{
    Command, CommandField, Refusal, RegistrarId, Reply,
    auth::Permission,
    auth::api_token,
    registrar::{self, AccessChange, Edit, PostalAddress, Registrar, RegistrarProfile, SESSIONS_DEFAULT},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Creates a registrar.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateRegistrar {
    /// The clID: 3 to 16 letters, digits and -._
    pub handle: String,
    /// The name that the public sees
    #[arg(long)]
    pub name: String,
    /// The registrar's id at IANA
    #[serde(default)]
    #[arg(long, value_name = "NUMBER")]
    pub iana_id: Option<u32>,
    /// Its website
    #[serde(default)]
    #[arg(long)]
    pub url: Option<String>,
    /// The host of its WHOIS service
    #[serde(default)]
    #[arg(long, value_name = "HOST")]
    pub whois_server: Option<String>,
    /// The base URL of its RDAP service, with a slash at its end
    #[serde(default)]
    #[arg(long, value_name = "URL")]
    pub rdap_url: Option<String>,
    /// Where abuse is reported
    #[serde(default)]
    #[arg(long, value_name = "ADDRESS")]
    pub abuse_email: Option<String>,
    /// Where abuse is reported by phone: +CC.NUMBER
    #[serde(default)]
    #[arg(long, value_name = "NUMBER")]
    pub abuse_phone: Option<String>,
    /// Its postal address.
    #[serde(default)]
    #[command(flatten)]
    pub address: Option<RegistrarAddress>,
    /// Its telephone: +CC.NUMBER
    #[serde(default)]
    #[arg(long, value_name = "NUMBER")]
    pub phone: Option<String>,
    /// Its fax: +CC.NUMBER
    #[serde(default)]
    #[arg(long, value_name = "NUMBER")]
    pub fax: Option<String>,
    /// Its public e-mail address
    #[serde(default)]
    #[arg(long, value_name = "ADDRESS")]
    pub email: Option<String>,
    /// The client certificate that it must use at login: in PEM, or its SHA-256 fingerprint (64 hexadecimal digits,
    /// colons allowed). A fingerprint doesn't say when the certificate ends.
    #[serde(default)]
    #[arg(skip)]
    pub certificate: Option<String>,
    /// Networks or addresses that it may connect from. Without any, it needs a certificate, except on loopback
    #[serde(default)]
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    pub allow_from: Vec<String>,
    /// Allow connections from anywhere, even with the password alone
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long, conflicts_with = "allow_from")]
    pub allow_from_anywhere: bool,
    /// EPP sessions that it may have open on one node [default: 100]
    #[serde(default)]
    #[arg(long = "max-sessions", value_name = "NUMBER")]
    pub sessions_max: Option<u32>,
    /// Its EPP password: 8 to 128 characters. Clients without loginSec-1.0 can only send 16.
    #[arg(skip)]
    pub password: Secret,
}

impl Mutation for CreateRegistrar {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let certificate = self.certificate.as_deref().map(parse_certificate).transpose()?;
        let allow_from = first_networks(context, &self.allow_from, self.allow_from_anywhere).await?;
        let password = context.services().hasher.seal_for_registrar(&self.handle, self.password).await?;

        let country = self.address.as_ref().map(|address| address.country.clone()).unwrap_or_default();
        let create = registrar::RegistrarCreate {
            handle: self.handle,
            profile: RegistrarProfile {
                name: self.name,
                iana_id: self.iana_id.filter(|id| *id > 0),
                url: self.url,
                whois_server: self.whois_server.map(host_name),
                rdap_url: self.rdap_url,
                abuse_email: any_script::email(self.abuse_email),
                abuse_phone: phone(self.abuse_phone, &country),
                address: self.address.map(parse_address),
                phone: phone(self.phone, &country),
                fax: phone(self.fax, &country),
                email: any_script::email(self.email),
            },
            password,
            certificate,
            allow_from,
            sessions_max: self.sessions_max.unwrap_or(SESSIONS_DEFAULT),
        };
        Ok(Prepared::new(Command::RegistrarCreate(Box::new(create))))
    }
}

/// The networks of a new registrar.
async fn first_networks(
    context: &Context,
    listed: &[String],
    is_anywhere: bool,
) -> Result<Vec<IpNet>, ApiError> {
    if is_anywhere && listed.is_empty() {
        return Ok(registrar::anywhere(&context.view().await?)?);
    }
    parse_networks(listed)
}

/// Changes a registrar. Absent fields stay as they are. An empty text, or IANA id 0, clears a field.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateRegistrar {
    /// The clID of the registrar
    pub handle: String,
    /// The name that the public sees
    #[arg(long)]
    pub name: Option<String>,
    /// The registrar's id at IANA; 0 for none
    #[arg(long, value_name = "NUMBER")]
    pub iana_id: Option<u32>,
    /// Its website
    #[arg(long)]
    pub url: Option<String>,
    /// The host of its WHOIS service
    #[arg(long, value_name = "HOST")]
    pub whois_server: Option<String>,
    /// The base URL of its RDAP service, with a slash at its end
    #[arg(long, value_name = "URL")]
    pub rdap_url: Option<String>,
    /// Where abuse is reported
    #[arg(long, value_name = "ADDRESS")]
    pub abuse_email: Option<String>,
    /// Where abuse is reported by phone: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    pub abuse_phone: Option<String>,
    /// Replaces the whole address.
    #[command(flatten)]
    pub address: Option<RegistrarAddress>,
    /// Its telephone: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    pub phone: Option<String>,
    /// Its fax: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    pub fax: Option<String>,
    /// Its public e-mail address
    #[arg(long, value_name = "ADDRESS")]
    pub email: Option<String>,
    /// Makes this the only accepted client certificate: in PEM, or its SHA-256 fingerprint. With an empty text, none is
    /// required any more.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub certificate: Option<String>,
    /// Adds an accepted client certificate: in PEM, or its SHA-256 fingerprint.
    #[arg(skip)]
    pub add_certificate: Option<String>,
    /// Revoke a certificate: its sessions end on every node
    #[arg(long = "revoke-certificate", value_name = "FINGERPRINT")]
    pub withdraw_certificate: Option<String>,
    /// Remove all certificates, and accept the password without one from its allowed networks
    #[arg(long, conflicts_with = "withdraw_certificate")]
    pub no_certificate: bool,
    /// Allow more networks or addresses. The first one ends access from anywhere
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    pub allow_from: Vec<String>,
    /// Remove networks or addresses: sessions from there end on every node
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    pub disallow_from: Vec<String>,
    /// Replace its networks with 0.0.0.0/0 and ::/0, and so allow connections from anywhere
    #[arg(long, conflicts_with_all = ["allow_from", "disallow_from"])]
    pub allow_from_anywhere: bool,
    /// EPP sessions that it may have open on one node
    #[arg(long = "max-sessions", value_name = "NUMBER")]
    pub sessions_max: Option<u32>,
    /// Whether its new domains have contacts, in TLDs that leave this to registrars (data = "registrar")
    #[arg(long, value_name = "true|false")]
    pub maximum_data: Option<bool>,
    /// Whether the registry trusts this registrar's verification of registrants; agree on that in a contract
    #[arg(long, value_name = "true|false")]
    pub attests: Option<bool>,
    /// Whether it may add a status that is set, and remove one that is not; for software that can't handle the error
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "true|false")]
    pub status_tolerance: Option<bool>,
    /// Its own write budget, over all interfaces and nodes together; 0: no limit
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NUMBER")]
    pub max_writes_per_second: Option<u32>,
    /// How many writes pass at once after a quiet time; by default those of 25 seconds
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NUMBER", requires = "max_writes_per_second")]
    pub write_burst: Option<u32>,
    /// Remove its own write budget, so that the default applies
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[arg(long, conflicts_with_all = ["max_writes_per_second", "write_burst"])]
    pub default_write_budget: bool,
}

impl Mutation for UpdateRegistrar {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let access = access_change(&self)?;
        let write_budget = write_budget_change(&self)?;
        // the rule asks for this permission only if nothing else changes
        if access != AccessChange::default() {
            context.ensure_permission(&context.view().await?, Permission::RegistrarAccess)?;
        }

        let country = self.address.as_ref().map(|address| address.country.clone()).unwrap_or_default();
        let update = registrar::RegistrarUpdate {
            handle: self.handle,
            name: self.name,
            iana_id: self.iana_id.map(|id| Some(id).filter(|id| *id > 0)),
            url: edit(self.url),
            whois_server: edit(self.whois_server.map(host_name)),
            rdap_url: edit(self.rdap_url),
            abuse_email: edit(any_script::email(self.abuse_email)),
            abuse_phone: edit(phone(self.abuse_phone, &country)),
            address: self
                .address
                .map(|address| (address != RegistrarAddress::default()).then(|| parse_address(address))),
            phone: edit(phone(self.phone, &country)),
            fax: edit(phone(self.fax, &country)),
            email: edit(any_script::email(self.email)),
            access,
            sessions_max: self.sessions_max,
            maximum_data: self.maximum_data,
            attests: self.attests,
            status_tolerance: self.status_tolerance,
            write_budget,
        };
        Ok(Prepared::new(Command::RegistrarUpdate(Box::new(update))))
    }
}

fn write_budget_change(update: &UpdateRegistrar) -> Result<Edit<registrar::WriteBudget>, ApiError> {
    match requested_budget(update.max_writes_per_second, update.write_burst)? {
        Some(_) if update.default_write_budget => Err(ApiError::bad_request(
            "write_budget",
            "set either max_writes_per_second or default_write_budget",
        )),
        Some(own) => Ok(Some(Some(own))),
        None if update.default_write_budget => Ok(Some(None)),
        None => Ok(None),
    }
}

/// Lists all registrars.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListRegistrars {}

impl Query for ListRegistrars {
    async fn run(self, context: &Context) -> Result<Vec<RegistrarView>, ApiError> {
        let view = context.view().await?;
        let mut all = registrar::all(&view)?;
        all.sort_by_cached_key(|(_, registrar)| registrar::fold_handle(&registrar.handle));
        all.into_iter().map(|(id, registrar)| to_view(&view, id, registrar)).collect()
    }
}

/// Shows a registrar, without its password.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowRegistrar {
    /// The clID of the registrar
    pub handle: String,
}

impl Query for ShowRegistrar {
    async fn run(self, context: &Context) -> Result<RegistrarView, ApiError> {
        let view = context.view().await?;
        let found = registrar::by_handle(&view, &self.handle)?;
        let (id, registrar) =
            found.ok_or(Refusal::NotFound { about: CommandField::Object, object: self.handle })?;
        let mut shown = to_view(&view, id, registrar)?;
        if let Some(suspension) = &mut shown.suspended {
            let handle = shown.handle.clone();
            let found = scan(view, move |view| Ok(DomainsAtRisk::find(view, &handle)?)).await?;
            (suspension.expired, suspension.expiring) = found.into_views();
        }
        Ok(shown)
    }
}

/// Sets a registrar's EPP password. If staff do that, its open EPP sessions end on every node.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetRegistrarPassword {
    /// The clID of the registrar
    pub handle: String,
    /// The new password.
    #[arg(skip)]
    pub password: Secret,
}

impl Mutation for SetRegistrarPassword {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let password = context.services().hasher.seal_for_registrar(&self.handle, self.password).await?;
        // Staff replace a password that is lost or stolen. A registrar replaces its own as a routine.
        let ends_sessions = context.actor().is_operator();
        let change = registrar::RegistrarPassword { handle: self.handle, password, ends_sessions };
        Ok(Prepared::new(Command::RegistrarPassword(Box::new(change))))
    }
}

/// Suspends a registrar and ends its sessions on all nodes. If it is already suspended, only the note changes.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SuspendRegistrar {
    /// The clID of the registrar
    pub handle: String,
    /// Shown to operators only, at most 255 characters
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub note: String,
}

impl Mutation for SuspendRegistrar {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let suspend = registrar::RegistrarSuspend { handle: self.handle, note: self.note };
        Ok(Prepared::new(Command::RegistrarSuspend(suspend)))
    }
}

/// Ends a registrar's suspension, unless it is a freeze.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResumeRegistrar {
    /// The clID of the registrar
    pub handle: String,
}

impl Mutation for ResumeRegistrar {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let resume = registrar::RegistrarResume { handle: self.handle };
        Ok(Prepared::new(Command::RegistrarResume(resume)))
    }
}

/// Moves all objects of a registrar to another one. Repeat the request while the reply has `more`.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MovePortfolio {
    /// The current registrar, by clID
    pub from: String,
    /// The new registrar, by clID
    #[arg(long, value_name = "CLID")]
    pub to: String,
    /// The reason, kept in the journal and sent to both registrars
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for MovePortfolio {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let step = registrar::RegistrarMoveAll { from: self.from, to: self.to };
        let checked = step.clone();
        scan(context.view().await?, move |view| Ok(checked.check_prices(view)?)).await?;
        Ok(Prepared::with_reason(Command::RegistrarMoveAll(step), self.reason))
    }
}

/// How much was moved since the first request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PortfolioMoved {
    pub domains: u64,
    pub contacts: u64,
    /// Only external hosts. Subordinate hosts move together with their domains.
    pub hosts: u64,
    /// Whether to send the request again. It continues from there, even after a pause.
    pub more: bool,
}

impl MutationReply for PortfolioMoved {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<PortfolioMoved, ApiError> {
        let Reply::RegistrarMoved { domains, contacts, hosts, more } = submitted.reply else {
            return Err(submitted.unexpected());
        };
        Ok(PortfolioMoved { domains, contacts, hosts, more })
    }
}

/// A registrar's postal address.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RegistrarAddress {
    /// One to three lines of its street address. An address is replaced as a whole
    #[arg(long, value_name = "LINE", requires_all = ["city", "country"])]
    pub street: Vec<String>,
    /// The city
    #[arg(long, required = false, requires = "street")]
    pub city: String,
    /// State or province
    #[serde(default)]
    #[arg(long, requires = "street")]
    pub state: Option<String>,
    /// The postal code
    #[serde(default)]
    #[arg(long, value_name = "CODE", requires = "street")]
    pub postal_code: Option<String>,
    /// Country code of two letters (ISO 3166-1)
    #[arg(long, value_name = "CC", required = false, requires = "street")]
    pub country: String,
}

/// When a registrar was suspended, and the operator's note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SuspensionView {
    pub since: DateTime,
    pub note: String,
    /// Whether it is a freeze, which also stops outgoing transfers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub frozen: bool,
    /// When one registrar is shown: the first 1,000 domains that expire within 30 days and are not renewed
    /// automatically.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub expiring: Vec<ExpiringDomain>,
    /// When one registrar is shown: the first 1,000 domains that have expired, and can still be renewed or restored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub expired: Vec<ExpiringDomain>,
}

/// A registrar without its credentials.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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
    /// Networks that it may connect from; empty: any, unless `loopback_only` is set.
    pub allow_from: Vec<String>,
    /// Whether it can log in to EPP only from loopback, because it has neither a certificate nor a network.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loopback_only: bool,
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
    /// Whether the operator refuses the HTTP API to it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub api_refused: bool,
    /// Its own write budget. Absent: the default applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub write_budget: Option<WriteBudgetView>,
}

/// What is no phone number stays as it is, so that the rule reports it.
pub(crate) fn phone(text: Option<String>, country: &str) -> Option<String> {
    text.map(|text| crate::values::phone_number::normalize(&text, country).unwrap_or(text))
}

fn host_name(text: String) -> String {
    registry::types::idn::parse_name(&text).map_or(text, |name| name.to_string())
}

/// An empty text clears the field.
fn edit(text: Option<String>) -> Edit<String> {
    text.map(|text| Some(text).filter(|text| !text.is_empty()))
}

fn to_view(view: &View, id: RegistrarId, registrar: Registrar) -> Result<RegistrarView, ApiError> {
    let loopback_only = registrar.is_loopback_only(view)?;
    let profile = registrar.profile;
    Ok(RegistrarView {
        handle: registrar.handle,
        name: profile.name,
        iana_id: profile.iana_id,
        url: profile.url,
        whois_server: profile.whois_server,
        rdap_url: profile.rdap_url,
        abuse_email: profile.abuse_email,
        abuse_phone: profile.abuse_phone,
        address: profile.address.map(address_view),
        phone: profile.phone,
        fax: profile.fax,
        email: profile.email,
        certificate: registrar.certificates.last().map(|newest| certificate_view(newest).fingerprint),
        certificates: registrar.certificates.iter().map(certificate_view).collect(),
        allow_from: registrar.allow_from.iter().map(ToString::to_string).collect(),
        created: DateTime(registrar.created),
        updated: registrar.updated.map(DateTime),
        suspended: registrar.suspended.map(|s| SuspensionView {
            since: DateTime(s.since),
            note: s.note,
            frozen: s.is_freeze,
            expiring: Vec::new(),
            expired: Vec::new(),
        }),
        sessions_max: registrar.sessions_max,
        maximum_data: registrar.maximum_data,
        attests: registrar.attests,
        status_tolerance: registrar.status_tolerance,
        write_budget: registrar.write_budget.map(WriteBudgetView::from),
        api_refused: api_token::is_refused(view, id)?,
        loopback_only,
    })
}

fn parse_address(s: RegistrarAddress) -> PostalAddress {
    let RegistrarAddress { street, city, state, postal_code, country } = s;
    let [state, postal_code] = [state, postal_code].map(|part| part.filter(|text| !text.trim().is_empty()));
    // ISO 3166-1 codes are upper case
    PostalAddress { street, city, state, postal_code, country: country.to_ascii_uppercase() }
}

pub fn address_view(a: PostalAddress) -> RegistrarAddress {
    let PostalAddress { street, city, state, postal_code, country } = a;
    RegistrarAddress { street, city, state, postal_code, country }
}

fn access_change(update: &UpdateRegistrar) -> Result<AccessChange, ApiError> {
    let replaces = update.certificate.is_some();
    let edits = update.add_certificate.is_some() || update.withdraw_certificate.is_some();
    if replaces && (edits || update.no_certificate) {
        let reason = "certificate replaces all certificates: send it without add_certificate, withdraw_certificate \
                   and no_certificate";
        return Err(ApiError::bad_request("certificate", reason));
    }
    let replacement = update.certificate.as_deref().filter(|text| !text.is_empty());
    Ok(AccessChange {
        add_certificate: replacement
            .or(update.add_certificate.as_deref())
            .map(parse_certificate)
            .transpose()?,
        withdraw_certificate: update.withdraw_certificate.as_deref().map(parse_fingerprint).transpose()?,
        no_certificate: replaces || update.no_certificate,
        allow_from: parse_networks(&update.allow_from)?,
        disallow_from: parse_networks(&update.disallow_from)?,
        allow_from_anywhere: update.allow_from_anywhere,
    })
}

/// Deletes a registrar that has no objects, users or ledger entries.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteRegistrar {
    /// The clID of the registrar
    pub handle: String,
    /// Kept in the journal
    #[arg(long)]
    pub reason: String,
}

impl Mutation for DeleteRegistrar {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let delete = registrar::RegistrarDelete { handle: self.handle };
        Ok(Prepared::with_reason(Command::RegistrarDelete(delete), self.reason))
    }
}
