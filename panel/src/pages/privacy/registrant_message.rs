//! The public form that passes a message on to a registrant, without showing the address.

use crate::{
    components::{Form, Page},
    forms::{Email, Text, form},
    mail_delay,
    page_error::PageError,
    page_response::PageResult,
    pages::{
        disclosure::request_form::{resolve_domain, sealing_context, submit},
        domain::unicode,
    },
    request_context::RequestContext,
};
use registry::{
    Command,
    mail::registrant_message::{Message, TEXT_MAX},
    view,
};

form! {
    struct MessageForm(ctx) {
        domain: Text = "contact-form-domain" => or_query().required(),
        sender: Text = "contact-form-sender" => autocomplete("name").required(),
        email: Email = "contact-form-email"
            => autocomplete("email").hint("contact-form-email-hint").required(),
        text: Text = "contact-form-text"
            => rows(8).hint_text(with_limit(ctx, "contact-form-text-hint")).required(),
    }
}

/// A text that may name the longest message.
fn with_limit(ctx: &RequestContext, id: &str) -> String {
    ctx.t_args(id, &[("max", i64::try_from(TEXT_MAX).unwrap_or_default().into())])
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let form = Form::new("/message", MessageForm::fields(ctx), ctx.t("contact-form-send"));
    let page = Page::new("", ctx.t("contact-form-title")).wide().subtitle(ctx.t("contact-form-lede"));
    Ok(page.form(form.hint(ctx.t("contact-form-hint"))))
}

pub async fn send(ctx: RequestContext) -> PageResult {
    let invalid = |field: &str| -> PageResult {
        Err(page(&ctx)?.error_in_field(field, &with_limit(&ctx, &format!("contact-form-{field}-invalid"))))
    };
    let MessageForm { domain, sender, email, text } = MessageForm::parse(&ctx)?;
    let Some((name, _)) = resolve_domain(&ctx, &domain)? else { return invalid("domain") };
    if !view::domain(&ctx.view, &ctx.panel.cache, &name)?.is_some_and(|domain| domain.has_contact_form) {
        return invalid("domain");
    }

    let message = Message { sender, email, text: text.replace("\r\n", "\n") };
    if let Some(field) = message.invalid_field() {
        return invalid(field);
    }

    // Only valid messages count towards the limit, so correcting the form costs nothing.
    ctx.panel.memory.message_throttle.ensure_admitted(ctx.peer)?;

    let repository = ctx.panel.repository(&ctx.view)?;
    let id = random::u64();
    let nonce = random::bytes();
    let command = message.seal(sealing_context(&ctx, &repository), &name, id, nonce)?;
    if submit(&ctx, Command::RegistrantMessage(Box::new(command))).await?.is_err() {
        return invalid("domain");
    }

    let sent = ctx.t_args("contact-form-sent", &[("name", unicode(&name).into())]);
    Ok(Page::new("", ctx.t("contact-form-sent-title"))
        .wide()
        .subtitle(sent)
        .alert(mail_delay::alert(&ctx)?)
        .into())
}
