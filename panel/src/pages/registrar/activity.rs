//! What a registrar does now: its domains, funds, EPP sessions and refusals. Each figure leads to its details.

use super::epp_log;
use crate::{
    components::{Alert, Block, Card, Cell, Column, Inline, Line, Severity, Stat, Table},
    i18n::format_count,
    page_error::PageError,
    pages::{billing::account_statement, domain},
    request_context::RequestContext,
    routes::can_open,
    server::percent_encode,
};
use command_log::CommandSearch;
use operations::node_control::EppSessions;
use registry::{
    DAY_MS, RegistrarId, Timestamp, audit::daily_usage_counts, auth::Permission, billing,
    registrar::Registrar, types::time, view::DomainFilter,
};

/// For how long a refused login is shown, if no other has succeeded since.
const RECENT_MS: i64 = 7 * DAY_MS;

/// The blocks at the top of a registrar's page, and the card with its sessions.
pub async fn blocks(
    ctx: &RequestContext,
    id: RegistrarId,
    registrar: &Registrar,
) -> Result<(Vec<Block>, Option<Card>), PageError> {
    let handle = percent_encode(&registrar.handle);
    let mut stats = Vec::new();
    let filter = DomainFilter { registrar: Some(registrar.handle.clone()), ..DomainFilter::default() };
    let names = Stat::new(ctx.t("names"), domain::count_label(ctx, &filter)?, ctx.t("names-text"));
    stats.push(if can_open(ctx, "/domains") {
        names.link(format!("/domains?q=registrar:{handle}"))
    } else {
        names
    });

    if ctx.has_permission(Permission::AccountRead) {
        let to = if ctx.is_staff() { format!("/registrars/{handle}/account") } else { "/account".to_owned() };
        for (currency, account) in billing::accounts(&ctx.view, id)? {
            let amount = |units| account_statement::format_amount(currency, units);
            let available = format!("{} {currency}", amount(account.available()));
            let text = ctx.t_args("support-available", &[("amount", available.into())]);
            let stat = Stat::new(ctx.t("balance"), amount(account.balance), text).link(to.as_str());
            stats.push(Stat { unit: currency.to_string(), ..stat });
        }
    }

    if !ctx.has_permission(Permission::EppRead) {
        return Ok((vec![Block::Stats(stats)], None));
    }

    let ((sessions, unreachable), alert) =
        tokio::join!(ctx.panel.services.control.epp_sessions(id), login_alert(ctx, id, &registrar.handle));
    let open = format_count(sessions.iter().map(|some| u64::from(some.count)).sum());
    let limit = ctx.t_args("support-sessions-limit", &[("n", i64::from(registrar.sessions_max).into())]);
    stats.push(Stat::new(ctx.t("epp-sessions"), open, limit).link("#sessions"));

    let days = daily_usage_counts::days(&ctx.view, Some(id), time::day_of(ctx.state_time()), 7)?;
    let (refused, all) =
        days.iter().fold((0, 0), |(refused, all), day| (refused + day.refused, all + day.commands));
    let text = ctx.t_args("support-refused-text", &[("n", all.into())]);
    stats.push(
        Stat::new(ctx.t("support-refused"), format_count(refused), text)
            .link(format!("/epp?registrar={handle}")),
    );

    let blocks = alert.map(Block::Alert).into_iter().chain([Block::Stats(stats)]).collect();
    Ok((blocks, Some(sessions_card(ctx, &handle, &sessions, &unreachable))))
}

/// Says why the registrar's last EPP login was refused, if it was.
pub async fn login_alert(ctx: &RequestContext, id: RegistrarId, handle: &str) -> Option<Alert> {
    if !ctx.has_permission(Permission::EppRead) {
        return None;
    }

    let now = ctx.panel.services.backend.now();
    let search = CommandSearch {
        registrar: Some(id.0),
        words: vec!["command:login".into()],
        since: Some(now.0 - RECENT_MS),
        rows: 10,
        ..CommandSearch::default()
    };

    // Finding an accepted login means reading all commands, so only those since the last refused one are read.
    let control = &ctx.panel.services.control;
    let refused = control.command_log(CommandSearch { refused: true, ..search.clone() }).await;
    let since = Some(refused.records.first()?.arrived());
    let found = control.command_log(CommandSearch { since, ..search }).await;
    let last = found.records.into_iter().find(|record| record.verb == "login")?;
    if !last.is_refused() {
        return None;
    }

    let args = [
        ("when", ctx.texts.relative_time(now, Timestamp(last.at)).into()),
        ("address", last.address.as_str().into()),
    ];
    let to =
        format!("/epp?only=logins&registrar={}&id={}", percent_encode(handle), percent_encode(&last.svtrid));
    let line = Line::from(Inline::Strong(ctx.t_args("support-login-refused", &args)))
        .and(epp_log::reason(ctx, &last))
        .and(Inline::link(to, ctx.t("details")));
    Some(Alert::new(Severity::Warn, line))
}

fn sessions_card(ctx: &RequestContext, handle: &str, sessions: &[EppSessions], unreachable: &[u64]) -> Card {
    let logins = Inline::link(format!("/epp?only=logins&registrar={handle}"), ctx.t("epp-logins"));
    let mut card = Card::new("sessions", ctx.t("epp-sessions")).header_end(logins);
    if !unreachable.is_empty() {
        let nodes = unreachable.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
        card = card.footer(ctx.t_args("support-sessions-missing", &[("nodes", nodes.into())]));
    }
    if sessions.is_empty() {
        return card.section(Line::from(Inline::Muted(ctx.t("support-sessions-none"))));
    }

    let columns = vec![
        Column::key(ctx.t("epp-client-address")),
        Column::new(ctx.t("node")).secondary(),
        Column::new(ctx.t("field-since")),
        Column::number(ctx.t("epp-sessions")),
    ];
    let row = |some: &EppSessions| {
        vec![
            Cell::from(Inline::Code(some.address.clone())),
            some.node.to_string().into(),
            ctx.texts.date_time(some.since).into(),
            format_count(some.count.into()).into(),
        ]
    };
    card.section(Table::new(ctx.t("epp-sessions"), columns).with_rows(sessions.iter().map(row)))
}
