//! Hosts: name servers with their addresses.

use super::{registrar::sponsor_field, registrar_link, status_switches};
use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Field, Form, Inline, Line, List, Page, Property, Section,
        Severity, Table,
    },
    csv_export,
    forms::{self, Name, OrShow, Words, form},
    history::History,
    i18n::format_count,
    layout::object_page::{self, DeleteForm, ObjectPage},
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    refusal_messages::refusal_message,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm},
    server::percent_encode,
};
use operations::{
    Mutation,
    host::{CreateHost, DeleteHost, UpdateHost},
};
use registry::{
    DomainName, HostId, ObjectKind, Refusal,
    host::{Host, info},
    registrar,
    types::{epp_status::Status, idn},
    view::{self, paged_lists},
};
use std::net::IpAddr;

/// Hosts that an export reads at a time.
const EXPORT_STEP: usize = 1000;
/// How many of a host's domains its page examines, and how many it lists.
const EXAMINED_MAX: usize = 2000;
const USED_BY_MAX: usize = 20;

form! {
    struct HostForm(ctx, host: Option<&Host>) {
        name: Name => values(host.map(|host| &host.name)).required(),
        addresses: Words => set_of_lines(3)
            .values(host.iter().flat_map(|host| &host.addresses))
            .hint("addresses-hint"),
    }
}

pub fn path(name: &DomainName) -> String {
    format!("/hosts/{name}")
}

/// A host that the user may see.
fn find(ctx: &RequestContext) -> Result<(HostId, Host), PageError> {
    let name = idn::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)?;
    let tenant = ctx.tenant()?;
    info::find_effective(&ctx.view, &name)?
        .filter(|(_, host)| tenant.covers(host.sponsor))
        .ok_or(PageError::NotFound)
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let text = ctx.query.get("q").to_owned();
    if ctx.query.get("as") == "csv" {
        return export(ctx, text).await;
    }

    let from = ctx.query.non_empty("from").and_then(|name| DomainName::parse(&name).ok());
    let query = ListQuery::new("/hosts", &["q"], &ctx.query);
    let found = paged_lists::hosts(&ctx.view, ctx.registrar(), &text, from.as_ref(), query.rows())?;

    let columns = vec![
        Column::key(ctx.t("name")).sorted(),
        Column::new(ctx.t("addresses")),
        Column::new(ctx.t("registrar")).secondary(),
    ];
    let row = |host: &Host| {
        let sponsor = registrar::handle_of(&ctx.view, host.sponsor)?;
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(&host.name), host.name.to_string())),
            address_list(&ctx, host).into(),
            registrar_link(&ctx, &sponsor).into(),
        ])
    };
    let rows = found.items.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let rest =
        found.next.iter().flat_map(|from| paged_lists::host_matches(&ctx.view, ctx.registrar(), &text, from));
    let found =
        query.counted(found.items, found.next.as_ref().map(ToString::to_string), rest, ctx.registrar())?;
    let table = Table::new(ctx.t("menu-hosts"), columns).with_rows(rows);
    let mut list =
        List::new(&query, &found, table, format!("{} {}", ctx.t("hosts-none"), ctx.t("hosts-filter-hint")));
    list.search("q", ctx.t("hosts-filter"));

    let to = format!("/hosts?q={}&as=csv", percent_encode(&text));
    let mut page = Page::new("hosts", ctx.t("menu-hosts")).button(Button::export(to));
    if crate::routes::can_open(&ctx, "/hosts/new") {
        page = page.button(Button::new("/hosts/new", ctx.t("new-host")).icon("plus").primary());
    }
    Ok(page.block(list).into())
}

/// Sends every host whose name begins with the text.
async fn export(ctx: RequestContext, text: String) -> PageResult {
    let filter = text.clone();
    let head = &["name", "registrar", "addresses", "created"];
    csv_export::stream(ctx, "hosts", &filter, head, move |ctx, rows| {
        let mut from = None;
        loop {
            let found = paged_lists::hosts(&ctx.view, ctx.registrar(), &text, from.as_ref(), EXPORT_STEP)?;
            for host in found.items {
                let sponsor = registrar::handle_of(&ctx.view, host.sponsor)?;
                let addresses = host.addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
                let row = [host.name.to_string(), sponsor, addresses, host.created.to_string()];
                if !rows.add(row.map(Into::into).to_vec()) {
                    return Ok(());
                }
            }
            from = found.next;
            if from.is_none() {
                return Ok(());
            }
        }
    })
    .await
}

fn address_list(ctx: &RequestContext, host: &Host) -> Line {
    match host.addresses.is_empty() {
        true => Inline::Muted(ctx.t("no-addresses")).into(),
        false => Inline::Codes(host.addresses.iter().map(ToString::to_string).collect()).into(),
    }
}

