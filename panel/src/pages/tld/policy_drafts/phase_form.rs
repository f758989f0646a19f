//! The form for a new launch phase.

use super::{
    editor::DraftEditor,
    period_form::{PeriodForm, page, period},
};
use crate::{
    components::{Block, Page},
    forms::{Options, Text, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
};
use registry::{billing::LaunchPhase, launch::PhaseKind};

/// Phases that RFC 8334 names.
const PHASES: [&str; 5] = ["sunrise", "landrush", "claims", "limited", "custom"];

form! {
    struct PhaseForm(ctx, kinds: Options) {
        phase: Text => initial("landrush").select_words("phase-{}", PHASES),
        kind: Text = "phase-rules" => select(kinds),
    }
}

fn phase_page(ctx: &RequestContext, base: &DraftEditor) -> Page {
    let option = |word: &str| (word.to_owned(), ctx.t(&format!("phase-kind-{word}")));
    let mut kinds = vec![(String::new(), ctx.t("phase-kind-none"))];
    kinds.extend(PhaseKind::ALL.map(|kind| option(kind.as_str())));
    let mut page = page(ctx, base, "phase", PhaseForm::fields(ctx, kinds));
    page.blocks.splice(..0, crate::pages::tld::timeline(ctx, &base.policy).map(Block::Card));
    page
}

pub fn phase_form(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(phase_page(ctx, &DraftEditor::from_request(ctx)?))
}

pub async fn add_phase(ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    let page = phase_page(&ctx, &base);
    let PeriodForm { from, until } = period(&ctx, &page)?;
    let PhaseForm { phase, kind } = PhaseForm::parse(&ctx)?;

    let mut policy = base.policy.clone();
    policy.phases.push(LaunchPhase {
        phase: phase.into(),
        from,
        until,
        kind: PhaseKind::parse(&kind),
        idn_only: false,
        acceptance_hours: None,
    });
    policy.phases.sort_by_key(|phase| phase.from);
    base.save(&ctx, &policy, page).await
}
