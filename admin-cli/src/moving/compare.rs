//! Compares files with the registry, object by object, and tells intended changes from faults.

use super::{
    Files,
    export::{Piece, receive},
    input::{Input, Item, find, lookup},
    intended::Intended,
    notes::{Group, Notes, Reading, note},
    parts::{Parts, Phase},
    references::past,
    report::{Line, Lines},
    rewrite::{PURGED_WITH_DOMAIN, Rewrite},
    spool::Spool,
};
use crate::{
    answer::{Answer, Stop},
    output::Progress,
};
use admin::{
    Client,
    wire::{
        Export,
        ImportEffect::{Ignored, Kept, Purged},
        ImportFind, ImportList,
    },
};
use clap::Args;
use escrow::{Kind, Object, Place, Time};
use registry::money::STANDARD;
use serde::Serialize;
use std::{
    collections::{BTreeMap, HashSet},
    fmt::Write as _,
    sync::Arc,
};

#[derive(Debug, Args)]
pub struct Compare {
    #[command(flatten)]
    files: Files,
    /// Why, for the journal: the comparison reads personal data
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

/// Each usable object of the files is in one of the first four counts.
#[derive(Default, Serialize)]
struct Counts {
    equal: BTreeMap<Kind, u64>,
    /// Objects that differ only as intended.
    changed: u64,
    different: u64,
    only_in_the_files: u64,
    only_here: u64,
    /// Objects with an authInfo. The registry keeps only a hash of it.
    auth_info_not_compared: u64,
}

#[derive(Serialize)]
struct Report<'r> {
    #[serde(flatten)]
    counts: &'r Counts,
    /// The faults.
    first: &'r [Line],
    /// The intended changes.
    notes: Vec<&'r Group>,
    #[serde(flatten)]
    reading: &'r Reading,
}

struct Comparison {
    input: Arc<Input>,
    rewrite: Rewrite,
    here: Spool,
    counts: Counts,
    faults: Lines,
    notes: Notes,
    /// Objects with differences that are no faults if the import found them here.
    doubts: Vec<(Place, Kind, String, Vec<String>)>,
}

impl Compare {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let (input, notes) = Input::open(client, &self.files).await?;
        let (zones, faults) = (input.index.filled(), input.lost()?);
        if zones.is_empty() {
            let why =
                format!("the files have no names of a zone that is served here\n{}", faults.text("Refused"));
            return Err(Stop::Failed(why.trim_end().to_owned()));
        }
        let imports = client.call(&ImportList {}).await?;
        let import = imports.into_iter().find(|import| import.zones.iter().any(|zone| zones.contains(zone)));
        let mut comparison = Comparison {
            rewrite: Rewrite::of(client, &input).await?,
            here: Spool::new()?,
            counts: Counts { only_in_the_files: faults.count, ..Counts::default() },
            faults,
            notes,
            doubts: Vec::new(),
            input: input.clone(),
        };
        let export = Export { zones, contacts: !self.files.without_contacts, reason: self.reason };
        let now = comparison.load(client, export).await?;
        comparison.find_purged(client).await?;
        let begun = import.as_ref().map(|import| Time(import.begun.0.0));
        let intended = Intended { index: &input.index, now, watermark: input.source.watermark(), begun };
        let (mut progress, mut compared) = (Progress::default(), 0_u64);
        input.read(&Kind::ALL, |item| {
            compared += 1;
            if compared.is_multiple_of(10_000) {
                progress.show(&format!("{compared} objects compared"));
            }
            comparison.compare(&intended, item)
        })?;
        drop(progress);
        let import = import.map(|import| import.import);
        comparison.settle_doubts(client, import).await?;
        comparison.only_here(client, import).await?;
        comparison.finish()
    }
}

