//! Counts transactions from the journal. Imports and the operator's moves count only in the totals of a month's end.
//!
//! A registration, renewal or incoming transfer counts in the month in which its grace period ends, and a refund
//! subtracts there. A registration on 29 March with five days of grace counts in April, or not at all.

use super::figures::{self, Figure, FiguresCount, FiguresCursor};
use crate::{
    CommandKind, DomainName, ObjectKind, Outcome, RegistrarId, Reply, TaskName, TldId,
    domain::{self, DomainPrevious, DomainStage, TransferInfo, TransferStatus},
    engine::{
        event::{BillableService, Event, EventKey, Payment},
        journal::{JournalKey, JournalRow},
        record_with_history::{RecordChange, change_chain},
        tables::JOURNAL,
    },
    poll::message::PollMessage,
    registrar,
    tld::{self, Policy, Tld},
    types::time::{Month, Timestamp},
};
use std::collections::{BTreeMap, btree_map::Entry};
use storage::{Read, StorageError, View};

/// How many journal rows one count examines.
const ROWS_MAX: usize = 20_000;
/// How many rows of figures end a count early.
const FIGURES_MAX: usize = 5_000;
/// How many versions of a policy are searched for a grace period.
const VERSIONS_MAX: usize = 1000;
/// The reports have no column for longer periods.
const YEARS_MAX: u8 = 10;

/// When a row took effect.
pub(super) fn effective(row: &JournalRow) -> Timestamp {
    row.due.unwrap_or(row.at)
}

/// Counts the rows written since the last count. Also returns whether it reached the end of the journal.
pub(super) fn count_journal(view: &View) -> Result<(FiguresCount, bool), StorageError> {
    let from = figures::cursor(view)?;
    let mut counter = JournalCounter::new(view, from)?;
    for (scanned, item) in view.range(&JOURNAL, from.next..).enumerate() {
        if scanned == ROWS_MAX || counter.count.rows.len() >= FIGURES_MAX {
            return Ok((counter.count, false));
        }
        let (key, row) = item?;
        counter.count_row(key, &row)?;
        counter.count.to = FiguresCursor { next: (key.0, key.1.saturating_add(1)), ..from };
    }
    Ok((counter.count, true))
}

pub(super) struct JournalCounter<'v> {
    view: &'v View,
    tlds: Vec<(DomainName, Tld)>,
    /// Newest first, each with the row from which it applied.
    policies: BTreeMap<TldId, Vec<(JournalKey, Policy)>>,
    count: FiguresCount,
}

