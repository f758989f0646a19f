//! The page of one domain: life cycle, details, public view, next events and history.

use super::super::verification;
use super::{acts, life, money, path, state, unicode};
use crate::{
    ask::Ask,
    part::{Bit, Block, Cell, Column, Fact, Line, Page, Part, Shape, Sheet, Table, Tone},
    plan,
    problem::Problem,
    reply::Answer,
    server::escaped,
};
use registry::{
    Actor, DomainName, Timestamp,
    domain::{
        Domain, Stage,
        info::{self, Hosts, Info, Standing},
    },
    history::{self, Entry, ObjectKind, What},
    tld::{self, Place, Tld},
    view::{self, DasStatus},
};
use std::sync::Arc;

/// How many entries of the history the domain's page has, and how many its history page.
const LATEST: usize = 8;
const ENTRIES: usize = 50;

/// A domain that the reader may see.
pub(super) struct Found {
    pub name: DomainName,
    pub domain: Domain,
    pub tld: Arc<Tld>,
}

/// # Errors
/// The domain doesn't exist, or belongs to another registrar. The answer is the same.
pub(super) fn find(ask: &Ask) -> Result<Found, Problem> {
    let name = view::name(ask.path.get("name")).map_err(|_| Problem::Missing)?;
    let (name, domain, _) = info::find(&ask.view, &Actor::System, name.as_str())?;
    if !ask.tenant()?.covers(domain.sponsor) {
        return Err(Problem::Missing);
    }
    let Place::Registrable { tld, .. } = tld::place(&ask.view, &name)? else { return Err(Problem::Missing) };
    Ok(Found { name, domain, tld })
}

pub async fn show(ask: Ask) -> Answer {
    let Found { name, domain, tld } = find(&ask)?;
    let info =
        info::info(&ask.view, &ask.site.kept, name.clone(), domain.clone(), Standing::Full, Hosts::All)?;
    let whole = unicode(&name);
    let (label, zone) = whole.split_once('.').unwrap_or((&whole, ""));
    let Some(public) = view::domain(&ask.view, &ask.site.kept, &name)? else { return Err(Problem::Missing) };
    let mut page = Page::new("domains", whole.clone())
        .heading(Bit::Domain(label.into(), zone.into()))
        .below("/domains", ask.say("menu-domains"))
        .lede(state(&ask, &public.statuses))
        .lede(Line::from("ROID").and(Bit::Code(info.roid.clone())));
    page.acts = acts::buttons(&ask, &name, &domain);
    let life = Sheet::new("life", ask.say("life-cycle"))
        .hint(ask.tell("life-hint", &[("zone", zone.into())]))
        .part(Part::Life(life::stages(&ask, &domain, &tld.policy)));
    let case = registry::verification::case_about(&ask.view, &name, &domain, &tld.policy)?;
    let next = Sheet::new("next", ask.say("next-title")).part(Part::Todo(life::next(
        &ask,
        &domain,
        &tld.policy,
        case.as_ref(),
    )));
    let (entries, more) = entries(&ask, &name, &domain, None, ENTRIES)?;
    let latest = &entries[..entries.len().min(LATEST)];
    let mut past = Sheet::new("history", ask.say("history")).hint(ask.say("history-hint"));
    if more.is_some() || entries.len() > LATEST {
        past = past.end(Bit::link(format!("{}/history", path(name.as_str())), ask.say("all-entries")));
    }
    let left = vec![details(&ask, &info).into(), past.part(history_table(&ask, latest)).into()];
    let mut right = vec![world(&ask, &name, &domain, &tld, &public.statuses)?.into(), next.into()];
    right.extend(verification::of_domain(&ask, &name, &domain, &tld.policy)?.map(Block::Sheet));
    right.extend(money::sheet(&ask, (&name, &domain), &entries)?.map(Block::Sheet));
    Ok(page.block(life).block(Block::Columns("aside", left, right)).into())
}

