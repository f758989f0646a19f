//! The cluster: whether it can write, what it can lose, and the state of each node.

use super::{account, drills, zones};
use crate::{
    ask::Ask,
    door,
    part::{Act, Bit, Block, Cell, Column, Fact, Figure, Form, Line, Note, Page, Part, Shape, Sheet},
    part::{Table, Tone},
    problem::Problem,
    reply::Answer,
    site::{Health, Member},
    text::count,
};
use registry::{due, hold, money, outbox, person::Permission, tld};

/// A node that is this far behind is late.
const LATE_MS: i64 = 3000;
/// Backups are made at least daily, so an older one is a warning.
const OLD_BACKUP_MS: i64 = 2 * 86_400_000;

impl Health {
    fn voters(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.role == "voter")
    }

    /// How many voters can fail before the cluster stops writing.
    fn spare(&self) -> usize {
        let (all, up) = (self.voters().count(), self.voters().filter(|member| member.is_reachable).count());
        up.saturating_sub(all / 2 + 1)
    }
}

/// The state of the cluster in a line.
pub fn summary(ask: &Ask, health: &Health) -> Bit {
    let silent = health.members.iter().any(|member| !member.is_reachable);
    match health.leader {
        None => Bit::State(Tone::Bad, Shape::Square, ask.say("cluster-no-leader")),
        Some(_) if silent => Bit::warning(ask.say("cluster-silent")),
        Some(_) if health.voters().any(|member| member.is_disk_full) => Bit::warning(ask.say("cluster-disk")),
        Some(_) => Bit::fine(ask.say("cluster-works")),
    }
}

fn notes(ask: &Ask, health: &Health) -> Vec<Block> {
    let mut notes = Vec::new();
    let mut note = |tone, id: &str, node: u64| {
        let args = [("node", node.into())];
        let text = Line::from(Bit::Strong(ask.tell(id, &args))).and(ask.tell(&format!("{id}-text"), &args));
        notes.push(Note::new(tone, text).into());
    };
    if health.leader.is_none() {
        note(Tone::Bad, "alarm-no-leader", 0);
    }
    for member in &health.members {
        if !member.is_reachable {
            note(Tone::Warn, "alarm-silent", member.id);
        }
        if member.is_disk_full {
            note(Tone::Bad, "alarm-disk", member.id);
        }
    }
    notes
}

fn nodes(ask: &Ask, health: &Health) -> Table {
    let columns = vec![
        Column::key(ask.say("node")),
        Column::new(ask.say("role")),
        Column::number(ask.say("delay")),
        Column::number(ask.say("applied")).second(),
        Column::new(ask.say("clock")).third(),
    ];
    let newest = health.members.iter().filter_map(|member| member.state_time).max();
    let row = |member: &Member| {
        let leads = health.leader == Some(member.id);
        let id = if leads { "role-leader" } else { &format!("role-{}", member.role) };
        let role = match () {
            () if !member.is_reachable => Bit::State(Tone::Bad, Shape::Square, ask.say("no-answer")),
            () if leads => Bit::State(Tone::Ok, Shape::Diamond, ask.say(id)),
            () if member.role == "edge" => Bit::State(Tone::Ok, Shape::Ring, ask.say(id)),
            () => Bit::fine(ask.say(id)),
        };
        let behind = newest.zip(member.state_time).map(|(newest, own)| newest.0 - own.0);
        let delay: Line = match behind {
            _ if leads => Bit::Mute(ask.say("writes-first")).into(),
            None => Line::default(),
            Some(ms) if ms > LATE_MS => Bit::Toned(Tone::Warn, ask.texts.span(ms)).into(),
            Some(_) => ask.say("up-to-date").into(),
        };
        let here = (member.id == health.node).then(|| Bit::Tag(Tone::Plain, ask.say("you-are-here")));
        let clock = member.clock.clone().unwrap_or_default();
        vec![
            Cell::from(
                Line::from(Bit::Strong(ask.tell("node-number", &[("node", member.id.into())]))).and(here),
            ),
            role.into(),
            delay.into(),
            member.applied.map(count).into(),
            Bit::Mute(clock).into(),
        ]
    };
    Table::new(ask.say("nodes"), columns).with(health.members.iter().map(row))
}

