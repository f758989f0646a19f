//! Changes DS records as a child zone asks with CDS or CDNSKEY records (RFC 7344, RFC 8078, RFC 9615, RFC 10026).
//!
//! The scanner checks signatures, and that all servers agree. These rules check what depends on the registry's state.

use super::notices::{self, DnssecNotice};
use crate::{
    Feature, RegistrarId,
    domain::{self, Domain, REGISTRY_LOCK},
    engine::{
        event::Event,
        feature_level,
        journal::JournalKey,
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::{CDS_ACCEPTED, CDS_OPT_OUT, CDS_STATE, DOMAIN},
    },
    registrar,
    tld::{self, CdsPolicy, DS_MAX, ParentDs},
    types::{
        dnssec::{DnsKey, Ds},
        domain_name::DomainName,
        epp_status::Status,
    },
    zone::{
        findings::{Finding, FindingKind},
        soa_serial::is_later,
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// What a child zone asks for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CdsRequest {
    /// Sorted. None at all: turn DNSSEC off.
    pub ds: Vec<Ds>,
    /// The keys of `ds`, if the TLD stores keys.
    pub keys: Vec<DnsKey>,
    /// The inception of the signature over the request, in seconds.
    pub inception: u32,
    /// The serial of the child zone.
    pub serial: u32,
}

impl Record for CdsRequest {}

impl CdsRequest {
    /// RFC 7344 section 6.2. Some signers round the inception to a week, so the serial decides between equal ones.
    fn is_newer_than(&self, old: &CdsRequest) -> bool {
        is_later(self.inception, old.inception)
            || (self.inception == old.inception && is_later(self.serial, old.serial))
    }

    fn is_acceptable(&self, level: u8) -> bool {
        self.ds.len() <= usize::from(DS_MAX)
            && self.ds.iter().all(|ds| ds.validate_at(level).is_ok())
            && self.keys.iter().all(|key| key.validate_at(level).is_ok())
    }
}

/// Who last changed a domain's DS records. There is no row if they were set manually, or never. The order is replicated:
/// append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CdsState {
    /// Its CDS records set them.
    Active,
    /// The registrar or staff removed them all.
    Suspended,
}

impl Record for CdsState {}

/// Returns the state before.
pub(crate) fn set_state(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    new: Option<CdsState>,
) -> Result<Option<CdsState>, StorageError> {
    let old = ctx.get(&CDS_STATE, name)?;
    ctx.set_row(&CDS_STATE, name, old.as_ref(), new.as_ref())?;
    Ok(old)
}

/// Suspends automation when an update removes all DS records, and resumes it when one sets any (RFC 10026 section 7.1).
/// This ignores the policy, so that turning automation on doesn't bring back what was removed before.
pub(crate) fn on_manual_update(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    new: &Domain,
    removes_all: bool,
) -> Result<(), RuleError> {
    let is_changed = old.ds.len() != new.ds.len() || new.ds.iter().any(|ds| !old.ds.contains(ds));
    // the removal counts even if a delete signal came first (section 7.2.2)
    let is_removal = new.ds.is_empty() && (is_changed || removes_all);
    if !(is_changed || is_removal) || !Feature::DsAutomationPractice.is_on(ctx)? {
        return Ok(());
    }

    set_state(ctx, name, is_removal.then_some(CdsState::Suspended))?;
    if is_changed && is_automated(ctx, name, new)? {
        let notice = if is_removal { DnssecNotice::Removed } else { DnssecNotice::Changed };
        notices::to_all_contacts(ctx, name, new, notice)?;
    }
    Ok(())
}

/// Whether a domain's TLD and sponsor take part in DS automation.
pub(crate) fn is_automated(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
) -> Result<bool, RuleError> {
    Ok(tld::for_domain(ctx, name)?.policy.cds != CdsPolicy::Off && !has_opted_out(ctx, domain.sponsor)?)
}

