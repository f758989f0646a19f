//! A TLD inside another one, such as `co.example`, has its own policy, lists and pause. Staff think of both as one, so
//! each action on a TLD names the inner ones that it leaves out.

use crate::dry_run::Caveat;
use registry::{
    Command, DomainName, duties,
    tld::{self, ReservationType, Tld},
    view::state_time,
    zone::{self, ZoneDecision},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    slice,
};
use storage::{StorageError, View};

/// The inner TLDs that a command leaves out, except those in which it would change nothing.
pub(crate) fn left_out(view: &View, command: &Command) -> Result<Option<Caveat>, StorageError> {
    let mut tlds = BTreeSet::new();
    for (name, tld) in not_among(view, &targets(command))? {
        if would_change(view, command, &name, &tld)? {
            tlds.insert(name);
        }
    }
    Ok((!tlds.is_empty()).then_some(Caveat::InnerTldsLeftOut { tlds }))
}

/// [`left_out`] as the warnings of a reply.
pub(crate) fn warnings(view: &View, command: &Command) -> Result<Vec<String>, StorageError> {
    Ok(left_out(view, command)?.iter().map(ToString::to_string).collect())
}

/// The TLDs that are inside one of `tlds`, but not among them.
pub(crate) fn not_among(view: &View, tlds: &[DomainName]) -> Result<BTreeMap<DomainName, Tld>, StorageError> {
    let mut found = BTreeMap::new();
    for outer in tlds {
        found.extend(tld::inner(view, outer)?.into_iter().filter(|(name, _)| !tlds.contains(name)));
    }
    Ok(found)
}

/// The TLDs on which a command acts as a whole. A delete is not here, because an inner TLD prevents it.
fn targets(command: &Command) -> Vec<DomainName> {
    // The rule refuses an invalid name.
    let parse = |name: &str| Vec::from_iter(DomainName::parse(name).ok());
    match command {
        Command::TldPause(it) => parse(&it.name).into_iter().chain(it.inner.iter().cloned()).collect(),
        Command::PolicySet(it) => parse(&it.tld),
        Command::PolicyApply(it) => parse(it.policy.parts().0),
        Command::ReserveLabel(it) => parse(&it.tld),
        Command::UnreserveLabel(it) => parse(&it.tld),
        Command::LabelBatch(it) => parse(&it.tld),
        Command::SetPremiumClass(it) => parse(&it.tld),
        Command::TokenCreate(it) => parse(&it.tld),
        Command::ZoneDecide(it) => parse(&it.zone),
        Command::ProviderSet(it) => it.zones.clone().unwrap_or_default(),
        Command::MaintenanceSet(it) => it.plan.tlds.iter().cloned().collect(),
        Command::BulkStart(it) => Vec::from_iter(it.work.portfolio().and_then(|domains| domains.tld.clone())),
        Command::ExportBegin(it) => it.tlds.iter().flat_map(|name| parse(name)).collect(),
        Command::ImportBegin(it) => it.tlds.iter().flat_map(|name| parse(name)).collect(),
        Command::DestinationSet(it) => vec![it.tld.clone()],
        Command::DestinationRemove(it) => vec![it.tld.clone()],
        _ => Vec::new(),
    }
}

/// Whether the same command could change the inner TLD `name`.
fn would_change(view: &View, command: &Command, name: &DomainName, tld: &Tld) -> Result<bool, StorageError> {
    let reservations = |labels: &[String]| -> Result<Vec<Option<ReservationType>>, StorageError> {
        let mut kinds = Vec::new();
        for domain in labels.iter().filter_map(|label| DomainName::parse(&format!("{label}.{name}")).ok()) {
            kinds.push(tld::label_entry(view, tld, &domain)?.and_then(|entry| entry.kind));
        }
        Ok(kinds)
    };
    let has_own_destination = |channel: duties::Channel| {
        duties::destination_owner(view, name, channel).map(|owner| owner.as_ref() == Some(name))
    };

    Ok(match command {
        Command::TldPause(it) => tld.defer(state_time(view)) < it.until,
        Command::ReserveLabel(it) => reservations(slice::from_ref(&it.label))?.contains(&None),
        Command::UnreserveLabel(it) => reservations(slice::from_ref(&it.label))?.contains(&Some(it.kind)),
        Command::LabelBatch(it) if it.note.is_some() => reservations(&it.labels)?.contains(&None),
        Command::LabelBatch(it) => reservations(&it.labels)?.contains(&Some(it.kind)),
        Command::ZoneDecide(it) => match (it.decision, zone::by_name(view, name)?) {
            (ZoneDecision::Freeze, Some(zone)) => !zone.frozen,
            (ZoneDecision::Unfreeze, Some(zone)) => zone.frozen,
            (ZoneDecision::Approve | ZoneDecision::Release(_), Some(zone)) => {
                it.decision.released(&zone).count() > 0
            }
            _ => false,
        },
        // Escrow is inherited, and the other duties are per contract.
        Command::DestinationSet(it) => has_own_destination(it.channel)?,
        Command::DestinationRemove(it) => has_own_destination(it.channel)?,
        _ => true,
    })
}
