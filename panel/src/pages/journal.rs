//! The journal: who did what, newest first. Registrars see their own commands.

use super::domains::actor_label;
use crate::{
    components::{Block, Button, Card, Cell, Column, Inline, Line, Page, Search, Severity, Shape, Table},
    csv_export, field_changes,
    page_error::PageError,
    page_response::PageResult,
    refusal_messages,
    request_context::RequestContext,
    server::percent_encode,
};
use registry::{
    Outcome,
    audit::history::field_text,
    engine::journal::{JournalKey, JournalRow},
    view::paged_lists,
};

const ROWS: usize = 50;
/// Rows that an export reads at a time.
const EXPORT_STEP: usize = 1000;

pub(super) fn parse_key(text: &str) -> Option<JournalKey> {
    let (index, step) = text.split_once('.')?;
    Some((index.parse().ok()?, step.parse().ok()?))
}

fn matches(words: &[String], row: &JournalRow) -> bool {
    let by = row.by.user_name().unwrap_or_default();
    // the statistics jobs write rows every minute
    let is_noise = words.is_empty()
        && matches!(&*row.command, "usage_count" | "delegation_report" | "figures_count" | "query_count");
    !is_noise
        && words.iter().all(|word| {
            row.object.to_lowercase().contains(word)
                || row.command.contains(word.as_str())
                || by == word
                || row.svtrid.to_string() == *word
        })
}

/// Sends all matching rows, newest first.
async fn export(
    ctx: RequestContext,
    text: String,
    filter: impl Fn(&JournalRow) -> bool + Send + 'static,
) -> PageResult {
    let head = &["entry", "time", "who", "reason", "command", "object", "outcome", "svtrid"];
    csv_export::stream(ctx, "journal", &text, head, move |ctx, rows| {
        let mut before = None;
        loop {
            let found = paged_lists::journal(&ctx.view, ctx.registrar(), before, EXPORT_STEP, &filter)?;
            for ((index, step), row) in found.items {
                let (by, reason) = field_text::actor(&ctx.view, &row.by)?;
                let outcome = match &row.outcome {
                    Outcome::Done(_) => ctx.t("done"),
                    Outcome::Refused(refusal) => refusal_messages::refusal_message(ctx.texts, refusal),
                    Outcome::Internal | Outcome::Expired | Outcome::Superseded => ctx.t("failed"),
                };

                let entry = format!("{index}.{step}");
                let at = row.at.to_string();
                let svtrid = row.svtrid.to_string();
                let row = [
                    entry,
                    at,
                    actor_label(ctx, &by),
                    reason,
                    row.command.into(),
                    row.object.into(),
                    outcome,
                    svtrid,
                ];
                if !rows.add(row.map(Into::into).to_vec()) {
                    return Ok(());
                }
            }

            before = found.next;
            if before.is_none() {
                return Ok(());
            }
        }
    })
    .await
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let text = ctx.query.get("q").to_lowercase();
    let before = parse_key(ctx.query.get("before"));
    let words: Vec<String> = text.split_whitespace().map(str::to_owned).collect();
    let filter = move |row: &JournalRow| matches(&words, row);
    if ctx.query.get("as") == "csv" {
        return export(ctx, text, filter).await;
    }

    // The filter has no index, so the scan runs on a blocking thread.
    let view = ctx.view.clone();
    let registrar = ctx.registrar();
    let found =
        tokio::task::spawn_blocking(move || paged_lists::journal(&view, registrar, before, ROWS, filter));
    let found = found.await.map_err(|refusal| PageError::Internal(refusal.to_string()))??;

    let columns = vec![
        Column::new(ctx.t("time")).narrow(),
        Column::key(ctx.t("what")),
        Column::new(ctx.t("who")).secondary(),
        Column::new(ctx.t("outcome")).secondary(),
        Column::number(ctx.t("log-entry")).tertiary(),
    ];
    let row = |(key, row): &(JournalKey, JournalRow)| {
        let (by, reason) = field_text::actor(&ctx.view, &row.by)?;
        let by = actor_label(&ctx, &by);
        let id = format!("did-{}", row.command.replace('_', "-"));
        let command = ctx.texts.find(&id, &[]).unwrap_or_else(|| row.command.to_string());
        let outcome = match &row.outcome {
            Outcome::Done(_) => Inline::ok(ctx.t("done")),
            Outcome::Refused(refusal) => Inline::Status(
                Severity::Warn,
                Shape::Triangle,
                refusal_messages::refusal_message(ctx.texts, refusal),
            ),
            Outcome::Internal | Outcome::Expired | Outcome::Superseded => Inline::warning(ctx.t("failed")),
        };
        let object = Line::from(command).and(Inline::Strong(field_changes::format_timestamps(
            &ctx,
            &registry::view::unicode_name(&row.object),
        )));
        let number = Inline::Muted(format!("{}.{}", key.0, key.1));
        let what =
            Cell::from(object.and((!reason.is_empty()).then_some(Inline::Muted(reason)))).sub(by.as_str());
        Ok::<_, PageError>(vec![
            ctx.texts.date_time(row.at).into(),
            what,
            by.into(),
            outcome.into(),
            number.into(),
        ])
    };
    let rows = found.items.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let search = Search {
        action: "/journal".into(),
        swap: "rows",
        label: ctx.t("journal-filter"),
        value: text.clone(),
        hint: ctx.t("journal-filter-hint").into(),
        button: ctx.t("find"),
    };
    let mut card = Card::untitled().section(search);
    card = match rows.is_empty() {
        true => card.section(Line::from(ctx.t("journal-none"))),
        false => card.section(Table::new(ctx.t("menu-journal"), columns).with_rows(rows)),
    };
    if let Some((index, step)) = found.next {
        let to = format!("/journal?q={}&before={index}.{step}", percent_encode(&text));
        card = card.footer(Inline::link(to, ctx.t("older")));
    }

    let to = format!("/journal?q={}&as=csv", percent_encode(&text));
    let page = Page::new("journal", ctx.t("menu-journal"))
        .subtitle(ctx.t("journal-lede"))
        .button(Button::new(to, ctx.t("export")).icon("down"));
    Ok(page.block(Block::Replaceable("rows", vec![card.into()])).into())
}
