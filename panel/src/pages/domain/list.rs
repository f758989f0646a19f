//! The list of domains, and its export.

use super::{
    matches::{self, Index, Matches},
    path, status_in_list, unicode,
};
use crate::{
    components::{Button, Cell, Column, Inline, Line, List, ListAction, Page, Table},
    csv_export,
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    pages::registrar,
    request_context::RequestContext,
    routes::can_open,
};
use registry::{
    ContactId, DAY_MS,
    audit::daily_usage_counts,
    contact, tld,
    view::{self, DomainFilter, DomainItem, UNVERIFIED},
};
use std::collections::HashMap;
use storage::View;

/// Up to this many domains, each view shows its count. That reads them all.
const VIEWS_COUNTED_MAX: usize = 5000;
/// The values of the status filter, and the ids of their labels. The first ones are also views.
const STATUSES: [(&str, &str); 6] = [
    (UNVERIFIED, "state-unverified"),
    ("clientHold,serverHold", "list-held"),
    ("clientUpdateProhibited,serverUpdateProhibited", "list-locked"),
    ("redemptionPeriod", "list-restorable"),
    ("pendingTransfer", "state-moving"),
    ("inactive", "list-unused"),
];
const STATUS_VIEWS: usize = 4;
/// How many contact handles an export remembers. They take about 1 MB.
const KNOWN_HANDLES_MAX: usize = 10_000;

pub async fn list(ctx: RequestContext) -> PageResult {
    let query = matches::query(&ctx);
    if ctx.query.get("as") == "csv" {
        return export(ctx, query).await;
    }

    let register = Button::new("/domains/new", ctx.t("register-names")).icon("plus").primary();
    let page = Page::new("domains", ctx.t("menu-domains"))
        .button(can_open(&ctx, "/domains/new").then_some(register))
        .more(Button::export(query.url(&[("as", "csv")])))
        .more(can_open(&ctx, "/bulk").then(|| Button::new("/bulk", ctx.t("many-open")).icon("list")));
    let list = ctx.blocking(move |ctx| {
        let mut list = match rows(ctx, &query) {
            Err(PageError::Invalid(message)) => {
                List::new(&query, &query.slice(Vec::<()>::new()), Table::default(), message)
            }
            other => other?,
        };
        add_views(ctx, &mut list)?;
        add_filters(ctx, &mut list)?;
        Ok(list)
    });
    Ok(page.block(list.await?).into())
}

fn rows(ctx: &RequestContext, query: &ListQuery) -> Result<List, PageError> {
    let matches = Matches::of_list(ctx, query)?;
    let found = matches.page(query)?;
    let empty = match query.describe().is_empty() {
        true => ctx.t("domains-none"),
        false => format!("{} {}", ctx.t("domains-none-found"), ctx.t("domains-filter-hint")),
    };
    let table = Table::new(ctx.t("menu-domains"), columns(ctx, query, &matches))
        .with_rows(found.items.iter().map(|item| row(ctx, item)));

    let mut list = List::new(query, &found, table, empty);
    if matches.index == Index::Expiry {
        list.note(ctx.t("list-only-upcoming"));
    }
    let mut actions = super::bulk::list_actions(ctx);
    actions.push(ListAction::export("/domains"));
    actions.sort_by_key(|action| action.is_destructive);
    list.select("pick", found.items.iter().map(|item| item.name.to_string()), "get", actions);
    Ok(list)
}

fn columns(ctx: &RequestContext, query: &ListQuery, matches: &Matches<'_>) -> Vec<Column> {
    let sortable = |column: Column, key: &str, index: Option<Index>| match index {
        _ if matches.is_short => column.sortable(query, key, "name"),
        Some(index) if index == matches.index => column.sorted(),
        Some(_) => column.sort_link(query.url(&[("sort", key)])),
        None => column,
    };
    let mut columns = vec![
        sortable(Column::key(ctx.t("abuse-domain")), "name", Some(Index::Name)),
        Column::new(ctx.t("status")),
    ];
    columns.extend(ctx.is_staff().then(|| Column::new(ctx.t("registrar")).secondary()));
    columns.extend([
        sortable(Column::new(ctx.t("expiry")).secondary(), "expiry", Some(Index::Expiry)),
        Column::new(ctx.t("dnssec")).tertiary(),
        sortable(Column::number(ctx.t("created")).tertiary(), "created", None),
    ]);
    columns
}

fn row(ctx: &RequestContext, item: &DomainItem) -> Vec<Cell> {
    let expiry = ctx.texts.date(item.expiry);
    let name = Inline::object_link(path(item.name.as_str()), unicode(&item.name));
    let mut cells = vec![
        Cell::from(name).sub(Line::from(ctx.t("expiry")).and(expiry.as_str())),
        status_in_list(ctx, &item.name).into(),
    ];
    cells.extend(ctx.is_staff().then(|| Cell::from(registrar::name_of(ctx, &item.registrar))));
    cells.extend([
        Cell::from(
            Line::from(expiry).and(Inline::Muted(ctx.texts.relative_time(ctx.state_time(), item.expiry))),
        ),
        Cell::from(if item.is_signed {
            Inline::Text(ctx.t("signed"))
        } else {
            Inline::Muted(ctx.t("not-signed"))
        }),
        Cell::from(ctx.texts.date(item.created)),
    ]);
    cells
}

