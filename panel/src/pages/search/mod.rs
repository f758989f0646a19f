//! One search for everything. An exact name or a single hit opens at once.
//!
//! A search may not read tables. It uses the queries of `registry` and `operations`.

mod contacts;
pub mod hits;
pub(crate) mod indexes;

use super::domain;
use crate::{
    components::{Alert, Block, Card, Icon, Inline, Line, Page, Section, Severity},
    i18n::Texts,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages,
    request_context::RequestContext,
    row_limit::RowLimit,
    server::percent_encode,
};
use askama::Template;
use command_log::{CommandPage, CommandSearch};
use hits::{Hit, HitGroup, Limits, Results};
use indexes::RoidLookup;
use registry::{
    DomainName, SvTrid,
    auth::{self, Permission},
    billing::{self, InvoiceNumber},
    contact, host, registrar, tld,
    types::{idn, roid},
    view::roid_search::{self, RoidObject},
};

/// The hits of each kind, until the user asks for more.
const HITS_LISTED: usize = 10;
const SUGGESTED: Limits = Limits { hits: 3, has_all_references: false, has_older: false };

pub async fn show(ctx: RequestContext) -> PageResult {
    let typed = ctx.query.get("q");
    // Handles and transaction identifiers can look like names, and keep their case.
    let searched = idn::search_text(typed);
    let text = if searched.eq_ignore_ascii_case(typed) { typed } else { searched.as_str() };
    let owned = text.to_owned();
    if ctx.query.get("as") == "suggestions" {
        indexes::refresh(&ctx);
        return Ok(PageResponse::Fragment(ctx.blocking(move |ctx| suggest(ctx, &owned)).await?));
    }
    if text.parse::<SvTrid>().is_ok() && ctx.has_permission(Permission::EppRead) {
        return Ok(PageResponse::Redirect(format!("/epp?q={}", percent_encode(text))));
    }
    let wants_list = ctx.query.get("as") == "list";
    let exact = find_exact(&ctx, text)?;
    if let Some(to) = exact.clone().filter(|_| !wants_list) {
        return Ok(PageResponse::Redirect(to));
    }

    let has_older = ctx.query.has("older");
    let url = hits::list_url(typed) + if has_older { "&older=1" } else { "" };
    let limit = RowLimit::new(&ctx, &url, HITS_LISTED);
    let limits = Limits { hits: limit.wanted(), has_all_references: true, has_older };
    let Results { groups, skips_older, unfinished } =
        ctx.blocking(move |ctx| hits::find(ctx, &owned, limits)).await?;
    let only = match groups.as_slice() {
        [] => exact,
        [group] if group.hits.len() == 1 && !wants_list && unfinished.is_empty() => {
            Some(group.hits[0].href.clone())
        }
        _ => None,
    };
    let are_people_pending = indexes::are_people_pending(&ctx, text).await;
    let people = if are_people_pending { None } else { contacts::card(&ctx, text).await? };
    if let Some(to) = only.filter(|_| people.is_none() && (!are_people_pending || groups.is_empty())) {
        return Ok(PageResponse::Redirect(to));
    }
    let is_empty = groups.is_empty() && people.is_none();

    let mut is_roid_pending = false;
    if is_empty && searches_roid_index(&ctx, text) {
        match indexes::find_roid(&ctx, text).await? {
            RoidLookup::Pending => is_roid_pending = true,
            RoidLookup::Done(found) => {
                if let Some(to) = page_of(&ctx, found)? {
                    return Ok(PageResponse::Redirect(to));
                }
            }
        }
    }

    // The command log is tried last, because that reads the most.
    let commands = if is_empty { find_commands(&ctx, text).await } else { CommandPage::default() };
    let log_url = format!("/epp?only=all&q={}", percent_encode(text));
    if let Some(record) = commands.records.iter().find(|record| record.cltrid == text) {
        return Ok(PageResponse::Redirect(format!("{log_url}&id={}", percent_encode(&record.svtrid))));
    }

    let mut page = Page::new("search", ctx.t_args("search-title", &[("text", typed.into())]));
    if is_roid_pending {
        return Ok(page.block(pending_alert(&ctx, "search-indexing")).into());
    }

    if are_people_pending {
        page = page.block(pending_alert(&ctx, "search-people-indexing"));
    } else if is_empty {
        page = page.block(no_object_alert(&ctx, text)?);
    }

    page.blocks.extend(people.map(Block::Card));
    for (index, group) in groups.into_iter().enumerate() {
        page = page.block(hits_card(index, group, &limit));
    }

    page.blocks.extend(short_word_alert(&ctx, text).map(Block::Alert));
    for tab in unfinished {
        let pattern = hits::anywhere_pattern(text).filter(|_| tab == "domains");
        let filter = percent_encode(pattern.as_deref().unwrap_or(text));
        page = page.block(unfinished_alert(&ctx, tab, format!("/{tab}?q={filter}")));
    }
    if commands.next.is_some() || commands.gaps.iter().any(|gap| gap.until.is_none()) {
        page = page.block(unfinished_alert(&ctx, "epp", log_url));
    }
    if skips_older {
        let link = Inline::link(hits::list_url(typed) + "&older=1", ctx.t("search-older"));
        page = page.block(Alert::new(Severity::Info, Line::from(ctx.t("search-older-skipped")).and(link)));
    }
    Ok(page.into())
}

