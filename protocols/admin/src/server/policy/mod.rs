//! Changes a zone's policy by a file: shows what it would change, then does exactly that, or nothing.

mod advice;
mod changes;
mod conflicts;
mod file;
mod idle;
mod labels;
mod list_files;
mod lists;
mod long;
mod versions;

use super::{Context, Control, Handle, scan, tld::find};
use crate::wire::{
    Applied, Failure, Instant, Kind, Mistake, Plan, Planned, PolicyChange, PolicyText, TldApply, TldExport,
    TldPlan,
};
pub use changes::amounts;
pub use file::{PolicyFile, read};
use labels::Summary;
pub use labels::list_changes;
use lists::{Lists, Marks};
use registry::{
    Actor, Backend, DomainName, Outcome, Refusal, Timestamp, Verb, apply,
    journal::JournalKey,
    level,
    tld::{self, Listed, NewPolicy, Policy, PolicyApply, PolicySet, Tld, TldCreate, Upload},
};
use ring::digest::{SHA256, digest};
use std::collections::BTreeMap;
use storage::{Read, View, codec};

/// A file without mistakes, ready to be applied.
struct Draft {
    plan: Plan,
    policy: NewPolicy,
    marks: Marks,
    /// Set if the marks have to be stored in parts.
    upload: Option<Upload>,
}

