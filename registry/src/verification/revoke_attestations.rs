//! Revokes a registrar's attestations. The claims lose their verification and the registrants are asked again. This runs in
//! daily batches, so that one decision can't take a great many names out of the zones on the same day.

use super::{
    Claim, Claims, Verifier,
    triggers::{RecheckReason, recheck_all},
};
use crate::{
    ContactId, DAY_MS, Feature, RegistrarId, TaskName,
    contact::{self, Contact},
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{CONTACT, REVOCATION, TLD},
    },
    registrar,
    tld::TldCache,
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Read, Record, StorageError};

/// How many contacts one step examines.
const SCANNED_MAX: usize = 5_000;

/// Revokes the attestations that a registrar sent on a day or later, and accepts no more from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokeAttestations {
    pub handle: String,
    pub since: Timestamp,
}

/// The progress of revoking a registrar's attestations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttestationRevocation {
    since: Timestamp,
    /// The last contact that was examined.
    after: ContactId,
    next: Timestamp,
}

impl Record for AttestationRevocation {}

impl AttestationRevocation {
    /// When the next batch runs.
    pub fn next(&self) -> ScheduledTask {
        ScheduledTask { at: self.next, kind: TaskKind::Verification }
    }
}

impl Rule for RevokeAttestations {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let id = registrar::stop_attestations(ctx, &self.handle)?;
        let old = ctx.get(&REVOCATION, &id)?;
        let since = old.map_or(self.since, |old| old.since.min(self.since));
        write(ctx, id, old, Some(AttestationRevocation { since, after: ContactId::NONE, next: ctx.at }))?;
        Ok(Reply::Ok)
    }
}

fn write(
    ctx: &mut RuleContext<'_>,
    id: RegistrarId,
    old: Option<AttestationRevocation>,
    new: Option<AttestationRevocation>,
) -> Result<(), StorageError> {
    match (&old, &new) {
        (None, Some(new)) => ctx.insert(&REVOCATION, &id, new)?,
        (Some(old), Some(new)) => ctx.replace(&REVOCATION, &id, old, new)?,
        (Some(old), None) => ctx.remove(&REVOCATION, &id, old)?,
        (None, None) => {}
    }
    let next = |revocation: &AttestationRevocation| revocation.next();
    scheduler::reschedule(ctx, &TaskTarget::Revocation(id), old.as_ref().map(next), new.as_ref().map(next))
}

/// When the next batch of this registrar's attestations is revoked.
pub(crate) fn next_revocation_task(
    db: &impl Read,
    id: RegistrarId,
) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&REVOCATION, &id)?.map(|revocation| revocation.next()))
}

/// Revokes the next batch of a registrar's attestations. Returns the task's name in the journal.
pub(crate) fn run_revocation_task(ctx: &mut RuleContext<'_>, id: RegistrarId) -> Result<TaskName, RuleError> {
    let old = ctx.get(&REVOCATION, &id)?.ok_or(RuleError::Superseded)?;
    let tlds = ctx.cached(TLD.meta(), TldCache::load)?;

    // Each revocation can lead to a suspension, so the strictest suspension limit sets the pace.
    let limits =
        tlds.names().filter(|(_, tld)| !tld.policy.verify.is_empty()).map(|(_, tld)| tld.policy.verify_brake);
    let max = usize::try_from(limits.min().unwrap_or(u32::MAX)).unwrap_or(usize::MAX).min(SCANNED_MAX);

    let some = ctx.range(&CONTACT, (Bound::Excluded(old.after), Bound::Unbounded)).take(SCANNED_MAX);
    let some = some.collect::<Result<Vec<_>, StorageError>>()?;
    let is_over = some.len() < SCANNED_MAX;

    let mut last = old.after;
    let mut asked = 0;
    for (contact_id, contact) in some {
        if asked == max {
            write(
                ctx,
                id,
                Some(old),
                Some(AttestationRevocation { after: last, next: ctx.at.plus_ms(DAY_MS), ..old }),
            )?;
            return Ok(TaskName::Distrust);
        }

        let revoked = attested_claims(&contact, id, old.since);
        if !revoked.is_empty() {
            contact::ensure_current(ctx, &contact)?;
            let mut new = contact.clone();
            new.verification.forget(revoked);
            contact::write(ctx, contact_id, Some(&contact), Some(&mut new))?;
            recheck_all(ctx, contact_id, &new, RecheckReason::Revoked(revoked))?;
            asked += 1;
        }
        last = contact_id;
    }

    // Reading thousands of contacts is a tick's work, even if few of them were changed.
    let is_full = !is_over && Feature::SizeIndexes.is_on(&*ctx)?;
    ctx.count_changed(if is_full { scheduler::TICK_MAX.into() } else { asked });
    write(ctx, id, Some(old), (!is_over).then_some(AttestationRevocation { after: last, ..old }))?;
    Ok(TaskName::Distrust)
}

/// The claims that are verified only by this registrar's attestation.
fn attested_claims(contact: &Contact, registrar: RegistrarId, since: Timestamp) -> Claims {
    let is_its = |claim: &Claim| {
        let verified_claim = contact.verification.verified_claim(*claim);
        verified_claim.is_some_and(|verified_claim| {
            verified_claim.by == Verifier::Registrar(registrar) && verified_claim.received >= since
        })
    };
    Claim::ALL.into_iter().filter(is_its).collect()
}
