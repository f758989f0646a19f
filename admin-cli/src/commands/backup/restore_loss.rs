//! What `backup restore --at` or `cluster recover` takes back, as text and as JSON.

use crate::output::columns::columns;
use backup::{Repetition, RestoredCluster, TakenBack};
use config::paths;
use registry::cluster::lost_changes::{LostChange, LostKind};
use serde::Serialize;
use std::{collections::BTreeMap, fmt::Write, path::PathBuf};

#[derive(Serialize)]
pub struct RestoreLossReport<'a> {
    /// The last entry that was examined, and its time.
    index: u64,
    time: String,
    /// Why later entries could not be examined.
    incomplete: Option<&'a str>,
    changes: Vec<ChangeReport<'a>>,
    unlisted_holds: usize,
    /// How many changes of each kind are too many to be listed.
    unlisted: BTreeMap<&'static str, usize>,
    /// The numbers that follow the lost invoices and credit notes.
    next_invoice_numbers: Vec<String>,
    /// How many events each registrar loses.
    events: &'a BTreeMap<String, usize>,
    /// Where their files are; `None` in a dry run.
    events_dir: Option<PathBuf>,
}

#[derive(Serialize)]
struct ChangeReport<'a> {
    kind: &'static str,
    object: &'a str,
    /// Whether a restore without `--no-repeat` tries to repeat it.
    repeatable: bool,
    repeated: bool,
    /// Why that failed.
    failure: Option<&'a str>,
}

impl<'a> ChangeReport<'a> {
    fn new(change: &'a LostChange, repetition: &'a Repetition) -> ChangeReport<'a> {
        ChangeReport {
            kind: change.kind.as_str(),
            object: &change.object,
            repeatable: change.repeat.is_some(),
            repeated: *repetition == Repetition::Done,
            failure: if let Repetition::Failed(reason) = repetition { Some(reason.as_str()) } else { None },
        }
    }

    fn row(&self) -> [String; 3] {
        let remedy = match self.failure {
            Some(reason) => format!("NOT REPEATED: {reason}"),
            None if self.repeated && self.kind == LostKind::Password.as_str() => {
                "ended: set a new one".to_owned()
            }
            None if self.repeated => "repeated".to_owned(),
            None if self.repeatable => "not repeated, because of --no-repeat".to_owned(),
            None if self.kind == LostKind::Password.as_str() => "set it again".to_owned(),
            None if self.kind == LostKind::Privacy.as_str() => "check it, and keep this list".to_owned(),
            None => "repeat it by hand".to_owned(),
        };
        [self.kind.to_owned(), self.object.to_owned(), remedy]
    }
}

impl<'a> RestoreLossReport<'a> {
    /// `None` if the archive has nothing after the restored moment.
    pub fn new(restored: &'a RestoredCluster, is_dry_run: bool) -> Option<RestoreLossReport<'a>> {
        let loss: &TakenBack = restored.loss.as_ref()?;
        let has_files = !is_dry_run && !loss.events.is_empty();
        Some(RestoreLossReport {
            index: loss.index,
            time: loss.time.to_string(),
            incomplete: loss.incomplete.as_deref(),
            changes: loss
                .changes
                .iter()
                .map(|(change, repetition)| ChangeReport::new(change, repetition))
                .collect(),
            unlisted_holds: loss.unlisted.get(&LostKind::Hold).copied().unwrap_or(0),
            unlisted: loss.unlisted.iter().map(|(kind, count)| (kind.as_str(), *count)).collect(),
            next_invoice_numbers: restored.next_invoices.iter().map(ToString::to_string).collect(),
            events: &loss.events,
            events_dir: has_files.then(|| restored.cluster.data_dir.join(paths::LOST_EVENTS)),
        })
    }

    pub fn text(&self) -> String {
        let mut text = format!("This takes back all changes up to entry {} of {}.\n", self.index, self.time);
        if self.changes.is_empty() {
            text.push_str("They concern no protection, money or privacy, and no decision or setting.\n");
        } else {
            let rows: Vec<[String; 3]> = self.changes.iter().map(ChangeReport::row).collect();
            let _ = writeln!(text, "\n{}", columns(["LOST", "OBJECT", "REMEDY"], &rows));
        }
        for (kind, count) in &self.unlisted {
            let _ = writeln!(text, "Further changes of the kind {kind}, which are not listed: {count}");
        }
        if let Some(reason) = self.incomplete {
            let _ = writeln!(text, "WARNING: Later changes are lost too, and are not listed: {reason}.");
        }
        for number in &self.next_invoice_numbers {
            let _ = writeln!(
                text,
                "The numbers before {number} were issued, so the restored registry continues with that one."
            );
        }

        let registrars = self.events.len();
        if registrars > 0 {
            let events: usize = self.events.values().sum();
            let files = match &self.events_dir {
                Some(dir) => format!("Send each its file from {}.", dir.display()),
                None => "The restore writes a file for each.".to_owned(),
            };
            let _ = writeln!(text, "Lost events: {events}. Registrars concerned: {registrars}. {files}");
        }
        text + "\n"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unexamined_changes_are_not_called_harmless() {
        let events = BTreeMap::new();
        let report = RestoreLossReport {
            index: 12,
            time: "2027-03-01T12:00:00.000Z".to_owned(),
            incomplete: Some("the log ends"),
            changes: Vec::new(),
            unlisted_holds: 0,
            unlisted: BTreeMap::new(),
            next_invoice_numbers: Vec::new(),
            events: &events,
            events_dir: None,
        };
        let text = report.text();
        assert!(text.ends_with("are not listed: the log ends.\n\n"), "{text}");
    }
}
