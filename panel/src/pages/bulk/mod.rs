//! Bulk actions that the leader runs as jobs: undo, restore and changes to a portfolio. Also the list of past ones.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod portfolio;
pub mod result;
pub mod review;
pub mod transfers;
pub mod undo;

use crate::{
    components::{Button, Cell, Column, Inline, Line, List, Page, Severity, Shape, Table},
    history::{author_label, command_label},
    i18n::format_count,
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::warnings,
};
use operations::{
    Query,
    bulk::{BulkJobView, ListBulkJobs},
};
use registry::{
    Outcome, Timestamp,
    audit::{history::Author, selection::changed_objects},
    bulk::{UndoExtent, undone_since},
    view::paged_lists,
};
use std::{cmp::Reverse, collections::BTreeMap};

const PATH: &str = "/bulk-actions";
/// How many jobs the list has.
const JOBS_MAX: usize = 100;
/// How many rows of the journal it examines for the bulk actions that a form has run.
const SCANNED_MAX: usize = 50_000;
/// How many of its objects a row names.
const NAMED_MAX: usize = 3;

pub fn path(number: u64) -> String {
    format!("{PATH}/{number}")
}

/// The text of a word. `pattern` gives its id, as `bulk-kind-{}`.
pub(super) fn label(ctx: &RequestContext, pattern: &str, word: &str) -> String {
    ctx.texts.find(&pattern.replace("{}", &word.replace('_', "-")), &[]).unwrap_or_else(|| word.to_owned())
}

fn status(ctx: &RequestContext, job: &BulkJobView) -> Inline {
    match job.finished {
        Some(_) if job.cancelled => Inline::warning(ctx.t("bulk-cancelled")),
        Some(_) => Inline::ok(ctx.t("bulk-completed")),
        None => Inline::Status(Severity::Info, Shape::Half, ctx.t("bulk-running")),
    }
}

fn undone_status(ctx: &RequestContext, extent: UndoExtent) -> Inline {
    let id = match extent {
        UndoExtent::Partial => "bulk-partly-undone",
        UndoExtent::Complete => "bulk-undone",
    };
    Inline::Status(Severity::Idle, Shape::Square, ctx.t(id))
}

/// A row of the list.
struct Entry {
    title: Inline,
    /// Some of the objects. A job has none, because its page lists them.
    names: Vec<String>,
    status: Option<Inline>,
    author: Author,
    at: Timestamp,
    changes: u64,
    can_undo: bool,
}

impl Entry {
    /// `Deleted a.example, b.example, c.example and 29 more`
    fn description(&self, ctx: &RequestContext) -> Line {
        let names = Vec::from_iter(self.names.iter().map(String::as_str));
        let total = usize::try_from(self.changes).unwrap_or(usize::MAX);
        let objects = (!names.is_empty()).then(|| Inline::Muted(warnings::list(ctx, &names, total)));
        Line::from(self.title.clone()).and(objects)
    }
}

/// The bulk actions in the newest rows of the journal, by number.
fn journal_entries(ctx: &RequestContext) -> Result<BTreeMap<u64, Entry>, PageError> {
    let own = ctx.registrar();
    let mut all = BTreeMap::<u64, Entry>::new();
    for item in paged_lists::journal_rows_of(&ctx.view, own, None, false)?.take(SCANNED_MAX) {
        let (_, row) = item?;
        let is_change = matches!(row.outcome, Outcome::Done(_)) && !changed_objects(&row).is_empty();
        let is_visible = own.is_none() || row.by.registrar() == own;
        let Some(number) = row.bulk.filter(|_| is_change && is_visible) else { continue };
        if let Some(entry) = all.get_mut(&number) {
            entry.changes += 1;
            if entry.names.len() < NAMED_MAX {
                entry.names.push(row.object.to_string());
            }
            continue;
        }

        let text = command_label(ctx, &row.command);
        let title = match crate::routes::can_open(ctx, "/journal") {
            true => Inline::link(format!("/journal?bulk={number}"), text),
            false => Inline::Strong(text),
        };
        let author = Author::seen_by(&ctx.view, ctx.tenant()?, &row.by)?;
        let can_undo = row.command_kind().is_some_and(undo::covers);
        let names = vec![row.object.to_string()];
        all.insert(number, Entry { title, names, status: None, author, at: row.at, changes: 1, can_undo });
    }
    Ok(all)
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let mut all = ctx.blocking(journal_entries).await?;
    let request = ListBulkJobs { before: None, limit: Some(JOBS_MAX) };
    for job in request.run(&ctx.operation_context()?).await?.jobs {
        let entry = Entry {
            title: Inline::link(path(job.number), result::title(&ctx, &job)),
            names: Vec::new(),
            status: Some(status(&ctx, &job)),
            at: job.started.0,
            changes: job.changed,
            can_undo: result::can_undo(&job),
            author: job.authors.0,
        };
        all.insert(job.number, entry);
    }

    let oldest = all.values().map(|entry| entry.at).min().unwrap_or(ctx.state_time());
    for (number, extent) in ctx.blocking(move |ctx| Ok(undone_since(&ctx.view, oldest)?)).await? {
        if let Some(entry) = all.get_mut(&number) {
            entry.status = Some(undone_status(&ctx, extent));
            entry.can_undo &= extent == UndoExtent::Partial;
        }
    }

    let mut all = Vec::from_iter(all);
    all.sort_by_key(|(number, entry)| Reverse((entry.at, *number)));
    let query = ListQuery::new(PATH, &[], &ctx.query);
    let found = query.slice(all);

    let columns = vec![
        Column::key(ctx.t("what")),
        Column::new(ctx.t("state")).secondary(),
        Column::new(ctx.t("who")).secondary(),
        Column::new(ctx.t("time")).secondary(),
        Column::number(ctx.t("what-changes")),
        Column::number(ctx.t("transfer-actions")).untitled(),
    ];
    let row = |(number, entry): &(u64, Entry)| {
        let undo = undo::button(&ctx, *number).filter(|_| entry.can_undo);
        vec![
            Cell::from(entry.description(&ctx)).sub(ctx.texts.date_time(entry.at)),
            entry.status.clone().into(),
            author_label(&ctx, &entry.author).into(),
            ctx.texts.date_time(entry.at).into(),
            format_count(entry.changes).into(),
            undo.map(|button| Inline::button(button.href, button.text)).into(),
        ]
    };
    let table = Table::new(ctx.t("menu-bulk-actions"), columns).with_rows(found.items.iter().map(row));
    let mut list = List::new(&query, &found, table, ctx.t("bulk-none"));
    list.note(ctx.t("bulk-list-note"));

    let start =
        crate::routes::can_open(&ctx, "/bulk").then(|| Button::new("/bulk", ctx.t("bulk-new")).primary());
    Ok(Page::new("bulk-actions", ctx.t("menu-bulk-actions")).button(start).block(list).into())
}
