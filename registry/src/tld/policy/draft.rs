//! Drafts: changes of a TLD's policy that users work on before they propose them. A draft changes nothing. When it is
//! ready, its values become a [`crate::tld::PolicySet`] or a [`crate::tld::TldCreate`], which a second user approves.
//!
//! Values are text, as policy files write them, so that a half-finished draft can be kept.

use crate::{
    engine::{
        feature::Feature,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::DRAFT,
    },
    tld::{Policy, by_name},
    types::time::{DAY_MS, Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many drafts there can be.
pub const DRAFTS_MAX: usize = 200;
/// A draft that nobody changed for so long is deleted.
const KEPT_MS: i64 = 180 * DAY_MS;
/// How long a draft may be altogether, in bytes.
const SIZE_MAX: usize = 128 << 10;
/// How long a draft's title may be, in characters.
pub const DRAFT_TITLE_MAX: usize = 100;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyDraft {
    pub tld: String,
    pub title: String,
    pub author: String,
    pub begun: Timestamp,
    /// Who changed it last.
    pub editor: String,
    pub changed: Timestamp,
    /// Rises with each change, so that nobody overwrites a colleague's work.
    pub version: u32,
    pub keys: Vec<DraftKey>,
}

impl Record for PolicyDraft {}

/// A policy key that the draft changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftKey {
    pub key: String,
    /// The value in force when the draft first changed it. If that differs now, somebody else changed the key.
    pub was: String,
    pub value: String,
}

impl DraftKey {
    /// Only the draft of a new TLD has this key.
    pub const ROID_SUFFIX: &str = "roid_suffix";

    /// The keys in which two policies differ.
    pub fn between(old: &Policy, new: &Policy) -> Vec<DraftKey> {
        let pairs = old.pairs().into_iter().zip(new.pairs());
        let changed = pairs.filter(|((_, was), (_, value))| was != value);
        changed.map(|((key, was), (_, value))| DraftKey { key: key.to_owned(), was, value }).collect()
    }
}

/// # Errors
/// There is no such draft.
pub fn draft(db: &impl Read, number: u64) -> Result<PolicyDraft, RuleError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("draft {number}") };
    Ok(db.get(&DRAFT, &number)?.ok_or_else(missing)?)
}

/// All drafts, newest first.
pub fn drafts(db: &impl Read) -> Result<Vec<(u64, PolicyDraft)>, StorageError> {
    db.range_rev(&DRAFT, ..).collect()
}

/// Begins a draft, or changes one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftSave {
    /// The draft and its version that was changed; `None`: a new one.
    pub based_on: Option<(u64, u32)>,
    pub tld: String,
    pub title: String,
    pub keys: Vec<DraftKey>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftDrop {
    pub number: u64,
}

impl Rule for DraftSave {
    fn object(&self) -> String {
        self.tld.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let tld_name = CommandField::Object.parse_name(&self.tld)?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: tld_name.to_string() };
        let is_new_tld = self.keys.iter().any(|key| key.key == DraftKey::ROID_SUFFIX);
        if !(is_new_tld && Feature::NewTldDrafts.is_on(ctx)?) {
            by_name(ctx, &tld_name)?.ok_or_else(missing)?;
        }

        let invalid = |reason: String| Refusal::DraftInvalid { reason };
        if self.title.trim().is_empty() || self.title.chars().count() > DRAFT_TITLE_MAX {
            return Err(invalid(format!("needs a title of 1 to {DRAFT_TITLE_MAX} characters")).into());
        }
        let size: usize = self.keys.iter().map(|key| key.key.len() + key.was.len() + key.value.len()).sum();
        if size > SIZE_MAX {
            return Err(invalid(format!("is too long: {} KiB at most", SIZE_MAX >> 10)).into());
        }

        let editor = ctx.by.user_name().unwrap_or("operator").to_owned();
        let (number, old) = match self.based_on {
            Some((number, version)) => {
                let old = draft(ctx, number)?;

                // Saving an outdated version would overwrite another editor's changes.
                if old.version != version || old.tld != self.tld {
                    return Err(RuleError::Superseded);
                }
                (number, Some(old))
            }
            None => {
                // Stale drafts go first, so that they don't count toward the limit.
                remove_stale(ctx)?;
                let last = ctx.range_rev(&DRAFT, ..).next().transpose()?;
                if ctx.row_keys(&DRAFT, ..).count() >= DRAFTS_MAX {
                    return Err(invalid(format!("is one too many: discard one of the {DRAFTS_MAX}")).into());
                }
                (last.map_or(1, |(number, _)| number + 1), None)
            }
        };

        let new = PolicyDraft {
            tld: self.tld.clone(),
            title: self.title.trim().to_owned(),
            author: old.as_ref().map_or_else(|| editor.clone(), |old| old.author.clone()),
            begun: old.as_ref().map_or(ctx.at, |old| old.begun),
            editor,
            changed: ctx.at,
            version: old.as_ref().map_or(1, |old| old.version.wrapping_add(1)),
            keys: self.keys.clone(),
        };

        match &old {
            Some(old) => ctx.replace(&DRAFT, &number, old, &new)?,
            None => ctx.insert(&DRAFT, &number, &new)?,
        }
        Ok(Reply::DraftSaved { number })
    }
}

fn remove_stale(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let all: Vec<(u64, PolicyDraft)> = ctx.range(&DRAFT, ..).collect::<Result<_, _>>()?;
    // the last number stays, so that it is not used again
    for (number, draft) in all.iter().rev().skip(1) {
        if draft.changed.plus_ms(KEPT_MS) < ctx.at {
            ctx.remove(&DRAFT, number, draft)?;
        }
    }
    Ok(())
}

impl Rule for DraftDrop {
    fn object(&self) -> String {
        format!("draft {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = draft(ctx, self.number)?;
        ctx.remove(&DRAFT, &self.number, &old)?;
        Ok(Reply::Ok)
    }
}
