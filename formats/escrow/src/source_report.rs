//! What a source reports besides its objects: notices, and a count of its rows and elements.

use crate::{error::FileLocation, read_any_format::SourceSummary};
use spreadsheet::{NoticeEffect, TableNotice};
use std::{cell::RefCell, collections::BTreeMap, fmt};
use words::words;

/// How many locations a notice keeps.
const LOCATIONS_MAX: usize = 3;
/// How many different notices are kept. Further ones are counted together.
const NOTICES_MAX: usize = 200;

words! {
    /// What a reader did.
    pub enum NoticeKind {
        Ignored = "ignored",
        Assumed = "assumed",
        Changed = "changed",
    }
}

/// One kind of thing that a reader ignored, assumed or changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceNotice {
    pub kind: NoticeKind,
    pub message: String,
    pub count: u64,
    /// The first few.
    pub locations: Vec<FileLocation>,
    /// It may be data that a registry keeps, such as an unknown table. A title row or a Unicode spelling is not.
    pub is_loss: bool,
}

/// `ignored: rows that belong to no domain (2 times, at status.csv:1, status.csv:2)`
impl fmt::Display for SourceNotice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let locations = self.locations.iter().map(FileLocation::to_string).collect::<Vec<_>>().join(", ");
        write!(f, "{}: {} (", self.kind, self.message)?;
        match self.count {
            1 => write!(f, "{locations})"),
            count => write!(f, "{count} times, first at {locations})"),
        }
    }
}

/// The rows of a file or sheet, or the XML elements of one name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CensusCount {
    /// `domains.csv`, `book.xlsx[hosts]` or `<status>`.
    pub part: String,
    /// What the census counted, without the readers.
    pub found: u64,
    /// What went into an object, or into the error of one.
    pub read: u64,
    /// What a notice covers.
    pub ignored: u64,
}

impl CensusCount {
    pub fn is_balanced(&self) -> bool {
        self.found == self.read + self.ignored
    }
}

impl fmt::Display for CensusCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} found, {} read, {} ignored", self.part, self.found, self.read, self.ignored)
    }
}

/// Everything about a source except its objects.
#[derive(Clone, Debug, Default)]
pub struct SourceReport {
    pub summary: SourceSummary,
    /// Losses come first.
    pub notices: Vec<SourceNotice>,
    pub census: Vec<CensusCount>,
    /// The names in rows that belong to no object, each with its first row. Of a shifted row, it has all cells.
    pub orphans: BTreeMap<String, FileLocation>,
}

impl SourceReport {
    /// The parts in which the census and the readers disagree.
    pub fn unbalanced(&self) -> impl Iterator<Item = &CensusCount> {
        self.census.iter().filter(|entry| !entry.is_balanced())
    }

    pub fn losses(&self) -> impl Iterator<Item = &SourceNotice> {
        self.notices.iter().filter(|notice| notice.is_loss)
    }
}

/// Collects notices and counts while a source is read. The default one keeps nothing.
#[derive(Debug, Default)]
pub(crate) struct Diagnostics(Option<RefCell<Entries>>);

#[derive(Debug, Default)]
struct Entries {
    notices: Vec<SourceNotice>,
    counts: BTreeMap<String, CensusCount>,
    orphans: BTreeMap<String, FileLocation>,
}

impl Diagnostics {
    pub fn enabled() -> Diagnostics {
        Diagnostics(Some(RefCell::default()))
    }

    pub fn is_enabled(&self) -> bool {
        self.0.is_some()
    }

    pub fn at<'l>(&'l self, location: &'l FileLocation) -> ObjectDiagnostics<'l> {
        ObjectDiagnostics { log: self, location }
    }

    /// Notices with the same text are counted together, so `message` holds no value of an object.
    pub fn ignored(&self, location: &FileLocation, message: impl AsRef<str>) {
        self.add_notice(NoticeKind::Ignored, false, location, message.as_ref());
    }

    /// As [`Diagnostics::ignored`], for data that may matter.
    pub fn lost(&self, location: &FileLocation, message: impl AsRef<str>) {
        self.add_notice(NoticeKind::Ignored, true, location, message.as_ref());
    }

