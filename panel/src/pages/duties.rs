//! Escrow deposits and reports to ICANN: what is due when, what was delivered, and with which receipt.

use crate::{
    components::{
        Alert, Banner, Card, Cell, Column, Form, Inline, Line, Page, Property, Section, Severity, Shape,
        Table,
    },
    forms::{Reason, form},
    inbox::{Due, Inbox, Task, TaskKind},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes,
};
use operations::{
    Query,
    duties::{DestinationView, DutyView, ListDuties, ResendDelivery},
};
use registry::{
    auth::Permission,
    duties::{self, DutyStatus},
    tld,
};

const PATH: &str = "/duties";
const DAYS: [u16; 3] = [7, 90, 731];

form! {
    struct ResendForm {
        reason: Reason => hint("reason-audit-hint"),
    }
}

/// Whether the menu has this page. A TLD without ICANN's contract can still have an escrow agent, or a launch that needs
/// the Clearinghouse.
pub fn is_enabled(ctx: &RequestContext) -> bool {
    tld::any_policy(&ctx.view, |policy| policy.icann || !policy.phases.is_empty()).unwrap_or(false)
        || duties::destinations(&ctx.view).is_ok_and(|all| !all.is_empty())
}

fn path(duty: &DutyView) -> String {
    format!("{PATH}/{}/{}/{}", duty.tld, duty.kind.as_str(), duty.period)
}

fn kind_name(ctx: &RequestContext, kind: &str) -> String {
    ctx.t(&format!("duty-kind-{kind}"))
}

fn title(ctx: &RequestContext, kind: &str, tld: &str, period: &str) -> String {
    ctx.t_args(
        "duty-title",
        &[("kind", kind_name(ctx, kind).into()), ("tld", tld.into()), ("period", period.into())],
    )
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let days = DAYS.into_iter().find(|days| days.to_string() == ctx.query.get("days")).unwrap_or(DAYS[0]);
    let view = ListDuties { tld: None, days: Some(days) }.run(&ctx.operation_context()?).await?;
    let (mut sent, mut open): (Vec<_>, Vec<_>) = view.duties.iter().partition(|duty| {
        !duty.at_risk && !matches!(duty.status.known(), Some(DutyStatus::Upcoming | DutyStatus::Due))
    });
    open.sort_by_key(|duty| (!duty.at_risk, duty.deadline));
    sent.sort_by_key(|duty| {
        std::cmp::Reverse(duty.receipt.as_ref().map_or(duty.deadline, |receipt| receipt.at))
    });

    let mut page = Page::new("duties", ctx.t("menu-duties")).subtitle(ctx.t("duty-subtitle"));
    let at_risk = open.iter().filter(|duty| duty.at_risk).count()
        + view.tmch.iter().filter(|duty| duty.at_risk).count();
    if at_risk > 0 {
        page = page.alert(Alert::new(Severity::Error, ctx.t_args("duty-at-risk", &[("n", at_risk.into())])));
    }

    let range = |other: u16| {
        let text = ctx.t(&format!("duty-days-{other}"));
        if other == days { Inline::Strong(text) } else { Inline::link(format!("{PATH}?days={other}"), text) }
    };
    let ranges = DAYS[1..].iter().fold(Line::from(range(DAYS[0])), |line, other| {
        line.and(Inline::Muted("·".into())).and(range(*other))
    });

    if !view.tmch.is_empty() {
        page = page.block(super::clearinghouse::card(&ctx, &view.tmch));
    }
    if let Some(held) = super::clearinghouse::held_card(&ctx)? {
        page = page.block(held);
    }
    Ok(page
        .block(card(&ctx, "open", &open))
        .block(card(&ctx, "past", &sent).header_end(ranges))
        .block(destinations(&ctx, &view.destinations))
        .into())
}

fn card(ctx: &RequestContext, id: &'static str, duties: &[&DutyView]) -> Card {
    let title = ctx.t(&format!("duty-{id}"));
    let card = Card::new(id, title.clone());
    if duties.is_empty() {
        return card.section(Line::from(ctx.t(&format!("duty-{id}-none"))));
    }

    let columns = vec![
        Column::key(ctx.t("duty-column")),
        Column::new(ctx.t("duty-tld")),
        Column::new(ctx.t("duty-period")),
        Column::new(ctx.t("duty-deadline")).secondary(),
        Column::new(ctx.t("duty-status")),
        Column::new(ctx.t(if id == "open" { "duty-error" } else { "duty-receipt" })).secondary(),
    ];
    let row = |duty: &&DutyView| -> Vec<Cell> {
        vec![
            Inline::object_link(path(duty), kind_name(ctx, duty.kind.as_str())).into(),
            format!(".{}", duty.tld).into(),
            duty.period.clone().into(),
            ctx.texts.date_time(duty.deadline.0).into(),
            status(ctx, duty).into(),
            duty.error.clone().map(Line::from).or_else(|| receipt(ctx, duty)).unwrap_or_default().into(),
        ]
    };

    card.section(Table::new(title, columns).with_rows(duties.iter().map(row)))
}

