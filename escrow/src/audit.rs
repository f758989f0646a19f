//! What a source reports besides its objects: notices, and a tally of its rows and elements.

use crate::{source::Summary, trouble::Place};
use std::{cell::RefCell, collections::BTreeMap, fmt};

/// How many places a notice keeps.
const PLACES_MAX: usize = 3;
/// How many different notices are kept. Further ones are counted together.
const NOTICES_MAX: usize = 200;

/// What a reader did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    Ignored,
    Assumed,
    Changed,
}

impl fmt::Display for Effect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Effect::Ignored => "ignored",
            Effect::Assumed => "assumed",
            Effect::Changed => "changed",
        })
    }
}

/// One kind of thing that a reader ignored, assumed or changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub effect: Effect,
    pub what: String,
    pub count: u64,
    /// The first few.
    pub places: Vec<Place>,
    /// It may be data that a registry keeps, such as an unknown table. A title row or a Unicode spelling is not.
    pub is_loss: bool,
}

/// `ignored: rows that belong to no domain (2 times, at status.csv:1, status.csv:2)`
impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let places = self.places.iter().map(Place::to_string).collect::<Vec<_>>().join(", ");
        write!(f, "{}: {} (", self.effect, self.what)?;
        match self.count {
            1 => write!(f, "{places})"),
            count => write!(f, "{count} times, first at {places})"),
        }
    }
}

/// The rows of a file or sheet, or the XML elements of one name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// `domains.csv`, `book.xlsx[hosts]` or `<status>`.
    pub part: String,
    /// What the census counted, without the readers.
    pub found: u64,
    /// What went into an object, or into the error of one.
    pub read: u64,
    /// What a notice covers.
    pub ignored: u64,
}

impl Tally {
    pub fn is_balanced(&self) -> bool {
        self.found == self.read + self.ignored
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} found, {} read, {} ignored", self.part, self.found, self.read, self.ignored)
    }
}

/// Everything about a source except its objects.
#[derive(Clone, Debug, Default)]
pub struct Audit {
    pub summary: Summary,
    /// Losses come first.
    pub notices: Vec<Notice>,
    pub census: Vec<Tally>,
}

impl Audit {
    /// The parts in which the census and the readers disagree.
    pub fn unbalanced(&self) -> impl Iterator<Item = &Tally> {
        self.census.iter().filter(|tally| !tally.is_balanced())
    }

    pub fn losses(&self) -> impl Iterator<Item = &Notice> {
        self.notices.iter().filter(|notice| notice.is_loss)
    }
}

/// Collects notices and counts while a source is read. The default one keeps nothing.
#[derive(Debug, Default)]
pub(crate) struct Log(Option<RefCell<Entries>>);

#[derive(Debug, Default)]
struct Entries {
    notices: Vec<Notice>,
    tallies: BTreeMap<String, Tally>,
}

impl Log {
    pub fn on() -> Log {
        Log(Some(RefCell::default()))
    }

    pub fn is_on(&self) -> bool {
        self.0.is_some()
    }

    pub fn at<'l>(&'l self, place: &'l Place) -> At<'l> {
        At { log: self, place }
    }

    /// Notices with the same text are counted together, so `what` holds no value of an object.
    pub fn ignored(&self, place: &Place, what: impl AsRef<str>) {
        self.note(Effect::Ignored, false, place, what.as_ref());
    }

    /// As [`Log::ignored`], for data that may matter.
    pub fn lost(&self, place: &Place, what: impl AsRef<str>) {
        self.note(Effect::Ignored, true, place, what.as_ref());
    }

    pub fn assumed(&self, place: &Place, what: impl AsRef<str>) {
        self.note(Effect::Assumed, false, place, what.as_ref());
    }

    pub fn changed(&self, place: &Place, what: impl AsRef<str>) {
        self.note(Effect::Changed, false, place, what.as_ref());
    }

    /// Passes on a notice of the table reader.
    pub fn of_table(&self, place: &Place, message: &str) {
        match message.strip_prefix("skipped ").or_else(|| message.strip_prefix("ignored ")) {
            Some(what) if what.contains("without a name") => self.lost(place, what),
            Some(what) => self.ignored(place, what),
            None => self.assumed(place, message),
        }
    }

    fn note(&self, effect: Effect, is_loss: bool, place: &Place, what: &str) {
        let Some(entries) = &self.0 else { return };
        let notices = &mut entries.borrow_mut().notices;
        let find = |notices: &[Notice], what: &str| {
            notices.iter().position(|old| old.what == what && old.effect == effect && old.is_loss == is_loss)
        };
        let is_full = notices.len() >= NOTICES_MAX && find(notices, what).is_none();
        let what = if is_full { "more things than can be listed" } else { what };
        let index = find(notices, what).unwrap_or_else(|| {
            notices.push(Notice { effect, what: what.to_owned(), count: 0, places: Vec::new(), is_loss });
            notices.len() - 1
        });
        let notice = &mut notices[index];
        notice.count += 1;
        if notice.places.len() < PLACES_MAX && !notice.places.contains(place) {
            notice.places.push(place.clone());
        }
    }

    /// Only the census calls this.
    pub fn found(&self, part: &str, count: u64) {
        self.count(part, |tally| tally.found += count);
    }

    pub fn read(&self, part: &str, count: u64) {
        self.count(part, |tally| tally.read += count);
    }

    pub fn skipped(&self, part: &str, count: u64) {
        self.count(part, |tally| tally.ignored += count);
    }

    fn count(&self, part: &str, add: impl FnOnce(&mut Tally)) {
        let Some(entries) = &self.0 else { return };
        let tallies = &mut entries.borrow_mut().tallies;
        match tallies.get_mut(part) {
            Some(tally) => add(tally),
            None => add(tallies.entry(part.to_owned()).or_default()),
        }
    }

    pub fn finish(self, summary: Summary) -> Audit {
        let Entries { mut notices, tallies } = self.0.unwrap_or_default().into_inner();
        notices.sort_by_key(|notice| (!notice.is_loss, notice.effect));
        let census = tallies.into_iter().map(|(part, tally)| Tally { part, ..tally }).collect();
        Audit { summary, notices, census }
    }
}

/// The log, for the object that begins at one place.
#[derive(Clone, Copy)]
pub(crate) struct At<'l> {
    log: &'l Log,
    place: &'l Place,
}

impl At<'_> {
    pub fn ignored(self, what: impl AsRef<str>) {
        self.log.ignored(self.place, what);
    }

    pub fn lost(self, what: impl AsRef<str>) {
        self.log.lost(self.place, what);
    }

    pub fn assumed(self, what: impl AsRef<str>) {
        self.log.assumed(self.place, what);
    }

    pub fn changed(self, what: impl AsRef<str>) {
        self.log.changed(self.place, what);
    }
}

/// A name from a file, fit for a message: short, and without control characters.
pub(crate) fn shown(name: &str) -> String {
    name.chars().take(255).map(|c| if c.is_control() { '\u{FFFD}' } else { c }).collect()
}

/// Puts the object's name before its error.
pub(crate) fn of_object(name: Option<&str>, error: String) -> String {
    match name {
        Some(name) => format!("{}: {error}", shown(name)),
        None => error,
    }
}
