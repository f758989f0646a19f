//! What a journal row adds to the counts of the alarm.

use super::AlarmKind;
use crate::{
    DomainName, Feature, ObjectId, RegistrarId,
    bulk::{self, BulkKind},
    contact,
    domain::{self, Domain, DomainPrevious, TransferStatus},
    engine::{
        event::Event,
        journal::JournalRow,
        record_with_history::RecordChange,
        tables::{DOMAIN_CONTACT, DOMAIN_HOST},
    },
    host,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Index, Read, StorageError};

/// How many domains of one host or contact are counted.
const LINKS_MAX: usize = 10_000;

pub(super) type Counts = BTreeMap<RegistrarId, BTreeMap<AlarmKind, u32>>;

/// Spares creates, the most frequent rows, all further work.
fn may_count(event: &Event) -> bool {
    match event {
        Event::Domain { change, .. } => !matches!(change, RecordChange::Created),
        Event::Host { change: RecordChange::Updated { .. }, .. }
        | Event::Contact { change: RecordChange::Updated { .. }, .. } => true,
        _ => false,
    }
}

/// The changes of a registrar's row, by the registrar whose domains they concern. No count is 0.
pub(super) fn of_row(db: &impl Read, row: &JournalRow) -> Result<Counts, StorageError> {
    let mut counts = Counts::new();
    let Some(author) = row.by.registrar() else { return Ok(counts) };
    if !row.events.iter().any(may_count) || !Feature::MassChangeAlarm.is_on(db)? {
        return Ok(counts);
    }

    let has_all_kinds = Feature::MassChangeIncidents.is_on(db)?;
    let job = row.bulk.map(|number| bulk::by_number(db, number)).transpose()?.flatten();
    if has_all_kinds && job.is_some_and(|job| job.order.work.kind() == BulkKind::Undo) {
        return Ok(counts);
    }

    let mut found = vec![(author, AlarmKind::Servers, affected_delegations(db, &row.events, has_all_kinds)?)];
    if has_all_kinds {
        for event in &row.events {
            found.extend(other_changes(db, author, event)?);
        }
    }
    for (registrar, kind, count) in found.into_iter().filter(|(.., count)| *count > 0) {
        let sum = counts.entry(registrar).or_default().entry(kind).or_default();
        *sum = sum.saturating_add(u32::try_from(count).unwrap_or(u32::MAX));
    }
    Ok(counts)
}

fn links<I: ObjectId>(db: &impl Read, index: &Index<(I, DomainName)>, id: I) -> Result<usize, StorageError> {
    db.keys(index, id.name_keys()).take(LINKS_MAX).try_fold(0, |count, link| link.map(|_| count + 1))
}

/// A domain's first servers don't count. With `counts_dependents`, it also counts for those that use servers below it.
fn affected_delegations(
    db: &impl Read,
    events: &[Event],
    counts_dependents: bool,
) -> Result<usize, StorageError> {
    let changed: BTreeSet<&DomainName> = events
        .iter()
        .filter_map(|event| if let Event::Delegation { name } = event { Some(name) } else { None })
        .collect();
    let had_other_servers = |was: &DomainPrevious| {
        was.hosts.as_ref().is_some_and(|hosts| !hosts.is_empty())
            || was.attributes.as_ref().is_some_and(|hosts| !hosts.is_empty())
    };

    let mut count = 0_usize;
    for event in events {
        match event {
            Event::Domain {
                name,
                change: RecordChange::Updated { was, .. } | RecordChange::Deleted { was, .. },
            } if changed.contains(name) => {
                let is_removed = domain::by_name(db, name)?.is_none_or(|now| now.delegation().is_none());
                if !is_removed && !had_other_servers(was) {
                    continue;
                }
                count += 1;
                if counts_dependents {
                    count += usize::try_from(host::dependents(db, name)?.domains).unwrap_or(LINKS_MAX);
                }
            }
            Event::Host { name, change: RecordChange::Updated { was, .. } }
                if was.name.is_some() || was.addresses.is_some() =>
            {
                let Some((id, _)) = host::by_name(db, name)? else { continue };
                count += links(db, &DOMAIN_HOST, id)?;
            }
            _ => {}
        }
    }
    Ok(count)
}

/// The kinds other than servers.
fn other_changes(
    db: &impl Read,
    author: RegistrarId,
    event: &Event,
) -> Result<Vec<(RegistrarId, AlarmKind, usize)>, StorageError> {
    Ok(match event {
        Event::Domain { name, change: RecordChange::Updated { was, .. } } => {
            domain::by_name(db, name)?.map(|now| of_domain(author, was, &now)).unwrap_or_default()
        }
        // A contact's authInfo opens the transfer of all its domains.
        Event::Contact { name, change: RecordChange::Updated { was, .. } } if was.authinfo => {
            match contact::by_handle(db, name)?.filter(|(_, now)| now.authinfo.is_some()) {
                Some((id, _)) => vec![(author, AlarmKind::AuthInfo, links(db, &DOMAIN_CONTACT, id)?)],
                None => Vec::new(),
            }
        }
        _ => Vec::new(),
    })
}

fn of_domain(
    author: RegistrarId,
    was: &DomainPrevious,
    now: &Domain,
) -> Vec<(RegistrarId, AlarmKind, usize)> {
    // A transfer counts at its request, while it can be stopped, and against the registrar that loses the domain.
    if let Some((before, transfer)) = was.transfer.zip(now.transfer) {
        let is_request =
            before.is_none_or(|it| it.status != TransferStatus::Pending) && transfer.gaining == author;
        return vec![(transfer.losing, AlarmKind::TransfersAway, usize::from(is_request))];
    }

    let changes = [
        (AlarmKind::Dnssec, was.ds.is_some()),
        (AlarmKind::AuthInfo, was.authinfo && now.authinfo.is_some()),
        (AlarmKind::Registrants, was.registrant.is_some()),
    ];
    changes.map(|(kind, is_changed)| (author, kind, usize::from(is_changed))).into()
}
