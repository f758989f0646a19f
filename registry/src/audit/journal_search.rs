//! Searches the journal by a selection of changes, object and command. Rows come newest first, page by page.

use super::selection::ChangeSelection;
use crate::{
    engine::{
        command::CommandKind,
        journal::{JournalKey, JournalRow},
        tables::JOURNAL,
    },
    types::time::Timestamp,
};
use storage::{Read, StorageError, View};

/// How many rows one page examines. If that is not enough, the page ends early and says where to continue.
const SCANNED_MAX: usize = 50_000;

/// Search criteria. An absent one matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditFilter {
    pub changes: ChangeSelection,
    /// The object's name in the journal, also as one of a list; case doesn't matter.
    pub object: Option<String>,
    pub command: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditPage {
    /// The newest first.
    pub rows: Vec<(JournalKey, JournalRow)>,
    /// Where the next page starts: it has the rows before this one. `None`: there are no more.
    pub next: Option<JournalKey>,
}

/// The matching rows before `before`, at most `limit`.
pub fn page(
    view: &View,
    filter: &AuditFilter,
    before: Option<JournalKey>,
    limit: usize,
) -> Result<AuditPage, StorageError> {
    let mut page = AuditPage::default();
    for (seen, item) in filter.changes.rows(view, before, false)?.enumerate() {
        let (key, row) = item?;
        if page.rows.len() >= limit || seen >= SCANNED_MAX {
            return Ok(page);
        }

        // the next page starts below the last row examined
        page.next = Some(key);
        if filter.matches(key, &row) {
            page.rows.push((key, row));
        }
    }

    Ok(AuditPage { next: None, ..page })
}

impl AuditFilter {
    fn matches(&self, key: JournalKey, row: &JournalRow) -> bool {
        self.command.as_ref().is_none_or(|command| command.eq_ignore_ascii_case(&row.command))
            && self.object.as_ref().is_none_or(|object| is_about(row, object))
            && self.changes.selects_row(key, row)
    }
}

/// Whether `object` is the row's object, or one of several that it lists.
fn is_about(row: &JournalRow, object: &str) -> bool {
    let is_wanted = |name: &str| name.eq_ignore_ascii_case(object);
    // A long list of handles ends with `and 5 more`, and one of TLDs can end with `, with personal data`.
    let before = |ending: &str| row.object.split(ending).next().unwrap_or_default();

    let is_listed = match row.command_kind() {
        Some(CommandKind::SubjectAccess | CommandKind::SubjectErase) => {
            before(" and ").split(", ").any(is_wanted)
        }
        Some(CommandKind::ContactSearch | CommandKind::ExportBegin | CommandKind::ImportBegin) => {
            before(", ").split(' ').any(is_wanted)
        }
        _ => false,
    };
    is_listed || is_wanted(&row.object)
}

/// The first row at or after an instant. Times never decrease along the journal, so a binary search finds it.
pub(crate) fn first_at(db: &impl Read, at: Timestamp) -> Result<JournalKey, StorageError> {
    let mut low = 0;
    let mut high = db.header().index + 1;
    while low < high {
        let middle = low + (high - low) / 2;
        match db.range(&JOURNAL, (middle, 0)..(high, 0)).next().transpose()? {
            Some(((index, _), row)) if row.at < at => low = index + 1,
            Some(_) | None => high = middle,
        }
    }
    Ok((low, 0))
}
