//! The cluster: whether it can write, what it can lose, and the state of each node.

use super::{drill_result, drills, fleet, picture, problems};
use crate::{
    auth::login,
    components::{
        Alert, Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Property, Section, Severity,
        Shape, Stat, Table,
    },
    forms::{Text, form},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, billing::account_statement},
    request_context::RequestContext,
    server,
};
use operations::{
    cluster::{ClusterStatus, MemberState, NodeProblem},
    node_control::ElectionRecord,
};
use registry::{
    DAY_MS, Timestamp, auth::Permission, billing, cluster::drill_results::Drill, engine::scheduler,
    mail::outbox, repository::restore_hold, tld,
};

/// Scheduled tasks that are this far behind are shown as late.
const LAG_WARNING_MS: i64 = 3000;
/// Backups are made at least daily, so an older one is a warning.
const BACKUP_WARNING_MS: i64 = 2 * DAY_MS;

form! {
    struct TransferForm(ctx, term: u64) {
        term: Text => hidden(term),
    }
}

/// How many voters can fail before the cluster stops writing.
fn fault_tolerance(health: &ClusterStatus) -> usize {
    // A stuck or cut link between two current voters can make a third one indispensable.
    if !health.voters().all(|voter| health.can_stop(voter.id)) {
        return 0;
    }
    health.current_voters().count().saturating_sub(health.majority())
}

/// The state of the cluster in a line.
pub fn summary(ctx: &RequestContext, health: &ClusterStatus) -> Inline {
    let has_unreachable = health.members.iter().any(|member| !member.reachable);
    let is_degraded = |state: MemberState| state.is_available() && state != MemberState::Serving;
    let problems = health.problems();
    let has_stalled_writes = problems.iter().any(|problem| {
        matches!(problem, NodeProblem::WritesStalled { .. } | NodeProblem::SteppingAside { .. })
    });

    match health.leader {
        None => Inline::Status(Severity::Error, Shape::Square, ctx.t("cluster-no-leader")),
        Some(_) if has_stalled_writes => {
            Inline::Status(Severity::Error, Shape::Square, ctx.t("cluster-writes-stalled"))
        }
        Some(_) if problems.iter().any(|problem| problem.is_failure()) => {
            Inline::Status(Severity::Error, Shape::Square, ctx.t("cluster-disk-or-link"))
        }
        Some(_) if has_unreachable => Inline::warning(ctx.t("cluster-silent")),
        Some(_) if health.voters().any(|member| member.disk_full) => Inline::warning(ctx.t("cluster-disk")),
        Some(_) if !problems.is_empty() => Inline::warning(ctx.t("cluster-disk-or-link")),
        Some(_) if !health.drained_services().is_empty() => Inline::warning(ctx.t("cluster-drained")),
        Some(_) if health.members.iter().any(|member| is_degraded(member.state())) => {
            Inline::warning(ctx.t("cluster-degraded"))
        }
        Some(_) => crate::pages::doctor::summary(ctx),
    }
}

fn health_alerts(ctx: &RequestContext, health: &ClusterStatus) -> Vec<Block> {
    let mut alerts = Vec::new();
    let mut alert = |severity, id: &str, node: u64| {
        let args = [("node", node.into())];
        let text =
            Line::from(Inline::Strong(ctx.t_args(id, &args))).and(ctx.t_args(&format!("{id}-text"), &args));
        alerts.push(Alert::new(severity, text).into());
    };
    if health.leader.is_none() {
        alert(Severity::Error, "alarm-no-leader", 0);
    }
    for member in &health.members {
        if !member.reachable {
            alert(Severity::Warn, "alarm-silent", member.id);
        }
        if member.state() == MemberState::Stuck {
            alert(Severity::Error, "alarm-stuck", member.id);
        }
        if member.disk_full {
            alert(Severity::Error, "alarm-disk", member.id);
        }
    }
    alerts
}

