//! The promotions of all TLDs. Staff select some, and end them with one approval.

use super::prices;
use crate::{
    components::{
        Button, Cell, Column, Field, Form, Inline, Line, List, ListAction, Page, Severity, Shape, Table,
    },
    forms::{Reason, form},
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, domain::unicode},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::{domain::service_name, tld::ReplacePolicy};
use registry::{
    DomainName, Timestamp,
    billing::{Promotion, PromotionStatus},
    tld,
};

const PATH: &str = "/promotions";
const END_PATH: &str = "/promotions/end";
const FILTERS: [&str; 3] = ["q", "zone", "status"];

form! {
    struct EndForm {
        reason: Reason => hint("reason-audit-hint"),
    }
}

pub fn is_enabled(ctx: &RequestContext) -> bool {
    tld::all(&ctx.view).is_ok_and(|all| all.iter().any(|(_, tld)| !tld.policy.promotion.is_empty()))
}

/// What is discounted, for whom and how often.
fn terms(ctx: &RequestContext, promotion: &Promotion) -> String {
    let years = [("years", i64::from(promotion.years).into())];
    let mut parts: Vec<String> =
        promotion.on.iter().map(|on| ctx.t_args(&format!("service-{}", service_name(*on)), &years)).collect();
    parts.push(format!("{}: {}", ctx.t("price-class"), promotion.classes.join(", ")));
    parts.extend(promotion.whom.iter().filter_map(|whom| prices::scope_text(ctx, whom)));
    for (id, limit) in [("promotion-uses", promotion.limit), ("promotion-uses-each", promotion.limit_each)] {
        parts.extend(limit.map(|n| ctx.t_args(id, &[("n", u64::from(n).into())])));
    }
    parts.join(" · ")
}

/// Everything about a promotion but its name.
pub fn describe(ctx: &RequestContext, promotion: &Promotion) -> String {
    let discount = prices::format_discount(ctx, &promotion.discount);
    format!("{discount} · {} · {}", ctx.texts.period(promotion.from, promotion.until), terms(ctx, promotion))
}

/// The promotions that match the request's filters, the latest first.
fn matches(ctx: &RequestContext, query: &ListQuery) -> Result<Vec<(DomainName, Promotion)>, PageError> {
    let allows = |filter: &str, value: &str| ["", value].contains(&query.get(filter));
    let mut all = Vec::new();
    for (name, tld) in tld::all(&ctx.view)? {
        let is_match = |it: &Promotion| {
            allows("zone", name.as_str())
                && allows("status", it.status(ctx.state_time()).as_str())
                && it.name.to_lowercase().contains(&query.get("q").to_lowercase())
        };
        all.extend(tld.policy.promotion.into_iter().filter(is_match).map(|it| (name.clone(), it)));
    }
    all.sort_by_key(|(_, promotion)| std::cmp::Reverse(promotion.from));
    Ok(all)
}

