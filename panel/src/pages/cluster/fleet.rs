//! The nodes and their recent warnings, on the cluster's page.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Section, Severity, Shape, Table},
    i18n::format_count,
    request_context::RequestContext,
};
use operations::cluster::{AwaitedNode, ClusterStatus, MemberState, MemberStatus, NodeHealth};
use std::cmp::Reverse;

/// Of each node, so that one can't hide the others.
const WARNINGS_SHOWN: usize = 5;

pub fn nodes_table(ctx: &RequestContext, cluster: &ClusterStatus) -> Table {
    let columns = vec![
        Column::key(ctx.t("node")),
        Column::new(ctx.t("role")),
        Column::new(ctx.t("state")),
        Column::number(ctx.t("delay")),
        Column::number(ctx.t("node-round-trip")).secondary(),
        Column::new(ctx.t("node-version")).secondary(),
        Column::number(ctx.t("node-disk")).secondary(),
        Column::number(ctx.t("node-memory")).tertiary(),
    ];
    let width = columns.len();

    let members = cluster.members.iter().map(|member| member_row(ctx, cluster, member));
    let awaited = cluster.awaited.iter().map(|node| awaited_row(ctx, node, width));
    Table::new(ctx.t("nodes"), columns).with_rows(members.chain(awaited))
}

pub fn name(ctx: &RequestContext, id: u64, label: Option<&str>) -> Line {
    let number = Inline::Strong(ctx.t_args("node-number", &[("node", id.into())]));
    Line::from(number).and(label.map(|label| Inline::Text(label.to_owned())))
}

/// The number and the label as one text.
pub fn short_name(ctx: &RequestContext, id: u64, label: Option<&str>) -> String {
    label.map_or_else(|| ctx.t_args("node-number", &[("node", id.into())]), |label| format!("{id} {label}"))
}

pub fn state(ctx: &RequestContext, member: &MemberStatus) -> Inline {
    let (severity, shape, text) = state_style(member);
    Inline::Status(severity, shape, ctx.t(text))
}

pub fn state_text_id(member: &MemberStatus) -> &'static str {
    state_style(member).2
}

fn state_style(member: &MemberStatus) -> (Severity, Shape, &'static str) {
    match member.state() {
        MemberState::Serving => (Severity::Ok, Shape::Dot, "node-serving"),
        MemberState::Starting => (Severity::Info, Shape::Half, "node-starting"),
        MemberState::Drained => (Severity::Idle, Shape::Ring, "node-drained"),
        MemberState::Behind => (Severity::Warn, Shape::Triangle, "node-behind"),
        MemberState::Stuck => (Severity::Error, Shape::Square, "node-stuck"),
        MemberState::NoCertificate => (Severity::Warn, Shape::Triangle, "node-no-certificate"),
        MemberState::DiskStalled => (Severity::Error, Shape::Square, "node-disk-stalled"),
        MemberState::Silent if member.has_revoked_certificate => {
            (Severity::Error, Shape::Square, "node-revoked-certificate")
        }
        MemberState::Silent => (Severity::Error, Shape::Square, "no-answer"),
        MemberState::Unknown => (Severity::Idle, Shape::Ring, "not-known"),
    }
}

fn member_row(ctx: &RequestContext, cluster: &ClusterStatus, member: &MemberStatus) -> Vec<Cell> {
    let here = (member.id == cluster.node).then(|| Inline::Tag(Severity::Neutral, ctx.t("you-are-here")));
    let address = member.addresses.get("raft").cloned().map(Inline::CodeBelow);
    let role = if cluster.leader == Some(member.id) {
        Inline::Status(Severity::Ok, Shape::Diamond, ctx.t("role-leader"))
    } else {
        Inline::Text(ctx.t(&format!("role-{}", member.role)))
    };
    let wrong_clock = member.clock.as_ref().filter(|clock| !clock.starts_with("agrees"));
    let wrong_clock = wrong_clock.map(|clock| Inline::Muted(format!("{}: {clock}", ctx.t("clock"))));
    let health = member.health.as_ref();

    vec![
        name(ctx, member.id, member.label.as_deref()).and(here).and(address).into(),
        role.into(),
        Line::from(state(ctx, member)).and(wrong_clock).into(),
        member.behind_s.map(|seconds| ctx.t_args("in-seconds", &[("n", seconds.into())])).into(),
        member.round_trip_ms.map(|ms| ctx.t_args("in-milliseconds", &[("n", ms.into())])).into(),
        member.version.clone().into(),
        health.and_then(|health| disk(ctx, health)).into(),
        health.and_then(|health| health.memory_bytes).map(size).into(),
    ]
}

fn awaited_row(ctx: &RequestContext, node: &AwaitedNode, width: usize) -> Vec<Cell> {
    let mut row = vec![
        name(ctx, node.id, node.label.as_deref()).and(node.address.clone().map(Inline::CodeBelow)).into(),
        ctx.t(&format!("role-{}", node.role)).into(),
        Inline::warning(ctx.t("node-awaited")).into(),
    ];
    row.resize_with(width, || Line::default().into());
    row
}

fn disk(ctx: &RequestContext, health: &NodeHealth) -> Option<Inline> {
    let free = health.disk_free_bytes?;
    let all = health.disk_size_bytes?;
    let text = ctx.t_args("node-disk-free", &[("free", size(free).into()), ("all", size(all).into())]);
    // The alert DiskAlmostFull has the same limit.
    Some(if free < all / 10 { Inline::warning(text) } else { Inline::Text(text) })
}

fn size(bytes: u64) -> String {
    if bytes < 10 << 30 {
        format!("{} MiB", format_count(bytes >> 20))
    } else {
        format!("{} GiB", format_count(bytes >> 30))
    }
}

pub fn warnings_card(ctx: &RequestContext, cluster: &ClusterStatus) -> Option<Card> {
    let mut warnings = Vec::new();
    for member in &cluster.members {
        let own = member.health.iter().flat_map(|health| &health.warnings).take(WARNINGS_SHOWN);
        warnings.extend(own.map(|warning| (member, warning)));
    }
    if warnings.is_empty() {
        return None;
    }
    warnings.sort_by_key(|(_, warning)| Reverse(warning.time));

    let columns =
        vec![Column::key(ctx.t("node")), Column::new(ctx.t("time")), Column::new(ctx.t("node-warning"))];
    let summary = ctx.t_args("node-warnings-show", &[("n", warnings.len().into())]);
    let rows = warnings.into_iter().map(|(member, warning)| {
        vec![
            Cell::from(name(ctx, member.id, member.label.as_deref())),
            ctx.texts.date_time(warning.time.0).into(),
            warning.text.as_str().into(),
        ]
    });
    let table = Table::new(ctx.t("node-warnings"), columns).with_rows(rows);
    let card = Card::new("warnings", ctx.t("node-warnings")).hint(ctx.t("node-warnings-hint"));
    Some(card.section(Section::Folded(summary, table)))
}
