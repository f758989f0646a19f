//! Changes a zone's policy by a file: shows what it would change, then does exactly that, or nothing.

mod advice;
mod file;
mod lists;
mod versions;

use super::{Context, Control, Handle, scan, tld::find};
use crate::wire::{
    Applied, Failure, Instant, Kind, Mistake, Plan, Planned, PolicyChange, PolicyText, TldApply, TldExport,
    TldPlan,
};
pub use file::{PolicyFile, read};
use lists::Lists;
use registry::{
    Actor, Backend, DomainName, Outcome, Refusal, Timestamp, Verb, apply,
    journal::JournalKey,
    money::Money,
    tld::{
        self, BuyerKind, Comparison, KEYS, Listed, NewPolicy, Policy, PolicyApply, PolicySet, PriceChange,
        Tld, TldCreate, Touches,
    },
};
use ring::digest::{SHA256, digest};
use std::collections::BTreeMap;
use storage::{Read, View, codec};

/// A file without mistakes, ready to be applied.
struct Draft {
    plan: Plan,
    verb: Verb,
}

impl<B: Backend, C: Control> Handle<B, C> for TldExport {
    async fn handle(self, context: &Context<B, C>) -> Result<PolicyText, Failure> {
        scan(context.view().await?, move |view| {
            let (name, now) = find(view, &self.name)?;
            let Some(at) = self.at else {
                let lists =
                    if self.lists { lists::write(view, name.as_str(), &now)? } else { BTreeMap::new() };
                let file = file::write(name.as_str(), "as it is", &now, lists.keys());
                return Ok(PolicyText { file, lists });
            };
            let policy = versions::policy_at(view, name.as_str(), at)?;
            let was = format!("as it was on {at}");
            let file = file::write(name.as_str(), &was, &Tld { policy, ..now }, std::iter::empty());
            Ok(PolicyText { file, lists: BTreeMap::new() })
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldPlan {
    async fn handle(self, context: &Context<B, C>) -> Result<Planned, Failure> {
        // some changes need a reason, and the plan says so
        Ok(match draft(&context.because("a plan")?, &self.file, &self.lists).await? {
            Ok(draft) => Planned::Plan(draft.plan),
            Err(mistakes) => Planned::Mistakes(mistakes),
        })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldApply {
    async fn handle(self, context: &Context<B, C>) -> Result<Applied, Failure> {
        let context = context.because(&self.reason)?;
        let draft = match draft(&context, &self.file, &self.lists).await? {
            Ok(draft) => draft,
            Err(mistakes) => return Ok(Applied::Mistakes(mistakes)),
        };
        if draft.plan.number != self.plan {
            return Ok(Applied::Moved(draft.plan));
        }
        if draft.plan.changes.is_empty() && !draft.plan.is_new {
            let message = "the file says what holds already; there is nothing to apply";
            return Err(Failure::new(Kind::Refused, "nothing_to_do", message));
        }
        let (svtrid, _) = context.write(draft.verb).await?;
        Ok(Applied::Done { svtrid: svtrid.to_string(), plan: draft.plan })
    }
}

/// Reads a file and compares it with the zone's present policy.
async fn draft<B: Backend, C: Control>(
    context: &Context<B, C>,
    text: &str,
    lists: &BTreeMap<String, String>,
) -> Result<Result<Draft, Vec<Mistake>>, Failure> {
    let (file, by) = (file::read(text), context.by.clone());
    let lists = Lists::read(&file, lists);
    let lacks_mail = !file.policy.verify.is_empty() && context.site().control.mail_server().is_none();
    let mut draft = scan(context.view().await?, move |view| compare(view, &by, &file, &lists)).await?;
    if let Ok(draft) = &mut draft
        && lacks_mail
    {
        let thought = "This node sends no mail. Unless the leader does, no holder is asked, and names leave the zone: see \
                       [mail] in cluster.toml.";
        draft.plan.thoughts.push(thought.into());
    }
    Ok(draft)
}

fn compare(
    view: &View,
    by: &Actor,
    file: &PolicyFile,
    lists: &Lists,
) -> Result<Result<Draft, Vec<Mistake>>, Failure> {
    let mut mistakes = file.mistakes.clone();
    mistakes.extend(lists.mistakes.iter().cloned());
    let Some(zone) = &file.zone else { return Ok(Err(mistakes)) };
    let name = match DomainName::parse(zone) {
        Ok(name) => name,
        Err(fault) => {
            mistakes.push(file.mistake("zone", &format!("be a zone's name: {fault}")));
            return Ok(Err(mistakes));
        }
    };
    let old = tld::by_name(view, &name)?;
    mistakes.extend(suffix(&name, file, old.as_ref()));
    let (marks, listed) = lists.differences(view, old.as_ref())?;
    mistakes.extend(Lists::too_many(file, marks.len()));
    if !mistakes.is_empty() {
        mistakes.sort_by_key(|mistake| mistake.line);
        return Ok(Err(mistakes));
    }
    let before = old.as_ref().map(|old| &old.policy);
    if let Some(before) = before
        && let Some(no) = tld::first_obstacle(view, &name, before, &file.policy)?
    {
        return Ok(Err(vec![refused(file, &no)]));
    }
    let at = Timestamp(view.header().state_time);
    let number = number(&name, old.as_ref().map(|old| old.row), file, &marks);
    let verb = with_marks(verb(view.header().index, &name, old.as_ref(), file), marks);
    // the rule may find further reasons to refuse, for example in other zones
    let mut needs = Vec::new();
    match apply::plan(view, by, &verb, at)?.0 {
        Outcome::Refused(Refusal::SecondPersonNeeded) => needs.push("a second person".to_owned()),
        Outcome::Refused(no) => return Ok(Err(vec![refused(file, &no)])),
        _ => {}
    }
    let (mut thoughts, mut notified) = (Vec::new(), 0);
    if let Some(before) = before {
        let (registrars, early) = advice::prices(view, before, &file.policy)?;
        needs.extend(early.map(|early| format!("--reason, because {early}")));
        (thoughts, notified) =
            (advice::thoughts(view, &name, before, &file.policy, marks_of(&verb))?, registrars);
    }
    thoughts.extend(advice::open_times(&file.policy, at));
    thoughts.extend(advice::unknown_phases(&file.policy, at));
    thoughts.extend(advice::publication(view, &name, before, &file.policy)?);
    let plan = Plan {
        zone: name.to_string(),
        number,
        is_new: old.is_none(),
        index: view.header().index,
        at: Instant(at),
        changes: changes(view, &name, before, &file.policy)?
            .into_iter()
            .chain(lists_changed(listed))
            .collect(),
        thoughts,
        told: notified,
        needs,
    };
    Ok(Ok(Draft { plan, verb }))
}

/// Checks the ROID suffix. That of an existing zone can't change, and a new zone needs one.
fn suffix(name: &DomainName, file: &PolicyFile, old: Option<&Tld>) -> Option<Mistake> {
    match (old, &file.roid_suffix) {
        (Some(old), Some(new)) if old.roid_suffix != *new => {
            Some(file.mistake("roid_suffix", &format!("stay \"{}\": it never changes", old.roid_suffix)))
        }
        (None, None) if usual_suffix(name).is_none() => {
            let message = format!(
                "roid_suffix is missing: the new zone {name} has no last label of 1 to 8 letters and digits"
            );
            Some(Mistake { line: file.line("zone"), message })
        }
        _ => None,
    }
}

/// The default suffix of a new zone: its last label.
fn usual_suffix(name: &DomainName) -> Option<String> {
    let last = name.as_str().rsplit('.').next()?.to_ascii_uppercase();
    let fits = (1..=8).contains(&last.len()) && last.bytes().all(|b| b.is_ascii_alphanumeric());
    fits.then_some(last)
}

fn refused(file: &PolicyFile, no: &Refusal) -> Mistake {
    match no {
        Refusal::TldInvalid { field, why } if file.has(field) => {
            file.mistake(field, why.strip_prefix("must ").unwrap_or(&format!("be {why}")))
        }
        Refusal::PriceNotice { .. } => {
            let sooner = if file.policy.icann { "" } else { "; sooner only with --reason" };
            Mistake { line: file.line("price"), message: format!("{no}{sooner}") }
        }
        no => Mistake { line: file.line("zone"), message: no.to_string() },
    }
}

/// The command that applies the file. At `index`, nothing in the zone prevented it.
fn verb(index: u64, name: &DomainName, old: Option<&Tld>, file: &PolicyFile) -> Verb {
    let (zone, policy) = (name.to_string(), file.policy.clone());
    let Some(old) = old else {
        let roid_suffix = file.roid_suffix.clone().or_else(|| usual_suffix(name)).unwrap_or_default();
        return Verb::TldCreate(Box::new(TldCreate { name: zone, roid_suffix, policy }));
    };
    Verb::PolicySet(Box::new(PolicySet { zone, revision: old.row, policy, complete: Some(index) }))
}

/// Adds the lists, so that everything is in one command.
fn with_marks(verb: Verb, marks: Vec<(String, Listed)>) -> Verb {
    if marks.is_empty() {
        return verb;
    }
    let policy = match verb {
        Verb::TldCreate(create) => NewPolicy::Create(create),
        Verb::PolicySet(set) => NewPolicy::Set(set),
        other => return other,
    };
    Verb::PolicyApply(Box::new(PolicyApply { policy, marks }))
}

fn marks_of(verb: &Verb) -> &[(String, Listed)] {
    if let Verb::PolicyApply(apply) = verb { &apply.marks } else { &[] }
}

fn lists_changed(counts: [usize; 2]) -> impl Iterator<Item = PolicyChange> {
    let changed = ["premium", "reserved"].into_iter().zip(counts).filter(|(_, count)| *count > 0);
    changed.map(|(key, count)| PolicyChange {
        key: key.to_owned(),
        rows: Vec::new(),
        old: "as it is".to_owned(),
        new: if count == 1 { "1 label differs".into() } else { format!("{count} labels differ") },
        effect: "at once, for who registers them next".to_owned(),
        names: 0,
    })
}

/// Shortens a value of several lines to the number of its rows.
fn brief(value: String) -> String {
    match value.lines().count() {
        0 | 1 => value,
        3 => "1 row".to_owned(),
        lines => format!("{} rows", lines - 2),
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
fn prices(view: &View, old: &Policy, new: &Policy, at: Timestamp) -> Result<Vec<PolicyChange>, Failure> {
    let all = Comparison::new(old, new, at).all(view)?;
    let general =
        |currency| all.iter().find(|(kind, _)| *kind == BuyerKind { currency, ..BuyerKind::default() });
    let mut price_changes = Vec::new();
    for (kind, changes) in &all {
        let is_own = kind.registrar.is_some() || kind.group.is_some();
        let known = general(kind.currency).filter(|_| is_own).map_or(&[][..], |(_, changes)| changes);
        let new = changes.iter().filter(|change| !known.contains(change));
        price_changes.extend(new.map(|change| price_change(kind, change, old, at)));
    }
    Ok(price_changes)
}

fn price_change(kind: &BuyerKind, change: &PriceChange, old: &Policy, now: Timestamp) -> PolicyChange {
    let price = |price: Option<Money>| {
        price.map_or_else(|| "none".to_owned(), |money| money.currency.show(money.units))
    };
    let who = kind.registrar.as_deref().or(kind.group.as_deref());
    let (what, who) = (change.what(), who.map(|who| format!(", {who}")).unwrap_or_default());
    let (column, rest) = what.split_at(change.column.word().len());
    let days = (change.from.0 - now.0) / 86_400_000;
    let when = match (change.from == now, change.notice_days(old)) {
        (true, _) => "at once".to_owned(),
        (false, Some(needed)) => format!("from {}, in {days} days ({needed} needed)", change.from),
        (false, None) => format!("from {}, in {days} days", change.from),
    };
    let percent = change.tenths_of_percent().map(|tenths| {
        let sign = if tenths < 0 { "-" } else { "+" };
        format!("{sign}{}.{} %, ", tenths.abs() / 10, tenths.abs() % 10)
    });
    PolicyChange {
        key: format!("{column} {}{rest}{who}", kind.currency),
        rows: Vec::new(),
        old: price(change.was),
        new: price(change.is),
        effect: percent.unwrap_or_default() + &when,
        names: 0,
    }
}

/// The differences between two policies.
fn differences(view: &View, old: &Policy, new: &Policy, at: Timestamp) -> Result<Vec<PolicyChange>, Failure> {
    let pairs = old.pairs().into_iter().zip(new.pairs());
    let changed = pairs.filter(|((_, old), (_, new))| old != new);
    let change = |((key, old), (_, new)): ((&str, String), (_, String))| PolicyChange {
        key: key.to_owned(),
        rows: changed_rows(&old, &new),
        old: brief(old),
        new: brief(new),
        effect: String::new(),
        names: 0,
    };
    Ok(changed.map(change).chain(prices(view, old, new, at)?).collect())
}

/// The differences, and how many names each one affects at once. Names are counted only if some may be affected, since
/// that reads all domains.
fn changes(
    view: &View,
    zone: &DomainName,
    before: Option<&Policy>,
    new: &Policy,
) -> Result<Vec<PolicyChange>, Failure> {
    let (at, usual) = (Timestamp(view.header().state_time), Policy::default());
    let old = before.unwrap_or(&usual);
    let pairs = KEYS.iter().zip(old.pairs().into_iter().zip(new.pairs()));
    let changed: Vec<_> = pairs.filter(|(_, ((_, was), (_, is)))| was != is).collect();
    let mut counts = vec![0; changed.len()];
    if changed.iter().any(|(key, _)| !matches!(key.touches, Touches::Nobody | Touches::Later)) {
        let alone: Vec<_> = changed.iter().map(|(key, _)| old.with(key.name, new)).collect();
        for item in tld::names(view, zone) {
            let (_, domain) = item?;
            for (((key, _), after), count) in changed.iter().zip(&alone).zip(&mut counts) {
                *count += u64::from(key.touches.touches(&domain, old, after, at));
            }
        }
    }
    type Pair = (&'static str, String);
    let change =
        |((key, ((_, old), (_, new))), names): ((&tld::PolicyKey, (Pair, Pair)), u64)| PolicyChange {
            key: key.name.to_owned(),
            rows: changed_rows(&old, &new),
            old: brief(old),
            new: brief(new),
            effect: effect(key.touches, names),
            names,
        };
    let prices = before.map_or(Ok(Vec::new()), |old| prices(view, old, new, at))?;
    Ok(changed.into_iter().zip(counts).map(change).chain(prices).collect())
}

fn effect(touches: Touches, names: u64) -> String {
    let names = match names {
        1 => "1 name".to_owned(),
        many => format!("{many} names"),
    };
    match touches {
        Touches::Nobody => "at once".to_owned(),
        Touches::Later => "for what begins later".to_owned(),
        Touches::NextExpiry => format!("at once: the next expiry of {names}"),
        Touches::Locks => format!("at once: {names} locked or free again"),
    }
}

/// A short number that identifies this exact plan: the present policy and the new one. Only somebody who has seen the
/// plan can know it.
fn number(
    zone: &DomainName,
    row: Option<JournalKey>,
    file: &PolicyFile,
    marks: &[(String, Listed)],
) -> String {
    let digest = digest(&SHA256, &codec::encode(&(zone, row, &file.roid_suffix, &file.policy, marks)));
    let digits: Vec<_> = digest.as_ref().iter().take(4).map(|octet| format!("{octet:02x}")).collect();
    format!("{}-{}", digits[..2].concat(), digits[2..].concat())
}
