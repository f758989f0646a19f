//! The life cycle of a domain as a drawing, and its next events.

use crate::{
    ask::Ask,
    part::{Shape, Stage as Drawn, Todo, Tone},
};
use registry::{
    Timestamp,
    domain::{Domain, Stage},
    tld::{AtExpiry, Policy},
    verification::Case,
};

const DAY_MS: i64 = 86_400_000;

fn days(number: u16) -> i64 {
    i64::from(number) * DAY_MS
}

/// How much of a period has passed, in percent. It reaches 100 only at the end.
fn percent(from: Timestamp, to: Timestamp, now: Timestamp) -> u8 {
    let (gone, all) = (now.0.saturating_sub(from.0).max(0), to.0.saturating_sub(from.0).max(1));
    u8::try_from((100_i128 * i128::from(gone) / i128::from(all)).clamp(0, 99)).unwrap_or(99)
}

/// The past, present and next stages.
pub fn stages(ask: &Ask, domain: &Domain, policy: &Policy) -> Vec<Drawn> {
    let (texts, now) = (ask.texts, ask.at());
    let stage = |id: &str, at: String, more: String, done| Drawn {
        title: texts.say(&format!("life-{id}")),
        lines: [at, more].into_iter().filter(|line| !line.is_empty()).collect(),
        done,
    };
    let until = |at| texts.tell("until", &[("date", texts.minute(at).into())]);
    let text = |id: &str| texts.say(&format!("life-{id}-text"));
    let mut all = vec![stage("registered", texts.day(domain.created), String::new(), Some(100))];
    if let Some(at) = domain.transferred {
        all.push(stage("transferred", texts.day(at), String::new(), Some(100)));
    }
    let redeemed = |until: Timestamp| until.plus_ms(-days(policy.redemption_days));
    let free = |at: Timestamp| stage("free", texts.day(at), text("free"), None);
    let leaving = |from: Timestamp| stage("leaving", texts.day(from), text("leaving"), None);
    let restorable = |from: Timestamp| stage("restorable", texts.day(from), text("restorable"), None);
    match &domain.stage {
        Stage::Active => {
            let begun = domain.expiry.minus_years(1).max(domain.created);
            all.push(stage(
                "active",
                until(domain.expiry),
                text("active"),
                Some(percent(begun, domain.expiry, now)),
            ));
            if policy.at_expiry == AtExpiry::Renew {
                all.push(stage("renewed", texts.day(domain.expiry), text("renewed"), None));
            } else {
                let deleted = domain.expiry.plus_ms(days(policy.expired_hold_days));
                all.push(stage("expired", texts.day(domain.expiry), text("expired"), None));
                all.push(restorable(deleted));
            }
        }
        Stage::OnHold { until: end } => {
            all.push(stage("expired", until(*end), text("expired"), Some(percent(domain.expiry, *end, now))));
            all.push(restorable(*end));
        }
        Stage::Redemption { until: end, .. } => {
            all.push(stage("deleted", texts.day(redeemed(*end)), String::new(), Some(100)));
            all.push(stage(
                "restorable",
                until(*end),
                text("restorable"),
                Some(percent(redeemed(*end), *end, now)),
            ));
            all.push(leaving(*end));
            all.push(free(end.plus_ms(days(policy.pending_delete_days))));
        }
        Stage::PendingRestore { until: end, .. } => {
            let begun = end.plus_ms(-days(policy.restore_report_days));
            all.push(stage("restored", texts.day(begun), String::new(), Some(100)));
            all.push(stage("report", until(*end), text("report"), Some(percent(begun, *end, now))));
            all.push(stage("active", String::new(), String::new(), None));
        }
        Stage::PendingDelete { until: end, .. } => {
            let begun = end.plus_ms(-days(policy.pending_delete_days));
            all.push(stage("deleted", String::new(), String::new(), Some(100)));
            all.push(stage("leaving", until(*end), text("leaving"), Some(percent(begun, *end, now))));
            all.push(free(*end));
        }
    }
    all
}

/// The events that will happen if nobody does anything.
pub fn next(ask: &Ask, domain: &Domain, policy: &Policy, case: Option<&Case>) -> Vec<Todo> {
    let now = ask.at();
    let task = |id: &str, tone, shape, at: Timestamp| Todo {
        tone,
        shape,
        title: ask.say(&format!("next-{id}")).into(),
        text: ask.say(&format!("next-{id}-text")),
        when: ask.texts.distance(now, at).into(),
    };
    let quiet = |id, at| task(id, Tone::Plain, Shape::Ring, at);
    let mut all = Vec::new();
    if let Some(case) = case.filter(|case| case.review.is_none() && !case.braked) {
        let id = if case.is_out() { "lapsed" } else { "unverified" };
        all.push(task(id, Tone::Bad, Shape::Square, case.deadline()));
    }
    if let Some(transfer) = domain.pending_transfer() {
        let id = if transfer.unanswered.is_approval() { "transferred" } else { "kept" };
        all.push(task(id, Tone::Warn, Shape::Triangle, transfer.action));
    }
    if let Some(grace) = domain.open_graces(now).next_back() {
        all.push(quiet("refund", grace.until));
    }
    match &domain.stage {
        Stage::Active if policy.at_expiry == AtExpiry::Renew => all.push(quiet("renewed", domain.expiry)),
        Stage::Active => all.push(task("expired", Tone::Warn, Shape::Half, domain.expiry)),
        Stage::OnHold { until } => all.push(task("deleted", Tone::Bad, Shape::Square, *until)),
        Stage::PendingRestore { until, .. } => {
            all.push(task("deleted-again", Tone::Bad, Shape::Triangle, *until));
        }
        Stage::Redemption { until, .. } => {
            all.push(task("too-late", Tone::Bad, Shape::Square, *until));
            all.push(quiet("free", until.plus_ms(days(policy.pending_delete_days))));
        }
        Stage::PendingDelete { until, .. } => all.push(quiet("free", *until)),
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_never_over_before_it_is() {
        let at = Timestamp;
        assert_eq!(percent(at(0), at(100), at(64)), 64);
        assert_eq!((percent(at(0), at(100), at(-5)), percent(at(0), at(100), at(500))), (0, 99));
        assert_eq!(percent(at(5), at(5), at(5)), 0);
    }
}
