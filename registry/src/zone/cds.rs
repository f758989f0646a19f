//! Changes DS records as a child zone asks with CDS or CDNSKEY records (RFC 7344, RFC 8078, RFC 9615).
//!
//! The scanner checks signatures, and that all servers agree. These rules check what depends on the registry's state.

use super::{
    findings::{Finding, FindingKind},
    soa_serial::is_later,
};
use crate::{
    RegistrarId, domain,
    engine::{
        event::Event,
        journal::JournalKey,
        outcome::Reply,
        refusal::RuleError,
        rule_and_context::{Rule, RuleContext},
        tables::{CDS_ACCEPTED, CDS_OPT_OUT, DOMAIN},
    },
    registrar, tld,
    tld::{CdsPolicy, DS_MAX, ParentDs},
    types::{
        domain_name::DomainName,
        ds_and_dnskey::{DnsKey, Ds},
        epp_status::Status,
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

    fn is_acceptable(&self) -> bool {
        self.ds.len() <= usize::from(DS_MAX)
            && self.ds.iter().all(|ds| ds.validate().is_ok())
            && self.keys.iter().all(|key| key.validate().is_ok())
    }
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
        let (mut present, lock) = match tld::by_name(db, &self.name)? {
            Some(inner) if inner.row == self.row && inner.policy.parent_ds == ParentDs::Cds => {
                (accepted.as_ref().map(|accepted| accepted.ds.clone()).unwrap_or_default(), None)
            }
            Some(_) => return Ok(CdsVerdict::Ignore),
            None => match self.open_domain(db)? {
                Some(domain) => {
                    let locks = [Status::ServerUpdateProhibited, Status::ClientUpdateProhibited];
                    let lock = locks.into_iter().find(|lock| domain.statuses.has(*lock));
                    // a registry lock counts even while it is lifted for the registrar
                    let lock =
                        lock.or(crate::restriction::is_restricted(db, &self.name)?.then_some(locks[0]));
                    (domain.ds, lock)
                }
                None => return Ok(CdsVerdict::Ignore),
            },
        };

        present.sort_unstable();
        let is_known = accepted.as_ref().map_or(new.ds.is_empty(), |accepted| accepted.ds == new.ds);
        let is_first = accepted.is_none();
        let is_fresh = accepted.is_none_or(|accepted| new.is_newer_than(&accepted));

        Ok(match lock {
            _ if present == new.ds && (is_known || !is_fresh) => CdsVerdict::Ignore,
            _ if present == new.ds => CdsVerdict::Remember,
            Some(lock) => CdsVerdict::Refuse(FindingKind::CdsLocked.about(lock.as_str())),
            // a standing request must not undo what the registrar did since, such as preparing a move to another operator
            None if is_known && !is_first => CdsVerdict::Refuse(FindingKind::CdsOverridden.about("")),
            None if !is_fresh => CdsVerdict::Refuse(FindingKind::CdsReplayed.about("")),
            None if !new.is_acceptable() => CdsVerdict::Refuse(FindingKind::CdsUnacceptable.about("")),
            None => CdsVerdict::Change,
        })
    }

    /// The domain, if it is as it was scanned, and its TLD and sponsor allow automation.
    fn open_domain(&self, db: &impl Read) -> Result<Option<domain::Domain>, StorageError> {
        let Some((zone, domain)) = self.name.parent().zip(db.get(&DOMAIN, &self.name)?) else {
            return Ok(None);
        };
        let is_allowed = match tld::by_name(db, &zone)?.map(|tld| tld.policy.cds) {
            Some(CdsPolicy::Bootstrap) => true,
            Some(CdsPolicy::Update) => !domain.ds.is_empty(),
            Some(CdsPolicy::Off) | None => false,
        };
        let is_current = domain.row == self.row && domain.delegation().is_some();
        Ok((is_allowed && is_current && !has_opted_out(db, domain.sponsor)?).then_some(domain))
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
