//! Finds the mistakes in a file that depend on the registry's state. A rule would stop at the first one, and knows no lines.

use super::{file::PolicyFile, idle};
use crate::wire::{Failure, Mistake};
use registry::{
    Actor, DomainName, Refusal, Stop, Timestamp,
    tld::{self, Comparison, Policy, early_rise},
};
use std::cmp::Reverse;
use storage::{Read, View};

/// `old` is `None` for a new zone.
pub fn all(
    view: &View,
    by: &Actor,
    zone: &DomainName,
    old: Option<&Policy>,
    file: &PolicyFile,
) -> Result<Vec<Mistake>, Failure> {
    let (new, now) = (&file.policy, Timestamp(view.header().state_time));
    let mut mistakes = file.locate(&[new.conflicts(view, old, now)?, idle::faults(old, new, now)].concat());
    let Some(old) = old else { return Ok(mistakes) };
    if (old.icann || new.icann || by.must_say_why().is_err())
        && file.is_read("price")
        && file.is_read("phases")
    {
        mistakes.extend(early_rises(view, old, file, now)?);
    }
    if tld::KEYS.iter().all(|key| file.is_read(key.name)) {
        mistakes.extend(tld::first_obstacle(view, zone, old, new)?.map(|no| refused(file, &no)));
    }
    Ok(mistakes)
}

/// One mistake for each row that raises a price too soon. It names the price that needs the longest notice.
fn early_rises(
    view: &View,
    old: &Policy,
    file: &PolicyFile,
    now: Timestamp,
) -> Result<Vec<Mistake>, Failure> {
    let all = match Comparison::new(old, &file.policy, now).all(view) {
        Err(Stop::Refused(no)) => return Ok(vec![refused(file, &no)]),
        all => all?,
    };
    let mut changes: Vec<_> =
        all.iter().flat_map(|(kind, changes)| changes.iter().map(move |change| (kind, change))).collect();
    changes.sort_by_key(|(_, change)| (Reverse(change.notice_days(old)), change.years));
    let sooner = if old.icann || file.policy.icann { "" } else { "; sooner only with --reason" };
    let mut mistakes: Vec<Mistake> = Vec::new();
    for (kind, change) in changes {
        let Some(no) = early_rise(old, now, [change]) else { continue };
        let buyer = kind.buyer();
        let market = file.policy.market(kind.currency, &buyer, change.from);
        let parts = market.parts(&change.class, change.column, change.years).unwrap_or_default();
        let line = parts.last().and_then(|part| file.row_line("price", part.row.into()));
        let line = line.unwrap_or_else(|| file.line("price"));
        // a row with another mistake may only seem to raise a price
        if file.mistakes.iter().chain(&mistakes).all(|known| known.line != line) {
            mistakes.push(Mistake::at(line, format!("{no}{sooner}")));
        }
    }
    Ok(mistakes)
}

/// A rule's refusal, at the key that it is about.
pub fn refused(file: &PolicyFile, no: &Refusal) -> Mistake {
    match no {
        Refusal::TldInvalid { field, why } if file.has(field) => {
            file.mistake(field, why.strip_prefix("must ").unwrap_or(&format!("be {why}")))
        }
        Refusal::PriceNotice { .. } => Mistake::at(file.line("price"), no.to_string()),
        no => Mistake::at(file.line("zone"), no.to_string()),
    }
}
