//! The domains that a registrar's customers could lose while it is suspended, or after a move to another one.

use crate::{ApiError, dry_run::Caveat, values::DateTime};
use registry::{
    DomainName, RuleError,
    billing::account_in,
    registrar, tld,
    view::{self, DOMAINS_MAX, DomainItem, ExpiredDomain},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::View;

/// The domains of a registrar that somebody must renew. Each list has the earliest 1,000.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DomainsAtRisk {
    pub expired: Vec<ExpiredDomain>,
    /// They expire within 30 days, and are not renewed automatically.
    pub expiring: Vec<DomainItem>,
}

impl DomainsAtRisk {
    /// An unknown registrar has none.
    pub fn find(view: &View, handle: &str) -> Result<DomainsAtRisk, RuleError> {
        let Some((id, _)) = registrar::by_handle(view, handle)? else { return Ok(DomainsAtRisk::default()) };
        let expired = view::expired_domains(view, id, DOMAINS_MAX)?;
        Ok(DomainsAtRisk { expired, expiring: view::freeze_expiries(view, handle)? })
    }

    /// All of them, earliest first.
    pub fn names(&self) -> Vec<&str> {
        let expired = self.expired.iter().map(|it| it.name.as_str());
        expired.chain(self.expiring.iter().map(|it| it.name.as_str())).collect()
    }

    /// Whether there may be more.
    pub fn is_partial(&self) -> bool {
        self.expired.len().max(self.expiring.len()) == DOMAINS_MAX
    }

    /// The expired and the expiring ones, for a reply.
    pub(super) fn into_views(self) -> (Vec<ExpiringDomain>, Vec<ExpiringDomain>) {
        let describe = |name: DomainName, expiry, deleted| ExpiringDomain {
            name: name.to_string(),
            expiry: DateTime(expiry),
            deleted,
        };
        let expired = self.expired.into_iter().map(|it| describe(it.name, it.expiry, it.is_deleted));
        let expiring = self.expiring.into_iter().map(|it| describe(it.name, it.expiry, false));
        (expired.collect(), expiring.collect())
    }
}

/// A domain that its suspended or frozen registrar can't renew.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExpiringDomain {
    pub name: String,
    pub expiry: DateTime,
    /// Whether it was deleted after its expiry, and needs a restore.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deleted: bool,
}

pub(crate) fn suspension_caveats(view: &View, handle: &str) -> Result<Vec<Caveat>, ApiError> {
    let found = DomainsAtRisk::find(view, handle)?;
    Ok(if found.names().is_empty() { Vec::new() } else { vec![Caveat::DomainsAtRisk(found)] })
}

pub(crate) fn move_all_caveats(view: &View, from: &str, to: &str) -> Result<Vec<Caveat>, ApiError> {
    let Some((from, _)) = registrar::by_handle(view, from)? else { return Ok(Vec::new()) };
    let mut caveats = new_sponsor_caveats(view, view::domains_per_tld(view, from)?, to)?;

    let expired = view::expired_domains(view, from, usize::MAX)?;
    if !expired.is_empty() {
        caveats.push(Caveat::StayExpired(expired.into_iter().map(|it| it.name).collect()));
    }
    Ok(caveats)
}

pub(crate) fn move_caveats(view: &View, name: &str, to: &str) -> Result<Vec<Caveat>, ApiError> {
    let Some(tld) = DomainName::parse(name).ok().and_then(|name| name.parent()) else {
        return Ok(Vec::new());
    };
    new_sponsor_caveats(view, BTreeMap::from([(tld, 1)]), to)
}

/// What keeps the registrar `to` from serving the domains that it gets. `counts` has their number in each TLD.
fn new_sponsor_caveats(
    view: &View,
    counts: BTreeMap<DomainName, usize>,
    to: &str,
) -> Result<Vec<Caveat>, ApiError> {
    let Some((id, sponsor)) = registrar::by_handle(view, to)? else { return Ok(Vec::new()) };
    let handle = sponsor.handle;
    let mut caveats = Vec::new();
    if sponsor.suspended.is_some() {
        caveats.push(Caveat::SponsorSuspended { registrar: handle.clone() });
    }

    for (name, domains) in counts {
        let Some(tld::Tld { policy, .. }) = tld::by_name(view, &name)? else { continue };
        if !policy.registrars.admits(&handle) {
            caveats.push(Caveat::NotAdmitted { registrar: handle.clone(), tld: name.clone(), domains });
        }

        // An automatic renewal or a waiver leaves an account that nobody has opened, and that has no credit.
        let has_account = account_in(view, &policy, id)?.is_some_and(|(_, account)| account.is_opened);
        if let Some(&currency) = policy.currencies.first()
            && !has_account
        {
            caveats.push(Caveat::NoAccount { registrar: handle.clone(), tld: name, currency, domains });
        }
    }
    Ok(caveats)
}
