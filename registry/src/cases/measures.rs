//! The measures of a case, and how they are undone.

use super::{CaseDomain, CaseState, CaseStep, Category, DomainCase, invalid, notices};
use crate::{
    DomainName, Feature, HOUR_MS, RegistrarId,
    auth::{self, Permission},
    domain::{self, Domain, DomainMove},
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    registrar, registry_lock,
    restriction::{self, Cause, Origin, Restriction},
    tld,
    types::{dnssec::Ds, epp_status::Status},
    zone,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use words::words;

/// The longest time that a registrar can get for its answer: 30 days.
const REFERRAL_HOURS_MAX: u16 = 720;
/// How many cases can restrict one domain at a time.
const RESTRICTIONS_MAX: usize = 50;

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum MeasureKind {
        Refer = "refer",
        Hold = "hold",
        Lock = "lock",
        Redirect = "redirect",
        Transfer = "transfer",
        Delete = "delete",
    }
}

impl MeasureKind {
    /// Whether it is a restriction of the domain, which can be lifted.
    pub fn is_reversible(self) -> bool {
        matches!(self, MeasureKind::Hold | MeasureKind::Lock | MeasureKind::Redirect)
    }

    /// Whether it can't be undone, and therefore needs two users.
    pub fn is_final(self) -> bool {
        matches!(self, MeasureKind::Transfer | MeasureKind::Delete)
    }
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Measure {
    /// Asks the sponsors to act and to answer within so many hours.
    Refer {
        hours: u16,
    },
    /// `serverHold`.
    Hold,
    /// Prohibits updates, transfers and deletes.
    Lock,
    /// Locks, replaces the name servers and the DS records, and removes `clientHold`: a URS suspension, or a sinkhole.
    Redirect {
        servers: Vec<String>,
        ds: Vec<Ds>,
    },
    /// To another registrar, to another registrant, or both.
    Transfer {
        registrar: Option<String>,
        registrant: Option<String>,
    },
    Delete,
}

impl Measure {
    pub fn kind(&self) -> MeasureKind {
        match self {
            Measure::Refer { .. } => MeasureKind::Refer,
            Measure::Hold => MeasureKind::Hold,
            Measure::Lock => MeasureKind::Lock,
            Measure::Redirect { .. } => MeasureKind::Redirect,
            Measure::Transfer { .. } => MeasureKind::Transfer,
            Measure::Delete => MeasureKind::Delete,
        }
    }

    fn validate(&self, ctx: &RuleContext<'_>) -> Result<(), RuleError> {
        match self {
            Measure::Refer { hours } if !(1..=REFERRAL_HOURS_MAX).contains(hours) => {
                Err(invalid(format!("a registrar gets 1 to {REFERRAL_HOURS_MAX} hours for its answer")))
            }
            Measure::Redirect { servers, .. } if servers.is_empty() => {
                Err(invalid("name the name servers that replace those of the domain"))
            }
            Measure::Transfer { registrar: None, registrant: None } => {
                Err(invalid("name the new registrar, the new registrant, or both"))
            }
            // four-eyes approval is waived while nobody could give it, but these two never are
            Measure::Transfer { .. } | Measure::Delete
                if !auth::has_colleague_with(ctx, ctx.by, &[Permission::DomainHold], ctx.at)? =>
            {
                Err(Refusal::TwoUsersRequired.into())
            }
            _ => Ok(()),
        }
    }
}

/// A measure with the domains that it is for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MeasureOrder {
    pub measure: Measure,
    /// None: all domains of the case that are still registered.
    pub names: Vec<String>,
    /// Whether the zones are published even if their shrink check would stop them.
    pub approves_shrink: bool,
}

