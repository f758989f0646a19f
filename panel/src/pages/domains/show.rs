//! The page of one domain: life cycle, details, public view, next events and history.

use super::{super::verification_cases, actions, charges_card, lifecycle_timeline, path, status, unicode};
use crate::{
    components::{Block, Card, Cell, Column, Inline, Line, Page, Property, Section, Severity, Shape, Table},
    field_changes,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    server::percent_encode,
};
use registry::{
    Actor, DomainName, Timestamp,
    audit::history::{self, ChangeKind, HistoryEntry, ObjectKind},
    domain::{
        Domain, DomainStage,
        info::{self, DomainInfo, HostsFilter, Visibility},
    },
    tld::{self, NameLocation, Tld},
    view::{self, DasStatus},
};
use std::sync::Arc;

/// How many entries of the history the domain's page has, and how many its history page.
const LATEST: usize = 8;
const ENTRIES: usize = 50;

/// How the journal names the owner of a node's socket.
const NODE_OWNER: &str = "operator (owner of node ";

/// A domain that the user may see.
pub(super) struct VisibleDomain {
    pub name: DomainName,
    pub domain: Domain,
    pub tld: Arc<Tld>,
}

/// # Errors
/// The domain doesn't exist, or belongs to another registrar. The error is the same.
pub(super) fn find(ctx: &RequestContext) -> Result<VisibleDomain, PageError> {
    let name = view::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)?;
    let (name, domain, _) = info::find(&ctx.view, &Actor::System, name.as_str())?;
    if !ctx.tenant()?.covers(domain.sponsor) {
        return Err(PageError::NotFound);
    }
    let NameLocation::Registrable { tld, .. } = tld::locate(&ctx.view, &name)? else {
        return Err(PageError::NotFound);
    };
    Ok(VisibleDomain { name, domain, tld })
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let VisibleDomain { name, domain, tld } = find(&ctx)?;
    let info = info::info(
        &ctx.view,
        &ctx.panel.cache,
        name.clone(),
        domain.clone(),
        Visibility::Full,
        HostsFilter::All,
    )?;
    let unicode_name = unicode(&name);
    let (label, tld_name) = unicode_name.split_once('.').unwrap_or((&unicode_name, ""));
    let Some(public) = view::domain(&ctx.view, &ctx.panel.cache, &name)? else {
        return Err(PageError::NotFound);
    };

    let mut page = Page::new("domains", unicode_name.clone())
        .heading(Inline::Domain(label.into(), tld_name.into()))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .subtitle(status(&ctx, &public.statuses))
        .subtitle(Line::from("ROID").and(Inline::Code(info.roid.clone())));
    page.buttons = actions::buttons(&ctx, &name, &domain).await;

    let lifecycle_card = Card::new("life", ctx.t("life-cycle"))
        .hint(ctx.t_args("life-hint", &[("zone", tld_name.into())]))
        .section(Section::Lifecycle(lifecycle_timeline::stages(&ctx, &domain, &tld.policy)));
    let case = registry::verification::case_affecting(&ctx.view, &name, &domain, &tld.policy)?;
    let next = Card::new("next", ctx.t("next-title")).section(Section::Todo(
        lifecycle_timeline::upcoming_events(&ctx, &domain, &tld.policy, case.as_ref()),
    ));

    let (entries, more) = visible_history(&ctx, &name, &domain, None, ENTRIES)?;
    let latest = &entries[..entries.len().min(LATEST)];
    let mut history_card = Card::new("history", ctx.t("history")).hint(ctx.t("history-hint"));
    if more.is_some() || entries.len() > LATEST {
        history_card = history_card
            .header_end(Inline::link(format!("{}/history", path(name.as_str())), ctx.t("all-entries")));
    }

    let mut left =
        vec![details_card(&ctx, &info).into(), history_card.section(history_table(&ctx, latest)).into()];
    let mut right =
        vec![public_services_card(&ctx, &name, &domain, &tld, &public.statuses)?.into(), next.into()];
    right.extend(super::idn_card::card(&ctx, &name, &tld)?.map(Block::Card));
    right.extend(crate::pages::delegations::domain_card(&ctx, &name, &domain)?);
    right.insert(0, crate::pages::cases::domain_card::card(&ctx, &name, &domain, &tld.policy).await?.into());
    left.extend(verification_cases::domain_card(&ctx, &name, &domain, &tld.policy)?.map(Block::Card));
    right.extend(charges_card::card(&ctx, &name, &domain, &entries)?.map(Block::Card));
    Ok(page.block(lifecycle_card).block(Block::Columns("aside", left, right)).into())
}

