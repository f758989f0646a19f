//! The differences between two policies: before and after, from when, and for how many domains.

use crate::ApiError;
use registry::{
    DAY_MS, DomainName, Timestamp,
    billing::{Currency, Discount, Money, Promotion},
    domain::is_exempt,
    tld::{self, BuyerSegment, ChangeScope, KEYS, Policy, PolicyKey, PriceChange, PriceComparison},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::View;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyChange {
    pub key: String,
    /// The old value, as in a policy file. For a new TLD it is the default.
    pub old: String,
    pub new: String,
    /// The rows of a list that are removed (`- …`), changed (`~ …`) or added (`+ …`).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rows: Vec<String>,
    /// How many further rows are left out, by their sign.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub omitted: BTreeMap<String, u64>,
    /// When the new value takes effect, and for which names.
    pub effect: String,
    /// How many names it affects at once.
    pub names: u64,
}

/// The differences between two policies.
pub(crate) fn between(
    view: &View,
    old: &Policy,
    new: &Policy,
    at: Timestamp,
) -> Result<Vec<PolicyChange>, ApiError> {
    let keys = changed_keys(old, new).into_iter().map(|(_, change)| change);
    Ok(keys.chain(promotions(old, new)).chain(prices(view, old, new, at)?).collect())
}

/// The differences, and how many names each one affects at once. Names are counted only if some may be affected, since
/// that reads all domains.
pub(crate) fn with_affected_domains(
    view: &View,
    tld: &DomainName,
    before: Option<&Policy>,
    new: &Policy,
    at: Timestamp,
) -> Result<Vec<PolicyChange>, ApiError> {
    let default = Policy::for_new_tld();
    let old = before.unwrap_or(&default);
    let mut changed = changed_keys(old, new);

    if changed.iter().any(|(key, _)| !matches!(key.affects, ChangeScope::None | ChangeScope::Later)) {
        // Each key is applied on its own, so that a domain counts only for the keys that affect it.
        let isolated: Vec<_> = changed.iter().map(|(key, _)| old.with(key.name, new)).collect();
        for item in tld::domains(view, tld) {
            let (name, domain) = item?;
            for ((key, change), after) in changed.iter_mut().zip(&isolated) {
                if !key.affects.affects(&domain, old, after, at) {
                    continue;
                }
                // An exempt name is renewed whatever the policy says.
                let is_about_expiry =
                    matches!(key.affects, ChangeScope::NextExpiry | ChangeScope::Cancellations);
                if !is_about_expiry || !is_exempt(view, &name)? {
                    change.names += 1;
                }
            }
        }
    }

    let keys = changed
        .into_iter()
        .map(|(key, change)| PolicyChange { effect: describe_scope(key.affects, change.names), ..change });
    let prices = before.map_or(Ok(Vec::new()), |old| prices(view, old, new, at))?;
    Ok(keys.chain(promotions(old, new)).chain(prices).collect())
}

/// The keys whose values differ.
fn changed_keys(old: &Policy, new: &Policy) -> Vec<(&'static PolicyKey, PolicyChange)> {
    let mut changes = Vec::new();
    for (key, ((_, old), (_, new))) in KEYS.iter().zip(old.pairs().into_iter().zip(new.pairs())) {
        if old != new {
            let rows = changed_rows(&old, &new);
            let old = abbreviate(old);
            let new = abbreviate(new);
            let new = match rows.len().div_ceil(2) {
                _ if old != new => new,
                0 => "in another order".to_owned(),
                changed => format!("{changed} changed"),
            };
            changes.push((
                key,
                PolicyChange { key: key.name.to_owned(), rows, old, new, ..PolicyChange::default() },
            ));
        }
    }
    changes
}

/// The discount and the time of each promotion that comes, changes or goes.
fn promotions(old: &Policy, new: &Policy) -> Vec<PolicyChange> {
    let names: BTreeSet<&str> =
        old.promotion.iter().chain(&new.promotion).map(|known| &*known.name).collect();
    let change = |name: &str| {
        let [was, is] = [old, new].map(|policy| policy.promotion.iter().find(|known| *known.name == *name));
        (was != is).then(|| PolicyChange {
            key: format!("promotion {name}"),
            rows: Vec::new(),
            omitted: std::collections::BTreeMap::new(),
            old: discount(was),
            new: discount(is),
            effect: is.map_or_else(
                || "at once".to_owned(),
                |is| format!("{} to {}", is.from.date(), is.until.plus_ms(-1).date()),
            ),
            names: 0,
        })
    };
    names.into_iter().filter_map(change).collect()
}

fn discount(promotion: Option<&Promotion>) -> String {
    match promotion.map(|promotion| &promotion.discount) {
        None => "none".to_owned(),
        Some(Discount::Percent(percent)) => format!("{percent} % off"),
        Some(Discount::Price(prices)) => format_amounts(prices),
    }
}

/// `12.00 EUR, 13.00 USD`
fn format_amounts(all: &[(Currency, i64)]) -> String {
    let all: Vec<_> = all.iter().map(|&(currency, units)| Money { units, currency }.to_string()).collect();
    all.join(", ")
}

/// `1 name`, `2 names`
pub(crate) fn pluralize(number: u64, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Shortens a value of several lines to the number of its rows.
fn abbreviate(value: String) -> String {
    match value.lines().count() {
        0 | 1 => value,
        lines => pluralize(lines as u64 - 2, "row"),
    }
}

/// The rows that leave a list, then those that join it.
fn changed_rows(old: &str, new: &str) -> Vec<String> {
    let [old, new] = [old, new].map(|value| {
        let mut rows: Vec<_> = value.lines().skip(1).map(|row| row.trim().trim_end_matches(',')).collect();
        rows.pop();
        rows
    });
    let removed = old.iter().filter(|row| !new.contains(row)).map(|row| format!("- {row}"));
    let added = new.iter().filter(|row| !old.contains(row)).map(|row| format!("+ {row}"));
    removed.chain(added).collect()
}

/// Lists price changes one by one, since whole lists are hard to compare.
fn prices(view: &View, old: &Policy, new: &Policy, at: Timestamp) -> Result<Vec<PolicyChange>, ApiError> {
    let all = PriceComparison::new(old, new, at).all(view)?;
    let general =
        |currency| all.iter().find(|(kind, _)| *kind == BuyerSegment { currency, ..BuyerSegment::default() });
    let mut price_changes = Vec::new();
    for (kind, changes) in &all {
        let is_own = kind.registrar.is_some() || kind.group.is_some();
        let known = general(kind.currency).filter(|_| is_own).map_or(&[][..], |(_, changes)| changes);
        let new = changes.iter().filter(|change| !known.contains(change));
        price_changes.extend(new.map(|change| price_change(kind, change, old, at)));
    }
    Ok(price_changes)
}

fn price_change(kind: &BuyerSegment, change: &PriceChange, old: &Policy, now: Timestamp) -> PolicyChange {
    let price = |price: Option<Money>| {
        price.map_or_else(|| "none".to_owned(), |money| money.currency.format_amount(money.units))
    };

    let who = kind.registrar.as_deref().or(kind.group.as_deref());
    let what = change.describe();
    let who = who.map(|who| format!(", {who}")).unwrap_or_default();
    let (column, rest) = what.split_at(change.column.as_str().len());

    let days = (change.from.0 - now.0) / DAY_MS;
    let from = change.from.to_string().replace(".000Z", "Z");
    let when = match (change.from == now, change.notice_days(old)) {
        (true, Some(needed @ 1..)) => format!("at once ({needed} days needed)"),
        (true, _) => "at once".to_owned(),
        (false, Some(needed)) => format!("from {from}, in {days} days ({needed} needed)"),
        (false, None) => format!("from {from}, in {days} days"),
    };

    let percent = change.tenths_of_percent().map(|tenths| {
        let sign = if tenths < 0 { "-" } else { "+" };
        format!("{sign}{}.{} %, ", tenths.abs() / 10, tenths.abs() % 10)
    });

    PolicyChange {
        key: format!("{column} {}{rest}{who}", kind.currency),
        old: price(change.was),
        new: price(change.is),
        effect: percent.unwrap_or_default() + &when,
        ..PolicyChange::default()
    }
}

fn describe_scope(scope: ChangeScope, names: u64) -> String {
    let names = pluralize(names, "name");
    match scope {
        ChangeScope::None => "at once".to_owned(),
        ChangeScope::Later => "for what begins later".to_owned(),
        ChangeScope::NextExpiry => format!("at once: the next expiry of {names}"),
        ChangeScope::Locks => format!("at once: {names} locked or free again"),
        ChangeScope::Cancellations => {
            format!("at once: the next expiry of {names} with clientRenewProhibited")
        }
    }
}
