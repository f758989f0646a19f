//! The alarm for a registrar whose domains change or leave unusually fast, as after a stolen password.
//!
//! It counts the rows as the journal gets them, so it sees every way in. It refuses nothing. The size of the zone plays
//! no part, because a hundred redirected names are an incident in any zone. Each kind of change has its own usual peak,
//! so that routine work of one kind hides no theft by another.

mod close;
mod count;
mod rate;

pub use close::MassChangeClose;
pub use rate::FLOOR;

use crate::{
    DAY_MS, Feature, HOUR_MS, RegistrarId, Timestamp,
    contact::ValueHash,
    engine::{
        event::{Event, StaffAlert},
        journal::JournalRow,
        tables::DELEGATION_CHANGES,
    },
    mail::{Mail, MailNotice, MailNoticeKind, MailRecipient, registrar_address},
    registrar,
};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use rate::Rate;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError, Tx};

/// How long an alarm that staff can't close lasts after its last change, and a closed one is kept: over a weekend.
const SHOWN_MS: i64 = 3 * DAY_MS;
/// How many alarms of one registrar are kept.
const ALARMS_MAX: usize = 10;

words::words! {
    /// What the alarm counts. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum AlarmKind {
        /// Delegations that were redirected or removed.
        Servers = "servers",
        Dnssec = "dnssec",
        AuthInfo = "authinfo",
        Registrants = "registrants",
        TransfersAway = "transfers_away",
    }
}

/// How fast a registrar's domains have changed lately.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DelegationChanges {
    servers: Rate,
    /// Oldest first.
    alarms: Vec<MassChange>,
    #[serde(with = "storage::Since::<6>")]
    others: BTreeMap<AlarmKind, Rate>,
}

impl Record for DelegationChanges {}

/// One alarm. Changes join it until the registrar has stayed below its limits for an hour.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MassChange {
    /// The first change that it counts.
    pub since: Timestamp,
    /// The latest change above a limit.
    pub last: Timestamp,
    delegations: u32,
    #[serde(with = "storage::Since::<6>")]
    others: BTreeMap<AlarmKind, u32>,
    /// Whether it stays open until staff close it. One from before feature level 6 ends by itself.
    #[serde(with = "storage::Since::<6>")]
    is_lasting: bool,
    #[serde(with = "storage::Since::<6>")]
    pub closed: Option<Timestamp>,
    /// Like `last`, for each kind. Empty before feature level 6.
    #[serde(with = "storage::Since::<6>")]
    bursts: BTreeMap<AlarmKind, Timestamp>,
}

impl MassChange {
    pub fn is_open(&self, at: Timestamp) -> bool {
        self.closed.is_none() && self.is_kept(at)
    }

    fn is_kept(&self, at: Timestamp) -> bool {
        self.is_lasting && self.closed.is_none() || at < self.closed.unwrap_or(self.last).plus_ms(SHOWN_MS)
    }

    fn is_ongoing(&self, at: Timestamp) -> bool {
        at < self.last.plus_ms(HOUR_MS)
    }

    /// How many changes of each kind it has.
    pub fn counts(&self) -> impl Iterator<Item = (AlarmKind, u32)> {
        let others = self.others.iter().map(|(kind, count)| (*kind, *count));
        [(AlarmKind::Servers, self.delegations)].into_iter().chain(others).filter(|(_, count)| *count > 0)
    }

    /// Notes a change above the limit of its kind. Returns whether it is the first for an hour.
    fn note_excess(&mut self, kind: AlarmKind, at: Timestamp) -> bool {
        if self.bursts.is_empty() {
            // Only servers raised an alarm before feature level 6.
            self.bursts.insert(AlarmKind::Servers, self.last);
        }
        self.bursts.insert(kind, at).is_none_or(|last| last.plus_ms(HOUR_MS) <= at)
    }

    fn count_mut(&mut self, kind: AlarmKind) -> &mut u32 {
        match kind {
            AlarmKind::Servers => &mut self.delegations,
            other => self.others.entry(other).or_default(),
        }
    }
}

