//! The alarm for a registrar that redirects or removes unusually many delegations, as after a stolen password.
//!
//! It counts the rows as the journal gets them, so it sees every way in. It refuses nothing. The size of the zone plays
//! no part, because a hundred redirected names are an incident in any zone.

use crate::{
    DAY_MS, DomainName, Feature, HOUR_MS, MINUTE_MS, ObjectId, RegistrarId, Timestamp,
    contact::ValueHash,
    domain::{self, DomainPrevious},
    engine::{
        event::{Event, StaffAlert},
        journal::JournalRow,
        record_with_history::RecordChange,
        tables::{DELEGATION_CHANGES, DOMAIN_HOST},
    },
    host,
    mail::{Mail, MailNotice, MailNoticeKind, MailRecipient},
    registrar,
};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError, Tx};

/// Fewer changes in an hour never raise the alarm.
pub const FLOOR: u32 = 50;
/// How many times its usual hour a registrar must reach.
const FACTOR: u32 = 3;
/// For how many days a registrar's busiest hours are kept.
const USUAL_DAYS: i64 = 30;
/// So many of the busiest of those days don't count as usual: they may have been incidents.
const UNUSUAL_DAYS: usize = 2;
/// The hour slides in steps of this length.
const SLOT_MS: i64 = 5 * MINUTE_MS;
/// How long an alarm is shown after its last change: over a weekend.
const SHOWN_MS: i64 = 3 * DAY_MS;
/// How many alarms of one registrar are kept.
const ALARMS_MAX: usize = 10;
/// How many domains of one host are counted.
const LINKS_MAX: usize = 10_000;

/// How many delegations a registrar has redirected or removed lately.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DelegationChanges {
    /// The slots of the last hour, oldest first: the time of the first change in each, and its count.
    slots: Vec<(Timestamp, u32)>,
    /// Days since 1970, oldest first, each with the count of its busiest hour.
    peaks: Vec<(i64, u32)>,
    /// Oldest first.
    alarms: Vec<MassChange>,
}

impl Record for DelegationChanges {}

/// One alarm. It lasts until the registrar has stayed below its limit for an hour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MassChange {
    /// The first change that it counts.
    pub since: Timestamp,
    /// The latest change above the limit.
    pub last: Timestamp,
    pub delegations: u32,
}

impl DelegationChanges {
    /// Returns the alarm that these changes begin.
    fn add(&mut self, at: Timestamp, count: u32) -> Option<MassChange> {
        self.slots.retain(|(first, _)| at < first.plus_ms(HOUR_MS + SLOT_MS));
        match self.slots.last_mut() {
            Some((first, sum)) if at < first.plus_ms(SLOT_MS) => *sum = sum.saturating_add(count),
            _ => self.slots.push((at, count)),
        }
        let in_hour = self.slots.iter().map(|(_, sum)| *sum).fold(0, u32::saturating_add);

        let today = at.0.div_euclid(DAY_MS);
        self.peaks.retain(|(day, _)| today - USUAL_DAYS <= *day);
        match self.peaks.last_mut() {
            Some((day, peak)) if *day == today => *peak = in_hour.max(*peak),
            _ => self.peaks.push((today, in_hour)),
        }

        self.alarms.retain(|alarm| at < alarm.last.plus_ms(SHOWN_MS));
        let is_above = in_hour >= self.limit(today);
        if let Some(ongoing) = self.alarms.last_mut().filter(|alarm| at < alarm.last.plus_ms(HOUR_MS)) {
            ongoing.delegations = ongoing.delegations.saturating_add(count);
            if is_above {
                ongoing.last = at;
            }
            return None;
        }
        if !is_above {
            return None;
        }

        let alarm = MassChange { since: self.slots.first()?.0, last: at, delegations: in_hour };
        if self.alarms.len() == ALARMS_MAX {
            self.alarms.remove(0);
        }
        self.alarms.push(alarm);
        Some(alarm)
    }

    fn limit(&self, today: i64) -> u32 {
        let mut earlier: Vec<u32> =
            self.peaks.iter().filter(|(day, _)| *day < today).map(|(_, peak)| *peak).collect();
        earlier.sort_unstable();
        let usual = earlier.into_iter().nth_back(UNUSUAL_DAYS).unwrap_or(0);
        usual.saturating_mul(FACTOR).max(FLOOR)
    }
}

