//! The published policy of a zone: who must prove what, who gets data that is not public, and how long all of that takes.
//! It is made from the policy in force, with every earlier version and its dates; as a page, and as JSON.

use super::{
    disclosure::{fields, ground},
    domains::unicode,
};
use crate::{
    ask::Ask,
    part::{Act, Bit, Cell, Column, Fact, Line, Page, Part, Sheet, Table},
    problem::Problem,
    reply::{Answer, Reply},
    text::count,
};
use registry::{
    DomainName, Timestamp,
    disclosure::{self, FEW, Figures},
    tld::{self, Ground, Level, Policy},
    verification::{Claim, Claims, figures},
};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// What is published of a policy.
#[derive(Clone, PartialEq, Serialize)]
struct Published {
    verification: Option<Verification>,
    /// Empty: the registrars have the data.
    disclosure: Vec<Ground>,
    /// What everybody sees of holders that are legal persons.
    publish: BTreeSet<Claim>,
    needs_phone: bool,
}

#[derive(Clone, PartialEq, Serialize)]
struct Verification {
    levels: Vec<Wanted>,
    /// Kinds of facts that lead to a higher level. How much each of them counts is not published.
    facts: BTreeSet<&'static str>,
    asked_on: BTreeSet<&'static str>,
    days: u16,
    hold_days: u16,
    remind_days: Vec<u16>,
    failed_days: u16,
    years: u8,
}

#[derive(Clone, PartialEq, Serialize)]
struct Wanted {
    level: Box<str>,
    want: BTreeSet<Claim>,
    names: &'static str,
}

impl From<&Level> for Wanted {
    fn from(level: &Level) -> Wanted {
        Wanted { level: level.level.clone(), want: level.want.clone(), names: level.names.word() }
    }
}

impl Published {
    fn of(policy: &Policy) -> Published {
        let verification = (!policy.verify.is_empty()).then(|| Verification {
            levels: policy.verify.iter().map(Wanted::from).collect(),
            facts: policy.risk.iter().map(|risk| risk.fact.word()).collect(),
            asked_on: policy.verify_on.iter().map(|on| on.word()).collect(),
            days: policy.verify_days,
            hold_days: policy.verify_hold_days,
            remind_days: policy.verify_remind_days.clone(),
            failed_days: policy.verify_failed_days,
            years: policy.verify_years,
        });
        Published {
            verification,
            disclosure: policy.disclosure.clone(),
            publish: policy.publish.clone(),
            needs_phone: policy.needs_phone,
        }
    }
}

/// A version, and how long it was in force.
#[derive(Serialize)]
struct Version {
    from: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<String>,
    #[serde(flatten)]
    policy: Published,
    #[serde(skip)]
    dates: (Timestamp, Option<Timestamp>),
}

/// All versions, the one in force first. A change of other rules makes no new one.
fn versions(ask: &Ask, zone: &DomainName) -> Result<Vec<Version>, Problem> {
    let tld = tld::by_name(&ask.view, zone)?.ok_or(Problem::Missing)?;
    let all = ask.site.kept.policies(&ask.view, zone, &tld)?;
    let mut versions: Vec<Version> = Vec::new();
    let mut until = None;
    for (from, policy) in all.iter() {
        let policy = Published::of(policy);
        match versions.last_mut().filter(|version| version.policy == policy) {
            Some(version) => (version.dates.0, version.from) = (*from, from.to_string()),
            None => versions.push(Version {
                from: from.to_string(),
                until: until.map(|until: Timestamp| until.to_string()),
                policy,
                dates: (*from, until),
            }),
        }
        until = Some(*from);
    }
    Ok(versions)
}

/// A number as it may be published.
fn few(ask: &Ask, number: u64) -> String {
    if (1..FEW).contains(&number) { ask.say("fewer-than-5") } else { count(number) }
}

