//! What the registry would assume, change or do at once when it imports an object. The texts have no names or dates in
//! them, so that a client can count objects by text.

use super::ImportEffect::{self, Assumed, Changed, Deleted, Ignored, Kept, Purged, Renewed};
use crate::{ApiError, tld::policy::diff::pluralize};
use registry::{
    CommandField, DomainName, RuleError, Timestamp,
    billing::{self, Money, Order},
    domain::{Domain, DomainStage},
    engine::event::BillableService,
    host, idn,
    import::{
        ImportItem, ImportedDomain, ImportedHost, ImportedLabel, ImportedRgpStatus, Provenance, is_omission,
    },
    tld::{self, AtExpiry, NOTE_MAX, NameLocation, Policy},
    types::{authinfo::NewAuthInfo, dnssec::Ds, epp_status::Status, transfer::TransferStatus},
};
use storage::View;

type Note = (ImportEffect, &'static str);

/// `stored`: the record that a domain would get.
pub(crate) fn for_item(
    view: &View,
    item: &ImportItem,
    stored: Option<&Domain>,
    at: Timestamp,
) -> Result<Vec<Note>, ApiError> {
    Ok(match (item, stored) {
        (ImportItem::Registrar(registrar), _) => applicable([
            (registrar.created.is_none(), Assumed, "has no creation date: it gets the time of the import"),
            (
                registrar.suspended.is_some(),
                Changed,
                "is readonly or terminated: it is imported as suspended",
            ),
        ]),
        (ImportItem::Label(label), _) => for_label(view, label, at)?,
        (ImportItem::Contact(contact), _) => {
            [for_provenance(&contact.provenance, at, false), for_authinfo(&contact.authinfo)].concat()
        }
        (ImportItem::Host(host), _) => {
            [for_provenance(&host.provenance, at, false), for_host(view, host)?].concat()
        }
        (ImportItem::Domain(domain), Some(stored)) => [
            for_provenance(&domain.provenance, at, domain.expiry < at),
            for_authinfo(&domain.authinfo),
            for_domain(view, domain, stored, at)?,
        ]
        .concat(),
        _ => Vec::new(),
    })
}

/// Continues the note about a renewal: ` (58 years, 551.00 EUR for each domain)`. Each year has the price of the
/// day on which it was due.
pub(crate) fn renewal_cost(
    view: &View,
    name: &str,
    stored: &Domain,
    at: Timestamp,
) -> Result<String, ApiError> {
    let tld = tld::for_domain(view, &CommandField::Object.parse_name(name)?)?;
    let expiries = std::iter::successors(Some(stored.expiry), |expiry| Some(expiry.plus_years(1)));
    let due = Vec::from_iter(expiries.take_while(|expiry| *expiry <= at && *expiry < Timestamp::LAST));
    let years = pluralize(due.len() as u64, "year");

    // A registrar without an account is charged in the first currency.
    let own = billing::account_in(view, &tld.policy, stored.sponsor)?.map(|(currency, _)| currency);
    let Some(currency) = own.or(tld.policy.currencies.first().copied()) else {
        return Ok(format!(" ({years})"));
    };
    let mut units = 0;
    for at in due {
        let order = Order {
            tld: &tld,
            class: stored.class.as_deref().unwrap_or(billing::STANDARD),
            registrar: stored.sponsor,
            service: BillableService::AutoRenew,
            years: 1,
            at,
            phase: None,
            discount: None,
        };
        match order.quote_in(view, currency) {
            Ok(quote) => units += quote.money.units,
            Err(RuleError::Refused(_)) => return Ok(format!(" ({years}; a price is missing)")),
            Err(error) => return Err(error.into()),
        }
    }
    Ok(format!(" ({years}, {} for each domain)", Money { units, currency }))
}

fn applicable<const N: usize>(all: [(bool, ImportEffect, &'static str); N]) -> Vec<Note> {
    all.into_iter().filter(|(applies, ..)| *applies).map(|(_, effect, what)| (effect, what)).collect()
}

fn for_authinfo(authinfo: &NewAuthInfo) -> Vec<Note> {
    let text = "has an authInfo that is easy to guess: it is left out, so its registrar must set a new one for a transfer";
    applicable([(authinfo.is_dropped(), Ignored, text)])
}

fn for_provenance(provenance: &Provenance, at: Timestamp, is_expired: bool) -> Vec<Note> {
    let undated = if is_expired {
        "has no creation date, and has expired: it gets its expiry date"
    } else {
        "has no creation date: it gets the time of the import"
    };
    let pending = provenance.transfer.as_ref().filter(|transfer| transfer.status == TransferStatus::Pending);
    applicable([
        (provenance.roid.is_none(), Assumed, "has no ROID: it gets a new one"),
        (provenance.created.is_none(), Assumed, undated),
        (provenance.creator.is_none(), Assumed, "has no creator: its registrar counts as that"),
        (
            pending.is_some_and(|transfer| transfer.action <= at),
            Changed,
            "has a pending transfer whose deadline has passed: it ends at once, as if nobody had answered",
        ),
        (
            pending.is_some_and(|transfer| transfer.action > at),
            Kept,
            "has a pending transfer: it ends as the TLD's policy says, free of charge",
        ),
    ])
}

fn for_label(view: &View, label: &ImportedLabel, at: Timestamp) -> Result<Vec<Note>, ApiError> {
    let Ok(name) = DomainName::parse(&label.name) else { return Ok(Vec::new()) };
    let NameLocation::Registrable { tld, .. } = tld::locate(view, &name)? else { return Ok(Vec::new()) };
    let old = tld::label_entry_by_id(view, tld.id, name.label())?.filter(|old| !is_omission(old));
    let class = label.class.as_deref().filter(|class| *class != billing::STANDARD);
    let conflicts = old.as_ref().is_some_and(|old| {
        let state = label.kind.is_some() && label.kind != old.kind && old.kind.is_some();
        state || class.is_some() && class != old.class.as_deref() && old.class.is_some()
    });
    Ok(applicable([
        (label.kind.is_none() && class.is_none(), Ignored, "has neither a state nor a premium price class"),
        (conflicts, Ignored, "has another state or price class here, which stays"),
        (old.is_some() && !conflicts, Kept, "is listed here already: its date and any note stay"),
        (label.note.chars().count() > NOTE_MAX, Changed, "has a note that is too long: its end is cut off"),
        (label.since.is_some_and(|since| since > at), Changed, "has a date in the future: it holds from now"),
        (
            label.since.is_none() && old.is_none(),
            Assumed,
            "has no creation date: it gets the time of the import",
        ),
    ]))
}

fn for_host(view: &View, host: &ImportedHost) -> Result<Vec<Note>, ApiError> {
    let Ok(name) = DomainName::parse(&host.name) else { return Ok(Vec::new()) };
    let is_external = tld::locate(view, &name)?.superordinate_domain().is_none();
    Ok(applicable([
        (
            is_external && !host.addresses.is_empty(),
            Ignored,
            "is outside the TLDs of this registry: its addresses are left out, since nobody needs them",
        ),
        (
            host::by_name(view, &name)?.is_some(),
            Changed,
            "was an external host here: it is linked to its domain, and takes its addresses and all else from the files",
        ),
    ]))
}

fn for_domain(
    view: &View,
    domain: &ImportedDomain,
    stored: &Domain,
    at: Timestamp,
) -> Result<Vec<Note>, ApiError> {
    let Ok(name) = DomainName::parse(&domain.name) else { return Ok(Vec::new()) };
    let NameLocation::Registrable { tld, .. } = tld::locate(view, &name)? else { return Ok(Vec::new()) };
    let policy = &tld.policy;

    let lacks_contacts = policy.required_contacts(view, stored.sponsor)?.is_some_and(|roles| {
        domain.registrant.is_none()
            || !roles.iter().all(|role| domain.contacts.iter().any(|(is, _)| is == role))
    });
    let has_name_servers = domain.name_servers != registry::domain::NameServers::default();
    let unicode = idn::u_label(name.label());
    let tables = idn::table_set(view, &policy.idn)?;

    let mut notes = applicable([
        (lacks_contacts, Kept, "has fewer contacts than the TLD requires: its next update must add them"),
        (
            domain.expiry > at.plus_years(policy.max_years),
            Kept,
            "expires later than the TLD allows: the date stays",
        ),
        (
            unicode.is_some() && policy.idn.is_empty(),
            Kept,
            "is an internationalized name: it stays, but nobody can register another one until the TLD has IDN tables",
        ),
        (
            !policy.idn.is_empty() && unicode.is_some_and(|label| tables.accepting(&label, None).is_none()),
            Kept,
            "is not allowed by any IDN table of the TLD: it stays",
        ),
        (
            !idn::registered_variants(view, &tld, &name)?.is_empty(),
            Kept,
            "is a variant of a registered name: both stay",
        ),
        (
            domain.secdns.ds.iter().any(Ds::is_deprecated),
            Kept,
            "has DS records of an outdated kind: they stay until its registrar changes them",
        ),
        (
            stored.is_cancelled(policy),
            Changed,
            "has clientRenewProhibited, which cancels it in this TLD: it is deleted at its expiry",
        ),
        (
            domain.expiry < at && stored.statuses.has(Status::ServerHold),
            Kept,
            "has expired, and has serverHold, which no renewal lifts: if the expiry is its only cause, lift it after the import",
        ),
        (!has_name_servers && !stored.stage.is_deleted(), Kept, "has no name servers"),
        (
            domain.class.is_none() && stored.class.is_some(),
            Assumed,
            "has no price class: it gets that of the premium list",
        ),
        (
            stored.authinfo.is_some() && policy.authinfo_days > 0,
            Assumed,
            "has an authInfo: it expires after the policy's authinfo_days, counted from the import",
        ),
    ]);

    notes.extend(for_periods(domain, stored, at));
    notes.extend(for_passed_deadlines(stored, policy, at));
    Ok(notes)
}

fn for_periods(domain: &ImportedDomain, stored: &Domain, at: Timestamp) -> Vec<Note> {
    let mut stages = Vec::new();
    let mut graces = Vec::new();
    for period in &domain.rgp {
        match *period {
            ImportedRgpStatus::Grace { until, years, .. } => graces.push((until, years)),
            ImportedRgpStatus::Redemption { until }
            | ImportedRgpStatus::PendingRestore { until }
            | ImportedRgpStatus::PendingDelete { until } => stages.push(until),
        }
    }

    let is_unknown = domain.is_deleted && stages.is_empty();
    let is_redeemable = matches!(stored.stage, DomainStage::Redemption { .. });

    applicable([
        (
            is_unknown && is_redeemable,
            Assumed,
            "is pendingDelete without a stage: it gets a whole redemption period",
        ),
        (is_unknown && !is_redeemable, Assumed, "is pendingDelete without a stage: it can't be restored"),
        (
            stages.first() == Some(&None),
            Assumed,
            "is deleted, and its stage has no end after the time of the files: the stage begins again",
        ),
        (stages.len() > 1, Ignored, "has several stages of deletion: only the first counts"),
        (
            graces.iter().any(|(until, years)| until.is_none() || years.is_none()),
            Assumed,
            "has a grace period without its end or its years: they follow from its dates and the policy",
        ),
        (stored.open_graces(at).count() < graces.len(), Ignored, "has a grace period that is over"),
        (
            stored.open_graces(at).next().is_some(),
            Kept,
            "is in a grace period: deleting it removes the added years, without a refund",
        ),
    ])
}

/// What the deadlines that have passed do to a domain.
fn for_passed_deadlines(stored: &Domain, policy: &Policy, at: Timestamp) -> Option<Note> {
    let purge_after_delete =
        |deleted: Timestamp| stored.release_time(policy, deleted.plus_days(policy.redemption_days));
    let is_protected = stored.statuses.has(Status::ServerDeleteProhibited);
    let held = (Changed, "has expired: it is held and then deleted, as the TLD's policy says");

    let (ended, purge, what) = match stored.stage {
        DomainStage::PendingCreate(_) => return None,
        DomainStage::Expired { until } if until <= at => {
            return Some((Deleted, "has expired: it is deleted at once"));
        }
        DomainStage::Expired { until } if until > stored.expiry.plus_days(policy.expired_zone_days) => {
            let what = "has expired, and the files show no hold: it stays in the zone for up to five days, or until a pause ends";
            return Some((Assumed, what));
        }
        DomainStage::Expired { .. } => return Some(held),
        DomainStage::Active if stored.expiry > at => return None,
        DomainStage::Active if policy.at_expiry == AtExpiry::Renew && !stored.is_cancelled(policy) => {
            let what = "has expired: the TLD's policy renews it at once, and charges its registrar if there are prices";
            return Some((Renewed, what));
        }
        DomainStage::Active | DomainStage::OnHold { .. } if is_protected => return Some(held),
        DomainStage::OnHold { until }
            if until > stored.expiry.plus_days(policy.expired_zone_days + policy.expired_hold_days) =>
        {
            return Some((Assumed, "has expired, and is out of the zone: its hold begins again"));
        }
        DomainStage::OnHold { until } if until > at => return Some(held),
        DomainStage::Active => {
            (stored.expiry, purge_after_delete(stored.expiry), "has expired: it is deleted at once")
        }
        DomainStage::OnHold { until } => {
            (until, purge_after_delete(until), "has expired: it is deleted at once")
        }
        DomainStage::PendingRestore { until, .. } => {
            (until, purge_after_delete(until), "has no restore report in time: it is deleted again at once")
        }
        DomainStage::Redemption { until, .. } => (
            until,
            stored.release_time(policy, until),
            "has a redemption period that is over: it can't be restored",
        ),

        // No text is needed, because the end of this stage is the purge, which is reported below.
        DomainStage::PendingDelete { until, .. } => (until, until, ""),
    };

    if purge <= at {
        return Some((Purged, "has passed its last deadline: it is purged at once, and the name is free"));
    }
    (ended <= at).then_some((Deleted, what))
}
