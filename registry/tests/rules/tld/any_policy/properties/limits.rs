//! Registrars can keep an unpaid name neither registered nor in the zone for as long as they like.

use super::{Action, Change, Stage, Violation};
use crate::fixture::DAY;
use registry::{Timestamp, domain::TransferOp};
use std::collections::BTreeMap;

/// The maps are by expiry, because a refund brings an earlier one back.
#[derive(Default)]
pub struct Limits {
    /// How many transfers were requested.
    transfers: u32,
    /// The number of the transfer that has moved the deadline.
    extended_by: BTreeMap<Timestamp, u32>,
    unpaid_ms: BTreeMap<Timestamp, i64>,
    /// Staff have ordered the time until then.
    ordered_until: Option<Timestamp>,
}

impl Limits {
    pub fn check(&mut self, change: &Change<'_>) -> Vec<Violation> {
        let after = change.after;
        let starts_again = change.sets_policy()
            || change.did(&Action::Undo)
            || matches!(change.action, Action::ExportAndImport | Action::Upgrade);
        if starts_again {
            // What has begun keeps its end.
            let stage_end = (after.stage != Stage::Active).then_some(after.until);
            let transfer_end = after.transfer.as_ref().map(|it| it.info.action);
            *self = Limits { ordered_until: stage_end.max(transfer_end), ..Limits::default() };
        }
        if change.did(&Action::Transfer(TransferOp::Request)) {
            self.transfers += 1;
        }
        self.check_extension(change).into_iter().chain(self.check_zone(change)).collect()
    }

    fn check_extension(&mut self, change: &Change<'_>) -> Option<Violation> {
        let Change { before, after, .. } = *change;
        let is_same_term =
            before.stage.is_renewable() && after.stage.is_renewable() && before.expiry() == after.expiry();
        let is_ordered = before.is_locked()
            || before.is_paused()
            || !(change.action.is_by_registrar() || change.action.is_wait());
        if !is_same_term
            || is_ordered
            || before.is_cancelled()
            || after.last_renewal() <= before.last_renewal()
        {
            return None;
        }

        if before.transfer.is_none() && after.transfer.is_none() {
            return Some(Violation::ExtendedAgain);
        }
        let first = *self.extended_by.entry(after.expiry()).or_insert(self.transfers);
        (first != self.transfers).then_some(Violation::ExtendedAgain)
    }

    fn check_zone(&mut self, change: &Change<'_>) -> Option<Violation> {
        let Change { before, after, .. } = *change;
        before.domain.as_ref()?.delegation()?;
        let from =
            before.tld.defer(before.at).max(before.expiry()).max(self.ordered_until.unwrap_or(before.at));
        if after.at <= from {
            return None;
        }
        let unpaid_ms = self.unpaid_ms.entry(before.expiry()).or_default();
        *unpaid_ms += after.at.0 - from.0;

        // A cancelled name waits in the zone for a transfer that was requested before its expiry.
        let policy = &before.tld.policy;
        let transfer_days = if policy.delete_at_expiry { policy.transfer_pending_days } else { 0 };
        let days = policy.expired_zone_days.max(transfer_days) + policy.restore_report_days;
        (*unpaid_ms > i64::from(days) * DAY).then_some(Violation::UnpaidInZone)
    }
}
