//! Drills: deliberate faults. Each begins with a preview. The cluster page shows the results, on every node.

use crate::{
    auth::login,
    components::{
        Block, Button, Card, Cell, Chart, Column, Form, Inline, Line, Page, Property, Section, Severity,
        Shape, Table, chart::Series,
    },
    forms::{Text, form},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
};
use operations::DrillKind;
use registry::{
    Timestamp,
    auth::Permission,
    cluster::{drill_results, drill_results::Drill},
};

const KINDS: [DrillKind; 9] = [
    DrillKind::KillLeader,
    DrillKind::Partition,
    DrillKind::FullDisk,
    DrillKind::SlowDisk,
    DrillKind::StuckLink,
    DrillKind::DamagedDisk,
    DrillKind::ClockJump,
    DrillKind::RollingRestart,
    DrillKind::Restore,
];
/// A smaller cluster survives no fault, so its nodes refuse drills.
const VOTERS_MIN: u64 = 3;
/// Drills before the last one that the page lists.
const EARLIER_MAX: usize = 5;
/// The most bars of the chart.
const BARS_MAX: usize = 60;

form! {
    struct DrillForm {
        kind: Text = "drill-choice" => value("").select_words("drill-{}", KINDS),
    }
}

form! {
    struct StartForm(ctx, kind: DrillKind) {
        kind: Text => hidden(kind),
    }
}

/// The form that starts a drill, for users who have the permission.
pub fn start_form(ctx: &RequestContext, voters: u64) -> Option<Card> {
    if !ctx.has_permission(Permission::ClusterDrill) {
        return None;
    }
    let card = Card::new("drills", ctx.t("drills-title"));
    if !ctx.panel.services.control.allows_drills() {
        return Some(card.section(Line::from(ctx.t("drills-off"))));
    }
    if voters < VOTERS_MIN {
        return Some(card.section(Line::from(ctx.t("drills-few"))));
    }
    let form = Form::review(ctx, "/cluster/drill", DrillForm::fields(ctx)).hint(ctx.t("nothing-changes-yet"));
    Some(card.section(Form { uses_get: true, ..form }))
}

/// Describes a drill before it starts.
pub async fn show_preview(ctx: RequestContext) -> PageResult {
    let Ok(kind) = ctx.query.get("kind").parse::<DrillKind>() else {
        return Ok(PageResponse::Redirect("/cluster".into()));
    };
    let node = ctx.t_args("drill-watched-text", &[("node", ctx.panel.node.into())]);
    let rule = |term: &str| (ctx.t(&format!("drill-{term}")), ctx.t(&format!("drill-{kind}-{term}")));
    let rules = vec![
        rule("happens"),
        rule("noticed"),
        rule("ends"),
        (ctx.t("drill-watched"), node),
        (ctx.t("drill-before"), ctx.t("drill-before-text")),
    ];
    let form =
        Form::new("/cluster/drill", StartForm::fields(&ctx, kind), ctx.t("drill-start")).destructive(true);
    Ok(manual_preview(&ctx, ctx.t(&format!("drill-{kind}")), rules, form).into())
}

/// A preview for an action that is not a command of the registry.
pub fn manual_preview(ctx: &RequestContext, title: String, rules: Vec<(String, String)>, form: Form) -> Page {
    let form = Form { is_confirmation: true, ..form.hint(ctx.t("drill-start-hint")).back(ctx, "/cluster") };
    Page::new("cluster", title)
        .breadcrumb("/cluster", ctx.t("menu-cluster"))
        .subtitle(ctx.t("plan-lede"))
        .block(Card::new("plan", ctx.t("plan-title")).section(Section::Definitions(rules)))
        .block(Block::ConfirmBar(form))
}

pub async fn start(ctx: RequestContext) -> PageResult {
    let Ok(kind) = StartForm::parse(&ctx)?.kind.parse::<DrillKind>() else {
        return Ok(PageResponse::Redirect("/cluster".into()));
    };
    login::require_step_up(&ctx, &format!("/cluster/drill?kind={kind}"))?;
    let by = ctx.operation_context()?.actor().clone();
    match ctx.log.action(ctx.panel.services.control.start_drill(kind, by)).await {
        Ok(_) => {
            tracing::warn!(%kind, by = %ctx.current_user()?.user.name, "a drill was started from the panel");
            Ok(PageResponse::Redirect("/cluster#drill".into()))
        }
        Err(message) => {
            let page = Page::new("cluster", ctx.t(&format!("drill-{kind}")))
                .breadcrumb("/cluster", ctx.t("menu-cluster"))
                .button(Button::new("/cluster", ctx.t("back")));
            let text = ctx.t_args("drill-not-begun", &[("why", message.to_string().into())]);
            Ok(PageResponse::form_error(page, text))
        }
    }
}

fn verdict(ctx: &RequestContext, report: &Drill) -> Inline {
    match () {
        () if report.is_running => Inline::Status(Severity::Warn, Shape::Half, ctx.t("drill-runs")),
        () if report.has_passed => Inline::ok(ctx.t("drill-passed")),
        () => Inline::Status(Severity::Error, Shape::Square, ctx.t("drill-failed")),
    }
}

