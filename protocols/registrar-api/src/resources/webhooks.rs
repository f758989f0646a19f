//! Webhook endpoints and their deliveries.

use super::events;
use crate::{
    call::Call,
    paging::Page,
    problem::Problem,
    route::{Answer, Empty, Route, Success},
    values::{Receipt, Time},
};
use operations::{ApiError, api_error::ApiErrorKind, webhook::EventPayload};
use registry::{
    Command, Reply,
    auth::Permission::{DomainRead, RegistrarAccess},
    crypto::document,
    webhook::{
        self, AttemptResult, WebhookDelete, WebhookDelivery, WebhookRetry, WebhookRotate, WebhookTest, event,
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::View;

pub(super) fn routes() -> Vec<Route> {
    let routes = [
        Route::get("/webhooks", "list_webhooks", list).summary("Lists your webhook endpoints."),
        Route::post("/webhooks", "create_webhook", create)
            .statuses(&[201])
            .summary("Adds an endpoint, and returns its secret. It needs the scope `domain.read` too."),
        Route::get("/webhooks/{id}", "get_webhook", get).summary("Shows an endpoint."),
        Route::delete("/webhooks/{id}", "delete_webhook", delete).summary("Deletes an endpoint."),
        Route::post("/webhooks/{id}/test", "test_webhook", send_test)
            .summary("Sends the event `webhook.test`."),
        Route::post("/webhooks/{id}/rotate", "rotate_webhook_secret", rotate)
            .summary("Returns a new secret. The previous one signs too for 24 hours."),
        Route::post("/webhooks/{id}/retry", "retry_webhook", retry)
            .summary("Sends deliveries again, and enables a disabled endpoint."),
        Route::get("/webhooks/{id}/deliveries", "list_webhook_deliveries", deliveries)
            .summary("Lists the last 200 deliveries, newest first. It needs the scope `domain.read` too."),
    ];
    routes.into_iter().map(|route| route.scope(RegistrarAccess)).collect()
}

/// An endpoint that gets your events, signed as Standard Webhooks describes.
#[derive(Serialize, JsonSchema)]
struct Webhook {
    id: String,
    url: String,
    /// Empty: all.
    event_types: Vec<String>,
    /// `active`, `failing` or `disabled`.
    status: &'static str,
    created_at: Time,
    /// Only in the response that creates or rotates it.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<String>,
}

fn render(call: &Call, view: &View, endpoint: webhook::Webhook) -> Result<Webhook, Problem> {
    let status = match endpoint.disabled {
        Some(_) => "disabled",
        None if endpoint.deliveries.iter().any(WebhookDelivery::has_failed) => "failing",
        None => "active",
    };
    Ok(Webhook {
        id: webhook::id_text(endpoint.id),
        url: call.services().webhook_url(view, &endpoint)?,
        event_types: endpoint.event_types,
        status,
        created_at: Time(endpoint.created),
        secret: None,
    })
}

fn render_with_secret(call: &Call, view: &View, id: u64) -> Result<Webhook, Problem> {
    let endpoint = find(call, view, id)?;
    let sealed = document::by_id(view, endpoint.secret)?;
    let secret = sealed.map(|sealed| call.services().webhook_secret_text(&sealed)).transpose()?;
    Ok(Webhook { secret, ..render(call, view, endpoint)? })
}

fn missing() -> Problem {
    Problem::not_found("you have no webhook endpoint with this ID")
}

fn id_in_path(call: &Call) -> Result<u64, Problem> {
    webhook::parse_id(&call.object).ok_or_else(missing)
}

fn find(call: &Call, view: &View, id: u64) -> Result<webhook::Webhook, Problem> {
    webhook::by_id(view, call.registrar, id)?.ok_or_else(missing)
}

async fn list(call: Arc<Call>, _: Empty) -> Answer<Page<Webhook>> {
    let view = call.view().await?;
    let all = webhook::of_registrar(&view, call.registrar)?;
    let items = all.into_iter().map(|endpoint| render(&call, &view, endpoint));
    Ok(Page::whole(items.collect::<Result<_, _>>()?))
}

async fn get(call: Arc<Call>, _: Empty) -> Answer<Webhook> {
    let view = call.view().await?;
    Ok(Success::ok(render(&call, &view, find(&call, &view, id_in_path(&call)?)?)?))
}

/// An endpoint to add.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewWebhook {
    /// A public URL with HTTPS.
    url: String,
    /// Such as `domain.created`. The default is all.
    #[serde(default)]
    event_types: Vec<String>,
}

async fn create(call: Arc<Call>, new: NewWebhook) -> Answer<Webhook> {
    let at_field = |error: ApiError| match error.kind {
        ApiErrorKind::BadRequest => Problem::invalid(&error.reason, error.message),
        _ => error.into(),
    };
    let prepare = || call.services().prepare_webhook(&new.url, &new.event_types).map_err(at_field);
    // A replay is recognized before the URL is refused: the allowed networks may have changed since.
    let done = call.write(|_| Ok(Command::WebhookCreate(Box::new(prepare()?)))).await?;
    let Reply::WebhookCreated { id } = done.reply else {
        return Err(Problem::internal(&"adding a webhook had the reply of another command"));
    };
    Ok(Success::created(
        render_with_secret(&call, &done.view, id)?,
        &format!("/webhooks/{}", webhook::id_text(id)),
    ))
}

async fn delete(call: Arc<Call>, _: Empty) -> Answer<Receipt> {
    call.write(|_| Ok(Command::WebhookDelete(WebhookDelete { id: id_in_path(&call)? }))).await?;
    Ok(call.receipt())
}

async fn send_test(call: Arc<Call>, _: Empty) -> Answer<Receipt> {
    call.write(|_| Ok(Command::WebhookTest(WebhookTest { id: id_in_path(&call)? }))).await?;
    Ok(call.receipt())
}

async fn rotate(call: Arc<Call>, _: Empty) -> Answer<Webhook> {
    let id = id_in_path(&call)?;
    let secret = call.services().generate_webhook_secret()?;
    let done = call.write(|_| Ok(Command::WebhookRotate(Box::new(WebhookRotate { id, secret })))).await?;
    Ok(Success::ok(render_with_secret(&call, &done.view, id)?))
}

/// What to send again.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DeliveryRetry {
    /// The event ID of one of the listed deliveries. The default is all that have failed.
    event: Option<String>,
}