impl MeasureOrder {
    /// The places in the case of the domains that get the measure.
    pub(super) fn places(&self, ctx: &RuleContext<'_>, case: &DomainCase) -> Result<Vec<usize>, RuleError> {
        let kind = self.measure.kind();
        // a referral can be repeated, and name servers can be replaced again
        let is_repeat = |it: &CaseDomain| {
            matches!(kind, MeasureKind::Hold | MeasureKind::Lock | MeasureKind::Delete)
                && it.measures.contains(&kind)
        };
        select(ctx, case, &self.names, |it| !is_repeat(it))
    }

    pub(super) fn carry_out(
        &self,
        ctx: &mut RuleContext<'_>,
        number: u64,
        case: &mut DomainCase,
        note: Option<u64>,
    ) -> Result<(), RuleError> {
        self.measure.validate(ctx)?;

        let kind = self.measure.kind();
        let places = self.places(ctx, case)?;
        if places.is_empty() {
            return Err(invalid(
                "each of these domains has this measure already, or is no longer registered",
            ));
        }

        let mut sponsors = BTreeSet::new();
        let mut zones = BTreeSet::new();
        let load = |place: &usize| domain::load_sponsored(ctx, case.domains[*place].name.as_str());

        // All domains are loaded first, because a measure on one can change its variants.
        let before: Vec<_> = places.iter().map(load).collect::<Result<_, _>>()?;
        for (place, (name, old)) in places.iter().zip(before) {
            let (_, current) = domain::load_sponsored(ctx, name.as_str())?;
            // a variant has followed the transfer of an earlier one
            if current.has_owner_of(&old) {
                self.apply_to(ctx, number, case, &name, &current)?;
            }

            let entry = &mut case.domains[*place];
            entry.sponsor = old.sponsor;
            entry.first_measure.get_or_insert(ctx.at);
            for list in [&mut entry.measures, &mut entry.taken].into_iter().filter(|it| !it.contains(&kind)) {
                list.push(kind);
            }
            sponsors.insert(old.sponsor);
            zones.extend(name.parent());
        }

        if self.approves_shrink {
            zones.iter().try_for_each(|name| zone::approve_shrink(ctx, name))?;
        }

        // The case advances first, because the notices of a referral state its new deadline.
        let sponsors: Vec<RegistrarId> = sponsors.into_iter().collect();
        self.advance(ctx, case, &sponsors);
        notices::measure(ctx, number, case, kind, &places)?;
        case.log(ctx, CaseStep::Measure { kind, domains: count(&places) }, note, sponsors);
        Ok(())
    }

    /// Decides who has to act next. A referral goes on while other measures are taken.
    fn advance(&self, ctx: &RuleContext<'_>, case: &mut DomainCase, sponsors: &[RegistrarId]) {
        let is_referred = case.state == CaseState::Referred;
        if let Measure::Refer { hours } = self.measure {
            case.awaited.retain(|id| is_referred && !sponsors.contains(id));
            case.awaited.extend(sponsors);
            (case.state, case.alert) = (CaseState::Referred, None);
            case.due = Some(ctx.at.plus_ms(i64::from(hours) * HOUR_MS));
        } else if !is_referred {
            case.state = CaseState::Actioned;
            // an order is for all of its domains, while staff may find a part of a report unfounded
            let is_partial =
                !self.names.is_empty() && case.domains.iter().any(|it| it.first_measure.is_none());
            if case.category.is_abuse() || !is_partial {
                (case.due, case.alert) = (None, None);
            }
        }
    }

