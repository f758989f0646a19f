//! Joins two users' changes of one policy key, if they have changed different fields or rows of it.

use crate::pages::tld::price_rows::{is_same_list, is_twin, set_price, without_twins};
use registry::{
    billing::{LaunchPhase, Price, PriceRow, PricedCommand},
    tld::{DnsPolicy, Policy},
};
use std::collections::BTreeMap;

/// `theirs` with the change that a key has from `was` to `ours`. `None`: both have changed the same part.
pub fn key(key: &str, was: &Policy, ours: &Policy, theirs: &Policy) -> Option<Policy> {
    let mut merged = theirs.clone();
    match key {
        "create_years" => {
            field(&mut merged.create_years.0, &was.create_years.0, &ours.create_years.0)?;
            field(&mut merged.create_years.1, &was.create_years.1, &ours.create_years.1)?;
        }
        "label_length" => {
            field(&mut merged.label_length.0, &was.label_length.0, &ours.label_length.0)?;
            field(&mut merged.label_length.1, &was.label_length.1, &ours.label_length.1)?;
        }
        "notice_days" => {
            field(&mut merged.notice_days.create, &was.notice_days.create, &ours.notice_days.create)?;
            field(&mut merged.notice_days.renew, &was.notice_days.renew, &ours.notice_days.renew)?;
        }
        "dns" => dns(&mut merged.dns, &was.dns, &ours.dns)?,
        "price" => prices(&mut merged.price, &was.price, &ours.price)?,
        "promotion" => {
            added_rows(&mut merged.promotion, &was.promotion, &ours.promotion, |a, b| a.name == b.name)?;
        }
        "phases" => merged.phases = phases(&theirs.phases, &was.phases, &ours.phases)?,
        _ => return None,
    }
    Some(merged)
}

fn field<T: Clone + PartialEq>(theirs: &mut T, was: &T, ours: &T) -> Option<()> {
    if *theirs == *was {
        theirs.clone_from(ours);
    } else if ours != was && *ours != *theirs {
        return None;
    }
    Some(())
}

fn dns(theirs: &mut DnsPolicy, was: &DnsPolicy, ours: &DnsPolicy) -> Option<()> {
    let DnsPolicy { servers, contact, ttl_s, records } = theirs;
    field(servers, &was.servers, &ours.servers)?;
    field(contact, &was.contact, &ours.contact)?;
    field(&mut ttl_s.ns, &was.ttl_s.ns, &ours.ttl_s.ns)?;
    field(&mut ttl_s.ds, &was.ttl_s.ds, &ours.ttl_s.ds)?;
    field(&mut ttl_s.glue, &was.ttl_s.glue, &ours.ttl_s.glue)?;
    field(&mut ttl_s.negative, &was.ttl_s.negative, &ours.ttl_s.negative)?;
    field(records, &was.records, &ours.records)
}

/// The form only adds rows. Any other change is an edit of the whole list.
fn added_rows<T: Clone + PartialEq>(
    theirs: &mut Vec<T>,
    was: &[T],
    ours: &[T],
    conflicts: impl Fn(&T, &T) -> bool,
) -> Option<()> {
    let added = ours.strip_prefix(was)?;
    let unchanged = theirs.iter().zip(was).take_while(|(now, old)| now == old).count();
    let their_rows = theirs[unchanged..].to_vec();
    for row in added.iter().filter(|row| !their_rows.contains(row)) {
        if their_rows.iter().any(|other| conflicts(row, other)) {
            return None;
        }
        theirs.push(row.clone());
    }
    Some(())
}

/// One price that differs between two lists.
struct PriceEdit {
    row: PriceRow,
    command: PricedCommand,
    /// `None`: it is removed.
    price: Option<Price>,
}

impl PriceEdit {
    /// Whether both price the same command for the same buyers. Their dates don't matter: the later one ends the other.
    fn overlaps(&self, other: &PriceEdit) -> bool {
        self.command == other.command && is_same_list(&self.row, &other.row)
    }

    fn is_same(&self, other: &PriceEdit) -> bool {
        self.command == other.command && self.price == other.price && is_twin(&self.row, &other.row)
    }
}

fn price_edits(old: &[PriceRow], new: &[PriceRow]) -> Vec<PriceEdit> {
    let mut edits = Vec::new();
    for row in without_twins(old.iter().chain(new)) {
        for command in PricedCommand::ALL {
            let [before, after] = [old, new].map(|rows| {
                let mut twins = rows.iter().rev().filter(|other| is_twin(other, &row));
                twins.find_map(|twin| twin.price(command)).cloned()
            });
            if before != after {
                edits.push(PriceEdit { row: row.clone(), command, price: after });
            }
        }
    }
    edits
}

fn prices(theirs: &mut Vec<PriceRow>, was: &[PriceRow], ours: &[PriceRow]) -> Option<()> {
    let their_edits = price_edits(was, theirs);
    let our_edits = price_edits(was, ours);
    // We have only reordered the rows, which the edits can't express.
    if our_edits.is_empty() {
        return None;
    }
    for edit in our_edits.iter().filter(|edit| !their_edits.iter().any(|other| edit.is_same(other))) {
        if their_edits.iter().any(|other| edit.overlaps(other)) {
            return None;
        }
        set_price(theirs, &edit.row, edit.command, edit.price.clone());
    }
    Some(())
}

/// `None`: two phases have one name, so they can't be told apart.
fn by_name(phases: &[LaunchPhase]) -> Option<BTreeMap<&str, &LaunchPhase>> {
    let all: BTreeMap<_, _> = phases.iter().map(|row| (&*row.phase, row)).collect();
    if all.len() == phases.len() { Some(all) } else { None }
}

fn phases(theirs: &[LaunchPhase], was: &[LaunchPhase], ours: &[LaunchPhase]) -> Option<Vec<LaunchPhase>> {
    let theirs = by_name(theirs)?;
    let was = by_name(was)?;
    let ours = by_name(ours)?;

    let mut merged = Vec::new();
    for name in theirs.keys().chain(ours.keys().filter(|name| !theirs.contains_key(*name))) {
        let [mut row, old, own] = [&theirs, &was, &ours].map(|all| all.get(name).copied().cloned());
        if let (Some(row), Some(old), Some(own)) = (&mut row, &old, &own) {
            let LaunchPhase { phase: _, from, until, kind, idn_only, acceptance_hours } = row;
            field(from, &old.from, &own.from)?;
            field(until, &old.until, &own.until)?;
            field(kind, &old.kind, &own.kind)?;
            field(idn_only, &old.idn_only, &own.idn_only)?;
            field(acceptance_hours, &old.acceptance_hours, &own.acceptance_hours)?;
        } else {
            field(&mut row, &old, &own)?;
        }
        merged.extend(row);
    }
    merged.sort_by_key(|row| row.from);
    Some(merged)
}