/// Says that nothing was found, or that the name is reserved or premium.
fn no_object_alert(ctx: &RequestContext, text: &str) -> Result<Alert, PageError> {
    let listed = pages::tld::reserved_names::search_result(ctx, text)?;
    let mut line = listed.unwrap_or_else(|| Line::from(ctx.t("search-nothing")));
    let name = registrable_name(ctx, text)?.map(|name| domain::unicode(&name));
    let label = || idn::to_ascii(text).is_ok() && !text.is_empty() && !text.contains(['.', '@', ' ']);
    if let Some(name) = name.or_else(|| label().then(|| text.to_owned()))
        && crate::routes::can_open(ctx, "/domains/new")
    {
        line = line.and(Inline::link(
            format!("/domains/new?names={}", percent_encode(&name)),
            ctx.t("search-register"),
        ));
    }
    Ok(Alert::new(Severity::Info, line))
}

fn hits_card(index: usize, mut group: HitGroup, limit: &RowLimit<'_>) -> Card {
    let more = limit.cut(&mut group.hits);
    let line = |hit: Hit| {
        Line::from(Inline::object_link(hit.href, hit.name)).and(Inline::Muted(hit.hint)).and(hit.status)
    };
    Card::new(format!("hits-{index}"), group.title)
        .section(Section::Paragraphs(group.hits.into_iter().map(line).collect()))
        .optional_footer(more)
}

/// Says that only a part of the list `tab` was searched, and links to the search that can go on.
fn unfinished_alert(ctx: &RequestContext, tab: &str, url: String) -> Alert {
    let text = ctx.t_args("search-unfinished", &[("list", ctx.t(&format!("menu-{tab}")).into())]);
    Alert::new(Severity::Info, Line::from(text).and(Inline::link(url, ctx.t("search-continue"))))
}

/// Says that a word is too short to be found inside names, and links to the list that finds it there.
fn short_word_alert(ctx: &RequestContext, text: &str) -> Option<Alert> {
    if !hits::is_short(text) || !crate::routes::can_open(ctx, "/domains") {
        return None;
    }
    let url = format!("/domains?q={}", percent_encode(&hits::anywhere_pattern(text)?));
    let link = Inline::link(url, ctx.t_args("search-containing", &[("text", text.into())]));
    Some(Alert::new(Severity::Info, Line::from(ctx.t("search-short-word")).and(link)))
}

/// Says with the text `id` that an index is not ready, and links to the same search.
fn pending_alert(ctx: &RequestContext, id: &str) -> Alert {
    Alert::new(
        Severity::Info,
        Line::from(ctx.t(id)).and(Inline::link(ctx.url.as_str(), ctx.t("search-again"))),
    )
}

/// The domain at or above a name: `bakery.test` for `www.bakery.test`.
fn registrable_name(ctx: &RequestContext, text: &str) -> Result<Option<DomainName>, PageError> {
    Ok(match idn::parse_name(text).ok().map(|name| tld::locate(&ctx.view, &name)).transpose()? {
        Some(tld::NameLocation::Registrable { name, .. } | tld::NameLocation::Below { domain: name, .. }) => {
            Some(name)
        }
        _ => None,
    })
}

/// The latest EPP command that has this text, which may be its clTRID.
async fn find_commands(ctx: &RequestContext, text: &str) -> CommandPage {
    if text.contains(char::is_whitespace) || text.is_empty() || !ctx.has_permission(Permission::EppRead) {
        return CommandPage::default();
    }
    let search = CommandSearch {
        registrar: ctx.registrar().map(|id| id.0),
        words: vec![text.to_owned()],
        rows: 1,
        ..CommandSearch::default()
    };
    ctx.panel.services.control.command_log(search).await
}

