//! Maintenance and notices: the page that staff and registrars read, and the banner.

pub mod maintenance_form;
pub mod notice_form;

use crate::{
    components::{
        Alert, Block, Button, Card, Field, Form, Inline, Line, Page, Property, Section, Severity, Shape,
    },
    forms,
    page_response::PageResult,
    request_context::RequestContext,
    routes::can_open,
};
use operations::{Query, notices::ListNotices};
use registry::{
    Command,
    auth::Permission,
    notices::{self, Impact, Maintenance, MaintenancePlan, MaintenanceStatus, NoticeError},
};

const PATH: &str = "/notices";
/// How long before its start a maintenance has a banner.
const BANNER_DAYS: u16 = 7;

pub async fn list(ctx: RequestContext) -> PageResult {
    let button = |path: &str, id: &str| can_open(&ctx, path).then(|| Button::new(path, ctx.t(id)));
    let mut page = Page::new("notices", ctx.t("menu-notices"))
        .button(button("/notices/new", "notices-send"))
        .button(button("/maintenance/new", "maintenance-schedule").map(Button::primary));

    let all = notices::maintenance_for(&ctx.view, ctx.registrar())?;
    let (ended, open): (Vec<_>, Vec<_>) = all.iter().partition(|item| item.plan.end <= ctx.state_time());
    page.blocks.extend(open.into_iter().map(|item| maintenance_card(&ctx, item)));

    if !ctx.is_staff() || ctx.has_permission(Permission::RegistrarRead) {
        for notice in ListNotices::default().run(&ctx.operation_context()?).await? {
            let title = ctx.t_args("notices-title", &[("number", notice.id.to_string().into())]);
            let card =
                Card::new(format!("notice-{}", notice.id), title).hint(ctx.texts.date_time(notice.sent.0));
            page = page.block(with_notice(&ctx, card, &notice.text, &notice.registrars));
        }
    }

    page.blocks.extend(ended.into_iter().rev().map(|item| maintenance_card(&ctx, item)));
    if page.blocks.is_empty() {
        page = page.block(Card::untitled().section(Line::from(ctx.t("notices-none"))));
    }
    Ok(page.into())
}

fn maintenance_card(ctx: &RequestContext, item: &Maintenance) -> Block {
    let status = item.plan.status(ctx.state_time());
    let (severity, shape) = match status {
        MaintenanceStatus::Scheduled => (Severity::Info, Shape::Ring),
        MaintenanceStatus::Ongoing => (Severity::Warn, Shape::Half),
        MaintenanceStatus::Ended => (Severity::Idle, Shape::Dot),
    };
    let mut end = Line::from(Inline::Status(severity, shape, ctx.t(&format!("maintenance-is-{status}"))));
    if status != MaintenanceStatus::Ended && can_open(ctx, "/maintenance/new") {
        end = end
            .and(Inline::button(format!("/maintenance/{}/edit", item.id), ctx.t("maintenance-edit")))
            .and(Inline::button(format!("/maintenance/{}/cancel", item.id), ctx.t("maintenance-cancel")));
    }

    let title = ctx.t_args("maintenance-title", &[("number", item.id.to_string().into())]);
    with_plan(ctx, Card::new(format!("window-{}", item.id), title).header_end(end), &item.plan).into()
}

fn with_plan(ctx: &RequestContext, card: Card, plan: &MaintenancePlan) -> Card {
    let mut properties = vec![
        Property::new(ctx.t("reason"), reason_label(ctx, plan.reason())),
        Property::new(ctx.t("maintenance-start"), ctx.texts.date_time(plan.start)),
        Property::new(ctx.t("maintenance-end"), ctx.texts.date_time(plan.end)),
    ];
    for impact in Impact::ALL {
        let names = systems_with(plan, impact);
        properties
            .extend((!names.is_empty()).then(|| Property::new(impact_label(ctx, impact), names.join(", "))));
    }

    let tlds: Vec<_> = plan.tlds.iter().map(super::domain::unicode).collect();
    properties.extend((!tlds.is_empty()).then(|| Property::new(ctx.t("menu-zones"), tlds.join(", "))));
    properties.extend(
        plan.url.as_deref().map(|url| Property::new(ctx.t("maintenance-url"), Inline::link(url, url))),
    );

    let card = card.section(Section::Properties(properties));
    match &plan.description {
        Some(text) => card.section(paragraphs(text)),
        None => card,
    }
}

