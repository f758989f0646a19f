//! The results of drills, which the cluster page shows on every node.

use super::{drill_chart, fleet};
use crate::{
    components::{Card, Cell, Column, Inline, Line, Property, Section, Severity, Shape, Table},
    i18n::format_count,
    page_error::PageError,
    request_context::RequestContext,
};
use operations::cluster::ClusterStatus;
use registry::{
    Timestamp,
    cluster::drill_results::{self, Drill, DrillNode, DrillVerdict},
};

/// Drills before the last one that the page lists.
const EARLIER_MAX: usize = 5;

/// The last drills with the times at which they began, newest first. While a drill runs, the node knows more than its
/// record.
pub fn newest(ctx: &RequestContext) -> Result<Vec<(Timestamp, Drill)>, PageError> {
    let mut all = drill_results::newest(&ctx.view, EARLIER_MAX + 1)?;
    let own = ctx.panel.services.control.last_drill();
    if let Some((began, report)) = own.and_then(|report| Some((report.began?.0, report.to_record())))
        && all.first().is_none_or(|(newest, _)| *newest <= began)
    {
        all.retain(|(at, _)| *at != began);
        all.insert(0, (began, report));
    }
    Ok(all)
}

fn verdict(ctx: &RequestContext, report: &Drill) -> Inline {
    match report.verdict() {
        None => Inline::Status(Severity::Warn, Shape::Half, ctx.t("drill-runs")),
        Some(DrillVerdict::Passed) => Inline::ok(ctx.t("drill-passed")),
        Some(DrillVerdict::NotRun) => Inline::warning(ctx.t("drill-not-run")),
        Some(DrillVerdict::Failed) => Inline::Status(Severity::Error, Shape::Square, ctx.t("drill-failed")),
    }
}

pub fn earlier_card(ctx: &RequestContext, drills: &[(Timestamp, Drill)]) -> Option<Card> {
    if drills.is_empty() {
        return None;
    }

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
    let table = Table::new(title.clone(), columns).with_rows(drills.iter().map(row));
    Some(Card::new("earlier", title).section(table))
}

pub fn last_card(ctx: &RequestContext, cluster: &ClusterStatus, began: Timestamp, report: &Drill) -> Card {
    let heading = if report.is_running { "drill-current" } else { "drill-last" };
    let title = ctx.t_args(heading, &[("what", ctx.t(&format!("drill-{}", report.kind)).into())]);
    let observer = ctx.t_args("drill-watched-by", &[("node", report.watched_by.into())]);
    let mut card = Card::new("drill", title.clone())
        .hint(format!("{}, {observer}", ctx.texts.date_time(began)))
        .header_end(verdict(ctx, report));

    if !report.problems.is_empty() {
        let severity = if report.was_not_run { Severity::Warn } else { Severity::Error };
        let problem = |message: &String| Inline::Colored(severity, message.clone()).into();
        card = card.section(Section::Paragraphs(report.problems.iter().map(problem).collect()));
    }
    if !report.write_rate.is_empty() {
        card = card.section(drill_chart::draw(ctx, cluster, report));
    }
    card = card.section(Section::Properties(properties(ctx, cluster, report)));
    card = card.section(Section::Folded(ctx.t("drill-steps"), milestones_table(ctx, title, report)));

    // A report that was stored below level 9 has no nodes.
    if report.details.nodes.is_empty() {
        return card;
    }
    card = card.section(Section::Folded(ctx.t("drill-nodes"), nodes_table(ctx, cluster, report)));
    card.footer(ctx.t("drill-method"))
}