pub async fn show(ask: Ask) -> Answer {
    let zone = DomainName::parse(ask.path.get("zone")).map_err(|_| Problem::Missing)?;
    let versions = versions(&ask, &zone)?;
    let years = disclosure::figures(&ask.view, &zone, ask.site.state.now())?;
    if ask.query.get("as") == "json" {
        return json(&ask, &zone, &versions, &years);
    }
    let asked = ask.query.filled("from");
    let chosen = asked.and_then(|from| versions.iter().find(|version| version.from == from));
    let Some(version) = chosen.or(versions.first()) else { return Err(Problem::Missing) };
    let title = ask.tell("policy-title", &[("zone", unicode(&zone).into())]);
    let day = |at| ask.texts.day(at);
    let since = match version.dates {
        (from, None) => ask.tell("since", &[("date", day(from).into())]),
        (from, Some(until)) => {
            ask.tell("policy-was", &[("from", day(from).into()), ("until", day(until).into())])
        }
    };
    let path = format!("/policy/{zone}");
    let mut page = Page::new("", title)
        .wide()
        .lede(since)
        .act(Act::new(format!("{path}?as=json"), ask.say("policy-json")).icon("down"));
    for sheet in
        [seen(&ask, &version.policy), verification(&ask, &version.policy), grounds(&ask, &version.policy)]
    {
        page = page.block(sheet);
    }
    for (year, figures) in &years {
        page = page.block(year_sheet(&ask, *year, figures));
    }
    for year in case_years(&ask, &zone)? {
        page = page.block(cases_sheet(&ask, &year));
    }
    if versions.len() > 1 {
        let columns = vec![Column::key(ask.say("policy-from")), Column::new(ask.say("policy-until"))];
        let row = |version: &Version| {
            let to = format!("{path}?from={}", crate::server::escaped(&version.from));
            vec![
                Cell::from(Bit::link(to, day(version.dates.0))),
                version.dates.1.map(day).unwrap_or_default().into(),
            ]
        };
        let title = ask.say("policy-versions");
        let table = Table::new(title.clone(), columns).with(versions.iter().map(row));
        page = page.block(Sheet::new("versions", title).part(table));
    }
    Ok(page.into())
}

/// What everybody sees without asking.
fn seen(ask: &Ask, policy: &Published) -> Sheet {
    let published = match policy.publish.is_empty() {
        true => ask.say("policy-publish-none"),
        false => ask.tell("policy-publish", &[("fields", fields(ask, Claims::from(&policy.publish)).into())]),
    };
    Sheet::new("public", ask.say("public-part")).part(Line::from(published))
}

fn verification(ask: &Ask, policy: &Published) -> Sheet {
    let sheet = Sheet::new("verification", ask.say("policy-verification"));
    let Some(rules) = &policy.verification else {
        return sheet.part(Line::from(ask.say("policy-verify-none")));
    };
    let columns = vec![
        Column::key(ask.say("policy-level")),
        Column::new(ask.say("policy-want")),
        Column::new(ask.say("policy-meanwhile")),
    ];
    let row = |level: &Wanted| {
        vec![
            Cell::from(Bit::Strong(level.level.to_string())),
            fields(ask, Claims::from(&level.want)).into(),
            ask.say(&format!("meanwhile-{}", level.names)).into(),
        ]
    };
    let asked_on = rules.asked_on.iter().map(|word| ask.say(&format!("asked-on-{word}")));
    let kinds = rules.facts.iter().map(|word| ask.say(&format!("fact-{}", word.replace('_', "-"))));
    let days = |n: u16| ask.tell("days", &[("n", i64::from(n).into())]);
    let mut facts = vec![
        Fact::new(ask.say("policy-asked-on"), asked_on.collect::<Vec<_>>().join(", ")),
        Fact::new(ask.say("policy-days"), days(rules.days)),
        Fact::new(ask.say("policy-hold-days"), days(rules.hold_days)),
        Fact::new(ask.say("policy-failed-days"), days(rules.failed_days)),
    ];
    if !rules.facts.is_empty() {
        facts.push(Fact::new(ask.say("policy-facts"), kinds.collect::<Vec<_>>().join(", ")));
    }
    if policy.needs_phone {
        facts.push(Fact::new(ask.say("phone"), ask.say("policy-phone")));
    }
    let table = Table::new(ask.say("policy-verification"), columns).with(rules.levels.iter().map(row));
    sheet.part(table).part(Part::Facts(facts))
}

fn grounds(ask: &Ask, policy: &Published) -> Sheet {
    let title = ask.say("policy-disclosure");
    let sheet = Sheet::new("disclosure", title.clone());
    if policy.disclosure.is_empty() {
        return sheet.part(Line::from(ask.say("policy-disclosure-none")));
    }
    let columns = vec![
        Column::key(ask.say("desk-who")),
        Column::new(ask.say("ask-ground")),
        Column::new(ask.say("desk-allowed")),
        Column::new(ask.say("desk-decides")).second(),
        Column::new(ask.say("desk-holder")).second(),
    ];
    let row = |row: &Ground| {
        vec![
            Cell::from(Bit::Strong(ask.say(&format!("who-{}", row.who)))),
            ground(ask, &row.ground).into(),
            fields(ask, row.claims()).into(),
            ask.tell("desk-people", &[("n", i64::from(row.people).into())]).into(),
            ask.say(&format!("tell-{}", row.tell.word())).into(),
        ]
    };
    let table = Table::new(title, columns).with(policy.disclosure.iter().map(row));
    sheet
        .part(table)
        .part(Line::from(ask.say("policy-clock")))
        .foot(Bit::link("/disclosure/new", ask.say("ask-title")))
}

