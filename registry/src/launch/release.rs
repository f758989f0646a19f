//! Claims for names that were withheld (section 2.4.3 of ICANN's RPM requirements).
//!
//! Once the claims period of a TLD with `icann = true` has begun, each name that is released gets 90 days of claims. Lists
//! release single labels, whose dates are stored. A policy can release countless names, as when a pattern is removed, so
//! the former policy is stored instead. A name that is still withheld has claims too: staff or a token release it by
//! registering it.

use crate::{
    DomainName, Feature, Timestamp, TldId,
    engine::{
        rule::RuleContext,
        tables::{FORMER_LABEL_RULES, LABEL_CLAIMS, LABEL_ENTRY, RELEASE_CLAIMS},
    },
    idn,
    tld::{self, DnsPolicy, LabelLength, LabelPattern, Policy, Tld},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError};

/// The claims that ICANN requires after the start of general availability, and after a release.
pub const CLAIMS_DAYS: u16 = 90;

/// The end of the claims for one released label, or for the last release in a TLD.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleaseClaims {
    until: Timestamp,
}

impl Record for ReleaseClaims {}

/// A TLD before a change of its policy. The names that it withheld have claims.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerLabelRules {
    until: Timestamp,
    tld: Tld,
}

impl Record for FormerLabelRules {}

impl Policy {
    fn has_begun_claims(&self, at: Timestamp) -> bool {
        self.phases.iter().any(|phase| phase.is_claims() && phase.from <= at)
    }

    /// Whether this policy may free names that `old` withholds in the TLD `name`, apart from the lists.
    pub fn releases_names(&self, old: &Policy, name: &DomainName) -> bool {
        // The first match decides, so a row without a status is an exception to those after it.
        let exceptions = |rows: &[LabelPattern]| -> Vec<String> {
            rows.iter()
                .filter(|row| row.status.is_none())
                .map(|row| row.pattern.as_str().to_owned())
                .collect()
        };
        let is_kept = |(n, was): (usize, &LabelPattern)| {
            let known = exceptions(&old.patterns[..n]);
            let position =
                self.patterns.iter().position(|is| is.pattern == was.pattern && is.status.is_some());
            position.is_some_and(|end| exceptions(&self.patterns[..end]).iter().all(|it| known.contains(it)))
        };

        let domain_above = |owner: &str| {
            let relative = owner.strip_suffix(name.as_str())?.strip_suffix('.')?;
            name.child(relative.rsplit('.').next()?)
        };
        let records = old.dns.own_records(name);
        let mut with_records = records.iter().filter_map(|record| domain_above(&record.owner));

        !old.patterns.iter().enumerate().filter(|(_, row)| row.status.is_some()).all(is_kept)
            || self.label_length.0 < old.label_length.0
            || self.label_length.1 > old.label_length.1
            || old.idn_only && !self.idn_only
            || with_records.any(|domain| !self.dns.has_records_in(domain.as_str().as_bytes()))
    }
}

/// Whether ICANN requires claims for the names that a TLD releases at an instant. `policy` is the TLD's own, or the one that
/// replaces it.
pub fn release_needs_claims(
    db: &impl Read,
    tld: &Tld,
    policy: &Policy,
    at: Timestamp,
) -> Result<bool, StorageError> {
    Ok(policy.icann
        && (policy.has_begun_claims(at)
            || tld.policy.has_begun_claims(at)
            || db.has(&RELEASE_CLAIMS, &tld.id)?))
}

fn applies(db: &impl Read, tld: &Tld, policy: &Policy, at: Timestamp) -> Result<bool, StorageError> {
    Ok(release_needs_claims(db, tld, policy, at)? && Feature::ClaimsAfterRelease.is_on(db)?)
}

/// Whether the 90 days of any release in a TLD are running.
pub(crate) fn has_recent_release(db: &impl Read, tld: &Tld, at: Timestamp) -> Result<bool, StorageError> {
    Ok(tld.policy.icann && db.get(&RELEASE_CLAIMS, &tld.id)?.is_some_and(|claims| at < claims.until))
}