fn key((tld, promotion): &(DomainName, Promotion)) -> String {
    format!("{tld}/{}", promotion.name)
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let query = ListQuery::new(PATH, &FILTERS, &ctx.query);
    let found = query.slice(matches(ctx, &query)?);
    let label = |status: PromotionStatus| ctx.t(&format!("promotion-{}", status.as_str()));

    let mut columns = vec![Column::key(ctx.t("promotion"))];
    columns.extend(["zone", "status", "token-discount", "price-when"].map(|id| Column::new(ctx.t(id))));
    let row = |(tld, promotion): &(DomainName, Promotion)| {
        let status = match promotion.status(ctx.state_time()) {
            PromotionStatus::Active => Inline::ok(label(PromotionStatus::Active)),
            other => Inline::Status(Severity::Idle, Shape::Ring, label(other)),
        };
        vec![
            Cell::from(promotion.name.to_string()).sub(terms(ctx, promotion)),
            Inline::link(pages::tld::path(tld), format!(".{}", unicode(tld))).into(),
            status.into(),
            prices::format_discount(ctx, &promotion.discount).into(),
            ctx.texts.period(promotion.from, promotion.until).into(),
        ]
    };
    let table = Table::new(ctx.t("menu-promotions"), columns).with_rows(found.items.iter().map(row));

    let mut list = List::new(&query, &found, table, ctx.t("list-none"));
    list.search("q", ctx.t("promotion-name"));
    let zones = tld::all(&ctx.view)?;
    list.chip(
        "zone",
        ctx.t("zone"),
        zones.iter().map(|(it, _)| (it.to_string(), format!(".{}", unicode(it)))).collect(),
    );
    list.chip(
        "status",
        ctx.t("status"),
        PromotionStatus::ALL.map(|it| (it.as_str().to_owned(), label(it))).into(),
    );

    let mut page = Page::new("promotions", ctx.t("menu-promotions"));
    if can_open(ctx, END_PATH) {
        let end = ListAction { url: END_PATH, text: ctx.t("promotion-end"), ..ListAction::default() };
        list.select("pick", found.items.iter().map(key), "get", vec![end]);
        for (name, _) in &zones {
            let text = ctx.t_args("new-promotion-title", &[("zone", unicode(name).into())]);
            page = page.more(Button::new(format!("{}/promotion", pages::tld::path(name)), text).icon("plus"));
        }
    }
    Ok(page.block(list))
}

/// The selected promotions that have not ended.
fn selected(ctx: &RequestContext) -> Result<Vec<(DomainName, Promotion)>, PageError> {
    let mut all = matches(ctx, &ListQuery::new(PATH, &FILTERS, &ctx.query))?;
    let picks: Vec<&str> = ctx.query.all("pick").chain(ctx.form.all("pick")).collect();
    all.retain(|it| ctx.query.has("all") || picks.contains(&key(it).as_str()));
    all.retain(|(_, promotion)| promotion.status(ctx.state_time()) != PromotionStatus::Ended);
    Ok(all)
}

pub fn end_form(ctx: &RequestContext) -> Result<Page, PageError> {
    let all = selected(ctx)?;
    let page = Page::new("promotions", ctx.t("promotion-end")).breadcrumb(PATH, ctx.t("menu-promotions"));
    // An approval holds the policy of one TLD.
    if all.is_empty() || all.iter().any(|(tld, _)| *tld != all[0].0) {
        return Ok(page.subtitle(ctx.t("promotion-end-select")).button(Button::new(PATH, ctx.t("back"))));
    }

    let mut fields = EndForm::fields(ctx);
    fields.extend(all.iter().map(|it| Field::hidden("pick", key(it))));
    let names = Vec::from_iter(all.iter().map(|(_, promotion)| &*promotion.name)).join(", ");
    let text = Line::from(ctx.t_args("promotion-end-text", &[("names", names.into())]));
    Ok(page.subtitle(text).form(Form::review(ctx, END_PATH, fields).back(ctx, PATH)))
}

pub async fn end(ctx: RequestContext) -> PageResult {
    let all = selected(&ctx)?;
    let form = end_form(&ctx)?;
    let Some((name, _)) = all.first().filter(|(first, _)| all.iter().all(|(tld, _)| tld == first)) else {
        return Ok(PageResponse::InvalidForm(Box::new(form)));
    };

    // Policy files have whole seconds.
    let now = Timestamp(ctx.state_time().0.div_euclid(1000) * 1000);
    let mut policy = tld::by_name(&ctx.view, name)?.ok_or(PageError::NotFound)?.policy;
    policy.promotion.retain_mut(|promotion| {
        if all.iter().any(|(_, ended)| ended.name == promotion.name) {
            promotion.until = now;
        }
        promotion.from < promotion.until
    });

    let request = ReplacePolicy { tld: name.to_string(), policy, reason: EndForm::parse(&ctx)?.reason };
    let dialog = Dialog::new(ctx.t("promotion-end"), ctx.t("promotion-end"), PATH);
    preview::propose(&ctx, request, dialog, Some(form)).await
}
