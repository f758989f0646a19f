//! The queues of cases.

use super::{categories, label, may_act, path, status, title};
use crate::{
    components::{Button, Cell, Column, Inline, Line, List, ListAction, Page, Table},
    list_query::{Found, ListQuery, TOTAL_MAX},
    page_error::PageError,
    page_response::PageResult,
    request_context::{Params, RequestContext},
};
use operations::cases::{CASE_QUEUES, DomainCaseView, ListDomainCases};
use registry::{
    Timestamp,
    cases::{self, CaseQueue},
    types::idn,
};

/// The most cases that are counted, sorted or selected at once.
const SORTED_MAX: usize = 2000;

fn query(ctx: &RequestContext, sent: &Params) -> ListQuery {
    let mut query = ListQuery::new("/cases", &["domain", "category"], sent);
    let usual = if ctx.is_staff() && !query.params.has("domain") { "staff" } else { "all" };
    let queue = CASE_QUEUES.into_iter().find(|word| *word == sent.get("queue")).unwrap_or(usual);
    query.params.0.insert(0, ("queue".into(), queue.into()));
    query
}

fn find(ctx: &RequestContext, query: &ListQuery, max: usize) -> Result<Vec<DomainCaseView>, PageError> {
    let [queue, category, domain] = ["queue", "category", "domain"].map(|name| query.params.non_empty(name));
    Ok(ListDomainCases { queue, category, domain, skip: None }.list(&ctx.view, ctx.registrar(), max)?)
}

/// The numbers of the cases that the action bar sent.
pub fn selected(ctx: &RequestContext) -> Result<Vec<u64>, PageError> {
    if !ctx.form.has("all") {
        return ctx.form.all("case").map(|text| text.parse().map_err(|_| PageError::NotFound)).collect();
    }
    let all = find(ctx, &query(ctx, &ctx.form), SORTED_MAX + 1)?;
    if all.len() > SORTED_MAX {
        return Err(PageError::Invalid(ctx.t_args("list-too-many", &[("most", SORTED_MAX.into())])));
    }
    Ok(all.iter().map(|case| case.number).collect())
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let page = Page::new("cases", ctx.t("menu-cases")).block(ctx.blocking(build).await?);
    if !ctx.is_staff() {
        return Ok(page.subtitle(ctx.t("abuse-registrar-lede")).into());
    }
    Ok(page
        .button(may_act(&ctx).then(|| Button::new("/cases/new", ctx.t("abuse-new")).icon("plus").primary()))
        .more(Button::new("/cases/statistics", ctx.t("abuse-statistics")))
        .more(Button::new("/abuse", ctx.t("list-report-form")))
        .into())
}

fn build(ctx: &RequestContext) -> Result<List, PageError> {
    let query = query(ctx, &ctx.query);
    let max = query.skip + SORTED_MAX + 1;
    let (mut all, empty) = match find(ctx, &query, max) {
        Err(PageError::Invalid(message)) => (Vec::new(), message),
        found if query.describe() == "queue:staff" => (found?, ctx.t("abuse-queue-empty")),
        found => (found?, ctx.t("abuse-none")),
    };

    let is_short = all.len() <= SORTED_MAX;
    if is_short && query.params.has("sort") {
        match query.sort_key() {
            "due" => all.sort_by_key(|case| case.due.map_or(Timestamp::LAST, |due| due.0)),
            "domain" => all.sort_by(|a, b| a.domain.cmp(&b.domain)),
            _ => all.sort_by_key(|case| case.number),
        }
        if query.is_descending() {
            all.reverse();
        }
    }
    let found = Found { is_exact: all.len() < max, ..query.slice(all) };

    let mut list = List::new(&query, &found, table(ctx, &query, &found.items, is_short), empty);
    add_views(ctx, &mut list);
    list.search("domain", ctx.t("abuse-domain"));
    list.chip("category", ctx.t("abuse-category"), categories(ctx, |_| true));
    if may_act(ctx) && query.get("queue") != "closed" {
        let actions = [("/cases/close", "close-cases"), ("/cases/merge", "merge-cases")]
            .map(|(url, id)| ListAction { url, text: ctx.t(id), ..ListAction::default() });
        list.select("case", found.items.iter().map(|case| case.number.to_string()), "post", actions.into());
    }
    Ok(list)
}

fn add_views(ctx: &RequestContext, list: &mut List) {
    if !ctx.is_staff() {
        for (word, text) in [("all", "all"), ("registrars", "staff"), ("closed", "closed")] {
            list.view(label(ctx, "queue", text), &[("queue", word)], None);
        }
        return;
    }
    for word in CASE_QUEUES {
        let queue = match word {
            "staff" => Some(CaseQueue::Staff),
            "registrars" => Some(CaseQueue::Registrars),
            "actioned" => Some(CaseQueue::Actioned),
            _ => None,
        };
        let count = queue.map(|queue| cases::queued(&ctx.view, queue).take(TOTAL_MAX).count());
        list.view(label(ctx, "queue", word), &[("queue", word)], count.filter(|n| *n < TOTAL_MAX));
    }
}

fn table(ctx: &RequestContext, query: &ListQuery, all: &[DomainCaseView], is_short: bool) -> Table {
    let is_newest_first = query.params.has("domain") || matches!(query.get("queue"), "all" | "closed");
    let default = if is_newest_first { "-number" } else { "due" };
    let sortable =
        |column: Column, key: &str| if is_short { column.sortable(query, key, default) } else { column };
    let columns = vec![
        sortable(Column::key(ctx.t("abuse-case-column")), "number"),
        sortable(Column::new(ctx.t("abuse-domains")), "domain"),
        Column::new(ctx.t("abuse-category")).secondary(),
        Column::new(ctx.t("abuse-state")),
        sortable(Column::new(ctx.t("abuse-due")).secondary(), "due"),
        Column::new(ctx.t("abuse-source")).tertiary(),
    ];

    let row = |case: &DomainCaseView| {
        let others = case.domains.saturating_sub(1) as u64;
        let more = (others > 0).then(|| Inline::Muted(ctx.t_args("abuse-and-more", &[("n", others.into())])));
        let category = label(ctx, "category", case.category.as_str());
        vec![
            Cell::from(Inline::object_link(path(case.number), title(ctx, case.number)))
                .sub(category.as_str()),
            Line::from(idn::unicode_name(&case.domain).into_owned()).and(more).into(),
            category.into(),
            status(ctx, case).into(),
            case.due.map(|due| ctx.texts.relative_time(ctx.state_time(), due.0)).into(),
            source(ctx, case).into(),
        ]
    };

    Table::new(ctx.t("menu-cases"), columns).with_rows(all.iter().map(row))
}

pub(super) fn source(ctx: &RequestContext, case: &DomainCaseView) -> Line {
    Line::from(label(ctx, "source", case.source.as_str())).and(case.feed.clone().map(Inline::Code))
}
