//! A domain as a registrar sees it.

use super::delegation::{Dnssec, DsRecord, KeyRecord};
use crate::{
    call::Call,
    route::{Answer, Empty, Success},
    values::{Cost, Time},
};
use registry::{
    contact::ContactRole,
    domain::info::{self, HostsFilter, Visibility},
    reports::Counter,
    types::{idn::to_unicode, roid},
    view::state_time,
};
use schemars::JsonSchema;
use serde::Serialize;
use std::{collections::BTreeMap, net::IpAddr, sync::Arc};
use storage::View;

/// A domain. Other registrars see its contacts, `created_by` and `updated_by` only with its authInfo.
#[derive(Serialize, JsonSchema)]
pub(super) struct Domain {
    /// With A-labels.
    name: String,
    /// With U-labels.
    unicode_name: String,
    roid: String,
    /// The statuses of RFC 5731.
    statuses: Vec<&'static str>,
    /// The statuses of RFC 3915.
    grace_periods: Vec<GracePeriod>,
    /// The ID of a contact.
    registrant: Option<String>,
    contacts: DomainContacts,
    name_servers: Vec<String>,
    /// The addresses of name servers, in a TLD without host objects.
    glue: BTreeMap<String, Vec<IpAddr>>,
    /// The host objects below the domain.
    subordinate_hosts: Vec<String>,
    dnssec: Dnssec,
    idn_table: Option<String>,
    /// The clID of the sponsor.
    registrar: String,
    created_by: Option<String>,
    created_at: Time,
    updated_by: Option<String>,
    updated_at: Option<Time>,
    transferred_at: Option<Time>,
    expires_at: Time,
    /// Set if a create did not store its `auth_info`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    #[serde(flatten)]
    cost: Cost,
}

/// The IDs of a domain's contacts, by role.
#[derive(Serialize, JsonSchema)]
struct DomainContacts {
    admin: Vec<String>,
    billing: Vec<String>,
    tech: Vec<String>,
}

/// A status of RFC 3915.
#[derive(Serialize, JsonSchema)]
struct GracePeriod {
    /// Such as `addPeriod` or `redemptionPeriod`.
    status: &'static str,
    /// Other registrars see it only for a deleted domain.
    ends_at: Option<Time>,
}

pub(super) async fn get(call: Arc<Call>, _: Empty) -> Answer<Domain> {
    call.count(Counter::DomainInfo);
    let mut view = call.view().await?;
    if epp::domain::contact_copies::are_pending(&view, &call.object) {
        drop(view);
        let backend = &call.services().backend;
        epp::domain::contact_copies::wait(|freshness| backend.view(freshness), &call.object).await;
        view = call.view().await?;
    }
    render(&call, &view, &call.object, HostsFilter::All)
}

pub(super) fn render(call: &Call, view: &View, name: &str, hosts: HostsFilter) -> Answer<Domain> {
    let (name, domain, mut visibility) = info::find(view, &call.actor, name)?;
    let shows_deadlines = visibility == Visibility::Full || domain.stage.is_deleted();
    if call.route.takes_auth_info && call.is_authorized(view)? {
        visibility = Visibility::Full;
    }
    let found = info::info(view, call.cache(), name, domain, visibility, hosts)?;
    let domain = &found.domain;

    let contacts = |role: ContactRole| -> Vec<String> {
        found.contacts.iter().filter(|link| link.0 == role).map(|link| link.1.clone()).collect()
    };
    let graces = domain.rgp_statuses(state_time(view)).into_iter();
    let servers = found.hosts.iter().chain(domain.attributes.iter().map(|host| &host.name));
    let glued = domain.attributes.iter().filter(|host| !host.addresses.is_empty());

    let body = Domain {
        name: found.name.to_string(),
        unicode_name: to_unicode(&found.name).unwrap_or_else(|| found.name.to_string()),
        roid: roid::valid_form(&found.roid).to_string(),
        statuses: found.statuses,
        grace_periods: graces
            .map(|it| GracePeriod { status: it.name, ends_at: shows_deadlines.then_some(Time(it.until)) })
            .collect(),
        registrant: found.registrant,
        contacts: DomainContacts {
            admin: contacts(ContactRole::Admin),
            billing: contacts(ContactRole::Billing),
            tech: contacts(ContactRole::Tech),
        },
        name_servers: servers.map(ToString::to_string).collect(),
        glue: glued.map(|host| (host.name.to_string(), host.addresses.clone())).collect(),
        subordinate_hosts: found.subordinates.iter().map(ToString::to_string).collect(),
        dnssec: Dnssec {
            ds: domain.ds.iter().map(DsRecord::new).collect(),
            keys: domain.keys.iter().map(KeyRecord::new).collect(),
        },
        idn_table: epp::ext::idn::table_of(view, &found.name)?.map(|choice| choice.table),
        registrar: found.sponsor,
        created_by: found.creator,
        created_at: Time(domain.created),
        updated_by: found.updater,
        updated_at: domain.updated.map(Time),
        transferred_at: domain.transferred.map(Time),
        expires_at: Time(domain.expiry),
        warning: None,
        cost: Cost::default(),
    };
    let mut success = Success::object(body, domain.row, domain.sponsor)?;
    success.body.cost = call.cost();
    Ok(success)
}
