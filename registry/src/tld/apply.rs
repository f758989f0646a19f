//! Applies a zone's policy and its lists in one command, so that either everything takes effect or nothing.

use super::{
    Mark, MarkKind, Policy, PolicySet, TldCreate, by_name,
    mark::{NOTE_MAX, put},
    staged::{self, invalid},
};
use crate::{
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    tables::MARK,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record};

/// Sets a policy, together with the marks that differ from the present ones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyApply {
    pub policy: NewPolicy,
    /// By label.
    pub marks: Vec<(String, Listed)>,
    /// The number of a change that was stored in parts, because it has too many marks for this command.
    #[serde(with = "storage::Since::<3>")]
    pub staged: Option<u64>,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewPolicy {
    Create(Box<TldCreate>),
    Set(Box<PolicySet>),
}

/// What the lists say about a label. If all fields are empty, it is an ordinary name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listed {
    pub kind: Option<MarkKind>,
    pub class: Option<Box<str>>,
    pub note: String,
}

impl Record for Listed {}

/// How many labels one command can have; this takes some tenths of a second.
pub const LISTED_MAX: usize = 20_000;

impl From<Mark> for Listed {
    fn from(mark: Mark) -> Listed {
        Listed { kind: mark.kind, class: mark.class, note: mark.note }
    }
}

impl NewPolicy {
    /// The name of the zone, and its new policy.
    pub fn parts(&self) -> (&str, &Policy) {
        match self {
            NewPolicy::Create(create) => (&create.name, &create.policy),
            NewPolicy::Set(set) => (&set.zone, &set.policy),
        }
    }

    fn rule(&self) -> &dyn Rule {
        match self {
            NewPolicy::Create(create) => create,
            NewPolicy::Set(set) => set,
        }
    }
}

impl Rule for PolicyApply {
    fn object(&self) -> String {
        self.policy.rule().object()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let reply = self.policy.rule().apply(act)?;
        let name = About::Object.name(&self.object())?;
        let zone = by_name(act, &name)?.ok_or(Stop::Superseded)?;
        if !self.marks.is_empty() && staged::pending(act, zone.id)?.is_some() {
            return Err(staged::still_writing().into());
        }
        if let Some(number) = self.staged {
            staged::commit(act, number, &name, &zone)?;
        }
        if self.marks.len() > LISTED_MAX {
            return Err(invalid(format!("must differ in {LISTED_MAX} labels at most")).into());
        }
        for (label, listed) in &self.marks {
            let is_priced = |class: &str| zone.policy.price.iter().any(|row| *row.class == *class);
            if listed.class.as_deref().is_some_and(|class| !is_priced(class)) {
                return Err(invalid(format!("must name classes with a price: {label} has none")).into());
            }
            check_note(label, listed)?;
            let key = (zone.id, label.clone());
            let old = act.get(&MARK, &key)?;
            let since = old.as_ref().map_or(act.at, |old| old.since);
            let Listed { kind, class, note } = listed.clone();
            put(act, &key, old, &Mark { kind, since, note, class })?;
        }
        Ok(reply)
    }
}

pub(super) fn check_note(label: &str, listed: &Listed) -> Result<(), Refusal> {
    if listed.note.chars().count() > NOTE_MAX {
        return Err(invalid(format!("must have short notes: that of {label} is too long")));
    }
    Ok(())
}
