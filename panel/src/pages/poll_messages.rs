//! A registrar's poll messages. EPP clients read the same queue.

use crate::{
    components::{Alert, Button, Card, Field, Form, Inline, Line, Page, Section, Severity},
    field_changes,
    i18n::format_count,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
};
use registry::{
    Command,
    auth::Permission,
    poll::queue::{self, PollAck},
};

const LISTED_MAX: usize = 20;

pub async fn show(ctx: RequestContext) -> PageResult {
    let registrar = ctx.registrar().ok_or(PageError::Forbidden)?;
    let waiting = queue::len(&ctx.view, registrar)?;
    let oldest = queue::oldest(&ctx.view, registrar, LISTED_MAX)?;
    let mut page = Page::new("messages", ctx.t("menu-messages"));
    if oldest.is_empty() {
        return Ok(page.block(Alert::new(Severity::Ok, ctx.t("messages-none"))).into());
    }

    page = page.subtitle(
        ctx.t_args("messages-waiting", &[("n", waiting.into()), ("shown", format_count(waiting).into())]),
    );

    let may = ctx.has_permission(Permission::DomainWrite);
    for (at, (id, message)) in oldest.into_iter().enumerate() {
        let mut card = Card::new(format!("m{}", at + 1), ctx.texts.date_time(message.at))
            .header_end(Inline::Muted(ctx.t_args("message-number", &[("id", id.to_string().into())])))
            .section(Line::from(field_changes::format_timestamps(&ctx, &message.to_string())));
        // only the oldest message can be acknowledged, as in EPP
        if at == 0 && may {
            card = card.section(Section::Form(Form {
                action: "/messages".into(),
                fields: vec![Field::hidden("id", id.to_string())],
                button: ctx.t("message-read"),
                hint: ctx.t("message-read-hint"),
                ..Form::default()
            }));
        }
        page = page.block(card);
    }
    Ok(page.into())
}

pub async fn acknowledge(ctx: RequestContext) -> PageResult {
    let message = ctx.form.get("id").parse().map_err(|_| PageError::NotFound)?;
    let command = Command::PollAck(PollAck { message });
    let page = Page::new("messages", ctx.t("menu-messages")).button(Button::new("/messages", ctx.t("back")));
    crate::preview::execute(&ctx, operations::Prepared::new(command), "/messages", page).await
}
