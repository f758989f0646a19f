//! No deadline comes earlier than was announced or promised.

use super::{Action, Change, Stage, Violation};
use crate::refusals::domain_lifecycle::renew;
use registry::{
    Timestamp,
    domain::NextEvent,
    engine::{apply::early_refusal, event::Event},
    poll::message::PollMessage,
    tld::AtExpiry,
    types::epp_status::Status,
};
use std::collections::BTreeMap;

const DAYS_TO_RENEW: u16 = 5;
const HELD_DAYS: u16 = 30;

#[derive(Default)]
pub struct Deadlines {
    /// Until when the name may not get past a stage, by the violation that this would be.
    promises: BTreeMap<(Stage, Violation), Timestamp>,
    /// For each expiry, the request of the first transfer that needed an extension.
    extended: BTreeMap<Timestamp, Timestamp>,
}

impl Deadlines {
    pub fn check(&mut self, change: &Change<'_>) -> Vec<Violation> {
        let Change { before, after, .. } = *change;
        let mut found = Vec::new();
        if change.ends_lock() && before.stage.is_renewable() {
            found.extend(self.promise_time_to_renew(change, Violation::NoTimeAfterLock));
        }
        if let Some(transfer) = &before.transfer {
            let requested = transfer.info.requested;
            if transfer.info.action.plus_days(DAYS_TO_RENEW) >= before.last_renewal() {
                self.extended.entry(before.expiry()).or_insert(requested);
            }
            let is_first = self.extended.get(&before.expiry()).is_none_or(|first| *first == requested);
            if after.transfer.is_none() && is_first {
                found.extend(self.promise_time_to_renew(change, Violation::NoTimeAfterTransfer));
            }
        }

        self.make_exceptions(change);
        // Nothing has been registered that a withdrawn application could shed.
        if change.did(&Action::Delete) && before.has(Status::ServerHold) && before.stage.is_renewable() {
            self.promise(Stage::PendingDelete, Violation::HeldNameFreedEarly, after.at.plus_days(HELD_DAYS));
        }

        for ((stage, violation), until) in &self.promises {
            if after.stage > *stage && after.at < *until {
                found.push(*violation);
            }
        }
        self.promises.retain(|(stage, _), _| after.stage <= *stage);

        self.note_announcements(change);
        found.extend(check_new_sponsor(change));
        let keeps_hold =
            *change.action == Action::ExportAndImport && after.tld.policy.at_expiry == AtExpiry::Hold;
        if keeps_hold && before.stage == Stage::OnHold && after.stage != Stage::OnHold {
            found.push(Violation::ImportEndsHold);
        }
        found
    }

    fn promise(&mut self, stage: Stage, violation: Violation, until: Timestamp) {
        let latest = self.promises.entry((stage, violation)).or_insert(until);
        *latest = until.max(*latest);
    }

    /// Also tries the renewal of an expired name.
    fn promise_time_to_renew(&mut self, change: &Change<'_>, violation: Violation) -> Option<Violation> {
        let after = change.after;
        self.promise(Stage::OnHold, violation, after.at.plus_days(DAYS_TO_RENEW));

        let is_expired = matches!(after.stage, Stage::Expired | Stage::OnHold);
        if !is_expired || after.transfer.is_some() || after.has(Status::ClientRenewProhibited) {
            return None;
        }
        let renewal = renew(change.name, &after.expiry().date(), 1);
        let refusal = early_refusal(&change.fixture.view(), &after.sponsor(), &renewal, after.at).unwrap();
        refusal.is_some().then_some(Violation::RenewalRefused)
    }

