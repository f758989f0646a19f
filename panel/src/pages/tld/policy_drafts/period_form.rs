//! What the forms for promotions and launch phases share: the first and the end day, and the page around the fields.

use super::editor::DraftEditor;
use crate::{
    components::{Field, Page},
    forms::{Date, form},
    page_error::PageError,
    request_context::RequestContext,
};
use registry::{DAY_MS, Timestamp};

const MONTH_DAYS: i64 = 30;

form! {
    /// The two forms have these after their second field.
    pub(super) struct PeriodForm(ctx) {
        from: Date = "first-day" => initial(day_after(ctx, 1)).hint("first-day-hint").required(),
        until: Date = "end-day" => initial(day_after(ctx, 1 + MONTH_DAYS)).hint("end-day-hint").required(),
    }
}

fn day_after(ctx: &RequestContext, days: i64) -> String {
    Timestamp((ctx.state_time().0.div_euclid(DAY_MS) + days) * DAY_MS).date()
}

pub(super) fn period(ctx: &RequestContext, page: &Page) -> Result<PeriodForm, PageError> {
    let period = PeriodForm::parse(ctx).ok().filter(|it| it.from < it.until);
    period.ok_or_else(|| page.error_at("until", ctx.t("days-unreadable")))
}

pub(super) fn page(ctx: &RequestContext, base: &DraftEditor, word: &str, mut fields: Vec<Field>) -> Page {
    fields.splice(2..2, PeriodForm::fields(ctx));
    base.page(ctx, word, &format!("new-{word}-title"), fields).subtitle(ctx.t(&format!("new-{word}-lede")))
}
