//! Changes a domain.

use super::{
    delegation::{DsRecord, KeyRecord, NameServer, name_servers, with_glue},
    show::{Domain, render},
};
use crate::{
    call::Call,
    merge_patch::{Difference, Patch, status_difference},
    problem::Problem,
    route::Answer,
    values::{Name, Word},
};
use registry::{
    Command, CommandField, Refusal,
    contact::ContactRole,
    domain::{
        DomainAddRem, DomainUpdate, SecDns, SecDnsUpdate,
        info::{self, DomainInfo, HostsFilter, Visibility},
    },
    host,
    reports::Counter,
    types::epp_status::Status,
};
use schemars::JsonSchema;
use serde::Deserialize;
use std::{collections::BTreeMap, net::IpAddr, sync::Arc};
use storage::View;

const SETTABLE: [Status; 5] = [
    Status::ClientDeleteProhibited,
    Status::ClientHold,
    Status::ClientRenewProhibited,
    Status::ClientTransferProhibited,
    Status::ClientUpdateProhibited,
];

/// A merge patch (RFC 7396): a member replaces the value, and `null` removes it.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct DomainPatch {
    /// External hosts that don't exist yet are created.
    name_servers: Patch<Vec<Name>>,
    /// The addresses of the name servers below the domain. In a TLD with host objects, missing hosts are created.
    #[schemars(with = "Option<BTreeMap<String, Option<Vec<IpAddr>>>>")]
    glue: Patch<BTreeMap<Name, Option<Vec<IpAddr>>>>,
    registrant: Patch<Word>,
    #[serde(deserialize_with = "crate::merge_patch::object")]
    contacts: Patch<ContactRoles>,
    /// Replaces the client statuses. The others stay as they are.
    statuses: Patch<Vec<String>>,
    #[serde(deserialize_with = "crate::merge_patch::object")]
    dnssec: Patch<DnssecPatch>,
    /// The code that allows a transfer. It is never returned.
    auth_info: Patch<String>,
}

/// The IDs of your contacts, by role.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ContactRoles {
    admin: Patch<Vec<Word>>,
    billing: Patch<Vec<Word>>,
    tech: Patch<Vec<Word>>,
}

/// The new DNSSEC records, in the form that the TLD takes.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct DnssecPatch {
    ds: Patch<Vec<DsRecord>>,
    keys: Patch<Vec<KeyRecord>>,
}

pub(super) async fn update(call: Arc<Call>, patch: DomainPatch) -> Answer<Domain> {
    call.count(Counter::DomainUpdate);
    let done = call.update(|view| patch.command(&call, view)).await.map_err(explain_existing_host)?;
    render(&call, &done.view, &call.object, HostsFilter::All)
}

/// The only objects that a patch creates are hosts.
fn explain_existing_host(problem: Problem) -> Problem {
    if problem.code != "exists" {
        return problem;
    }
    let detail = format!("{}, with other addresses; change them with a PATCH of the host", problem.detail);
    Problem { detail, ..problem }.at("glue")
}

/// The contacts after a patch. One that stays keeps its spelling, since IDs are compared without case.
pub(super) fn contact_links(
    patch: &Patch<ContactRoles>,
    old: &[(ContactRole, String)],
) -> Vec<(ContactRole, String)> {
    let spelled = |id: Word| {
        old.iter().find(|link| link.1.eq_ignore_ascii_case(&id.0)).map_or(id.0, |link| link.1.clone())
    };
    let mut links = old.to_vec();
    for (role, ids) in [
        (ContactRole::Admin, patch.member(|roles| &roles.admin)),
        (ContactRole::Billing, patch.member(|roles| &roles.billing)),
        (ContactRole::Tech, patch.member(|roles| &roles.tech)),
    ] {
        let Some(ids) = ids else { continue };
        links.retain(|link| link.0 != role);
        links.extend(ids.into_iter().map(|id| (role, spelled(id))));
    }
    links
}

/// Whether a name server of the domain is a host that has these addresses already.
fn is_unchanged_host(
    view: &View,
    domain: &DomainInfo,
    name: &Name,
    addresses: &[IpAddr],
) -> Result<bool, Problem> {
    let Some(name) = domain.hosts.iter().find(|host| host.as_str() == name.0) else { return Ok(false) };
    Ok(host::by_name(view, name)?.is_some_and(|(_, host)| host.has_addresses(addresses)))
}

