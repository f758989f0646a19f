//! The statuses that follow from a domain's record, and its state in poll messages.

use super::{Domain, DomainStage, HostAttribute, lifecycle::days};
use crate::{
    HostId, domain,
    engine::{event::BillableService, refusal::RuleError, rule::RuleContext},
    host,
    poll::message::{OperatorAction, PollMessage},
    registrar,
    tld::{Policy, Tld},
    types::{
        dnssec::Ds,
        domain_name::DomainName,
        epp_status::{Status, Statuses},
        time::Timestamp,
    },
    verification,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// A status of RFC 3915.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RgpStatus {
    pub name: &'static str,
    /// When it ends.
    pub until: Timestamp,
}

/// A domain as a poll message shows it: its state at that instant, without contacts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainState {
    pub name: DomainName,
    pub roid: String,
    /// The statuses of RFC 5731; never empty.
    pub statuses: Vec<String>,
    /// The statuses of RFC 3915.
    pub rgp: Vec<String>,
    /// Name servers: host objects, and host attributes.
    pub hosts: Vec<DomainName>,
    pub attributes: Vec<HostAttribute>,
    /// The clID.
    pub sponsor: String,
    pub created: Timestamp,
    pub updated: Option<Timestamp>,
    pub expiry: Timestamp,
    pub transferred: Option<Timestamp>,
}

/// What the zone publishes for a domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delegation<'d> {
    /// Host objects by id.
    pub hosts: &'d [HostId],
    /// Name servers in a TLD without host objects, each with its glue.
    pub attributes: &'d [HostAttribute],
    pub ds: &'d [Ds],
}

/// What the statuses show of a [`DomainStage`]. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum VisibleStage {
    Registered,
    PendingCreate,
    Redemption,
    PendingRestore,
    PendingDelete,
}

impl VisibleStage {
    fn of(stage: &DomainStage) -> VisibleStage {
        match stage {
            DomainStage::Active | DomainStage::Expired { .. } | DomainStage::OnHold { .. } => {
                VisibleStage::Registered
            }
            DomainStage::PendingCreate(_) => VisibleStage::PendingCreate,
            DomainStage::Redemption { .. } => VisibleStage::Redemption,
            DomainStage::PendingRestore { .. } => VisibleStage::PendingRestore,
            DomainStage::PendingDelete { .. } => VisibleStage::PendingDelete,
        }
    }

    /// Only the stages of a deleted domain have a status of RFC 3915.
    fn rgp_status(self) -> Option<&'static str> {
        match self {
            VisibleStage::Registered | VisibleStage::PendingCreate => None,
            VisibleStage::Redemption => Some("redemptionPeriod"),
            VisibleStage::PendingRestore => Some("pendingRestore"),
            VisibleStage::PendingDelete => Some("pendingDelete"),
        }
    }
}

/// All that decides a domain's statuses, apart from the time. Edges get it as `public` returns it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusFacts {
    /// The stored statuses that are shown.
    stored: Statuses,
    stage: VisibleStage,
    is_pending_transfer: bool,
    /// Whether it has a `serverHold` that is not stored.
    is_on_hold: bool,
    has_name_servers: bool,
}

impl StatusFacts {
    /// Adds the `serverHold` of an expiry or a suspension.
    pub(crate) fn put_on_hold(&mut self) {
        self.is_on_hold = !self.stored.has(Status::ServerHold);
    }

    /// Hides whether its `serverHold` is stored. That changes the order of the names, so stored messages don't use it.
    pub(crate) fn public(self) -> StatusFacts {
        let stored = if self.is_on_hold { self.stored.with(Status::ServerHold) } else { self.stored };
        StatusFacts { stored, is_on_hold: false, ..self }
    }

    /// The statuses of RFC 5731; never empty. `is_locked`: whether its TLD does not allow transfers yet.
    fn names(self, is_locked: bool) -> Vec<&'static str> {
        let shows_lock =
            is_locked && !self.is_pending_transfer && !self.stored.has(Status::ServerTransferProhibited);
        let computed = [
            (self.stage == VisibleStage::PendingCreate, "pendingCreate"),
            (self.stage.rgp_status().is_some(), "pendingDelete"),
            (self.is_pending_transfer, "pendingTransfer"),
            (shows_lock, "serverTransferProhibited"),
            (self.is_on_hold, "serverHold"),
            (!self.has_name_servers, "inactive"),
        ];
        let computed = computed.into_iter().filter(|(applies, _)| *applies).map(|(_, word)| word);
        let words: Vec<_> = self.stored.iter().map(Status::as_str).chain(computed).collect();
        if words.is_empty() { vec!["ok"] } else { words }
    }

    /// The statuses of RFC 5731, then those of RFC 3915, each once: both define `pendingDelete`.
    pub(crate) fn all_names(
        self,
        is_locked: bool,
        open_graces: impl Iterator<Item = BillableService>,
    ) -> Vec<&'static str> {
        let mut words = self.names(is_locked);
        let rgp_start = words.len();
        for word in open_graces.map(BillableService::grace_status).chain(self.stage.rgp_status()) {
            if !words.contains(&word) {
                words.push(word);
            }
        }
        words[rgp_start..].sort_unstable();
        words
    }
}

