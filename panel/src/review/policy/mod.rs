//! What a command changes in a TLD's policy: each change once, in words.
//!
//! This part may not decide whether a change is allowed.

mod price_diff;

use crate::{
    components::{Block, Card, Cell, Column, Inline, Line, Property, Section, Severity, Table},
    i18n::format_count,
    page_error::PageError,
    pages::{billing::promotions, tld::policy_keys},
    request_context::RequestContext,
    stored_texts,
};
use operations::tld::PolicyChange;
use registry::{
    Command, DomainName,
    billing::PricedCommand,
    tld::{self, ChangeScope, DnsPolicy, KEYS, Policy, PolicyKey, ValueKind},
};
use std::collections::BTreeMap;

/// How many removed, changed and added rows of a list are shown, each.
const LISTED_MAX: usize = 500;
/// More names are folded, so that the review's button stays in reach.
const UNFOLDED_MAX: usize = 10;

struct ChangeRow {
    label: String,
    before: Line,
    after: Cell,
    applies: String,
}

/// The name of a TLD, and the policy that a command gives it.
fn proposed(command: &Command) -> Option<(&str, &Policy)> {
    match command {
        Command::PolicySet(set) => Some((set.tld.as_str(), &set.policy)),
        Command::PolicyApply(apply) => Some(apply.policy.parts()),
        Command::TldCreate(create) => Some((create.name.as_str(), &create.policy)),
        _ => None,
    }
}

fn stored_policy(ctx: &RequestContext, name: &str) -> Result<Option<Policy>, PageError> {
    let Ok(name) = DomainName::parse(name) else { return Ok(None) };
    Ok(tld::by_name(&ctx.view, &name)?.map(|tld| tld.policy))
}

/// The policy of the TLD that a command creates.
pub fn of_new_tld<'c>(ctx: &RequestContext, command: &'c Command) -> Result<Option<&'c Policy>, PageError> {
    let Some((name, policy)) = proposed(command) else { return Ok(None) };
    Ok(stored_policy(ctx, name)?.is_none().then_some(policy))
}

/// The prices and the other settings that a command changes. `changes` are from its details.
pub fn blocks(
    ctx: &RequestContext,
    command: &Command,
    changes: &[PolicyChange],
) -> Result<Vec<Block>, PageError> {
    let Some((name, new)) = proposed(command) else { return Ok(Vec::new()) };
    let stored = stored_policy(ctx, name)?;
    let is_new = stored.is_none();
    let defaults = Policy::for_new_tld();
    let old = stored.unwrap_or(defaults);
    let prices = price_diff::price_card(ctx, &old, new)?;

    let mut rows = Vec::new();
    let mut omitted = 0;
    for change in changes {
        let first_word = change.key.split(' ').next().unwrap_or_default();
        let is_price = change.key == "price" || PricedCommand::ALL.iter().any(|it| it.as_str() == first_word);
        if change.key == "promotion" || (is_price && prices.is_some()) {
            continue;
        }

        let with_sign = |sign| change.rows.iter().filter(move |row| row.starts_with(sign)).take(LISTED_MAX);
        let listed: Vec<String> = ['-', '~', '+'].into_iter().flat_map(with_sign).cloned().collect();
        omitted += (change.rows.len() - listed.len()) as u64 + change.omitted.values().sum::<u64>();
        rows.extend(change_rows(ctx, change, listed, &old, new));
    }

    let settings = (!rows.is_empty()).then(|| settings_card(ctx, rows, is_new, omitted));
    Ok(prices.into_iter().chain(settings).map(Block::Card).collect())
}

