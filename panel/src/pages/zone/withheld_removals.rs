//! The removals that a zone's guard withholds: who made them, and staff's decision.

use crate::{
    components::{Card, Cell, Column, Form, Inline, Line, Page, Table},
    forms::{Optional, Options, Reason, Text, form},
    i18n::format_count,
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, domain, tld},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::zone::{DecideZone, PublicationDecision, ReleaseRemovals};
use registry::{
    DomainName, registrar, view,
    zone::{self, PublishedZone, RemovalSource},
};

pub const ROUTE: &str = "/zones/{zone}/withheld";
const NAMES_LISTED_MAX: usize = 50;

form! {
    struct DecisionForm(ctx, approves: bool, sources: Options) {
        approve: Text => hidden(approves),
        source: Optional = "withheld-source" => only_if(sources.len() > 2).select(sources),
        reason: Reason => hint("reason-audit-hint").value(""),
    }
}

/// The ids of a decision's texts begin with this.
fn text_prefix(approves: bool) -> &'static str {
    if approves { "withheld-approve" } else { "withheld-discard" }
}

fn title(ctx: &RequestContext, name: &DomainName) -> String {
    ctx.t_args("withheld-title", &[("zone", domain::unicode(name).into())])
}

fn source_label(ctx: &RequestContext, source: RemovalSource) -> Result<String, PageError> {
    Ok(match source {
        RemovalSource::Staff => ctx.t("withheld-staff"),
        RemovalSource::System => ctx.t("withheld-system"),
        RemovalSource::Registrar(id) => pages::registrar::name_of(ctx, &registrar::handle_of(&ctx.view, id)?),
    })
}

/// Each source with the number of its removals.
fn sources(ctx: &RequestContext, zone: &PublishedZone) -> Result<Vec<(String, u64)>, PageError> {
    zone.withheld().map(|(source, count)| Ok((source_label(ctx, source)?, count))).collect()
}

/// All sources together, and then each by itself.
fn source_options(ctx: &RequestContext, zone: &PublishedZone) -> Result<Options, PageError> {
    let mut options = vec![(String::new(), ctx.t("withheld-all-sources"))];
    for (source, _) in zone.withheld() {
        let value = match source {
            RemovalSource::Staff => "staff".to_owned(),
            RemovalSource::System => "system".to_owned(),
            RemovalSource::Registrar(id) => format!("registrar:{}", registrar::handle_of(&ctx.view, id)?),
        };
        options.push((value, source_label(ctx, source)?));
    }
    Ok(options)
}

/// One page of the names. Their states say which can still be restored.
fn names_card(ctx: &RequestContext, origin: &DomainName, zone: &PublishedZone) -> Result<Card, PageError> {
    let after = DomainName::parse(ctx.query.get("after")).ok();
    let names = zone::withheld_after(&ctx.view, zone, after.as_ref(), NAMES_LISTED_MAX + 1)?;
    let columns =
        vec![Column::key(ctx.t("name")), Column::new(ctx.t("status")), Column::new(ctx.t("withheld-source"))];
    let mut table = Table::new(ctx.t("names"), columns);
    for (name, source) in names.iter().take(NAMES_LISTED_MAX) {
        table.push(vec![
            Cell::from(domain::link_if_visible(ctx, name.as_str())),
            Cell::from(domain::status_in_list(ctx, name)),
            Cell::from(source_label(ctx, *source)?),
        ]);
    }

    let card = Card::new("names", ctx.t("names")).section(table);
    if names.len() <= NAMES_LISTED_MAX {
        return Ok(card);
    }
    let next = format!("{}/withheld?after={}", tld::path(origin), names[NAMES_LISTED_MAX - 1].0);
    Ok(card.footer(Inline::link(next, ctx.t("list-next"))))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (name, _) = tld::find(&ctx)?;
    let page = Page::new("dns", title(&ctx, &name)).breadcrumb("/dns", ctx.t("menu-dns"));
    let Some(zone) = view::zone_state(&ctx.view, &name)?.filter(PublishedZone::is_withholding) else {
        return Ok(page.block(Card::untitled().section(Line::from(ctx.t("withheld-none")))).into());
    };

    let columns = vec![Column::key(ctx.t("withheld-source")), Column::number(ctx.t("names"))];
    let rows = sources(&ctx, &zone)?.into_iter();
    let rows = rows.map(|(source, count)| vec![Cell::from(source), Cell::from(format_count(count))]);
    let table = Table::new(title(&ctx, &name), columns).with_rows(rows);
    let mut page = page.subtitle(ctx.t("withheld-text")).block(Card::untitled().section(table));
    page = page.block(names_card(&ctx, &name, &zone)?);

    for (approves, card, id) in [(true, "approve", "approve-form"), (false, "discard", "discard-form")] {
        let prefix = text_prefix(approves);
        let action = format!("{}/withheld", tld::path(&name));
        let sources = if approves { source_options(&ctx, &zone)? } else { Options::new() };
        let fields = DecisionForm::fields(&ctx, approves, sources);
        let fields = fields.into_iter().map(|field| field.in_form(id)).collect();
        let form = Form { id, ..Form::review(&ctx, action, fields) };
        page =
            page.block(Card::new(card, ctx.t(prefix)).hint(ctx.t(&format!("{prefix}-text"))).section(form));
    }
    Ok(page.into())
}

pub async fn decide(ctx: RequestContext) -> PageResult {
    let (name, _) = tld::find(&ctx)?;
    let DecisionForm { approve, source, reason } = DecisionForm::parse(&ctx)?;
    let approves = approve == "true";
    let prefix = text_prefix(approves);
    let dialog = Dialog::new(title(&ctx, &name), ctx.t(prefix), format!("{}/withheld", tld::path(&name)))
        .explain(ctx.t(&format!("{prefix}-text")))
        .destructive(approves);
    if approves && let Some(source) = source {
        return preview::propose(
            &ctx,
            ReleaseRemovals { zone: name.to_string(), source, reason },
            dialog,
            None,
        )
        .await;
    }
    let decision = if approves { PublicationDecision::Approve } else { PublicationDecision::Discard };
    preview::propose(&ctx, DecideZone { zone: name.to_string(), decision, reason }, dialog, None).await
}

/// One task for each zone that a check holds. It names the sources of withheld removals.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !can_open(ctx, ROUTE) || !can_open(ctx, "/dns") {
        return Ok(());
    }
    for (name, zone) in zone::all(&ctx.view)? {
        let Some(zone) = zone else { continue };
        if zone.held.is_some() {
            let kind = TaskKind { key: "zone-stopped", icon: "zone", tab: "dns", list: "/dns" };
            inbox.add_one(
                kind,
                Due::Now,
                Task::new(domain::unicode(&name), "/dns", ctx.t("banner-zone-text")),
            );
        } else if zone.is_withholding() {
            let sources = sources(ctx, &zone)?.into_iter();
            let details: Vec<_> =
                sources.map(|(source, count)| format!("{source}: {}", format_count(count))).collect();
            let kind = TaskKind { key: "withheld", icon: "zone", tab: "dns", list: "/dns" };
            let href = format!("{}/withheld", tld::path(&name));
            inbox.add_one(kind, Due::Now, Task::new(domain::unicode(&name), href, details.join(" · ")));
        }
    }
    Ok(())
}
