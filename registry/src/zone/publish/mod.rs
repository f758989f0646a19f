//! Publishes a zone: applies the registry's changes to it, under a new serial.
//!
//! This folder leads from the journal to a checked version of a zone. It may not know DNS messages or sockets.

mod affected_names;
pub(crate) mod checks;
pub(crate) mod journal_follower;
pub(crate) mod next_version;

use super::{
    PublicationHold, PublishedZone, RecordsChange, ZoneDiff, ZoneNode,
    removal_guard::{GuardDecision, notify_registrars},
    soa_serial, sort_key,
};
use crate::{
    TldId,
    engine::{
        event::Event,
        feature::Feature,
        journal::JournalKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{ZONE, ZONE_DIFFERENCE, ZONE_NODE},
    },
    tld::{self, Tld},
    types::domain_name::DomainName,
};
use next_version::{NodeChange, ZoneDraft};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, StorageError};

/// How many names one command can have; this takes some milliseconds, in which nothing else is written.
pub const BATCH_MAX: usize = 500;
/// How many differences are stored, and how many names they can have. Servers that are further behind get the whole
/// zone.
const DIFFS_MAX: u64 = 5_000;
const DIFF_NAMES_MAX: u64 = 100_000;
/// How many old differences one command deletes.
const DROP_MAX: usize = 8;

/// Recalculates the records of the given names and publishes those that differ. The follower lists the names. The
/// records are calculated here, so it does no harm if a name is listed unnecessarily or twice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZonePublish {
    pub zone: DomainName,
    pub names: Vec<DomainName>,
    /// After these names, all changes up to this journal row are published; `None`: more names wait.
    pub upto: Option<JournalKey>,
    /// Purged names that old delegations still lead to, sorted. Nothing new is published at or below them.
    #[serde(with = "storage::Since::<6>")]
    pub blocked: Vec<DomainName>,
    /// Like `upto`, if only blocked names still wait. The cursor stays back, so that the next leader finds them too.
    #[serde(with = "storage::Since::<6>")]
    pub unblocked_upto: Option<JournalKey>,
}

impl Rule for ZonePublish {
    fn object(&self) -> String {
        self.zone.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.zone.to_string() };
        let tld = tld::by_name(ctx, &self.zone)?.ok_or_else(missing)?;

        let old = ctx.get(&ZONE, &self.zone)?;
        let was = old.clone().unwrap_or_else(|| PublishedZone::new(tld.id, ctx.at));
        let is_unwanted = was.serial.is_none() && tld.policy.dns.servers.is_empty();
        if was.is_stopped() || is_unwanted || self.names.len() > BATCH_MAX {
            return Err(RuleError::Superseded);
        }

        let mut draft = self.draft(&*ctx, &was, &tld, &BTreeSet::new())?;
        let decision = GuardDecision::new(&*ctx, &draft, &was, &tld.policy, &self.names)?;
        if !decision.withheld.is_empty() {
            draft = self.draft(&*ctx, &was, &tld, &decision.withheld)?;
        }
        let delegations = draft.delegations(was.delegations);

        // A failed check is no refusal, because that would undo the hold on which staff have to decide.
        if let Some(failure) = checks::check_version(&mut draft, &was, &tld.policy, delegations, ctx.at)? {
            let held = Some(PublicationHold { at: ctx.at, failure });
            write(
                ctx,
                &self.zone,
                old.as_ref(),
                &PublishedZone { held, is_hold_lifted: false, ..was.clone() },
            )?;
            return Ok(Reply::Ok);
        }

        let changes = draft.changes();
        let nodes = draft.nodes;
        let mut new = PublishedZone {
            dns: tld.policy.dns,
            delegations,
            peak: decision.peak,
            guard: decision.guard.clone(),
            ..was.clone()
        };
        if new.is_withholding() != was.is_withholding() {
            new.is_hold_lifted = was.is_withholding();
        }
        let is_last_batch = self.upto.or(self.unblocked_upto).is_some();
        new.move_cursor(self, ctx);
        new.is_next_at_once &= !is_last_batch;
        new.is_partial = new.is_next_at_once;
        let is_incremental = new.dns == was.dns && !was.is_partial;
        let is_changed = !changes.is_empty() || !is_incremental;
        if new.serial.is_some() && is_changed && !new.is_partial {
            new.advance_serial(ctx, changes, is_incremental)?;
        }

        // A new zone gets its serial only with the last batch, so that it is never served incomplete.
        let opens = was.serial.is_none() && is_last_batch;
        if opens {
            new.serial = Some(soa_serial::next(None, ctx.at));
            (new.at, new.opened) = (ctx.at, ctx.at);
        }
        if opens || (was.serial.is_some() && !is_incremental) {
            // the zone above, if there is one, has to update its delegation
            ctx.emit(Event::Delegation { name: self.zone.clone() });
        }

        let newly_withheld = new.withheld().filter(|(source, _)| !was.guard.withheld.contains_key(source));
        notify_registrars(ctx, &self.zone, newly_withheld, false)?;
        decision.write_rows(ctx, tld.id)?;
        write_nodes(ctx, &self.zone, tld.id, nodes)?;
        write(ctx, &self.zone, old.as_ref(), &new)?;
        Ok(Reply::Ok)
    }
}

