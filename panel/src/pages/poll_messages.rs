//! A registrar's poll messages. EPP clients read the same queue.

use crate::{
    components::{Alert, Button, Card, Field, Form, Inline, Line, Page, Section, Severity},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    refusal_messages,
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
    let (waiting, oldest) =
        (queue::len(&ctx.view, registrar)?, queue::oldest(&ctx.view, registrar, LISTED_MAX)?);
    let mut page = Page::new("messages", ctx.t("menu-messages"));
    if oldest.is_empty() {
        return Ok(page.block(Alert::new(Severity::Ok, ctx.t("messages-none"))).into());
    }
    page = page.subtitle(
        ctx.t_args("messages-waiting", &[("n", waiting.into()), ("shown", format_count(waiting).into())]),
    );
    let may = ctx.has_permission(Permission::DomainWrite);
    for (at, (id, message)) in oldest.into_iter().enumerate() {
        let mut card = Card::new(CARD_IDS[at.min(LISTED_MAX - 1)], ctx.texts.date_time(message.at))
            .header_end(Inline::Muted(ctx.t_args("message-number", &[("id", id.to_string().into())])))
            .section(Line::from(super::super::preview::format_timestamps(&ctx, &message.to_string())));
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

const CARD_IDS: [&str; LISTED_MAX] = [
    "m1", "m2", "m3", "m4", "m5", "m6", "m7", "m8", "m9", "m10", "m11", "m12", "m13", "m14", "m15", "m16",
    "m17", "m18", "m19", "m20",
];

pub async fn acknowledge(ctx: RequestContext) -> PageResult {
    let message = ctx.form.get("id").parse().map_err(|_| PageError::NotFound)?;
    let command = Command::PollAck(PollAck { message });
    let by = ctx.current_user()?.user.actor("");
    match ctx.submit(command, by).await? {
        Ok(_) => {
            ctx.latest_view().await;
            Ok(PageResponse::Redirect("/messages".into()))
        }
        Err(refusal) => {
            let alert = Alert::new(Severity::Warn, refusal_messages::refusal_message(ctx.texts, &refusal));
            let page = Page::new("messages", ctx.t("menu-messages")).block(alert);
            Ok(PageResponse::InvalidForm(Box::new(page.button(Button::new("/messages", ctx.t("back"))))))
        }
    }
}
