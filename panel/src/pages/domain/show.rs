//! The page of one domain, with its tabs.

use super::{
    actions::{self, DomainAction},
    banner, charges_card, dns_status, idn_card, lifecycle_timeline, path, pending_creates, status, unicode,
};
use crate::{
    components::{Block, Button, Card, Inline, Line, Page, Property, Section, Severity, Shape},
    history::History,
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::{cases, contact, registrar_link, verification, zone::delegations},
    request_context::RequestContext,
    routes::can_open,
};
use registry::{
    Actor, DomainName, ObjectKind,
    domain::{
        Domain, DomainStage,
        info::{self, DomainInfo, HostsFilter, Visibility},
        name_state,
    },
    tld::{self, NameLocation, Tld},
    types::idn,
    view::{self, DasStatus},
};
use std::sync::Arc;

const SUBORDINATES_SHOWN: usize = 20;

/// A domain that the user may see.
pub(super) struct VisibleDomain {
    pub name: DomainName,
    pub domain: Domain,
    pub tld: Arc<Tld>,
    /// Whether it is exempt from expiry.
    pub is_exempt: bool,
}

/// # Errors
/// The domain doesn't exist, or belongs to another registrar. The error is the same.
pub(super) fn find(ctx: &RequestContext) -> Result<VisibleDomain, PageError> {
    let name = idn::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)?;
    let (name, domain, _) = info::find(&ctx.view, &Actor::System, name.as_str())?;
    if !ctx.tenant()?.covers(domain.sponsor) {
        return Err(PageError::NotFound);
    }
    let NameLocation::Registrable { tld, .. } = tld::locate(&ctx.view, &name)? else {
        return Err(PageError::NotFound);
    };
    let is_exempt = registry::domain::is_exempt(&ctx.view, &name)?;
    Ok(VisibleDomain { name, domain, tld, is_exempt })
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let found = find(&ctx);
    if crate::pages::audit::history::is_tab_of_missing(&ctx, &found) {
        return crate::pages::audit::history::of_domain(ctx).await;
    }

    let found = found?;
    let VisibleDomain { name, domain, tld, .. } = &found;
    let cache = &ctx.panel.cache;
    let info =
        info::info(&ctx.view, cache, name.clone(), domain.clone(), Visibility::Full, HostsFilter::All)?;
    let public = view::domain(&ctx.view, cache, name)?.ok_or(PageError::NotFound)?;
    let state = name_state(&ctx.view, name)?;
    let offered = actions::offered(&ctx, name, domain).await;

    let unicode_name = unicode(name);
    let (label, tld_name) = unicode_name.split_once('.').unwrap_or((&unicode_name, ""));
    let page = Page::new("domains", unicode_name.clone())
        .heading(Inline::Domain(label.into(), tld_name.into()))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .status(status(&ctx, &state))
        .subtitle(Line::from(ctx.t("registrar")).and(registrar_link(&ctx, &info.sponsor)))
        .subtitle(Line::from(ctx.t("expiry")).and(Inline::Strong(ctx.texts.date(domain.expiry))))
        .subtitle(Line::from("ROID").and(Inline::Code(info.roid.clone())))
        .more(crate::pages::sandbox::age_button(&ctx, name))
        .banner(banner::most_urgent(&ctx, domain, &state, &offered)?);
    let mut object = ObjectPage::new(&ctx, with_actions(&ctx, page, &found, offered), path(name.as_str()));
    super::expiry_exemption::add_to(&ctx, &mut object, &found);
    verification::cases::add_domain_form(&ctx, &mut object, name, domain, &tld.policy);

    object.waiting_requests(ObjectKind::Domain, name.as_str())?;
    let history = History::load(&ctx, ObjectKind::Domain, name.as_str())?;
    let contacts = contacts_card(&ctx, &info)?;
    let verified = verification::cases::domain_card(&ctx, name, domain, &tld.policy)?;
    let dns = dns_card(&ctx, &info, dns_status(&ctx, state.dns.state, state.dns.is_paused))?;
    let mut aside: Vec<Card> = contacts.iter().cloned().collect();
    aside.extend([dns.clone(), security_card(&ctx, &info)?]);
    aside.push(cases::domain_card::card(&ctx, name, domain, &tld.policy).await?);
    aside.extend(idn_card::card(&ctx, name, tld)?);

    let checks = delegations::domain_card(&ctx, name, domain)?;
    let mut main = vec![Block::Card(lifecycle_timeline::card(&ctx, &found, &state)?)];
    if registry::zone::findings(&ctx.view, name)?.is_some_and(|row| !row.findings.is_empty()) {
        main.extend(checks.clone());
    }
    main.push(history.recent(&ctx, &object));
    object.overview(main, aside);

    let mut main = vec![Block::Card(dns)];
    main.extend(checks);
    let services = public_services_card(&ctx, name, domain, &public.statuses)?;
    object.tab("dns", "DNS".into(), vec![Block::Columns("aside", main, vec![services.plain().into()])]);
    object.tab(
        "contacts",
        ctx.t("menu-contacts"),
        contacts.into_iter().chain(verified).map(Block::Card).collect(),
    );
    let charges = charges_card::card(&ctx, name, domain, &history.0.entries)?;
    object.tab("billing", ctx.t("domain-money"), charges.into_iter().map(Block::Card).collect());
    history.add_tab_with_as_of(&ctx, &mut object);
    Ok(object.finish().into())
}