/// Applies a request of a domain, or of a TLD inside another one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CdsApply {
    pub name: DomainName,
    /// The journal row of the domain or TLD that the request was checked against.
    pub row: JournalKey,
    pub request: CdsRequest,
}

/// What a request would do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CdsVerdict {
    /// Nothing: it is known, the policy or the sponsor don't want it, or the domain has changed since the scan.
    Ignore,
    /// The DS records are as requested already. Only the request is stored, so that older ones count as replays.
    Remember,
    Change,
    Refuse(Finding),
}

impl CdsApply {
    /// The scanner asks first, so that a request that does nothing never enters the journal.
    pub fn verdict(&self, db: &impl Read) -> Result<CdsVerdict, StorageError> {
        let accepted = db.get(&CDS_ACCEPTED, &self.name)?;
        let new = &self.request;
        let (mut present, obstacle) = match tld::by_name(db, &self.name)? {
            Some(inner) if inner.row == self.row && inner.policy.parent_ds == ParentDs::Cds => {
                (accepted.as_ref().map(|accepted| accepted.ds.clone()).unwrap_or_default(), None)
            }
            Some(_) => return Ok(CdsVerdict::Ignore),
            None => match self.open_domain(db)? {
                Some(domain) => {
                    let obstacle = self.obstacle(db, &domain, accepted.as_ref())?;
                    (domain.ds, obstacle)
                }
                None => return Ok(CdsVerdict::Ignore),
            },
        };

        present.sort_unstable();
        let is_known = accepted.as_ref().map_or(new.ds.is_empty(), |accepted| accepted.ds == new.ds);
        let is_fresh = accepted.as_ref().is_none_or(|accepted| new.is_newer_than(accepted));
        if present == new.ds {
            return Ok(if is_known || !is_fresh { CdsVerdict::Ignore } else { CdsVerdict::Remember });
        }
        if let Some(finding) = obstacle {
            return Ok(CdsVerdict::Refuse(finding));
        }

        let is_repeated = is_known && accepted.is_some();
        let is_as_old =
            accepted.is_some_and(|old| (old.inception, old.serial) == (new.inception, new.serial));
        let kind = match () {
            // RFC 10026 section 7.2.2 replaced this rule: a standing request counts even after a manual change
            () if is_repeated && !Feature::DsAutomationPractice.is_on(db)? => FindingKind::CdsOverridden,
            () if is_as_old && !is_repeated => FindingKind::CdsSerialUnchanged,
            () if !is_as_old && !is_fresh => FindingKind::CdsReplayed,
            () if !new.is_acceptable(feature_level::current(db)?) => FindingKind::CdsUnacceptable,
            () => return Ok(CdsVerdict::Change),
        };
        Ok(CdsVerdict::Refuse(kind.about("")))
    }

    /// What suspends the automation for a domain (RFC 10026 sections 6.1 and 7.1).
    fn obstacle(
        &self,
        db: &impl Read,
        domain: &Domain,
        accepted: Option<&CdsRequest>,
    ) -> Result<Option<Finding>, StorageError> {
        let locked = |status: Status| FindingKind::CdsLocked.about(status.as_str());
        // A registry lock counts even while it is lifted for the registrar. Staff's lock is recognized by its statuses,
        // because older and imported ones have no measure.
        if crate::restriction::is_restricted(db, &self.name)?
            || REGISTRY_LOCK.iter().all(|status| domain.statuses.has(*status))
        {
            return Ok(Some(locked(Status::ServerUpdateProhibited)));
        }
        if !Feature::DsAutomationPractice.is_on(db)? {
            let locks = [Status::ServerUpdateProhibited, Status::ClientUpdateProhibited];
            return Ok(locks.into_iter().find(|lock| domain.statuses.has(*lock)).map(locked));
        }

        // a removal from before the upgrade has no state, but shows if the last accepted request had records
        let is_suspended = domain.ds.is_empty()
            && (accepted.is_some_and(|accepted| !accepted.ds.is_empty())
                || db.get(&CDS_STATE, &self.name)? == Some(CdsState::Suspended));
        Ok(is_suspended.then(|| FindingKind::CdsSuspended.about("")))
    }

