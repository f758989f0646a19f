//! The queues of cases.

use super::{label, may_act, options, path, status, title};
use crate::{
    components::{
        Button, Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, Section, Tab, Table,
    },
    page_response::PageResult,
    request_context::RequestContext,
    server::percent_encode,
};
use operations::{CASE_QUEUES, CASES_LISTED_MAX, DomainCaseView, ListDomainCases, Query};
use registry::{cases::Category, view};

pub async fn list(ctx: RequestContext) -> PageResult {
    let domain = ctx.query.non_empty("domain");
    let category = ctx.query.non_empty("category");
    let usual = if ctx.is_staff() && domain.is_none() { "staff" } else { "all" };
    let queue = CASE_QUEUES
        .into_iter()
        .find(|word| ctx.is_staff() && *word == ctx.query.get("queue"))
        .unwrap_or(usual);
    let skip: usize = ctx.query.get("skip").parse().unwrap_or_default();
    let request = ListDomainCases { queue: Some(queue.into()), category, domain, skip: Some(skip) };
    let all = request.run(&ctx.operation_context()?).await?;

    let mut card = Card::untitled().section(filter(&ctx, queue));
    card = match all.is_empty() {
        true => {
            card.section(Line::from(ctx.t(if queue == "staff" { "abuse-queue-empty" } else { "abuse-none" })))
        }
        false => card.section(table(&ctx, &all)),
    };
    if all.len() == CASES_LISTED_MAX {
        let [domain, category] = ["domain", "category"].map(|name| percent_encode(ctx.query.get(name)));
        let skip = skip.saturating_add(all.len());
        let next = format!("/cases?queue={queue}&domain={domain}&category={category}&skip={skip}");
        card = card.footer(Inline::link(next, ctx.t("abuse-more")));
    }
    let mut page = Page::new("cases", ctx.t("menu-cases")).block(card);
    if !ctx.is_staff() {
        return Ok(page.subtitle(ctx.t("abuse-registrar-lede")).into());
    }
    let tab = |word: &str| Tab {
        href: format!("/cases?queue={word}"),
        text: label(&ctx, "queue", word),
        is_current: word == queue,
    };
    page.tabs = (ctx.t("abuse-queues"), CASE_QUEUES.map(tab).into());
    Ok(page
        .subtitle(Line::from(ctx.t("abuse-lede")).and(Inline::link("/abuse", ctx.t("abuse-public-form"))))
        .button(Button::new("/cases/statistics", ctx.t("abuse-statistics")))
        .button(may_act(&ctx).then(|| Button::new("/cases/new", ctx.t("abuse-new")).icon("plus").primary()))
        .into())
}

fn filter(ctx: &RequestContext, queue: &str) -> Section {
    let mut categories = vec![(String::new(), ctx.t("abuse-queue-all"))];
    categories.extend(options(ctx, "category", Category::ALL.iter().map(|it| it.as_str())));
    let fields = vec![
        Field::hidden("queue", queue),
        Field::new("domain", ctx.t("abuse-domain"), ctx.query.get("domain")),
        Field::new("category", ctx.t("abuse-category"), ctx.query.get("category"))
            .kind(FieldKind::Select(categories)),
    ];
    Form { action: "/cases".into(), uses_get: true, fields, button: ctx.t("abuse-filter"), ..Form::default() }
        .into()
}

fn table(ctx: &RequestContext, all: &[DomainCaseView]) -> Table {
    let columns = vec![
        Column::key(ctx.t("abuse-case-column")),
        Column::new(ctx.t("abuse-domains")),
        Column::new(ctx.t("abuse-category")).secondary(),
        Column::new(ctx.t("abuse-state")),
        Column::new(ctx.t("abuse-due")).secondary(),
        Column::new(ctx.t("abuse-source")).tertiary(),
    ];

    let row = |case: &DomainCaseView| {
        let others = case.domains.saturating_sub(1) as u64;
        let more = (others > 0).then(|| Inline::Muted(ctx.t_args("abuse-and-more", &[("n", others.into())])));
        let category = label(ctx, "category", &case.category);
        vec![
            Cell::from(Inline::object_link(path(case.number), title(ctx, case.number)))
                .sub(category.as_str()),
            Line::from(view::unicode_name(&case.domain).into_owned()).and(more).into(),
            category.into(),
            status(ctx, case).into(),
            case.due.map(|due| ctx.texts.relative_time(ctx.state_time(), due.0)).into(),
            source(ctx, case).into(),
        ]
    };

    Table::new(ctx.t("menu-cases"), columns).with_rows(all.iter().map(row))
}

pub(super) fn source(ctx: &RequestContext, case: &DomainCaseView) -> Line {
    Line::from(label(ctx, "source", &case.source)).and(case.feed.clone().map(Inline::Code))
}