impl Comparison {
    /// Reads the registry's objects. Returns the time of their state.
    async fn load(&mut self, client: &Client, export: Export) -> Result<Time, Stop> {
        let mut now = Time(0);
        receive(client, &export, |piece| match piece {
            Piece::Head(head) => {
                now = Time(head.at.0.0);
                Ok(())
            }
            Piece::Object(object) => self.here.add(&object),
        })
        .await?;
        // The export of some zones lacks the contacts and hosts that only other zones use.
        let mut elsewhere = HashSet::new();
        for kind in [Kind::Contact, Kind::Host] {
            let names = self.input.index.names(kind).map(|name| self.name_here(kind, name));
            let absent = lookup(kind, names.filter(|name| !self.here.has(kind, name)));
            elsewhere.extend(find(client, absent).await?.into_iter().map(|name| (kind, name)));
        }
        if !elsewhere.is_empty() {
            receive(client, &Export { zones: Vec::new(), ..export }, |piece| match piece {
                Piece::Object(object) if elsewhere.contains(&(object.kind(), object.name())) => {
                    self.here.add(&object)
                }
                _ => Ok(()),
            })
            .await?;
        }
        Ok(now)
    }

    fn name_here(&self, kind: Kind, name: &str) -> String {
        if kind == Kind::Contact { self.rewrite.handle(name) } else { name.to_owned() }
    }

    /// Finds the absent domains whose last deadline has passed.
    async fn find_purged(&mut self, client: &Client) -> Result<(), Stop> {
        let absent = self.input.index.names(Kind::Domain).filter(|name| !self.here.has(Kind::Domain, name));
        let absent = lookup(Kind::Domain, absent.map(ToString::to_string));
        if absent.names.is_empty() {
            return Ok(());
        }
        // An export already lacks the domains that the scheduler has yet to purge.
        self.rewrite.purged.extend(find(client, absent).await?);
        for phase in [Phase::Parents, Phase::OtherDomains] {
            let mut parts = Parts::of(&self.input, phase);
            while let Some(mut items) = parts.next().await? {
                items.retain(|item| !self.here.has(Kind::Domain, &item.name));
                let (names, objects): (Vec<_>, _) =
                    items.into_iter().map(|item| (item.name, item.object)).unzip();
                let tried = self.input.try_objects(client, None, objects).await?;
                let purged = tried.notes.iter().filter(|note| note.effect == Purged);
                self.rewrite.purged.extend(purged.filter_map(|note| names.get(note.object)).cloned());
            }
        }
        Ok(())
    }

    fn compare(&mut self, intended: &Intended<'_>, item: Item) -> Result<(), Stop> {
        let Item { place, name, mut object, mut notes } = item;
        let kind = object.kind();
        self.rewrite.apply(intended.index, &mut object, &mut notes);
        let Some(here) = self.here.take(kind, &object.name())? else {
            let note = match &object {
                Object::Domain(_) if self.rewrite.purged.contains(&name) => {
                    note(Purged, "had passed its last deadline, and is purged")
                }
                Object::Host(_) if self.rewrite.is_purged(intended.index, &name) => {
                    note(Purged, PURGED_WITH_DOMAIN)
                }
                Object::Reserved(it)
                    if it.state.is_empty() && it.class.as_deref().is_none_or(|it| it == STANDARD) =>
                {
                    note(Ignored, "has neither a state nor a premium price class")
                }
                Object::Registrar(_)
                    if !intended.index.used.keys().any(|used| used.eq_ignore_ascii_case(&name)) =>
                {
                    note(Ignored, "has no objects in the files, and was not added")
                }
                _ => {
                    self.counts.only_in_the_files += 1;
                    return self.faults.add(Line::new(&place, kind, &name, "is not here"));
                }
            };
            self.counts.changed += 1;
            return self.notes.add(&place, kind, &name, vec![note]);
        };
        self.counts.auth_info_not_compared += u64::from(match &object {
            Object::Contact(contact) => contact.authinfo.is_some(),
            Object::Domain(domain) => domain.authinfo.is_some(),
            _ => false,
        });
        intended.apply(&mut object, &here, &mut notes);
        let differences = object.differences(&here);
        if differences.is_empty() {
            *if notes.is_empty() {
                self.counts.equal.entry(kind).or_default()
            } else {
                &mut self.counts.changed
            } += 1;
            return self.notes.add(&place, kind, &name, notes);
        }
        let roid = |object| past(object).and_then(|past| past.roid.as_ref());
        let may_stay = match kind {
            Kind::Registrar => true,
            Kind::Host => intended.index.above(&name).is_none() || !intended.index.fills(&name),
            Kind::Contact => roid(&object).is_some() && roid(&object) == roid(&here),
            Kind::Reserved | Kind::Domain => false,
        };
        if may_stay {
            self.doubts.push((place, kind, object.name(), differences));
            return Ok(());
        }
        self.differ(&place, kind, &name, differences)
    }

