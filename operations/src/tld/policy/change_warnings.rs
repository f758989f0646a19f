//! Warnings about a policy change: consequences that are easy to miss, who is notified, and what the change needs.

use super::diff::pluralize;
use crate::{
    Context,
    dry_run::{Caveat, ShortNotice},
};
use registry::{
    DomainName, RegistrarId, Timestamp,
    billing::{Buyer, Currency, PriceScope, PricedCommand, Promotion, STANDARD, SUNRISE},
    cluster::upgrade::unsafe_defaults,
    host,
    tld::{self, AtExpiry, Policy, PriceComparison, Tld, early_rise},
};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use storage::{Read, StorageError, View};

/// The longest TTL of a new DS record in RFC 10026 section 4.1.
const ROLLBACK_TTL_MAX_S: u32 = 900;

/// Warnings about a change from `old` to `new`.
pub(crate) fn general(old: &Policy, new: &Policy) -> Vec<String> {
    let has_own = |policy: &Policy| {
        policy.price.iter().any(|row| row.whom != PriceScope::Everybody && row.renew.is_some())
    };
    let lowers =
        |(currency, max): &(Currency, i64)| old.fee_over.get(*currency).is_none_or(|before| *max < before);
    let all = [
        (
            old.admits_nobody() && !new.admits_nobody(),
            "This opens the TLD to registrars. To keep it closed, write registrars = [].",
        ),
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
            old.drop_fee.is_none() && new.drop_fee.is_some(),
            "Names that are released from now on cost a drop fee, and a create fails unless it states the fee. \
             Registrars get no message about this, so tell them first.",
        ),
        (
            old.drop_fee.is_some() && old.drop_fee != new.drop_fee,
            "The change of drop_fee applies at once, also to names whose fee is already falling.",
        ),
        (
            new.cds != tld::CdsPolicy::Off && new.dns.ttl_s.ds > ROLLBACK_TTL_MAX_S,
            "A wrong DS record stays in caches for over 15 minutes. Set dns.ttl_s.ds to 900 for DS automation.",
        ),
        (
            old.dns.servers != new.dns.servers && !new.dns.servers.is_empty(),
            "Ask the parent zone for a delegation to the new name servers, once they serve the zone.",
        ),
    ];
    all.into_iter().filter(|(is, _)| *is).map(|(_, warning)| warning.to_owned()).collect()
}

/// Warns that new prices bind: under the contract, no reason shortens the notice of an increase.
pub(crate) fn binding_prices(old: Option<&Policy>, new: &Policy) -> Option<String> {
    let has_new_price = new.price.iter().any(|row| old.is_none_or(|old| !old.price.contains(row)));
    (new.icann && has_new_price).then(|| {
        format!(
            "Under the contract with ICANN, a price that is too low stays: raising it takes {} days of notice for \
             creates, and {} for renewals.",
            new.notice_days.create, new.notice_days.renew
        )
    })
}

/// Warns of changes that make registrars pay more, although no price rises. They get no message about these.
pub(crate) fn hidden_price_increases(
    view: &View,
    old: &Policy,
    new: &Policy,
    now: Timestamp,
) -> Result<Vec<String>, StorageError> {
    let before = tld::payers(view, old)?;
    let mut warnings = Vec::new();
    if before.is_empty() {
        return Ok(warnings);
    }

    let was = old.notice_days;
    let is = new.notice_days;
    if is.create < was.create || is.renew < was.renew {
        warnings.push("Later price increases will need less notice than registrars can count on now.".into());
    }

    if let Some(early) = new.early_access.as_ref().filter(|_| new.early_access != old.early_access)
        && now < early.until()
        && early.from < now.plus_days(was.create)
    {
        let days = was.create;
        warnings
            .push(format!("Early access changes what a create costs with less than {days} days of notice."));
    }

    for running in old.promotion.iter().filter(|one| one.from <= now && now < one.until) {
        // Extending a promotion takes nothing from registrars, so a later end counts as unchanged.
        let is_kept = |one: &Promotion| {
            Promotion { until: running.until, ..one.clone() } == *running && one.until >= running.until
        };
        if !new.promotion.iter().any(is_kept) {
            let name = &running.name;

            // The end is exclusive, and the warning names the last day that is included.
            let last = running.until.plus_ms(-1).date();
            warnings
                .push(format!("The promotion {name} is running, and registrars count on it until {last}."));
        }
    }

    let has_moved =
        |(id, is): &&(RegistrarId, Currency)| before.iter().any(|(known, was)| known == id && was != is);
    let moved = tld::payers(view, new)?.iter().filter(has_moved).count();
    if moved > 0 {
        let whom = pluralize(moved as u64, "registrar");
        warnings.push(format!(
            "At once, {whom} will pay in another currency, at its prices and from its account."
        ));
    }

    Ok(warnings)
}

