//! The audit log: who did what, newest first. Registrars see their own commands.

use super::registrar_filter::AuditRows;
use crate::{
    components::{Button, Card, Cell, Column, Inline, Line, List, Page, Severity, Table},
    csv_export, history,
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    pages::domain::link_if_visible,
    refusal_messages,
    request_context::{Params, RequestContext},
    routes::can_open,
    stored_texts,
};
use operations::{audit::SelectChanges, values::DateTime};
use registry::{
    Actor, CommandFamily, CommandKind, DomainName, ObjectKind, Outcome, RuleError, TaskName,
    audit::{
        history as changes,
        selection::{ChangeType, changed_objects},
    },
    domain,
    engine::journal::{JournalKey, JournalRow},
    host, registrar,
    types::idn,
    view::paged_lists,
};
use std::collections::BTreeSet;

/// How many rows a page examines. Only the registrar and the period narrow them beforehand.
const SCANNED_MAX: usize = 10_000;
/// The bookkeeping of background jobs. Only a search and the view of all entries show it.
const ROUTINE: &[CommandKind] = &[
    CommandKind::ApiTokensUsed,
    CommandKind::WebhookRecord,
    CommandKind::InboxMailSend,
    CommandKind::IndexBuild,
    CommandKind::BulkStep,
    CommandKind::UsageCount,
    CommandKind::DelegationReport,
    CommandKind::FiguresCount,
    CommandKind::QueryCount,
    CommandKind::MailDone,
    CommandKind::MailAdvance,
    CommandKind::SessionTouch,
    CommandKind::ZonePublish,
];

/// The parameters that select changes.
pub const SELECTION: [&str; 7] = ["registrar", "user", "token", "since", "until", "change", "bulk"];

/// The changes that the parameters of [`SELECTION`] select. A registrar's users get only its own.
///
/// # Errors
/// A time or a number can't be read.
pub fn selection(ctx: &RequestContext, params: &Params) -> Result<SelectChanges, PageError> {
    let unreadable =
        |text: String| PageError::Invalid(ctx.t_args("journal-unreadable", &[("text", text.into())]));
    let time = |name: &str| {
        let Some(text) = params.non_empty(name) else { return Ok(None) };
        ctx.texts.parse_time(&text).map(|at| Some(DateTime(at))).ok_or_else(|| unreadable(text))
    };
    let bulk = params.non_empty("bulk").map(|text| text.parse::<u64>().map_err(|_| unreadable(text)));
    let own = ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?;
    Ok(SelectChanges {
        registrar: own.or_else(|| params.non_empty("registrar")),
        user: params.non_empty("user"),
        token: params.non_empty("token"),
        since: time("since")?,
        until: time("until")?,
        kinds: params.all("change").filter(|word| !word.is_empty()).map(str::to_owned).collect(),
        bulk: bulk.transpose()?,
    })
}

pub(crate) fn parse_key(text: &str) -> Option<JournalKey> {
    let (index, step) = text.split_once('.')?;
    Some((index.parse().ok()?, step.parse().ok()?))
}

pub(crate) fn key_text(key: JournalKey) -> String {
    format!("{}.{}", key.0, key.1)
}

/// Whether a row has a word of the search: as it is stored, or as the list shows it. `typed` is in lower case.
fn has_word(ctx: &RequestContext, row: &JournalRow, typed: &str) -> bool {
    let stored = if typed.is_ascii() { typed.to_owned() } else { idn::pasted_name(typed).to_lowercase() };
    let word = stored.as_str();
    let shows = |text: &str| text.to_lowercase().contains(typed);
    let approver = if ctx.is_staff() { row.approver.as_ref() } else { None };

    row.object.to_lowercase().contains(word)
        || row.command.contains(word)
        || row.by.user_name() == Some(word)
        || approver.and_then(Actor::user_name) == Some(word)
        || matches!(&row.by, Actor::Token { name, .. } if name.to_lowercase().contains(word))
        || row.svtrid.to_string().eq_ignore_ascii_case(word)
        || shows(row.by.reason())
        || shows(&history::row_label(ctx, row))
        || stored_texts::reworded_object(ctx, row).is_some_and(|object| shows(&object))
}

