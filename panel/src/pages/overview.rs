//! The first page: what needs a person, then figures and charts.

use super::{cluster, domains};
use crate::{
    ask::Ask,
    expiries::{self, Weeks},
    part::{
        Act, Bit, Block, Cell, Chart, Column, Figure, Line, Note, Page, Part, Shape, Sheet, Table, Todo,
        Tone, chart::Series,
    },
    problem::Problem,
    reply::Answer,
    text::count,
};
use registry::{
    Timestamp,
    money::{Account, Currency},
    person::Permission,
    registrar,
    usage::{self, Usage},
    view::{DomainFilter, objects},
};

const DAY_MS: i64 = 86_400_000;
const MONTH_MS: i64 = 30 * DAY_MS;
/// About a month.
const SOON_WEEKS: usize = 4;
const LISTED_MAX: usize = 5;
/// Days in a chart.
const DAYS: i64 = 30;

pub async fn show(ask: Ask) -> Answer {
    if ask.is_staff() { staff(&ask).await } else { portal(&ask).await }
}

fn figure(ask: &Ask, id: &str, value: String) -> Figure {
    Figure::new(ask.say(id), value, ask.say(&format!("{id}-text")))
}

/// Everything that waits for the reader, next deadline first.
fn waiting(ask: &Ask, mut tasks: Vec<(Timestamp, Todo)>) -> Sheet {
    tasks.sort_by_key(|(at, _)| *at);
    let sheet = Sheet::new("tasks", ask.say("waiting-for-you"));
    if tasks.is_empty() {
        return sheet.part(Line::from(ask.say("waiting-none")));
    }
    sheet
        .hint(ask.say("most-urgent-first"))
        .part(Part::Todo(tasks.into_iter().map(|(_, item)| item).collect()))
}

fn transfers(ask: &Ask) -> Result<Vec<(Timestamp, Todo)>, Problem> {
    if !ask.may(Permission::DomainRead) {
        return Ok(Vec::new());
    }
    let own = ask.registrar();
    let all = objects::transfers(&ask.view, own);
    let to_answer = all
        .filter(|item| !item.as_ref().is_ok_and(|(_, domain)| own.is_some_and(|own| domain.sponsor != own)));
    let to_answer = to_answer.take(LISTED_MAX).collect::<Result<Vec<_>, _>>()?;
    let task = |(name, domain): (registry::DomainName, registry::domain::Domain)| {
        let transfer = *domain.pending_transfer()?;
        let (readable, at) = (domains::unicode(&name), transfer.action);
        let title = ask.tell("task-transfer", &[("name", readable.into())]);
        let id = if transfer.unanswered.is_approval() { "task-transfer-goes" } else { "task-transfer-stays" };
        let title = Bit::link(domains::path(name.as_str()), title).into();
        let when = ask.texts.distance(ask.at(), at).into();
        Some((at, Todo { tone: Tone::Warn, shape: Shape::Triangle, title, text: ask.say(id), when }))
    };
    Ok(to_answer.into_iter().filter_map(task).collect())
}

async fn staff(ask: &Ask) -> Answer {
    let health = ask.site.cluster.health().await;
    let mut tasks = transfers(ask)?;
    if crate::routes::may_see(ask, "/approvals") {
        for (number, waits) in super::approvals::waiting(ask)?.into_iter().take(LISTED_MAX) {
            let title = ask.tell("task-approval", &[("what", waits.object.as_str().into())]);
            let item = Todo {
                tone: Tone::Warn,
                shape: Shape::Half,
                title: Bit::link(format!("/approvals/{number}"), title).into(),
                text: ask.say("task-approval-text"),
                when: ask.texts.distance(ask.at(), waits.until).into(),
            };
            tasks.push((waits.until, item));
        }
    }
    let now = ask.texts.minute(ask.site.state.now());
    let mut page =
        Page::new("overview", ask.say("menu-overview")).lede(now).lede(cluster::summary(ask, &health));
    let mut figures = Vec::new();
    let weeks = expiries(ask).await?;
    if ask.may(Permission::DomainRead) {
        figures.push(figure(ask, "names", domains::counted(ask, &DomainFilter::default())?));
        figures.extend(weeks.map(|weeks| soon(ask, &weeks)));
    }
    figures.push(figure(ask, "registrars", count(registrar::all(&ask.view)?.len() as u64)));
    figures.push(figure(ask, "nodes", count(health.members.len() as u64)));
    page = page.block(Block::Figures(figures));
    let side = weeks.map(|weeks| expiry_chart(ask, &weeks));
    page = beside(page, waiting(ask, tasks), side);
    Ok(charts(ask, page)?.into())
}