/// Warns of classes that have names, but no price for a create in some currency. `growth` is how many names the change adds
/// to each class.
pub(crate) fn unsellable_names(
    view: &View,
    before: Option<&Tld>,
    new: &Policy,
    growth: &BTreeMap<Box<str>, i64>,
    now: Timestamp,
) -> Result<Vec<Caveat>, StorageError> {
    let old = before.map(|tld| &tld.policy);
    let has_new_prices = old.is_none_or(|old| old.price != new.price || old.currencies != new.currencies);
    let is_affected = |class: &&str| has_new_prices || growth.get(*class).is_some_and(|names| *names > 0);
    let rows = old.into_iter().chain([new]).flat_map(|policy| &policy.price);
    let classes: BTreeSet<&str> = rows.map(|row| &*row.class).filter(|class| *class != STANDARD).collect();

    let mut gaps = Vec::new();
    for class in classes.into_iter().filter(is_affected) {
        let warnings = new.currencies.iter().filter_map(|currency| sale_gap(new, class, *currency, now));
        gaps.extend(warnings.map(|warning| (class, warning)));
    }
    // The list can have millions of names, so it is read only if a price is missing.
    if gaps.is_empty() {
        return Ok(Vec::new());
    }

    let mut names = growth.clone();
    if let Some(before) = before {
        for item in tld::label_entries(view, before.id, String::new())? {
            if let Some(class) = item?.1.class {
                *names.entry(class).or_default() += 1;
            }
        }
    }
    let has_names = |class: &str| {
        names.get(class).is_some_and(|count| *count > 0)
            || new.patterns.iter().any(|pattern| pattern.class.as_deref() == Some(class))
    };
    Ok(gaps.into_iter().filter(|(class, _)| has_names(class)).map(|(_, warning)| warning).collect())
}

/// The warning if a class is not for sale in a currency now.
fn sale_gap(policy: &Policy, class: &str, currency: Currency, now: Timestamp) -> Option<Caveat> {
    let buyer = Buyer::default();
    let is_sold = |at: &Timestamp| {
        policy.pricing(currency, &buyer, *at).total(class, PricedCommand::Create, 1).is_some()
    };
    if is_sold(&now) {
        return None;
    }
    let starts = policy.price.iter().filter_map(|row| row.from).filter(|from| *from > now);
    Some(Caveat::NotForSale { class: class.to_owned(), currency, until: starts.filter(is_sold).min() })
}

/// Warns of the times before and between the phases of a launch. The TLD is open then, which is easy to overlook.
pub(crate) fn open_periods(policy: &Policy, now: Timestamp) -> Vec<String> {
    let phases = policy.phases.iter().map(|phase| (phase.from, phase.until, &*phase.phase));
    let early = policy.early_access.iter().map(|early| (early.from, early.until(), "early access"));
    let mut steps: Vec<_> = phases.chain(early).collect();
    steps.sort_unstable();
    let mut warnings = Vec::new();
    // Phases with a kind close the time before and between them.
    let second = Timestamp(now.0 - now.0 % 1000);
    let mut covered = policy.general_availability(true).map_or(second, |opens| opens.max(second));
    for (begins, ends, name) in steps {
        if covered < begins {
            let [from, until] = [covered, begins].map(|at| at.to_string().replace(".000", ""));
            let since = if covered <= now { "now" } else { &from };
            warnings.push(format!(
                "The TLD is open from {since} until {name} begins: registrars can take any free name at its list price. \
                 To close it, add to phases: {{ phase = \"{SUNRISE}\", from = {from}, until = {until} }}"
            ));
        }
        covered = covered.max(ends);
    }
    warnings
}

/// Warns of phases with unusual names, since a misspelt sunrise leaves the TLD open.
pub(crate) fn unknown_phases(policy: &Policy, now: Timestamp) -> Vec<String> {
    let known = [SUNRISE, "landrush", "claims", "open"];
    let names = policy
        .phases
        .iter()
        .filter(|phase| phase.until > now && !policy.has_launch())
        .map(|phase| &*phase.phase);
    let warning =
        |name| format!("Registrars can register during the phase {name:?}: only {SUNRISE:?} closes the TLD.");
    names.filter(|name| !known.contains(name)).map(warning).collect()
}

