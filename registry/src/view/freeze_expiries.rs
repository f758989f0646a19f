//! The domains that a frozen registrar's customers could lose, because it can't renew them.

use super::{DOMAINS_MAX, DomainFilter, DomainItem, ViewCache, domains_by_expiry, state_time};
use crate::{
    DomainName, RuleError, domain,
    tld::{self, AtExpiry},
};
use std::collections::BTreeSet;
use storage::View;

/// How far ahead expiries are listed. Texts name this number.
const AHEAD_DAYS: u16 = 30;

/// A registrar's domains that expire within 30 days and are not renewed automatically, earliest first. These are at most
/// [`DOMAINS_MAX`].
///
/// # Errors
/// There is no such registrar.
pub fn freeze_expiries(db: &View, handle: &str) -> Result<Vec<DomainItem>, RuleError> {
    let tlds = tld::all(db)?
        .into_iter()
        .filter(|(_, tld)| tld.policy.at_expiry != AtExpiry::Renew || tld.policy.delete_at_expiry);
    let tlds: BTreeSet<DomainName> = tlds.map(|(name, _)| name).collect();
    let mut found = Vec::new();
    if tlds.is_empty() {
        return Ok(found);
    }

    let filter = DomainFilter {
        registrar: Some(handle.to_owned()),
        expires_before: Some(state_time(db).plus_days(AHEAD_DAYS)),
        ..DomainFilter::default()
    };
    let cache = ViewCache::default();
    let mut from: Option<String> = None;
    loop {
        let page = domains_by_expiry(db, &cache, &filter, from.as_deref(), DOMAINS_MAX)?;
        for item in page.domains {
            if item.name.parent().is_some_and(|tld| tlds.contains(&tld)) && !is_renewed(db, &item.name)? {
                found.push(item);
            }
        }
        from = page.next;
        if from.is_none() || found.len() >= DOMAINS_MAX {
            found.truncate(DOMAINS_MAX);
            return Ok(found);
        }
    }
}

fn is_renewed(db: &View, name: &DomainName) -> Result<bool, RuleError> {
    let policy = &tld::for_domain(db, name)?.policy;
    let is_cancelled = domain::by_name(db, name)?.is_some_and(|it| it.is_cancelled(policy));
    Ok(policy.at_expiry == AtExpiry::Renew && !is_cancelled || domain::is_exempt(db, name)?)
}
