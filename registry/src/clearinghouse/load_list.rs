//! Loads a verified list. Only the difference to the stored one enters the log, in parts of limited size.
//!
//! A first list counts from its last command on. While a later one is loading, each entry is that of the old list or of
//! the new one, so a label that is on both is never missing. The next load completes an interrupted one.

use super::{ListEntry, ListVersion, TmchError, TmchList, lists};
use crate::{
    Command, Reply, RuleError, Timestamp,
    duties::DeliveryStep,
    engine::{
        rule::{Rule, RuleContext},
        tables::TMCH_ENTRY,
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

const PART_ENTRIES_MAX: usize = 1000;

/// A whole list, as its file has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListContent {
    pub list: TmchList,
    pub created: Timestamp,
    pub next_update: Option<Timestamp>,
    /// By label, SMD ID or [`super::serial_key`].
    pub entries: BTreeMap<String, ListEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TmchListLoad {
    pub list: TmchList,
    /// [`super::ListState::revision`] as the sender expects it.
    pub revision: u64,
    pub step: ListStep,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ListStep {
    /// `None` removes an entry.
    Part {
        created: Timestamp,
        changes: Vec<(String, Option<ListEntry>)>,
    },
    Finish {
        created: Timestamp,
        next_update: Option<Timestamp>,
        entries: u64,
    },
    /// A download failed. The entries stay.
    Fail {
        error: String,
    },
}

impl Rule for TmchListLoad {
    fn object(&self) -> String {
        let list = self.list.as_str();
        match &self.step {
            ListStep::Part { created, changes } => format!("{list} of {created}: {} changes", changes.len()),
            ListStep::Finish { created, .. } => format!("{list} of {created}: loaded"),
            ListStep::Fail { .. } => format!("{list}: failed"),
        }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let mut state = lists::list_state(ctx, self.list)?;
        if state.revision != self.revision {
            return Err(TmchError::Changed.into());
        }

        if let ListStep::Part { created, .. } | ListStep::Finish { created, .. } = self.step {
            // A list that was dated far ahead by mistake must not lock out the correct ones.
            if let Some(newest) = state.newest.filter(|at| created < *at && *at <= ctx.at.plus_days(1)) {
                return Err(TmchError::OlderList { newest }.into());
            }
            state.newest = Some(created);
            state.revision += 1;
        }

        match &self.step {
            ListStep::Part { changes, .. } => {
                for (key, new) in changes {
                    let key = (self.list as u8, key.clone());
                    let old = ctx.get(&TMCH_ENTRY, &key)?;
                    ctx.set_row(&TMCH_ENTRY, &key, old.as_ref(), new.as_ref())?;
                }
            }
            &ListStep::Finish { created, next_update, entries } => {
                state.current = Some(ListVersion { created, next_update, loaded: ctx.at, entries });
                state.tried = Some(ctx.at);
                state.error = None;
            }
            ListStep::Fail { error } => {
                state.tried = Some(ctx.at);
                state.error = Some(DeliveryStep::kept_text(error));
            }
        }
        lists::write_state(ctx, self.list, &state)?;
        Ok(Reply::Ok)
    }
}

/// The commands that make the stored list equal to `content`. Execute them in order, and stop at a refusal.
pub fn load_commands(db: &impl Read, content: &ListContent) -> Result<Vec<Command>, StorageError> {
    let ListContent { list, created, next_update, .. } = *content;
    let mut changes: BTreeMap<String, Option<ListEntry>> =
        content.entries.iter().map(|(key, entry)| (key.clone(), Some(entry.clone()))).collect();
    for row in db.range(&TMCH_ENTRY, (list as u8, String::new())..(list as u8 + 1, String::new())) {
        let ((_, key), stored) = row?;
        if content.entries.get(&key) == Some(&stored) {
            changes.remove(&key);
        } else {
            changes.entry(key).or_default();
        }
    }

    let changes = Vec::from_iter(changes);
    let parts =
        changes.chunks(PART_ENTRIES_MAX).map(|part| ListStep::Part { created, changes: part.to_vec() });
    let finish = ListStep::Finish { created, next_update, entries: content.entries.len() as u64 };
    let steps = parts.chain([finish]).zip(lists::list_state(db, list)?.revision..);
    Ok(steps
        .map(|(step, revision)| Command::TmchListLoad(Box::new(TmchListLoad { list, revision, step })))
        .collect())
}