/// Whether a name has claims because it is withheld, or was released in the last 90 days.
pub(super) fn has_claims(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    at: Timestamp,
) -> Result<bool, StorageError> {
    if !applies(db, tld, &tld.policy, at)? {
        return Ok(false);
    }
    let variants = idn::variant_labels(db, tld, name.label())?;
    if is_withheld(db, tld, name, &variants)? {
        return Ok(true);
    }

    // A long change to the lists is in effect before its releases are recorded. Until then, the old entries are stored.
    if tld::pending_change(db, tld.id)?.is_some() {
        for label in variants.iter().map(String::as_str).chain([name.label()]) {
            if db.get(&LABEL_ENTRY, &(tld.id, label.to_owned()))?.is_some_and(|entry| entry.kind.is_some()) {
                return Ok(true);
            }
        }
    }
    if !has_recent_release(db, tld, at)? {
        return Ok(false);
    }

    for label in stored_labels(db, tld, name.label())? {
        if db.get(&LABEL_CLAIMS, &(tld.id, label))?.is_some_and(|claims| at < claims.until) {
            return Ok(true);
        }
    }

    // The cache keeps their patterns compiled.
    let all = db.cached(FORMER_LABEL_RULES.meta(), |db| {
        db.range(&FORMER_LABEL_RULES, ..).collect::<Result<Vec<_>, StorageError>>()
    })?;
    for (_, former) in all.iter().filter(|((id, _), former)| *id == tld.id && at < former.until) {
        if is_withheld(db, &former.tld, name, &variants)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether the lists or the policy keep a name from ordinary creates.
fn is_withheld(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    variants: &[String],
) -> Result<bool, StorageError> {
    let label = name.label();
    let unicode = idn::u_label(label);
    let length = unicode.as_ref().map_or(label.len(), |unicode| unicode.chars().count());
    let LabelLength(min, max) = tld.policy.label_length;
    Ok(!(usize::from(min)..=usize::from(max)).contains(&length)
        || tld.policy.idn_only && unicode.is_none()
        || tld::is_own_name(db, tld, name)?
        || tld::entry_with_variants(db, tld, label, variants)?.is_some_and(|entry| entry.kind.is_some()))
}

/// A label and its index label. An entry withholds its variants too, and leaves their set when it is removed.
fn stored_labels(db: &impl Read, tld: &Tld, label: &str) -> Result<BTreeSet<String>, StorageError> {
    let index = idn::u_label(label).map_or(Ok(None), |unicode| idn::index_label(db, tld, &unicode))?;
    Ok(index.into_iter().chain([label.to_owned()]).collect())
}

/// Begins the claims of a label whose reservation or block was removed at `at`.
pub(crate) fn record_release(
    ctx: &mut RuleContext<'_>,
    tld: TldId,
    label: &str,
    at: Timestamp,
) -> Result<(), StorageError> {
    let Some(tld) = tld::cached_by_id(ctx, tld)? else { return Ok(()) };
    if !applies(ctx, &tld, &tld.policy, at)? {
        return Ok(());
    }

    let until = at.plus_days(CLAIMS_DAYS);
    for label in stored_labels(ctx, &tld, label)? {
        let key = (tld.id, label);
        let old = ctx.get(&LABEL_CLAIMS, &key)?;
        ctx.set_row(&LABEL_CLAIMS, &key, old.as_ref(), Some(&ReleaseClaims::at_least(old, until)))?;
    }
    extend_tld_claims(ctx, tld.id, until)
}

/// Begins the claims of the names that the `dns` key of `zone` mentions no longer. They may be in other TLDs.
pub(crate) fn record_released_own_names(
    ctx: &mut RuleContext<'_>,
    zone: &DomainName,
    old: &DnsPolicy,
    new: &DnsPolicy,
) -> Result<(), StorageError> {
    if !Feature::OwnNamesReserved.is_on(ctx)? {
        return Ok(());
    }
    let kept = tld::own_names(ctx, zone, new)?;
    for name in tld::own_names(ctx, zone, old)?.difference(&kept) {
        let Some(parent) = name.suffixes().find(|it| name.is_child_of(it)) else { continue };
        if let Some(tld) = tld::by_name(ctx, &parent)? {
            record_release(ctx, tld.id, name.label(), ctx.at)?;
        }
    }
    Ok(())
}

/// Begins the claims of the names that a new policy releases.
pub(crate) fn record_policy_change(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Tld,
    new: &Policy,
) -> Result<(), StorageError> {
    record_released_own_names(ctx, name, &old.policy.dns, &new.dns)?;
    let at = ctx.at;
    if !applies(ctx, old, new, at)? {
        return Ok(());
    }

    let rows = ctx.range(&FORMER_LABEL_RULES, (old.id, 0)..=(old.id, u64::MAX));
    let stored = rows.collect::<Result<Vec<_>, StorageError>>()?;
    for (key, ended) in stored.iter().filter(|(_, former)| former.until <= at) {
        ctx.remove(&FORMER_LABEL_RULES, key, ended)?;
    }

    if !new.releases_names(&old.policy, name) {
        // The row remembers that claims have begun, also once the policy has dropped its phases.
        return extend_tld_claims(ctx, old.id, Timestamp::default());
    }
    let until = at.plus_days(CLAIMS_DAYS);
    let key = (old.id, ctx.row.0);
    if !ctx.has(&FORMER_LABEL_RULES, &key)? {
        ctx.insert(&FORMER_LABEL_RULES, &key, &FormerLabelRules { until, tld: old.clone() })?;
    }
    extend_tld_claims(ctx, old.id, until)
}

fn extend_tld_claims(ctx: &mut RuleContext<'_>, tld: TldId, until: Timestamp) -> Result<(), StorageError> {
    let old = ctx.get(&RELEASE_CLAIMS, &tld)?;
    ctx.set_row(&RELEASE_CLAIMS, &tld, old.as_ref(), Some(&ReleaseClaims::at_least(old, until)))
}

impl ReleaseClaims {
    /// A long change to the lists can be written after a later release.
    fn at_least(old: Option<ReleaseClaims>, until: Timestamp) -> ReleaseClaims {
        ReleaseClaims { until: old.unwrap_or_default().until.max(until) }
    }
}
