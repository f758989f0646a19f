//! The rows of the audit log. For staff, the filter by registrar finds what was done to the registrar as well as by it.

use crate::{page_error::PageError, request_context::RequestContext};
use registry::{
    ObjectKind,
    audit::{
        history,
        selection::{ChangeSelection, Rows},
    },
    auth::Tenant,
    engine::journal::{JournalKey, JournalRow},
    registrar,
    view::paged_lists,
};
use std::collections::BTreeMap;
use storage::{StorageError, View};

pub struct AuditRows {
    selection: ChangeSelection,
    /// The changes of the selected registrar that meet the other criteria. The index of its rows lacks them.
    registrar_changes: BTreeMap<JournalKey, JournalRow>,
}

impl AuditRows {
    pub fn new(ctx: &RequestContext, selection: ChangeSelection) -> Result<AuditRows, PageError> {
        let mut registrar_changes = BTreeMap::new();
        if let Some(id) = selection.registrar.filter(|_| ctx.is_staff()) {
            let by_anyone = ChangeSelection { registrar: None, ..selection.clone() };
            for key in history_keys(&ctx.view, &registrar::handle_of(&ctx.view, id)?)? {
                let row = paged_lists::journal_row(&ctx.view, key)?;
                registrar_changes
                    .extend(row.filter(|row| by_anyone.selects_row(key, row)).map(|row| (key, row)));
            }
        }
        Ok(AuditRows { selection, registrar_changes })
    }

    pub fn selects(&self, key: JournalKey, row: &JournalRow) -> bool {
        self.selection.selects_row(key, row) || self.registrar_changes.contains_key(&key)
    }

    /// The rows after the one at `after` that may be selected, each once.
    pub fn candidates<'v>(
        &self,
        view: &'v View,
        after: Option<JournalKey>,
        oldest_first: bool,
    ) -> Result<Rows<'v>, StorageError> {
        let precedes =
            move |one: JournalKey, other: JournalKey| if oldest_first { one < other } else { one > other };
        let mut changes = Vec::from_iter(self.registrar_changes.clone());
        changes.retain(|(key, _)| after.is_none_or(|after| precedes(after, *key)));
        if !oldest_first {
            changes.reverse();
        }

        let mut changes = changes.into_iter().peekable();
        let mut rows = self.selection.rows(view, after, oldest_first)?.peekable();
        Ok(Box::new(std::iter::from_fn(move || {
            let next_key = match rows.peek() {
                Some(Ok((key, _))) => *key,
                Some(Err(_)) => return rows.next(),
                None => return changes.next().map(Ok),
            };
            // The index can have the same row.
            changes.next_if(|(key, _)| *key == next_key);
            changes.next_if(|(key, _)| precedes(*key, next_key)).map(Ok).or_else(|| rows.next())
        })))
    }
}

fn history_keys(view: &View, handle: &str) -> Result<Vec<JournalKey>, PageError> {
    let mut keys = Vec::new();
    let mut from: Option<String> = None;
    loop {
        let kind = ObjectKind::Registrar;
        let page =
            history::history(view, Tenant::Registry, kind, handle, from.as_deref(), history::PAGE_MAX)?;
        keys.extend(page.entries.iter().map(|entry| entry.row));
        from = page.next;
        if from.is_none() {
            return Ok(keys);
        }
    }
}