fn filter<'c>(ctx: &'c RequestContext, query: &ListQuery) -> impl Fn(&JournalRow) -> bool + use<'c> {
    let own = ctx.registrar();
    let words: Vec<String> = query.get("q").split_whitespace().map(str::to_lowercase).collect();
    let kind = query.get("kind").to_owned();
    let actor = query.params.non_empty("actor");
    move |row| {
        let is_of_kind = match kind.as_str() {
            "all" => true,
            "refused" => !matches!(row.outcome, Outcome::Done(_)),
            "sessions" => {
                row.command_family() == Some(CommandFamily::Session)
                    && row.command_kind() != Some(CommandKind::SessionTouch)
            }
            _ => !words.is_empty() || !row.command_kind().is_some_and(|command| ROUTINE.contains(&command)),
        };
        let by = match row.by {
            Actor::Operator { .. } => "staff",
            Actor::User { .. } => "user",
            Actor::Registrar(_) => "epp",
            Actor::Token { .. } => "api",
            Actor::System => "system",
        };
        own.is_none_or(|own| row.by.registrar() == Some(own))
            && is_of_kind
            && actor.as_ref().is_none_or(|actor| actor == by)
            && words.iter().all(|word| has_word(ctx, row, word))
    }
}

fn outcome_text(ctx: &RequestContext, outcome: &Outcome) -> String {
    match outcome {
        Outcome::Done(_) => ctx.t("done"),
        Outcome::Refused(refusal) => refusal_messages::refusal_message(ctx.texts, refusal),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => ctx.t("failed"),
    }
}

/// Sends all matching rows.
async fn export(ctx: RequestContext, query: ListQuery) -> PageResult {
    let head = &["entry", "time", "who", "reason", "command", "object", "outcome", "svtrid", "approver"];
    let description = query.describe();
    let changes = selection(&ctx, &query.params)?.resolve(&ctx.view)?;
    csv_export::stream(ctx, "journal", &description, head, move |ctx, rows| {
        let selected = AuditRows::new(ctx, changes)?;
        let is_match = filter(ctx, &query);
        for found in selected.candidates(&ctx.view, None, query.get("sort") == "time")? {
            let (key, row) = found?;
            if !is_match(&row) || !selected.selects(key, &row) {
                continue;
            }
            let approver = approver_label(ctx, &row)?;
            let cells = [
                key_text(key),
                row.at.to_string(),
                history::actor_label(ctx, &row.by)?,
                row.by.reason().into(),
                row.command.into(),
                row.object.into(),
                outcome_text(ctx, &row.outcome),
                row.svtrid.to_string(),
                approver,
            ];
            if !rows.add(cells.map(Into::into).to_vec()) {
                break;
            }
        }
        Ok(())
    })
    .await
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let filters = [["q", "kind", "actor"].as_slice(), SELECTION.as_slice()].concat();
    let query = ListQuery::new("/journal", &filters, &ctx.query);
    if ctx.query.get("as") == "csv" {
        return export(ctx, query).await;
    }

    let alarm = super::mass_changes::selected(&ctx)?;
    // What is left after an undo are the changes that staff have chosen to keep.
    let is_resolved = alarm.as_ref().is_some_and(|it| it.closed.is_some() || !it.undos.is_empty());
    let mut page = Page::new("journal", ctx.t("menu-journal"))
        .button(crate::pages::registrar::freeze::selection_button(&ctx)?)
        .button(if is_resolved { None } else { crate::pages::bulk::undo::selection_button(&ctx) })
        .button(Button::export(query.url(&[("as", "csv")])));
    if let Some(alarm) = alarm {
        page = page.block(ctx.blocking(move |ctx| super::mass_changes::card(ctx, &alarm)).await?);
    }
    let (list, earlier) = ctx.blocking(move |ctx| entries(ctx, &query)).await?;
    Ok(earlier.into_iter().fold(page.block(list), |page, card| page.block(card)).into())
}