impl<B: Backend, C: Control> Handle<B, C> for TldExport {
    async fn handle(self, context: &Context<B, C>) -> Result<PolicyText, Failure> {
        scan(context.view().await?, move |view| {
            let (name, now) = find(view, &self.name)?;
            let marks = self.lists.then(|| tld::lists(view, now.id, self.at.map(|at| at.0))).transpose()?;
            let lists = list_files::write(name.as_str(), &marks.unwrap_or_default())
                .map_err(|error| Failure::new(Kind::Internal, "internal", error.to_string()))?;
            let (when, zone) = match self.at {
                Some(at) => {
                    let policy = versions::policy_at(view, name.as_str(), at)?;
                    (format!("as it was on {at}"), Tld { policy, ..now })
                }
                None => ("as it is".to_owned(), now),
            };
            Ok(PolicyText { file: file::write(name.as_str(), &when, &zone, lists.keys()), lists })
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldPlan {
    async fn handle(self, context: &Context<B, C>) -> Result<Planned, Failure> {
        // some changes need a reason, and the plan says so
        Ok(match draft(&context.because("a plan")?, self.file, self.lists).await? {
            Ok(draft) => Planned::Plan(draft.plan),
            Err(mistakes) => Planned::Mistakes(mistakes),
        })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TldApply {
    async fn handle(self, context: &Context<B, C>) -> Result<Applied, Failure> {
        let context = context.because(&self.reason)?;
        let draft = match draft(&context, self.file, self.lists).await? {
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
        let verb = match draft.upload {
            Some(upload) => {
                let staged = Some(long::stage(&context, upload, &draft.marks).await?);
                Verb::PolicyApply(Box::new(PolicyApply { policy: draft.policy, marks: Vec::new(), staged }))
            }
            None => verb(draft.policy, draft.marks),
        };
        let (svtrid, _) = context.write(verb).await?;
        Ok(Applied::Done { svtrid: svtrid.to_string(), plan: draft.plan })
    }
}

/// Reads a file and compares it with the zone's present policy.
async fn draft<B: Backend, C: Control>(
    context: &Context<B, C>,
    text: String,
    lists: BTreeMap<String, String>,
) -> Result<Result<Draft, Vec<Mistake>>, Failure> {
    let (by, has_mail) = (context.by.clone(), context.site().control.mail_server().is_some());
    let mut draft = scan(context.view().await?, move |view| {
        let too_large = long::too_large(&text, &lists);
        if !too_large.is_empty() {
            return Ok(Err(too_large));
        }
        let file = file::read(&text);
        let read = Lists::read(&file, &lists);
        drop(lists);
        Ok(compare(view, &by, file, read)?.map_err(long::first_mistakes))
    })
    .await?;
    if let Ok(draft) = &mut draft
        && !has_mail
        && !draft.policy.parts().1.verify.is_empty()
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
    mut file: PolicyFile,
    mut lists: Lists,
) -> Result<Result<Draft, Vec<Mistake>>, Failure> {
    let mut mistakes = file.mistakes.clone();
    mistakes.append(&mut lists.mistakes);
    let Some(zone) = &file.zone else { return Ok(Err(mistakes)) };
    let name = match DomainName::parse(zone) {
        Ok(name) => name,
        Err(fault) => {
            mistakes.push(file.mistake("zone", &format!("be a zone's name: {fault}")));
            return Ok(Err(mistakes));
        }
    };
    let old = tld::by_name(view, &name)?;
    let defaults = Policy::for_new_tld(level::of(view)?);
    file.fill_in(old.as_ref().map_or(&defaults, |old| &old.policy));
    let file = &file;
    mistakes.extend(suffix(&name, file, old.as_ref()));
    let listed = old.as_ref().map(|old| tld::lists(view, old.id, None)).transpose()?.unwrap_or_default();
    let marks = lists.differences(&listed);
    mistakes.extend(lists.unpriced(file, &listed));
    let notices = std::mem::take(&mut lists.notices);
    drop(lists);
    mistakes.extend(long::needs_level(file, &marks, level::of(view)?));
    let (before, at) = (old.as_ref().map(|old| &old.policy), Timestamp(view.header().state_time));
    mistakes.extend(conflicts::all(view, by, &name, before, file)?);
    if !mistakes.is_empty() {
        return Ok(Err(mistakes));
    }
    let number = number(&name, old.as_ref().map(|old| old.row), file, &marks);
    let policy = new_policy(view.header().index, &name, old.as_ref(), file);
    let upload = long::is_long(&marks).then(|| long::upload(&name, view.header().index, &marks));
    // of a long change, the first part stands for all: the rows were checked above
    let verb =
        verb(policy.clone(), if upload.is_some() { long::first_part(&marks) } else { &marks }.to_vec());
    // the rule may find further reasons to refuse, for example in other zones
    let mut needs = Vec::new();
    match apply::plan(view, by, &verb, at)?.0 {
        Outcome::Refused(Refusal::SecondPersonNeeded) => needs.push("a second person".to_owned()),
        Outcome::Refused(no @ Refusal::NamesBelowTld { .. }) => {
            let hint = super::moving::adoption_hint(view, name.as_str())?;
            return Ok(Err(vec![Mistake::at(file.line("zone"), format!("{no}{hint}"))]));
        }
        Outcome::Refused(no) => return Ok(Err(vec![conflicts::refused(file, &no)])),
        _ => {}
    }
    let (told, early) = before.map_or(Ok((0, None)), |old| advice::prices(view, old, &file.policy))?;
    needs.extend(early.map(|early| format!("--reason, because {early}")));
    let (mut labels, unlisted) = (Summary::default(), Listed::default());
    for (label, is) in &marks {
        labels.add(view, name.as_str(), label, [listed.get(label).unwrap_or(&unlisted), is])?;
    }
    let Description { changes, thoughts } = description(view, policy.parts(), labels, at)?;
    let thoughts = [notices, thoughts].concat();
    let plan = Plan {
        zone: name.to_string(),
        number,
        is_new: old.is_none(),
        index: view.header().index,
        at: Instant(at),
        changes,
        thoughts,
        told,
        needs,
    };
    Ok(Ok(Draft { plan, policy, marks, upload }))
}

/// What the author of a policy and the second person both read.
#[derive(Default)]
pub struct Description {
    pub changes: Vec<PolicyChange>,
    pub thoughts: Vec<String>,
}

/// Describes what a command would do to a zone's policy and lists. For other commands this is empty.
pub fn describe(view: &View, verb: &Verb, at: Timestamp) -> Result<Description, Failure> {
    let (policy, labels) = match verb {
        Verb::TldCreate(create) => ((&*create.name, &create.policy), Summary::default()),
        Verb::PolicySet(set) => ((&*set.zone, &set.policy), Summary::default()),
        Verb::PolicyApply(apply) => (apply.policy.parts(), Summary::of(view, apply)?),
        _ => return Ok(Description::default()),
    };
    description(view, policy, labels, at)
}

fn description(
    view: &View,
    (zone, new): (&str, &Policy),
    labels: Summary,
    at: Timestamp,
) -> Result<Description, Failure> {
    let Ok(zone) = DomainName::parse(zone) else { return Ok(Description::default()) };
    let before = tld::by_name(view, &zone)?.map(|old| old.policy);
    let old = before.as_ref();
    let thoughts = [
        labels.remarks(),
        old.map(|old| advice::thoughts(old, new)).unwrap_or_default(),
        old.map(|old| advice::dearer(view, old, new, at)).transpose()?.unwrap_or_default(),
        advice::open_times(new, at),
        advice::unknown_phases(new, at),
        advice::publication(view, &zone, old, new)?,
    ];
    let changes = [changes::planned(view, &zone, old, new, at)?, labels.changes()];
    Ok(Description { changes: changes.concat(), thoughts: thoughts.concat() })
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
            Some(Mistake::at(file.line("zone"), message))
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

/// The policy of the file. At `index`, nothing in the zone prevented it.
fn new_policy(index: u64, name: &DomainName, old: Option<&Tld>, file: &PolicyFile) -> NewPolicy {
    let (zone, policy) = (name.to_string(), file.policy.clone());
    let Some(old) = old else {
        let roid_suffix = file.roid_suffix.clone().or_else(|| usual_suffix(name)).unwrap_or_default();
        return NewPolicy::Create(Box::new(TldCreate { name: zone, roid_suffix, policy }));
    };
    NewPolicy::Set(Box::new(PolicySet { zone, revision: old.row, policy, complete: Some(index) }))
}

/// The command that applies a policy and its lists at once.
fn verb(policy: NewPolicy, marks: Marks) -> Verb {
    match policy {
        NewPolicy::Create(create) if marks.is_empty() => Verb::TldCreate(create),
        NewPolicy::Set(set) if marks.is_empty() => Verb::PolicySet(set),
        policy => Verb::PolicyApply(Box::new(PolicyApply { policy, marks, staged: None })),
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