    fn apply_to(
        &self,
        ctx: &mut RuleContext<'_>,
        number: u64,
        case: &DomainCase,
        name: &DomainName,
        old: &Domain,
    ) -> Result<(), RuleError> {
        let row = restriction::by_name(ctx, name)?.unwrap_or_default();

        // Each case has its own restriction, so that lifting it leaves those of other cases in force.
        let own = row.of(Origin::Case(number)).cloned();
        let is_full = own.is_none() && row.all.len() >= RESTRICTIONS_MAX;
        let yields_at_expiry = case.category == Category::Urs;
        let is_dispute = !case.category.is_abuse() && Feature::DisputeCover.is_on(ctx)?;
        let mut own = own.unwrap_or(Restriction { yields_at_expiry, is_dispute, ..Restriction::default() });

        match &self.measure {
            Measure::Refer { .. } => return Ok(()),
            Measure::Transfer { registrar, registrant } => {
                ensure_not_prohibited(ctx, number, name, old, Status::ServerTransferProhibited)?;
                let old = registry_lock::end(ctx, name, old)?;
                return transfer(ctx, name, &old, registrar.as_deref(), registrant.as_deref());
            }
            Measure::Delete => {
                ensure_not_prohibited(ctx, number, name, old, Status::ServerDeleteProhibited)?;
                return delete(ctx, name, old);
            }
            _ if is_full => {
                return Err(invalid(format!("{RESTRICTIONS_MAX} cases restrict {name} already: close some")));
            }
            // no status stops the purge, so an order to preserve the name would only seem carried out
            Measure::Lock | Measure::Redirect { .. }
                if old.stage.is_deleted() && !case.category.is_abuse() =>
            {
                return Err(invalid(format!("{name} is deleted and will be purged: restore it first")));
            }
            Measure::Hold => own.hold = true,
            Measure::Lock => own.lock = true,
            Measure::Redirect { servers, ds } => {
                own.name_servers = Some(domain::replacement(ctx, name, old, servers, ds)?);
            }
        }

        let new = restriction::set(ctx, name, old, Origin::Case(number), Some(own))?;
        notices::domain_changed(ctx, number, case, name, &new, self.measure.kind(), true)
    }
}

/// Checks that a case may transfer or delete a domain. A registry lock yields to it.
///
/// # Errors
/// Another case or staff prohibit it with `status`.
fn ensure_not_prohibited(
    ctx: &RuleContext<'_>,
    number: u64,
    name: &DomainName,
    old: &Domain,
    status: Status,
) -> Result<(), RuleError> {
    if old.pending_create().is_some() {
        return Err(invalid(format!("{name} waits for the approval of its create: reject that instead")));
    }

    let tld = tld::for_domain(ctx, name)?;
    let in_the_way = |cause: Cause| {
        matches!(cause, Cause::Staff | Cause::Measure(_) | Cause::Case(_)) && cause != Cause::Case(number)
    };
    let causes = restriction::causes(ctx, name, old, &tld.policy, ctx.at)?.into_iter();
    let causes: Vec<String> = causes
        .filter(|(of, cause)| *of == status && in_the_way(*cause))
        .map(|(_, it)| it.to_string())
        .collect();
    if !causes.is_empty() {
        let name = name.to_string();
        let status = status.as_str().into();
        return Err(Refusal::StatusHeld { name, status, causes: causes.join(", ") }.into());
    }

    Ok(())
}

fn delete(ctx: &mut RuleContext<'_>, name: &DomainName, old: &Domain) -> Result<(), RuleError> {
    // The end of its lock would announce a time to renew that the deletion takes away at once.
    if matches!(old.stage, domain::DomainStage::OnHold { .. }) && Feature::TimeToRenew.is_on(ctx)? {
        domain::impose_delete(ctx, name, old)?;
        let (_, deleted) = domain::load_sponsored(ctx, name.as_str())?;
        return registry_lock::end(ctx, name, &deleted).map(drop);
    }

    let unlocked = registry_lock::end(ctx, name, old)?;
    domain::impose_delete(ctx, name, &unlocked)
}

fn transfer(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    to: Option<&str>,
    registrant: Option<&str>,
) -> Result<(), RuleError> {
    if let Some(to) = to
        && (registrant.is_none() || registrar::acting_for(ctx, ctx.by, Some(to))? != old.sponsor)
    {
        DomainMove { name: name.to_string(), to: to.into() }.apply(ctx)?;
    }
    let Some(handle) = registrant else { return Ok(()) };
    let (_, moved) = domain::load_sponsored(ctx, name.as_str())?;
    domain::impose_registrant(ctx, name, &moved, handle)
}

