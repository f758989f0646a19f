//! TLDs and their policies. `policy_drafts` has the forms that change them.

use super::{
    domains::{self, history_table},
    prices,
    registrars::delete_card,
};
use crate::{
    components::{
        Block, Button, Card, Cell, Column, Inline, Line, Page, Section, Severity, Shape, Stat, Table,
        TodoItem,
    },
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::DeleteTld;
use registry::{
    DomainName,
    audit::history::{ObjectKind, history},
    auth::Permission,
    tld,
    tld::{KEYS, Policy, Tld},
    view::{self, DomainFilter},
};

pub fn path(zone: &DomainName) -> String {
    format!("/zones/{zone}")
}

pub fn find(ctx: &RequestContext) -> Result<(DomainName, Tld), PageError> {
    let name = DomainName::parse(ctx.path.get("zone")).map_err(|_| PageError::NotFound)?;
    let tld = tld::by_name(&ctx.view, &name)?.ok_or(PageError::NotFound)?;
    Ok((name, tld))
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let columns = vec![
        Column::key(ctx.t("zone")),
        Column::number(ctx.t("names")),
        Column::new(ctx.t("at-expiry")).secondary(),
        Column::new(ctx.t("since-when")).secondary(),
    ];
    let row = |(name, tld): &(DomainName, Tld)| {
        let filter = DomainFilter { tld: Some(name.to_string()), ..tenant_filter(&ctx)? };
        let renews = matches!(tld.policy.at_expiry, tld::AtExpiry::Renew);
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(name), format!(".{name}"))),
            domains::count_label(&ctx, &filter)?.into(),
            ctx.t(if renews { "expiry-renews" } else { "expiry-holds" }).into(),
            ctx.texts.date(tld.created).into(),
        ])
    };
    let rows = tld::all(&ctx.view)?.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let title = ctx.t("menu-zones");
    let card = Card::untitled().section(Table::new(title.clone(), columns).with_rows(rows));
    Ok(Page::new("zones", title).block(card).into())
}

/// A registrar counts its own domains.
fn tenant_filter(ctx: &RequestContext) -> Result<DomainFilter, PageError> {
    let registrar = ctx.registrar().map(|id| registry::registrar::handle_of(&ctx.view, id)).transpose()?;
    Ok(DomainFilter { registrar, ..DomainFilter::default() })
}

/// Keys of a policy that only staff may read. They name registrars and their deals, or show how to avoid a check.
const CONFIDENTIAL_KEYS: [&str; 4] = ["price", "promotion", "registrars", "risk"];

pub async fn show(ctx: RequestContext) -> PageResult {
    let (name, tld) = find(&ctx)?;
    let mut page = Page::new("zones", format!(".{name}")).breadcrumb("/zones", ctx.t("menu-zones"));
    if crate::routes::can_open(&ctx, "/zones/{zone}/rules") {
        let button = |word: &str, id: &str| Button::new(format!("{}/{word}", path(&name)), ctx.t(id));
        page = page
            .button(button("prices", "change-prices").icon("tag"))
            .button(button("promotion", "draft-add-promotion").icon("percent"))
            .button(button("phase", "draft-add-phase").icon("clock"))
            .button(button("rules", "change-rules").icon("gear"));
    }
    let filter = DomainFilter { tld: Some(name.to_string()), ..tenant_filter(&ctx)? };
    page = page.block(Block::Stats(vec![
        Stat::new(ctx.t("names"), domains::count_label(&ctx, &filter)?, ctx.t("names-text")),
        Stat::new(ctx.t("since-when"), ctx.texts.date(tld.created), ctx.t("zone-since-text")),
    ]));
    let columns = vec![
        Column::key(ctx.t("rule")),
        Column::new(ctx.t("value")),
        Column::new(ctx.t("meaning")).secondary(),
    ];
    let remark = |key: &str| KEYS.iter().find(|known| known.name == key).map_or("", |known| known.remark);
    let row = |(key, value): (&'static str, String)| {
        let remark = remark(key).trim();
        vec![
            Cell::from(Inline::Code(key.to_owned())).sub(remark),
            Inline::Strong(value).into(),
            Inline::Muted(remark.into()).into(),
        ]
    };
    let visible =
        tld.policy.pairs().into_iter().filter(|(key, _)| ctx.is_staff() || !CONFIDENTIAL_KEYS.contains(key));
    let all = Table::new(ctx.t("all-rules"), columns).with_rows(visible.map(row));
    let all = Card::new("rules", ctx.t("all-rules")).section(all);
    let prices = prices::price_card(&ctx, &name, &tld.policy)?.map(|card| card.title(ctx.t("menu-prices")));
    let mut right = vec![
        Card::new("short", ctx.t("rules-in-short"))
            .section(Section::Definitions(policy_summary(&ctx, &tld.policy)))
            .into(),
    ];
    right.extend(phases_card(&ctx, &tld.policy).map(Block::Card));
    if ctx.is_staff() {
        right.push(
            Card::new("published", ctx.t("zone-dns"))
                .section(publication_status(&ctx, &name, &tld.policy)?)
                .into(),
        );
        let history_page = history(&ctx.view, ObjectKind::Tld, name.as_str(), None, 8)?;
        right.push(
            Card::new("history", ctx.t("history")).section(history_table(&ctx, &history_page.entries)).into(),
        );
    }
    if ctx.is_staff() && ctx.has_permission(Permission::RulesDraft) {
        right.push(delete_card(&ctx, &path(&name), ctx.t("tld-delete"), ctx.t("tld-delete-text")).into());
    }
    Ok(page
        .block(Block::Columns("aside", prices.into_iter().chain([all]).map(Block::Card).collect(), right))
        .into())
}

