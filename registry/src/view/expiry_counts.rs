//! Counts the domains that expire soon.

use super::row_lookups::{indexed_domains, state_time};
use crate::{
    DomainName, RegistrarId,
    domain::{self, Domain, DomainStage},
    engine::{
        scheduler::TaskTarget,
        tables::{DOMAIN_SPONSOR, DUE},
    },
    indexes,
    types::time::DAY_MS,
};
use storage::{Read, StorageError, View};

const WEEK_MS: i64 = 7 * DAY_MS;

/// How many active domains expire in each of the next weeks: those of one registrar, or all. This reads a key for each of
/// them, and until the indexes are complete, many domains.
pub fn expiries_by_week<const WEEKS: usize>(
    db: &View,
    registrar: Option<RegistrarId>,
) -> Result<[u64; WEEKS], StorageError> {
    let now = state_time(db);
    let mut weeks = [0; WEEKS];
    if indexes::has_objects(db)? {
        for item in indexes::active_by_expiry(db, registrar, &(now.0, DomainName::lowest()))? {
            let week = usize::try_from((item?.0 - now.0) / WEEK_MS).unwrap_or(WEEKS);
            let Some(count) = weeks.get_mut(week) else { break };
            *count += 1;
        }
        return Ok(weeks);
    }

    let mut add = |domain: Option<Domain>| {
        let expiry =
            domain.filter(|domain| matches!(domain.stage, DomainStage::Active)).map(|domain| domain.expiry);
        let week = expiry.and_then(|at| usize::try_from((at.0 - now.0).div_euclid(WEEK_MS)).ok());
        if let Some(count) = week.and_then(|week| weeks.get_mut(week)) {
            *count += 1;
        }
    };

    if let Some(id) = registrar {
        for name in indexed_domains(db, &DOMAIN_SPONSOR, id) {
            add(domain::by_name(db, &name?)?);
        }
        return Ok(weeks);
    }

    let last = now.0 + WEEKS as i64 * WEEK_MS;
    for key in db.keys(&DUE, ..) {
        let (at, _, object) = key?;
        if at >= last {
            break;
        }
        if let TaskTarget::Domain(name) = object {
            add(domain::by_name(db, &name)?);
        }
    }

    Ok(weeks)
}
