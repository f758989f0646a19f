//! TLDs and their policies. `policy_drafts` has the forms that change them.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

mod admission;
mod create;
mod dns_card;
pub mod life_card;
pub mod pause;
pub mod policy_drafts;
pub mod policy_keys;
mod premium_names;
mod price_outlook;
pub mod price_rows;
pub mod reserved_names;
mod setup;
mod state;

pub use admission::{close, open};
pub use create::{EXAMPLE_KEY, create, page as create_page};
pub use setup::{draft_checklist, first_steps};
pub use state::timeline;

use super::domain;
use crate::{
    components::{
        Banner, Block, Button, Card, Cell, Column, Inline, Line, Page, Section, Severity, Stat, Table,
    },
    forms::{self, Reason},
    history::History,
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::tld::DeleteTld;
use registry::{
    DomainName, ObjectKind,
    tld::{self, Policy, Tld, TransferCost},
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
        Column::new(ctx.t("status")),
        Column::number(ctx.t("names")),
        Column::new(ctx.t("at-expiry")).secondary(),
        Column::new(ctx.t("since-when")).secondary(),
    ];
    let row = |(name, tld): &(DomainName, Tld)| {
        let filter = DomainFilter { tld: Some(name.to_string()), ..tenant_filter(&ctx)? };
        let renews = matches!(tld.policy.at_expiry, tld::AtExpiry::Renew);
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(name), format!(".{}", domain::unicode(name)))),
            state::badge(&ctx, &tld.state(&ctx.view, ctx.state_time())?).into(),
            domain::count_label(&ctx, &filter)?.into(),
            ctx.t(if renews { "expiry-renews" } else { "expiry-holds" }).into(),
            ctx.texts.date(tld.created).into(),
        ])
    };
    let rows = tld::all(&ctx.view)?.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let title = ctx.t("menu-zones");
    let card = Card::untitled().section(Table::new(title.clone(), columns).with_rows(rows));
    let create = || Button::new("/new-tld", ctx.t("tld-create")).icon("plus").primary();
    let button = crate::routes::can_open(&ctx, "/new-tld").then(create);
    Ok(Page::new("zones", title).button(button).block(card).into())
}

/// A registrar counts its own domains.
fn tenant_filter(ctx: &RequestContext) -> Result<DomainFilter, PageError> {
    let registrar = ctx.registrar().map(|id| registry::registrar::handle_of(&ctx.view, id)).transpose()?;
    Ok(DomainFilter { registrar, ..DomainFilter::default() })
}

fn header(ctx: &RequestContext, name: &DomainName, tld: &Tld) -> Result<Page, PageError> {
    let created = ctx.t_args("tld-created", &[("date", ctx.texts.date(tld.created).into())]);
    let mut page = Page::new("zones", format!(".{}", domain::unicode(name)))
        .breadcrumb("/zones", ctx.t("menu-zones"))
        .subtitle(created);
    if crate::routes::can_open(ctx, "/zones/{zone}/rules") {
        let button = |word: &str, id: &str| Button::new(format!("{}/{word}", path(name)), ctx.t(id));
        page = page
            .button(button("rules", "change-rules").icon("edit").primary())
            .more(button("prices", "change-prices").icon("tag"))
            .more(button("promotion", "draft-add-promotion").icon("percent"))
            .more(button("launch", "draft-add-launch").icon("flag"))
            .more(button("phase", "draft-add-phase").icon("clock"));
    }
    if view::zone_state(&ctx.view, name)?.is_some_and(|zone| zone.is_stopped()) {
        let details = crate::routes::can_open(ctx, "/dns").then(|| Button::new("/dns", ctx.t("details")));
        page = page.banner(
            Banner::new(Severity::Warn, ctx.t("banner-zone"), ctx.t("banner-zone-text")).button(details),
        );
    }
    let state = tld.state(&ctx.view, ctx.state_time())?;
    Ok(page
        .status(state::badge(ctx, &state))
        .banner(pause::banner(ctx, tld))
        .banner(state::banner(ctx, &state)))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (name, tld) = find(&ctx)?;
    let mut object = ObjectPage::new(&ctx, header(&ctx, &name, &tld)?, path(&name));
    object.waiting_requests(ObjectKind::Tld, name.as_str())?;
    let delete = DeleteTld { name: name.to_string(), reason: String::new() };
    if ctx.is_staff() && preview::would_succeed(&ctx, delete).await {
        object.delete_form(ctx.t("tld-delete"), ctx.t("tld-delete-text"));
    }

    admission::add_form(&ctx, &mut object, &name, &tld.policy);
    pause::add_form(&ctx, &mut object, &name);

    let mut main = Vec::from_iter(setup::checklist(&ctx, &name, &tld.policy)?.map(Block::Card));
    main.extend(price_outlook::cards(&ctx, &tld.policy)?.into_iter().map(Block::Card));
    main.push(life_card::card(&ctx, &tld.policy).into());
    main.push(dns_card::card(&ctx, &name, &tld.policy)?.into());
    let summary = Card::new("short", ctx.t("rules-in-short"))
        .header_end(Inline::link(object.tab_url("policy"), ctx.t("search-show-all")))
        .section(Section::Definitions(policy_summary(&ctx, &tld.policy)));
    let aside = timeline(&ctx, &tld.policy).into_iter().chain([summary.plain()]).map(Block::Card).collect();
    let overview = vec![Block::Stats(stats(&ctx, &name, &tld.policy)?), Block::Columns("aside", main, aside)];
    object.tab("overview", ctx.t("object-overview"), overview);

    let mut left: Vec<Block> =
        policy_keys::cards(&ctx, &name, &tld.policy).into_iter().map(Block::Card).collect();
    let right = left.split_off(left.len().div_ceil(2));
    object.tab("policy", ctx.t("tld-policy"), vec![Block::Columns("even", left, right)]);
    if ctx.is_staff() {
        History::load(&ctx, ObjectKind::Tld, name.as_str())?.add_tab(&ctx, &mut object);
    }
    Ok(object.finish().into())
}

