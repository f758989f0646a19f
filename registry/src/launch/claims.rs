//! Trademark claims: lookup keys, and the checks of a notice (RFC 9361 section 5.3.2).

use super::{PhaseName, phase::ensure_running, release};
use crate::{
    DomainName, Feature, HOUR_MS, MINUTE_MS, Refusal, RuleError, Timestamp,
    clearinghouse::{self, ListEntry, LordnProof, TmchList},
    domain::check::parse_registrable,
    engine::tables::TMCH_ENTRY,
    idn::{self, VariantIndex},
    tld::{Policy, Tld},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Memo, Read, StorageError, View};

/// How long ago a notice may have been accepted, unless the claims period sets less: 365 days.
pub const ACCEPTANCE_HOURS_MAX: u16 = 8760;
/// For how many combinations of IDN tables the DNL's variant sets are kept in memory.
const CACHED_MAX: usize = 64;

/// A label on the DNL.
struct ListedLabel {
    label: String,
    entry: ListEntry,
}

/// A claims notice that the registrant has accepted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimsNotice {
    /// The TCNID as sent.
    pub id: String,
    /// `None` means `tmch`.
    pub validator: Option<String>,
    pub not_after: Timestamp,
    pub accepted: Timestamp,
}

/// Why a claims notice doesn't count. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum NoticeError {
    #[error("its validator must be tmch")]
    UnknownValidator,
    #[error("its checksum doesn't match the label and notAfter")]
    Checksum,
    #[error("it expired on {0}; get a new one")]
    Expired(Timestamp),
    #[error("its acceptance date is in the future")]
    AcceptedInFuture,
    #[error("it was accepted more than {hours} hours ago; have the registrant accept it again")]
    AcceptedTooEarly { hours: u16 },
}

impl ClaimsNotice {
    /// The TCNID of the notice with this number (RFC 9361 section 6.5).
    pub fn id_for(label: &str, not_after: Timestamp, number: u64) -> String {
        let seconds = not_after.0.div_euclid(1000);
        let checksum = crc32fast::hash(format!("{label}{seconds}{number:019}").as_bytes());
        format!("{checksum:08x}{number:019}")
    }

    /// The number after the checksum; `None`: the id is malformed.
    fn number(&self) -> Option<u64> {
        let (checksum, digits) = self.id.split_at_checked(8)?;
        let is_well_formed = checksum.bytes().all(|byte| byte.is_ascii_hexdigit())
            && digits.len() == 19
            && digits.bytes().all(|byte| byte.is_ascii_digit());
        digits.parse::<i64>().ok().filter(|number| is_well_formed && *number > 0).map(i64::unsigned_abs)
    }

    fn validate(
        &self,
        name: &DomainName,
        listed: &[ListedLabel],
        hours: u16,
        at: Timestamp,
    ) -> Result<LordnProof, Refusal> {
        let invalid = |fault| Refusal::NoticeInvalid { name: name.to_string(), fault };
        if self.validator.as_deref().is_some_and(|validator| validator != "tmch") {
            return Err(invalid(NoticeError::UnknownValidator));
        }

        // The Clearinghouse knows no variants: its checksum is that of the label on the DNL.
        let number = self.number().ok_or(Refusal::NoticeSyntax)?;
        let mut ids = listed.iter().map(|it| ClaimsNotice::id_for(&it.label, self.not_after, number));
        let id =
            ids.find(|id| id.eq_ignore_ascii_case(&self.id)).ok_or_else(|| invalid(NoticeError::Checksum))?;

        let checks = [
            (at > self.not_after, NoticeError::Expired(self.not_after)),
            // Clients send the time of their own clock.
            (self.accepted > at.plus_ms(MINUTE_MS), NoticeError::AcceptedInFuture),
            (self.accepted.0 < at.0 - i64::from(hours) * HOUR_MS, NoticeError::AcceptedTooEarly { hours }),
        ];
        match checks.into_iter().find(|(has_failed, _)| *has_failed) {
            Some((_, fault)) => Err(invalid(fault)),
            // The Clearinghouse objects to an acceptance after the registration.
            None => Ok(LordnProof::Notice { id, accepted: self.accepted.min(at) }),
        }
    }
}

/// The DNL's A-labels by their index label.
fn variant_sets(
    db: &impl Read,
    variants: &VariantIndex,
) -> Result<BTreeMap<String, Vec<String>>, StorageError> {
    let key = |label: &str| (TmchList::Dnl as u8, label.to_owned());
    let mut sets: BTreeMap<String, Vec<String>> = BTreeMap::new();
    // In ASCII, the dot follows the hyphen.
    for row in db.row_keys(&TMCH_ENTRY, key("xn--")..key("xn-.")) {
        let (_, label) = row?;
        if let Some(unicode) = idn::u_label(&label) {
            sets.entry(variants.index_label(&unicode)).or_default().push(label);
        }
    }
    Ok(sets)
}

