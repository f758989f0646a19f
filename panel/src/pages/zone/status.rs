//! The published zones: their servers, their keys, the stage of a rollover, and what to do next.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Page, Property, Section, Severity, Shape, Table},
    i18n::format_count,
    page_response::PageResult,
    request_context::RequestContext,
};
use operations::{
    Query,
    zone::{ListZones, SecondaryView, SigningView, ZoneKeyView, ZoneState, ZoneView},
};
use registry::zone::{KeyRole, NextStepKind};

pub async fn show(ctx: RequestContext) -> PageResult {
    let mut zones = ListZones {}.run(&ctx.operation_context()?).await?;
    zones.sort_by_key(|zone| {
        (zone.serial.is_none(), zone.dnssec.as_ref().is_none_or(|signing| signing.problems.is_empty()))
    });
    let page = Page::new("dns", ctx.t("menu-dns")).subtitle(ctx.t("dns-subtitle"));
    Ok(zones.iter().map(|zone| card(&ctx, zone)).fold(page, Page::block).into())
}

fn card(ctx: &RequestContext, zone: &ZoneView) -> Card {
    let text = ctx.t(&format!("dns-state-{}", zone.state));
    let state = match zone.state {
        ZoneState::Published => Inline::ok(text),
        ZoneState::Frozen | ZoneState::Held => Inline::warning(text),
        ZoneState::Unpublished => Inline::Status(Severity::Idle, Shape::Ring, text),
    };
    let card = Card::new(format!("zone-{}", zone.zone), format!(".{}", zone.zone)).header_end(state);
    let Some(serial) = zone.serial else { return card.section(Line::from(ctx.t("dns-unpublished-hint"))) };

    let published = zone.published.map(|at| Inline::Muted(ctx.texts.date_time(at.0)));
    let mut properties = vec![
        Property::new(ctx.t("dns-serial"), Line::from(Inline::Code(serial.to_string())).and(published)),
        Property::new(ctx.t("dns-delegations"), format_count(zone.delegations)),
    ];
    properties.extend(zone.concern.clone().map(|concern| Property::new(ctx.t("dns-concern"), concern)));
    if !zone.withheld.is_empty() && crate::routes::can_open(ctx, super::withheld_removals::ROUTE) {
        let link = Inline::link(format!("/zones/{}/withheld", zone.zone), ctx.t("inbox-withheld-button"));
        properties.push(Property::new(ctx.t("dns-next"), link));
    }

    let mut sections = Vec::new();
    match &zone.dnssec {
        Some(signing) => {
            properties.extend(signing_properties(ctx, &zone.zone, signing));
            sections = signing_sections(ctx, &zone.zone, signing);
        }
        None => {
            let line = Line::from(ctx.t("dns-stage-unsigned")).and(Inline::Muted(ctx.t("dns-unsigned-hint")));
            properties.push(Property::new(
                "DNSSEC".into(),
                line.and(Inline::Code("namingo-admin zone config --output DIR".into())),
            ));
        }
    }

    if !zone.secondaries.is_empty() {
        let titles = ["dns-provider", "dns-serial", "state"].map(|id| Column::new(ctx.t(id)));
        let columns = [Column::key(ctx.t("dns-server"))].into_iter().chain(titles).collect();
        let rows = zone.secondaries.iter().map(|server| server_row(ctx, server));
        sections.push(Section::Table(
            Table::new(format!("{} .{}", ctx.t("dns-servers"), zone.zone), columns).with_rows(rows),
        ));
    }

    sections.into_iter().fold(card.section(Section::Properties(properties)), Card::section)
}

