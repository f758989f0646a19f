//! Withholds the removals of sources that take too many names out of a zone. All other changes are published.
//!
//! Registrars and the scheduler share one allowance, because one for each would let many of them empty the zone
//! together. Staff have their own. A withheld name keeps its records until staff approve, or the cause ends.

use super::{
    PublishedZone,
    publish::{self, checks::REMOVALS_ALWAYS_ALLOWED, next_version::ZoneDraft},
    records_of_name,
    removal_source::{Removal, RemovalSource, classify},
    reused_names,
};
use crate::{
    DomainId, DomainName, Feature, ObjectId, Timestamp, TldId,
    engine::{
        journal::JournalKey,
        rule::RuleContext,
        tables::{TLD, ZONE_WITHHELD},
    },
    poll::message::PollMessage,
    tld::{Policy, TldCache},
};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};
use storage::{Read, Record, StorageError};

/// What the guard remembers of a zone. It is empty before `Feature::RemovalsWithheldBySource`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemovalGuard {
    /// How many removals of each source are withheld; never 0.
    pub(super) withheld: BTreeMap<RemovalSource, u64>,
    /// How many were published in the hour of [`PublishedZone::peak`].
    pub(super) published: BTreeMap<RemovalSource, u64>,
    /// Removals that were withheld before this journal row must be checked again.
    pub(super) recheck: JournalKey,
    /// Staff's removals up to this journal row were approved in advance.
    pub(super) staff_approved: JournalKey,
    /// For each source, the journal row that last released its withheld removals.
    #[serde(with = "storage::Since::<6>")]
    pub(super) released: BTreeMap<RemovalSource, JournalKey>,
    /// For each source, the journal row that last withheld a removal.
    #[serde(with = "storage::Since::<10>")]
    pub(super) last_withheld: BTreeMap<RemovalSource, JournalKey>,
}

impl RemovalGuard {
    /// Makes the follower send the withheld names again.
    pub(super) fn recheck_at(&mut self, row: JournalKey) {
        if !self.withheld.is_empty() {
            self.recheck = row;
        }
    }

    /// The journal row of staff's last decision about withheld removals.
    pub(super) fn last_decision(&self) -> JournalKey {
        self.released.values().copied().fold(self.recheck, JournalKey::max)
    }

    fn has_released(&self, removal: &WithheldRemoval) -> bool {
        self.released.get(&removal.source).is_some_and(|row| removal.checked < *row)
    }

    fn release(&mut self, source: RemovalSource) {
        match self.withheld.get_mut(&source) {
            Some(count) if *count > 1 => *count -= 1,
            _ => {
                self.withheld.remove(&source);
            }
        }
    }

    pub(super) fn published_by(&self, source: RemovalSource) -> u64 {
        self.published.get(&source).copied().unwrap_or_default()
    }

    /// Whether `count` more removals are too many. `lost`: the zone's net loss with them, as far as it counts against the
    /// source's allowance.
    fn is_excessive(&self, source: RemovalSource, count: u64, lost: u64, allowed: u64) -> bool {
        let made = self.published_by(source) + count;
        if source == RemovalSource::Staff {
            return made.min(lost) > allowed;
        }

        // What waits counts against its own source, which would otherwise get a new allowance every hour.
        let waiting = self.withheld.get(&source).copied().unwrap_or_default();
        lost + waiting > allowed && made + waiting > REMOVALS_ALWAYS_ALLOWED
    }
}

/// A name that should have left its zone, and is still in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WithheldRemoval {
    source: RemovalSource,
    /// The domain that had the name then, if any.
    domain: Option<DomainId>,
    /// The journal row that last withheld it.
    checked: JournalKey,
    /// The zone's cursor when it was first withheld. The published records were right until then.
    #[serde(with = "storage::Since::<6>")]
    pub(super) since: JournalKey,
}

impl Record for WithheldRemoval {}

impl WithheldRemoval {
    pub(super) fn find(
        db: &impl Read,
        zone: &PublishedZone,
        name: &DomainName,
    ) -> Result<Option<WithheldRemoval>, StorageError> {
        if zone.guard.withheld.is_empty() {
            return Ok(None);
        }
        db.get(&ZONE_WITHHELD, &(zone.id, name.clone()))
    }

    /// Whether the same source still wants the same domain out of the zone `origin`.
    pub(super) fn is_current(
        &self,
        db: &impl Read,
        origin: &DomainName,
        name: &DomainName,
    ) -> Result<bool, StorageError> {
        let tlds = db.cached(TLD.meta(), TldCache::load)?;
        let Some(tld) = tlds.get(origin) else { return Ok(false) };
        if !records_of_name::delegation(db, &tlds, origin, name)?.0.is_empty() {
            return Ok(false);
        }
        let removal = classify(db, name, &tld.policy)?;
        Ok(removal.source == self.source && !self.is_registered_again(&removal))
    }

    /// Whether it stays withheld without another check.
    pub(super) fn is_settled(
        &self,
        db: &impl Read,
        origin: &DomainName,
        zone: &PublishedZone,
        name: &DomainName,
    ) -> Result<bool, StorageError> {
        Ok(self.checked > zone.guard.recheck
            && !zone.guard.has_released(self)
            && self.is_current(db, origin, name)?
            && !reused_names::leads_to_stranger(db, origin, zone, name)?)
    }

    fn is_registered_again(&self, removal: &Removal) -> bool {
        removal.domain.is_some() && removal.domain != self.domain
    }
}

