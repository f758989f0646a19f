//! A dry run of an import. It applies the same rules, but assumes that referenced objects exist, because an earlier part
//! may import them.

use super::{Arrival, Counts, Import, past::Resolver};
use crate::{
    Actor, DomainName, Refusal, Stop, Timestamp,
    apply::{Attempt, attempt},
    domain::NameServers,
    journal::Pen,
    name::{LabelForm, label_form},
    tld::{self, AtExpiry, Place},
};
use storage::{Read, View};

/// What was found, by the place of the arrival.
#[derive(Debug, Default)]
pub struct Rehearsed {
    pub refused: Vec<(usize, Refusal)>,
    /// What differs from the zone's policy, and comes all the same.
    pub remarks: Vec<(usize, &'static str)>,
}

/// # Errors
/// A storage fault.
pub fn rehearse(
    view: &View,
    zones: Vec<DomainName>,
    arrivals: &[Arrival],
    at: Timestamp,
) -> Result<Rehearsed, Stop> {
    let import = Import {
        zones,
        source: [0; 32],
        begun: at,
        ended: None,
        first_id: view.header().next_id,
        parts: 0,
        counts: Counts::default(),
    };
    let mut tx = view.draft();
    let pen = Pen::dry(tx.header().index + 1, at);
    let rule = |act: &mut crate::rule::Act<'_>| {
        let (mut found, mut resolver) = (Rehearsed::default(), Resolver::believing(&import));
        for (n, arrival) in arrivals.iter().enumerate() {
            match arrival.enter(act, &mut resolver) {
                Ok(()) => found.remarks.extend(remarks(act, arrival, at)?.into_iter().map(|what| (n, what))),
                Err(Stop::Refused(why)) => found.refused.push((n, why)),
                Err(stop) => return Err(stop),
            }
        }
        Ok(found)
    };
    match attempt(&mut tx, &Actor::System, at, &pen, None, rule)? {
        Attempt::Done(found, _) => Ok(found),
        Attempt::Refused(why) => Err(why.into()),
        Attempt::Superseded | Attempt::Due(_) | Attempt::Panicked => Err(Stop::Superseded),
    }
}

fn remarks(db: &impl Read, arrival: &Arrival, at: Timestamp) -> Result<Vec<&'static str>, Stop> {
    let mut found = Vec::new();
    match arrival {
        Arrival::Host(host) if !host.addresses.is_empty() => {
            let is_outside = DomainName::parse(&host.name).map_or(Ok(false), |name| {
                tld::place(db, &name).map(|place| place.domain_above_hosts().is_none())
            })?;
            if is_outside {
                found.push("lies outside of the zones served here: its addresses are left out, since nobody needs them");
            }
        }
        Arrival::Domain(domain) => {
            let Ok(name) = DomainName::parse(&domain.name) else { return Ok(found) };
            let Place::Registrable { tld, .. } = tld::place(db, &name)? else { return Ok(found) };
            let policy = &tld.policy;
            let wanted = policy.contacts_of(db, u64::MAX)?;
            let lacks = |roles: &std::collections::BTreeSet<_>| {
                domain.registrant.is_none()
                    || !roles.iter().all(|role| domain.contacts.iter().any(|(is, _)| is == role))
            };
            let is_deleted = domain.is_deleted || domain.rgp.iter().any(super::RgpArrival::is_stage);
            let is_expired = domain.expiry <= at && !is_deleted;
            let is_pending = domain.past.transfer.as_ref().is_some_and(super::PastTransfer::is_pending);
            let has_servers = |servers: &NameServers| match servers {
                NameServers::Objects(hosts) => !hosts.is_empty(),
                NameServers::Attributes(hosts) => !hosts.is_empty(),
            };
            for (holds, what) in [
                (
                    wanted.is_some_and(lacks),
                    "has fewer contacts than the zone wants: its next update must add them",
                ),
                (
                    domain.expiry > at.plus_years(policy.max_years),
                    "expires later than the zone allows: the date stays",
                ),
                (
                    is_expired && policy.at_expiry == AtExpiry::Renew,
                    "has expired: the zone renews it at once, and charges its registrar if there are prices",
                ),
                (
                    is_expired && policy.at_expiry == AtExpiry::Hold,
                    "has expired: it is held and then deleted, as the zone's policy says",
                ),
                (is_pending, "has a pending transfer: it ends as the zone's policy says, free of charge"),
                (
                    label_form(name.label()) == LabelForm::ALabel,
                    "is an internationalized name: it stays, but nobody can register another one yet",
                ),
                (
                    domain.secdns.ds.iter().any(crate::dnssec::Ds::is_outdated),
                    "has DS records of an outdated kind: they stay until its registrar changes them",
                ),
                (!has_servers(&domain.name_servers) && !is_deleted, "has no name servers"),
            ] {
                found.extend(holds.then_some(what));
            }
        }
        _ => {}
    }
    Ok(found)
}
