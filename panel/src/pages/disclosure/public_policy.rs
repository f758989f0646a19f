//! The published policy of a TLD: who must prove what, who gets data that is not public, and how long all of that takes.
//! It is made from the policy in force, with every earlier version and its dates; as a page, and as JSON.

use super::request_form::{claim_labels, legal_basis_label};
use crate::{
    components::{Button, Card, Cell, Column, Inline, Line, Page, Property, Section, Table},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::domain::unicode,
    request_context::RequestContext,
};
use registry::{
    DomainName, Timestamp,
    disclosure::{self, DisclosureStats, MIN_PUBLISHED_COUNT},
    tld::{self, LegalBasis, Policy, VerificationLevel},
    verification::{Claim, Claims, yearly_statistics},
};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// What is published of a policy.
#[derive(Clone, PartialEq, Serialize)]
struct PublishedPolicy {
    verification: Option<PublishedVerification>,
    /// Empty: the registrars have the data.
    disclosure: Vec<LegalBasis>,
    /// What everybody sees of registrants that are legal persons.
    publish: BTreeSet<Claim>,
    needs_phone: bool,
}

#[derive(Clone, PartialEq, Serialize)]
struct PublishedVerification {
    levels: Vec<PublishedLevel>,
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
struct PublishedLevel {
    level: Box<str>,
    want: BTreeSet<Claim>,
    names: &'static str,
}

impl From<&VerificationLevel> for PublishedLevel {
    fn from(level: &VerificationLevel) -> PublishedLevel {
        PublishedLevel { level: level.level.clone(), want: level.want.clone(), names: level.names.as_str() }
    }
}

impl PublishedPolicy {
    fn from_policy(policy: &Policy) -> PublishedPolicy {
        let verification = (!policy.verify.is_empty()).then(|| PublishedVerification {
            levels: policy.verify.iter().map(PublishedLevel::from).collect(),
            facts: policy.risk.iter().map(|risk| risk.fact.as_str()).collect(),
            asked_on: policy.verify_on.iter().map(|on| on.as_str()).collect(),
            days: policy.verify_days,
            hold_days: policy.verify_hold_days,
            remind_days: policy.verify_remind_days.clone(),
            failed_days: policy.verify_failed_days,
            years: policy.verify_years,
        });
        PublishedPolicy {
            verification,
            disclosure: policy.disclosure.clone(),
            publish: policy.publish.clone(),
            needs_phone: policy.needs_phone,
        }
    }
}

/// A version, and how long it was in force.
#[derive(Serialize)]
struct PolicyVersion {
    from: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<String>,
    #[serde(flatten)]
    policy: PublishedPolicy,
    #[serde(skip)]
    dates: (Timestamp, Option<Timestamp>),
}

/// All versions, the one in force first. A change of other rules makes no new one.
fn load_versions(ctx: &RequestContext, tld_name: &DomainName) -> Result<Vec<PolicyVersion>, PageError> {
    let tld = tld::by_name(&ctx.view, tld_name)?.ok_or(PageError::NotFound)?;
    let all = ctx.panel.cache.policies(&ctx.view, tld_name, &tld)?;
    let mut versions: Vec<PolicyVersion> = Vec::new();
    let mut until = None;
    for (from, policy) in all.iter() {
        let policy = PublishedPolicy::from_policy(policy);
        match versions.last_mut().filter(|version| version.policy == policy) {
            Some(version) => (version.dates.0, version.from) = (*from, from.to_string()),
            None => versions.push(PolicyVersion {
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

/// Hides numbers that are small enough to identify somebody.
fn suppress_small(ctx: &RequestContext, number: u64) -> String {
    if (1..MIN_PUBLISHED_COUNT).contains(&number) { ctx.t("fewer-than-5") } else { format_count(number) }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let tld_name = DomainName::parse(ctx.path.get("zone")).map_err(|_| PageError::NotFound)?;
    let versions = load_versions(&ctx, &tld_name)?;
    let years = disclosure::yearly_stats(&ctx.view, &tld_name, ctx.panel.services.backend.now())?;
    if ctx.query.get("as") == "json" {
        return json_response(&ctx, &tld_name, &versions, &years);
    }

    let requested = ctx.query.non_empty("from");
    let chosen = requested.and_then(|from| versions.iter().find(|version| version.from == from));
    let Some(version) = chosen.or(versions.first()) else { return Err(PageError::NotFound) };

    let title = ctx.t_args("policy-title", &[("zone", unicode(&tld_name).into())]);
    let day = |at| ctx.texts.date(at);
    let since = match version.dates {
        (from, None) => ctx.t_args("since", &[("date", day(from).into())]),
        (from, Some(until)) => {
            ctx.t_args("policy-was", &[("from", day(from).into()), ("until", day(until).into())])
        }
    };
    let path = format!("/policy/{tld_name}");
    let mut page = Page::new("", title)
        .wide()
        .subtitle(since)
        .button(Button::new(format!("{path}?as=json"), ctx.t("policy-json")).icon("down"));

    for card in [
        public_fields_card(&ctx, &version.policy),
        verification_card(&ctx, &version.policy),
        legal_bases_card(&ctx, &version.policy),
    ] {
        page = page.block(card);
    }
    for (year, stats) in &years {
        page = page.block(year_card(&ctx, *year, stats));
    }
    for year in verification_years(&ctx, &tld_name)? {
        page = page.block(cases_card(&ctx, &year));
    }

    if versions.len() > 1 {
        let columns = vec![Column::key(ctx.t("policy-from")), Column::new(ctx.t("policy-until"))];
        let row = |version: &PolicyVersion| {
            let to = format!("{path}?from={}", crate::server::percent_encode(&version.from));
            vec![
                Cell::from(Inline::link(to, day(version.dates.0))),
                version.dates.1.map(day).unwrap_or_default().into(),
            ]
        };
        let title = ctx.t("policy-versions");
        let table = Table::new(title.clone(), columns).with_rows(versions.iter().map(row));
        page = page.block(Card::new("versions", title).section(table));
    }
    Ok(page.into())
}

/// What everybody sees without asking.
fn public_fields_card(ctx: &RequestContext, policy: &PublishedPolicy) -> Card {
    let published = match policy.publish.is_empty() {
        true => ctx.t("policy-publish-none"),
        false => ctx
            .t_args("policy-publish", &[("fields", claim_labels(ctx, Claims::from(&policy.publish)).into())]),
    };
    Card::new("public", ctx.t("public-part")).section(Line::from(published))
}

fn verification_card(ctx: &RequestContext, policy: &PublishedPolicy) -> Card {
    let card = Card::new("verification", ctx.t("policy-verification"));
    let Some(rules) = &policy.verification else {
        return card.section(Line::from(ctx.t("policy-verify-none")));
    };

    let columns = vec![
        Column::key(ctx.t("policy-level")),
        Column::new(ctx.t("policy-want")),
        Column::new(ctx.t("policy-meanwhile")),
    ];
    let row = |level: &PublishedLevel| {
        vec![
            Cell::from(Inline::Strong(level.level.to_string())),
            claim_labels(ctx, Claims::from(&level.want)).into(),
            ctx.t(&format!("meanwhile-{}", level.names)).into(),
        ]
    };

    let asked_on = rules.asked_on.iter().map(|word| ctx.t(&format!("asked-on-{word}")));
    let kinds = rules.facts.iter().map(|word| ctx.t(&format!("fact-{}", word.replace('_', "-"))));
    let days = |n: u16| ctx.t_args("days", &[("n", i64::from(n).into())]);
    let mut properties = vec![
        Property::new(ctx.t("policy-asked-on"), asked_on.collect::<Vec<_>>().join(", ")),
        Property::new(ctx.t("policy-days"), days(rules.days)),
        Property::new(ctx.t("policy-hold-days"), days(rules.hold_days)),
        Property::new(ctx.t("policy-failed-days"), days(rules.failed_days)),
    ];
    if !rules.facts.is_empty() {
        properties.push(Property::new(ctx.t("policy-facts"), kinds.collect::<Vec<_>>().join(", ")));
    }
    if policy.needs_phone {
        properties.push(Property::new(ctx.t("phone"), ctx.t("policy-phone")));
    }

    let table = Table::new(ctx.t("policy-verification"), columns).with_rows(rules.levels.iter().map(row));
    card.section(table).section(Section::Properties(properties))
}

fn legal_bases_card(ctx: &RequestContext, policy: &PublishedPolicy) -> Card {
    let title = ctx.t("policy-disclosure");
    let card = Card::new("disclosure", title.clone());
    if policy.disclosure.is_empty() {
        return card.section(Line::from(ctx.t("policy-disclosure-none")));
    }

    let columns = vec![
        Column::key(ctx.t("desk-who")),
        Column::new(ctx.t("ask-ground")),
        Column::new(ctx.t("desk-allowed")),
        Column::new(ctx.t("desk-decides")).secondary(),
        Column::new(ctx.t("desk-holder")).secondary(),
    ];
    let row = |row: &LegalBasis| {
        vec![
            Cell::from(Inline::Strong(ctx.t(&format!("who-{}", row.who)))),
            legal_basis_label(ctx, &row.ground).into(),
            claim_labels(ctx, row.claims()).into(),
            ctx.t_args("desk-people", &[("n", i64::from(row.people).into())]).into(),
            ctx.t(&format!("tell-{}", row.tell.as_str())).into(),
        ]
    };

    let table = Table::new(title, columns).with_rows(policy.disclosure.iter().map(row));
    card.section(table)
        .section(Line::from(ctx.t("policy-clock")))
        .footer(Inline::link("/disclosure/new", ctx.t("ask-title")))
}

fn year_card(ctx: &RequestContext, year: u32, stats: &DisclosureStats) -> Card {
    let title = ctx.t_args("policy-year", &[("year", year.to_string().into())]);
    let columns = vec![
        Column::key(ctx.t("desk-who")),
        Column::new(ctx.t("ask-ground")),
        Column::new(ctx.t("state")),
        Column::number(ctx.t("policy-requests")),
    ];
    let row = |((who, word, state), number): (
        &(tld::RequesterKind, Box<str>, disclosure::DisclosureState),
        &u64,
    )| {
        vec![
            Cell::from(ctx.t(&format!("who-{who}"))),
            legal_basis_label(ctx, word).into(),
            ctx.t(&format!("request-{}-state", state.as_str().replace('_', "-"))).into(),
            suppress_small(ctx, *number).into(),
        ]
    };

    let mut properties = vec![Property::new(ctx.t("policy-late"), suppress_small(ctx, stats.late))];
    properties
        .extend(stats.median_hours.map(|hours| Property::new(ctx.t("policy-median"), format_count(hours))));
    let table = Table::new(title.clone(), columns).with_rows(stats.requests.iter().map(row));
    Card::new(format!("figures-{year}"), title).section(table).section(Section::Properties(properties))
}

/// What is published of a year of verification.
#[derive(Serialize)]
struct VerificationYear {
    year: u32,
    /// Each is a number, or `fewer than 5`.
    counts: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    median_days: Option<u64>,
}

/// The years that are over, the newest first.
fn verification_years(
    ctx: &RequestContext,
    tld_name: &DomainName,
) -> Result<Vec<VerificationYear>, PageError> {
    let tld = tld::by_name(&ctx.view, tld_name)?.ok_or(PageError::NotFound)?;
    let publish = |(year, stats): (u32, yearly_statistics::VerificationStats)| VerificationYear {
        year,
        counts: stats
            .counts
            .into_iter()
            .map(|(what, n)| (what, suppress_small(ctx, n).replace(',', "")))
            .collect(),
        median_days: stats.median_days,
    };
    Ok(yearly_statistics::years(&ctx.view, tld.id, ctx.panel.services.backend.now())?
        .into_iter()
        .rev()
        .map(publish)
        .collect())
}

fn cases_card(ctx: &RequestContext, year: &VerificationYear) -> Card {
    let property = |(what, number): (&String, &String)| {
        let (kind, word) = what.split_once(' ').unwrap_or((what, ""));
        Property::new(
            ctx.t_args(&format!("policy-count-{kind}"), &[("word", word.to_owned().into())]),
            number.clone(),
        )
    };
    let median = year.median_days.map(|days| Property::new(ctx.t("policy-median-days"), format_count(days)));
    let title = ctx.t_args("policy-cases", &[("year", year.year.to_string().into())]);
    Card::new(format!("cases-{}", year.year), title)
        .section(Section::Properties(year.counts.iter().map(property).chain(median).collect()))
}

#[derive(Serialize)]
struct PolicyDocument<'a> {
    zone: &'a str,
    versions: &'a [PolicyVersion],
    years: Vec<DisclosureYear>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    verification_years: Vec<VerificationYear>,
}

#[derive(Serialize)]
struct DisclosureYear {
    year: u32,
    requests: Vec<RequestCount>,
    #[serde(skip_serializing_if = "Option::is_none")]
    median_hours: Option<u64>,
    late: String,
}

#[derive(Serialize)]
struct RequestCount {
    who: &'static str,
    ground: Box<str>,
    result: &'static str,
    /// A number, or `fewer than 5`.
    requests: String,
}

fn json_response(
    ctx: &RequestContext,
    tld_name: &DomainName,
    versions: &[PolicyVersion],
    years: &[(u32, DisclosureStats)],
) -> PageResult {
    let year = |(year, stats): &(u32, DisclosureStats)| DisclosureYear {
        year: *year,
        requests: (stats.requests.iter())
            .map(|((who, legal_basis, state), number)| RequestCount {
                who: who.as_str(),
                ground: legal_basis.clone(),
                result: state.as_str(),
                requests: suppress_small(ctx, *number).replace(',', ""),
            })
            .collect(),
        median_hours: stats.median_hours,
        late: suppress_small(ctx, stats.late).replace(',', ""),
    };
    let all = PolicyDocument {
        zone: tld_name.as_str(),
        versions,
        years: years.iter().map(year).collect(),
        verification_years: verification_years(ctx, tld_name)?,
    };
    let text = serde_json::to_string_pretty(&all).map_err(PageError::internal)?;
    Ok(PageResponse::Json { status: 200, text: text + "\n" })
}
