//! The operator's decisions about the publication of a zone. A change of the policy can lift a hold, too.

use super::{
    PublicationHold, PublishedZone, RemovalSource, ZoneCheckFailure, publish::write,
    removal_guard::notify_registrars, soa_serial,
};
use crate::{
    DomainName,
    engine::{
        feature::Feature,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::ZONE,
    },
    tld::Policy,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneDecide {
    pub zone: String,
    pub decision: ZoneDecision,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ZoneDecision {
    /// Stops publication. The present version stays in service.
    Freeze,
    Unfreeze,
    /// What the checks stopped is correct, including all changes in the registry until now.
    Approve,
    /// What the checks stopped is never published. The zone is built again from the present state of the registry, and
    /// checked again.
    Discard,
    /// The next serial must be higher than this one, which a secondary has from before a restore.
    RaiseSerial(u32),
    /// The removals of this source that are withheld now are correct. Those of others stay withheld.
    Release(RemovalSource),
}

impl ZoneDecision {
    /// The sources whose withheld removals it publishes, each with their number.
    pub fn released(self, zone: &PublishedZone) -> impl Iterator<Item = (RemovalSource, u64)> {
        zone.withheld().filter(move |(source, _)| {
            self == ZoneDecision::Approve || self == ZoneDecision::Release(*source)
        })
    }
}

impl Rule for ZoneDecide {
    fn object(&self) -> String {
        self.zone.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let name = CommandField::Object.parse_name(&self.zone)?;
        let missing = || self.refuse("it is not published: its policy's key dns names no name servers");
        let old = ctx.get(&ZONE, &name)?.ok_or_else(missing)?;

        let mut new = old.clone();
        match (self.decision, &old.held) {
            (ZoneDecision::Freeze, _) if old.frozen => {
                return Err(self.refuse("it is frozen already").into());
            }
            (ZoneDecision::Unfreeze, _) if !old.frozen => return Err(self.refuse("it is not frozen").into()),
            (ZoneDecision::Freeze | ZoneDecision::Unfreeze, _) => new.frozen = !old.frozen,
            (ZoneDecision::Approve, None) if old.is_withholding() => new.approved = Some(ctx.row),
            (ZoneDecision::Discard, None) if old.is_withholding() => {}
            (ZoneDecision::Discard, None) if old.is_hold_lifted => new.is_hold_lifted = false,
            (ZoneDecision::Approve | ZoneDecision::Discard, None) => {
                return Err(self.refuse("nothing was stopped that could be decided on").into());
            }
            (ZoneDecision::Approve, Some(PublicationHold { failure, .. })) => {
                self.check_approval(failure)?;
                (new.held, new.approved) = (None, Some(ctx.row));
            }
            (ZoneDecision::Discard, Some(_)) => new.held = None,
            (ZoneDecision::RaiseSerial(min), _) => self.raise(&mut new, min, ctx)?,
            (ZoneDecision::Release(_), _) if self.decision.released(&old).next().is_none() => {
                return Err(self.refuse("no removal of this source is withheld").into());
            }
            (ZoneDecision::Release(source), _) => {
                new.guard.released.insert(source, ctx.row);
            }
        }
        notify_registrars(ctx, &name, self.decision.released(&old), true)?;
        if matches!(self.decision, ZoneDecision::Approve | ZoneDecision::Discard) {
            new.guard.recheck_at(ctx.row);
        }

        write(ctx, &name, Some(&old), &new)?;
        Ok(Reply::Ok)
    }
}

impl ZoneDecide {
    fn refuse(&self, reason: &str) -> Refusal {
        Refusal::ZoneState { zone: self.zone.clone(), reason: reason.into() }
    }

    fn check_approval(&self, failure: &ZoneCheckFailure) -> Result<(), Refusal> {
        if failure.is_approvable() {
            return Ok(());
        }
        Err(self
            .refuse(&format!("{failure}; that can't be approved: mend it, then discard what was stopped")))
    }

    fn raise(&self, zone: &mut PublishedZone, min: u32, ctx: &RuleContext<'_>) -> Result<(), Refusal> {
        if !zone.serial.is_some_and(|serial| soa_serial::is_later(min, serial)) {
            return Err(self.refuse("its serial is not below that one"));
        }
        zone.serial = Some(soa_serial::next(Some(min), ctx.at));
        zone.at = ctx.at;
        zone.force_full_transfer();
        Ok(())
    }
}

/// Lifts a hold whose cause may be gone. If it is not, the next version is held again.
pub(crate) fn recheck_after_policy_change(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    was: &Policy,
    is: &Policy,
) -> Result<(), StorageError> {
    let Some(old) = ctx.get(&ZONE, name)? else { return Ok(()) };
    let is_affected = old.held.as_ref().is_some_and(|hold| match hold.failure {
        ZoneCheckFailure::Shrinks { .. } => was.dns_shrink_max != is.dns_shrink_max,
        _ => was.dns != is.dns,
    });
    let mut new = old.clone();
    if is_affected && Feature::PolicyChangeRechecksZone.is_on(ctx)? {
        new.held = None;
        new.is_hold_lifted = true;
    }
    if was.dns_shrink_max != is.dns_shrink_max {
        new.guard.recheck_at(ctx.row);
    }
    write(ctx, name, Some(&old), &new)
}
