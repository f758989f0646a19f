//! The form for the write budget of the registrars that have none of their own.

use crate::{
    components::{Field, Form, Page},
    forms::{self, Number, Optional, OrShow, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm, with_reason},
};
use operations::tld::UpdateSettings;
use registry::registrar::WriteBudget;

pub const PATH: &str = "/write-budget";

form! {
    struct BudgetForm(ctx, per_second: u32, burst: Option<u32>, wait_max_s: u32) {
        max_writes_per_second: Number<u32> = "max-writes-per-second"
            => value(per_second).hint("default-budget-hint").required(),
        write_burst: Optional<Number<u32>> = "write-burst" => values(burst).hint("write-burst-hint"),
        max_wait_seconds: Number<u32> = "max-wait-seconds"
            => value(wait_max_s).hint("max-wait-seconds-hint").required(),
    }
}

fn stored_fields(ctx: &RequestContext) -> Result<Vec<Field>, PageError> {
    let budget = WriteBudget::of_repository(&ctx.view)?;
    // A burst that nobody chose stays empty, so that it follows the rate.
    let is_chosen = budget != WriteBudget::new(budget.per_second, None);
    let wait_max_s = WriteBudget::epp_wait_max_s(&ctx.view)?;
    Ok(BudgetForm::fields(ctx, budget.per_second, is_chosen.then_some(budget.burst), wait_max_s))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut fields = forms::edit::fields(ctx, stored_fields(ctx)?);
    fields.extend(ReasonForm::fields(ctx));
    Ok(Page::new("usage", ctx.t("default-budget")).form(Form::review(ctx, PATH, fields)))
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let stored = stored_fields(&ctx)?;
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return forms::edit::unchanged(&ctx, page(&ctx)?);
    }

    // The rate and the burst are set together.
    ctx.form = forms::edit::with_stored(&ctx.form, &stored);
    let form = page(&ctx)?;
    let input = BudgetForm::parse(&ctx).or_show(&form)?;
    let update = UpdateSettings {
        max_writes_per_second: Some(input.max_writes_per_second),
        write_burst: input.write_burst,
        max_wait_seconds: Some(input.max_wait_seconds),
        ..UpdateSettings::default()
    };
    let dialog = Dialog::new(ctx.t("default-budget"), ctx.t("confirm-budget"), PATH);
    preview::propose(&ctx, with_reason(&ctx, update), dialog, Some(form)).await
}