impl DomainPatch {
    fn command(&self, call: &Call, view: &View) -> Result<Option<Command>, Problem> {
        let (name, domain, visibility) = info::find(view, &call.actor, &call.object)?;
        // Otherwise a patch without effect would confirm a guess of the registrant.
        if visibility != Visibility::Full {
            return Err(Refusal::NotSponsor { about: CommandField::Object, object: name.to_string() }.into());
        }
        let old = info::info(view, call.cache(), name, domain, visibility, HostsFilter::Delegated)?;

        let servers = self.server_difference(view, &old)?;
        let contacts = Difference::new(&old.contacts, Some(contact_links(&self.contacts, &old.contacts)));
        let statuses = status_difference(&self.statuses, old.domain.statuses, &old.statuses, &SETTABLE)?;
        let registrant = self.registrant.replacement().map(|id| id.0);

        let changes = DomainUpdate {
            add: DomainAddRem {
                hosts: name_servers(call, view, &call.object, servers.add)?,
                contacts: contacts.add,
                statuses: statuses.add,
            },
            rem: DomainAddRem {
                hosts: name_servers(call, view, &call.object, servers.rem)?,
                contacts: contacts.rem,
                statuses: statuses.rem,
            },
            registrant: registrant
                .filter(|id| !id.eq_ignore_ascii_case(old.registrant.as_deref().unwrap_or_default())),
            authinfo: self.auth_info.replacement().map(|secret| call.hash_auth_info(&secret)).transpose()?,
            secdns: self.dnssec_update(&old)?,
            ..DomainUpdate::default()
        };
        if changes == DomainUpdate::default() {
            return Ok(None);
        }
        Ok(Some(Command::DomainUpdate(Box::new(DomainUpdate { name: call.object.clone(), ..changes }))))
    }

    fn server_difference(&self, view: &View, domain: &DomainInfo) -> Result<Difference<NameServer>, Problem> {
        let objects = domain.hosts.iter().map(|name| (name.to_string(), Vec::new()));
        let attributes =
            domain.domain.attributes.iter().map(|host| (host.name.to_string(), host.addresses.clone()));
        let old: Vec<NameServer> = objects.chain(attributes).collect();

        let mut glue: BTreeMap<Name, Vec<IpAddr>> =
            old.iter().cloned().map(|(name, addresses)| (Name(name), addresses)).collect();
        let names = self.name_servers.replacement().unwrap_or_else(|| glue.keys().cloned().collect());
        glue.retain(|name, _| names.contains(name) && self.glue != Patch::Null);
        for (name, addresses) in self.glue.replacement().unwrap_or_default() {
            match addresses {
                Some(addresses) if is_unchanged_host(view, domain, &name, &addresses)? => None,
                Some(addresses) => glue.insert(name, addresses),
                None => glue.remove(&name),
            };
        }
        Ok(Difference::new(&old, Some(with_glue(&names, &glue)?)))
    }

    fn dnssec_update(&self, old: &DomainInfo) -> Result<Option<SecDnsUpdate>, Problem> {
        let ds = self.dnssec.member(|patch| &patch.ds).as_deref().map(DsRecord::parse_all).transpose()?;
        let keys =
            self.dnssec.member(|patch| &patch.keys).as_deref().map(KeyRecord::parse_all).transpose()?;
        if ds.as_ref().is_some_and(Vec::is_empty) && keys.as_ref().is_none_or(Vec::is_empty) {
            return Ok((!old.domain.ds.is_empty())
                .then(|| SecDnsUpdate { rem_all: true, ..SecDnsUpdate::default() }));
        }

        // Beside keys, an empty list of DS records asks for nothing: the registry computes them.
        let ds = Difference::new(&old.domain.ds, ds.filter(|records| !records.is_empty()));
        let keys = Difference::new(&old.domain.keys, keys);
        let update = SecDnsUpdate {
            add: SecDns { ds: ds.add, keys: keys.add, ..SecDns::default() },
            rem: SecDns { ds: ds.rem, keys: keys.rem, ..SecDns::default() },
            ..SecDnsUpdate::default()
        };
        Ok((update != SecDnsUpdate::default()).then_some(update))
    }
}
