//! The form for a whole launch: sunrise, landrush and claims. It adds, moves and removes them, and keeps other phases.

use super::editor::{DraftEditor, with_overrides};
use crate::{
    components::{Block, Field, Page},
    forms::{self, Date, Optional, OrShow, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::tld,
    request_context::RequestContext,
};
use registry::{
    Timestamp,
    billing::{LaunchPhase, SUNRISE},
    launch::PhaseKind,
    tld::Policy,
};

const SUNRISE_KINDS: [PhaseKind; 2] = [PhaseKind::EndDateSunrise, PhaseKind::StartDateSunrise];

form! {
    /// `days` has the start and the end of each phase.
    struct LaunchForm(ctx, kind: PhaseKind, days: &[[String; 2]; 3]) {
        sunrise_kind: Text = "phase-rules"
            => heading("phase-sunrise").value(kind).select_words("phase-kind-{}", SUNRISE_KINDS),
        sunrise_from: Optional<Date> = "first-day" => value(&days[0][0]).hint("first-day-hint"),
        sunrise_until: Optional<Date> = "end-day" => value(&days[0][1]).hint("end-day-hint"),
        landrush_from: Optional<Date> = "first-day" => heading("phase-landrush").value(&days[1][0]),
        landrush_until: Optional<Date> = "end-day" => value(&days[1][1]),
        claims_from: Optional<Date> = "first-day" => heading("phase-claims").value(&days[2][0]),
        claims_until: Optional<Date> = "end-day" => value(&days[2][1]),
    }
}

/// The position of the phase that the form shows for a kind: the first that is not over. Both sunrises are one kind.
fn position(policy: &Policy, kind: PhaseKind, now: Timestamp) -> Option<usize> {
    let has_kind = |row: &LaunchPhase| row.kind == Some(kind) || kind.needs_mark() && row.needs_mark();
    policy.phases.iter().position(|row| has_kind(row) && !row.idn_only && now < row.until)
}

fn stored_fields(ctx: &RequestContext, policy: &Policy) -> Vec<Field> {
    let rows = [PhaseKind::EndDateSunrise, PhaseKind::Landrush, PhaseKind::Claims]
        .map(|kind| position(policy, kind, ctx.state_time()).map(|at| &policy.phases[at]));
    let days = rows.map(|row| row.map(|row| [row.from.date(), row.until.date()]).unwrap_or_default());
    let kind = rows[0].and_then(|row| row.kind).unwrap_or(PhaseKind::EndDateSunrise);
    LaunchForm::fields(ctx, kind, &days)
}

fn page(ctx: &RequestContext, base: &DraftEditor) -> Page {
    let fields = forms::edit::fields(ctx, stored_fields(ctx, &base.policy));
    let mut page = base.page(ctx, "launch", "launch-title", fields).subtitle(ctx.t("launch-lede"));
    page.blocks.splice(..0, tld::timeline(ctx, &base.policy).map(Block::Card));
    page
}

pub fn form(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(page(ctx, &DraftEditor::from_request(ctx)?))
}

/// A phase with new days. The form shows no times, so a day that is unchanged keeps its time.
fn moved(old: Option<LaunchPhase>, kind: PhaseKind, from: Timestamp, until: Timestamp) -> LaunchPhase {
    let Some(old) = old else {
        let phase = if kind.needs_mark() { SUNRISE } else { kind.as_str() };
        return LaunchPhase {
            phase: phase.into(),
            from,
            until,
            kind: Some(kind),
            idn_only: false,
            acceptance_hours: None,
        };
    };
    let keep =
        |stored: Timestamp, typed: Timestamp| if stored.date() == typed.date() { stored } else { typed };
    LaunchPhase { from: keep(old.from, from), until: keep(old.until, until), kind: Some(kind), ..old }
}

pub async fn save(mut ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    let stored = stored_fields(&ctx, &base.policy);
    forms::edit::keep_edits(&mut ctx, &stored)?;
    ctx.form = forms::edit::with_stored(&ctx.form, &stored);

    let page = page(&ctx, &base);
    let input = LaunchForm::parse(&ctx).or_show(&page)?;
    let sunrise = PhaseKind::parse(&input.sunrise_kind).filter(|kind| kind.needs_mark());

    let mut policy = base.policy.clone();
    for (kind, from, until, field) in [
        (
            sunrise.unwrap_or(PhaseKind::EndDateSunrise),
            input.sunrise_from,
            input.sunrise_until,
            "sunrise_until",
        ),
        (PhaseKind::Landrush, input.landrush_from, input.landrush_until, "landrush_until"),
        (PhaseKind::Claims, input.claims_from, input.claims_until, "claims_until"),
    ] {
        let old = position(&policy, kind, ctx.state_time()).map(|at| policy.phases.remove(at));
        if from.is_none() && until.is_none() {
            continue;
        }
        let new = from.zip(until).map(|(from, until)| moved(old, kind, from, until));
        let new = new.filter(|row| row.from < row.until);
        policy.phases.push(new.ok_or_else(|| page.error_at(field, ctx.t("days-unreadable")))?);
    }
    policy.phases.sort_by_key(|row| row.from);

    // Errors such as an overlap are shown here, where they can be corrected.
    if let Err(errors) = with_overrides(base.tld.name.as_str(), &policy, |_| None) {
        let texts = Vec::from_iter(errors.iter().map(|error| error.text(&ctx)));
        return Ok(PageResponse::form_error(page, texts.join("; ")));
    }
    base.save(&ctx, &policy, page).await
}