/// Counts what a registrar's row did. Returns the events that raise the alarm, if this row begins one.
pub(crate) fn count_row(tx: &mut Tx, row: &JournalRow) -> Result<Vec<Event>, StorageError> {
    let Some(id) = row.by.registrar() else { return Ok(Vec::new()) };
    if !row.events.iter().any(may_count) || !Feature::MassChangeAlarm.is_on(&*tx)? {
        return Ok(Vec::new());
    }
    let count = affected_delegations(&*tx, &row.events)?;
    if count == 0 {
        return Ok(Vec::new());
    }

    let old = tx.get(&DELEGATION_CHANGES, &id)?;
    let mut new = old.clone().unwrap_or_default();
    let alarm = new.add(row.at, count);
    match &old {
        Some(old) => tx.replace(&DELEGATION_CHANGES, &id, old, &new)?,
        None => tx.insert(&DELEGATION_CHANGES, &id, &new)?,
    }

    let Some(MassChange { since, delegations, .. }) = alarm else { return Ok(Vec::new()) };
    let Some(found) = registrar::by_id(&*tx, id)? else { return Ok(Vec::new()) };
    let alert = StaffAlert::MassChange { registrar: found.handle, since, delegations };
    let mut events = vec![Event::StaffAlert(Box::new(alert))];
    if found.profile.email.is_some() {
        // It must not wait for the address's quota. There is at most one in an hour.
        let notice = MailNotice::new(MailRecipient::Registrar { id }, MailNoticeKind::MassChange { since });
        events.push(Event::Mail(Box::new(Mail {
            address: ValueHash::of_registrar(id),
            notices: vec![notice],
        })));
    }
    Ok(events)
}

/// Spares creates, the most frequent rows, all further work.
fn may_count(event: &Event) -> bool {
    match event {
        Event::Domain { change, .. } => !matches!(change, RecordChange::Created),
        Event::Host { change, .. } => matches!(change, RecordChange::Updated { .. }),
        _ => false,
    }
}

/// A domain's first servers don't count, and neither do its DS records, which DNS providers change in bulk.
fn affected_delegations(db: &impl Read, events: &[Event]) -> Result<u32, StorageError> {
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
                count += usize::from(is_removed || had_other_servers(was));
            }
            Event::Host { name, change: RecordChange::Updated { was, .. } }
                if was.name.is_some() || was.addresses.is_some() =>
            {
                let Some((id, _)) = host::by_name(db, name)? else { continue };
                for link in db.keys(&DOMAIN_HOST, id.name_keys()).take(LINKS_MAX) {
                    link?;
                    count += 1;
                }
            }
            _ => {}
        }
    }
    Ok(u32::try_from(count).unwrap_or(u32::MAX))
}

/// If a row raised the alarm: when the changes began.
pub fn raised_by(row: &JournalRow) -> Option<Timestamp> {
    row.events.iter().find_map(|event| {
        let Event::StaffAlert(alert) = event else { return None };
        if let StaffAlert::MassChange { since, .. } = &**alert { Some(*since) } else { None }
    })
}

/// The alarms of the last three days, of one registrar or of all.
pub fn recent(
    db: &impl Read,
    registrar: Option<RegistrarId>,
    now: Timestamp,
) -> Result<Vec<(RegistrarId, MassChange)>, StorageError> {
    let ids = registrar.unwrap_or(RegistrarId::NONE)..=registrar.unwrap_or(RegistrarId::MAX);
    let mut all = Vec::new();
    for item in db.range(&DELEGATION_CHANGES, ids) {
        let (id, changes) = item?;
        let shown = changes.alarms.into_iter().filter(|alarm| now < alarm.last.plus_ms(SHOWN_MS));
        all.extend(shown.map(|alarm| (id, alarm)));
    }
    Ok(all)
}

/// The page of the control panel with an alarm's changes, without the first slash.
pub fn changes_path(handle: &str, since: Timestamp) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');
    format!("journal?registrar={}&since={since}", utf8_percent_encode(handle, ESCAPED))
}
