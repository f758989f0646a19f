//! Closes or merges the cases that are selected in their list.

use super::{Audience, forms::outcomes, label, list, path, subpage, title};
use crate::{
    components::{Alert, Button, Field, FieldKind, Form, Page, PickerOption, Severity},
    forms::{Number, Optional, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::cases::{CloseDomainCases, MergeDomainCases};
use registry::{
    cases::{self, CaseState},
    types::idn::unicode_name,
};

/// How many cases are offered as the one that stays open.
const TARGETS_MAX: usize = 10;

form! {
    struct CloseForm {
        outcome: Optional = "abuse-outcome" => select_words("abuse-outcome-{}", outcomes()),
        notify: Audience = "abuse-notify",
    }
}

form! {
    struct MergeForm(ctx, options: Vec<PickerOption>) {
        into: Number<u64> = "merge-cases-into" => or(options.first().map_or("", |first| &first.value))
            .kind(FieldKind::Picker { options, search: None }),
    }
}

/// `word` is `close` or `merge`, which needs `min` cases. The form names each one, so that a report that arrives meanwhile
/// is not included.
fn page(ctx: &RequestContext, word: &str, numbers: &[u64], min: usize, mut fields: Vec<Field>) -> Page {
    let page = subpage(ctx, ctx.t(&format!("{word}-cases")));
    if numbers.len() < min {
        return page
            .button(Button::new("/cases", ctx.t("back")))
            .block(Alert::new(Severity::Info, ctx.t_args("abuse-select-cases", &[("n", min.into())])));
    }

    fields.extend(numbers.iter().map(|number| Field::hidden("case", number.to_string())));
    let form = Form::new(format!("/cases/{word}"), fields, ctx.t("abuse-review")).back(ctx, "/cases");
    page.subtitle(ctx.t_args("abuse-selected-count", &[("n", numbers.len().into())])).form(form)
}

pub fn close_page(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(page(ctx, "close", &list::selected(ctx)?, 1, CloseForm::fields(ctx)))
}

pub async fn close(ctx: RequestContext) -> PageResult {
    let form = close_page(&ctx)?;
    let CloseForm { outcome: Some(outcome), notify } = CloseForm::parse(&ctx)? else {
        return Ok(form.into());
    };
    let numbers = list::selected(&ctx)?;

    let title = ctx.t_args("will-close-cases", &[("n", numbers.len().into())]);
    let dialog = Dialog::new(title.clone(), title, "/cases").explain(label(&ctx, "about", "close"));
    preview::propose(&ctx, CloseDomainCases { numbers, outcome, notify }, dialog, Some(form)).await
}

pub fn merge_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let numbers = list::selected(ctx)?;
    let mut targets = Vec::new();
    for &number in &numbers {
        let case = cases::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?;
        let name = case.domains.first().map(|it| unicode_name(it.name.as_str())).unwrap_or_default();
        let hint = format!(
            "{name} · {} · {}",
            label(ctx, "category", case.category.as_str()),
            label(ctx, "state", case.state.as_str())
        );
        targets.push((case.state == CaseState::New && case.category.is_abuse(), number, hint));
    }

    // A case that can't be merged into another comes first, and then the oldest.
    targets.sort();
    let options = targets.into_iter().take(TARGETS_MAX);
    let options: Vec<_> = options
        .map(|(_, number, hint)| PickerOption { value: number.to_string(), text: title(ctx, number), hint })
        .collect();
    let mut fields = vec![Field::heading(ctx.t("merge-cases-into")).hint(ctx.t("merge-cases-text"))];
    fields.extend(MergeForm::fields(ctx, options));
    Ok(page(ctx, "merge", &numbers, 2, fields))
}

pub async fn merge(ctx: RequestContext) -> PageResult {
    let form = merge_page(&ctx)?;
    let Ok(MergeForm { into }) = MergeForm::parse(&ctx) else { return Ok(form.into()) };
    let numbers = list::selected(&ctx)?;

    let title = ctx.t_args("will-merge-cases", &[("number", into.to_string().into())]);
    let dialog = Dialog::new(title, ctx.t("merge-cases"), path(into)).explain(ctx.t("merge-cases-text"));
    preview::propose(&ctx, MergeDomainCases { numbers, into }, dialog, Some(form)).await
}
