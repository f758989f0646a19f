//! What the files of an export have no place for, and another registry needs to carry on.

use crate::ApiError;
use base64::{Engine, engine::general_purpose::STANDARD};
use registry::{
    DomainName,
    domain::{self, Domain, DomainStage},
    engine::{
        defect,
        tables::{CASE, DOMAIN, DOMAIN_CASE, EXPIRY_EXEMPT, HOST, PENDING_CREATE, RESTRICTION},
    },
    restriction::NameServerSet,
    tld::{self, Policy},
};
use storage::{Read, View};

/// A sentence for each open case, replaced delegation, registry lock, moved deadline and known defect in these TLDs.
/// None has personal data.
pub(super) fn list(view: &View, tlds: &[DomainName]) -> Result<Vec<String>, ApiError> {
    let is_exported = |name: &DomainName| tlds.iter().any(|tld| name.is_child_of(tld));
    let mut lines = Vec::new();

    for item in view.range(&DOMAIN_CASE, ..) {
        let (number, case) = item?;
        for domain in case.domains.iter().filter(|it| case.closed().is_none() && is_exported(&it.name)) {
            let facts =
                [case.category.as_str(), &*case.reference].into_iter().filter(|fact| !fact.is_empty());
            let facts = Vec::from_iter(facts.chain(domain.measures.iter().map(|measure| measure.as_str())));
            lines.push(format!("{}: open case {number} ({})", domain.name, facts.join(", ")));
        }
    }
    for item in view.range(&RESTRICTION, ..) {
        let (name, restrictions) = item?;
        if let Some(saved) = restrictions.saved.filter(|_| is_exported(&name)) {
            lines.push(format!("{name}: its delegation before the redirect ({})", delegation(view, &saved)?));
        }
    }

    let locks = registry::registry_lock::all(view, None)
        .map(|row| row.map(|(name, _)| (name, "its registry lock and lock contacts")));
    let pending = view
        .keys(&PENDING_CREATE, ..)
        .map(|key| key.map(|(_, name)| (name, "the review of its pending create")));
    let exempt = view.keys(&EXPIRY_EXEMPT, ..).map(|key| key.map(|name| (name, "its exemption from expiry")));
    for item in locks.chain(pending).chain(exempt) {
        let (name, what) = item?;
        lines.extend(is_exported(&name).then(|| format!("{name}: {what}")));
    }

    for application in registry::launch::undecided(view) {
        let application = application?;
        let name = &application.name;
        lines.extend(
            is_exported(name).then(|| format!("{name}: its undecided application {}", application.id())),
        );
    }

    for found in defect::recent(view) {
        if DomainName::parse(&found.object).is_ok_and(|name| is_exported(&name)) {
            lines.push(format!("{}: what a defect has broken ({})", found.object, found.reason));
        }
    }

    for (name, tld) in tld::all(view)?.iter().filter(|(name, _)| tlds.contains(name)) {
        let until = tld.paused_until(registry::view::state_time(view));
        lines.extend(until.map(|until| {
            format!("{name}: its pause until {until}, which keeps expired domains in the zone")
        }));
    }

    // Clients expect the list in the first line, so this can't share the export's own pass. Nor does the index by expiry
    // help: a transfer can extend the time to renew up to a year before the expiry.
    for row in view.range(&DOMAIN, ..) {
        let (name, stored) = row?;
        let is_ordinary = stored.stage == DomainStage::Active
            && stored.safeguards.renewable_until.is_none()
            && !stored.is_due(registry::view::state_time(view));
        if !is_ordinary
            && is_exported(&name)
            && let Some(found) = domain::find_effective(view, &name)?
        {
            let policy = &tld::for_domain(view, &name)?.policy;
            lines.extend(moved_deadline(&found, policy).map(|what| format!("{name}: {what}")));
        }
    }

    for name in crate::tld::inner::not_among(view, tlds)?.keys() {
        lines.push(format!("{name}: this inner TLD and its domains"));
    }

    let mut verifications = 0;
    for key in view.row_keys(&CASE, ..) {
        verifications += u64::from(tlds.contains(&key?.1));
    }
    lines.extend((verifications > 0).then(|| format!("verification cases: {verifications}")));
    Ok(lines)
}

/// A deadline that no format has a place for, if it is later than the policy and the exported dates suggest.
fn moved_deadline(domain: &Domain, policy: &Policy) -> Option<String> {
    let leaves_zone = domain.expiry.plus_days(policy.expired_zone_days);
    let hold_end = match domain.stage {
        DomainStage::Expired { until } if until > leaves_zone => {
            return Some(format!("its time in the zone until {until}, although it has expired"));
        }
        DomainStage::Redemption { until, .. } | DomainStage::PendingRestore { until, .. } => {
            let release = domain.release_time(policy, until);
            return (release > policy.release_time(until))
                .then(|| format!("its release, not before {release}"));
        }
        DomainStage::PendingCreate(_) | DomainStage::PendingDelete { .. } => return None,
        DomainStage::Active | DomainStage::Expired { .. } => domain.hold_end(policy, leaves_zone),
        DomainStage::OnHold { until } => until,
    };
    (hold_end > leaves_zone.plus_days(policy.expired_hold_days))
        .then(|| format!("its time to renew until {hold_end}"))
}

fn delegation(view: &View, saved: &NameServerSet) -> Result<String, ApiError> {
    let mut parts = Vec::new();
    for id in &saved.hosts {
        parts.extend(view.get(&HOST, id)?.map(|host| format!("NS {}", host.name)));
    }
    for host in &saved.attributes {
        parts.push(
            host.addresses
                .iter()
                .fold(format!("NS {}", host.name), |text, address| format!("{text} {address}")),
        );
    }
    parts.extend(saved.ds.iter().map(|ds| format!("DS {ds}")));
    for key in &saved.keys {
        parts.push(format!(
            "DNSKEY {} {} {} {}",
            key.flags,
            key.protocol,
            key.algorithm,
            STANDARD.encode(&key.key)
        ));
    }
    parts.extend(saved.client_hold.then(|| "clientHold".to_owned()));
    Ok(if parts.is_empty() { "no name servers".into() } else { parts.join(", ") })
}