/// The page of the object with exactly this name.
fn find_exact(ctx: &RequestContext, text: &str) -> Result<Option<String>, PageError> {
    let tenant = ctx.tenant()?;
    if ctx.has_permission(Permission::DomainRead)
        && let Ok(name) = idn::parse_name(text)
    {
        let above = registrable_name(ctx, text)?.map(RoidObject::Domain);
        for object in [Some(RoidObject::Domain(name.clone())), Some(RoidObject::Host(name)), above] {
            if let Some(path) = page_of(ctx, object)? {
                return Ok(Some(path));
            }
        }
    }

    if ctx.has_permission(Permission::ContactRead)
        && let Some((_, contact)) = contact::find_effective(&ctx.view, text)?
        && tenant.covers(contact.sponsor)
    {
        return Ok(Some(format!("/contacts/{}", contact.handle)));
    }

    if ctx.has_permission(Permission::RegistrarRead)
        && let Some((id, registrar)) = registrar::by_handle(&ctx.view, text)?
        && tenant.covers(id)
    {
        return Ok(Some(format!("/registrars/{}", registrar.handle)));
    }

    if ctx.has_permission(Permission::AccountRead)
        && let Some(number) = InvoiceNumber::parse(text)
            .or_else(|| billing::PaymentReference::find_all(text).first()?.invoice())
        && billing::invoice(&ctx.view, number)?.is_some_and(|invoice| tenant.covers(invoice.registrar))
    {
        return Ok(Some(pages::billing::invoice::path(number)));
    }

    if ctx.has_permission(Permission::UserRead)
        && let Some(user) = auth::user_by_name(&ctx.view, text)?
        && (ctx.is_staff() || user.registrar == ctx.registrar())
    {
        return Ok(Some(format!("/people/{}", user.name)));
    }

    if roid::is_roid(text) { page_of(ctx, roid_search::find(&ctx.view, text)?) } else { Ok(None) }
}

/// The page of an object, if the user may see it.
fn page_of(ctx: &RequestContext, object: Option<RoidObject>) -> Result<Option<String>, PageError> {
    let (sponsor, permission, path) = match object {
        None => return Ok(None),
        Some(RoidObject::Domain(name)) => (
            registry::domain::find_effective(&ctx.view, &name)?.map(|it| it.sponsor),
            Permission::DomainRead,
            domain::path(name.as_str()),
        ),
        Some(RoidObject::Host(name)) => (
            host::info::find_effective(&ctx.view, &name)?.map(|(_, it)| it.sponsor),
            Permission::DomainRead,
            format!("/hosts/{name}"),
        ),
        Some(RoidObject::Contact(handle)) => (
            contact::find_effective(&ctx.view, &handle)?.map(|(_, it)| it.sponsor),
            Permission::ContactRead,
            super::contact::path(&handle),
        ),
    };
    let tenant = ctx.tenant()?;
    Ok((ctx.has_permission(permission) && sponsor.is_some_and(|id| tenant.covers(id))).then_some(path))
}

/// A name such as `shop24-online` has the form of a ROID too, so only a text with a capital letter waits for the index.
fn searches_roid_index(ctx: &RequestContext, text: &str) -> bool {
    roid::is_roid(text) && text.contains(char::is_uppercase) && ctx.has_permission(Permission::DomainRead)
}

#[derive(Template)]
#[template(path = "suggestions.html")]
struct Suggestions {
    texts: Texts,
    groups: Vec<HitGroup>,
    /// For screen readers.
    count: String,
    all_url: String,
}

/// Suggestions name no people, because each search for them is audited.
fn suggest(ctx: &RequestContext, text: &str) -> Result<String, PageError> {
    let mut groups = hits::find(ctx, text, SUGGESTED)?.groups;
    if let Some(href) = find_exact(ctx, text)?
        && groups.iter().flat_map(|group| &group.hits).all(|hit| hit.href != href)
    {
        groups.insert(
            0,
            HitGroup {
                title: ctx.t("search-exact"),
                icon: "arrow",
                hits: vec![Hit::new(href, text.to_owned())],
            },
        );
    }
    let count: usize = groups.iter().map(|group| group.hits.len()).sum();
    let count = ctx.t_args("search-suggestions", &[("n", count.into())]);
    let all_url = hits::list_url(ctx.query.get("q"));
    Ok(Suggestions { texts: ctx.texts, groups, count, all_url }.to_string())
}
