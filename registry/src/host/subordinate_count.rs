//! The number of subordinate hosts of a domain. It is stored, so that nobody has to count: a registrar may check
//! hundreds of names at once, each below a domain with a thousand hosts.

use crate::{
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        tables::HOST_COUNT,
    },
    types::domain_name::DomainName,
};
use storage::{Read, StorageError};

/// How many subordinate hosts a domain has at most. An info of the domain lists them all.
pub const SUBORDINATES_MAX: u16 = 1000;

/// # Errors
/// The domain already has the most hosts allowed.
pub(crate) fn ensure_below_limit(db: &impl Read, domain: &DomainName) -> Result<(), RuleError> {
    if db.get(&HOST_COUNT, domain)?.is_none_or(|hosts| hosts < SUBORDINATES_MAX.into()) {
        return Ok(());
    }
    Err(Refusal::TooManySubordinates { domain: domain.to_string(), max: SUBORDINATES_MAX }.into())
}

/// Updates the counts when a host moves from one domain to another.
pub(super) fn update(
    ctx: &mut RuleContext<'_>,
    from: Option<DomainName>,
    to: Option<DomainName>,
) -> Result<(), StorageError> {
    if from == to {
        return Ok(());
    }
    if let Some(domain) = from {
        let hosts = ctx.get(&HOST_COUNT, &domain)?.unwrap_or_default();
        match hosts.saturating_sub(1) {
            0 => ctx.remove(&HOST_COUNT, &domain, &hosts)?,
            fewer => ctx.replace(&HOST_COUNT, &domain, &hosts, &fewer)?,
        }
    }
    let Some(domain) = to else { return Ok(()) };
    match ctx.get(&HOST_COUNT, &domain)? {
        Some(hosts) => ctx.replace(&HOST_COUNT, &domain, &hosts, &(hosts + 1)),
        None => ctx.insert(&HOST_COUNT, &domain, &1),
    }
}