/// Who led when, and for how long.
fn elections_card(ctx: &RequestContext, health: &ClusterStatus, elections: &[ElectionRecord]) -> Card {
    let columns = vec![
        Column::key(ctx.t("election-winner")),
        Column::new(ctx.t("field-since")),
        Column::new(ctx.t("election-led")),
        Column::number(ctx.t("election-term")).secondary(),
    ];
    let mut table = Table::new(ctx.t("elections"), columns);
    let mut next = None::<i64>;
    for election in elections {
        let led = match next.replace(election.at.0) {
            Some(end) => Inline::Text(ctx.texts.duration(end - election.at.0)),
            None if health.leader == Some(election.leader) => Inline::ok(ctx.t("election-leads")),
            None => Inline::Muted(ctx.t("not-known")),
        };
        table.push(vec![
            Cell::from(ctx.t_args("node-number", &[("node", election.leader.into())])),
            ctx.texts.date_time(election.at).into(),
            led.into(),
            format_count(election.term).into(),
        ]);
    }

    let label = ctx.t_args("elections-show", &[("n", elections.len().into())]);
    Card::new("elections", ctx.t("elections"))
        .hint(ctx.t("elections-hint"))
        .section(Section::Folded(label, table))
}

/// The publication of the zones, the leader's other jobs, and the backups.
async fn services_card(ctx: &RequestContext) -> Result<Card, PageError> {
    let mut properties = Vec::new();
    for (name, tld) in tld::all(&ctx.view)? {
        properties.push(Property::new(
            format!(".{name}"),
            pages::tld::publication_status(ctx, &name, &tld.policy)?,
        ));
    }
    properties.extend(job_properties(ctx)?);
    properties.push(Property::new(ctx.t("backup"), backup_status(ctx).await));
    Ok(Card::new("safety", ctx.t("safety")).section(Section::Properties(properties)))
}

fn job_properties(ctx: &RequestContext) -> Result<Vec<Property>, PageError> {
    let since = |id, at| Inline::warning(ctx.t_args(id, &[("date", ctx.texts.date_time(at).into())]));
    let deadlines = match scheduler::is_due(&ctx.view, ctx.state_time().plus_ms(-LAG_WARNING_MS))? {
        true => Inline::warning(ctx.t("job-late")),
        false => Inline::ok(ctx.t("up-to-date")),
    };
    let cursor = outbox::load_cursor(&ctx.view)?;
    let mail = match &cursor.server_error {
        Some((at, error)) => Line::from(since("job-mail-stopped", *at)).and(Inline::Muted(error.to_string())),
        None => ctx.t_args("job-mail-sent", &[("n", cursor.counts_of(ctx.state_time()).sent.into())]).into(),
    };

    let mut properties = vec![
        Property::new(ctx.t("job-deadlines"), deadlines).starts_group(),
        Property::new(ctx.t("job-mail"), mail),
    ];

    if let Some(month) = billing::next_to_close(&ctx.view)? {
        let text =
            ctx.t_args("job-invoices-due", &[("month", account_statement::month_name(ctx, month).into())]);
        properties.push(Property::new(ctx.t("menu-invoices"), text));
    }
    if let Some(at) = restore_hold::since(&ctx.view)? {
        let line = Line::from(since("jobs-paused", at)).and(Inline::Code(
            operations::values::command_hint::complete("namingo-admin restore-hold resume"),
        ));
        properties.push(Property::new(ctx.t("jobs"), line));
    }
    Ok(properties)
}

