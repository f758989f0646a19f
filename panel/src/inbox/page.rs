//! The home page: the user's tasks, then the figures of the last twelve months.

use super::{Due, Item, counts, figures};
use crate::{
    components::{Alert, Block, Button, Card, Icon, Inline, Line, Page, Section, Severity, Shape, TodoItem},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, cluster, doctor, tld},
    request_context::RequestContext,
    routes,
};
use registry::{DAY_MS, registrar};

pub async fn show(ctx: RequestContext) -> PageResult {
    let now = ctx.texts.date_time(ctx.panel.services.backend.now());
    let mut page = Page::new("tasks", ctx.t("menu-inbox")).subtitle(format!("{now} UTC"));
    if let Some(id) = ctx.registrar() {
        let own = registrar::by_id(&ctx.view, id)?.ok_or(PageError::NotFound)?;
        page.blocks
            .extend(pages::registrar::activity::login_alert(&ctx, id, &own.handle).await.map(Block::Alert));
        if own.suspended.is_some() {
            page = page.block(Alert::new(Severity::Error, ctx.t("suspended-own")));
        }
        let register = Button::new("/domains/new", ctx.t("register-names")).icon("plus");
        page = page.button(routes::can_open(&ctx, "/domains/new").then_some(register));
    } else {
        doctor::ensure_first_run(&ctx).await?;
        let health = ctx.panel.services.control.prompt_cluster_status().await;
        page = page.subtitle(cluster::status::summary(&ctx, &health));
        page.subtitle.extend(doctor::checklist_link(&ctx).map(Line::from));
    }

    let rejections = ctx.blocking(pages::auth::request_alerts::own_rejections).await?;
    page.blocks.extend(rejections.into_iter().map(Block::Alert));
    page.blocks.extend(ctx.blocking(tld::first_steps).await?.map(Block::Card));
    let items = ctx.blocking(counts::refresh).await?;
    page = page.block(card(&ctx, items, "waiting-none"));
    page.blocks.extend(ctx.blocking(figures::overview).await?);
    crate::pages::search::indexes::refresh(&ctx);
    Ok(page.into())
}

pub async fn waiting(ctx: RequestContext) -> PageResult {
    let items = ctx.blocking(|ctx| super::collect_from(ctx, super::WAITING_SOURCES)).await?;
    Ok(Page::new("waiting", ctx.t("menu-waiting")).block(card(&ctx, items, "inbox-nobody-awaited")).into())
}

/// `empty` is the id of the text for a list without items.
fn card(ctx: &RequestContext, items: Vec<Item>, empty: &str) -> Card {
    Card::untitled().section(match items.is_empty() {
        true => Section::from(Line::from(ctx.t(empty))),
        false => Section::Todo(items.into_iter().map(|item| row(ctx, item)).collect()),
    })
}

fn row(ctx: &RequestContext, item: Item) -> TodoItem {
    let now = ctx.state_time();
    let span = |id: &str, ms: i64| ctx.t_args(id, &[("span", ctx.texts.duration(ms).into())]);
    let (severity, text) = match item.due {
        Due::Now => (Severity::Error, ctx.t("inbox-urgent")),
        Due::At(at) if at <= now => (Severity::Error, span("inbox-overdue", now.0 - at.0)),
        Due::At(at) if at.0 - now.0 <= DAY_MS => (Severity::Warn, span("inbox-due", at.0 - now.0)),
        Due::At(at) => (Severity::Neutral, span("inbox-due", at.0 - now.0)),
        Due::Anytime => (Severity::Neutral, String::new()),
    };
    let task = item.task;
    let title = match item.title.rsplit_once(task.subject.as_str()).filter(|_| !task.subject.is_empty()) {
        Some((before, after)) => {
            Line::from(before.trim()).and(Inline::Strong(task.subject.clone())).and(after.trim())
        }
        None => item.title.as_str().into(),
    };
    TodoItem {
        key: item.kind.key,
        severity,
        icon: Icon(item.kind.icon),
        href: task.href,
        title,
        details: task.details,
        time_left: match severity {
            Severity::Error => Inline::Status(severity, Shape::Square, text).into(),
            Severity::Warn => Inline::warning(text).into(),
            _ => text.into(),
        },
        deadline: if let Due::At(at) = item.due { ctx.texts.date_time(at) } else { String::new() },
        action: Button::new(task.action, item.button),
    }
}