fn status(ctx: &RequestContext, duty: &DutyView) -> Inline {
    let text = ctx.t(&format!("duty-status-{}", duty.status));
    match duty.status.known() {
        Some(DutyStatus::Delivered) if duty.late_watermark || !duty.warnings.is_empty() => {
            Inline::warning(ctx.t("duty-with-warnings"))
        }
        Some(DutyStatus::Delivered) => Inline::ok(text),
        Some(DutyStatus::Upcoming) => Inline::Status(Severity::Neutral, Shape::Ring, text),
        Some(DutyStatus::Due) if duty.at_risk => Inline::warning(text),
        Some(DutyStatus::Due) => Inline::Status(Severity::Info, Shape::Half, text),
        _ => Inline::Status(Severity::Error, Shape::Square, text),
    }
}

fn receipt(ctx: &RequestContext, duty: &DutyView) -> Option<Line> {
    let receipt = duty.receipt.as_ref()?;
    let code = receipt.code.map(|code| format!("{code} ")).unwrap_or_default();
    Some(
        Line::from(ctx.texts.date_time(receipt.at.0))
            .and(Inline::Muted(format!("{code}{}", receipt.message))),
    )
}

fn destinations(ctx: &RequestContext, all: &[DestinationView]) -> Card {
    let title = ctx.t("duty-destinations");
    let hint =
        Line::from(ctx.t("duty-destinations-hint")).and(Inline::Code("namingo-admin duty set --help".into()));
    let card = Card::new("destinations", title.clone()).footer(hint);
    if all.is_empty() {
        return card.section(Line::from(ctx.t("duty-destinations-none")));
    }

    let columns = vec![
        Column::key(ctx.t("duty-destination")),
        Column::new(ctx.t("duty-tld")),
        Column::new(ctx.t("duty-address")),
        Column::new(ctx.t("duty-recipient-key")).secondary(),
    ];
    let row = |it: &DestinationView| -> Vec<Cell> {
        vec![
            ctx.t(&format!("duty-destination-{}", it.kind)).into(),
            format!(".{}", it.tld).into(),
            it.address
                .clone()
                .map_or_else(|| Inline::warning(ctx.t("duty-destination-missing")), Inline::Text)
                .into(),
            it.recipient_fingerprint.clone().map_or_else(|| Inline::Muted("–".into()), Inline::Code).into(),
        ]
    };

    card.section(Table::new(title, columns).with_rows(all.iter().map(row)))
}

async fn find(ctx: &RequestContext) -> Result<DutyView, PageError> {
    let all = ListDuties { tld: None, days: Some(u16::MAX) }.run(&ctx.operation_context()?).await?.duties;
    let wanted = (ctx.path.get("tld"), ctx.path.get("kind"), ctx.path.get("period"));
    all.into_iter()
        .find(|it| (it.tld.as_str(), it.kind.as_str(), it.period.as_str()) == wanted)
        .ok_or(PageError::NotFound)
}

pub async fn show(ctx: RequestContext) -> PageResult {
    Ok(details(&ctx, &find(&ctx).await?).into())
}

