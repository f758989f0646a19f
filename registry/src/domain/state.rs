//! How a domain is shown: the statuses that follow from its record, and its state in messages.

use super::{Domain, HostAttribute, Stage, life::days};
use crate::{
    dnssec::Ds,
    host,
    name::DomainName,
    news::{News, Operation},
    refusal::Stop,
    registrar, roid,
    rule::Act,
    status::Status,
    time::Timestamp,
    tld::{Policy, Tld},
    verification,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// A status of RFC 3915.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RgpStatus {
    pub word: &'static str,
    /// When it ends.
    pub until: Timestamp,
}

/// A domain as a message shows it: its state at that instant, without contacts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainState {
    pub name: DomainName,
    pub roid: String,
    /// The words of RFC 5731, never none.
    pub statuses: Vec<String>,
    /// The words of RFC 3915.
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
    /// Host objects by number.
    pub hosts: &'d [u64],
    /// Name servers in a zone without host objects, each with its glue.
    pub attributes: &'d [HostAttribute],
    pub ds: &'d [Ds],
}

impl Domain {
    /// `None`: the domain is not in the zone. Its holder's case may keep it out, too ([`verification::is_out`]).
    pub fn delegation(&self) -> Option<Delegation<'_>> {
        let on_hold = self.statuses.has(Status::ClientHold) || self.statuses.has(Status::ServerHold);
        let lives = matches!(self.stage, Stage::Active | Stage::PendingRestore { .. });
        let Domain { hosts, attributes, ds, .. } = self;
        (lives && !on_hold && self.has_name_servers()).then_some(Delegation { hosts, attributes, ds })
    }

    /// Whether its zone does not allow transfers yet.
    pub fn is_locked(&self, policy: &Policy, at: Timestamp) -> bool {
        at < self.locked_until(policy)
    }

    /// When its zone starts to allow transfers.
    pub fn locked_until(&self, policy: &Policy) -> Timestamp {
        let created = self.created.plus_ms(days(policy.lock_after_create_days));
        let wait = days(policy.lock_after_transfer_days);
        self.transferred.map_or(created, |transferred| created.max(transferred.plus_ms(wait)))
    }

    /// The words of RFC 5731 at an instant, never none. `is_out`: whether its holder's case keeps it out of the zone.
    pub fn status_words(&self, policy: &Policy, at: Timestamp, is_out: bool) -> Vec<&'static str> {
        let has = |status| self.statuses.has(status);
        let (deleted, pending) = (self.stage.is_deleted(), self.pending_transfer().is_some());
        let locked = !pending && !has(Status::ServerTransferProhibited) && self.is_locked(policy, at);
        let on_hold = is_out || matches!(self.stage, Stage::OnHold { .. });
        let computed = [
            (deleted, "pendingDelete"),
            (pending, "pendingTransfer"),
            (locked, "serverTransferProhibited"),
            (on_hold && !has(Status::ServerHold), "serverHold"),
            (!self.has_name_servers(), "inactive"),
        ];
        // RFC 5731 section 2.3 forbids pendingDelete beside a prohibition of deletes
        let stored = self.statuses.iter().filter(|status| !(deleted && status.stops_delete()));
        let computed = computed.into_iter().filter(|(applies, _)| *applies).map(|(_, word)| word);
        let words: Vec<_> = stored.map(Status::word).chain(computed).collect();
        if words.is_empty() { vec!["ok"] } else { words }
    }

    /// The statuses of RFC 3915 at an instant, each word once.
    pub fn rgp_statuses(&self, at: Timestamp) -> Vec<RgpStatus> {
        let stage = match self.stage {
            Stage::Active | Stage::OnHold { .. } => None,
            Stage::Redemption { until, .. } => Some(("redemptionPeriod", until)),
            Stage::PendingRestore { until, .. } => Some(("pendingRestore", until)),
            Stage::PendingDelete { until, .. } => Some(("pendingDelete", until)),
        };
        let graces = self.open_graces(at).map(|grace| (grace.word(), grace.until));
        let mut all: Vec<_> = graces.chain(stage).map(|(word, until)| RgpStatus { word, until }).collect();
        // of several periods of one kind, show the one that ends last
        all.sort_unstable_by_key(|status| (status.word, std::cmp::Reverse(status.until)));
        all.dedup_by_key(|status| status.word);
        all
    }

    /// Notifies the sponsor of what the operator did with the domain.
    ///
    /// # Errors
    /// A storage fault.
    pub(super) fn tell_operation(
        &self,
        act: &mut Act<'_>,
        name: &DomainName,
        tld: &Tld,
        operation: Operation,
    ) -> Result<(), Stop> {
        if act.by.is_operator() {
            let domain = self.state(act, name, tld, act.at)?;
            act.notify(self.sponsor, News::DomainOperated { domain, operation });
        }
        Ok(())
    }

    /// # Errors
    /// A storage fault.
    pub(crate) fn state(
        &self,
        db: &impl Read,
        name: &DomainName,
        tld: &Tld,
        at: Timestamp,
    ) -> Result<Box<DomainState>, Stop> {
        let is_out = verification::is_out(db, name, self, &tld.policy)?;
        let words = self.status_words(&tld.policy, at, is_out);
        Ok(Box::new(DomainState {
            name: name.clone(),
            roid: roid::domain(self, tld),
            statuses: words.into_iter().map(str::to_owned).collect(),
            rgp: self.rgp_statuses(at).into_iter().map(|status| status.word.to_owned()).collect(),
            hosts: self
                .hosts
                .iter()
                .map(|id| Ok(host::linked(db, *id)?.name))
                .collect::<Result<_, Stop>>()?,
            attributes: self.attributes.clone(),
            sponsor: registrar::handle_of(db, self.sponsor)?,
            created: self.created,
            updated: self.updated,
            expiry: self.expiry,
            transferred: self.transferred,
        }))
    }
}