/// The newest backup with its age.
async fn backup_status(ctx: &RequestContext) -> Line {
    let status = match ctx.panel.services.control.backup_status().await {
        Ok(status) => status,
        Err(error) => {
            return Line::from(Inline::warning(ctx.t("backup-none"))).and(Inline::Muted(error.to_string()));
        }
    };

    let now = ctx.panel.services.backend.now();
    let mut line: Line = match &status.last {
        None => Inline::warning(ctx.t("backup-none")).into(),
        Some(last) => {
            let at = last.time.0;
            let age = ctx.texts.relative_time(now, last.time.0);
            let is_old = now.0 - at.0 > BACKUP_WARNING_MS;
            let mib = last.octets.div_ceil(1 << 20);
            let args = [("date", ctx.texts.date_time(at).into()), ("n", mib.into())];
            Line::from(if is_old { Inline::warning(age) } else { Inline::ok(age) })
                .and(Inline::Muted(ctx.t_args("backup-made", &args)))
        }
    };

    if status.running {
        line = line.and(Inline::Status(Severity::Info, Shape::Half, ctx.t("backup-runs")));
    }
    match status.failure {
        Some(error) => line.and(Inline::warning(ctx.t("backup-failed"))).and(error),
        None => line,
    }
}

/// The picture of the nodes. `in_drill` are those in which a running drill has caused its fault.
fn nodes_card(ctx: &RequestContext, health: &ClusterStatus, in_drill: &[u64]) -> Card {
    let pause = Inline::Pause { text: ctx.t("pause"), other: ctx.t("go-on") };
    let mut card = Card::new("nodes", ctx.t("nodes")).hint(ctx.t("nodes-hint")).header_end(pause);
    card = card.section(picture::draw(ctx, health, in_drill));

    for node in &health.awaited {
        let name = fleet::short_name(ctx, node.id, node.label.as_deref());
        card = card.footer(Inline::warning(format!("{name}: {}", ctx.t("node-awaited"))));
    }
    if health.members.len() > 1 {
        let text = if health.has_simulated_distances { "picture-simulated" } else { "picture-round-trips" };
        card = card.footer(ctx.t_args(text, &[("node", health.node.into())]));
    }
    card
}

fn stats(ctx: &RequestContext, health: &ClusterStatus) -> Vec<Stat> {
    let voters = health.voters().count();
    let spare = ctx.t_args("any-nodes", &[("n", fault_tolerance(health).into())]);
    let needed = ctx.t_args("voters-needed", &[("n", health.majority().into()), ("all", voters.into())]);
    let applied = health.members.iter().filter_map(|member| member.applied).max();
    vec![
        Stat::new(ctx.t("keeps-working"), spare, needed),
        Stat::new(ctx.t("changes-so-far"), format_count(applied.unwrap_or(0)), ctx.t("changes-so-far-text")),
        Stat::new(ctx.t("nodes"), format_count(health.members.len() as u64), ctx.t("nodes-text")),
    ]
}

