//! The registrar's events, as its webhooks get them.

use crate::{
    call::Call,
    problem::Problem,
    route::{Answer, Route, Success},
    values::Time,
};
use operations::webhook::EventPayload;
use registry::{DAY_MS, auth::Permission::DomainRead, engine::event::EventKey, webhook::event};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const SINCE_DEFAULT_DAYS: i64 = 30;

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/events", "list_events", list)
            .scope(DomainRead)
            .paged()
            .summary("Lists your events, oldest first. `after` also takes the ID of an event."),
    ]
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// Where the list begins without `after`. The default is 30 days ago.
    since: Option<Time>,
}

/// A page of events.
#[derive(Serialize, JsonSchema)]
struct EventPage {
    items: Vec<EventPayload>,
    /// Send it as `after` for the next page. A page can be short or empty and still have one.
    next: Option<String>,
    /// Where this page ends. After the last page, send it as `after` to ask for newer events.
    cursor: String,
}

pub(super) fn parse_id(field: &str, text: &str) -> Result<EventKey, Problem> {
    event::parse_id(text)
        .ok_or_else(|| Problem::invalid(field, format!("{field} must be an ID such as evt_7_0_1")))
}

async fn list(call: Arc<Call>, filter: Filter) -> Answer<EventPage> {
    let view = call.view().await?;
    let default = call.services().backend.now().plus_ms(-SINCE_DEFAULT_DAYS * DAY_MS);
    let after = match &call.after {
        Some(text) => parse_id("after", text)?,
        None => event::cursor_at(&view, filter.since.map_or(default, |since| since.0))?,
    };

    let scan = move || event::scan_registrar(&view, call.registrar, after, call.limit);
    let found = net::blocking(scan).await.map_err(|error| Problem::internal(&error))??;
    let cursor = event::id_text(found.cursor);
    let items = found.events.iter().map(EventPayload::from).collect();
    Ok(Success::ok(EventPage { items, next: found.has_more.then(|| cursor.clone()), cursor }))
}
