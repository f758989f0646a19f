//! Registers a domain.

use super::{
    delegation::{Dnssec, DsRecord, KeyRecord, name_servers, with_glue},
    show::{Domain, render},
    update::{ContactRoles, contact_links},
};
use crate::{
    auth_info::weak_warning,
    call::Call,
    merge_patch::Patch,
    problem::Problem,
    route::Answer,
    values::{Amount, Name, Time, Word, period, terms},
};
use registry::{
    Command, Reply,
    domain::{CreateOptions, DomainCreate, SecDns, info::HostsFilter},
    idn::IdnChoice,
    launch::{self, LaunchCreate, SignedMark},
    reports::Counter,
};
use schemars::JsonSchema;
use serde::Deserialize;
use std::{collections::BTreeMap, net::IpAddr, sync::Arc};
use storage::View;

/// A domain to register.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewDomain {
    /// With A-labels or U-labels.
    name: Name,
    /// The default is the TLD's shortest period.
    years: Option<u16>,
    /// External hosts that don't exist yet are created.
    #[serde(default)]
    name_servers: Vec<Name>,
    /// The addresses of the name servers below the domain. In a TLD with host objects, these hosts are created.
    #[serde(default)]
    #[schemars(with = "BTreeMap<String, Vec<IpAddr>>")]
    glue: BTreeMap<Name, Vec<IpAddr>>,
    /// The ID of one of your contacts.
    registrant: Option<Word>,
    #[serde(default, deserialize_with = "crate::merge_patch::object")]
    contacts: Patch<ContactRoles>,
    #[serde(default, deserialize_with = "crate::merge_patch::object")]
    dnssec: Patch<Dnssec>,
    /// The code that allows a transfer. It is never returned.
    auth_info: Option<String>,
    /// The default is the first IDN table that allows the name.
    idn_table: Option<Word>,
    /// The most that you will pay. A premium name needs it.
    max_price: Option<Amount>,
    /// A token of RFC 8495.
    allocation_token: Option<Word>,
    /// Needed if a check returns a `claim_key`.
    claims_notice: Option<ClaimsNotice>,
    /// In a sunrise without applications: the SMD file (RFC 7848), or its Base64 part.
    signed_mark: Option<String>,
}

/// The trademark claims notice that the registrant has accepted (RFC 8334).
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ClaimsNotice {
    id: Word,
    not_after: Time,
    accepted_at: Time,
}

pub(super) async fn create(call: Arc<Call>, new: NewDomain) -> Answer<Domain> {
    let name = &new.name.0;
    call.set_object(name);
    call.count(Counter::DomainCreate);
    let mark = match &new.signed_mark {
        Some(encoded) => Some(verify_mark(&call, encoded).await),
        None => None,
    };
    // A replay is recognized before the mark is refused: the trusted authority may have changed since.
    let done = call.create(|view| new.command(&call, view, mark.clone().transpose()?)).await?;

    // Without glue, a new domain has no subordinate hosts to look for.
    let hosts =
        if done.is_replay || !new.glue.is_empty() { HostsFilter::All } else { HostsFilter::Delegated };
    let mut success = render(&call, &done.view, name, hosts)?.located_at(&format!("/domains/{name}"));
    if let Reply::DomainCreated { weak_authinfo, .. } | Reply::DomainCreatePending { weak_authinfo, .. } =
        done.reply
    {
        success.body.warning = weak_authinfo.map(weak_warning);
    }
    Ok(success)
}

async fn verify_mark(call: &Call, encoded: &str) -> Result<SignedMark, Problem> {
    let verified = epp::verify_mark(call.epp(), call.view().await?, encoded.to_owned()).await;
    verified.map_err(|error| {
        Problem::new(error.code.number(), error.refusal.unwrap_or("mark_invalid"), error.reason)
            .at("signed_mark")
    })
}

impl NewDomain {
    fn command(&self, call: &Call, view: &View, mark: Option<SignedMark>) -> Result<Command, Problem> {
        let secdns = match &self.dnssec {
            Patch::Value(Dnssec { ds, keys }) => SecDns {
                ds: DsRecord::parse_all(ds)?,
                keys: KeyRecord::parse_all(keys)?,
                ..SecDns::default()
            },
            _ => SecDns::default(),
        };
        let notice = self.claims_notice.as_ref().map(|notice| launch::ClaimsNotice {
            id: notice.id.0.clone(),
            validator: None,
            not_after: notice.not_after.0,
            accepted: notice.accepted_at.0,
        });
        let launch = LaunchCreate { mark, notice, ..LaunchCreate::default() };

        let create = DomainCreate {
            name: self.name.0.clone(),
            period: period(self.years),
            name_servers: name_servers(call, view, &self.name.0, with_glue(&self.name_servers, &self.glue)?)?,
            registrant: self.registrant.as_ref().map(|id| id.0.clone()),
            contacts: contact_links(&self.contacts, &[]),
            authinfo: call.hash_auth_info(self.auth_info.as_deref().unwrap_or_default())?,
            secdns,
            sponsor: None,
            options: CreateOptions {
                idn: self.idn_table.as_ref().map(|table| IdnChoice { table: table.0.clone(), u_name: None }),
                launch: (launch != LaunchCreate::default()).then(|| Box::new(launch)),
                ..CreateOptions::default()
            },
        };
        Ok(Command::DomainCreate(Box::new(create))
            .with_terms(terms(self.max_price.as_ref(), self.allocation_token.as_ref())?))
    }
}