/// The header and the blocks that scripts refresh.
fn live_page(ctx: &RequestContext, health: &ClusterStatus, drill: Option<&(Timestamp, Drill)>) -> Page {
    let running = drill.map(|(_, drill)| drill).filter(|drill| drill.is_running);
    let in_drill = running.map_or(&[][..], |drill| &drill.details.affected);
    let result = drill.map(|(began, drill)| Block::from(drill_result::last_card(ctx, health, *began, drill)));
    let alerts = health_alerts(ctx, health).into_iter().chain(problems::alerts(ctx, health));

    // The alerts that a drill causes come and go, and would move its chart.
    let mut blocks = vec![Block::from(nodes_card(ctx, health, in_drill))];
    if running.is_some() {
        blocks.extend(result.into_iter().chain(alerts));
    } else {
        blocks.extend(alerts.chain(result));
    }
    blocks.push(Block::Stats(stats(ctx, health)));
    blocks.extend(fleet::warnings_card(ctx, health).map(Block::Card));

    let leader = match health.leader {
        Some(leader) => ctx.t_args("leader-is", &[("node", leader.into()), ("term", health.term.into())]),
        None => ctx.t("leader-none"),
    };
    let every_s = if running.is_some() { 1 } else { 2 };
    Page::new("cluster", ctx.t("menu-cluster"))
        .subtitle(summary(ctx, health))
        .subtitle(leader)
        .subtitle(ctx.t_args("cluster-name", &[("name", health.cluster_name.as_str().into())]))
        .block(Block::Live { blocks, every_s, url: "/cluster?part=live" })
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let health = ctx.panel.services.control.prompt_cluster_status().await;
    let drills = drill_result::newest(&ctx)?;
    let mut page = live_page(&ctx, &health, drills.first());
    // The rest asks every node for its jobs, and the backup location for its newest backup. It also has TLDs and the
    // errors of jobs, which are not for a user who may have been removed.
    if ctx.query.get("part") == "live" || server::is_behind(&ctx.view, ctx.panel.services.backend.now()) {
        return Ok(page.into());
    }

    if let Some(leader) = health.leader.filter(|leader| ctx.query.get("moved").parse::<u64>() == Ok(*leader))
    {
        page = page.alert(Alert::new(Severity::Ok, ctx.t_args("leader-moved", &[("node", leader.into())])));
    }

    let voters = health.voters().count() as u64;
    let drill_cards = [
        drills::start_form(&ctx, voters),
        drill_result::earlier_card(&ctx, drills.get(1..).unwrap_or_default()),
    ];
    page.blocks.extend(drill_cards.into_iter().flatten().map(Block::Card));
    page = page.block(services_card(&ctx).await?).block(super::jobs::card(&ctx, &health).await);

    let elections = ctx.panel.services.control.elections();
    if !elections.is_empty() {
        page = page.block(elections_card(&ctx, &health, &elections));
    }
    if ctx.has_permission(Permission::ClusterDrill) && voters > 1 {
        page = page.button(Button::new("#drills", ctx.t("drill-open")));
    }
    if ctx.has_permission(Permission::ClusterOperate) && voters > 1 {
        page = page.button(Button::new("/cluster/leader", ctx.t("move-leader-open")).icon("swap"));
    }
    Ok(page.into())
}

/// Describes a leadership transfer before it happens.
pub async fn preview_leader_transfer(ctx: RequestContext) -> PageResult {
    let rule = |term: &str| (ctx.t(&format!("drill-{term}")), ctx.t(&format!("move-leader-{term}")));
    let health = ctx.panel.services.control.prompt_cluster_status().await;
    let form = Form::new("/cluster/leader", TransferForm::fields(&ctx, health.term), ctx.t("move-leader"));
    let rules = vec![rule("happens"), rule("noticed"), rule("ends")];
    Ok(drills::manual_preview(&ctx, ctx.t("move-leader-title"), rules, form).into())
}

/// Transfers leadership. Writes pause for less than a tenth of a second.
pub async fn transfer_leadership(ctx: RequestContext) -> PageResult {
    login::require_step_up(&ctx, "/cluster/leader")?;
    let page = Page::new("cluster", ctx.t("menu-cluster")).button(Button::new("/cluster", ctx.t("back")));

    // The journal has no row of a transfer, so only the term shows that this form may have made one at another node.
    let term = ctx.panel.services.control.prompt_cluster_status().await.term;
    let Some(shown) = TransferForm::parse(&ctx)?.term.parse::<u64>().ok().filter(|shown| *shown <= term)
    else {
        return Ok(PageResponse::Redirect("/cluster/leader".into()));
    };
    if shown < term {
        return Ok(PageResponse::form_error(page, ctx.t("leader-changed-since")));
    }

    match ctx.log.action(ctx.panel.services.control.transfer_leader(None)).await {
        Ok(to) => {
            tracing::info!(to, by = %ctx.current_user()?.user.name, "leadership was handed over from the panel");
            Ok(PageResponse::Redirect(format!("/cluster?moved={to}")))
        }
        Err(error) => {
            let text = ctx.t_args("leader-not-moved", &[("why", error.to_string().into())]);
            Ok(PageResponse::form_error(page, text))
        }
    }
}