fn stats(ctx: &RequestContext, name: &DomainName, policy: &Policy) -> Result<Vec<Stat>, PageError> {
    let filter = DomainFilter { tld: Some(name.to_string()), ..tenant_filter(ctx)? };
    let count = Stat::new(ctx.t("names"), domain::count_label(ctx, &filter)?, ctx.t("names-text"));
    let may_list = crate::routes::can_open(ctx, "/domains");
    let mut stats = vec![if may_list { count.link(format!("/domains?q=tld:{name}")) } else { count }];
    if let Some(zone) =
        view::zone_state(&ctx.view, name)?.filter(|zone| ctx.is_staff() && zone.serial.is_some())
    {
        let count = crate::i18n::format_count(zone.delegations);
        stats.push(Stat::new(ctx.t("tld-delegations"), count, ctx.t("tld-delegations-text")));
    }
    if let Some(at) = price_outlook::change_dates(ctx, policy)?.first() {
        let when = ctx.texts.relative_time(ctx.state_time(), *at);
        stats.push(Stat::new(ctx.t("tld-next-price-change"), ctx.texts.date(*at), when));
    }
    Ok(stats)
}

/// Every rule of the policy, in words.
pub async fn show_rules(mut ctx: RequestContext) -> PageResult {
    ctx.query.0.push(("tab".into(), "policy".into()));
    show(ctx).await
}

pub async fn delete(ctx: RequestContext) -> PageResult {
    let (name, _) = find(&ctx)?;
    let title = ctx.t_args("tld-delete-title", &[("name", name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("tld-delete"), "/zones").back(path(&name)).destructive(true);
    let request =
        DeleteTld { name: name.to_string(), reason: forms::read::<Reason>(&ctx, "reason", "reason", None)? };
    preview::propose(&ctx, request, dialog, None).await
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
    let with_refund = |text: String, grace_days: u16| match grace_days {
        0 => text,
        n => format!("{text} {}", ctx.t_args("brief-refund", &[("days", days(n))])),
    };
    let expiry = match policy.at_expiry {
        tld::AtExpiry::Renew => with_refund(ctx.t("brief-expiry-renew"), policy.auto_renew_grace_days),
        tld::AtExpiry::Hold => ctx.t("brief-expiry-hold"),
    };
    let years = [("least", i64::from(min).into()), ("most", i64::from(max).into())];
    let create = ctx.t_args(if min == max { "brief-register-fixed" } else { "brief-register-text" }, &years);
    let mut create = with_refund(create, policy.add_grace_days);
    if policy.add_grace_days > 0 {
        create = format!("{create} {}", ctx.t("add-grace-limit"));
    }

    let approves = policy.transfer_unanswered == tld::UnansweredTransfer::Approve;
    let transfer = match policy.transfer_pending_days {
        0 => ctx.t("tld-transfer-immediate"),
        n => {
            let unanswered = ctx.t(if approves { "tld-transfer-approved" } else { "tld-transfer-rejected" });
            format!("{} {unanswered}", ctx.t_args("brief-transfer-text", &[("days", days(n))]))
        }
    };
    let adds = match policy.transfer_cost(policy.transfer_years) {
        TransferCost::Free => ctx.t("tld-transfer-free"),
        TransferCost::FlatFee => ctx.t("tld-transfer-flat"),
        TransferCost::AddedYears => {
            ctx.t_args("tld-transfer-adds", &[("n", i64::from(policy.transfer_years).into())])
        }
    };

    let contacts = match policy.data {
        tld::DataModel::Minimum => "tld-contacts-minimum",
        tld::DataModel::Maximum => "tld-contacts-maximum",
        tld::DataModel::Registrar => "tld-contacts-registrar",
    };

    [
        ("brief-register", create),
        ("menu-contacts", ctx.t(contacts)),
        ("brief-expiry", expiry),
        ("brief-transfer", format!("{transfer} {adds}")),
    ]
    .map(|(title, text)| (ctx.t(title), text))
    .into()
}