    fn make_exceptions(&mut self, change: &Change<'_>) {
        let Change { before, after, .. } = *change;
        let is_announced = |violation: &Violation| *violation == Violation::EarlierThanAnnounced;
        let is_hold = |violation: &Violation| *violation == Violation::HeldNameFreedEarly;

        // Its sponsor or staff want the name to go.
        let is_deleted = change.did(&Action::Delete) || change.did(&Action::StaffDelete);
        let is_cancelled = after.is_cancelled()
            || before.has(Status::ClientRenewProhibited)
                && after.tld.policy.delete_at_expiry
                && !after.stage.is_renewable();
        if is_deleted || is_cancelled && before.stage.is_renewable() {
            self.promises.clear();
        }
        // A renewal or a restore replaces the deadlines.
        if after.stage < before.stage || after.expiry() < before.expiry() {
            self.promises.retain(|(_, violation), _| !is_announced(violation));
        }
        if after.stage.is_renewable() || after.stage != Stage::Free && !after.has(Status::ServerHold) {
            self.promises.retain(|(_, violation), _| !is_hold(violation));
        }

        // Staff can shorten the periods that have not begun, and move the drop hour that follows a pause.
        let is_import = *change.action == Action::ExportAndImport;
        if change.sets_policy() || is_import {
            let follows_pause = before.stage == Stage::PendingDelete && before.is_paused();
            let end = if follows_pause { after.until } else { before.until };
            for ((_, violation), until) in &mut self.promises {
                if !is_hold(violation) {
                    *until = end.min(*until);
                }
            }
        }

        // The files have no date but the expiry for a name that isn't deleted, so its hold begins again.
        if is_import && before.stage.is_renewable() {
            let policy = &after.tld.policy;
            *self = Deadlines::default();
            if !before.is_cancelled() && before.stage != Stage::Active {
                let until = after.at.plus_days(policy.expired_hold_days).max(after.at.plus_ms(1));
                self.promise(Stage::OnHold, Violation::NoTimeAfterImport, until);
            }
        }
        if *change.action == Action::Upgrade {
            self.promises.retain(|(_, violation), _| is_announced(violation));
            self.extended.clear();
        }
    }

    fn note_announcements(&mut self, change: &Change<'_>) {
        let after = change.after;
        let of_view = after.next.and_then(|(at, event)| match event {
            NextEvent::Expires | NextEvent::LeavesZone => Some((Stage::Expired, at)),
            NextEvent::DeletedAtExpiry | NextEvent::DeletedAfterExpiry => Some((Stage::OnHold, at)),
            NextEvent::RestoreLapses => Some((Stage::PendingRestore, at)),
            NextEvent::RedemptionEnds => Some((Stage::Redemption, at)),
            NextEvent::Released => Some((Stage::PendingDelete, at)),
            _ => None,
        });
        let of_drop_list = after.release.map(|at| (Stage::PendingDelete, at));
        for (stage, until) in messages(change).into_iter().chain(of_view).chain(of_drop_list) {
            self.promise(stage, Violation::EarlierThanAnnounced, until);
        }
    }
}

/// The ends of stages in the poll messages to the sponsor.
fn messages(change: &Change<'_>) -> Vec<(Stage, Timestamp)> {
    let deadline = |event: &Event| {
        let Event::Notice { to, message } = event else { return None };
        let (domain, stage, until) = match message {
            PollMessage::DomainExpiredInZone { domain, until } => (domain, Stage::Expired, *until),
            PollMessage::DomainExpired { domain, until } => (domain, Stage::OnHold, *until),
            PollMessage::DomainAutoDeleted { domain, until, .. } => (domain, Stage::Redemption, (*until)?),
            _ => return None,
        };
        let is_own = domain.name.as_str() == change.name && change.after.sponsor().registrar() == Some(*to);
        is_own.then_some((stage, until))
    };
    change.events().filter_map(deadline).collect()
}

/// Whoever gains a name that is on hold hears its deadline.
fn check_new_sponsor(change: &Change<'_>) -> Option<Violation> {
    let Change { before, after, .. } = *change;
    let is_gained = after.stage == Stage::OnHold && after.sponsor() != before.sponsor();
    (is_gained && !after.is_locked() && messages(change).is_empty()).then_some(Violation::NewSponsorNotTold)
}