impl<'v> JournalCounter<'v> {
    pub(super) fn new(view: &'v View, from: FiguresCursor) -> Result<JournalCounter<'v>, StorageError> {
        let count = FiguresCount { from, to: from, rows: BTreeMap::new() };
        Ok(JournalCounter { view, tlds: tld::all(view)?, policies: BTreeMap::new(), count })
    }

    fn tld_of(&self, domain: &str) -> Option<usize> {
        let domain = DomainName::parse(domain).ok()?;
        self.tlds.iter().position(|(name, _)| domain.is_child_of(name))
    }

    fn add(
        &mut self,
        domain: &str,
        at: Timestamp,
        registrar: Option<RegistrarId>,
        figure: Figure,
        more: i64,
    ) {
        let (Some(tld), Some(registrar)) = (self.tld_of(domain), registrar) else { return };
        // a closed month may have been reported
        let month = self.count.from.closed.map_or(Month::of(at), |closed| Month::of(at).max(closed.next()));
        self.count.rows.entry((self.tlds[tld].1.id, month, registrar)).or_default().add(figure, more);
    }

    fn count_row(&mut self, key: JournalKey, row: &JournalRow) -> Result<(), StorageError> {
        for event in &row.events {
            match event {
                Event::Charge(payment) => self.count_charge(key, row, *payment, 1)?,
                Event::Refund { charge, .. } => self.count_refund(*charge)?,
                Event::Domain { name, change: RecordChange::Deleted { was, .. } }
                    if !was.stage.as_ref().is_some_and(DomainStage::is_pending_create) =>
                {
                    self.count_missed_report(name, row, was)?;
                    self.count_purge(name.as_str(), row, was)?;
                }
                Event::Domain { name, change: RecordChange::Updated { was, .. } } => {
                    self.count_missed_report(name, row, was)?;
                }
                _ => {}
            }
        }

        if let Some(Reply::DomainRestored { report_until: None }) = reply(row) {
            self.add(&row.object, row.at, self.sponsor(row)?, Figure::Restored, 1);
        }
        ended_transfer(row).map_or(Ok(()), |transfer| self.count_transfer(row, transfer))
    }

    fn count_purge(
        &mut self,
        name: &str,
        row: &JournalRow,
        was: &DomainPrevious,
    ) -> Result<(), StorageError> {
        let at = effective(row);
        if is_in_add_grace(row, was) {
            self.add(name, at, was.sponsor, Figure::DeletedInGrace, 1);
            return Ok(());
        }
        self.add(name, at, was.sponsor, Figure::DeletedAfterGrace, 1);

        let Some(expiry) = was.expiry.filter(|expiry| at < *expiry) else { return Ok(()) };
        self.add(name, at, was.sponsor, Figure::DeletedBeforeExpiry, 1);
        self.add(name, expiry, was.sponsor, Figure::GoneAtExpiry, 1);
        Ok(())
    }

    fn count_charge(
        &mut self,
        key: JournalKey,
        row: &JournalRow,
        payment: Payment,
        sign: i64,
    ) -> Result<(), StorageError> {
        if let Some((figure, at)) = self.figure_of_charge(&row.object, key, row, payment)? {
            self.add(&row.object, at, Some(payment.registrar), figure, sign);
        }
        Ok(())
    }

    /// What a charge for a domain counts as, and when.
    pub(super) fn figure_of_charge(
        &mut self,
        domain: &str,
        key: JournalKey,
        row: &JournalRow,
        Payment { service, years, .. }: Payment,
    ) -> Result<Option<(Figure, Timestamp)>, StorageError> {
        let Some(policy) = self.policy_at(domain, key)? else { return Ok(None) };
        let is_flat = years == 0;
        let years = years.clamp(1, YEARS_MAX);
        let (figure, grace_days) = match service {
            BillableService::Create => (Figure::Adds(years), policy.add_grace_days),
            // the years that a restore adds have no grace period
            BillableService::Renew
                if matches!(reply(row), Some(Reply::DomainRestored { .. } | Reply::DomainTransferred(_))) =>
            {
                (Figure::Renews(years), 0)
            }
            BillableService::Renew => (Figure::Renews(years), policy.renew_grace_days),
            BillableService::AutoRenew => (Figure::Renews(years), policy.auto_renew_grace_days),
            BillableService::Transfer if is_flat => (Figure::TransfersGained, 0),
            BillableService::Transfer => (Figure::TransfersGained, policy.transfer_grace_days),
            BillableService::Restore => return Ok(None),
        };
        Ok(Some((figure, effective(row).plus_days(grace_days))))
    }

    /// The grace period of an imported domain has no charge, and was never counted.
    fn count_refund(&mut self, charge: EventKey) -> Result<(), StorageError> {
        let Some(row) = self.view.get(&JOURNAL, &charge.row)? else { return Ok(()) };
        match row.events.get(usize::from(charge.n)) {
            Some(Event::Charge(payment)) => self.count_charge(charge.row, &row, *payment, -1),
            _ => Ok(()),
        }
    }

    fn count_transfer(&mut self, row: &JournalRow, transfer: &TransferInfo) -> Result<(), StorageError> {
        let id = |handle| registrar::by_handle(self.view, handle).map(|found| found.map(|(id, _)| id));
        let gaining = id(&transfer.gaining)?;
        let losing = id(&transfer.losing)?;
        let name = &transfer.object;
        let at = effective(row);
        if transfer.status.is_approval() {
            self.add(name, at, losing, Figure::TransfersLost, 1);
            let is_restore = |event: &Event| matches!(event, Event::Charge(paid) if paid.service == BillableService::Restore);
            if row.events.iter().any(is_restore) {
                self.add(name, at, gaining, Figure::Restored, 1);
            }
            // a free transfer has no charge and no grace period
            let is_charge = |event: &Event| matches!(event, Event::Charge(paid) if paid.service == BillableService::Transfer);
            if !row.events.iter().any(is_charge) {
                self.add(name, at, gaining, Figure::TransfersGained, 1);
            }
        } else if transfer.status == TransferStatus::ClientRejected {
            self.add(name, at, gaining, Figure::TransfersGainingRejected, 1);
            self.add(name, at, losing, Figure::TransfersLosingRejected, 1);
        }
        Ok(())
    }

    /// Only a missed deadline makes a task end the stage `PendingRestore`.
    fn count_missed_report(
        &mut self,
        name: &DomainName,
        row: &JournalRow,
        was: &DomainPrevious,
    ) -> Result<(), StorageError> {
        let moves_dates = matches!(row.task_name(), Some(TaskName::SandboxShift | TaskName::Defer));
        let is_deadline = row.due.is_some() && row.bulk.is_none() && !moves_dates;
        if is_deadline && matches!(was.stage, Some(DomainStage::PendingRestore { .. })) {
            let sponsor = was.sponsor.or(self.sponsor(row)?);
            self.add(name.as_str(), effective(row), sponsor, Figure::RestoredWithoutReport, 1);
        }
        Ok(())
    }

    /// The sponsor of the row's domain: it acted, or was notified.
    fn sponsor(&self, row: &JournalRow) -> Result<Option<RegistrarId>, StorageError> {
        let notified = row.events.iter().find_map(|event| match event {
            Event::Notice { to, .. } => Some(*to),
            _ => None,
        });
        match (row.by.registrar().or(notified), DomainName::parse(&row.object)) {
            (None, Ok(name)) => Ok(domain::by_name(self.view, &name)?.map(|found| found.sponsor)),
            (known, _) => Ok(known),
        }
    }

    /// The policy of a domain's TLD when a row was written.
    fn policy_at(&mut self, domain: &str, key: JournalKey) -> Result<Option<&Policy>, StorageError> {
        let Some(position) = self.tld_of(domain) else { return Ok(None) };
        let (name, tld) = &self.tlds[position];
        if tld.row <= key {
            return Ok(Some(&tld.policy));
        }
        let versions = match self.policies.entry(tld.id) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(vacant) => {
                let all =
                    change_chain::versions::<Tld>(self.view, name.as_str(), Some(tld.clone()), VERSIONS_MAX)?;
                vacant.insert(all.into_iter().filter_map(|it| Some((it.key, it.values?.policy?))).collect())
            }
        };
        let found = versions.iter().find(|(from, _)| *from <= key).or(versions.last());
        Ok(found.map(|(_, policy)| policy))
    }
}

