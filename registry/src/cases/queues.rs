//! Lists of cases, as their numbers.

use super::{CaseSource, CaseState, DomainCase};
use crate::{
    DomainName, RegistrarId, Timestamp,
    engine::tables::{DOMAIN_CASE, DOMAIN_CASE_NAME, DOMAIN_CASE_QUEUE, DOMAIN_CASE_REGISTRAR},
};
use storage::{Read, StorageError};

/// Every open case is in one of the first three. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CaseQueue {
    /// Staff have to act.
    Staff = 0,
    /// Registrars have to answer.
    Registrars = 1,
    /// Nobody has to act.
    Actioned = 2,
    /// Public reports without a measure.
    Reports = 3,
    /// URS orders that staff have not carried out yet.
    UrsOrders = 4,
}

impl DomainCase {
    /// Who has to act; `None` if it is closed.
    pub fn queue(&self) -> Option<CaseQueue> {
        match self.state {
            CaseState::Closed => None,
            CaseState::Referred => Some(CaseQueue::Registrars),
            CaseState::Actioned if self.due.is_none() => Some(CaseQueue::Actioned),
            _ => Some(CaseQueue::Staff),
        }
    }

    pub(crate) fn queue_keys(&self, number: u64) -> Vec<(u8, i64, u64)> {
        let Some(main) = self.queue() else { return Vec::new() };
        let is_report = self.source == CaseSource::Public && self.state == CaseState::New;
        let is_order = self.category == super::Category::Urs && main == CaseQueue::Staff;
        let all =
            [Some(main), is_report.then_some(CaseQueue::Reports), is_order.then_some(CaseQueue::UrsOrders)];
        let due = self.due.unwrap_or(Timestamp::LAST).0;
        all.into_iter().flatten().map(|queue| (queue as u8, due, number)).collect()
    }
}

/// The cases of a queue with their deadlines, the most urgent first. Those without one have [`Timestamp::LAST`].
pub fn queued(
    db: &impl Read,
    queue: CaseQueue,
) -> impl Iterator<Item = Result<(Timestamp, u64), StorageError>> {
    let keys = db.keys(&DOMAIN_CASE_QUEUE, (queue as u8, i64::MIN, 0)..=(queue as u8, i64::MAX, u64::MAX));
    keys.map(|key| key.map(|(_, due, number)| (Timestamp(due), number)))
}

/// The number of the newest case, or 0.
pub fn newest(db: &impl Read) -> Result<u64, StorageError> {
    Ok(newest_first(db).next().transpose()?.unwrap_or(0))
}

/// All cases. Their numbers have a gap after each restore.
pub fn newest_first(db: &impl Read) -> impl Iterator<Item = Result<u64, StorageError>> {
    db.range_rev(&DOMAIN_CASE, ..).map(|row| row.map(|(number, _)| number))
}

/// The cases that are newer than `number`, oldest first.
pub fn newer_than(db: &impl Read, number: u64) -> impl Iterator<Item = Result<u64, StorageError>> {
    db.row_keys(&DOMAIN_CASE, number + 1..)
}

/// The cases about a name, newest first. They include those of its earlier registrations.
pub fn of_domain(db: &impl Read, name: &DomainName) -> impl Iterator<Item = Result<u64, StorageError>> {
    let keys = db.keys_rev(&DOMAIN_CASE_NAME, (name.clone(), 0)..=(name.clone(), u64::MAX));
    keys.map(|key| key.map(|(_, number)| number))
}

/// The cases that a registrar sees, newest first, from the number `from` on.
pub fn of_registrar(
    db: &impl Read,
    id: RegistrarId,
    from: Option<u64>,
) -> impl Iterator<Item = Result<u64, StorageError>> {
    db.keys_rev(&DOMAIN_CASE_REGISTRAR, (id, 0)..=(id, from.unwrap_or(u64::MAX)))
        .map(|key| key.map(|(_, number)| number))
}