impl Policy {
    /// When the TLD starts to allow transfers of a domain with these dates.
    pub(crate) fn transfer_lock_end(&self, created: Timestamp, transferred: Option<Timestamp>) -> Timestamp {
        let after_create = created.plus_ms(days(self.lock_after_create_days));
        let wait = days(self.lock_after_transfer_days);
        transferred.map_or(after_create, |transferred| after_create.max(transferred.plus_ms(wait)))
    }
}

impl Domain {
    /// `None`: the domain is not in the zone. A verification case may also suspend it ([`verification::is_suspended`]).
    pub fn delegation(&self) -> Option<Delegation<'_>> {
        let on_hold = self.statuses.has(Status::ClientHold) || self.statuses.has(Status::ServerHold);
        let lives = matches!(
            self.stage,
            DomainStage::Active | DomainStage::Expired { .. } | DomainStage::PendingRestore { .. }
        );
        let Domain { hosts, attributes, ds, .. } = self;
        (lives && !on_hold && self.has_name_servers()).then_some(Delegation { hosts, attributes, ds })
    }

    /// Whether its TLD does not allow transfers yet.
    pub fn is_locked(&self, policy: &Policy, at: Timestamp) -> bool {
        at < self.locked_until(policy)
    }

    /// When its TLD starts to allow transfers.
    pub fn locked_until(&self, policy: &Policy) -> Timestamp {
        policy.transfer_lock_end(self.created, self.transferred)
    }

    /// `is_suspended`: whether a verification case suspends it.
    pub(crate) fn status_facts(&self, is_suspended: bool) -> StatusFacts {
        let mut stored = self.statuses;
        if self.stage.is_deleted() {
            // RFC 5731 section 2.3 forbids pendingDelete beside a prohibition of deletes
            stored = stored.iter().filter(|status| status.prohibits_delete()).fold(stored, Statuses::without);
        }

        let mut facts = StatusFacts {
            stored,
            stage: VisibleStage::of(&self.stage),
            is_pending_transfer: self.pending_transfer().is_some(),
            is_on_hold: false,
            has_name_servers: self.has_name_servers(),
        };
        if is_suspended || matches!(self.stage, DomainStage::OnHold { .. }) {
            facts.put_on_hold();
        }
        facts
    }

    /// The statuses of RFC 5731 at an instant; never empty. `is_suspended`: whether a verification case suspends it.
    pub fn status_names(&self, policy: &Policy, at: Timestamp, is_suspended: bool) -> Vec<&'static str> {
        self.status_facts(is_suspended).names(self.is_locked(policy, at))
    }

    /// The statuses of RFC 3915 at an instant, each once.
    pub fn rgp_statuses(&self, at: Timestamp) -> Vec<RgpStatus> {
        let stage = match self.stage {
            DomainStage::Active
            | DomainStage::Expired { .. }
            | DomainStage::OnHold { .. }
            | DomainStage::PendingCreate(_) => None,
            DomainStage::Redemption { until, .. }
            | DomainStage::PendingRestore { until, .. }
            | DomainStage::PendingDelete { until, .. } => {
                VisibleStage::of(&self.stage).rgp_status().map(|word| (word, until))
            }
        };
        let graces = self.open_graces(at).map(|grace| (grace.status_name(), grace.until));
        let mut all: Vec<_> =
            graces.chain(stage).map(|(word, until)| RgpStatus { name: word, until }).collect();
        // of several periods of one kind, show the one that ends last
        all.sort_unstable_by_key(|status| (status.name, std::cmp::Reverse(status.until)));
        all.dedup_by_key(|status| status.name);
        all
    }

    /// Notifies the sponsor of what the operator did with the domain.
    pub(super) fn notify_operation(
        &self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        tld: &Tld,
        operation: OperatorAction,
    ) -> Result<(), RuleError> {
        if ctx.by.is_operator() {
            let domain = self.state(ctx, name, tld, ctx.at)?;
            ctx.notify(self.sponsor, PollMessage::DomainOperated { domain, operation });
        }
        Ok(())
    }

    pub(crate) fn state(
        &self,
        db: &impl Read,
        name: &DomainName,
        tld: &Tld,
        at: Timestamp,
    ) -> Result<Box<DomainState>, RuleError> {
        let is_suspended = verification::is_suspended(db, name, self, &tld.policy)?;
        let words = self.status_names(&tld.policy, at, is_suspended);
        Ok(Box::new(DomainState {
            name: name.clone(),
            roid: domain::roid(self, tld),
            statuses: words.into_iter().map(str::to_owned).collect(),
            rgp: self.rgp_statuses(at).into_iter().map(|status| status.name.to_owned()).collect(),
            hosts: self
                .hosts
                .iter()
                .map(|id| Ok(host::load_linked(db, *id)?.name))
                .collect::<Result<_, RuleError>>()?,
            attributes: self.attributes.clone(),
            sponsor: registrar::handle_of(db, self.sponsor)?,
            created: self.created,
            updated: self.updated,
            expiry: self.expiry,
            transferred: self.transferred,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn public_facts_do_not_tell_where_a_hold_comes_from() {
        let with = |stored| StatusFacts {
            stored,
            stage: VisibleStage::Registered,
            is_pending_transfer: false,
            is_on_hold: false,
            has_name_servers: true,
        };
        let mut suspended = with(Statuses::default());
        suspended.put_on_hold();
        assert_eq!(suspended.public(), with(Statuses::default().with(Status::ServerHold)).public());
    }
}