fn details(ask: &Ask, info: &Info) -> Sheet {
    let (domain, texts) = (&info.domain, ask.texts);
    let hosts = info.hosts.iter().map(ToString::to_string);
    let hosts: Vec<String> =
        hosts.chain(domain.attributes.iter().map(|host| host.name.to_string())).collect();
    let since = |at| Bit::Mute(texts.tell("since", &[("date", texts.day(at).into())]));
    let since_when = domain.transferred.unwrap_or(domain.created);
    let mut facts = vec![
        Fact::new(
            ask.say("registrar"),
            Line::from(super::super::registrar_link(ask, &info.sponsor)).and(since(since_when)),
        ),
        Fact::new(ask.say("created"), texts.minute(domain.created)),
        Fact::new(ask.say("expiry"), texts.minute(domain.expiry)),
    ];
    let contact = |handle: &str| Bit::link(format!("/contacts/{handle}"), handle);
    if let Some(handle) = &info.registrant {
        facts.push(Fact::new(ask.say("owner"), contact(handle)));
    }
    for (role, handle) in &info.contacts {
        facts.push(Fact::new(ask.say(&format!("contact-{role}")), contact(handle)));
    }
    let servers: Line = if hosts.is_empty() {
        Bit::Mute(ask.say("no-name-servers")).into()
    } else {
        Bit::Codes(hosts).into()
    };
    facts.push(Fact::new(ask.say("name-servers"), servers).begins());
    if !info.subordinates.is_empty() {
        let below = info.subordinates.iter().take(20).map(ToString::to_string).collect();
        facts.push(Fact::new(ask.say("hosts-below"), Bit::Codes(below)));
    }
    let keys: Vec<String> =
        domain.ds.iter().map(|ds| format!("{} {} {}", ds.key_tag, ds.algorithm, ds.digest_type)).collect();
    let signed: Line = if keys.is_empty() {
        Bit::Mute(ask.say("not-signed")).into()
    } else {
        Line::from(ask.say("signed")).and(Bit::Codes(keys))
    };
    facts.push(Fact::new(ask.say("dnssec"), signed));
    let code = if domain.authinfo.is_some_and(|set| set.lasts(ask.at())) { "code-set" } else { "code-unset" };
    facts.push(Fact::new(ask.say("transfer-code"), ask.say(code)));
    let meaning = |word: &&str| {
        let meaning = texts.find(&format!("status-{}", word.to_lowercase()), &[]).unwrap_or_default();
        vec![Cell::from(Bit::Code((*word).to_owned())), meaning.into()]
    };
    let columns = vec![Column::key(ask.say("status")), Column::new(ask.say("meaning"))];
    let statuses = Table::new(ask.say("statuses"), columns).with(info.statuses.iter().map(meaning));
    Sheet::new("details", ask.say("details")).part(Part::Facts(facts)).part(statuses)
}

/// The answers of the public services.
fn world(
    ask: &Ask,
    name: &DomainName,
    domain: &Domain,
    tld: &Tld,
    statuses: &[&str],
) -> Result<Sheet, Problem> {
    let is_out = registry::verification::is_out(&ask.view, name, domain, &tld.policy)?;
    let dns = match domain.delegation().filter(|_| !is_out) {
        Some(_) => Bit::fine(ask.say("dns-yes")),
        None => Bit::State(Tone::Idle, Shape::Ring, ask.say("dns-no")),
    };
    let tone = if matches!(domain.stage, Stage::Active) { Tone::Ok } else { Tone::Warn };
    let shape = if tone == Tone::Ok { Shape::Dot } else { Shape::Triangle };
    let rdap = Bit::State(tone, shape, statuses.first().copied().unwrap_or_default().to_owned());
    let das = match view::das(&ask.view, name.as_str())? {
        DasStatus::Free => "das-free",
        DasStatus::Registered => "das-registered",
        _ => "das-other",
    };
    let facts = vec![
        Fact::new("DNS".into(), dns),
        Fact::new("RDAP".into(), rdap.clone()),
        Fact::new("WHOIS".into(), rdap),
        Fact::new("DAS".into(), ask.say(das)),
    ];
    Ok(Sheet::new("world", ask.say("world")).end(Bit::Mute(ask.say("asked-now"))).part(Part::Facts(facts)))
}