    pub fn assumed(&self, location: &FileLocation, message: impl AsRef<str>) {
        self.add_notice(NoticeKind::Assumed, false, location, message.as_ref());
    }

    pub fn changed(&self, location: &FileLocation, message: impl AsRef<str>) {
        self.add_notice(NoticeKind::Changed, false, location, message.as_ref());
    }

    /// Passes on a notice of the table reader.
    pub fn table_notice(&self, location: &FileLocation, notice: &TableNotice) {
        match notice.effect {
            NoticeEffect::Assumed => self.assumed(location, &notice.subject),
            NoticeEffect::Skipped | NoticeEffect::Ignored => self.ignored(location, &notice.subject),
            NoticeEffect::Lost => self.lost(location, &notice.subject),
        }
    }

    fn add_notice(&self, kind: NoticeKind, is_loss: bool, location: &FileLocation, message: &str) {
        let Some(entries) = &self.0 else { return };
        let notices = &mut entries.borrow_mut().notices;
        let find = |notices: &[SourceNotice], message: &str| {
            notices
                .iter()
                .position(|old| old.message == message && old.kind == kind && old.is_loss == is_loss)
        };

        let is_full = notices.len() >= NOTICES_MAX && find(notices, message).is_none();
        let message = if is_full { "more things than can be listed" } else { message };
        let index = find(notices, message).unwrap_or_else(|| {
            notices.push(SourceNotice {
                kind,
                message: message.to_owned(),
                count: 0,
                locations: Vec::new(),
                is_loss,
            });
            notices.len() - 1
        });

        let notice = &mut notices[index];
        notice.count += 1;
        if notice.locations.len() < LOCATIONS_MAX && !notice.locations.contains(location) {
            notice.locations.push(location.clone());
        }
    }

    /// See [`SourceReport::orphans`].
    pub fn orphan(&self, text: String, location: FileLocation) {
        let Some(entries) = &self.0 else { return };
        entries.borrow_mut().orphans.entry(text).or_insert(location);
    }

    /// Only the census calls this.
    pub fn found(&self, part: &str, count: u64) {
        self.count(part, |entry| entry.found += count);
    }

    pub fn read(&self, part: &str, count: u64) {
        self.count(part, |entry| entry.read += count);
    }

    pub fn skipped(&self, part: &str, count: u64) {
        self.count(part, |entry| entry.ignored += count);
    }

    fn count(&self, part: &str, add: impl FnOnce(&mut CensusCount)) {
        let Some(entries) = &self.0 else { return };
        let counts = &mut entries.borrow_mut().counts;
        match counts.get_mut(part) {
            Some(entry) => add(entry),
            None => add(counts.entry(part.to_owned()).or_default()),
        }
    }

    pub fn finish(self, summary: SourceSummary) -> SourceReport {
        let Entries { mut notices, counts, orphans } = self.0.unwrap_or_default().into_inner();
        notices.sort_by_key(|notice| (!notice.is_loss, notice.kind));
        let census = counts.into_iter().map(|(part, entry)| CensusCount { part, ..entry }).collect();
        SourceReport { summary, notices, census, orphans }
    }
}

/// The diagnostics of the object that begins at one location.
#[derive(Clone, Copy)]
pub(crate) struct ObjectDiagnostics<'l> {
    log: &'l Diagnostics,
    location: &'l FileLocation,
}

impl ObjectDiagnostics<'_> {
    pub fn ignored(self, message: impl AsRef<str>) {
        self.log.ignored(self.location, message);
    }

    pub fn lost(self, message: impl AsRef<str>) {
        self.log.lost(self.location, message);
    }

    pub fn assumed(self, message: impl AsRef<str>) {
        self.log.assumed(self.location, message);
    }

    pub fn changed(self, message: impl AsRef<str>) {
        self.log.changed(self.location, message);
    }
}

/// A name from a file, fit for a message: short, and without control characters.
pub(crate) fn sanitize(name: &str) -> String {
    name.chars().take(255).map(|c| if c.is_control() { '\u{FFFD}' } else { c }).collect()
}