/// The variants of a label that may be on the DNL. One list serves TLDs with different tables, so its variant sets are
/// not stored, but computed once after each change.
fn variants_to_check(db: &impl Read, policy: &Policy, label: &str) -> Result<Vec<String>, StorageError> {
    if policy.idn.is_empty() {
        return Ok(Vec::new());
    }
    let tables = idn::table_set(db, &policy.idn)?;
    let cache = db.cached(TMCH_ENTRY.meta(), |_| Ok(Memo::new(CACHED_MAX)))?;
    let digests: Vec<[u8; 32]> = policy.idn.iter().map(|table| table.digest).collect();
    let sets = cache.get(digests, || variant_sets(db, &tables.variants))?;

    let index = match idn::u_label(label) {
        Some(unicode) => tables.variants.index_label(&unicode),
        None => label.to_owned(),
    };
    let mut labels = sets.get(&index).cloned().unwrap_or_default();
    labels.extend(Some(index).filter(|index| index.is_ascii() && !idn::is_a_label(index)));
    labels.retain(|other| other != label);
    Ok(labels)
}

/// What the DNL has of a name's variant set, the name's own label first. ICANN's RPM requirements ask to check the whole
/// set.
fn listed_labels(db: &impl Read, policy: &Policy, name: &DomainName) -> Result<Vec<ListedLabel>, RuleError> {
    let mut listed = Vec::new();
    for label in [name.label().to_owned()].into_iter().chain(variants_to_check(db, policy, name.label())?) {
        if let Some(entry) = clearinghouse::claim(db, &label)? {
            listed.push(ListedLabel { label, entry });
        }
    }
    Ok(listed)
}

/// Whether a name's label is compared with the DNL: in the claims period, or because the name was withheld.
fn has_claims(db: &impl Read, tld: &Tld, name: &DomainName, at: Timestamp) -> Result<bool, StorageError> {
    Ok(tld.policy.claims_at(at).is_some() || release::has_claims(db, tld, name, at)?)
}

/// Checks the notice of a create, and returns what must be reported; `None`: the label has no claim. A needless notice is
/// ignored, because the list may have changed since the client's check.
pub(super) fn proof(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    notice: Option<&ClaimsNotice>,
    at: Timestamp,
) -> Result<Option<LordnProof>, RuleError> {
    if !has_claims(db, tld, name, at)? {
        return Ok(None);
    }
    let policy = &tld.policy;
    let listed = listed_labels(db, policy, name)?;
    let Some(first) = listed.first() else { return Ok(None) };
    let is_listed = first.label == name.label();
    let is_strict = Feature::OwnLabelClaims.is_on(db)?;

    let proof = match notice {
        Some(notice) => {
            // A released name has the window of the last claims period.
            let begun = policy.phases.iter().filter(|phase| phase.is_claims() && phase.from <= at);
            let hours = begun.max_by_key(|phase| phase.from).and_then(|phase| phase.acceptance_hours);
            // RFC 9361 section 5.3.2, check 4. Only a label that has no notice of its own can use a variant's.
            let labels = if is_listed && is_strict { &listed[..1] } else { &listed[..] };
            notice.validate(name, labels, hours.unwrap_or(ACCEPTANCE_HOURS_MAX), at)?
        }
        None if listed.iter().all(|it| at < it.entry.inserted.plus_days(1)) => LordnProof::RecentDnlInsertion,
        None => {
            let key = first.entry.lookup_key.clone();
            return Err(Refusal::NoticeRequired { name: name.to_string(), key }.into());
        }
    };

    // The Clearinghouse rejects a file with a label that it doesn't know (RFC 9361 section 5.3.3.2).
    Ok((is_listed || !is_strict).then_some(proof))
}

/// The lookup key of the notice that a create of the name needs now (RFC 8334 section 3.1.1).
///
/// # Errors
/// The name can't be registered here, the phase is not running, or no DNL is loaded.
pub fn claim_key(db: &View, name: &str, phase: Option<&PhaseName>) -> Result<Option<String>, RuleError> {
    let found = parse_registrable(db, name)?;
    let at = Timestamp(db.header().state_time);
    if let Some(phase) = phase {
        ensure_running(db, &found.tld, &found.name, phase, at)?;
    }
    if !has_claims(db, &found.tld, &found.name, at)? {
        return Ok(None);
    }
    trademark_key(db, name)
}

/// The lookup key of a name whose label or a variant of it is on the DNL, whatever the phase (RFC 8334 section 3.1.3).
///
/// # Errors
/// The name can't be registered here, or no DNL is loaded.
pub fn trademark_key(db: &View, name: &str) -> Result<Option<String>, RuleError> {
    let found = parse_registrable(db, name)?;
    let listed = listed_labels(db, &found.tld.policy, &found.name)?;
    Ok(listed.into_iter().next().map(|first| first.entry.lookup_key))
}
