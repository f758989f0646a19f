//! The EPP command log of all nodes, with the reasons for refusals and advice.

mod detail;
mod export;
mod filter;

pub use detail::reason;

use crate::{
    components::{Block, Button, Cell, Column, Inline, Line, List, Page, Row, Table},
    i18n::format_count,
    list_query::{Found, ListQuery},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, registrar_link},
    request_context::RequestContext,
};
use command_log::{CommandPage, CommandRecord, CommandSearch, Gap, GapCause, Position};
use filter::Filter;
use registry::Timestamp;

const FILTERS: [&str; 4] = ["q", "registrar", "since", "until"];

pub async fn list(ctx: RequestContext) -> PageResult {
    let text = ctx.query.get("q").to_owned();
    // a search for one transaction includes those that were not refused
    let is_id = text.parse::<registry::SvTrid>().is_ok();
    let only = match ctx.query.get("only") {
        "logins" => "logins",
        only if only == "all" || is_id => "all",
        _ => "refused",
    };
    let mut query = ListQuery::new("/epp", &FILTERS, &ctx.query);
    query.params.0.push(("only".into(), only.into()));

    let filter = filter::parse(&ctx, &query)?;
    if ctx.query.get("as") == "csv" {
        return match filter.conflict {
            Some(reason) => Err(PageError::Invalid(reason)),
            None => export::stream(ctx, filter.search),
        };
    }

    let found = match filter.conflict {
        Some(_) => CommandPage::default(),
        None => ctx.panel.services.control.command_log(filter.search.clone()).await,
    };
    let selected = ctx.query.non_empty("id").or(is_id.then_some(text));
    let list = commands(&ctx, &query, &filter, &found, selected.as_deref())?;
    let page = Page::new("epp", ctx.t("menu-epp"))
        .subtitle(ctx.t("epp-lede"))
        .button(Button::export(query.url(&[("as", "csv")])));

    let Some(svtrid) = selected else { return Ok(page.block(list).into()) };
    let Some(record) = find_selected(&ctx, &found, svtrid).await else { return Ok(page.block(list).into()) };
    let card = detail::card(&ctx, &record);
    Ok(page.block(Block::Columns("split", vec![list.into()], vec![card.into()])).into())
}

/// The list is fetched without frames, so the selected command needs a search of its own. With its arrival, that search
/// finds it however old it is.
async fn find_selected(ctx: &RequestContext, listed: &CommandPage, svtrid: String) -> Option<CommandRecord> {
    let in_list = listed.records.iter().find(|record| record.svtrid == svtrid);
    let arrived = in_list.map(CommandRecord::arrived).or_else(|| ctx.query.get("at").parse().ok());
    let search = CommandSearch {
        registrar: ctx.registrar().map(|id| id.0),
        svtrid: Some(svtrid),
        since: arrived,
        before: arrived.map(|at| Position::start_of(at.saturating_add(1))),
        rows: 1,
        frames: true,
        ..CommandSearch::default()
    };
    ctx.panel.services.control.command_log(search).await.records.pop()
}

fn commands(
    ctx: &RequestContext,
    query: &ListQuery,
    filter: &Filter,
    page: &CommandPage,
    selected: Option<&str>,
) -> Result<List, PageError> {
    let found = Found {
        items: Vec::from_iter(&page.records),
        next: page.next.as_ref().map(Position::to_string),
        total: query.skip + page.records.len(),
        is_exact: page.next.is_none() && page.gaps.is_empty(),
    };
    let empty = ctx.t(if query.from.is_some() { "epp-none-earlier" } else { "epp-none" });
    let mut list = List::new(query, &found, table(ctx, query, &page.records, selected), empty);

    for only in ["refused", "logins", "all"] {
        // Each view keeps the filters.
        let mut params = FILTERS.map(|name| (name, query.get(name))).to_vec();
        params.retain(|(_, value)| !value.is_empty());
        params.push(("only", only));
        list.view(ctx.t(&format!("epp-{only}")), &params, None);
    }
    list.search("q", ctx.t("epp-filter"));
    pages::registrar::add_chip(ctx, &mut list)?;
    list.text_chip("since", ctx.t("journal-since"));
    list.text_chip("until", ctx.t("journal-until"));

    // These are part of the list, because typing in the search field replaces only that.
    for gap in &page.gaps {
        match gap.cause {
            GapCause::Deleted | GapCause::RefusedLogins => list.note(gap_text(ctx, gap)),
            _ => list.warn(gap_text(ctx, gap)),
        }
    }
    if let Some(reason) = &filter.conflict {
        list.warn(reason.clone());
        return Ok(list);
    }
    if !filter.understood.is_empty() {
        list.note(filter.understood.join(" "));
    }
    if page.records.is_empty() && !query.get("q").is_empty() {
        if filter.search.refused {
            list.note(ctx.t("epp-only-refused-hint"));
        }
        list.note(ctx.t("epp-first-name-hint"));
    }
    if let Some(next) = &page.next {
        list.note(ctx.t_args("epp-searched-to", &[("time", exact_time(ctx, next.at).into())]));
    }
    list.note(format!("{} {}", ctx.t("epp-filter-hint"), ctx.t("epp-clock-hint")));
    Ok(list)
}