fn change_rows(
    ctx: &RequestContext,
    change: &PolicyChange,
    listed: Vec<String>,
    old: &Policy,
    new: &Policy,
) -> Vec<ChangeRow> {
    if let Some(name) = change.key.strip_prefix("promotion ") {
        let [before, after] = [old, new].map(|policy| {
            let found = policy.promotion.iter().find(|it| *it.name == *name);
            Line::from(found.map_or_else(|| ctx.t("none"), |it| promotions::describe(ctx, it)))
        });
        let label = format!("{}: {name}", ctx.t("promotion"));
        return vec![ChangeRow { label, before, after: after.into(), applies: ctx.t("at-once") }];
    }

    let codes = |rows: Vec<String>| if rows.is_empty() { None } else { Some(Inline::Codes(rows)) };
    let Some(key) = KEYS.iter().find(|key| key.name == change.key) else {
        // A list of names, or the names that conflict with the policy.
        let names: Vec<String> = listed.iter().map(|row| stored_texts::list_row(ctx, row)).collect();
        let is_list = matches!(change.key.as_str(), "premium" | "reserved");
        let count = if is_list { list_counts(ctx, change) } else { Line::from(change.new.clone()) };
        let after = if names.len() > UNFOLDED_MAX {
            let lines = names.into_iter().map(|name| Line::from(Inline::Code(name))).collect();
            Cell::from(count).folded(ctx.t("rule-show-names"), lines)
        } else {
            Cell::from(count.and(codes(names)))
        };
        let label = crate::field_changes::field_label(ctx, &change.key);
        let applies = if is_list { ctx.t("rule-applies-registrations") } else { change.effect.clone() };
        return vec![ChangeRow { label, before: change.old.clone().into(), after, applies }];
    };

    let applies = applies(ctx, key, change.names);
    if key.name == "dns" {
        let parts = dns_parts(ctx, &old.dns).into_iter().zip(dns_parts(ctx, &new.dns));
        let row = |((id, before), (_, after)): ((&str, String), (&str, String))| ChangeRow {
            label: ctx.t(id),
            before: before.into(),
            after: after.into(),
            applies: applies.clone(),
        };
        return parts.filter(|(before, after)| before != after).map(row).collect();
    }

    let [mut before, mut after] = [old, new].map(|policy| policy_keys::describe_in(ctx, key, policy));
    // The words for a table can leave out what has changed.
    let is_counted = key.kind == ValueKind::Toml && change.new.starts_with("[{");
    if listed.is_empty() && (is_counted || before.to_string() == after.to_string()) {
        before = Inline::Code(change.old.clone()).into();
        after = Inline::Code(change.new.clone()).into();
    }
    let (removed, added): (Vec<_>, Vec<_>) = listed.into_iter().partition(|row| row.starts_with('-'));
    let label = policy_keys::label(ctx, key);
    vec![ChangeRow {
        label,
        before: before.and(codes(removed)),
        after: after.and(codes(added)).into(),
        applies,
    }]
}

/// How many names a list gains, loses and changes, and how many of them get each price class.
fn list_counts(ctx: &RequestContext, change: &PolicyChange) -> Line {
    let mut sums = Vec::new();
    for (sign, id) in [("+", "rule-list-added"), ("-", "rule-list-removed"), ("~", "rule-list-changed")] {
        let listed = change.rows.iter().filter(|row| row.starts_with(sign)).count() as u64;
        let count = listed + change.omitted.get(sign).copied().unwrap_or_default();
        if count > 0 {
            sums.push(ctx.t_args(id, &[("count", format_count(count).into())]));
        }
    }
    let sums = Line::from(sums.join("; "));
    // The classes of omitted rows are unknown.
    if change.key != "premium" || !change.omitted.is_empty() {
        return sums;
    }

    let mut classes: BTreeMap<&str, u64> = BTreeMap::new();
    for class in change.rows.iter().filter_map(|row| stored_texts::new_class(row)) {
        *classes.entry(class).or_default() += 1;
    }
    classes.into_iter().fold(sums, |line, (class, count)| {
        line.and(Inline::Tag(Severity::Neutral, format!("{class}: {}", format_count(count))))
    })
}

/// The id of each part's label, with its value.
fn dns_parts(ctx: &RequestContext, dns: &DnsPolicy) -> [(&'static str, String); 7] {
    let DnsPolicy { servers, contact, ttl_s, records } = dns;
    let or_none = |text: String| if text.is_empty() { ctx.t("none") } else { text };
    [
        ("key-dns", or_none(Vec::from_iter(servers.iter().map(ToString::to_string)).join(", "))),
        ("key-dns-contact", or_none(contact.clone().unwrap_or_default())),
        ("key-ttl-ns", ttl_s.ns.to_string()),
        ("key-ttl-ds", ttl_s.ds.to_string()),
        ("key-ttl-glue", ttl_s.glue.to_string()),
        ("key-ttl-negative", ttl_s.negative.to_string()),
        ("key-dns-records", or_none(records.join("; "))),
    ]
}

fn applies(ctx: &RequestContext, key: &PolicyKey, names: u64) -> String {
    let id = match key.affects {
        ChangeScope::None => "at-once",
        ChangeScope::Later => "rule-applies-later",
        ChangeScope::NextExpiry | ChangeScope::Cancellations => "rule-applies-expiry",
        ChangeScope::Locks => "rule-applies-locks",
    };
    ctx.t_args(id, &[("count", format_count(names).into())])
}

/// A new TLD has no earlier values, and no domains.
fn settings_card(ctx: &RequestContext, rows: Vec<ChangeRow>, is_new: bool, omitted: u64) -> Card {
    let title = ctx.t(if is_new { "rules-of-new-tld" } else { "rules-that-change" });
    let others: &[&str] = if is_new { &["review-new-value"] } else { &["before", "after", "rule-applies"] };
    let mut columns = vec![Column::key(ctx.t("rule"))];
    columns.extend(others.iter().map(|id| Column::new(ctx.t(id))));

    let cells = |ChangeRow { label, before, after, applies }| {
        if is_new {
            vec![Cell::from(label), after]
        } else {
            vec![Cell::from(label), before.into(), after, applies.into()]
        }
    };
    let table = Table::new(title.clone(), columns).with_rows(rows.into_iter().map(cells));
    let card = Card::new("new-rules", title).section(table);
    match omitted {
        0 => card,
        n => card.section(Section::Properties(vec![Property::new(ctx.t("listed-omitted"), format_count(n))])),
    }
}
