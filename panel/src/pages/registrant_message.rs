//! The public form that passes a message on to a registrant, without showing the address.

use super::{
    disclosure_request_form::{resolve_domain, seal_error, sealing_context, submit},
    domains::unicode,
};
use crate::{
    components::{Field, FieldKind, Form, Page},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview,
    request_context::RequestContext,
};
use registry::{
    Command,
    mail::registrant_message::{Message, TEXT_MAX},
    view,
};

pub async fn new(ctx: RequestContext) -> PageResult {
    Ok(form_page(&ctx, "").into())
}

/// `invalid` names the field with an error.
fn form_page(ctx: &RequestContext, invalid: &str) -> Page {
    let limit = [("max", i64::try_from(TEXT_MAX).unwrap_or_default().into())];
    let error = if invalid.is_empty() {
        String::new()
    } else {
        ctx.t_args(&format!("contact-form-{invalid}-invalid"), &limit)
    };

    let domain = ctx.form.non_empty("domain").unwrap_or_else(|| ctx.query.get("domain").to_owned());
    let field =
        |name: &'static str, label: &str| Field::new(name, ctx.t(label), ctx.form.get(name)).required();
    let fields = [
        Field::new("domain", ctx.t("contact-form-domain"), &domain).required(),
        field("sender", "contact-form-sender").autocomplete("name"),
        field("email", "contact-form-email")
            .kind(FieldKind::Input("email"))
            .autocomplete("email")
            .hint(ctx.t("contact-form-email-hint")),
        field("text", "contact-form-text")
            .kind(FieldKind::TextArea(8))
            .hint(ctx.t_args("contact-form-text-hint", &limit)),
    ];

    let form = Form {
        action: "/message".into(),
        fields: fields.into_iter().map(|field| field.error_if_named(invalid, &error)).collect(),
        button: ctx.t("contact-form-send"),
        hint: ctx.t("contact-form-hint"),
        ..Form::default()
    };
    Page::new("", ctx.t("contact-form-title"))
        .wide()
        .subtitle(ctx.t("contact-form-lede"))
        .block(preview::form_card(form))
}

pub async fn send(ctx: RequestContext) -> PageResult {
    let invalid =
        |field: &str| -> PageResult { Ok(PageResponse::InvalidForm(Box::new(form_page(&ctx, field)))) };
    let Some((name, _)) = resolve_domain(&ctx, ctx.form.get("domain"))? else { return invalid("domain") };
    if !view::domain(&ctx.view, &ctx.panel.cache, &name)?.is_some_and(|domain| domain.has_contact_form) {
        return invalid("domain");
    }

    let message = Message {
        sender: ctx.form.get("sender").into(),
        email: ctx.form.get("email").into(),
        text: ctx.form.get("text").replace("\r\n", "\n"),
    };
    if let Some(field) = message.invalid_field() {
        return invalid(field);
    }

    // Only valid messages count towards the limit, so correcting the form costs nothing.
    let throttle = &ctx.panel.memory.message_throttle;
    if !throttle.admit(ctx.peer) {
        return Err(PageError::RateLimited(throttle.retry_after_s(ctx.peer)));
    }

    let repository = ctx.panel.repository(&ctx.view)?;
    let id = u64::from_be_bytes(ctx.panel.random_bytes());
    let nonce = ctx.panel.random_bytes();
    let command = message.seal(sealing_context(&ctx, &repository), &name, id, nonce).map_err(seal_error)?;
    if submit(&ctx, Command::RegistrantMessage(Box::new(command))).await?.is_err() {
        return invalid("domain");
    }

    let sent = ctx.t_args("contact-form-sent", &[("name", unicode(&name).into())]);
    Ok(Page::new("", ctx.t("contact-form-sent-title")).wide().subtitle(sent).into())
}