/// Whether a row purges a domain that was deleted in its add grace period.
pub(super) fn is_in_add_grace(row: &JournalRow, was: &DomainPrevious) -> bool {
    let was_held = was.safeguards.is_some_and(|it| it.is_create_refunded);
    // An outage extends a grace period beyond its stored end.
    let refunds_create = |event: &Event| matches!(event, Event::Refund { payment, .. } if payment.service == BillableService::Create);
    was_held
        || row.events.iter().any(refunds_create)
        || was
            .graces
            .iter()
            .flatten()
            .any(|it| it.service == BillableService::Create && it.until > effective(row))
}

pub(super) fn reply(row: &JournalRow) -> Option<&Reply> {
    match &row.outcome {
        Outcome::Done(Reply::Billed { reply, .. }) => Some(reply),
        Outcome::Done(reply) => Some(reply),
        _ => None,
    }
}

/// The transfer of a domain that a row ends. At least one of its two registrars is notified.
pub(super) fn ended_transfer(row: &JournalRow) -> Option<&TransferInfo> {
    if matches!(row.command_kind(), Some(CommandKind::DomainMove | CommandKind::RegistrarMoveAll)) {
        return None;
    }
    row.events.iter().find_map(|event| match event {
        Event::Notice { message: PollMessage::TransferEnded { transfer, .. }, .. } => {
            Some(transfer).filter(|transfer| transfer.kind == ObjectKind::Domain)
        }
        _ => None,
    })
}
