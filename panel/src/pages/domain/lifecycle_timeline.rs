//! The past, present and next stages of a domain, if nobody does anything.

use super::show::VisibleDomain;
use crate::{
    components::{Card, Section, Stage},
    request_context::RequestContext,
};
use registry::{
    DAY_MS, Timestamp,
    domain::{DomainStage, NameCondition, NameState, NextEvent},
    tld::AtExpiry,
};
use storage::StorageError;

fn days_ms(number: u16) -> i64 {
    i64::from(number) * DAY_MS
}

pub(super) fn card(
    ctx: &RequestContext,
    found: &VisibleDomain,
    state: &NameState,
) -> Result<Card, StorageError> {
    let mut card = Card::new("life", ctx.t("life-cycle"));
    let is_verifying = state.case.as_ref().is_some_and(|case| !case.needs_staff());
    if is_verifying && found.domain.stage == DomainStage::Active {
        card = card.hint(ctx.t("object-if-unverified"));
    }
    if let Some(grace) = found.domain.open_graces(ctx.state_time()).next_back() {
        card = card.footer(ctx.t_args("object-grace", &[("date", ctx.texts.date_time(grace.until).into())]));
        if grace.service == registry::engine::event::BillableService::Create {
            card = card.footer(ctx.t("add-grace-limit"));
        }
    }
    Ok(card.section(Section::Lifecycle(stages(ctx, found, state)?)))
}

fn new_stage(ctx: &RequestContext, class: &'static str, id: &str, time: String) -> Stage {
    Stage {
        class,
        title: ctx.texts.t(&format!("life-{id}")),
        time,
        text: ctx.texts.find(&format!("life-{id}-text"), &[]).unwrap_or_default(),
    }
}

fn stages(
    ctx: &RequestContext,
    found: &VisibleDomain,
    state: &NameState,
) -> Result<Vec<Stage>, StorageError> {
    let domain = &found.domain;
    let policy = &found.tld.policy;
    let texts = ctx.texts;
    let stage = |class: &'static str, id: &str, time: String| new_stage(ctx, class, id, time);
    let on = |class: &'static str, id: &str, at: Timestamp| stage(class, id, texts.date(at));
    let until = |id: &str, at: Timestamp| {
        stage("here", id, texts.t_args("until", &[("date", texts.date_time(at).into())]))
    };
    let active = || Stage { text: String::new(), ..stage("next", "active", String::new()) };

    // A pause moves deadlines, so their periods no longer tell when they began.
    let began = |id: &str, end: Timestamp, days: u16| match found.tld.pause {
        Some(pause) if pause.until == end => stage("past", id, String::new()),
        _ => on("past", id, end.plus_ms(-days_ms(days))),
    };
    let hold_end = |start: Timestamp| domain.hold_end(policy, found.tld.defer(start));
    let deleted = if policy.redemption_days > 0 { "restorable" } else { "deleted" };

    let mut all = vec![on("past", "registered", domain.created)];
    all.extend(domain.transferred.map(|at| on("past", "transferred", at)));
    let running = state.case.as_ref().filter(|case| !case.needs_staff());
    match (&domain.stage, running) {
        (DomainStage::Active, Some(case)) => {
            all.extend(match case.delete {
                Some(delete) => [on("here", "suspended", case.hold), on("risk", "deleted", delete)],
                None if case.suspends(domain) => {
                    [stage("here", "unverified", String::new()), on("risk", "suspended", case.hold)]
                }
                None => [Stage { class: "here", ..active() }, on("risk", "suspended", case.hold)],
            });
            all.extend(case.delete.is_none().then(|| stage("next", "deleted", String::new())));
        }
        (DomainStage::Active | DomainStage::Expired { .. }, _)
            if let Some((end, NextEvent::DeletedAtExpiry)) = state.next =>
        {
            let free = policy.release_time(found.tld.defer(end.plus_days(policy.redemption_days)));
            let held_until = domain.held_release_time(&ctx.view, policy, end)?;
            let free = free.max(held_until.unwrap_or(free));
            all.extend([until("active", end), on("risk", "deleted", end), on("next", "free", free)]);
        }
        (DomainStage::Expired { until: end }, _) if policy.at_expiry == AtExpiry::Renew => {
            all.extend([until("expired", *end), on("next", "renewed", *end)]);
        }
        (DomainStage::Active, None) if policy.at_expiry == AtExpiry::Renew || found.is_exempt => {
            all.extend([until("active", domain.expiry), on("next", "renewed", domain.expiry)]);
        }
        (DomainStage::Active, None) => {
            let leaves = found.tld.defer(domain.expiry.plus_days(policy.expired_zone_days));
            all.extend([until("active", domain.expiry), on("next", "expired", domain.expiry)]);
            all.extend((leaves > domain.expiry).then(|| on("next", "suspended", leaves)));
            all.push(on("next", deleted, found.tld.defer(hold_end(leaves))));
        }
        (DomainStage::Expired { until: end }, _) => {
            all.extend([until("expired", *end), on("risk", "suspended", *end)]);
            all.push(on("next", deleted, hold_end(*end)));
        }
        (DomainStage::PendingCreate(pending), _) => {
            all = vec![on("past", "requested", domain.created), until("approval", pending.until), active()];
        }
        (DomainStage::OnHold { .. }, _) if state.conditions.contains(&(NameCondition::Expired, None)) => {
            all.push(stage("here", "expired", String::new()));
        }
        (DomainStage::OnHold { until: end }, _) => {
            all.extend([until("expired", *end), on("risk", deleted, *end)]);
        }
        (DomainStage::Redemption { until: end, .. }, _) => all.extend([
            began("deleted", *end, policy.redemption_days),
            until("restorable", *end),
            on("risk", "leaving", *end),
            on("next", "free", domain.release_time(policy, *end)),
        ]),
        (DomainStage::PendingRestore { until: end, .. }, _) => {
            all.extend([
                began("restored", *end, policy.restore_report_days),
                until("report", *end),
                active(),
            ]);
        }
        (DomainStage::PendingDelete { until: end, .. }, _) => {
            all.extend([
                stage("past", "deleted", String::new()),
                until("leaving", *end),
                on("risk", "free", *end),
            ]);
        }
    }
    Ok(all)
}