async fn retry(call: Arc<Call>, which: DeliveryRetry) -> Answer<Receipt> {
    let event = which.event.map(|text| events::parse_id("event", &text)).transpose()?;
    call.write(|_| Ok(Command::WebhookRetry(WebhookRetry { id: id_in_path(&call)?, event }))).await?;
    Ok(call.receipt())
}

/// An event on its way to an endpoint.
#[derive(Serialize, JsonSchema)]
struct Delivery {
    event: EventPayload,
    /// `pending`, `delivered` or `failed`.
    status: &'static str,
    /// The count starts again when you ask for a retry.
    attempts: u8,
    last_attempt_at: Option<Time>,
    /// The HTTP status of the last attempt.
    response_status: Option<u16>,
    /// Why it had no response: `timeout`, `connection_failed` or `no_allowed_address`.
    error: Option<&'static str>,
    /// When a failed attempt is repeated.
    next_attempt_at: Option<Time>,
}

fn render_delivery(delivery: &WebhookDelivery, event: EventPayload) -> Delivery {
    let result = delivery.last_attempt.map(|(_, result)| result);
    Delivery {
        event,
        status: match delivery.next_attempt {
            Some(_) => "pending",
            None if delivery.has_failed() => "failed",
            None => "delivered",
        },
        attempts: delivery.attempts,
        last_attempt_at: delivery.last_attempt.map(|(at, _)| Time(at)),
        response_status: if let Some(AttemptResult::Status(status)) = result { Some(status) } else { None },
        error: result.and_then(AttemptResult::error_word),
        next_attempt_at: delivery.next_attempt.filter(|at| *at != WebhookDelivery::AT_ONCE).map(Time),
    }
}

async fn deliveries(call: Arc<Call>, _: Empty) -> Answer<Page<Delivery>> {
    let view = call.view().await?;
    call.caller.ensure_scope(DomainRead)?;

    let mut items = Vec::new();
    for delivery in find(&call, &view, id_in_path(&call)?)?.deliveries.iter().rev() {
        let event = event::by_key(&view, call.registrar, delivery.event)?;
        items.extend(event.map(|event| render_delivery(delivery, EventPayload::from(&event))));
    }
    Ok(Page::whole(items))
}