    fn differ(
        &mut self,
        place: &Place,
        kind: Kind,
        name: &str,
        differences: Vec<String>,
    ) -> Result<(), Stop> {
        self.counts.different += 1;
        differences.into_iter().try_for_each(|what| self.faults.add(Line::new(place, kind, name, what)))
    }

    /// An import leaves the objects alone that it finds here.
    async fn settle_doubts(&mut self, client: &Client, before_import: Option<u64>) -> Result<(), Stop> {
        let (doubts, mut older) = (std::mem::take(&mut self.doubts), HashSet::new());
        for kind in Kind::ALL.into_iter().filter(|_| before_import.is_some()) {
            let names = doubts.iter().filter(|doubt| doubt.1 == kind).map(|doubt| doubt.2.clone());
            let found = find(client, ImportFind { before_import, ..lookup(kind, names) }).await?;
            older.extend(found.into_iter().map(|name| (kind, name)));
        }
        for (place, kind, name, differences) in doubts {
            if older.contains(&(kind, name.clone())) {
                self.counts.changed += 1;
                let note = note(Ignored, "was here before the import, and keeps its values");
                self.notes.add(&place, kind, &name, vec![note])?;
            } else {
                self.differ(&place, kind, &name, differences)?;
            }
        }
        Ok(())
    }

    /// A domain that came with the import or later, and is not in the files, means that these are not the whole files.
    async fn only_here(&mut self, client: &Client, before_import: Option<u64>) -> Result<(), Stop> {
        let mut left = self.here.left();
        left.retain(|(kind, name)| {
            matches!(kind, Kind::Domain | Kind::Contact) && !self.faults.has(*kind, name)
        });
        let domains = left.iter().filter(|(kind, _)| *kind == Kind::Domain && before_import.is_some());
        let domains = lookup(Kind::Domain, domains.map(|(_, name)| name.clone()));
        let older: HashSet<String> =
            find(client, ImportFind { before_import, ..domains }).await?.into_iter().collect();
        let (registry, what) = (Place { file: "registry".into(), line: 0 }, "is here, and not in the files");
        for (kind, name) in left {
            self.counts.only_here += 1;
            match kind == Kind::Contact || older.contains(&name) {
                true => self.notes.add(&registry, kind, &name, vec![note(Kept, what)])?,
                false => self.faults.add(Line::new(&registry, kind, &name, what))?,
            }
        }
        Ok(())
    }

    fn finish(mut self) -> Result<Answer, Stop> {
        self.faults.finish()?;
        self.notes.finish()?;
        let (counts, reading) = (&self.counts, &self.input.index.reading);
        let mut text = reading.census_text();
        for (kind, count) in &counts.equal {
            let _ = writeln!(text, "{count} {} are equal", kind.plural());
        }
        for (count, what) in [
            (counts.changed, "objects differ only as intended"),
            (
                counts.auth_info_not_compared,
                "authInfo values can't be compared, since only their hashes are stored",
            ),
        ] {
            if count > 0 {
                let _ = writeln!(text, "{count} {what}");
            }
        }
        let has_notes = self.notes.reach(Kept);
        if has_notes {
            text += "\nIntended differences\n";
        }
        text +=
            &[self.notes.text(), reading.text(), self.faults.text("Differences that are faults")].concat();
        let passes = self.faults.count == 0 && reading.unread.is_empty();
        text += match (passes, has_notes) {
            (false, _) if self.faults.count == 0 => {
                "\nAll that was read is equal, but some data in the files was not read.\n"
            }
            (false, _) => "\nThe registry does not match the files.\n",
            (true, true) => "\nBoth sides are equal, apart from the intended differences.\n",
            (true, false) => "\nBoth sides are equal.\n",
        };
        let report = Report { counts, first: &self.faults.first, notes: self.notes.groups(), reading };
        Answer::new(&report, text).map(|answer| answer.complete(passes))
    }
}
