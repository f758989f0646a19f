//! Answers in one word whether a name can be registered.

use crate::{
    Actor, DomainName, Refusal, RuleError,
    domain::check::{self, RegistrableName},
    engine::tables::{LABEL_ENTRY, VARIANT_SET},
    public,
    tld::{self, RegistrableRef, ReservationType},
    types::domain_name::has_reserved_hyphens,
    view::{ViewCache, cache::DasInputs},
};
use std::sync::Arc;
use storage::{KeyFilter, StorageError, View};
use words::words;

words! {
    /// The answers of the domain availability service.
    pub enum DasStatus {
        Free = "free",
        Registered = "registered",
        Reserved = "reserved",
        Blocked = "blocked",
        /// Not a name that can be registered here. This includes names in TLDs that are not served here.
        Invalid = "invalid",
        /// Not looked up: the client's network sends too many queries.
        Limited = "limited",
        /// Not known at the moment: its partition is down or behind.
        Unavailable = "unavailable",
    }
}

/// The status of one name, from the rows.
pub fn das(db: &View, name: &str) -> Result<DasStatus, StorageError> {
    match check::parse_registrable(db, name).and_then(|found| status_of(db, &found)) {
        Ok(status) => Ok(status),
        Err(RuleError::Refused(Refusal::ImportInProgress { .. })) => Ok(DasStatus::Reserved),
        // names from another registry stay, although nobody can register another one
        Err(RuleError::Refused(Refusal::IdnUnsupported { name })) => match DomainName::parse(&name) {
            Ok(name) if public::is_registered(db, &name)? => Ok(DasStatus::Registered),
            _ => Ok(DasStatus::Invalid),
        },
        Err(RuleError::Refused(_) | RuleError::Superseded | RuleError::Overdue(_)) => Ok(DasStatus::Invalid),
        Err(RuleError::Storage(error)) => Err(error),
    }
}

/// The reasons come in the order in which a create meets them.
///
/// # Errors
/// An import runs, or the TLD doesn't allow the label.
fn status_of(db: &View, RegistrableName { name, tld, .. }: &RegistrableName) -> Result<DasStatus, RuleError> {
    if public::is_registered(db, name)? {
        return Ok(DasStatus::Registered);
    }

    // the public has no special rights; the operator, for example, may register labels of any length
    let variants = check::ensure_unregistered(db, &Actor::System, tld, name, false, None)?;
    let kind = tld::entry_with_variants(db, tld, name.label(), &variants)?.and_then(|entry| entry.kind);
    if kind == Some(ReservationType::Blocked) {
        return Ok(DasStatus::Blocked);
    }
    let is_own = tld::is_own_name(db, tld, name)? || tld::is_service_name(db, name)?;
    if kind.is_some() || is_own || public::is_leftover(db, name)? {
        return Ok(DasStatus::Reserved);
    }

    for variant in variants.iter().filter_map(|label| name.parent()?.child(label)) {
        if public::is_registered(db, &variant)? {
            return Ok(DasStatus::Blocked);
        }
    }
    Ok(if public::awaits_decision(db, tld, name)? { DasStatus::Reserved } else { DasStatus::Free })
}

/// Gives the same answers as [`das`], on one view, for very many names. For an ordinary name it allocates nothing. If the store has
/// fingerprints, it reads only the rows of marked labels. A registered name is always reported as registered. Sometimes
/// a free name is, too, with the probability that [`KeyFilter`] states.
pub struct DasLookup<'v> {
    view: &'v View,
    inputs: Arc<DasInputs>,
    domains: KeyFilter<'v, DomainName>,
}

impl<'v> DasLookup<'v> {
    pub fn new(view: &'v View, cache: &ViewCache) -> Result<DasLookup<'v>, StorageError> {
        Ok(DasLookup { view, inputs: cache.das(view)?, domains: public::domain_filter(view)? })
    }

    /// The status of a name in lower case. Reuse `scratch` for the next name.
    pub fn status(&self, name: &[u8], scratch: &mut Vec<u8>) -> Result<DasStatus, StorageError> {
        let DasInputs { tlds, unsettled_tlds, service_domains } = &*self.inputs;
        let Some(RegistrableRef { name: key, label, tld }) = tlds.registrable(name) else {
            return Ok(DasStatus::Invalid);
        };
        if self.domains.may_contain(&key, scratch)? {
            return Ok(DasStatus::Registered);
        }

        // the rows decide about A-labels, their variants, lengths, patterns, applications and the registry's own names
        let concerns_tables = !tld.policy.idn.is_empty()
            && (name.windows(4).any(|part| part == b"xn--")
                || self.view.key_filter(&VARIANT_SET)?.may_contain(&(tld.id, label), scratch)?);
        let is_own = tlds.is_mentioned(name) || service_domains.contains(name);
        if concerns_tables || is_own || tld.policy.restricts_labels() || unsettled_tlds.contains(&tld.id) {
            return das(self.view, &String::from_utf8_lossy(name));
        }

        if has_reserved_hyphens(label) {
            return Ok(DasStatus::Invalid);
        }
        if tld.import.is_some() {
            return Ok(DasStatus::Reserved);
        }

        let unlisted =
            if tld.policy.dns.has_records_in(name) { DasStatus::Reserved } else { DasStatus::Free };
        if !self.view.key_filter(&LABEL_ENTRY)?.may_contain(&(tld.id, label), scratch)? {
            return Ok(unlisted);
        }

        let label = String::from_utf8_lossy(label);
        Ok(match tld::label_entry_by_id(self.view, tld.id, &label)?.and_then(|mark| mark.kind) {
            Some(ReservationType::Reserved | ReservationType::Token) => DasStatus::Reserved,
            Some(ReservationType::Blocked) => DasStatus::Blocked,
            None => unlisted,
        })
    }
}
