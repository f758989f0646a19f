//! The life cycle of a domain as a drawing, and its next events.

use crate::{
    components::{Severity, Shape, StageBar as Drawn, TodoItem},
    request_context::RequestContext,
};
use registry::{
    DAY_MS, Timestamp,
    domain::{Domain, DomainStage},
    tld::{AtExpiry, Policy},
    verification::VerificationCase,
};

fn days_ms(number: u16) -> i64 {
    i64::from(number) * DAY_MS
}

/// How much of a period has passed, in percent. It reaches 100 only at the end.
fn percent_elapsed(from: Timestamp, to: Timestamp, now: Timestamp) -> u8 {
    let elapsed = now.0.saturating_sub(from.0).max(0);
    let all = to.0.saturating_sub(from.0).max(1);
    u8::try_from((100_i128 * i128::from(elapsed) / i128::from(all)).clamp(0, 99)).unwrap_or(99)
}

/// The past, present and next stages.
pub fn stages(ctx: &RequestContext, domain: &Domain, policy: &Policy) -> Vec<Drawn> {
    let texts = ctx.texts;
    let now = ctx.state_time();
    let stage = |id: &str, at: String, more: String, done| Drawn {
        title: texts.t(&format!("life-{id}")),
        lines: [at, more].into_iter().filter(|line| !line.is_empty()).collect(),
        done,
    };
    let until = |at| texts.t_args("until", &[("date", texts.date_time(at).into())]);
    let text = |id: &str| texts.t(&format!("life-{id}-text"));

    let mut all = vec![stage("registered", texts.date(domain.created), String::new(), Some(100))];
    if let Some(at) = domain.transferred {
        all.push(stage("transferred", texts.date(at), String::new(), Some(100)));
    }

    let redeemed = |until: Timestamp| until.plus_ms(-days_ms(policy.redemption_days));
    let free = |at: Timestamp| stage("free", texts.date(at), text("free"), None);
    let pending_delete = |from: Timestamp| stage("leaving", texts.date(from), text("leaving"), None);
    let restorable = |from: Timestamp| stage("restorable", texts.date(from), text("restorable"), None);

    match &domain.stage {
        DomainStage::PendingCreate(pending) => {
            let waited = Some(percent_elapsed(domain.created, pending.until, now));
            all = vec![
                stage("requested", texts.date(domain.created), String::new(), Some(100)),
                stage("approval", until(pending.until), text("approval"), waited),
                stage("active", String::new(), String::new(), None),
            ];
        }
        DomainStage::Active => {
            let start = domain.expiry.minus_years(1).max(domain.created);
            all.push(stage(
                "active",
                until(domain.expiry),
                text("active"),
                Some(percent_elapsed(start, domain.expiry, now)),
            ));
            if policy.at_expiry == AtExpiry::Renew {
                all.push(stage("renewed", texts.date(domain.expiry), text("renewed"), None));
            } else {
                let deleted = domain.expiry.plus_ms(days_ms(policy.expired_hold_days));
                all.push(stage("expired", texts.date(domain.expiry), text("expired"), None));
                all.push(restorable(deleted));
            }
        }
        DomainStage::OnHold { until: end } => {
            all.push(stage(
                "expired",
                until(*end),
                text("expired"),
                Some(percent_elapsed(domain.expiry, *end, now)),
            ));
            all.push(restorable(*end));
        }
        DomainStage::Redemption { until: end, .. } => {
            all.push(stage("deleted", texts.date(redeemed(*end)), String::new(), Some(100)));
            all.push(stage(
                "restorable",
                until(*end),
                text("restorable"),
                Some(percent_elapsed(redeemed(*end), *end, now)),
            ));
            all.push(pending_delete(*end));
            all.push(free(end.plus_ms(days_ms(policy.pending_delete_days))));
        }
        DomainStage::PendingRestore { until: end, .. } => {
            let start = end.plus_ms(-days_ms(policy.restore_report_days));
            all.push(stage("restored", texts.date(start), String::new(), Some(100)));
            all.push(stage("report", until(*end), text("report"), Some(percent_elapsed(start, *end, now))));
            all.push(stage("active", String::new(), String::new(), None));
        }
        DomainStage::PendingDelete { until: end, .. } => {
            let start = end.plus_ms(-days_ms(policy.pending_delete_days));
            all.push(stage("deleted", String::new(), String::new(), Some(100)));
            all.push(stage("leaving", until(*end), text("leaving"), Some(percent_elapsed(start, *end, now))));
            all.push(free(*end));
        }
    }

    all
}

/// The events that will happen if nobody does anything.
pub fn upcoming_events(
    ctx: &RequestContext,
    domain: &Domain,
    policy: &Policy,
    case: Option<&VerificationCase>,
) -> Vec<TodoItem> {
    let now = ctx.state_time();
    let task = |id: &str, severity, shape, at: Timestamp| {
        let title = ctx.t(&format!("next-{id}")).into();
        let text = ctx.t(&format!("next-{id}-text"));
        (at, TodoItem { severity, shape, title, text, when: ctx.texts.relative_time(now, at).into() })
    };
    let neutral = |id, at| task(id, Severity::Neutral, Shape::Ring, at);

    let mut all = Vec::new();
    if let Some(case) = case.filter(|case| case.review.is_none() && !case.is_throttled) {
        let id = if case.is_suspended() { "lapsed" } else { "unverified" };
        all.push(task(id, Severity::Error, Shape::Square, case.deadline()));
    }
    if let Some(transfer) = domain.pending_transfer() {
        let id = if transfer.unanswered.is_approval() { "transferred" } else { "kept" };
        all.push(task(id, Severity::Warn, Shape::Triangle, transfer.action));
    }
    if let Some(grace) = domain.open_graces(now).next_back() {
        all.push(neutral("refund", grace.until));
    }

    match &domain.stage {
        DomainStage::Active if policy.at_expiry == AtExpiry::Renew => {
            all.push(neutral("renewed", domain.expiry));
        }
        DomainStage::Active => all.push(task("expired", Severity::Warn, Shape::Half, domain.expiry)),
        DomainStage::PendingCreate(pending) => {
            all.push(task("not-approved", Severity::Warn, Shape::Half, pending.until));
        }
        DomainStage::OnHold { until } => all.push(task("deleted", Severity::Error, Shape::Square, *until)),
        DomainStage::PendingRestore { until, .. } => {
            all.push(task("deleted-again", Severity::Error, Shape::Triangle, *until));
        }
        DomainStage::Redemption { until, .. } => {
            all.push(task("too-late", Severity::Warn, Shape::Half, *until));
            all.push(neutral("free", until.plus_ms(days_ms(policy.pending_delete_days))));
        }
        DomainStage::PendingDelete { until, .. } => all.push(neutral("free", *until)),
    }

    all.sort_by_key(|(at, _)| *at);
    all.into_iter().map(|(_, item)| item).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percent_stays_below_100() {
        let at = Timestamp;
        assert_eq!(percent_elapsed(at(0), at(100), at(64)), 64);
        assert_eq!(
            (percent_elapsed(at(0), at(100), at(-5)), percent_elapsed(at(0), at(100), at(500))),
            (0, 99)
        );
        assert_eq!(percent_elapsed(at(5), at(5), at(5)), 0);
    }
}