fn add_views(ctx: &RequestContext, list: &mut List) -> Result<(), PageError> {
    // The registry's running total can be a minute old, so it serves only where counting would be slow.
    let many = daily_usage_counts::domain_count(&ctx.view, ctx.registrar().map(|id| id.0))?
        .map(|sum| sum as usize)
        .filter(|sum| *sum > VIEWS_COUNTED_MAX);
    let filter = matches::visible(ctx)?;
    let is_counted =
        many.is_none() && view::count_up_to(&ctx.view, &ctx.panel.cache, &filter, VIEWS_COUNTED_MAX)?.1;
    let all = is_counted.then(|| Matches::new(ctx, filter, "")?.first(VIEWS_COUNTED_MAX)).transpose()?;
    let count = |is_match: &dyn Fn(&DomainItem) -> bool| {
        all.as_ref().map(|all| all.iter().filter(|item| is_match(item)).count())
    };

    list.view(ctx.t("list-all"), &[], all.as_ref().map(Vec::len).or(many));

    let soon = ctx.panel.services.backend.now().plus_ms(30 * DAY_MS);
    list.view(
        ctx.t("list-expiring"),
        &[("expires", "30d"), ("sort", "expiry")],
        count(&|item| item.expiry < soon),
    );
    for (words, id) in STATUSES.into_iter().take(STATUS_VIEWS).filter(|(words, _)| is_offered(ctx, words)) {
        let matching = count(&|item| words.split(',').any(|word| item.has_status(word)));
        list.view(ctx.t(id), &[("status", words)], matching);
    }
    Ok(())
}

fn is_offered(ctx: &RequestContext, status: &str) -> bool {
    status != UNVERIFIED || crate::pages::verification::cases::is_enabled(ctx)
}

fn add_filters(ctx: &RequestContext, list: &mut List) -> Result<(), PageError> {
    list.search("q", ctx.t("domains-filter"));
    registrar::add_chip(ctx, list)?;

    let within = |days: i64| (format!("{days}d"), ctx.t_args("list-within-days", &[("n", days.into())]));
    list.chip("expires", ctx.t("expiry"), [7, 30, 90].map(within).into());

    let statuses = STATUSES.into_iter().filter(|(words, _)| is_offered(ctx, words));
    list.multiple_chip(
        "status",
        ctx.t("status"),
        statuses.map(|(words, id)| (words.to_owned(), ctx.t(id))).collect(),
    );

    let tlds = tld::all(&ctx.view)?.into_iter();
    list.chip(
        "tld",
        ctx.t("zone"),
        tlds.map(|(name, _)| (name.to_string(), format!(".{}", unicode(&name)))).collect(),
    );
    Ok(())
}

/// The handles that an export has read lately. A contact often has several roles in a domain, or many domains.
struct ContactHandles<'v> {
    view: &'v View,
    known: HashMap<ContactId, String>,
}

impl ContactHandles<'_> {
    fn of_contact(&mut self, id: ContactId) -> Result<String, PageError> {
        if let Some(handle) = self.known.get(&id) {
            return Ok(handle.clone());
        }
        if self.known.len() >= KNOWN_HANDLES_MAX {
            self.known.clear();
        }
        let handle = contact::linked_handle(self.view, id)?;
        self.known.insert(id, handle.clone());
        Ok(handle)
    }

    /// The registrant, and the other contacts as `admin:ID tech:ID`.
    fn of_domain(&mut self, item: &DomainItem) -> Result<[String; 2], PageError> {
        let Some(domain) = registry::domain::by_name(self.view, &item.name)? else {
            return Ok(Default::default());
        };
        let mut others = Vec::new();
        for (role, id) in domain.contacts {
            others.push(format!("{role}:{}", self.of_contact(id)?));
        }
        let registrant = domain.registrant.map(|id| self.of_contact(id)).transpose()?;
        Ok([registrant.unwrap_or_default(), others.join(" ")])
    }
}

/// Sends the selected domains, or else all that match the filter.
async fn export(ctx: RequestContext, query: ListQuery) -> PageResult {
    // Once the file has begun, it is too late to refuse a wrong filter.
    ctx.blocking(|ctx| Matches::of_list(ctx, &matches::query(ctx)).map(drop)).await?;

    let filter = matches::filter(&ctx, &query)?;
    let header = &["name", "registrar", "statuses", "created", "expiry", "registrant", "contacts"];
    let description = query.describe();
    csv_export::stream(ctx, "domains", &description, header, move |ctx, rows| {
        let mut failure = None;
        let mut handles = ContactHandles { view: &ctx.view, known: HashMap::new() };
        let mut write = |item: DomainItem| {
            let [registrant, contacts] = match handles.of_domain(&item) {
                Ok(cells) => cells,
                Err(error) => {
                    failure = Some(error);
                    return false;
                }
            };
            let statuses = item.statuses.join(" ");
            let row = [
                item.name.to_string(),
                item.registrar,
                statuses,
                item.created.to_string(),
                item.expiry.to_string(),
                registrant,
                contacts,
            ];
            rows.add(row.map(Into::into).to_vec())
        };
        if ctx.query.has("all") || !ctx.query.has("pick") {
            let matches = Matches::of_list(ctx, &query)?;
            if let Some(sorted) = matches.sorted(&query)? {
                for item in sorted {
                    if !write(item) {
                        break;
                    }
                }
            } else {
                matches.each(write)?;
            }
        } else {
            for name in ctx.query.all("pick").filter(|name| registry::DomainName::parse(name).is_ok()) {
                let filter = DomainFilter { name: Some(format!("{name}*")), ..filter.clone() };
                Matches::new(ctx, filter, "")?.each(|item| item.name.as_str() == name && write(item))?;
            }
        }
        failure.map_or(Ok(()), Err)
    })
    .await
}