/// The domain's history. A registrar sees only the time in which it was the sponsor.
fn entries(
    ask: &Ask,
    name: &DomainName,
    domain: &Domain,
    from: Option<&str>,
    most: usize,
) -> Result<(Vec<Entry>, Option<String>), Problem> {
    let page = history::history(&ask.view, ObjectKind::Domain, name.as_str(), from, most)?;
    if ask.is_staff() {
        return Ok((page.entries, page.next));
    }
    let since = domain.transferred.unwrap_or(domain.created);
    let all = page.entries.len();
    let own: Vec<Entry> = page.entries.into_iter().take_while(|entry| counted(entry) >= since).collect();
    let next = page.next.filter(|_| own.len() == all);
    Ok((own, next))
}

/// When an entry took effect.
fn counted(entry: &Entry) -> Timestamp {
    entry.due.unwrap_or(entry.at)
}

pub async fn history(ask: Ask) -> Answer {
    let Found { name, domain, .. } = find(&ask)?;
    let from = ask.query.filled("from");
    let (entries, next) = entries(&ask, &name, &domain, from.as_deref(), ENTRIES)?;
    let mut sheet = Sheet::new("history", ask.say("history")).hint(ask.say("history-hint"));
    sheet = sheet.part(history_table(&ask, &entries));
    if let Some(next) = next {
        let to = format!("{}/history?from={}", path(name.as_str()), escaped(&next));
        sheet = sheet.foot(Bit::link(to, ask.say("older")));
    }
    let page = Page::new("domains", ask.tell("history-of", &[("name", unicode(&name).into())]));
    Ok(page
        .below("/domains", ask.say("menu-domains"))
        .below(path(name.as_str()), unicode(&name))
        .block(sheet)
        .into())
}

/// A table of changes, newest first.
pub fn history_table(ask: &Ask, entries: &[Entry]) -> Table {
    let columns = vec![
        Column::new(ask.say("time")).narrow(),
        Column::key(ask.say("what")),
        Column::new(ask.say("who")).second(),
    ];
    let row = |entry: &Entry| {
        let who = who(ask, &entry.by);
        let id = match entry.what {
            What::Created => "did-created".to_owned(),
            What::Deleted => "did-deleted".to_owned(),
            What::Changed => format!("did-{}", entry.verb.replace('_', "-")),
        };
        let title = ask.texts.find(&id, &[]).unwrap_or_else(|| ask.say("did-changed"));
        let mut hint =
            Line::from(ask.say("log-entry")).and(Bit::Code(format!("{}.{}", entry.row.0, entry.row.1)));
        if !entry.reason.is_empty() {
            hint = hint.and(ask.tell("reason-was", &[("reason", entry.reason.as_str().into())]));
        }
        let table = plan::differences(ask, title.clone(), &entry.changes).small();
        let more = Bit::More { summary: ask.say("what-changed"), table: Box::new(table), hint };
        let cell = Cell::from(Line::from(title).and((!entry.changes.is_empty()).then_some(more)));
        vec![Cell::from(ask.texts.minute(counted(entry))), cell.sub(who.as_str()), who.into()]
    };
    Table::new(ask.say("history"), columns).with(entries.iter().map(row))
}

/// The author of a change. Registrars don't see the names of the registry's people.
pub fn who(ask: &Ask, by: &str) -> String {
    match by {
        "system" => ask.say("by-time"),
        by if by.starts_with("operator (") && !ask.is_staff() => ask.say("by-registry"),
        by => by
            .trim_start_matches("operator (")
            .trim_end_matches(if by.starts_with("operator (") { ")" } else { "" })
            .to_owned(),
    }
}
