//! A drill on one time axis: the writes as bars, and below them a band for each node's answers to the public.

use super::drill_result::{node_name, seconds};
use crate::{
    components::{
        Cell, Chart, Column, Table,
        chart::{ChartElement, grid_step},
    },
    i18n::format_count,
    request_context::RequestContext,
};
use operations::cluster::ClusterStatus;
use registry::cluster::drill_results::{Drill, DrillNode};

/// The most bars of writes.
const BARS_MAX: usize = 120;
/// In pixels: the room for a row's name, the highest bar, and a node's band.
const NAME_HEIGHT: f64 = 18.0;
const BARS_HEIGHT: f64 = 44.0;
const BAND_HEIGHT: f64 = 8.0;
const ROW_GAP: f64 = 6.0;
/// An outage is at least this wide, in percent, so that one query shows.
const OUTAGE_WIDTH_MIN: f64 = 0.5;
/// An outage that reaches this close to the present has not been seen to end.
const QUERY_PAUSE_MS: u64 = 400;
/// A running drill's axis is at least this long, so that it doesn't shrink with every refresh.
const RUNNING_AXIS_MS: u64 = 10_000;

/// Converts milliseconds since the start to percent of the width.
#[derive(Clone, Copy)]
struct Axis {
    /// How far the drill has come.
    now_ms: u64,
    end_ms: u64,
}

impl Axis {
    fn x(self, at_ms: u64) -> f64 {
        100.0 * at_ms.min(self.end_ms) as f64 / self.end_ms as f64
    }
}

pub fn draw(ctx: &RequestContext, cluster: &ClusterStatus, drill: &Drill) -> Chart {
    let now_ms = 100 * drill.write_rate.len() as u64;
    let axis = Axis { now_ms, end_ms: now_ms.max(if drill.is_running { RUNNING_AXIS_MS } else { 1 }) };
    let tenths_per_bar = drill.write_rate.len().div_ceil(BARS_MAX).max(1);
    let bars: Vec<(u64, u64)> = (0..)
        .step_by(100 * tenths_per_bar)
        .zip(drill.write_rate.chunks(tenths_per_bar).map(|part| part.iter().copied().map(u64::from).sum()))
        .collect();

    let mut elements = vec![row_name(0.0, ctx.t("drill-writes"))];
    let mut y = NAME_HEIGHT + BARS_HEIGHT;
    let highest = bars.iter().map(|(_, writes)| *writes).fold(1, u64::max);
    for (at_ms, writes) in bars.iter().filter(|(_, writes)| *writes > 0) {
        let x = axis.x(*at_ms);
        let width = 0.8 * (axis.x(at_ms + 100 * tenths_per_bar as u64) - x);
        let height = BARS_HEIGHT * *writes as f64 / highest as f64;
        elements.push(ChartElement::Box { class: "m1", x, y: y - height, width, height });
    }
    elements.push(ChartElement::Rule { class: "axis", y });

    let asked: Vec<&DrillNode> =
        drill.details.nodes.iter().filter(|it| it.answered + it.unanswered > 0).collect();
    for node in &asked {
        elements.push(row_name(y + ROW_GAP, node_name(ctx, cluster, node.id)));
        y += ROW_GAP + NAME_HEIGHT;
        elements.extend(band(node, axis, y));
        y += BAND_HEIGHT;
    }
    elements.extend(time_labels(ctx, axis, y + 18.0));

    let mut legend = vec![("m1", ctx.t("drill-writes"))];
    if let Some(shade) = fault_shade(drill, axis, y + ROW_GAP) {
        elements.insert(0, shade);
        legend.push(("shade", ctx.t("drill-fault-time")));
    }
    if !asked.is_empty() {
        legend.extend([("mok", ctx.t("drill-answered")), ("mbad", ctx.t("drill-unanswered"))]);
    }
    Chart::new(ctx.t("drill-pace"), y + 24.0, elements, ctx.t("show-numbers"), numbers(ctx, &bars))
        .with_legend(legend)
}

/// The time from the drill's first step to its last. Without it, a fault that nobody notices wouldn't show.
fn fault_shade(drill: &Drill, axis: Axis, height: f64) -> Option<ChartElement> {
    if drill.details.affected.is_empty() {
        return None;
    }

    // A note about a node that is left out has the time 0, and a step that is still to come has none.
    let times =
        drill.milestones.iter().map(|(_, at_ms)| at_ms.unwrap_or(axis.now_ms)).filter(|at_ms| *at_ms > 0);
    let x = axis.x(times.clone().min()?);
    let width = axis.x(times.max()?) - x;
    Some(ChartElement::Box { class: "shade", x, y: 0.0, width, height })
}

fn row_name(top: f64, text: String) -> ChartElement {
    ChartElement::Text { class: "lbl2", x: 0.0, y: top + 13.0, anchor: "start", text }
}

/// An outage is higher than its band, so that colour is not the only difference.
fn band(node: &DrillNode, axis: Axis, y: f64) -> Vec<ChartElement> {
    let width = axis.x(axis.now_ms);
    let mut elements = vec![ChartElement::Box { class: "mok", x: 0.0, y, width, height: BAND_HEIGHT }];
    for (from_ms, to_ms) in &node.outages {
        let x = axis.x(*from_ms).min(100.0 - OUTAGE_WIDTH_MIN);
        let to_ms = if to_ms + QUERY_PAUSE_MS >= axis.now_ms { axis.now_ms } else { *to_ms };
        let width = (axis.x(to_ms) - x).max(OUTAGE_WIDTH_MIN);
        elements.push(ChartElement::Box { class: "mbad", x, y: y - 3.0, width, height: BAND_HEIGHT + 6.0 });
    }
    elements
}

fn time_labels(ctx: &RequestContext, axis: Axis, y: f64) -> Vec<ChartElement> {
    let step_s = grid_step(axis.end_ms / 2000);
    let label = |at_s: u64| {
        let text = seconds(ctx, &at_s.to_string());
        ChartElement::Text { class: "", x: axis.x(1000 * at_s), y, anchor: "start", text }
    };
    // The last tenth has no room for one.
    (0..=axis.end_ms * 9 / 10_000).step_by(step_s as usize).map(label).collect()
}

fn numbers(ctx: &RequestContext, bars: &[(u64, u64)]) -> Table {
    let columns = vec![Column::key(ctx.t("drill-after")), Column::number(ctx.t("drill-writes"))];
    let row = |(at_ms, writes): &(u64, u64)| {
        let time = seconds(ctx, &format!("{}.{}", at_ms / 1000, at_ms % 1000 / 100));
        vec![Cell::from(time), format_count(*writes).into()]
    };
    Table::new(ctx.t("drill-pace"), columns).with_rows(bars.iter().map(row))
}