fn signing_properties(ctx: &RequestContext, zone: &str, signing: &SigningView) -> Vec<Property> {
    let stage = ctx.t(&format!("dns-stage-{}", signing.stage.as_str().replace('_', "-")));
    let checked = ctx.t_args("dns-checked", &[("time", ctx.texts.date_time(signing.checked.0).into())]);
    let stage = if signing.problems.is_empty() { Inline::ok(stage) } else { Inline::warning(stage) };
    let mut properties =
        vec![Property::new("DNSSEC".into(), Line::from(stage).and(Inline::Muted(checked))).starts_group()];
    properties.extend(
        signing
            .signatures_expire
            .map(|at| Property::new(ctx.t("dns-valid-until"), ctx.texts.date_time(at.0))),
    );

    for problem in &signing.problems {
        let id = format!("dns-problem-{}", problem.kind.replace('_', "-"));
        let text = ctx
            .texts
            .find(&id, &[("subject", problem.subject.clone().into())])
            .unwrap_or_else(|| problem.message.clone());
        let is_outage = ["ds_mismatch", "signature_invalid"].contains(&problem.kind.as_str());
        let line = if is_outage { Inline::Colored(Severity::Error, text) } else { Inline::Text(text) };
        properties.push(Property::new(ctx.t("dns-problem"), line));
    }

    let next = match (signing.next_step.known(), signing.retire_after) {
        (_, Some(at)) => {
            Line::from(ctx.t_args("dns-next-retire", &[("time", ctx.texts.date_time(at.0).into())]))
                .and(Inline::Code(format!("knotc zone-ksk-submitted {zone}")))
        }
        (Some(NextStepKind::SetDs), _) => Inline::Strong(ctx.t("dns-next-set-ds")).into(),
        (Some(NextStepKind::Wait), _) => ctx.t("dns-next-wait").into(),
        _ if signing.problems.is_empty() => ctx.t("dns-next-nothing").into(),
        _ => ctx.t("dns-next-repair").into(),
    };
    properties.push(Property::new(ctx.t("dns-next"), next));
    properties
}

fn signing_sections(ctx: &RequestContext, zone: &str, signing: &SigningView) -> Vec<Section> {
    let mut sections = Vec::new();
    if !signing.wanted_ds.is_empty() {
        let records = signing.wanted_ds.iter().map(|ds| Line::from(Inline::Code(format!("{zone}. DS {ds}"))));
        sections.push(Section::Paragraphs(records.collect()));
    }

    let row = |key: &ZoneKeyView| -> Vec<Cell> {
        let signs = match (key.signs_keys, key.signs_zone) {
            (_, true) => "dns-signs-zone",
            (true, false) => "dns-signs-keys",
            (false, false) => "dns-signs-nothing",
        };
        let in_parent = match (&signing.parent_ds, key.in_parent) {
            _ if key.role == KeyRole::Zsk => String::new(),
            (None, _) => ctx.t("dns-in-parent-unknown"),
            (Some(_), true) => ctx.t("dns-in-parent-yes"),
            (Some(_), false) => ctx.t("dns-in-parent-no"),
        };
        let tag = Inline::Code(key.tag.to_string());
        let algorithm = key.algorithm.to_string();
        vec![tag.into(), key.role.to_string().into(), algorithm.into(), ctx.t(signs).into(), in_parent.into()]
    };

    if !signing.keys.is_empty() {
        let titles =
            ["dns-key-role", "dns-algorithm", "dns-signs", "dns-in-parent"].map(|id| Column::new(ctx.t(id)));
        let columns = [Column::key(ctx.t("dns-key-tag"))].into_iter().chain(titles).collect();
        let table = Table::new(format!("{} .{zone}", ctx.t("dns-keys")), columns);
        sections.push(Section::Table(table.with_rows(signing.keys.iter().map(row))));
    }
    sections
}

fn server_row(ctx: &RequestContext, server: &SecondaryView) -> Vec<Cell> {
    let state = match (&server.error, server.behind_s) {
        (Some(_), _) => Inline::Status(Severity::Error, Shape::Square, ctx.t("dns-server-failing")),
        (None, Some(seconds)) => Inline::warning(ctx.t_args("dns-server-behind", &[("n", seconds.into())])),
        (None, None) if server.unchecked => Inline::Muted(ctx.t("dns-server-unknown")),
        (None, None) => Inline::ok(ctx.t("dns-server-current")),
    };
    let owner = server.extra_address_of.clone();
    let owner = owner.map(|first| Inline::Muted(ctx.t_args("dns-server-extra", &[("server", first.into())])));
    vec![
        Line::from(Inline::Code(server.address.clone())).and(owner).into(),
        server.provider.clone().into(),
        server.serial.map(|serial| serial.to_string()).unwrap_or_default().into(),
        Line::from(state).and(server.error.clone().map(Inline::Muted)).into(),
    ]
}
