//! What can happen in a history, and how likely it is.

use super::{
    observation::{Observation, Stage},
    policies,
};
use crate::fixture::DAY;
use registry::{
    HOUR_MS, Timestamp,
    cases::{Category, Measure},
    domain::{RestoreOp, TransferOp},
    tld::Policy,
    types::epp_status::Status,
};
use test_support::Rng;

#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// Nobody acts until then.
    Wait(Timestamp),

    Create,
    Renew,
    Delete,
    Restore(RestoreOp),
    Transfer(TransferOp),
    /// Whoever owns the status sets it, or removes it if it is set.
    Toggle(Status),

    ApproveCreate,
    OpenCase(Category, Measure),
    CloseCase,
    /// Adds a registry lock, or removes the present one.
    RegistryLock,
    /// Opens the registry lock for 30 minutes.
    Unlock,
    StaffDelete,
    StaffRestore,
    Move,
    /// Undoes the sponsor's last delete, and waives the fees.
    Undo,

    /// For so many days.
    Pause(u16),
    SetPolicy(Box<Policy>),
    ExportAndImport,
    Upgrade,
}

impl Action {
    pub fn is_wait(&self) -> bool {
        matches!(self, Action::Wait(_))
    }

    pub fn is_by_registrar(&self) -> bool {
        match self {
            Action::Create | Action::Renew | Action::Delete | Action::Restore(_) | Action::Transfer(_) => {
                true
            }
            Action::Toggle(status) => status.is_client_status(),
            _ => false,
        }
    }
}

/// Mostly something that the name's state allows.
pub fn random(rng: &mut Rng, seen: &Observation, level: u8) -> Action {
    if rng.permille(40) {
        return Action::SetPolicy(Box::new(policies::random(rng, level, Some(&seen.tld.policy))));
    }

    let is_far = seen.stage == Stage::Active && seen.until > seen.at.plus_days(10);
    let mut weighted = vec![
        (if is_far { 80 } else { 30 }, Action::Wait(random_instant(rng, seen))),
        (3, Action::Pause(*rng.choose(&[2, 10, 30]))),
    ];
    weighted.extend(of_stage(seen));
    if seen.stage != Stage::Free {
        weighted.extend(of_staff(seen));
    }

    let tickets = weighted.iter().flat_map(|(weight, action)| std::iter::repeat_n(action, *weight));
    rng.pick(&Vec::from_iter(tickets)).unwrap().clone()
}

/// Mostly near a deadline.
fn random_instant(rng: &mut Rng, seen: &Observation) -> Timestamp {
    let mut deadline = seen.until;
    if let Some(transfer) = &seen.transfer
        && rng.permille(500)
    {
        deadline = transfer.info.action;
    }

    let near = deadline.plus_ms(*rng.choose(&[-6 * DAY, -4 * DAY, -2 * DAY, -DAY, -HOUR_MS, 0, 0, DAY]));
    if seen.stage != Stage::Free && near > seen.at && rng.permille(900) {
        return near;
    }
    let days = if rng.permille(20) { 400 } else { *rng.choose(&[1, 1, 2, 4, 10]) };
    seen.at.plus_days(days)
}

fn of_stage(seen: &Observation) -> Vec<(usize, Action)> {
    match seen.stage {
        Stage::Free => vec![(100, Action::Create)],
        Stage::PendingCreate => vec![(100, Action::ApproveCreate), (10, Action::Delete)],
        Stage::Active | Stage::Expired | Stage::OnHold if seen.transfer.is_some() => vec![
            (2, Action::Transfer(TransferOp::Approve)),
            (4, Action::Transfer(TransferOp::Reject)),
            (4, Action::Transfer(TransferOp::Cancel)),
            (1, Action::Toggle(Status::ClientRenewProhibited)),
            (1, Action::StaffDelete),
        ],
        Stage::Active | Stage::Expired | Stage::OnHold => vec![
            (16, Action::Transfer(TransferOp::Request)),
            (if seen.has(Status::ServerHold) { 12 } else { 6 }, Action::Delete),
            (2, Action::Renew),
            (2, Action::Toggle(Status::ClientRenewProhibited)),
            (1, Action::Toggle(Status::ClientDeleteProhibited)),
            (1, Action::StaffDelete),
        ],
        Stage::Redemption => vec![
            (20, Action::Restore(RestoreOp::Request)),
            (2, Action::Restore(RestoreOp::Report)),
            (3, Action::Transfer(TransferOp::Request)),
            (2, Action::StaffRestore),
            (12, Action::Undo),
        ],
        Stage::PendingRestore => vec![(5, Action::Restore(RestoreOp::Report)), (3, Action::Undo)],
        Stage::PendingDelete => vec![(5, Action::StaffRestore), (12, Action::Undo)],
    }
}

fn of_staff(seen: &Observation) -> Vec<(usize, Action)> {
    let is_restricted = seen.has(Status::ServerUpdateProhibited);
    let is_locked_by_staff = seen.is_locked() && !is_restricted;
    vec![
        (2, Action::OpenCase(Category::Dispute, Measure::Lock)),
        (1, Action::OpenCase(Category::Urs, Measure::Lock)),
        (2, Action::OpenCase(Category::Phishing, Measure::Hold)),
        // Only an abuse case can lock a deleted name.
        (if seen.stage.is_renewable() { 0 } else { 3 }, Action::OpenCase(Category::Phishing, Measure::Lock)),
        (if is_restricted { 25 } else { 2 }, Action::CloseCase),
        (if is_restricted { 8 } else { 1 }, Action::RegistryLock),
        (if is_restricted { 5 } else { 0 }, Action::Unlock),
        (if is_locked_by_staff { 15 } else { 2 }, Action::Toggle(Status::ServerDeleteProhibited)),
        (1, Action::Toggle(Status::ServerHold)),
        (1, Action::Move),
        (2, Action::ExportAndImport),
    ]
}
