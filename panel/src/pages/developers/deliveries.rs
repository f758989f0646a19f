//! Shows what was sent to webhook endpoints, and sends it again.

use super::{subpage, webhooks};
use crate::{
    components::{Card, Cell, Column, Form, Inline, Line, Page, Property, Section, Severity, Shape, Table},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview,
};
use operations::{operation::Prepared, webhook::EventPayload};
use registry::{
    Command, Timestamp,
    auth::Permission,
    types::url,
    webhook::{AttemptResult, Webhook, WebhookDelivery, WebhookRetry, event},
};
use std::cmp::Reverse;

fn path(endpoint: &Webhook, delivery: &WebhookDelivery) -> String {
    format!("{}/{}", webhooks::path(endpoint), event::id_text(delivery.event))
}

fn response(ctx: &RequestContext, delivery: &WebhookDelivery) -> Inline {
    let Some((_, result)) = delivery.last_attempt else { return Inline::Muted(ctx.t("dev-result-waiting")) };
    let text = match result {
        AttemptResult::Status(status) => status.to_string(),
        AttemptResult::Timeout => ctx.t("dev-result-timeout"),
        AttemptResult::ConnectionFailed => ctx.t("dev-result-connection"),
        AttemptResult::NoAllowedAddress => ctx.t("dev-result-address"),
    };
    if result.is_success() { Inline::ok(text) } else { Inline::Status(Severity::Error, Shape::Square, text) }
}

fn next_retry(ctx: &RequestContext, endpoint: &Webhook, delivery: &WebhookDelivery) -> Option<String> {
    let at =
        delivery.next_attempt.filter(|_| endpoint.disabled.is_none() && delivery.last_attempt.is_some())?;
    Some(match at == WebhookDelivery::AT_ONCE {
        true => ctx.t("dev-result-waiting"),
        false => ctx.t_args("dev-next-retry", &[("time", ctx.texts.date_time(at).into())]),
    })
}

/// The latest deliveries to these endpoints. `None`: there are none, or the user may not see events.
pub(super) fn card(
    ctx: &RequestContext,
    endpoints: &[Webhook],
    limit: usize,
) -> Result<Option<Card>, PageError> {
    let mut all: Vec<_> = endpoints
        .iter()
        .flat_map(|endpoint| endpoint.deliveries.iter().rev().map(move |it| (endpoint, it)))
        .collect();
    if all.is_empty() || !ctx.has_permission(Permission::DomainRead) {
        return Ok(None);
    }
    all.sort_by_key(|(_, delivery)| Reverse(delivery.last_attempt.map_or(Timestamp::LAST, |(at, _)| at)));

    let columns = vec![
        Column::key(ctx.t("dev-event")),
        Column::new(ctx.t("dev-object")).secondary(),
        Column::new(ctx.t("dev-response")),
        Column::new(ctx.t("time")).secondary(),
        Column::new(ctx.t("dev-actions")).untitled().secondary(),
    ];
    let mut table = Table::new(ctx.t("dev-deliveries"), columns);
    for (endpoint, delivery) in all.into_iter().take(limit) {
        let Some(event) = event::by_key(&ctx.view, endpoint.registrar, delivery.event)? else { continue };
        let action = ctx.t(if delivery.has_failed() { "dev-resend" } else { "dev-view" });
        table.push(vec![
            Cell::from(Inline::object_link(path(endpoint, delivery), event.event_type()))
                .sub(event.subject.name.as_str()),
            event.subject.name.into(),
            Line::from(response(ctx, delivery))
                .and(next_retry(ctx, endpoint, delivery).map(Inline::Muted))
                .into(),
            delivery.last_attempt.map(|(at, _)| ctx.texts.date_time(at)).into(),
            Inline::button(path(endpoint, delivery), action).into(),
        ]);
    }
    Ok(Some(Card::new("deliveries", ctx.t("dev-deliveries")).section(Section::Table(table))))
}

fn find(ctx: &RequestContext, endpoint: &Webhook) -> Result<WebhookDelivery, PageError> {
    let key = event::parse_id(ctx.path.get("event")).filter(|_| ctx.has_permission(Permission::DomainRead));
    endpoint
        .deliveries
        .iter()
        .find(|delivery| Some(delivery.event) == key)
        .copied()
        .ok_or(PageError::NotFound)
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let endpoint = &webhooks::find(ctx)?;
    let delivery = &find(ctx, endpoint)?;
    let event = event::by_key(&ctx.view, endpoint.registrar, delivery.event)?.ok_or(PageError::NotFound)?;
    let mut properties = vec![
        Property::new(ctx.t("dev-endpoint"), Inline::Code(webhooks::whole_url(ctx, endpoint)?)),
        Property::new(ctx.t("dev-attempts"), delivery.attempts.to_string()),
    ];
    properties
        .extend(delivery.last_attempt.map(|(at, _)| Property::new(ctx.t("time"), ctx.texts.date_time(at))));

    let text = serde_json::to_string_pretty(&EventPayload::from(&event)).unwrap_or_default();
    let body = Section::Preformatted { id: "body", title: ctx.t("dev-body"), text, hint: String::new() };
    let hint = next_retry(ctx, endpoint, delivery).unwrap_or_default();
    let resend = Form::new(path(endpoint, delivery), Vec::new(), ctx.t("dev-resend")).hint(hint);
    let card = Card::new("delivery", event::id_text(delivery.event)).section(Section::Properties(properties));
    Ok(subpage(ctx, event.event_type())
        .breadcrumb(webhooks::path(endpoint), url::host(&endpoint.url))
        .status(response(ctx, delivery))
        .block(card.section(body).section(resend)))
}

pub async fn resend(ctx: RequestContext) -> PageResult {
    let endpoint = webhooks::find(&ctx)?;
    let delivery = find(&ctx, &endpoint)?;
    let retry = Command::WebhookRetry(WebhookRetry { id: endpoint.id, event: Some(delivery.event) });
    preview::execute(&ctx, Prepared::new(retry), &webhooks::path(&endpoint), page(&ctx)?).await
}