fn properties(ctx: &RequestContext, cluster: &ClusterStatus, report: &Drill) -> Vec<Property> {
    let details = &report.details;
    let name = |id: &u64| place(ctx, cluster, *id);

    let mut properties = Vec::new();
    if !details.affected.is_empty() {
        let names: Vec<String> = details.affected.iter().map(name).collect();
        let label = if report.was_not_run { "drill-maybe-affected" } else { "drill-affected" };
        properties.push(Property::new(ctx.t(label), names.join(", ")));
    }
    properties
        .extend(details.successor.map(|id| Property::new(ctx.t("drill-successor"), place(ctx, cluster, id))));

    let gap = ctx.t_args("in-milliseconds", &[("n", report.write_gap_ms.into())]);
    properties.extend([
        Property::new(ctx.t("drill-gap"), Inline::Strong(gap)),
        Property::new(ctx.t("drill-writes"), format_count(report.writes)),
        Property::new(ctx.t("drill-failed-writes"), format_count(report.failed_writes)),
    ]);
    properties.extend(
        details.lost_writes.map(|lost| Property::new(ctx.t("drill-lost-writes"), format_count(lost))),
    );

    let unasked = details.nodes.iter().filter(|node| !node.not_asked.is_empty());
    let unasked: Vec<String> = unasked
        .map(|node| format!("{}: {}", name(&node.id), node.not_asked.join(", ").to_uppercase()))
        .collect();
    if !unasked.is_empty() {
        properties.push(Property::new(ctx.t("drill-not-asked"), unasked.join("; ")));
    }
    properties
}

fn milestones_table(ctx: &RequestContext, title: String, report: &Drill) -> Table {
    let columns = vec![Column::key(ctx.t("what")), Column::number(ctx.t("drill-after"))];
    let missing = if report.is_running { "drill-not-yet" } else { "drill-not-reached" };
    let rows = report.milestones.iter().map(|(what, at_ms)| {
        let at = at_ms.map_or_else(
            || Inline::Muted(ctx.t(missing)),
            |at| Inline::Text(seconds(ctx, &format!("{}.{:03}", at / 1000, at % 1000))),
        );
        vec![Cell::from(what.as_str()), at.into()]
    });
    Table::new(title, columns).with_rows(rows)
}

fn nodes_table(ctx: &RequestContext, cluster: &ClusterStatus, report: &Drill) -> Table {
    let columns = vec![
        Column::key(ctx.t("node")),
        Column::new(ctx.t("drill-acknowledged")),
        Column::number(ctx.t("drill-answered")).secondary(),
        Column::number(ctx.t("drill-unanswered")),
    ];
    let row = |node: &DrillNode| {
        let writes = match node.has_all_writes {
            Some(true) => Inline::ok(ctx.t("drill-has-all")),
            Some(false) => Inline::Status(Severity::Error, Shape::Square, ctx.t("drill-lacks-some")),
            None => Inline::Muted(ctx.t("drill-not-checked")),
        };
        let stopped = node.was_stopped.then(|| Inline::Muted(ctx.t("drill-was-stopped")));
        vec![
            Cell::from(Line::from(node_name(ctx, cluster, node.id)).and(stopped)),
            writes.into(),
            format_count(node.answered).into(),
            format_count(node.unanswered).into(),
        ]
    };
    Table::new(ctx.t("drill-nodes"), columns).with_rows(report.details.nodes.iter().map(row))
}

fn place(ctx: &RequestContext, cluster: &ClusterStatus, id: u64) -> String {
    let member = cluster.members.iter().find(|member| member.id == id);
    fleet::short_name(ctx, id, member.and_then(|member| member.label.as_deref()))
}

/// The place and the role that a node has now. One that was removed has only its number.
pub(super) fn node_name(ctx: &RequestContext, cluster: &ClusterStatus, id: u64) -> String {
    match cluster.members.iter().find(|member| member.id == id) {
        Some(member) => format!("{}, {}", place(ctx, cluster, id), ctx.t(&format!("role-{}", member.role))),
        None => place(ctx, cluster, id),
    }
}

pub(super) fn seconds(ctx: &RequestContext, number: &str) -> String {
    ctx.t_args("in-seconds", &[("n", number.into())])
}