/// The next names whose removals wait for a decision, sorted, at most `limit`.
pub fn withheld_after(
    db: &impl Read,
    zone: &PublishedZone,
    after: Option<&DomainName>,
    limit: usize,
) -> Result<Vec<(DomainName, RemovalSource)>, StorageError> {
    // After an approval, the rows stay until their names have left.
    if !zone.is_withholding() {
        return Ok(Vec::new());
    }
    let all = zone.id.name_keys();
    let from = after.map_or(Bound::Included(all.start), |name| Bound::Excluded((zone.id, name.clone())));
    let rows = db.range(&ZONE_WITHHELD, (from, Bound::Excluded(all.end))).take(limit);
    rows.map(|row| row.map(|((_, name), removal)| (name, removal.source))).collect()
}

/// Tells the registrars among `sources` how many of their removals are withheld, or released.
pub(super) fn notify_registrars(
    ctx: &mut RuleContext<'_>,
    zone: &DomainName,
    sources: impl Iterator<Item = (RemovalSource, u64)>,
    is_released: bool,
) -> Result<(), StorageError> {
    for (source, names) in sources {
        if let RemovalSource::Registrar(id) = source
            && Feature::WithheldRemovalNotices.is_on(ctx)?
        {
            ctx.notify(id, PollMessage::RemovalsWithheld { tld: zone.to_string(), names, is_released });
        }
    }
    Ok(())
}

/// What the guard decides about one batch.
pub(super) struct GuardDecision {
    /// The new values of the zone's fields.
    pub guard: RemovalGuard,
    pub peak: (Timestamp, u64),
    /// The names of the batch that keep their records.
    pub withheld: BTreeSet<DomainName>,
    /// The rows to write, and to remove.
    rows: BTreeMap<DomainName, Option<WithheldRemoval>>,
}

impl GuardDecision {
    /// `draft` has all changes of `names`. A source's removals in one batch are published or withheld together.
    pub(super) fn new<D: Read>(
        ctx: &RuleContext<'_>,
        draft: &ZoneDraft<'_, D>,
        zone: &PublishedZone,
        policy: &Policy,
        names: &[DomainName],
    ) -> Result<GuardDecision, StorageError> {
        let mut decision = GuardDecision {
            guard: zone.guard.clone(),
            peak: publish::checks::peak(zone, ctx.at),
            withheld: BTreeSet::new(),
            rows: BTreeMap::new(),
        };
        if decision.peak.0 != zone.peak.0 {
            decision.guard.published.clear();
        }
        let is_watched = Feature::RemovalsWithheldBySource.is_on(ctx)? && zone.is_watched(policy);
        let allowed = publish::checks::removals_allowed(decision.peak.1, policy.dns_shrink_max.0);

        let mut by_source: BTreeMap<RemovalSource, Vec<(&DomainName, Removal)>> = BTreeMap::new();
        let mut approved = 0;
        for name in names.iter().collect::<BTreeSet<_>>() {
            let old = WithheldRemoval::find(ctx, zone, name)?;
            if let Some(old) = &old {
                if is_watched && old.is_settled(ctx, draft.zone, zone, name)? {
                    decision.withheld.insert(name.clone());
                    continue;
                }
                decision.guard.release(old.source);
                decision.rows.insert(name.clone(), None);
            }
            if !is_watched || !draft.removes(name) {
                continue;
            }

            let removal = classify(ctx, name, policy)?;
            let is_approved =
                removal.source == RemovalSource::Staff && removal.changed <= zone.guard.staff_approved;
            let is_released =
                old.as_ref().is_some_and(|old| old.source == removal.source && zone.guard.has_released(old));
            if is_approved
                || is_released
                || draft.must_wait(name)?
                || reused_names::leads_to_stranger(ctx, draft.zone, zone, name)?
            {
                approved += 1;
            } else if !old.is_some_and(|old| old.is_registered_again(&removal)) {
                // A new registrant's name must never keep the servers of the former one.
                by_source.entry(removal.source).or_default().push((name, removal));
            }
        }

        // Approved and unavoidable removals count against nobody, and those of staff only against staff.
        decision.peak.1 = decision.peak.1.saturating_sub(approved);
        let remaining = draft.delegations(zone.delegations) + decision.withheld.len() as u64;
        let lost = decision.peak.1.saturating_sub(remaining);
        let of_staff = by_source.get(&RemovalSource::Staff).map_or(0, Vec::len) as u64;
        let lost_by_others =
            lost.saturating_sub(of_staff + decision.guard.published_by(RemovalSource::Staff));

        for (source, removals) in by_source {
            let count = removals.len() as u64;
            let lost = if source == RemovalSource::Staff { lost } else { lost_by_others };
            if !decision.guard.is_excessive(source, count, lost, allowed) {
                *decision.guard.published.entry(source).or_default() += count;
                continue;
            }
            *decision.guard.withheld.entry(source).or_default() += count;
            if Feature::DecisionsKeepTheirTarget.is_on(ctx)? {
                decision.guard.last_withheld.insert(source, ctx.row);
            }
            for (name, removal) in removals {
                let mut row =
                    WithheldRemoval { source, domain: removal.domain, checked: ctx.row, since: (0, 0) };
                if Feature::PurgeEndsAllReferences.is_on(ctx)? {
                    row.since = reused_names::correct_until(ctx, zone, name)?;
                }
                decision.rows.insert(name.clone(), Some(row));
                decision.withheld.insert(name.clone());
            }
        }
        Ok(decision)
    }

    pub(super) fn write_rows(&self, ctx: &mut RuleContext<'_>, zone: TldId) -> Result<(), StorageError> {
        for (name, new) in &self.rows {
            let key = (zone, name.clone());
            let old = ctx.get(&ZONE_WITHHELD, &key)?;
            ctx.set_row(&ZONE_WITHHELD, &key, old.as_ref(), new.as_ref())?;
        }
        Ok(())
    }
}