async fn expiries(ask: &Ask) -> Result<Option<Weeks>, Problem> {
    if ask.may(Permission::DomainRead) { expiries::weeks(ask).await } else { Ok(None) }
}

fn soon(ask: &Ask, weeks: &Weeks) -> Figure {
    figure(ask, "expire-soon", count(weeks.iter().take(SOON_WEEKS).sum()))
}

fn beside(page: Page, tasks: Sheet, side: Option<Sheet>) -> Page {
    match side {
        Some(side) => page.block(Block::Columns("aside", vec![tasks.into()], vec![side.into()])),
        None => page.block(tasks),
    }
}

/// How many names expire in each of the next weeks.
fn expiry_chart(ask: &Ask, weeks: &Weeks) -> Sheet {
    let day = |week: usize| ask.texts.day(ask.at().plus_ms(week as i64 * 7 * DAY_MS));
    let days: Vec<String> = (0..weeks.len()).map(day).collect();
    let short = |day: &String| day.rsplit_once(' ').map_or("", |(day, _)| day).to_owned();
    let lines: Vec<(String, u64)> = days.iter().map(short).zip(weeks.iter().copied()).collect();
    let columns = vec![Column::key(ask.say("week-from")), Column::number(ask.say("names"))];
    let rows = days.iter().zip(weeks).map(|(day, n)| vec![Cell::from(day.as_str()), count(*n).into()]);
    let table = Table::new(ask.say("expiry-weeks"), columns).small().with(rows);
    let label = ask.tell("expiry-weeks-label", &[("n", weeks.iter().sum::<u64>().into())]);
    let chart = Chart::lines(label, &lines, (ask.say("show-numbers"), table));
    Sheet::new("expiry", ask.say("expiry-weeks")).part(chart)
}

/// A class of the style sheet, a text, whether its bars hang below the line, and the figure of a day.
type Bars = (&'static str, &'static str, bool, fn(&Usage) -> u64);

/// Charts of the last days: names that came and went, and EPP commands.
fn charts(ask: &Ask, page: Page) -> Result<Page, Problem> {
    if !ask.may(Permission::DomainRead) {
        return Ok(page);
    }
    let today = usage::day_of(ask.at());
    let days = usage::days(&ask.view, ask.registrar(), today, DAYS)?;
    let names: Vec<String> =
        (today - DAYS + 1..=today).map(|day| ask.texts.day(usage::beginning(day))).collect();
    let short: Vec<String> =
        names.iter().map(|name| name.rsplit_once(' ').map_or("", |(day, _)| day).to_owned()).collect();
    let chart = |id: &'static str, columns: &[Bars]| {
        let series = columns.iter().map(|(class, name, below, of)| Series {
            class,
            name: ask.say(name),
            values: days.iter().map(of).collect(),
            below: *below,
        });
        let series: Vec<Series> = series.collect();
        let titles = series.iter().map(|one| Column::number(one.name.clone()));
        let columns = [Column::key(ask.say("day"))].into_iter().chain(titles).collect();
        let row = |(at, day): (usize, &String)| {
            let figures = series.iter().map(|one| Cell::from(count(one.values[at])));
            [Cell::from(day.as_str())].into_iter().chain(figures).collect::<Vec<_>>()
        };
        let table = Table::new(ask.say(id), columns).small().with(names.iter().enumerate().map(row));
        let sum: u64 = series.iter().flat_map(|one| &one.values).sum();
        let label = ask.tell(&format!("{id}-label"), &[("n", sum.into())]);
        Sheet::new(id, ask.say(id)).part(Chart::bars(
            label,
            &short,
            &series,
            (ask.say("show-numbers"), table),
        ))
    };
    let came = chart(
        "names-a-day",
        &[
            ("m1", "registered", false, |usage| usage.registered),
            ("m2", "moved-in", false, |usage| usage.moved_in),
            ("m3", "gone", true, |usage| usage.gone),
        ],
    );
    let commands = chart(
        "epp-a-day",
        &[
            ("m1", "carried-out", false, |usage| usage.commands.saturating_sub(usage.refused)),
            ("mw", "were-refused", false, |usage| usage.refused),
        ],
    );
    Ok(page.block(Block::Columns("even", vec![came.into()], vec![commands.into()])))
}

