//! Answers in one word whether a name can be registered.

use crate::{
    Actor, DomainName, Refusal, RuleError,
    domain::{check, find_effective},
    engine::tables::{DOMAIN, LABEL_ENTRY, VARIANT_SET},
    tld::{RegistrableRef, ReservationType},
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
    // the public has no special rights; the operator, for example, may register reserved names
    match check::ensure_available(db, &Actor::System, name) {
        Ok(_) => Ok(DasStatus::Free),
        Err(RuleError::Refused(Refusal::Exists { .. })) => Ok(DasStatus::Registered),
        Err(RuleError::Refused(
            Refusal::Reserved { .. } | Refusal::ImportInProgress { .. } | Refusal::NameAppliedFor { .. },
        )) => Ok(DasStatus::Reserved),
        Err(RuleError::Refused(Refusal::Blocked { .. } | Refusal::VariantBlocked { .. })) => {
            Ok(DasStatus::Blocked)
        }
        // names from another registry stay, although nobody can register another one
        Err(RuleError::Refused(Refusal::IdnUnsupported { name })) => match DomainName::parse(&name) {
            Ok(name) if find_effective(db, &name)?.is_some() => Ok(DasStatus::Registered),
            _ => Ok(DasStatus::Invalid),
        },
        Err(RuleError::Refused(_) | RuleError::Superseded | RuleError::Overdue(_)) => Ok(DasStatus::Invalid),
        Err(RuleError::Storage(error)) => Err(error),
    }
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
        Ok(DasLookup { view, inputs: cache.das(view)?, domains: view.key_filter(&DOMAIN)? })
    }

    fn is_gone(&self, name: &[u8]) -> Result<bool, StorageError> {
        let name = DomainName::parse(&String::from_utf8_lossy(name));
        name.map_or(Ok(false), |name| Ok(find_effective(self.view, &name)?.is_none()))
    }

    /// The status of a name in lower case. Reuse `scratch` for the next name.
    pub fn status(&self, name: &[u8], scratch: &mut Vec<u8>) -> Result<DasStatus, StorageError> {
        let DasInputs { tlds, is_due, applied_tlds } = &*self.inputs;
        let Some(RegistrableRef { name: key, label, tld }) = tlds.registrable(name) else {
            return Ok(DasStatus::Invalid);
        };
        if self.domains.may_contain(&key, scratch)? && !(*is_due && self.is_gone(name)?) {
            return Ok(DasStatus::Registered);
        }

        // the rules decide about A-labels, their variants, lengths, patterns, applications and the registry's own names
        let concerns_tables = !tld.policy.idn.is_empty()
            && (name.windows(4).any(|part| part == b"xn--")
                || self.view.key_filter(&VARIANT_SET)?.may_contain(&(tld.id, label), scratch)?);
        let is_own = tlds.is_mentioned(name);
        if concerns_tables || is_own || tld.policy.restricts_labels() || applied_tlds.contains(&tld.id) {
            return das(self.view, &String::from_utf8_lossy(name));
        }

        if has_reserved_hyphens(label) {
            return Ok(DasStatus::Invalid);
        }
        if tld.import.is_some() {
            return Ok(DasStatus::Reserved);
        }

        // a change to the lists that is being written is overdue work
        let is_pending = *is_due && crate::tld::pending_change(self.view, tld.id)?.is_some();
        let unlisted =
            if tld.policy.dns.has_records_in(name) { DasStatus::Reserved } else { DasStatus::Free };
        if !is_pending && !self.view.key_filter(&LABEL_ENTRY)?.may_contain(&(tld.id, label), scratch)? {
            return Ok(unlisted);
        }

        let label = String::from_utf8_lossy(label);
        Ok(match crate::tld::label_entry_by_id(self.view, tld.id, &label)?.and_then(|mark| mark.kind) {
            Some(ReservationType::Reserved | ReservationType::Token) => DasStatus::Reserved,
            Some(ReservationType::Blocked) => DasStatus::Blocked,
            None => unlisted,
        })
    }
}
