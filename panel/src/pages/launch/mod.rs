//! Applications of sunrise and landrush phases. A registrar sees only its own, and never who contends with them.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod auction;
pub mod show;

use super::{domain, registrar_link, search::hits::Hit};
use crate::{
    components::{Button, Cell, Column, Inline, List, Page, Severity, Shape, Table},
    csv_export,
    i18n::group_digits,
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    routes,
};
use operations::launch::ApplicationView;
use registry::{
    auth::Permission,
    billing::LaunchPhase,
    launch::{self, Application, ApplicationStatus},
    registrar, tld,
    types::idn,
};

const PATH: &str = "/applications";
/// How many applications one page examines. Those of other registrars don't count.
const SCANNED_MAX: usize = 50_000;
const STATUSES: [ApplicationStatus; 4] = [
    ApplicationStatus::PendingAllocation,
    ApplicationStatus::Validated,
    ApplicationStatus::Allocated,
    ApplicationStatus::Rejected,
];

pub fn path(id: u64) -> String {
    format!("{PATH}/{id}")
}

/// Whether any policy has a phase with applications.
pub fn is_enabled(ctx: &RequestContext) -> bool {
    tld::any_policy(&ctx.view, |policy| policy.phases.iter().any(LaunchPhase::takes_applications))
        .unwrap_or(false)
}

fn may_decide(ctx: &RequestContext) -> bool {
    ctx.is_staff() && ctx.has_permission(Permission::DomainWrite)
}

fn is_visible(ctx: &RequestContext, application: &Application) -> bool {
    ctx.registrar().is_none_or(|own| own == application.domain.sponsor)
}

/// A link to an application, or only its name if it was withdrawn.
pub fn link_if_visible(ctx: &RequestContext, id: u64, name: &str) -> Inline {
    let name = idn::unicode_name(name).into_owned();
    match launch::by_id(&ctx.view, id) {
        Ok(Some(found)) if is_visible(ctx, &found) && routes::can_open(ctx, PATH) => {
            Inline::object_link(path(id), name)
        }
        _ => Inline::Strong(name),
    }
}

fn status_text(ctx: &RequestContext, status: ApplicationStatus) -> String {
    ctx.t(&format!("application-status-{}", status.as_str().to_lowercase()))
}

fn status_badge(ctx: &RequestContext, status: ApplicationStatus) -> Inline {
    let text = status_text(ctx, status);
    match status {
        ApplicationStatus::Validated => Inline::Status(Severity::Neutral, Shape::Ring, text),
        ApplicationStatus::PendingAllocation => Inline::Status(Severity::Warn, Shape::Half, text),
        ApplicationStatus::Allocated => Inline::ok(text),
        ApplicationStatus::Rejected => Inline::Status(Severity::Idle, Shape::Square, text),
    }
}

/// What is reserved, or was charged.
fn price_text(application: &Application) -> Option<String> {
    let price = application.price.filter(|_| application.status != ApplicationStatus::Rejected);
    price.map(|price| group_digits(&price.to_string()))
}

fn table(ctx: &RequestContext, title: String, applications: &[Application]) -> Result<Table, PageError> {
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("application-id")).secondary(),
        Column::new(ctx.t("status")),
        Column::new(ctx.t("registrar")).secondary(),
        Column::new(ctx.t("application-submitted")).secondary(),
        Column::number(ctx.t("amount")).secondary(),
    ];
    let mut table = Table::new(title, columns);
    for it in applications {
        table.push(vec![
            Cell::from(Inline::object_link(path(it.id()), domain::unicode(&it.name)))
                .sub(format!("ID {}", it.id())),
            it.id().to_string().into(),
            status_badge(ctx, it.status).into(),
            registrar_link(ctx, &registrar::handle_of(&ctx.view, it.domain.sponsor)?).into(),
            ctx.texts.date_time(it.domain.created).into(),
            price_text(it).into(),
        ]);
    }
    Ok(table)
}

