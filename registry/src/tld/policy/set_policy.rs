//! Changes the policy of an existing TLD.

use super::{
    fee_threshold_notices,
    price_changes::{PriceComparison, announce, early_rise},
    validation::refuse_first,
};
use crate::{
    Feature,
    billing::PriceScope,
    domain::{self, Domain},
    engine::{
        actor::Actor,
        event::Event,
        journal::JournalKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        scheduler,
        tables::{DOMAIN, JOURNAL},
    },
    host, idn, indexes, registrar,
    tld::{AdmittedRegistrars, Policy, PolicyError, PriceChange, Tld, by_name, first_host_below, write},
    types::{domain_name::DomainName, time::Timestamp},
    verification,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many journal rows one policy change examines until the indexes are complete; this takes some hundredths of a
/// second, in which nothing else is written.
const ROWS_MAX: usize = 10_000;

/// Replaces the policy that was set at `revision`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicySet {
    pub tld: String,
    /// [`Tld::row`] of the policy that was edited.
    pub revision: JournalKey,
    pub policy: Policy,
    /// Needed if [`Policy::key_needing_domain_scan`]: the log index at which [`first_obstacle`] found no obstacle. Without
    /// the indexes, checking all names takes too long for a command, so the rule checks only those that changed since.
    pub checked_at: Option<u64>,
}

impl Rule for PolicySet {
    fn object(&self) -> String {
        self.tld.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let name = CommandField::Object.parse_name(&self.tld)?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: name.to_string() };
        let old = by_name(ctx, &name)?.ok_or_else(missing)?;

        // The command replaces the whole policy, so an outdated one would undo another change.
        if old.row != self.revision {
            return Err(RuleError::Superseded);
        }

        self.policy.validate(ctx)?;
        refuse_first(self.policy.dns.record_errors(ctx, &name)?)?;
        self.policy.ensure_price_coverage(ctx, Some(&old.policy))?;
        self.policy.ensure_registrars_can_pay(ctx, &old.policy)?;
        ensure_registrars_exist(ctx, &self.policy)?;

        let mut prices = PriceComparison::new(&old.policy, &self.policy, ctx.at);
        let changes: Vec<_> = prices.all(ctx)?.into_iter().flat_map(|(_, changes)| changes).collect();
        // A sandbox copies prices that production has announced already.
        let needs_notice = !crate::repository::is_sandbox(ctx)?;
        if needs_notice {
            self.ensure_price_notice(ctx, &old.policy, &changes)?;
        }
        if Feature::IcannPriceRules.is_on(ctx)? {
            self.policy.ensure_contract_compliance(Some(&old.policy), ctx.at)?;
            if needs_notice {
                self.policy.ensure_prices_kept(&old.policy, ctx.at, &changes)?;
            }
        }
        self.policy.retire_promotions(ctx, old.id, &old.policy)?;

        // Overdue tasks must still run under the old policy.
        scheduler::ensure_none_overdue(ctx)?;
        refuse_first(self.policy.application_errors(ctx, old.id, &old.policy)?)?;
        if let Some(key) = self.policy.key_needing_domain_scan(&old.policy) {
            self.check_changed_objects(ctx, &name, &old.policy, key)?;
        }

        write(ctx, &name, Some(&old), &mut Tld { policy: self.policy.clone(), ..old.clone() })?;
        crate::launch::record_policy_change(ctx, &name, &old, &self.policy)?;
        crate::zone::recheck_after_policy_change(ctx, &name, &old.policy, &self.policy)?;
        idn::change_tables(ctx, &name, old.id, &old.policy.idn, &self.policy.idn)?;
        if self.policy.verify.is_empty() && !old.policy.verify.is_empty() {
            verification::end_all(ctx, &name)?;
        }

        announce(ctx, &name, &mut prices)?;
        fee_threshold_notices::announce(ctx, &name, &old.policy, &self.policy)?;
        Ok(Reply::Ok)
    }
}

/// Checks that every registrar in a policy exists.
pub(crate) fn ensure_registrars_exist(db: &impl Read, policy: &Policy) -> Result<(), RuleError> {
    Ok(refuse_first(unknown_registrars(db, policy)?)?)
}

/// The clIDs in a policy, each with its key and its position there.
fn named_registrars(policy: &Policy) -> impl Iterator<Item = (&'static str, usize, &str)> {
    let admitted = match &policy.registrars {
        AdmittedRegistrars::All => &[],
        AdmittedRegistrars::These(handles) => handles.as_slice(),
    };
    let admitted = admitted.iter().enumerate().map(|(n, handle)| ("registrars", n, handle));
    let prices = policy.price.iter().enumerate().map(|(n, row)| ("price", n, &row.whom));
    let promotions = policy.promotion.iter().enumerate();
    let promotions = promotions.flat_map(|(n, p)| p.whom.iter().map(move |scope| ("promotion", n, scope)));
    let priced = prices.chain(promotions).filter_map(|(key, n, scope)| match scope {
        PriceScope::Registrar(handle) => Some((key, n, handle)),
        PriceScope::Everybody | PriceScope::Group(_) => None,
    });
    admitted.chain(priced).map(|(key, n, handle)| (key, n, &**handle))
}

