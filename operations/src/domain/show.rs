//! Shows a domain to staff.

use super::{ContactLink, DsRecord, LifecycleView, NameStateView, lifecycle_view::lifecycle_view};
use crate::{
    ApiError, Context, Query,
    tld::ReservationKind,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Actor, DomainName, Refusal,
    domain::{HostAttribute, info, name_state},
    idn,
    restriction::{self, CauseKind, StaffMeasure},
    tld,
    types::{dnssec, epp_status::Status},
    view::ViewCache,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Shows a domain with its statuses and its next deadline.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowDomain {
    /// The domain
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
}

impl Query for ShowDomain {
    async fn run(self, context: &Context) -> Result<DomainView, ApiError> {
        let view = context.view().await?;
        let mut found = domain_view(&view, context.actor(), &self.name);
        if let Err(error) = &mut found
            && error.reason == ApiError::NOT_FOUND
            && let Some(state) = NameStateView::of_purged(&view, &self.name)?
        {
            error.message = format!("{}, but it is {}", error.message, state.describe_dns());
        }
        found
    }
}

/// A domain with everything except the authInfo, which nobody can see.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainView {
    pub name: String,
    /// The name with U-labels, if it has any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unicode_name: Option<String>,
    /// The tag and the version of its IDN table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idn_table: Option<String>,
    /// Its registered variants.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub variants: Vec<String>,
    pub roid: String,
    pub statuses: Vec<String>,
    /// Why it has its server statuses. A status can have several causes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<StatusCause>,
    /// Whether the label is reserved or blocked for new registrations.
    pub mark: Option<ReservationKind>,
    pub sponsor: String,
    pub created: DateTime,
    pub creator: Option<String>,
    pub updated: Option<DateTime>,
    pub updater: Option<String>,
    pub expiry: DateTime,
    pub registrant: Option<String>,
    pub contacts: Vec<ContactLink>,
    pub name_servers: Vec<String>,
    /// Its subordinate hosts.
    pub subordinate_hosts: Vec<String>,
    /// How many other domains use name servers below it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dependents: Option<u64>,
    /// Whether there may be more, because not all of over 10,000 links were read.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub dependents_partial: bool,
    pub ds: Vec<DsRecord>,
    pub authinfo_set: bool,
    /// Whether the authInfo is set, but is too old, or has ended with the registrant's e-mail address or the registrar's credentials.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub authinfo_expired: bool,
    pub life: LifecycleView,
    pub state: NameStateView,
}

/// One cause of a server status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StatusCause {
    pub status: Open<Status>,
    /// `staff`, `verification`, `expiry`, `transfer_policy`, `case` or `registry_lock`.
    pub cause: Open<CauseKind>,
    /// The number of the case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub case: Option<u64>,
    /// How staff set it: `lock`, `hold` or `update`. Absent if it was imported, or set before feature level 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measure: Option<Open<StaffMeasure>>,
}

/// A domain in its present state.
pub(crate) fn domain_view(view: &View, by: &Actor, name: &str) -> Result<DomainView, ApiError> {
    let (name, domain, visibility) = info::find(view, by, name)?;
    let info = info::info(view, &ViewCache::default(), name, domain, visibility, info::HostsFilter::All)?;
    let tld::NameLocation::Registrable { tld, .. } = tld::locate(view, &info.name)? else {
        return Err(Refusal::NotServed { name: info.name.to_string() }.into());
    };

    let label_entry = tld::label_entry(view, &tld, &info.name)?;
    let state = name_state(view, &info.name)?;
    let lifecycle = lifecycle_view(view, by, &info.name, &info.domain, &tld.policy, &state)?;
    let causes =
        restriction::causes(view, &info.name, &info.domain, &tld.policy, registry::view::state_time(view))?;
    let causes = causes.into_iter().map(|(status, cause)| StatusCause {
        status: status.into(),
        cause: cause.kind().into(),
        case: if let restriction::Cause::Case(number) = cause { Some(number) } else { None },
        measure: if let restriction::Cause::Measure(it) = cause { Some(it.into()) } else { None },
    });

    let dependents = registry::host::dependents(view, &info.name)?;
    let domain = info.domain;
    let has_valid_authinfo =
        domain.unrevoked_authinfo(view)?.is_some_and(|set| set.is_valid_at(registry::view::state_time(view)));
    let names = |names: Vec<DomainName>| -> Vec<String> { names.iter().map(ToString::to_string).collect() };
    let attribute = |host: &HostAttribute| {
        let addresses = host.addresses.iter().map(ToString::to_string);
        [host.name.to_string()].into_iter().chain(addresses).collect::<Vec<_>>().join(",")
    };

    Ok(DomainView {
        name: info.name.to_string(),
        unicode_name: registry::types::idn::to_unicode(&info.name),
        idn_table: idn::table_of(view, &tld, info.name.label())?
            .map(|it| format!("{}, version {}", it.tag(), it.version())),
        variants: names(idn::registered_variants(view, &tld, &info.name)?),
        roid: info.roid,
        statuses: info.statuses.into_iter().map(str::to_owned).collect(),
        causes: causes.collect(),
        mark: label_entry.and_then(|label_entry| label_entry.kind).map(Into::into),
        sponsor: info.sponsor,
        created: DateTime(domain.created),
        creator: info.creator,
        updated: domain.updated.map(DateTime),
        updater: info.updater,
        expiry: DateTime(domain.expiry),
        registrant: info.registrant,
        contacts: info
            .contacts
            .into_iter()
            .map(|(role, handle)| ContactLink { role: role.into(), handle })
            .collect(),
        name_servers: [names(info.hosts), domain.attributes.iter().map(attribute).collect()].concat(),
        subordinate_hosts: names(info.subordinates),
        dependents: (dependents.domains > 0).then_some(dependents.domains),
        dependents_partial: dependents.is_partial,
        ds: domain.ds.iter().map(ds_view).collect(),
        authinfo_set: domain.authinfo.is_some(),
        authinfo_expired: domain.authinfo.is_some() && !has_valid_authinfo,
        life: lifecycle,
        state: NameStateView::from(&state),
    })
}

fn ds_view(ds: &dnssec::Ds) -> DsRecord {
    DsRecord {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: ds.digest_hex(),
        owner: None,
    }
}
