//! What reserves, blocks or prices a label: its own entry in the lists, those of its variants, and the policy's patterns.

use super::reserve_label::label_entry_by_id;
use crate::{
    DomainName,
    billing::STANDARD,
    idn,
    tld::{LabelEntry, ReservationType, Tld},
};
use storage::{Read, StorageError};

/// The entry that applies to a registrable name. Its status and its class each come from the first source that has one.
pub fn label_entry(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<Option<LabelEntry>, StorageError> {
    entry_with_variants(db, tld, name.label(), &idn::variant_labels(db, tld, name.label())?)
}

/// The same, for a caller that has looked up the label's variants.
pub(crate) fn entry_with_variants(
    db: &impl Read,
    tld: &Tld,
    label: &str,
    variants: &[String],
) -> Result<Option<LabelEntry>, StorageError> {
    let own = label_entry_by_id(db, tld.id, label)?;
    if variants.is_empty() && tld.policy.patterns.is_empty() {
        return Ok(own);
    }
    let mut inherited = Vec::new();
    for variant in variants {
        inherited.extend(label_entry_by_id(db, tld.id, variant)?);
    }
    inherited.sort_by_key(|entry| entry.kind != Some(ReservationType::Blocked));
    let all = own.into_iter().chain(inherited).chain(pattern_entry(db, tld, label)?);
    Ok(all.reduce(|first, next| LabelEntry {
        kind: first.kind.or(next.kind),
        class: first.class.or(next.class),
        ..first
    }))
}

/// The first pattern that matches the U-label or its index label, as an entry.
fn pattern_entry(db: &impl Read, tld: &Tld, label: &str) -> Result<Option<LabelEntry>, StorageError> {
    let unicode = idn::u_label(label);
    let index = unicode.as_deref().map(|unicode| idn::index_label(db, tld, unicode)).transpose()?.flatten();
    let row = tld.policy.pattern_for(unicode.as_deref().unwrap_or(label), index.as_deref());
    let entry = row.map(|row| LabelEntry {
        kind: row.status.map(Into::into),
        since: tld.created,
        note: format!("matches the pattern {}", row.pattern),
        class: row.class.clone().filter(|class| **class != *STANDARD),
    });
    Ok(entry.filter(|entry| !entry.is_empty()))
}