fn is_match(ctx: &RequestContext, query: &ListQuery, application: &Application) -> bool {
    let text = query.get("q").trim().to_lowercase();
    is_visible(ctx, application)
        && ["", application.status.as_str()].contains(&query.get("status"))
        && (application.name.as_str().contains(&text)
            || domain::unicode(&application.name).contains(&text)
            || application.id().to_string() == text)
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let query = ListQuery::new(PATH, &["q", "status"], &ctx.query);
    if ctx.query.get("as") == "csv" {
        return export(ctx, query).await;
    }

    let mut page = Page::new("applications", ctx.t("applications-title"))
        .button(Button::new(query.url(&[("as", "csv")]), ctx.t("export")));
    if may_decide(&ctx) {
        page = page.button(Button::new(auction::PATH, ctx.t("auction-upload")).primary());
    }
    Ok(page.block(ctx.blocking(move |ctx| build_list(ctx, &query)).await?).into())
}

fn build_list(ctx: &RequestContext, query: &ListQuery) -> Result<List, PageError> {
    let from = query.from.as_deref().and_then(|id| id.parse().ok()).unwrap_or(0);
    let visible =
        launch::all(&ctx.view, from).filter(|row| row.as_ref().map_or(true, |it| is_visible(ctx, it)));
    let found =
        query.scan(visible, SCANNED_MAX, |it| is_match(ctx, query, it), |it| (it.id() + 1).to_string())?;

    let table = table(ctx, ctx.t("applications-title"), &found.items)?;
    let mut list = List::new(query, &found, table, ctx.t("applications-none"));
    list.view(ctx.t("list-all"), &[], None);
    for status in STATUSES {
        list.view(status_text(ctx, status), &[("status", status.as_str())], None);
    }
    list.search("q", ctx.t("applications-search"));
    Ok(list)
}

async fn export(ctx: RequestContext, query: ListQuery) -> PageResult {
    let filter = query.describe();
    csv_export::stream(ctx, "applications", &filter, &ApplicationView::COLUMNS, move |ctx, rows| {
        for found in launch::all(&ctx.view, 0) {
            let found = found?;
            if is_match(ctx, &query, &found) {
                let cells = ApplicationView::new(&ctx.view, &found)?.into_cells();
                if !rows.add(cells.into_iter().map(Into::into).collect()) {
                    break;
                }
            }
        }
        Ok(())
    })
    .await
}

/// The undecided applications for a name and its variants. A label without a TLD is tried in every TLD.
pub fn search(ctx: &RequestContext, text: &str, max: usize) -> Result<Vec<Hit>, PageError> {
    if !is_enabled(ctx) {
        return Ok(Vec::new());
    }
    let names = match text.contains('.') {
        true => vec![text.to_owned()],
        false => tld::all(&ctx.view)?.iter().map(|(name, _)| format!("{text}.{name}")).collect(),
    };

    let mut hits = Vec::new();
    for name in names.iter().filter_map(|name| idn::parse_name(name).ok()) {
        let all = launch::contenders(&ctx.view, &name)?;
        for it in all.iter().filter(|it| is_visible(ctx, it)).take(max - hits.len()) {
            hits.push(Hit {
                href: path(it.id()),
                name: domain::unicode(&it.name),
                hint: format!("ID {} · {}", it.id(), registrar::handle_of(&ctx.view, it.domain.sponsor)?),
                status: status_badge(ctx, it.status).into(),
            });
        }
    }
    Ok(hits)
}

/// The applications that wait for staff.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !may_decide(ctx) || !routes::can_open(ctx, PATH) {
        return Ok(());
    }
    let ids = launch::awaiting_staff(&ctx.view).take(COUNTED_MAX).collect::<Result<Vec<_>, _>>()?;
    let kind = TaskKind {
        key: "allocation",
        icon: "globe",
        tab: "applications",
        list: "/applications?status=pendingAllocation",
    };
    inbox.add(kind, ids.into_iter().map(|id| (Due::Anytime, id)), |id| {
        let found = launch::by_id(&ctx.view, id)?.ok_or(PageError::NotFound)?;
        let registrar = registrar::handle_of(&ctx.view, found.domain.sponsor)?;
        let details = ctx.t_args("application-waiting", &[("registrar", registrar.into())]);
        Ok(Task::new(domain::unicode(&found.name), path(id), details))
    })
}