/// `1 Mar 2027, 14:02:07.013`: a race is a matter of milliseconds.
fn exact_time(ctx: &RequestContext, ms: i64) -> String {
    let at = Timestamp(ms);
    let time = at.to_string().get(11..23).unwrap_or_default().to_owned();
    ctx.t_args("date-and-time", &[("date", ctx.texts.date(at).into()), ("time", time.into())])
}

fn gap_text(ctx: &RequestContext, gap: &Gap) -> String {
    let args = [
        ("node", gap.node.to_string().into()),
        ("count", format_count(gap.dropped).into()),
        ("since", exact_time(ctx, gap.since.unwrap_or_default()).into()),
        ("until", exact_time(ctx, gap.until.unwrap_or_default()).into()),
    ];
    ctx.t_args(&format!("epp-gap-{}", gap.cause.as_str().replace('_', "-")), &args)
}

/// The clID of a command's registrar; empty for a login with an unknown one.
fn handle_of(ctx: &RequestContext, record: &CommandRecord) -> String {
    operations::audit::sender_clid(&ctx.view, record).unwrap_or_default()
}

fn table(
    ctx: &RequestContext,
    query: &ListQuery,
    records: &[CommandRecord],
    selected: Option<&str>,
) -> Table {
    // beside an open command the list is narrow
    let has_registrar = ctx.is_staff() && selected.is_none();
    let mut columns = vec![Column::key(ctx.t("name-and-reason"))];
    columns.extend(has_registrar.then(|| Column::new(ctx.t("registrar")).secondary()));
    columns.push(Column::new(ctx.t("epp-arrived")).secondary());
    columns.extend(selected.is_none().then(|| Column::number(ctx.t("node")).tertiary()));
    columns.push(Column::number(ctx.t("result-code")));

    let row = |record: &CommandRecord| {
        let name = if record.object.is_empty() { record.verb.clone() } else { record.object.clone() };
        let to = query.page_url(&[("id", &record.svtrid), ("at", &record.arrived().to_string())]);
        let brief = summary(ctx, record);
        let brief = (brief != name).then_some(Inline::Muted(brief));
        let time = exact_time(ctx, record.arrived());
        let first = Cell::from(Line::from(Inline::object_link(to, name)).and(brief));
        let mut cells = vec![first.sub(time.as_str())];
        if has_registrar {
            let handle = handle_of(ctx, record);
            cells.push((!handle.is_empty()).then(|| registrar_link(ctx, &handle)).into());
        }
        cells.push(time.into());
        cells.extend(selected.is_none().then(|| Cell::from(record.node.to_string())));
        cells.push(record.code.to_string().into());

        let row = Row::from(cells);
        if selected == Some(record.svtrid.as_str()) { row.class("on") } else { row }
    };
    Table::new(ctx.t("menu-epp"), columns).with_rows(records.iter().map(row))
}

/// `update: name server doesn’t exist`
fn summary(ctx: &RequestContext, record: &CommandRecord) -> String {
    let command = record.verb.split_once(':').map_or(record.verb.as_str(), |(_, command)| command);
    let id = format!("short-{}", record.refusal.replace('_', "-"));
    // "doesn't exist" would seem to be about the command's own object
    let is_about_other = record.refusal == "not_found" && !record.reason.contains(record.object.as_str());
    let brief = if is_about_other { None } else { ctx.texts.find(&id, &[]) };
    match brief {
        _ if !record.is_refused() => command.to_owned(),
        Some(brief) => format!("{command}: {brief}"),
        None if record.reason.is_empty() => format!("{command}: {}", ctx.t("short-syntax")),
        None => format!("{command}: {}", record.reason),
    }
}