fn details_card(ctx: &RequestContext, info: &DomainInfo) -> Card {
    let domain = &info.domain;
    let texts = ctx.texts;
    let hosts = info.hosts.iter().map(ToString::to_string);
    let hosts: Vec<String> =
        hosts.chain(domain.attributes.iter().map(|host| host.name.to_string())).collect();
    let since = |at| Inline::Muted(texts.t_args("since", &[("date", texts.date(at).into())]));
    let since_when = domain.transferred.unwrap_or(domain.created);
    let mut properties = vec![
        Property::new(
            ctx.t("registrar"),
            Line::from(super::super::registrar_link(ctx, &info.sponsor)).and(since(since_when)),
        ),
        Property::new(ctx.t("created"), texts.date_time(domain.created)),
        Property::new(ctx.t("expiry"), texts.date_time(domain.expiry)),
    ];

    let contact = |handle: &str| match crate::routes::can_open(ctx, "/contacts") {
        true => Inline::link(format!("/contacts/{handle}"), handle),
        false => Inline::Text(handle.to_owned()),
    };
    if let Some(handle) = &info.registrant {
        properties.push(Property::new(ctx.t("owner"), contact(handle)));
    }
    for (role, handle) in &info.contacts {
        properties.push(Property::new(ctx.t(&format!("contact-{role}")), contact(handle)));
    }

    let servers: Line = if hosts.is_empty() {
        Inline::Muted(ctx.t("no-name-servers")).into()
    } else {
        Inline::Codes(hosts).into()
    };
    properties.push(Property::new(ctx.t("name-servers"), servers).starts_group());
    if !info.subordinates.is_empty() {
        let subordinates = info.subordinates.iter().take(20).map(ToString::to_string).collect();
        properties.push(Property::new(ctx.t("hosts-below"), Inline::Codes(subordinates)));
    }

    let keys: Vec<String> =
        domain.ds.iter().map(|ds| format!("{} {} {}", ds.key_tag, ds.algorithm, ds.digest_type)).collect();
    let signed: Line = if keys.is_empty() {
        Inline::Muted(ctx.t("not-signed")).into()
    } else {
        Line::from(ctx.t("signed")).and(Inline::Codes(keys))
    };
    properties.push(Property::new(ctx.t("dnssec"), signed));

    let code = if domain.authinfo.is_some_and(|set| set.is_valid_at(ctx.state_time())) {
        "code-set"
    } else {
        "code-unset"
    };
    properties.push(Property::new(ctx.t("transfer-code"), ctx.t(code)));

    let meaning = |word: &&str| {
        let meaning = texts.find(&format!("status-{}", word.to_lowercase()), &[]).unwrap_or_default();
        vec![Cell::from(Inline::Code((*word).to_owned())), meaning.into()]
    };
    let columns = vec![Column::key(ctx.t("status")), Column::new(ctx.t("meaning"))];
    let statuses = Table::new(ctx.t("statuses"), columns).with_rows(info.statuses.iter().map(meaning));
    Card::new("details", ctx.t("details")).section(Section::Properties(properties)).section(statuses)
}

/// What DNS, RDAP, WHOIS and DAS answer for the domain.
fn public_services_card(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    tld: &Tld,
    statuses: &[&str],
) -> Result<Card, PageError> {
    let is_out = registry::verification::is_suspended(&ctx.view, name, domain, &tld.policy)?;
    let dns = match domain.delegation().filter(|_| !is_out) {
        Some(_) => {
            match view::zone_state(&ctx.view, &tld::by_id(&ctx.view, tld.id)?.ok_or(PageError::NotFound)?.0)?
            {
                Some(zone) if zone.serial.is_some() && zone.is_stopped() => {
                    Inline::warning(ctx.t("tld-dns-stopped"))
                }
                Some(zone) if zone.serial.is_some() => Inline::ok(ctx.t("dns-yes")),
                _ => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("tld-dns-unpublished")),
            }
        }
        None => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("dns-no")),
    };

    let severity = if matches!(domain.stage, DomainStage::Active) { Severity::Ok } else { Severity::Warn };
    let shape = if severity == Severity::Ok { Shape::Dot } else { Shape::Triangle };
    let rdap = Inline::Status(severity, shape, statuses.first().copied().unwrap_or_default().to_owned());
    let das = match view::das(&ctx.view, name.as_str())? {
        DasStatus::Free => "das-free",
        DasStatus::Registered => "das-registered",
        _ => "das-other",
    };

    let properties = vec![
        Property::new("DNS".into(), dns),
        Property::new("RDAP".into(), rdap.clone()),
        Property::new("WHOIS".into(), rdap),
        Property::new("DAS".into(), ctx.t(das)),
    ];
    Ok(Card::new("world", ctx.t("world"))
        .header_end(Inline::Muted(ctx.t("asked-now")))
        .section(Section::Properties(properties)))
}

