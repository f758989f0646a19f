//! The past, present and next stages of a domain, if nobody does anything.

use super::show::VisibleDomain;
use crate::{
    components::{Card, Section, Stage},
    request_context::RequestContext,
};
use registry::{
    DAY_MS, Timestamp,
    domain::{DomainStage, NameCondition, NameState},
    tld::AtExpiry,
};

fn days_ms(number: u16) -> i64 {
    i64::from(number) * DAY_MS
}

pub(super) fn card(ctx: &RequestContext, found: &VisibleDomain, state: &NameState) -> Card {
    let domain = &found.domain;
    let policy = &found.tld.policy;
    let texts = ctx.texts;
    let stage = |class: &'static str, id: &str, time: String| Stage {
        class,
        title: texts.t(&format!("life-{id}")),
        time,
        text: texts.find(&format!("life-{id}-text"), &[]).unwrap_or_default(),
    };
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
    let hold_end = |start: Timestamp| found.tld.defer(start).plus_ms(days_ms(policy.expired_hold_days));

    let mut all = vec![on("past", "registered", domain.created)];
    all.extend(domain.transferred.map(|at| on("past", "transferred", at)));
    let mut card = Card::new("life", ctx.t("life-cycle"));
    let running = state.case.as_ref().filter(|case| !case.needs_staff());
    match (&domain.stage, running) {
        (DomainStage::Active, Some(case)) => {
            card = card.hint(ctx.t("object-if-unverified"));
            all.extend(match case.delete {
                Some(delete) => [on("here", "suspended", case.hold), on("risk", "deleted", delete)],
                None if case.suspends(domain) => {
                    [stage("here", "unverified", String::new()), on("risk", "suspended", case.hold)]
                }
                None => [Stage { class: "here", ..active() }, on("risk", "suspended", case.hold)],
            });
            all.extend(case.delete.is_none().then(|| stage("next", "deleted", String::new())));
        }
        (DomainStage::Active, None) if policy.at_expiry == AtExpiry::Renew || found.is_exempt => {
            all.extend([until("active", domain.expiry), on("next", "renewed", domain.expiry)]);
        }
        (DomainStage::Active, None) => all.extend([
            until("active", domain.expiry),
            on("next", "expired", domain.expiry),
            on("next", "restorable", found.tld.defer(hold_end(domain.expiry))),
        ]),
        (DomainStage::Expired { until: end }, _) => {
            all.extend([until("expired", *end), on("risk", "restorable", hold_end(*end))]);
        }
        (DomainStage::PendingCreate(pending), _) => {
            all = vec![on("past", "requested", domain.created), until("approval", pending.until), active()];
        }
        (DomainStage::OnHold { .. }, _) if state.conditions.contains(&(NameCondition::Expired, None)) => {
            all.push(stage("here", "expired", String::new()));
        }
        (DomainStage::OnHold { until: end }, _) => {
            all.extend([until("expired", *end), on("risk", "restorable", *end)]);
        }
        (DomainStage::Redemption { until: end, .. }, _) => all.extend([
            began("deleted", *end, policy.redemption_days),
            until("restorable", *end),
            on("risk", "leaving", *end),
            on("next", "free", policy.release_time(*end)),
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

    if let Some(grace) = domain.open_graces(ctx.state_time()).next_back() {
        card = card.footer(ctx.t_args("object-grace", &[("date", texts.date_time(grace.until).into())]));
    }
    card.section(Section::Lifecycle(all))
}