/// The latest changes of the object that the search names, from its own history, which needs no scan.
fn object_changes(ctx: &RequestContext, query: &ListQuery) -> Result<BTreeSet<JournalKey>, PageError> {
    let name = idn::pasted_name(query.get("q").trim());
    let mut keys = BTreeSet::new();
    for kind in [ObjectKind::Domain, ObjectKind::Host, ObjectKind::Contact, ObjectKind::Registrar] {
        match changes::history(&ctx.view, ctx.tenant()?, kind, &name, None, changes::PAGE_MAX) {
            Ok(page) => keys.extend(page.entries.iter().map(|entry| entry.row)),
            Err(RuleError::Storage(error)) => return Err(error.into()),
            // No object of this kind has had the name.
            Err(_) => {}
        }
    }
    Ok(keys)
}

/// The list, and the changes of a named object that its scan has not reached.
fn entries(ctx: &RequestContext, query: &ListQuery) -> Result<(List, Option<Card>), PageError> {
    let is_match = filter(ctx, query);
    let from = query.from.as_deref().and_then(parse_key);
    let selected = AuditRows::new(ctx, selection(ctx, &query.params)?.resolve(&ctx.view)?)?;
    let is_wanted = |key: JournalKey, row: &JournalRow| is_match(row) && selected.selects(key, row);
    let rows = selected.candidates(&ctx.view, from, query.get("sort") == "time")?;
    let found =
        query.scan(rows, SCANNED_MAX, |(key, row)| is_wanted(*key, row), |(key, _)| key_text(*key))?;

    let columns = |time: Column| {
        let mut all = vec![
            Column::key(ctx.t("what")),
            Column::new(ctx.t("list-subject")).secondary(),
            Column::new(ctx.t("who")).secondary(),
        ];
        all.extend(ctx.is_staff().then(|| Column::new(ctx.t("journal-approver")).secondary()));
        all.extend([time, Column::number(ctx.t("log-entry")).tertiary()]);
        all
    };
    let time = Column::number(ctx.t("time")).sortable(query, "time", "-time");
    let mut table = Table::new(ctx.t("menu-journal"), columns(time));
    for (key, row) in &found.items {
        table.push(cells(ctx, *key, row)?);
    }

    let mut earlier = Vec::new();
    if !found.is_exact && from.is_none() && !query.get("q").trim().is_empty() {
        for key in object_changes(ctx, query)?.into_iter().rev() {
            let is_listed = found.items.iter().any(|(listed, _)| *listed == key);
            if let Some(row) =
                paged_lists::journal_row(&ctx.view, key)?.filter(|row| !is_listed && is_wanted(key, row))
            {
                earlier.push(cells(ctx, key, &row)?);
            }
        }
    }
    let earlier = (!earlier.is_empty()).then(|| {
        let table = Table::new(ctx.t("history"), columns(Column::number(ctx.t("time"))));
        Card::new("history", ctx.t("history")).section(table.with_rows(earlier))
    });

    let empty = format!("{} {}", ctx.t("journal-none"), ctx.t("journal-filter-hint"));
    let mut list = List::new(query, &found, table, empty);
    list.view(ctx.t("list-activity"), &[], None);
    for kind in ["refused", "sessions", "all"] {
        list.view(ctx.t(&format!("list-log-{kind}")), &[("kind", kind)], None);
    }
    list.search("q", ctx.t("journal-filter"));
    let actors: &[&str] =
        if ctx.is_staff() { &["staff", "user", "epp", "api", "system"] } else { &["user", "epp", "api"] };
    let actors = actors.iter().map(|word| ((*word).to_owned(), ctx.t(&format!("list-actor-{word}"))));
    list.chip("actor", ctx.t("who"), actors.collect());
    add_selection_chips(ctx, &mut list)?;
    list.note(ctx.t("journal-lede"));
    Ok((list, earlier))
}