/// The domain's history. A registrar sees only the time in which it was the sponsor.
fn visible_history(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    from: Option<&str>,
    max: usize,
) -> Result<(Vec<HistoryEntry>, Option<String>), PageError> {
    let page = history::history(&ctx.view, ObjectKind::Domain, name.as_str(), from, max)?;
    if ctx.is_staff() {
        return Ok((page.entries, page.next));
    }
    let since = domain.transferred.unwrap_or(domain.created);
    let all = page.entries.len();
    let own: Vec<HistoryEntry> =
        page.entries.into_iter().take_while(|entry| effective_time(entry) >= since).collect();
    let next = page.next.filter(|_| own.len() == all);
    Ok((own, next))
}

/// When an entry took effect.
fn effective_time(entry: &HistoryEntry) -> Timestamp {
    entry.due.unwrap_or(entry.at)
}

pub async fn history(ctx: RequestContext) -> PageResult {
    let VisibleDomain { name, domain, .. } = find(&ctx)?;
    let from = ctx.query.non_empty("from");
    let (entries, next) = visible_history(&ctx, &name, &domain, from.as_deref(), ENTRIES)?;
    let mut card = Card::new("history", ctx.t("history")).hint(ctx.t("history-hint"));
    card = card.section(history_table(&ctx, &entries));
    if let Some(next) = next {
        let to = format!("{}/history?from={}", path(name.as_str()), percent_encode(&next));
        card = card.footer(Inline::link(to, ctx.t("older")));
    }
    let page = Page::new("domains", ctx.t_args("history-of", &[("name", unicode(&name).into())]));
    Ok(page
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .breadcrumb(path(name.as_str()), unicode(&name))
        .block(card)
        .into())
}

/// A table of changes, newest first.
pub fn history_table(ctx: &RequestContext, entries: &[HistoryEntry]) -> Table {
    let columns = vec![
        Column::new(ctx.t("time")).narrow(),
        Column::key(ctx.t("what")),
        Column::new(ctx.t("who")).secondary(),
    ];

    let row = |entry: &HistoryEntry| {
        let author = actor_label(ctx, &entry.by);
        let id = match entry.change_kind {
            ChangeKind::Created if entry.command == "domain_create" => "did-created".to_owned(),
            ChangeKind::Created => "change-created".to_owned(),
            ChangeKind::Deleted => "did-deleted".to_owned(),
            ChangeKind::Changed => format!("did-{}", entry.command.replace('_', "-")),
        };
        let title = ctx.texts.find(&id, &[]).unwrap_or_else(|| ctx.t("did-changed"));

        let mut hint =
            Line::from(ctx.t("log-entry")).and(Inline::Code(format!("{}.{}", entry.row.0, entry.row.1)));
        if !entry.reason.is_empty() {
            hint = hint.and(ctx.t_args("reason-was", &[("reason", entry.reason.as_str().into())]));
        }
        let table = field_changes::diff_table(ctx, title.clone(), &entry.changes).compact();
        let more = Inline::Details { summary: ctx.t("what-changed"), table: Box::new(table), hint };
        // a TLD's first policy has every key
        let has_details = !entry.changes.is_empty() && entry.command != "tld_create";
        let cell = Cell::from(Line::from(title).and(has_details.then_some(more)));
        vec![Cell::from(ctx.texts.date_time(effective_time(entry))), cell.sub(author.as_str()), author.into()]
    };

    Table::new(ctx.t("history"), columns).with_rows(entries.iter().map(row))
}

/// The author of a change. Registrars don't see the names of staff.
pub fn actor_label(ctx: &RequestContext, by: &str) -> String {
    match by {
        "system" => ctx.t("by-time"),
        by if ctx.is_staff() && by.starts_with(NODE_OWNER) => ctx
            .t_args("support-root-on-node", &[("node", by[NODE_OWNER.len()..].trim_end_matches(')').into())]),
        by if by.starts_with("operator (") && !ctx.is_staff() => ctx.t("by-registry"),
        by => by
            .trim_start_matches("operator (")
            .trim_end_matches(if by.starts_with("operator (") { ")" } else { "" })
            .to_owned(),
    }
}