/// The last drill, and those before it. While a drill runs, the observing node knows more than the others.
pub fn result_cards(ctx: &RequestContext) -> Result<Vec<Card>, PageError> {
    let mut all = drill_results::newest(&ctx.view, EARLIER_MAX + 1)?;
    let own = ctx
        .panel
        .services
        .control
        .last_drill()
        .and_then(|report| Some((report.began?.0, report.to_record())));
    if let Some((began, report)) = own
        && all.first().is_none_or(|(newest, _)| *newest <= began)
    {
        all.retain(|(at, _)| *at != began);
        all.insert(0, (began, report));
    }

    let Some((began, last)) = all.first() else { return Ok(Vec::new()) };
    let mut cards = vec![result_card(ctx, *began, last)];
    if all.len() > 1 {
        let columns = vec![
            Column::key(ctx.t("what")),
            Column::new(ctx.t("time")).secondary(),
            Column::new(ctx.t("outcome")),
            Column::number(ctx.t("drill-gap")).secondary(),
        ];
        let row = |(began, report): &(Timestamp, Drill)| {
            vec![
                Cell::from(ctx.t(&format!("drill-{}", report.kind))),
                ctx.texts.date_time(*began).into(),
                verdict(ctx, report).into(),
                ctx.t_args("in-milliseconds", &[("n", report.write_gap_ms.into())]).into(),
            ]
        };
        let title = ctx.t("drills-earlier");
        let table = Table::new(title.clone(), columns).with_rows(all.iter().skip(1).map(row));
        cards.push(Card::new("earlier", title).section(table));
    }
    Ok(cards)
}

fn result_card(ctx: &RequestContext, began: Timestamp, report: &Drill) -> Card {
    let texts = ctx.texts;
    let title = ctx.t_args("drill-last", &[("what", ctx.t(&format!("drill-{}", report.kind)).into())]);
    let node = ctx.t_args("drill-watched-by", &[("node", report.watched_by.into())]);
    let began = format!("{}, {node}", texts.date_time(began));
    let ms = |ms: u64| ctx.t_args("in-milliseconds", &[("n", ms.into())]);
    let properties = vec![
        Property::new(ctx.t("drill-gap"), Inline::Strong(ms(report.write_gap_ms))),
        Property::new(ctx.t("drill-writes"), format_count(report.writes)),
        Property::new(ctx.t("drill-failed-writes"), format_count(report.failed_writes)),
    ];

    let columns = vec![Column::key(ctx.t("what")), Column::number(ctx.t("drill-after"))];
    let missing = if report.is_running { "drill-not-yet" } else { "drill-never" };
    let rows = report.milestones.iter().map(|(what, at_ms)| {
        let at = at_ms.map_or_else(
            || Inline::Muted(ctx.t(missing)),
            |at| Inline::Text(seconds(ctx, &format!("{}.{:03}", at / 1000, at % 1000))),
        );
        vec![Cell::from(what.as_str()), at.into()]
    });

    let mut card = Card::new("drill", title.clone())
        .hint(began)
        .header_end(verdict(ctx, report))
        .section(Table::new(title, columns).with_rows(rows))
        .section(Section::Properties(properties));
    if !report.problems.is_empty() {
        let problem = |message: &String| Inline::Colored(Severity::Error, message.clone()).into();
        card = card.section(Section::Paragraphs(report.problems.iter().map(problem).collect()));
    }
    if report.write_rate.is_empty() { card } else { card.section(throughput_chart(ctx, &report.write_rate)) }
}

fn seconds(ctx: &RequestContext, number: &str) -> String {
    ctx.t_args("in-seconds", &[("n", number.into())])
}

/// A chart of the writes over time. The gap shows how long nobody could write.
fn throughput_chart(ctx: &RequestContext, throughput: &[u32]) -> Chart {
    let width = throughput.len().div_ceil(BARS_MAX).max(1);
    let values: Vec<u64> =
        throughput.chunks(width).map(|part| part.iter().map(|n| u64::from(*n)).sum()).collect();
    let time_label = |tenths: u64| seconds(ctx, &format!("{}.{}", tenths / 10, tenths % 10));
    let time_labels: Vec<String> = (0..).step_by(width).take(values.len()).map(time_label).collect();
    let label = ctx.t("drill-pace");
    let columns = vec![Column::key(ctx.t("drill-after")), Column::number(ctx.t("drill-writes"))];
    let row = |(time_label, value): (&String, &u64)| {
        vec![Cell::from(time_label.as_str()), format_count(*value).into()]
    };
    let numbers = Table::new(label.clone(), columns).with_rows(time_labels.iter().zip(&values).map(row));
    let series = Series { class: "m1", name: ctx.t("drill-writes"), values, below: false };
    Chart::bars(label, &time_labels, &[series], ctx.t("show-numbers"), numbers)
}