/// Warns if new name servers would publish an empty zone, or keep the zone from being published.
pub(crate) fn publication(
    view: &View,
    zone: &DomainName,
    old: Option<&Policy>,
    new: &Policy,
) -> Result<Vec<String>, StorageError> {
    let servers = &new.dns.servers;
    let mut warnings = Vec::new();
    if servers.is_empty() || old.is_some_and(|old| old.dns.servers == *servers) {
        return Ok(warnings);
    }

    for server in servers.iter().filter(|server| server.addresses.is_empty()) {
        let name = &server.name;
        if name.is_subdomain_of(zone)
            && host::by_name(view, name)?.is_none_or(|(_, host)| host.addresses.is_empty())
        {
            warnings.push(format!(
                "The zone can't be published unless its server {name}, which is inside it, has an address. \
                 Write \"{name} ADDRESS\" in dns."
            ));
        }
    }

    let is_importing = tld::by_name(view, zone)?.is_some_and(|tld| tld.import.is_some());
    // A new TLD is expected to be empty. That can only do harm if a name server takes its zone at once.
    let is_taken = registry::zone::providers(view)?.iter().any(|(_, provider)| provider.serves(zone));
    if !is_importing && (old.is_some() || is_taken) && tld::domains(view, zone).next().transpose()?.is_none()
    {
        let warning = "The zone has no names and would be published empty. If you will import names, add dns afterwards.";
        warnings.push(warning.to_owned());
    }

    Ok(warnings)
}

/// Warns of domains on which the zone begins to depend, and which somebody has registered already.
pub(crate) fn registered_own_names(
    view: &View,
    zone: &DomainName,
    old: Option<&Policy>,
    new: &Policy,
) -> Result<Vec<String>, StorageError> {
    let known = old.map(|old| tld::own_names(view, zone, &old.dns)).transpose()?.unwrap_or_default();
    let mut warnings = Vec::new();
    for name in tld::own_names(view, zone, &new.dns)?.difference(&known) {
        if let Some(domain) = registry::domain::by_name(view, name)? {
            let sponsor = registry::registrar::handle_of(view, domain.sponsor)?;
            warnings.push(format!(
                "The zone will depend on {name}, which is registered and stays with the registrar {sponsor}. If that \
                 registrar is not yours, choose another name, or use `domain move`."
            ));
        }
    }
    Ok(warnings)
}

/// How many registrars get a message, and why the change needs a reason, if it does.
pub(crate) fn price_notices(
    view: &View,
    old: &Policy,
    new: &Policy,
) -> Result<(u64, Option<ShortNotice>), StorageError> {
    let now = Timestamp(view.header().state_time);
    let mut comparison = PriceComparison::new(old, new, now);
    let error = |stop| match stop {
        registry::RuleError::Storage(error) => Err(error),
        _ => Ok(Default::default()),
    };
    let notices = tld::price_notices(view, &mut comparison).or_else(error)?;
    let all = comparison.all(view).or_else(|stop| match stop {
        registry::RuleError::Storage(error) => Err(error),
        _ => Ok(Vec::new()),
    })?;
    let mut changes: Vec<_> = all.iter().flat_map(|(_, changes)| changes).collect();
    changes.sort_by_key(|change| (Reverse(change.notice_days(old)), change.years));
    let early = early_rise(old, now, changes).map(|refusal| ShortNotice::Increase(Box::new(refusal)));
    let lowered = tld::fee_over_notices(view, old, new)?;
    let notified: BTreeSet<_> = notices.values().chain(lowered.iter().map(|(_, to)| to)).flatten().collect();
    let falls = lowered.first().map(|(sum, _)| ShortNotice::FeeThreshold(*sum));
    let is_sandbox = registry::repository::is_sandbox(view)?;
    let short_notice = if is_sandbox { None } else { early.or(falls) };
    Ok((notified.len() as u64, short_notice))
}

/// Warns of a policy that writes to registrants, on a node that can't.
pub(super) fn missing_mail(context: &Context, policy: &Policy) -> Option<String> {
    if context.services().control.mail_server().is_some() {
        return None;
    }

    let consequences = [
        (!policy.verify.is_empty(), "registrants will not be asked to verify"),
        (policy.loss_warnings, "registrants will not be warned of a loss"),
        (policy.change_notices, "registrants will not be told of changes to their domains"),
        (policy.registrant_page, "registrants will get no link to their page"),
        (policy.contact_form, "messages from the contact form will reach nobody"),
    ];
    let (_, worst) = consequences.into_iter().find(|(applies, _)| *applies)?;
    Some(format!(
        "This node sends no mail. Without mail, {worst}. Set [mail] in cluster.toml on every voter."
    ))
}

/// One warning for each unsafe former default in a policy, which an old file may bring back.
pub(crate) fn former_defaults(policy: &Policy) -> impl Iterator<Item = String> {
    unsafe_defaults::in_policy(policy).map(|it| format!("{} Set {} = {}.", it.risk, it.key, it.safe))
}