    /// People are told when automation begins or turns DNSSEC off, but not of each rollover (RFC 10026 section 5.2).
    fn record_change(&self, ctx: &mut RuleContext<'_>, domain: &Domain) -> Result<(), RuleError> {
        if !Feature::DsAutomationPractice.is_on(ctx)? {
            return Ok(());
        }
        let is_removal = self.request.ds.is_empty();
        let notice = match set_state(ctx, &self.name, (!is_removal).then_some(CdsState::Active))? {
            _ if is_removal => DnssecNotice::Removed,
            Some(CdsState::Active) => return Ok(()),
            _ => DnssecNotice::Automated,
        };
        notices::to_all_contacts(ctx, &self.name, domain, notice)
    }

    /// The domain, if it is as it was scanned, and its TLD and sponsor allow automation.
    fn open_domain(&self, db: &impl Read) -> Result<Option<Domain>, StorageError> {
        let Some((zone, domain)) = self.name.parent().zip(db.get(&DOMAIN, &self.name)?) else {
            return Ok(None);
        };
        let is_allowed = match tld::by_name(db, &zone)?.map(|tld| tld.policy.cds) {
            Some(CdsPolicy::Bootstrap) => true,
            Some(CdsPolicy::Update) => !domain.ds.is_empty(),
            Some(CdsPolicy::Off) | None => false,
        };
        let is_current = domain.row == self.row && domain.delegation().is_some();
        let is_stopped =
            has_opted_out(db, domain.sponsor)? || registrar::is_stopped_by_freeze(db, domain.sponsor)?;
        Ok((is_allowed && is_current && !is_stopped).then_some(domain))
    }
}

impl Rule for CdsApply {
    fn object(&self) -> String {
        self.name.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let found = domain::find(ctx, &self.name)?;
        match (self.verdict(ctx)?, found) {
            (CdsVerdict::Ignore | CdsVerdict::Refuse(_), _) => return Err(RuleError::Superseded),
            (CdsVerdict::Remember, _) => {}
            (CdsVerdict::Change, Some(old)) => {
                old.replace_ds(ctx, &self.name, &self.request.ds, &self.request.keys)?;
                self.record_change(ctx, &old)?;
            }
            (CdsVerdict::Change, None) => ctx.emit(Event::Delegation { name: self.name.clone() }),
        }
        match ctx.get(&CDS_ACCEPTED, &self.name)? {
            Some(old) => ctx.replace(&CDS_ACCEPTED, &self.name, &old, &self.request)?,
            None => ctx.insert(&CDS_ACCEPTED, &self.name, &self.request)?,
        }
        Ok(Reply::Ok)
    }
}

/// Turns DS automation off or on for all domains of a registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CdsOptOut {
    pub registrar: String,
    pub opts_out: bool,
}

impl Rule for CdsOptOut {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let own = ctx.by.registrar().map(|id| registrar::handle_of(ctx, id)).transpose()?;
        let is_own = own.is_some_and(|own| own.eq_ignore_ascii_case(&self.registrar));
        let id = registrar::acting_for(ctx, ctx.by, (!is_own).then_some(self.registrar.as_str()))?;
        let old = has_opted_out(ctx, id)?.then_some(id);
        ctx.reindex(&CDS_OPT_OUT, old, self.opts_out.then_some(id))?;
        Ok(Reply::Ok)
    }
}

/// Whether a registrar keeps the DS records of its domains to itself.
pub fn has_opted_out(db: &impl Read, registrar: RegistrarId) -> Result<bool, StorageError> {
    db.contains(&CDS_OPT_OUT, &registrar)
}
