//! The rows of a TLD's price list, as the pages edit and name them.

use crate::server::percent_encode;
use registry::{
    DomainName,
    billing::{Price, PriceRow, PriceScope, PricedCommand, STANDARD},
    tld::Policy,
};
use std::collections::BTreeSet;

const GROUP_PREFIX: &str = "group:";

/// Who pays a price, as a form sends it: everybody, a group of registrars, or one registrar.
pub fn parse_scope(text: &str) -> PriceScope {
    match text.strip_prefix(GROUP_PREFIX) {
        _ if text.is_empty() => PriceScope::Everybody,
        Some(group) => PriceScope::Group(group.trim().into()),
        None => PriceScope::Registrar(text.into()),
    }
}

/// The reverse of [`parse_scope`].
pub fn scope_value(scope: &PriceScope) -> String {
    match scope {
        PriceScope::Everybody => String::new(),
        PriceScope::Group(group) => format!("{GROUP_PREFIX}{group}"),
        PriceScope::Registrar(handle) => handle.to_string(),
    }
}

/// The classes that have a price, and `standard`.
pub fn classes(policy: &Policy) -> BTreeSet<&str> {
    policy.price.iter().map(|row| &*row.class).chain([STANDARD]).collect()
}

/// The class that a user means, in any case.
pub fn find_class<'p>(policy: &'p Policy, typed: &str) -> Option<&'p str> {
    let all = classes(policy);
    let exact = all.get(typed).copied();
    exact.or_else(|| all.into_iter().find(|class| class.eq_ignore_ascii_case(typed)))
}

/// The form for new prices of a TLD, with these parameters. It continues `draft`.
pub fn form_url(tld_name: &DomainName, draft: Option<u64>, parameters: &[(&str, &str)]) -> String {
    let mut query = Vec::from_iter(draft.map(|number| format!("draft={number}")));
    query.extend(parameters.iter().map(|(name, value)| format!("{name}={}", percent_encode(value))));
    let path = format!("{}/prices", super::path(tld_name));
    if query.is_empty() { path } else { format!("{path}?{}", query.join("&")) }
}

/// Whether two rows price the same names for the same buyers.
pub fn is_same_list(a: &PriceRow, b: &PriceRow) -> bool {
    (a.currency, &a.class, &a.whom, &a.phase) == (b.currency, &b.class, &b.whom, &b.phase)
}

/// Whether they also have the same dates. The prices of the later one then hide those of the other.
pub fn is_twin(a: &PriceRow, b: &PriceRow) -> bool {
    is_same_list(a, b) && (a.from, a.until) == (b.from, b.until)
}

pub fn price_mut(row: &mut PriceRow, command: PricedCommand) -> &mut Option<Price> {
    match command {
        PricedCommand::Create => &mut row.create,
        PricedCommand::Renew => &mut row.renew,
        PricedCommand::Transfer => &mut row.transfer,
        PricedCommand::Restore => &mut row.restore,
    }
}

/// Sets or removes one price in the twin of `like`. That row is added if it is missing, and removed if it has no price left.
pub fn set_price(
    rows: &mut Vec<PriceRow>,
    like: &PriceRow,
    command: PricedCommand,
    mut price: Option<Price>,
) {
    if !rows.iter().any(|row| is_twin(row, like)) {
        rows.push(PriceRow { create: None, renew: None, transfer: None, restore: None, ..like.clone() });
    }

    for row in rows.iter_mut().rev().filter(|row| is_twin(row, like)) {
        // The last twin gets the price, and the others lose theirs.
        *price_mut(row, command) = price.take();
    }

    let has_price = |row: &PriceRow| PricedCommand::ALL.into_iter().any(|it| row.price(it).is_some());
    rows.retain(|row| !is_twin(row, like) || has_price(row));
}

/// Adds the prices of a row. They replace those that its twin has.
pub fn add_row(rows: &mut Vec<PriceRow>, row: &PriceRow) {
    for command in PricedCommand::ALL {
        if let Some(price) = row.price(command) {
            set_price(rows, row, command, Some(price.clone()));
        }
    }
}

/// The rows with all twins joined.
pub fn without_twins<'r>(rows: impl IntoIterator<Item = &'r PriceRow>) -> Vec<PriceRow> {
    let mut joined = Vec::new();
    for row in rows {
        add_row(&mut joined, row);
    }
    joined
}