/// Who led when, and for how long.
fn elections(ask: &Ask, health: &Health) -> Sheet {
    let columns = vec![
        Column::key(ask.say("election-winner")),
        Column::new(ask.say("since-when")),
        Column::new(ask.say("election-led")),
        Column::number(ask.say("election-term")).second(),
    ];
    let (mut table, mut next) = (Table::new(ask.say("elections"), columns), None::<i64>);
    for election in &health.elections {
        let led = match next.replace(election.at.0) {
            Some(end) => Bit::Text(ask.texts.span(end - election.at.0)),
            None if health.leader == Some(election.leader) => Bit::fine(ask.say("election-leads")),
            None => Bit::Mute(ask.say("not-known")),
        };
        table.push(vec![
            Cell::from(ask.tell("node-number", &[("node", election.leader.into())])),
            ask.texts.minute(election.at).into(),
            led.into(),
            count(election.term).into(),
        ]);
    }
    Sheet::new("elections", ask.say("elections")).hint(ask.say("elections-hint")).part(table)
}

/// The publication of the zones, the leader's other jobs, and the backups.
async fn safety(ask: &Ask) -> Result<Sheet, Problem> {
    let mut facts = Vec::new();
    for (name, tld) in tld::all(&ask.view)? {
        facts.push(Fact::new(format!(".{name}"), zones::publication(ask, &name, &tld.policy)?));
    }
    facts.extend(jobs(ask)?);
    facts.push(Fact::new(ask.say("backup"), backup(ask).await));
    Ok(Sheet::new("safety", ask.say("safety")).part(Part::Facts(facts)))
}

fn jobs(ask: &Ask) -> Result<Vec<Fact>, Problem> {
    let since = |id, at| Bit::warning(ask.tell(id, &[("date", ask.texts.minute(at).into())]));
    let deadlines = match due::is_due(&ask.view, ask.at().plus_ms(-LATE_MS))? {
        true => Bit::warning(ask.say("job-late")),
        false => Bit::fine(ask.say("up-to-date")),
    };
    let place = outbox::place(&ask.view)?;
    let mail = match &place.trouble {
        Some((at, why)) => Line::from(since("job-mail-stopped", *at)).and(Bit::Mute(why.to_string())),
        None => ask.tell("job-mail-sent", &[("n", place.counts_of(ask.at()).sent.into())]).into(),
    };
    let mut facts =
        vec![Fact::new(ask.say("job-deadlines"), deadlines).begins(), Fact::new(ask.say("job-mail"), mail)];
    if let Some(month) = money::next_to_close(&ask.view)? {
        let text = ask.tell("job-invoices-due", &[("month", account::month_name(ask, month).into())]);
        facts.push(Fact::new(ask.say("menu-invoices"), text));
    }
    if let Some(at) = hold::since(&ask.view)? {
        let line = Line::from(since("jobs-paused", at))
            .and(Bit::Code(admin::hint::complete("namingo-admin jobs resume")));
        facts.push(Fact::new(ask.say("jobs"), line));
    }
    Ok(facts)
}

/// The newest backup with its age.
async fn backup(ask: &Ask) -> Line {
    let status = match ask.site.cluster.backups().await {
        Ok(status) => status,
        Err(why) => return Line::from(Bit::warning(ask.say("backup-none"))).and(Bit::Mute(why)),
    };
    let now = ask.site.state.now();
    let mut line: Line = match &status.last {
        None => Bit::warning(ask.say("backup-none")).into(),
        Some(last) => {
            let (at, age) = (last.time.0, ask.texts.distance(now, last.time.0));
            let is_old = now.0 - at.0 > OLD_BACKUP_MS;
            let mib = last.octets.div_ceil(1 << 20);
            let args = [("date", ask.texts.minute(at).into()), ("n", mib.into())];
            Line::from(if is_old { Bit::warning(age) } else { Bit::fine(age) })
                .and(Bit::Mute(ask.tell("backup-made", &args)))
        }
    };
    if status.running {
        line = line.and(Bit::State(Tone::Info, Shape::Half, ask.say("backup-runs")));
    }
    match status.failure {
        Some(why) => line.and(Bit::warning(ask.say("backup-failed"))).and(why),
        None => line,
    }
}