/// The places in the case of the named domains, or of all, that are `wanted` and still registered.
pub(super) fn select(
    ctx: &RuleContext<'_>,
    case: &DomainCase,
    names: &[String],
    wanted: impl Fn(&CaseDomain) -> bool,
) -> Result<Vec<usize>, RuleError> {
    let names = names.iter().map(|text| CommandField::Object.parse_name(text));
    let names: BTreeSet<DomainName> = names.collect::<Result<_, _>>()?;
    if let Some(name) = names.iter().find(|name| case.domains.iter().all(|it| it.name != **name)) {
        return Err(invalid(format!("{name} is not in this case: add it first")));
    }
    let mut places = Vec::new();
    for (place, it) in case.domains.iter().enumerate() {
        if (names.is_empty() || names.contains(&it.name))
            && wanted(it)
            && domain::find(ctx, &it.name)?.is_some_and(|found| found.id == it.id)
        {
            places.push(place);
        }
    }
    Ok(places)
}

fn count(places: &[usize]) -> u32 {
    u32::try_from(places.len()).unwrap_or(u32::MAX)
}

/// Undoes one measure for some domains, or for all.
pub(super) fn lift(
    ctx: &mut RuleContext<'_>,
    number: u64,
    case: &mut DomainCase,
    kind: MeasureKind,
    names: &[String],
    note: Option<u64>,
) -> Result<(), RuleError> {
    let places = select(ctx, case, names, |it| kind.is_reversible() && it.measures.contains(&kind))?;
    if places.is_empty() {
        return Err(invalid(format!("none of these domains has a measure \"{kind}\" that can be lifted")));
    }
    let mut sponsors = BTreeSet::new();
    for place in &places {
        sponsors.insert(undo(ctx, number, case, *place, &[kind])?);
    }
    case.log(ctx, CaseStep::Lifted { kind, domains: count(&places) }, note, sponsors.into_iter().collect());
    Ok(())
}

pub(super) fn lift_all(
    ctx: &mut RuleContext<'_>,
    number: u64,
    case: &mut DomainCase,
) -> Result<(), RuleError> {
    for place in select(ctx, case, &[], |it| it.measures.iter().any(|kind| kind.is_reversible()))? {
        let kinds: Vec<_> =
            case.domains[place].measures.iter().copied().filter(|it| it.is_reversible()).collect();
        undo(ctx, number, case, place, &kinds)?;
    }
    for domain in &mut case.domains {
        domain.measures.retain(|kind| kind.is_final());
    }
    Ok(())
}

/// Undoes measures for one domain, and returns its sponsor at the last measure. A later one gets only the poll message.
fn undo(
    ctx: &mut RuleContext<'_>,
    number: u64,
    case: &mut DomainCase,
    place: usize,
    kinds: &[MeasureKind],
) -> Result<RegistrarId, RuleError> {
    let (name, old) = domain::load_sponsored(ctx, case.domains[place].name.as_str())?;
    let row = restriction::by_name(ctx, &name)?.unwrap_or_default();
    let mut own = row.of(Origin::Case(number)).cloned().unwrap_or_default();
    own.hold &= !kinds.contains(&MeasureKind::Hold);
    own.lock &= !kinds.contains(&MeasureKind::Lock);
    own.name_servers.take_if(|_| kinds.contains(&MeasureKind::Redirect));
    let left = Some(own).filter(|own| !own.statuses().is_empty());
    let new = restriction::set(ctx, &name, &old, Origin::Case(number), left)?;
    case.domains[place].measures.retain(|kind| !kinds.contains(kind));
    if let Some(kind) = kinds.last() {
        notices::domain_changed(ctx, number, case, &name, &new, *kind, false)?;
    }
    Ok(case.domains[place].sponsor)
}