fn add_selection_chips(ctx: &RequestContext, list: &mut List) -> Result<(), PageError> {
    crate::pages::registrar::add_chip(ctx, list)?;
    let kinds = ChangeType::ALL.map(|kind| {
        (kind.to_string(), ctx.t(&format!("journal-change-{}", kind.as_str().replace('_', "-"))))
    });
    list.multiple_chip("change", ctx.t("journal-change"), kinds.into());
    for name in ["since", "until", "user", "token", "bulk"] {
        list.text_chip(name, ctx.t(&format!("journal-{name}")));
    }
    Ok(())
}

/// Links a domain to its page. For staff, a domain or a host that is gone leads to its history.
fn domain_link(ctx: &RequestContext, name: &str, row: &JournalRow) -> Result<Inline, PageError> {
    if ctx.is_staff()
        && can_open(ctx, "/domains/{name}/history")
        && changed_objects(row).contains_key(&(ObjectKind::Domain, name))
        && let Ok(parsed) = DomainName::parse(name)
        && domain::by_name(&ctx.view, &parsed)?.is_none()
    {
        return Ok(Inline::link(format!("/domains/{name}/history"), idn::unicode_name(name).to_string()));
    }
    if ctx.is_staff()
        && can_open(ctx, "/hosts/{name}/history")
        && changed_objects(row).contains_key(&(ObjectKind::Host, name))
        && let Ok(parsed) = DomainName::parse(name)
        && host::by_name(&ctx.view, &parsed)?.is_none()
    {
        return Ok(Inline::link(format!("/hosts/{name}/history"), idn::unicode_name(name).to_string()));
    }
    Ok(link_if_visible(ctx, name))
}

/// The objects of these rows are mostly positions of background jobs, which mean nothing to a reader.
fn hides_object(row: &JournalRow) -> bool {
    row.command_family() == Some(CommandFamily::Mail)
        || row.command_kind() == Some(CommandKind::RetentionSweep)
        || row.task_name() == Some(TaskName::MailDelayed)
}

/// Empty unless a second user has approved the change.
fn approver_label(ctx: &RequestContext, row: &JournalRow) -> Result<String, PageError> {
    row.approver.as_ref().map_or(Ok(String::new()), |approver| history::actor_label(ctx, approver))
}

fn cells(ctx: &RequestContext, key: JournalKey, row: &JournalRow) -> Result<Vec<Cell>, PageError> {
    let reason = row.by.reason().to_owned();
    let by = if history::is_by_lock_contact(row.command_kind(), row.by == Actor::System) {
        ctx.t("registry-lock-contact")
    } else {
        history::actor_label(ctx, &row.by)?
    };
    let reworded = stored_texts::reworded_object(ctx, row);
    let object = match reworded.as_deref().unwrap_or(&row.object) {
        _ if hides_object(row) => None,
        name if name.contains('.') && !name.contains([' ', ':']) && name == name.to_lowercase() => {
            Some(domain_link(ctx, name, row)?)
        }
        other => Some(Inline::Text(stored_texts::format_timestamps(ctx, &idn::unicode_name(other)))),
    };

    let is_refused = !matches!(row.outcome, Outcome::Done(_));
    let what = Line::from(is_refused.then(|| Inline::Tag(Severity::Warn, ctx.t("list-log-refused"))))
        .and(history::row_label(ctx, row))
        .and(is_refused.then(|| Inline::Muted(outcome_text(ctx, &row.outcome))))
        .and((!reason.is_empty()).then_some(Inline::Muted(reason)))
        .and(row.bulk.map(|number| Inline::link(format!("/journal?bulk={number}"), ctx.t("journal-bulk"))));
    let approver = approver_label(ctx, row)?;
    let approved = (!approver.is_empty())
        .then(|| ctx.t_args("history-approved-by", &[("name", approver.as_str().into())]));

    let mut cells = vec![
        Cell::from(what).sub(Line::from(object.clone()).and(by.as_str()).and(approved)),
        object.into(),
        by.into(),
    ];
    if ctx.is_staff() {
        cells.push(approver.into());
    }
    cells.push(ctx.texts.date_time(row.at).into());
    cells.push(Inline::Muted(key_text(key)).into());
    Ok(cells)
}