/// The primary action is the decision on an application, or else what this kind of user does most.
fn with_actions(
    ctx: &RequestContext,
    mut page: Page,
    found: &VisibleDomain,
    offered: Vec<(DomainAction, Button)>,
) -> Page {
    let name = &found.name;
    page.buttons = pending_creates::buttons(ctx, name, &found.domain);
    let usual = if ctx.is_staff() { DomainAction::Update } else { DomainAction::Renew };
    for (action, button) in offered {
        page = match action {
            DomainAction::Delete => page.more(button.destructive()),
            _ if page.buttons.is_empty() && [usual, DomainAction::Restore].contains(&action) => {
                page.button(button.primary())
            }
            _ => page.more(button),
        };
    }

    let can_move = can_open(ctx, "/domains/{name}/move")
        && matches!(
            found.domain.stage,
            DomainStage::Active | DomainStage::Expired { .. } | DomainStage::OnHold { .. }
        );
    page.more(
        can_move.then(|| Button::new(format!("/domains/{name}/move"), ctx.t("move-domain")).icon("swap")),
    )
    .more(
        can_open(ctx, "/cases/new")
            .then(|| Button::new(format!("/cases/new?names={name}"), ctx.t("abuse-new")).icon("flag")),
    )
}

fn contacts_card(ctx: &RequestContext, info: &DomainInfo) -> Result<Option<Card>, PageError> {
    let mut properties = Vec::new();
    if let Some(handle) = &info.registrant {
        properties.push(Property::new(ctx.t("owner"), contact_line(ctx, handle)?));
    }
    for (role, handle) in &info.contacts {
        properties.push(Property::new(ctx.t(&format!("contact-{role}")), contact_line(ctx, handle)?));
    }
    Ok((!properties.is_empty())
        .then(|| Card::new("contacts", ctx.t("menu-contacts")).section(Section::Properties(properties))))
}

/// A contact's ID, and its name if that is public.
fn contact_line(ctx: &RequestContext, handle: &str) -> Result<Line, PageError> {
    if !can_open(ctx, "/contacts") {
        return Ok(Inline::Text(handle.to_owned()).into());
    }
    let found = registry::contact::by_handle(&ctx.view, handle)?;
    let name = found.and_then(|(_, found)| contact::public_name(&found));
    Ok(Line::from(Inline::link(contact::path(handle), handle)).and(name.map(Inline::Muted)))
}