/// The first domains that use a host, and whether there may be more. A registrar doesn't see those of others.
fn linked_domains(ctx: &RequestContext, id: HostId) -> Result<(Vec<Line>, bool), PageError> {
    let own = ctx.registrar().map(|own| view::domains_of_host_near(&ctx.view, id, own));
    let all = own.is_none().then(|| view::domains_of_host(&ctx.view, id));

    let mut lines = Vec::new();
    for (examined, name) in own.into_iter().flatten().chain(all.into_iter().flatten()).enumerate() {
        if examined == EXAMINED_MAX {
            return Ok((lines, true));
        }
        let name = name?;
        let domain = registry::domain::find_effective(&ctx.view, &name)?;
        if domain.is_some_and(|domain| ctx.tenant().is_ok_and(|tenant| tenant.covers(domain.sponsor))) {
            if lines.len() == USED_BY_MAX {
                return Ok((lines, true));
            }
            let link = Inline::object_link(super::domain::path(name.as_str()), super::domain::unicode(&name));
            lines.push(link.into());
        }
    }
    Ok((lines, false))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let found = find(&ctx);
    if crate::pages::audit::history::is_tab_of_missing(&ctx, &found) {
        return crate::pages::audit::history::of_host(ctx).await;
    }

    let (id, host) = found?;
    let sponsor = registrar::handle_of(&ctx.view, host.sponsor)?;

    let (linked_domains, has_more) = linked_domains(&ctx, id)?;
    let statuses = host.statuses.words(false, info::is_linked(&ctx.view, id)?);
    let properties = vec![
        Property::new(ctx.t("addresses"), address_list(&ctx, &host)),
        Property::new(ctx.t("registrar"), registrar_link(&ctx, &sponsor)),
        Property::new(ctx.t("created"), ctx.texts.date_time(host.created)),
        object_page::statuses_property(&ctx, &statuses),
    ];
    let mut page = Page::new("hosts", host.name.to_string())
        .breadcrumb("/hosts", ctx.t("menu-hosts"))
        .status(super::usage_status(&ctx, statuses.contains(&"linked")));
    let to = path(&host.name);
    let name = host.name.to_string();

    // A trial update lets the registry's own rules decide whether the button is offered.
    let lock = if ctx.is_staff() { Status::ServerUpdateProhibited } else { Status::ClientUpdateProhibited };
    let mut probe = UpdateHost { name: name.clone(), ..UpdateHost::default() };
    let switched = if host.statuses.has(lock) { &mut probe.remove } else { &mut probe.add };
    switched.push(lock.as_str().into());
    let context = ctx.operation_context()?;
    match probe.prepare(&context).await.map(|prepared| preview::check(&ctx, &prepared.command)) {
        Ok(Ok(())) => {
            page =
                page.button(Button::new(format!("{to}/update"), ctx.t("act-update")).icon("edit").primary());
        }
        Ok(Err(PageError::Refused(
            refusal @ (Refusal::ObjectCovered { .. } | Refusal::StatusProhibits { .. }),
        ))) => {
            page = page.alert(Alert::new(Severity::Info, refusal_message(ctx.texts, &refusal)));
        }
        _ => {}
    }
    let mut object = ObjectPage::new(&ctx, page, to);
    if preview::would_succeed(&ctx, DeleteHost { name, reason: String::new() }).await {
        object.delete_form(ctx.t("act-delete"), String::new());
    }

    let details = Card::new("details", ctx.t("details")).section(Section::Properties(properties));
    object.waiting_requests(ObjectKind::Host, host.name.as_str())?;
    let history = History::load(&ctx, ObjectKind::Host, host.name.as_str())?;
    let all = has_more.then(|| format!("/domains?q=ns:{}", host.name));
    let used = object_page::used_by_card(&ctx, linked_domains, all);
    object.overview(vec![details.into(), history.recent(&ctx, &object)], vec![used]);
    history.add_tab_with_as_of(&ctx, &mut object);
    Ok(object.finish().into())
}

fn stored_fields(ctx: &RequestContext, host: Option<&Host>) -> Vec<Field> {
    let mut fields = HostForm::fields(ctx, host);
    fields.extend(host.map(|host| status_switches::field(ctx, status_switches::OF_HOST, host.statuses)));
    fields
}

