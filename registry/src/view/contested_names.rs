//! Tells the names for which registrars may be racing from those that are plainly free.

use super::{ViewCache, state_time};
use crate::{
    Timestamp,
    engine::tables::{DOMAIN, LABEL_ENTRY, VARIANT_SET},
    launch,
    tld::{Policy, RegistrableRef},
};
use storage::{StorageError, View};

/// Whether something that may end at any moment stands in the way of a name's create: a domain, a variant, a reservation,
/// a launch or a falling fee. `name` is in lower case. If in doubt, the answer is yes.
///
/// Every create of a busy session asks this, so it uses the fingerprints in memory where it can.
pub fn may_be_contested(view: &View, cache: &ViewCache, name: &str) -> Result<bool, StorageError> {
    let tlds = cache.tlds(view)?;
    let Some(RegistrableRef { name, label, tld }) = tlds.registrable(name.as_bytes()) else {
        return Ok(true);
    };
    let policy = &tld.policy;
    if tld.import.is_some() || opens_in_steps(policy, state_time(view)) {
        return Ok(true);
    }
    if policy.has_launch() && launch::has_undecided(view, tld.id)? {
        return Ok(true);
    }

    let mut key = Vec::with_capacity(128);
    let may_have_variants = !policy.idn.is_empty()
        && (label.starts_with(b"xn--")
            || view.key_filter(&VARIANT_SET)?.may_contain(&(tld.id, label), &mut key)?);
    Ok(may_have_variants
        || view.key_filter(&DOMAIN)?.may_contain(&name, &mut key)?
        || view.key_filter(&LABEL_ENTRY)?.may_contain(&(tld.id, label), &mut key)?)
}

/// Whether a phase or the step of a fee is yet to end. Each end starts a race.
fn opens_in_steps(policy: &Policy, now: Timestamp) -> bool {
    policy.phases.iter().any(|phase| now < phase.until)
        || policy.early_access.as_ref().is_some_and(|early| now < early.until())
        || policy.drop_fee.is_some()
}