fn dns_card(ctx: &RequestContext, info: &DomainInfo, published: Line) -> Result<Card, PageError> {
    let domain = &info.domain;
    let hosts = info.hosts.iter().map(ToString::to_string);
    let hosts: Vec<String> =
        hosts.chain(domain.attributes.iter().map(|host| host.name.to_string())).collect();
    let servers: Line = if hosts.is_empty() {
        Inline::Muted(ctx.t("no-name-servers")).into()
    } else {
        Inline::Codes(hosts).into()
    };
    let mut properties =
        vec![Property::new(ctx.t("status"), published), Property::new(ctx.t("name-servers"), servers)];
    if !info.subordinates.is_empty() {
        let subordinates =
            info.subordinates.iter().take(SUBORDINATES_SHOWN).map(ToString::to_string).collect();
        let hidden = info.subordinates.len().saturating_sub(SUBORDINATES_SHOWN);
        let more = (hidden > 0).then(|| ctx.t_args("abuse-and-more", &[("n", hidden.into())]));
        properties
            .push(Property::new(ctx.t("hosts-below"), Line::from(Inline::Codes(subordinates)).and(more)));
    }
    let dependents = registry::host::dependents(&ctx.view, &info.name)?;
    if dependents.domains > 0 {
        properties.push(Property::new(ctx.t("dependents"), super::dependents::count(dependents)));
    }

    let keys: Vec<String> =
        domain.ds.iter().map(|ds| format!("{} {} {}", ds.key_tag, ds.algorithm, ds.digest_type)).collect();
    let signed: Line = if keys.is_empty() {
        Inline::Muted(ctx.t("not-signed")).into()
    } else {
        Line::from(ctx.t("signed")).and(Inline::Codes(keys))
    };
    properties.push(Property::new(ctx.t("dnssec"), signed));
    Ok(Card::new("dns", "DNS".into()).section(Section::Properties(properties)))
}

fn security_card(ctx: &RequestContext, info: &DomainInfo) -> Result<Card, PageError> {
    let state = match info.domain.unrevoked_authinfo(&ctx.view)? {
        Some(set) if set.is_valid_at(ctx.state_time()) => "code-set",
        _ if info.domain.authinfo.is_some() => "code-expired",
        _ => "code-unset",
    };
    let code = Property::new(ctx.t("transfer-code"), ctx.t(state));
    let statuses = info.statuses.iter().map(|word| {
        let meaning = ctx.texts.find(&format!("status-{}", word.to_lowercase()), &[]);
        Property::new(ctx.t("status"), Line::from(meaning).and(Inline::Code((*word).to_owned())))
    });
    Ok(Card::new("security", ctx.t("object-security"))
        .section(Section::Properties(statuses.chain([code]).collect())))
}

/// What RDAP, WHOIS and DAS answer for the domain.
fn public_services_card(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    statuses: &[&str],
) -> Result<Card, PageError> {
    let severity = if matches!(domain.stage, DomainStage::Active) { Severity::Ok } else { Severity::Warn };
    let shape = if severity == Severity::Ok { Shape::Dot } else { Shape::Triangle };
    let rdap = Inline::Status(severity, shape, statuses.first().copied().unwrap_or_default().to_owned());
    let das = match view::das(&ctx.view, name.as_str())? {
        DasStatus::Free => "das-free",
        DasStatus::Registered => "das-registered",
        _ => "das-other",
    };

    let properties = vec![
        Property::new("RDAP".into(), rdap.clone()),
        Property::new("WHOIS".into(), rdap),
        Property::new("DAS".into(), ctx.t(das)),
    ];
    Ok(Card::new("world", ctx.t("world"))
        .header_end(Inline::Muted(ctx.t("asked-now")))
        .section(Section::Properties(properties)))
}

pub async fn history(mut ctx: RequestContext) -> PageResult {
    if ctx.query.non_empty("at").is_some() || matches!(find(&ctx), Err(PageError::NotFound)) {
        return crate::pages::audit::history::of_domain(ctx).await;
    }
    ctx.query.0.push(("tab".into(), "history".into()));
    show(ctx).await
}