impl ZonePublish {
    /// The next version, in which the `withheld` names keep their delegations.
    fn draft<'d, D: Read>(
        &'d self,
        db: &'d D,
        was: &PublishedZone,
        tld: &Tld,
        withheld: &BTreeSet<DomainName>,
    ) -> Result<ZoneDraft<'d, D>, StorageError> {
        let mut draft = ZoneDraft::new(db, &self.zone, tld.id)?.blocking(&self.blocked);
        draft.visit_apex(&was.dns, &tld.policy.dns)?;
        for name in &self.names {
            if withheld.contains(name) {
                draft.refresh(name)?;
            } else {
                draft.visit(name)?;
            }
        }
        Ok(draft)
    }
}

impl PublishedZone {
    fn move_cursor(&mut self, publish: &ZonePublish, ctx: &RuleContext<'_>) {
        self.cursor = self.cursor.max(publish.upto.unwrap_or_default());
        let published = self.cursor.max(publish.unblocked_upto.unwrap_or_default());
        if self.approved.is_some_and(|approved| approved <= published) {
            // losses are counted from here on
            (self.approved, self.peak) = (None, (ctx.at, self.delegations));
            self.guard.published.clear();
            self.guard.withheld.clear();
        }
    }

    /// Assigns the next serial and stores the difference. If the zone's own records changed, there is no difference to
    /// store.
    fn advance_serial(
        &mut self,
        ctx: &mut RuleContext<'_>,
        changes: Vec<RecordsChange>,
        is_incremental: bool,
    ) -> Result<(), StorageError> {
        let from = self.serial.unwrap_or_default();
        let to = soa_serial::next(self.serial, ctx.at);
        (self.serial, self.at) = (Some(to), ctx.at);
        if is_incremental {
            self.diff_names += changes.len() as u64;
            ctx.insert(&ZONE_DIFFERENCE, &(self.id, self.diff_range.1), &ZoneDiff { from, to, changes })?;
            self.diff_range.1 += 1;
        } else {
            self.force_full_transfer();
        }
        self.drop_old(ctx)
    }

    /// Makes every server fetch the whole zone once.
    pub(super) fn force_full_transfer(&mut self) {
        (self.diff_range.0, self.diff_names) = (self.diff_range.1, 0);
    }

    /// Deletes some old differences: those above the limit, and those that no longer lead to the present serial.
    fn drop_old(&mut self, ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
        if !self.is_full() && !self.has_stale_diffs(ctx)? {
            return Ok(());
        }

        // Differences are large, so only those that go are decoded.
        let oldest =
            ctx.row_keys(&ZONE_DIFFERENCE, (self.id, 0)..(self.id, self.diff_range.1)).take(DROP_MAX);
        for key in oldest.collect::<Result<Vec<_>, _>>()? {
            let is_served = key.1 >= self.diff_range.0;
            if is_served && !self.is_full() {
                break;
            }
            let Some(difference) = ctx.get(&ZONE_DIFFERENCE, &key)? else { continue };
            if is_served {
                self.diff_range.0 = key.1 + 1;
                self.diff_names = self.diff_names.saturating_sub(difference.changes.len() as u64);
            }
            ctx.remove(&ZONE_DIFFERENCE, &key, &difference)?;
        }
        Ok(())
    }

    fn is_full(&self) -> bool {
        self.diff_range.1 - self.diff_range.0 > DIFFS_MAX || self.diff_names > DIFF_NAMES_MAX
    }

    fn has_stale_diffs(&self, ctx: &RuleContext<'_>) -> Result<bool, StorageError> {
        match self.diff_range.0.checked_sub(1) {
            Some(before) => ctx.has(&ZONE_DIFFERENCE, &(self.id, before)),
            None => Ok(false),
        }
    }
}

/// Makes a zone that is in service keep its serial until it has all changes that wait, such as those of an import.
pub(crate) fn publish_next_at_once(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), StorageError> {
    match ctx.get(&ZONE, name)? {
        Some(old) if old.serial.is_some() && Feature::WholeZoneAfterImport.is_on(ctx)? => {
            write(ctx, name, Some(&old), &PublishedZone { is_next_at_once: true, ..old.clone() })
        }
        _ => Ok(()),
    }
}

/// The only function that writes a zone's row.
pub(super) fn write(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: Option<&PublishedZone>,
    new: &PublishedZone,
) -> Result<(), StorageError> {
    match old {
        Some(old) if old == new => Ok(()),
        Some(old) => ctx.replace(&ZONE, name, old, new),
        None => ctx.insert(&ZONE, name, new),
    }
}

fn write_nodes(
    ctx: &mut RuleContext<'_>,
    zone: &DomainName,
    id: TldId,
    nodes: BTreeMap<DomainName, NodeChange>,
) -> Result<(), StorageError> {
    for (name, NodeChange { old: was, new: is }) in nodes.into_iter().filter(|(_, pair)| pair.old != pair.new)
    {
        let key = (id, sort_key(zone, &name));
        let was = Some(was).filter(|node| !node.is_empty());
        let is = Some(is).filter(|node| !node.is_empty());
        match (was, is) {
            (Some(was), Some(is)) => ctx.replace(&ZONE_NODE, &key, &was, &is)?,
            (Some(was), None) => ctx.remove(&ZONE_NODE, &key, &was)?,
            (None, Some(is)) => ctx.insert(&ZONE_NODE, &key, &is)?,
            (None, None) => {}
        }
    }
    Ok(())
}

impl ZoneNode {
    fn is_empty(&self) -> bool {
        *self == ZoneNode::default()
    }
}