impl DelegationChanges {
    /// If these changes begin a burst of their kind, returns the time of its alarm and their number.
    fn add(
        &mut self,
        at: Timestamp,
        kind: AlarmKind,
        count: u32,
        is_lasting: bool,
    ) -> Option<(Timestamp, u32)> {
        let rate =
            if kind == AlarmKind::Servers { &mut self.servers } else { self.others.entry(kind).or_default() };
        let excess = rate.add(at, count);

        self.alarms.retain(|alarm| alarm.is_kept(at));
        if let Some(ongoing) = self.alarms.last_mut().filter(|it| it.closed.is_none() && it.is_ongoing(at)) {
            let sum = ongoing.count_mut(kind);
            *sum = sum.saturating_add(count);
            let (_, in_hour) = excess?;
            let is_new_burst = is_lasting && ongoing.note_excess(kind, at);
            ongoing.last = at;
            return is_new_burst.then_some((ongoing.since, in_hour));
        }

        let (since, in_hour) = excess?;
        if self.alarms.len() == ALARMS_MAX {
            self.alarms.remove(self.alarms.iter().position(|alarm| alarm.closed.is_some()).unwrap_or(0));
        }
        let mut alarm = MassChange { since, last: at, is_lasting, ..MassChange::default() };
        *alarm.count_mut(kind) = in_hour;
        if is_lasting {
            alarm.bursts.insert(kind, at);
        }
        self.alarms.push(alarm);
        excess
    }
}

/// Counts what a registrar's row did. Returns the events that raise the alarm, if this row begins a burst.
pub(crate) fn count_row(tx: &mut Tx, row: &JournalRow) -> Result<Vec<Event>, StorageError> {
    let mut events = Vec::new();
    for (id, counts) in count::of_row(&*tx, row)? {
        let is_lasting = Feature::MassChangeIncidents.is_on(&*tx)?;
        let old = tx.get(&DELEGATION_CHANGES, &id)?;
        let mut new = old.clone().unwrap_or_default();
        // One mail is enough for a row that begins bursts of several kinds.
        let mut burst = None;
        for (kind, count) in counts {
            burst = burst.or(new.add(row.at, kind, count, is_lasting));
        }
        if let Some((since, changes)) = burst {
            events.extend(alarm_events(&*tx, id, since, changes, row.at)?);
        }
        match &old {
            Some(old) => tx.replace(&DELEGATION_CHANGES, &id, old, &new)?,
            None => tx.insert(&DELEGATION_CHANGES, &id, &new)?,
        }
    }
    Ok(events)
}

fn alarm_events(
    db: &impl Read,
    id: RegistrarId,
    since: Timestamp,
    changes: u32,
    at: Timestamp,
) -> Result<Vec<Event>, StorageError> {
    let Some(found) = registrar::by_id(db, id)? else { return Ok(Vec::new()) };
    let alert = StaffAlert::MassChange { registrar: found.handle, since, delegations: changes };
    let mut events = vec![Event::StaffAlert(Box::new(alert))];
    if registrar_address::find(db, id, at)?.is_some() {
        // It must not wait for the address's quota. Each kind has at most one in an hour, unless staff close one.
        let notice = MailNotice::new(MailRecipient::Registrar { id }, MailNoticeKind::MassChange { since });
        events.push(Event::Mail(Box::new(Mail {
            address: ValueHash::of_registrar(id),
            notices: vec![notice],
        })));
    }
    Ok(events)
}

/// If a row raised the alarm: when the changes began.
pub fn raised_by(row: &JournalRow) -> Option<Timestamp> {
    row.events.iter().find_map(|event| {
        let Event::StaffAlert(alert) = event else { return None };
        if let StaffAlert::MassChange { since, .. } = &**alert { Some(*since) } else { None }
    })
}

/// The open alarms and those that were closed in the last three days, of one registrar or of all that exist.
pub fn recent(
    db: &impl Read,
    registrar: Option<RegistrarId>,
    now: Timestamp,
) -> Result<Vec<(RegistrarId, MassChange)>, StorageError> {
    let ids = registrar.unwrap_or(RegistrarId::NONE)..=registrar.unwrap_or(RegistrarId::MAX);
    let mut all = Vec::new();
    for item in db.range(&DELEGATION_CHANGES, ids) {
        let (id, mut changes) = item?;
        changes.alarms.retain(|alarm| alarm.is_kept(now));
        if !changes.alarms.is_empty() && registrar::by_id(db, id)?.is_some() {
            all.extend(changes.alarms.into_iter().map(|alarm| (id, alarm)));
        }
    }
    Ok(all)
}

/// Like [`recent`], without the closed ones.
pub fn open(
    db: &impl Read,
    registrar: Option<RegistrarId>,
    now: Timestamp,
) -> Result<Vec<(RegistrarId, MassChange)>, StorageError> {
    Ok(recent(db, registrar, now)?.into_iter().filter(|(_, alarm)| alarm.is_open(now)).collect())
}

/// The page of the control panel with an alarm's changes, without the first slash.
pub fn changes_path(handle: &str, since: Timestamp) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');
    format!("journal?registrar={}&since={since}", utf8_percent_encode(handle, ESCAPED))
}
