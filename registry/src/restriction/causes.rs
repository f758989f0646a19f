//! Why a domain has each of its server statuses, and the statuses that staff set directly.

use super::{Origin, Restrictions, StaffMeasure, StaffStatuses, StatusUpdate, by_name, write};
use crate::{
    DomainName, Feature, Timestamp,
    domain::{Domain, DomainStage},
    engine::{refusal::RuleError, rule::RuleContext},
    tld::{self, Policy},
    types::epp_status::{Status, Statuses},
    verification,
};
use std::fmt;
use storage::{Read, StorageError};
use words::words;

/// Why a domain has a server status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// Staff set it before measures were recorded, or it was imported.
    Staff,
    Measure(StaffMeasure),
    /// The registrant was not verified in time.
    Verification,
    Expiry,
    /// The TLD allows no transfer so soon after a create or a transfer.
    TransferPolicy,
    /// A case, by its number.
    Case(u64),
    RegistryLock,
}

words! {
    /// A [`Cause`] without its data.
    pub enum CauseKind {
        Staff = "staff",
        Verification = "verification",
        Expiry = "expiry",
        TransferPolicy = "transfer_policy",
        Case = "case",
        RegistryLock = "registry_lock",
    }
}

impl Cause {
    pub fn kind(self) -> CauseKind {
        match self {
            Cause::Staff | Cause::Measure(_) => CauseKind::Staff,
            Cause::Verification => CauseKind::Verification,
            Cause::Expiry => CauseKind::Expiry,
            Cause::TransferPolicy => CauseKind::TransferPolicy,
            Cause::Case(_) => CauseKind::Case,
            Cause::RegistryLock => CauseKind::RegistryLock,
        }
    }
}

impl From<Origin> for Cause {
    fn from(origin: Origin) -> Cause {
        match origin {
            Origin::Case(number) => Cause::Case(number),
            Origin::RegistryLock => Cause::RegistryLock,
        }
    }
}

/// The text is stored in the journal: never reword it.
impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Cause::Case(number) => write!(f, "case {number}"),
            Cause::Measure(measure) => write!(f, "staff {}", measure.as_str()),
            other => f.write_str(&other.kind().as_str().replace('_', " ")),
        }
    }
}

impl Restrictions {
    /// The cases and the lock that want a status.
    fn causes_of(&self, status: Status) -> impl Iterator<Item = Cause> {
        let wanting = self.all.iter().filter(move |(_, restriction)| restriction.statuses().has(status));
        wanting.map(|(origin, _)| Cause::from(*origin))
    }
}

/// Every server status of a domain at an instant with each of its causes, sorted.
pub fn causes(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
    at: Timestamp,
) -> Result<Vec<(Status, Cause)>, StorageError> {
    let row = by_name(db, name)?;
    let held = StaffStatuses::load(db, domain.id.0)?;
    let mut all = Vec::new();
    for status in domain.statuses.iter().filter(|status| !status.is_client_status()) {
        if row.as_ref().is_none_or(|row| row.staff.has(status)) {
            all.extend(held.causes_of(status));
        }
        all.extend(row.iter().flat_map(|row| row.causes_of(status)).map(|cause| (status, cause)));
    }

    let waits = domain.pending_transfer().is_none() && domain.is_locked(policy, at);
    let computed = [
        (verification::is_suspended(db, name, domain, policy)?, Status::ServerHold, Cause::Verification),
        (matches!(domain.stage, DomainStage::OnHold { .. }), Status::ServerHold, Cause::Expiry),
        (waits, Status::ServerTransferProhibited, Cause::TransferPolicy),
    ];
    all.extend(
        computed.into_iter().filter(|(applies, ..)| *applies).map(|(_, status, cause)| (status, cause)),
    );

    all.sort_unstable();
    Ok(all)
}

/// Applies the status lists of an update, and returns the domain's statuses. Staff add and remove only their own.
pub(crate) fn update_staff_statuses(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    update: &StatusUpdate<'_>,
) -> Result<Statuses, RuleError> {
    let is_empty = update.add.is_empty() && update.rem.is_empty();
    if ctx.acts_as_client() || is_empty || !Feature::StatusCauses.is_on(ctx)? {
        return domain.statuses.apply_update(ctx, update.add, update.rem);
    }

    let all = causes(ctx, name, domain, &tld::for_domain(ctx, name)?.policy, ctx.at)?;
    let Some(old) = by_name(ctx, name)? else { return update.apply(ctx, domain.statuses, &all) };
    let new = Restrictions { staff: update.apply(ctx, old.staff, &all)?, ..old.clone() };
    write(ctx, name, Some(&old), Some(&new))?;
    Ok(new.union(domain.statuses))
}
