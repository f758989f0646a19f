//! The busiest networks, their query rules, and the forms that add and remove one.

use crate::{
    components::{Card, Cell, Column, Form, Inline, Line, Page, Table},
    forms::{Checkbox, Choices, Date, Filled, Number, Optional, OrShow, Reason, form},
    i18n::format_count,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
    server::percent_encode,
};
use operations::{
    Query,
    cluster::{AddQueryRule, ListQueryRules, QueryRuleView, RemoveQueryRule, ShowTraffic},
    values::DateTime,
};
use registry::repository::query_rules::QueryService;

const USAGE: &str = "/usage";
const ADD: &str = "/query-rules/new";
const REMOVE: &str = "/query-rules/remove";
/// How many rules the page shows.
const ROWS_MAX: usize = 100;

form! {
    struct RuleForm(ctx) {
        network: Filled = "query-rule-network" => hint("query-rule-network-hint").initial_query(),
        block: Checkbox = "query-rule-block",
        rate: Optional<Number<u32>> = "query-rule-rate" => hint("query-rule-rate-hint"),
        quota: Optional<Number<u32>> = "query-rule-quota",
        services: Choices = "query-rule-services" => select(service_options()).hint("query-rule-services-hint"),
        until: Optional<Date> = "query-rule-until" => input("datetime-local"),
        reason: Reason => hint("reason-audit-hint"),
    }
}

form! {
    struct RemovalForm(ctx) {
        network: Filled = "query-rule-network" => initial_query(),
    }
}

fn service_options() -> impl Iterator<Item = (String, String)> {
    QueryService::ALL.into_iter().map(|service| (service.to_string(), service.as_str().to_uppercase()))
}

/// A button to the form at `path`, if the user may open that.
fn button(ctx: &RequestContext, path: &str, network: &str, text: &str) -> Cell {
    let url = format!("{path}?network={}", percent_encode(network));
    Line::from(can_open(ctx, path).then(|| Inline::button(url, ctx.t(text)))).into()
}

fn joined(ids: impl Iterator<Item = u64>) -> String {
    Vec::from_iter(ids.map(|id| id.to_string())).join(", ")
}

pub async fn networks_card(ctx: &RequestContext) -> Result<Card, PageError> {
    let traffic = ShowTraffic {}.run(&ctx.operation_context()?).await?;
    let columns = vec![
        Column::key(ctx.t("query-rule-network")),
        Column::new(ctx.t("traffic-service")),
        Column::number(ctx.t("traffic-queries")),
        Column::number(ctx.t("traffic-limited")),
        Column::new(ctx.t("nodes")).secondary(),
        Column::new(ctx.t("query-rule-add")).untitled(),
    ];
    let mut table = Table::new(ctx.t("traffic-networks"), columns);
    for it in &traffic.networks {
        table.push(vec![
            Cell::from(it.network.clone()),
            Cell::from(it.service.to_uppercase()),
            Cell::from(format_count(it.queries)),
            Cell::from(format_count(it.limited)),
            Cell::from(joined(it.nodes.iter().copied())),
            button(ctx, ADD, &it.network, "traffic-limit"),
        ]);
    }

    let section = table.or_text(Inline::Muted(ctx.t("traffic-none")));
    let mut card =
        Card::new("networks", ctx.t("traffic-networks")).hint(ctx.t("traffic-hint")).section(section);
    let silent = traffic.nodes.iter().filter(|node| node.queries_per_minute.is_none());
    let elsewhere = traffic.nodes.iter().filter(|node| node.follows_other_rules);
    let notes = [
        ("load-missing", joined(silent.map(|node| node.id))),
        ("traffic-other-partition", joined(elsewhere.map(|node| node.id))),
    ];
    for (text, nodes) in notes {
        if !nodes.is_empty() {
            card = card.footer(ctx.t_args(text, &[("nodes", nodes.into())]));
        }
    }
    Ok(card)
}

pub async fn rules_card(ctx: &RequestContext) -> Result<Card, PageError> {
    let rules = ListQueryRules {}.run(&ctx.operation_context()?).await?;
    let columns = vec![
        Column::key(ctx.t("query-rule-network")),
        Column::new(ctx.t("query-rule-services")).secondary(),
        Column::number(ctx.t("query-rule-rate")),
        Column::number(ctx.t("query-rule-quota")),
        Column::new(ctx.t("query-rule-until")).secondary(),
        Column::new(ctx.t("reason")).tertiary(),
        Column::new(ctx.t("query-rule-remove")).untitled(),
    ];
    let rows = rules.iter().take(ROWS_MAX).map(|rule| rule_row(ctx, rule));
    let table = Table::new(ctx.t("query-rules"), columns).with_rows(rows);

    let section = table.or_text(Inline::Muted(ctx.t("query-rules-none")));
    let mut card =
        Card::new("query-rules", ctx.t("query-rules")).hint(ctx.t("query-rules-hint")).section(section);
    if can_open(ctx, ADD) {
        card = card.header_end(Inline::link(ADD, ctx.t("query-rule-add")));
    }
    if rules.len() > ROWS_MAX {
        card = card.footer(ctx.t_args("query-rules-more", &[("max", ROWS_MAX.into())]));
    }
    Ok(card)
}

fn rule_row(ctx: &RequestContext, rule: &QueryRuleView) -> Vec<Cell> {
    let rate = match rule.rate {
        _ if rule.block => ctx.t("query-rule-blocked"),
        None => ctx.t("value-default"),
        Some(0) => ctx.t("value-unlimited"),
        Some(rate) => format_count(rate.into()),
    };
    vec![
        Cell::from(rule.network.clone()),
        Cell::from(rule.services.join(", ").to_uppercase()),
        Cell::from(rate),
        Cell::from(rule.quota.map(|quota| format_count(quota.into()))),
        Cell::from(rule.until.map(|until| ctx.texts.date_time(until.0))),
        Cell::from(rule.reason.clone()),
        button(ctx, REMOVE, &rule.network, "query-rule-remove"),
    ]
}

fn form_page(ctx: &RequestContext, title: &str, form: Form) -> Page {
    Page::new("usage", ctx.t(title)).breadcrumb(USAGE, ctx.t("menu-usage")).form(form.back(ctx, USAGE))
}

pub fn add_page(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(form_page(ctx, "query-rule-add", Form::review(ctx, ADD, RuleForm::fields(ctx))))
}

pub async fn add(ctx: RequestContext) -> PageResult {
    let form = add_page(&ctx)?;
    let RuleForm { network, block, rate, quota, services, until, reason } =
        RuleForm::parse(&ctx).or_show(&form)?;
    let request = AddQueryRule { network, block, rate, quota, services, until: until.map(DateTime), reason };
    let dialog = Dialog::for_action(ctx.t("query-rule-add"), USAGE);
    preview::propose(&ctx, request, dialog, Some(form)).await
}

pub fn remove_page(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(form_page(ctx, "query-rule-remove", Form::review(ctx, REMOVE, RemovalForm::fields(ctx))))
}

pub async fn remove(ctx: RequestContext) -> PageResult {
    let form = remove_page(&ctx)?;
    let RemovalForm { network } = RemovalForm::parse(&ctx).or_show(&form)?;
    let dialog = Dialog::new(ctx.t("query-rule-remove"), ctx.t("query-rule-remove"), USAGE);
    preview::propose(&ctx, RemoveQueryRule { network, reason: None }, dialog, Some(form)).await
}