fn details(ctx: &RequestContext, duty: &DutyView) -> Page {
    let mut page = Page::new("duties", title(ctx, duty.kind.as_str(), &duty.tld, &duty.period));
    page = page.breadcrumb(PATH, ctx.t("menu-duties")).status(status(ctx, duty));
    if let Some(error) = &duty.error {
        page = page.banner(Banner::new(Severity::Error, ctx.t("banner-delivery"), error.clone()));
    }
    for warning in duty.late_watermark.then(|| ctx.t("duty-late-watermark")).iter().chain(&duty.warnings) {
        page = page.alert(Alert::new(Severity::Warn, warning.clone()));
    }

    let report = format!("/reports/{}/{}", duty.tld, duty.period);
    let has_figures = duty.kind.delivery_kind().is_monthly() && ctx.has_permission(Permission::AccountRead);
    let properties: [(&str, Option<Line>); 5] = [
        ("duty-deadline", Some(ctx.texts.date_time(duty.deadline.0).into())),
        ("duty-revision", duty.revision.map(|revision| revision.to_string().into())),
        ("duty-watermark", duty.watermark.map(|at| ctx.texts.date_time(at.0).into())),
        ("duty-receipt", receipt(ctx, duty)),
        ("duty-figures", has_figures.then(|| Inline::link(report, ctx.t("duty-open-report")).into())),
    ];
    let properties =
        properties.into_iter().filter_map(|(label, line)| Some(Property::new(ctx.t(label), line?)));
    page = page.block(Card::untitled().section(Section::Properties(properties.collect())));

    if !duty.files.is_empty() {
        let columns = vec![
            Column::key(ctx.t("duty-file")),
            Column::number(ctx.t("duty-bytes")),
            Column::new("SHA-256".into()).secondary(),
        ];
        let row = |file: &operations::duties::DepositFileView| -> Vec<Cell> {
            vec![
                file.name.clone().into(),
                file.bytes.to_string().into(),
                Inline::Code(file.sha256.clone()).into(),
            ]
        };
        let table = Table::new(ctx.t("duty-files"), columns).with_rows(duty.files.iter().map(row));
        page = page.block(Card::new("files", ctx.t("duty-files")).section(table));
    }

    let mut object = ObjectPage::new(ctx, page, path(duty));
    if duty.can_resend && ctx.has_permission(Permission::ClusterOperate) {
        let hint =
            ctx.t(if duty.files.is_empty() { "duty-resend-report-hint" } else { "duty-resend-deposit-hint" });
        let form = Form::new(path(duty), ResendForm::fields(ctx), ctx.t("duty-resend"));
        object.primary_form("resend", ctx.t("duty-resend"), hint, form);
    }
    object.finish()
}

pub async fn resend(ctx: RequestContext) -> PageResult {
    let duty = find(&ctx).await?;
    let request = ResendDelivery {
        kind: duty.kind,
        tld: duty.tld.clone(),
        period: Some(duty.period.clone()),
        reason: ResendForm::parse(&ctx)?.reason,
    };
    let title = title(&ctx, duty.kind.as_str(), &duty.tld, &duty.period);
    let dialog = Dialog::new(title, ctx.t("duty-resend"), path(&duty));
    preview::propose(&ctx, request, dialog, Some(details(&ctx, &duty))).await
}

/// The deposits and reports that are at risk.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !routes::can_open(ctx, PATH) || !ctx.has_permission(Permission::ClusterOperate) {
        return Ok(());
    }
    let all = duties::duties(&ctx.view, ctx.state_time(), 0)?.into_iter().filter(|duty| duty.is_at_risk);
    // A monthly report that was never sent waits for finance.
    let all = all.filter(|duty| duty.delivery.is_some() || !duty.id.kind.is_monthly());
    let kind = TaskKind { key: "duty", icon: "clock", tab: "duties", list: "/duties" };
    inbox.add(kind, all.map(|duty| (Due::At(duty.deadline), duty)), |duty| {
        let id = &duty.id;
        let period = id.kind.period_name(id.period);
        let href = format!("{PATH}/{}/{}/{period}", id.tld, id.kind.as_str());
        Ok(Task::new(
            title(ctx, id.kind.as_str(), id.tld.as_str(), &period),
            href,
            ctx.t(&format!("duty-status-{}", duty.status.as_str())),
        ))
    })
}

/// The months whose reports staff have yet to complete and send. Both reports of a month are sent together.
pub fn report_tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !routes::can_open(ctx, "/reports") || !ctx.has_permission(Permission::AccountCredit) {
        return Ok(());
    }
    let mut months = std::collections::BTreeSet::new();
    for duty in duties::duties(&ctx.view, ctx.state_time(), 0)? {
        let id = &duty.id;
        if id.kind.is_monthly()
            && duty.delivery.is_none()
            && (duty.is_at_risk || duty.status == DutyStatus::Due)
        {
            months.insert((Due::At(duty.deadline), (id.tld.to_string(), id.kind.period_name(id.period))));
        }
    }
    let kind = TaskKind { key: "reports", icon: "file", tab: "reports", list: "/reports" };
    inbox.add(kind, months, |(tld, month)| {
        Ok(Task::new(month.as_str(), format!("/reports/{tld}/{month}"), format!(".{tld}")))
    })
}
