//! Applies a TLD's policy and its lists in one command, so that either everything takes effect or nothing.

use crate::{
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::LABEL_ENTRY,
    },
    tld::{
        LabelEntry, Policy, PolicySet, ReservationType, TldCreate, by_name,
        reserved::{
            reserve_label::{NOTE_MAX, put},
            staged_list_upload::{self, invalid},
        },
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record};

/// Sets a policy, together with the label entries that differ from the current ones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyApply {
    pub policy: NewPolicy,
    /// By label.
    pub labels: Vec<(String, ListEntry)>,
    /// The number of a change that was staged in parts, because it has too many labels for this command.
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
pub struct ListEntry {
    pub kind: Option<ReservationType>,
    pub class: Option<Box<str>>,
    pub note: String,
}

impl Record for ListEntry {}

/// How many labels one command can have; this takes some tenths of a second.
pub const LIST_ENTRIES_MAX: usize = 20_000;

impl From<LabelEntry> for ListEntry {
    fn from(entry: LabelEntry) -> ListEntry {
        ListEntry { kind: entry.kind, class: entry.class, note: entry.note }
    }
}

impl NewPolicy {
    /// The name of the TLD, and its new policy.
    pub fn parts(&self) -> (&str, &Policy) {
        match self {
            NewPolicy::Create(create) => (&create.name, &create.policy),
            NewPolicy::Set(set) => (&set.tld, &set.policy),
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

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let reply = self.policy.rule().apply(ctx)?;
        let name = CommandField::Object.parse_name(&self.object())?;
        let tld = by_name(ctx, &name)?.ok_or(RuleError::Superseded)?;

        if !self.labels.is_empty() && staged_list_upload::pending(ctx, tld.id)?.is_some() {
            return Err(staged_list_upload::still_writing().into());
        }
        if let Some(number) = self.staged {
            staged_list_upload::commit(ctx, number, &name, &tld)?;
        }

        if self.labels.len() > LIST_ENTRIES_MAX {
            return Err(invalid(format!("must differ in {LIST_ENTRIES_MAX} labels at most")).into());
        }
        for (label, listed) in &self.labels {
            let is_priced = |class: &str| tld.policy.price.iter().any(|row| *row.class == *class);
            if listed.class.as_deref().is_some_and(|class| !is_priced(class)) {
                return Err(invalid(format!("must name classes with a price: {label} has none")).into());
            }
            validate_note(label, listed)?;

            let key = (tld.id, label.clone());
            let old = ctx.get(&LABEL_ENTRY, &key)?;
            let since = old.as_ref().map_or(ctx.at, |old| old.since);
            let ListEntry { kind, class, note } = listed.clone();
            put(ctx, &key, old, &LabelEntry { kind, since, note, class })?;
        }

        Ok(reply)
    }
}

pub(crate) fn validate_note(label: &str, listed: &ListEntry) -> Result<(), Refusal> {
    if listed.note.chars().count() > NOTE_MAX {
        return Err(invalid(format!("must have short notes: that of {label} is too long")));
    }
    Ok(())
}