pub async fn delete(ctx: RequestContext) -> PageResult {
    let (name, _) = find(&ctx)?;
    let title = ctx.t_args("tld-delete-title", &[("name", name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("tld-delete"), "/zones").back(path(&name)).destructive(true);
    let request = DeleteTld { name: name.to_string(), reason: ctx.form.get("reason").into() };
    preview::propose(&ctx, request, dialog, None).await
}

/// Launch phases that are not over, the next one first.
fn phases_card(ctx: &RequestContext, policy: &Policy) -> Option<Card> {
    let phase = |phase: &registry::billing::LaunchPhase| {
        let id = format!("phase-{}", phase.phase);
        let name = ctx.texts.find(&id, &[]).unwrap_or_else(|| phase.phase.to_string());
        (phase.from, phase.until, name)
    };
    let all = policy.phases.iter().map(phase);
    let mut all: Vec<_> = all.filter(|(_, until, _)| *until > ctx.state_time()).collect();
    all.sort();
    let item = |(from, until, name): (registry::Timestamp, registry::Timestamp, String)| {
        let runs = from <= ctx.state_time();
        let (severity, shape) =
            if runs { (Severity::Ok, Shape::Half) } else { (Severity::Neutral, Shape::Ring) };
        let args = [("from", ctx.texts.date(from).into()), ("until", ctx.texts.date(until).into())];
        TodoItem {
            severity,
            shape,
            title: name.into(),
            text: ctx.t_args("from-until", &args),
            when: Line::default(),
        }
    };
    let items: Vec<TodoItem> = all.into_iter().map(item).collect();
    (!items.is_empty()).then(|| Card::new("phases", ctx.t("phases-title")).section(Section::Todo(items)))
}

/// Whether the newest names are in the DNS.
pub fn publication_status(
    ctx: &RequestContext,
    name: &DomainName,
    policy: &Policy,
) -> Result<Line, PageError> {
    Ok(match view::zone_state(&ctx.view, name)? {
        Some(zone) if zone.is_stopped() => Inline::warning(ctx.t("zone-stopped")).into(),
        Some(registry::zone::PublishedZone { serial: Some(serial), at, .. }) => {
            let args = [("serial", serial.to_string().into()), ("date", ctx.texts.date_time(at).into())];
            Line::from(Inline::ok(ctx.t("zone-published")))
                .and(Inline::Muted(ctx.t_args("zone-serial", &args)))
        }
        _ if policy.dns.servers.is_empty() => Inline::Muted(ctx.t("zone-no-servers")).into(),
        _ => Inline::Muted(ctx.t("zone-begins")).into(),
    })
}

/// The rules that registrars ask about most often.
fn policy_summary(ctx: &RequestContext, policy: &Policy) -> Vec<(String, String)> {
    let (min, max) = policy.create_years;
    let days = |days: u16| i64::from(days).into();
    let renews = matches!(policy.at_expiry, tld::AtExpiry::Renew);
    let expiry = match renews {
        true => ctx.t_args("brief-expiry-renew", &[("days", days(policy.auto_renew_grace_days))]),
        false => ctx.t_args("brief-expiry-hold", &[("days", days(policy.expired_hold_days))]),
    };
    let create = [
        ("least", i64::from(min).into()),
        ("most", i64::from(max).into()),
        ("days", days(policy.add_grace_days)),
    ];
    let delete = [("days", days(policy.redemption_days)), ("wait", days(policy.pending_delete_days))];
    [
        ("brief-register", ctx.t_args("brief-register-text", &create)),
        ("brief-expiry", expiry),
        (
            "brief-transfer",
            ctx.t_args("brief-transfer-text", &[("days", days(policy.transfer_pending_days))]),
        ),
        ("brief-delete", ctx.t_args("brief-delete-text", &delete)),
    ]
    .map(|(title, text)| (ctx.t(title), text))
    .into()
}