fn unknown_registrars(db: &impl Read, policy: &Policy) -> Result<Vec<PolicyError>, StorageError> {
    let mut errors = Vec::new();
    for (key, n, handle) in named_registrars(policy) {
        if registrar::by_handle(db, handle)?.is_none() {
            errors.push(PolicyError::new(
                key,
                Some(n),
                format!("name registrars that are there: {handle} is not"),
            ));
        }
    }
    Ok(errors)
}

impl Policy {
    pub(crate) fn names_registrar(&self, handle: &str) -> bool {
        self.registrar_handles().any(|named| named.eq_ignore_ascii_case(handle))
    }

    pub(crate) fn registrar_handles(&self) -> impl Iterator<Item = &str> {
        named_registrars(self).map(|(.., handle)| handle)
    }

    /// The errors that depend on the state or the time, all at once. `old` is `None` for a new TLD.
    pub fn conflicts(
        &self,
        db: &impl Read,
        old: Option<&Policy>,
        now: Timestamp,
    ) -> Result<Vec<PolicyError>, StorageError> {
        let mut errors = unknown_registrars(db, self)?;
        errors.extend(self.gaps(db, old, now)?);
        errors.extend(self.contract_errors(old, now));
        Ok(errors)
    }
}

impl PolicySet {
    /// Checks that no price rises too soon. Without a contract with ICANN, a reason is enough; like every change of a
    /// policy it needs four-eyes approval.
    fn ensure_price_notice(
        &self,
        ctx: &RuleContext<'_>,
        old: &Policy,
        changes: &[PriceChange],
    ) -> Result<(), RuleError> {
        let has_reason = matches!(ctx.by, Actor::Operator { reason, .. } if !reason.is_empty());
        match early_rise(old, ctx.at, changes) {
            Some(no) if old.icann || self.policy.icann || !has_reason => Err(no.into()),
            _ => Ok(()),
        }
    }

    fn check_changed_objects(
        &self,
        ctx: &RuleContext<'_>,
        tld_name: &DomainName,
        old: &Policy,
        key: &str,
    ) -> Result<(), RuleError> {
        let Some(seen) = self.checked_at else {
            let reason = "must wait until somebody has looked through all names".into();
            return Err(Refusal::TldInvalid { field: key.into(), reason }.into());
        };
        if indexes::has_objects(ctx)? {
            return first_obstacle(ctx, tld_name, old, &self.policy)?.map_or(Ok(()), |no| Err(no.into()));
        }

        for (n, item) in ctx.range(&JOURNAL, (seen + 1, 0)..).enumerate() {
            let (_, row) = item?;
            if n == ROWS_MAX {
                return Err(RuleError::Superseded);
            }
            for event in &row.events {
                if let Some(no) = self.obstacle(ctx, tld_name, old, event)? {
                    return Err(no.into());
                }
            }
        }
        Ok(())
    }

    /// Checks the present state of the object in an event, which may have changed again since.
    fn obstacle(
        &self,
        ctx: &RuleContext<'_>,
        tld_name: &DomainName,
        old: &Policy,
        event: &Event,
    ) -> Result<Option<Refusal>, StorageError> {
        Ok(match event {
            Event::Domain { name, .. } if name.is_child_of(tld_name) => match domain::by_name(ctx, name)? {
                Some(domain) => self.policy.obstacle(ctx, old, name, &domain)?,
                None => None,
            },
            Event::Host { name, .. } if name.is_subdomain_of(tld_name) => {
                host::by_name(ctx, name)?.and_then(|_| self.policy.host_obstacle(old, name))
            }
            _ => None,
        })
    }
}

/// An object in a TLD that prevents the change from `old` to `new`. Until the indexes are complete, this may read every
/// domain of the repository, and every host name.
pub fn first_obstacle(
    db: &impl Read,
    tld_name: &DomainName,
    old: &Policy,
    new: &Policy,
) -> Result<Option<Refusal>, StorageError> {
    if new.key_needing_domain_scan(old).is_none() {
        return Ok(None);
    }

    if indexes::has_objects(db)? {
        for name in indexes::sample_domains(db, tld_name)? {
            if let Some(domain) = domain::by_name(db, &name)?
                && let Some(no) = new.obstacle(db, old, &name, &domain)?
            {
                return Ok(Some(no));
            }
        }
    } else {
        for item in domains(db, tld_name) {
            let (name, domain) = item?;
            if let Some(no) = new.obstacle(db, old, &name, &domain)? {
                return Ok(Some(no));
            }
        }
    }

    if new.hosts == old.hosts {
        return Ok(None);
    }
    Ok(first_host_below(db, tld_name)?.and_then(|host| new.host_obstacle(old, &host)))
}

/// All domains of a TLD. This reads every domain of the repository, because names are sorted from the left.
pub fn domains<'d>(
    db: &'d impl Read,
    tld_name: &'d DomainName,
) -> impl Iterator<Item = Result<(DomainName, Domain), StorageError>> + 'd {
    let is_elsewhere = |name: &DomainName| !name.is_child_of(tld_name);
    db.range(&DOMAIN, ..).filter(move |item| !item.as_ref().is_ok_and(|(name, _)| is_elsewhere(name)))
}
