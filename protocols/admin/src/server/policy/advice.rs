//! What a person should know before carrying out a plan: consequences that are easy to miss, who is told, and what the plan
//! needs.

use registry::{
    DomainName, Refusal, Timestamp, domain,
    money::{SUNRISE, Whom},
    tld::{self, AtExpiry, Comparison, Listed, Policy, early_rise},
};
use storage::{Fault, Read, View};

/// How many names a remark lists.
const NAMED: usize = 5;

/// Remarks about a change from `old` to `new`.
pub fn thoughts(
    view: &View,
    zone: &DomainName,
    old: &Policy,
    new: &Policy,
    marks: &[(String, Listed)],
) -> Result<Vec<String>, Fault> {
    let has_own =
        |policy: &Policy| policy.price.iter().any(|row| row.whom != Whom::Everybody && row.renew.is_some());
    let lowers = |(currency, most): &(registry::money::Currency, i64)| {
        old.fee_over.get(*currency).is_none_or(|before| *most < before)
    };
    let all = [
        (new.icann && has_own(new), "The contract with ICANN wants one renewal price for all registrars."),
        (
            old.at_expiry == AtExpiry::Renew && new.at_expiry == AtExpiry::Hold,
            "Names were sold with automatic renewal. Announce its end a year before.",
        ),
        (
            new.is_priced() && new.fee_over.0.iter().any(lowers),
            "Commands that cost more than the new fee_over fail at once unless they name their fee.",
        ),
        (
            old.dns.servers != new.dns.servers && !new.dns.servers.is_empty(),
            "Ask the parent zone for a delegation to the new name servers.",
        ),
    ];
    let mut thoughts: Vec<String> =
        all.into_iter().filter(|(is, _)| *is).map(|(_, thought)| thought.to_owned()).collect();
    let mut registered = Vec::new();
    for (label, listed) in marks {
        let Ok(name) = DomainName::parse(&format!("{label}.{zone}")) else { continue };
        if let Some(found) = domain::by_name(view, &name)?
            && found.class != listed.class
        {
            registered.push(label.as_str());
        }
    }
    if !registered.is_empty() {
        let more = registered.len().saturating_sub(NAMED);
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        registered.truncate(NAMED);
        thoughts.push(format!("Registered names keep their class: {}{more}.", registered.join(", ")));
    }
    Ok(thoughts)
}

/// Warns of the times before and between the steps of a launch. The zone is open then, which is easy to overlook.
pub fn open_times(policy: &Policy, now: Timestamp) -> Vec<String> {
    let phases = policy.phases.iter().map(|phase| (phase.from, phase.until, &*phase.phase));
    let early = policy.early_access.iter().map(|early| (early.from, early.until(), "early access"));
    let mut steps: Vec<_> = phases.chain(early).collect();
    steps.sort_unstable();
    let (mut warnings, mut covered) = (Vec::new(), Timestamp(now.0 - now.0 % 1000));
    for (begins, ends, name) in steps {
        if covered < begins {
            let [from, until] = [covered, begins].map(|at| at.to_string().replace(".000", ""));
            let since = if covered <= now { "now" } else { &from };
            warnings.push(format!(
                "The zone is open from {since} until {name} begins: registrars can take any free name at its list price. \
                 To close it, add to phases: {{ phase = \"{SUNRISE}\", from = {from}, until = {until} }}"
            ));
        }
        covered = covered.max(ends);
    }
    warnings
}

/// How many registrars get a message, and what the price changes need.
///
/// # Errors
/// A storage fault.
pub fn prices(view: &View, old: &Policy, new: &Policy) -> Result<(u64, Option<Refusal>), Fault> {
    let now = Timestamp(view.header().state_time);
    let mut comparison = Comparison::new(old, new, now);
    let fault = |stop| match stop {
        registry::Stop::Fault(fault) => Err(fault),
        _ => Ok(Default::default()),
    };
    let notices = tld::price_notices(view, &mut comparison).or_else(fault)?;
    let changes = comparison.all(view).or_else(|stop| match stop {
        registry::Stop::Fault(fault) => Err(fault),
        _ => Ok(Vec::new()),
    })?;
    let early = early_rise(old, now, changes.iter().flat_map(|(_, changes)| changes));
    Ok((notices.values().map(|to| to.len() as u64).sum(), early))
}
