//! The state of a TLD in words, and the timeline of its launch.

use crate::{
    components::{Banner, Card, CheckItem, Inline, Line, Section, Severity, Shape},
    request_context::RequestContext,
};
use registry::{
    Timestamp,
    billing::{LaunchPhase, phase_at},
    tld::{Policy, TldReason, TldState, TldStatus},
};

fn reason_text(ctx: &RequestContext, reason: TldReason) -> String {
    ctx.t(&format!("tld-reason-{reason}"))
}

fn status_text(ctx: &RequestContext, status: TldStatus) -> String {
    ctx.t(&format!("tld-status-{status}"))
}

pub fn badge(ctx: &RequestContext, state: &TldState) -> Inline {
    let status = state.reason.status();
    let text = status_text(ctx, status);
    match status {
        TldStatus::Closed => Inline::Status(Severity::Idle, Shape::Square, text),
        TldStatus::Launch => Inline::Status(Severity::Info, Shape::Half, text),
        TldStatus::Open => Inline::ok(text),
    }
}

/// Says why a TLD is not simply open, and what comes next.
pub fn banner(ctx: &RequestContext, state: &TldState) -> Option<Banner> {
    let status = state.reason.status();
    let next = state.next.map(|(at, reason)| {
        let args = [("date", ctx.texts.first_day(at).into()), ("what", reason_text(ctx, reason).into())];
        ctx.t_args("tld-next", &args)
    });
    if status == TldStatus::Open && next.is_none() {
        return None;
    }
    Some(Banner::new(Severity::Info, reason_text(ctx, state.reason), Line::from(next)))
}

/// The periods from now until all phases are over, with the gaps between them. `None`: no phase is ahead.
pub fn timeline(ctx: &RequestContext, policy: &Policy) -> Option<Card> {
    let now = ctx.state_time();
    let starts = Vec::from_iter(policy.period_starts(now));
    let item = |(n, from): (usize, &Timestamp)| period(ctx, policy, *from, starts.get(n + 1).copied());
    let items: Vec<CheckItem> = starts.iter().enumerate().map(item).collect();
    (items.len() > 1).then(|| Card::new("phases", ctx.t("phases-title")).section(Section::Checks(items)))
}

fn period(ctx: &RequestContext, policy: &Policy, from: Timestamp, until: Option<Timestamp>) -> CheckItem {
    let reason = policy.launch_reason(policy.idn_only, from);
    let name = |row: &LaunchPhase| {
        let name =
            ctx.texts.find(&format!("phase-{}", row.phase), &[]).unwrap_or_else(|| row.phase.to_string());
        if row.idn_only { format!("{name} ({})", ctx.t("key-idn-only")) } else { name }
    };
    let mut names = Vec::from_iter(phase_at(&policy.phases, from).map(name));
    if names.is_empty() {
        names.push(status_text(ctx, reason.status()));
    }
    names.extend(policy.claims_at(from).map(name));

    let is_now = from <= ctx.state_time();
    let days = match until {
        Some(until) if is_now => ctx.t_args("until-day", &[("date", ctx.texts.last_day(until).into())]),
        Some(until) => ctx.texts.period(from, until),
        None => ctx.t_args("from-day", &[("date", ctx.texts.first_day(from).into())]),
    };
    CheckItem {
        severity: if is_now { Severity::Ok } else { Severity::Neutral },
        shape: if is_now { Shape::Half } else { Shape::Ring },
        title: names.join(" + ").into(),
        text: format!("{} · {days}", reason_text(ctx, reason)).into(),
    }
}