async fn portal(ask: &Ask) -> Answer {
    let id = ask.registrar().ok_or(Problem::Forbidden)?;
    let own = registrar::by_id(&ask.view, id)?.ok_or(Problem::Missing)?;
    let mut tasks = transfers(ask)?;
    let day = |at: Timestamp| ask.texts.distance(ask.at(), at).into();
    for until in own.certificates.iter().filter_map(|certificate| certificate.until) {
        if until.0 - ask.at().0 < MONTH_MS && ask.may(Permission::RegistrarAccess) {
            let title = Bit::link("/access", ask.say("task-certificate")).into();
            let text = ask.say("task-certificate-text");
            tasks.push((
                until,
                Todo { tone: Tone::Warn, shape: Shape::Triangle, title, text, when: day(until) },
            ));
        }
    }
    let messages = ask.site.kept.waiting(&ask.view, id)?.map_or(0, |waiting| waiting.count);
    if messages > 0 && crate::routes::may_see(ask, "/messages") {
        let title = ask.tell("task-messages", &[("n", messages.into())]);
        let title = Bit::link("/messages", title).into();
        let text = ask.say("task-messages-text");
        let item = Todo { tone: Tone::Plain, shape: Shape::Ring, title, text, when: Line::default() };
        tasks.push((Timestamp::LAST, item));
    }
    let mut page = Page::new("overview", own.profile.name.clone())
        .lede(ask.texts.minute(ask.site.state.now()))
        .lede(Line::from(ask.say("client-id")).and(Bit::Code(own.handle.clone())));
    if own.suspended.is_some() {
        page = page.block(Note::new(Tone::Bad, ask.say("suspended-own")));
    }
    if crate::routes::may_see(ask, "/domains/new") {
        page = page.act(Act::new("/domains/new", ask.say("register-names")).icon("plus").first());
    }
    let mut figures = Vec::new();
    if ask.may(Permission::DomainRead) {
        let mine = DomainFilter { registrar: Some(own.handle.clone()), ..DomainFilter::default() };
        figures.push(figure(ask, "names", domains::counted(ask, &mine)?));
    }
    let weeks = expiries(ask).await?;
    figures.extend(weeks.map(|weeks| soon(ask, &weeks)));
    figures.extend(funds(ask, id)?);
    figures.push(figure(ask, "messages", count(messages)));
    let side = weeks.map(|weeks| expiry_chart(ask, &weeks));
    page = beside(page.block(Block::Figures(figures)), waiting(ask, tasks), side);
    Ok(charts(ask, page)?.into())
}

/// What the registrar can still spend, in each currency.
fn funds(ask: &Ask, registrar: u64) -> Result<Vec<Figure>, Problem> {
    if !ask.may(Permission::AccountRead) {
        return Ok(Vec::new());
    }
    let figure = |(currency, account): (Currency, Account)| {
        let amount = super::account::amount(currency, account.available());
        Figure { unit: currency.to_string(), ..Figure::new(ask.say("funds"), amount, ask.say("funds-text")) }
    };
    Ok(objects::accounts(&ask.view, registrar)?.into_iter().take(2).map(figure).collect())
}
