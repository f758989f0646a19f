//! Staff send a notice in free text.

use super::{PATH, form_page};
use crate::{
    components::Page,
    forms::{Text, Words, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::notices::SendNotice;

const NEW: &str = "/notices/new";

form! {
    struct NoticeForm {
        text: Text = "notices-text" => value("").rows(8).hint("notices-text-hint").required(),
        recipients: Words = "registrars" => value("").hint("notices-recipients-hint"),
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(form_page(ctx, ctx.t("notices-send"), NEW.into(), NoticeForm::fields(ctx)))
}

pub async fn send(ctx: RequestContext) -> PageResult {
    let NoticeForm { text, recipients } = NoticeForm::parse(&ctx)?;
    let request = SendNotice { text, registrars: recipients };
    let dialog = Dialog::new(ctx.t("notices-send"), ctx.t("notices-send"), PATH)
        .back(NEW)
        .explain(ctx.t("notices-final"));
    preview::propose(&ctx, request, dialog, Some(page(&ctx)?)).await
}