fn form_page(ctx: &RequestContext, host: Option<&Host>) -> Result<Page, PageError> {
    let (title, to) = match host {
        Some(host) => (
            ctx.t_args("act-update-title", &[("name", host.name.as_str().into())]),
            format!("{}/update", path(&host.name)),
        ),
        None => (ctx.t("new-host"), "/hosts/new".to_owned()),
    };

    let mut fields = forms::edit::fields(ctx, stored_fields(ctx, host));
    if host.is_none() {
        fields.extend(sponsor_field::field(ctx, None)?.map(|field| field.hint(ctx.t("host-sponsor-hint"))));
    }
    // The reason is no stored value, so it stays out of the comparison with those.
    fields.extend(ReasonForm::fields(ctx));
    let form = Form::review(ctx, to, fields).hint(ctx.t("nothing-changes-yet")).back(ctx, "/hosts");
    Ok(Page::new("hosts", title).breadcrumb("/hosts", ctx.t("menu-hosts")).form(form))
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    form_page(ctx, None)
}

pub fn edit_page(ctx: &RequestContext) -> Result<Page, PageError> {
    form_page(ctx, Some(&find(ctx)?.1))
}

/// The error names the first word that is not an address.
fn parse_addresses(ctx: &RequestContext, words: Vec<String>) -> Result<Vec<IpAddr>, Line> {
    let refused =
        |address| preview::refusal_alert(ctx, &registry::Refusal::AddressNotGlobal { address }).line;
    words.into_iter().map(|word| word.parse().map_err(|_| refused(word))).collect()
}

/// `name` is the host's name afterwards.
fn dialog(ctx: &RequestContext, title: String, button: &str, name: &str) -> Dialog {
    Dialog::new(title, ctx.t(button), format!("/hosts/{name}")).back(&ctx.url)
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let page = form_page(&ctx, None)?;
    let HostForm { name, addresses } = HostForm::parse(&ctx)?;
    let addresses = parse_addresses(&ctx, addresses).or_show(&page)?;
    let sponsor = sponsor_field::parse(&ctx).or_show(&page)?.unwrap_or_default();

    let title = ctx.t_args("host-create-title", &[("name", name.as_str().into())]);
    let dialog = dialog(&ctx, title, "contact-create-button", &name);
    let request = CreateHost { name, sponsor, addresses, reason: ReasonForm::parse(&ctx)?.reason };
    preview::propose(&ctx, request, dialog, Some(page)).await
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let (_, host) = find(&ctx)?;
    let stored = stored_fields(&ctx, Some(&host));
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return forms::edit::unchanged(&ctx, form_page(&ctx, Some(&host))?);
    }
    ctx.form = forms::edit::with_stored(&ctx.form, &stored);

    let page = form_page(&ctx, Some(&host))?;
    let HostForm { name, addresses } = HostForm::parse(&ctx)?;
    let new = parse_addresses(&ctx, addresses).or_show(&page)?;
    let [add, remove] = status_switches::changes(&ctx, status_switches::OF_HOST, host.statuses);

    let dialog = dialog(&ctx, page.title.clone(), "act-update-button", &name);
    let without = |all: &[IpAddr], others: &[IpAddr]| -> Vec<IpAddr> {
        all.iter().filter(|address| !others.contains(address)).copied().collect()
    };
    let request = UpdateHost {
        name: host.name.to_string(),
        add_addresses: without(&new, &host.addresses),
        remove_addresses: without(&host.addresses, &new),
        new_name: (name != host.name.as_str()).then_some(name),
        reason: ReasonForm::parse(&ctx)?.reason,
        add,
        remove,
    };
    preview::propose(&ctx, request, dialog, Some(page)).await
}

pub async fn delete(ctx: RequestContext) -> PageResult {
    let (_, host) = find(&ctx)?;
    let title = ctx.t_args("act-delete-title", &[("name", host.name.to_string().into())]);
    let dialog = Dialog::new(title, ctx.t("act-delete-button"), "/hosts").back(path(&host.name));
    let delete = DeleteHost { name: host.name.to_string(), reason: DeleteForm::parse(&ctx)?.reason };
    preview::propose(&ctx, delete, dialog.destructive(true), None).await
}

/// Tells a review how many domains a change of this host affects. `None` for one domain or none.
pub fn usage_note(ctx: &RequestContext, name: &str) -> Result<Option<Block>, PageError> {
    const COUNTED_MAX: usize = 1000;

    let Ok(name) = registry::DomainName::parse(name) else { return Ok(None) };
    let Some((id, _)) = registry::host::by_name(&ctx.view, &name)? else { return Ok(None) };
    let count = registry::view::domains_of_host(&ctx.view, id).take(COUNTED_MAX).count();
    if count < 2 {
        return Ok(None);
    }
    let more = if count == COUNTED_MAX { "+" } else { "" };
    let count = format!("{}{more}", format_count(count as u64));
    let text = ctx.t_args("review-host-used-by", &[("count", count.into())]);
    Ok(Some(Alert::new(Severity::Info, text).into()))
}