fn with_notice(ctx: &RequestContext, card: Card, text: &str, registrars: &[String]) -> Card {
    let to = match registrars {
        [] => ctx.t("notices-to-all"),
        _ => ctx.t_args("notices-to", &[("names", registrars.join(", ").into())]),
    };
    card.section(paragraphs(text)).footer(to)
}

fn paragraphs(text: &str) -> Section {
    Section::Paragraphs(text.lines().filter(|line| !line.trim().is_empty()).map(Line::from).collect())
}

fn systems_with(plan: &MaintenancePlan, impact: Impact) -> Vec<&str> {
    plan.systems.iter().filter(|system| system.impact == impact).map(|system| system.name.as_str()).collect()
}

fn impact_label(ctx: &RequestContext, impact: Impact) -> String {
    ctx.t(&format!("maintenance-impact-{}", impact.as_str()))
}

fn reason_label(ctx: &RequestContext, reason: &str) -> String {
    ctx.t(&format!("maintenance-is-{reason}"))
}

/// What a command would announce, for its review.
pub fn review_card(ctx: &RequestContext, command: &Command) -> Option<Card> {
    let Command::NoticeSend(send) = command else { return None };
    Some(with_notice(ctx, Card::untitled(), &send.text, &send.registrars))
}

fn find(ctx: &RequestContext, id: u64) -> Option<Maintenance> {
    notices::maintenance_for(&ctx.view, ctx.registrar()).ok()?.into_iter().find(|item| item.id == id)
}

/// The banners of every page: the first maintenance that is under way, and the next one. One without impact has none.
pub fn banners(ctx: &RequestContext) -> Vec<Alert> {
    let now = ctx.state_time();
    let all = notices::maintenance_for(&ctx.view, ctx.registrar()).unwrap_or_default();
    let banner = |status: MaintenanceStatus, severity: Severity| {
        let mut plans = all.iter().map(|item| &item.plan).filter(|plan| plan.has_impact());
        let plan =
            plans.find(|plan| plan.status(now) == status && plan.start <= now.plus_days(BANNER_DAYS))?;
        let args = [
            ("systems", plan.system_names().into()),
            ("start", ctx.texts.date_time(plan.start).into()),
            ("end", ctx.texts.date_time(plan.end).into()),
        ];
        let line = Line::from(ctx.t_args(&format!("maintenance-banner-{status}"), &args));
        Some(Alert::new(severity, line.and(Inline::link(PATH, ctx.t("maintenance-details")))))
    };
    banner(MaintenanceStatus::Ongoing, Severity::Warn)
        .into_iter()
        .chain(banner(MaintenanceStatus::Scheduled, Severity::Info))
        .collect()
}

/// The id of an error's text, and the names that its field has in the forms.
pub fn describe_error(error: NoticeError) -> (&'static str, &'static [&'static str]) {
    match error {
        NoticeError::Text => ("notices-text-invalid", &["text", "description"]),
        NoticeError::EndBeforeStart | NoticeError::EndInPast => ("maintenance-end-invalid", &["end"]),
        NoticeError::Systems => ("maintenance-systems-invalid", &[]),
        NoticeError::Url => ("maintenance-url-invalid", &["url"]),
        NoticeError::Ended => ("maintenance-has-ended", &[]),
        NoticeError::Unchanged => ("refusal-nothing-to-do", &[]),
        NoticeError::TooMany => ("maintenance-too-many", &[]),
    }
}

fn form_page(ctx: &RequestContext, title: String, action: String, fields: Vec<Field>) -> Page {
    let form = Form::review(ctx, action, forms::edit::fields(ctx, fields)).hint(ctx.t("nothing-changes-yet"));
    Page::new("notices", title).breadcrumb(PATH, ctx.t("menu-notices")).form(form.back(ctx, PATH))
}
