//! A forecast of a fee or a date comes true if nobody acts meanwhile.

use super::{Action, Change, Stage, Violation};
use registry::{
    Outcome, Refusal,
    billing::LedgerEntryKind,
    domain::{NextEvent, REGISTRY_LOCK, RestoreOp},
    engine::event::Event,
};

pub fn check(change: &Change<'_>) -> Vec<Violation> {
    let Change { before, after, .. } = *change;
    if !change.action.is_wait() {
        return Vec::from_iter(check_fee(change));
    }

    // Forecasts don't include an open registry lock that closes, a URS lock that yields, or the transfer of a variant.
    let is_lock_changed = REGISTRY_LOCK.into_iter().any(|status| before.has(status) != after.has(status));
    let follows_variant = before.transfer.is_none() && after.sponsor() != before.sponsor();
    let is_changed = after.stage != Stage::Free && (is_lock_changed || follows_variant);
    if is_changed || before.stage == Stage::PendingCreate && after.at < before.until {
        return Vec::new();
    }
    [check_next_event(change), check_release(change), check_transfer(change)].into_iter().flatten().collect()
}

fn check_next_event(change: &Change<'_>) -> Option<Violation> {
    let Change { before, after, .. } = *change;
    let Some((at, event)) = before.next else {
        return (after.stage != before.stage).then_some(Violation::WrongNextEvent);
    };
    let is_true = match event {
        _ if after.at < at => after.next == before.next,
        NextEvent::TransferApproved => after.stage == Stage::Free || after.sponsor() != before.sponsor(),
        NextEvent::TransferRejected => after.transfer.is_none(),
        NextEvent::Renewed => after.stage == Stage::Active && after.expiry() > before.expiry(),
        NextEvent::Expires | NextEvent::LeavesZone => after.stage > Stage::Expired,
        NextEvent::DeletedAtExpiry | NextEvent::DeletedAfterExpiry | NextEvent::RestoreLapses => {
            after.stage >= Stage::Redemption
        }
        NextEvent::RedemptionEnds => after.stage > Stage::Redemption,
        NextEvent::Released | NextEvent::CreateRejected => after.stage == Stage::Free,
        other => panic!("no history leads to {other:?}"),
    };
    (!is_true).then_some(Violation::WrongNextEvent)
}

fn check_release(change: &Change<'_>) -> Option<Violation> {
    let after = change.after;
    let release = change.before.release?;
    let is_true =
        if after.at < release { after.release == Some(release) } else { after.stage == Stage::Free };
    (!is_true).then_some(Violation::WrongRelease)
}

fn check_transfer(change: &Change<'_>) -> Option<Violation> {
    let Change { before, after, .. } = *change;
    let forecast = before.transfer.as_ref()?;
    if let Some(later) = &after.transfer {
        if later.info != forecast.info {
            return Some(Violation::WrongTransferDate);
        }
        // The credit for an automatic renewal is shown once that has been charged.
        let is_renewed = after.expiry() > before.expiry() && later.credit < forecast.credit;
        let is_true = later.fee == forecast.fee && (later.credit == forecast.credit || is_renewed);
        return (!is_true).then_some(Violation::WrongTransferFee);
    }

    let ended = after.domain.as_ref()?.transfer?;
    if after.sponsor() == before.sponsor() {
        return None;
    }
    if (ended.action, ended.expiry) != (forecast.info.action, forecast.info.expiry) {
        return Some(Violation::WrongTransferDate);
    }

    let paid = |registrar, kind| -> i64 {
        let own = change.rows.iter().filter(|row| *row.object == *change.name).flat_map(|row| &row.events);
        own.map(|event| match event {
            Event::LedgerEntry(entry) if (entry.registrar, entry.kind) == (registrar, kind) => {
                -entry.money.units
            }
            _ => 0,
        })
        .sum()
    };
    let is_true = paid(ended.gaining, LedgerEntryKind::Transfer) == forecast.fee
        && paid(ended.losing, LedgerEntryKind::AutoRenew) == forecast.credit;
    (!is_true).then_some(Violation::WrongTransferFee)
}

/// A command costs or refunds what its fee check said.
fn check_fee(change: &Change<'_>) -> Option<Violation> {
    let quote = change.quote?;
    let is_true = match change.outcome {
        _ if !change.is_target => true,
        Outcome::Done(reply) => {
            let (_, fees) = reply.clone().split_fees();
            let billed: i64 = fees.iter().flat_map(|fees| &fees.lines).map(|line| line.units).sum();
            // The check of a restore covers its request and its report.
            let is_part = change.after.stage == Stage::PendingRestore
                || change.before.stage == Stage::PendingRestore
                    && change.did(&Action::Restore(RestoreOp::Report));
            billed == quote || is_part && billed < quote
        }
        Outcome::Refused(Refusal::FeeTooLow { .. }) => false,
        _ => true,
    };
    (!is_true).then_some(Violation::WrongFee)
}