pub async fn show(ask: Ask) -> Answer {
    let health = ask.site.cluster.health().await;
    let voters = health.voters().count() as u64;
    let (spare, applied) = (health.spare() as u64, health.members.iter().filter_map(|m| m.applied).max());
    let leader = match health.leader {
        Some(leader) => ask.tell("leader-is", &[("node", leader.into()), ("term", health.term.into())]),
        None => ask.say("leader-none"),
    };
    let needed = ask.tell("voters-needed", &[("n", (voters / 2 + 1).into()), ("all", voters.into())]);
    let figures = vec![
        Figure::new(ask.say("keeps-working"), ask.tell("any-nodes", &[("n", spare.into())]), needed),
        Figure::new(ask.say("changes-so-far"), count(applied.unwrap_or(0)), ask.say("changes-so-far-text")),
        Figure::new(ask.say("nodes"), count(health.members.len() as u64), ask.say("nodes-text")),
    ];
    let mut live = notes(&ask, &health);
    live.push(Block::Figures(figures));
    let pause = Bit::Pause { text: ask.say("pause"), other: ask.say("go-on") };
    let sheet = Sheet::new("nodes", ask.say("nodes")).hint(ask.say("nodes-hint")).end(pause);
    live.push(sheet.part(nodes(&ask, &health)).into());
    if !health.elections.is_empty() {
        live.push(elections(&ask, &health).into());
    }
    live.extend(drills::results(&ask)?.into_iter().map(Block::Sheet));
    let mut page = Page::new("cluster", ask.say("menu-cluster"))
        .lede(summary(&ask, &health))
        .lede(leader)
        .lede(ask.tell("cluster-name", &[("name", health.cluster.as_str().into())]))
        .block(Block::Live(live))
        .block(safety(&ask).await?)
        .block(super::jobs::sheet(&ask).await);
    if let Some(sheet) = drills::choice(&ask, voters) {
        page = page.block(sheet);
    }
    if ask.may(Permission::ClusterOperate) && voters > 1 {
        page = page.act(Act::new("/cluster/leader", ask.say("move-leader-open")).icon("swap"));
    }
    Ok(page.into())
}

/// Describes a hand-over before it happens.
pub async fn leader(ask: Ask) -> Answer {
    let rule = |term: &str| (ask.say(&format!("drill-{term}")), ask.say(&format!("move-leader-{term}")));
    let form = Form {
        action: "/cluster/leader".into(),
        button: ask.say("move-leader"),
        hint: ask.say("drill-start-hint"),
        ..Form::default()
    };
    let rules = vec![rule("happens"), rule("noticed"), rule("ends")];
    Ok(drills::outside_plan(&ask, ask.say("move-leader-title"), rules, form).into())
}

/// Hands over leadership. Writes pause for less than a tenth of a second.
pub async fn move_leader(ask: Ask) -> Answer {
    if let Some(page) = door::must_prove(&ask, "/cluster/leader")? {
        return Ok(page.into());
    }
    let moved = ask.site.cluster.move_leader().await;
    let note = match moved {
        Ok(to) => {
            tracing::info!(to, by = %ask.who()?.person.name, "leadership was handed over from the panel");
            Note::new(Tone::Ok, ask.tell("leader-moved", &[("node", to.into())]))
        }
        Err(why) => Note::new(Tone::Bad, ask.tell("leader-not-moved", &[("why", why.into())])),
    };
    let page = Page::new("cluster", ask.say("menu-cluster")).block(note);
    Ok(page.act(Act::new("/cluster", ask.say("back"))).into())
}