fn year_sheet(ask: &Ask, year: u32, figures: &Figures) -> Sheet {
    let title = ask.tell("policy-year", &[("year", year.to_string().into())]);
    let columns = vec![
        Column::key(ask.say("desk-who")),
        Column::new(ask.say("ask-ground")),
        Column::new(ask.say("state")),
        Column::number(ask.say("policy-requests")),
    ];
    let row = |((who, word, state), number): (&(tld::Who, Box<str>, disclosure::State), &u64)| {
        vec![
            Cell::from(ask.say(&format!("who-{who}"))),
            ground(ask, word).into(),
            ask.say(&format!("request-{}-state", state.word().replace('_', "-"))).into(),
            few(ask, *number).into(),
        ]
    };
    let mut facts = vec![Fact::new(ask.say("policy-late"), few(ask, figures.late))];
    facts.extend(figures.median_hours.map(|hours| Fact::new(ask.say("policy-median"), count(hours))));
    let table = Table::new(title.clone(), columns).with(figures.requests.iter().map(row));
    Sheet::new("figures", title).part(table).part(Part::Facts(facts))
}

/// What is published of a year of verification.
#[derive(Serialize)]
struct CaseYear {
    year: u32,
    /// Each is a number, or `fewer than 5`.
    counts: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    median_days: Option<u64>,
}

/// The years that are over, the newest first.
fn case_years(ask: &Ask, zone: &DomainName) -> Result<Vec<CaseYear>, Problem> {
    let tld = tld::by_name(&ask.view, zone)?.ok_or(Problem::Missing)?;
    let publish = |(year, figures): (u32, figures::Figures)| CaseYear {
        year,
        counts: figures.counts.into_iter().map(|(what, n)| (what, few(ask, n).replace(',', ""))).collect(),
        median_days: figures.median_days,
    };
    Ok(figures::years(&ask.view, tld.id, ask.site.state.now())?.into_iter().rev().map(publish).collect())
}

fn cases_sheet(ask: &Ask, year: &CaseYear) -> Sheet {
    let fact = |(what, number): (&String, &String)| {
        let (kind, word) = what.split_once(' ').unwrap_or((what, ""));
        Fact::new(
            ask.tell(&format!("policy-count-{kind}"), &[("word", word.to_owned().into())]),
            number.clone(),
        )
    };
    let median = year.median_days.map(|days| Fact::new(ask.say("policy-median-days"), count(days)));
    let title = ask.tell("policy-cases", &[("year", year.year.to_string().into())]);
    Sheet::new("cases", title).part(Part::Facts(year.counts.iter().map(fact).chain(median).collect()))
}

#[derive(Serialize)]
struct Everything<'a> {
    zone: &'a str,
    versions: &'a [Version],
    years: Vec<Year>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    verification_years: Vec<CaseYear>,
}

#[derive(Serialize)]
struct Year {
    year: u32,
    requests: Vec<Requests>,
    #[serde(skip_serializing_if = "Option::is_none")]
    median_hours: Option<u64>,
    late: String,
}

#[derive(Serialize)]
struct Requests {
    who: &'static str,
    ground: Box<str>,
    result: &'static str,
    /// A number, or `fewer than 5`.
    requests: String,
}

fn json(ask: &Ask, zone: &DomainName, versions: &[Version], years: &[(u32, Figures)]) -> Answer {
    let year = |(year, figures): &(u32, Figures)| Year {
        year: *year,
        requests: (figures.requests.iter())
            .map(|((who, ground, state), number)| Requests {
                who: who.word(),
                ground: ground.clone(),
                result: state.word(),
                requests: few(ask, *number).replace(',', ""),
            })
            .collect(),
        median_hours: figures.median_hours,
        late: few(ask, figures.late).replace(',', ""),
    };
    let all = Everything {
        zone: zone.as_str(),
        versions,
        years: years.iter().map(year).collect(),
        verification_years: case_years(ask, zone)?,
    };
    let text = serde_json::to_string_pretty(&all).map_err(|why| Problem::Fault(why.to_string()))?;
    Ok(Reply::Json { status: 200, text: text + "\n" })
}
