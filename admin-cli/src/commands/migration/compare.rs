//! Compares files with the registry, object by object, and separates intended changes from mismatches.

use super::{
    SourceArgs,
    batches::{Batches, ImportPhase},
    change_notes::{NoteGroup, Notes, ReadSummary, note},
    check_references::provenance_of,
    expected_after_import::ExpectedState,
    export::{ExportItem, receive},
    omissions::is_omission,
    read_source_files::{ImportSource, SourceItem, find, lookup},
    record_step,
    refusal_lists::{ImportFinding, ImportFindings},
    rewrite::{PURGED_WITH_DOMAIN, Rewrite},
    temp_file_store::Spool,
};
use crate::output::{
    Progress,
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use escrow::{FileLocation, ObjectRecord, RecordKind, RecordTime};
use operations::migration::{
    ExportRegistry, FindExisting,
    ImportEffect::{Ignored, Kept, Purged},
    ImportStepResult, ListImports,
};
use registry::{billing::STANDARD, import::ImportStep};
use serde::Serialize;
use std::{
    collections::{BTreeMap, HashSet},
    fmt::Write as _,
    sync::Arc,
};

#[derive(Debug, Args)]
pub struct CompareArgs {
    #[command(flatten)]
    pub(super) files: SourceArgs,
    /// The reason, kept in the journal: the comparison reads personal data
    #[arg(long, value_name = "TEXT")]
    pub(super) reason: String,
}

/// Each usable object of the files is in one of the first four counts.
#[derive(Default, Serialize)]
struct Counts {
    equal: BTreeMap<RecordKind, u64>,
    /// Objects that differ only as intended.
    changed: u64,
    different: u64,
    only_in_the_files: u64,
    only_here: u64,
    /// Objects with an authInfo. The registry keeps only a hash of it.
    auth_info_not_compared: u64,
}

#[derive(Serialize)]
struct CompareReport<'r> {
    #[serde(flatten)]
    counts: &'r Counts,
    /// The first mismatches.
    first: &'r [ImportFinding],
    /// The intended changes.
    notes: Vec<&'r NoteGroup>,
    #[serde(flatten)]
    reading: &'r ReadSummary,
}

struct Comparison {
    input: Arc<ImportSource>,
    rewrite: Rewrite,
    stored: Spool,
    counts: Counts,
    mismatches: ImportFindings,
    notes: Notes,
    /// Objects whose differences are expected if they existed before the import.
    undecided: Vec<(FileLocation, RecordKind, String, Vec<String>)>,
}

impl CompareArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let (input, notes) = ImportSource::open(client, &self.files).await?;
        let zones = input.index.target_tlds();
        let mismatches = input.lost()?;
        if zones.is_empty() {
            let reason = format!(
                "the files have no domains in a TLD of this registry\n{}",
                mismatches.text("Refused")
            );
            return Err(CliError::Failed(reason.trim_end().to_owned()));
        }

        let imports = client.call(&ListImports {}).await?;
        let import = imports.into_iter().find(|import| import.zones.iter().any(|zone| zones.contains(zone)));
        // An open move records its own steps, and a comparison of some TLDs says nothing about the others.
        let recorded = import.clone().filter(|import| {
            (import.move_settings.is_none() || import.ended.is_some())
                && !import.interrupted
                && import.zones.iter().all(|zone| zones.contains(zone))
        });

        let mut comparison = Comparison {
            rewrite: Rewrite::build(client, &input).await?,
            stored: Spool::new()?,
            counts: Counts { only_in_the_files: mismatches.count, ..Counts::default() },
            mismatches,
            notes,
            undecided: Vec::new(),
            input: input.clone(),
        };

        let export = ExportRegistry {
            zones,
            contacts: !self.files.without_contacts,
            reason: self.reason,
            deposit: false,
        };
        let now = comparison.load(client, export).await?;
        comparison.find_purged(client).await?;

        let started = import.as_ref().map(|import| RecordTime(import.begun.0.0));
        let expected =
            ExpectedState { index: &input.index, now, watermark: input.source.watermark(), started };

        let total: u64 = input.index.counts.values().sum();
        let mut progress = Progress::default();
        let mut compared = 0_u64;
        input.read(&RecordKind::ALL, |item| {
            compared += 1;
            if compared.is_multiple_of(10_000) {
                progress.show(&format!("{compared} of {total} objects compared"));
            }
            comparison.compare(&expected, item)
        })?;
        drop(progress);

        let import = import.map(|import| import.import);
        comparison.resolve_undecided(client, import).await?;

        // This comes last, because comparing takes each matched object out of the spool.
        comparison.find_only_in_registry(client, import).await?;
        let output = comparison.finish()?;

        // Once the TLDs are open, registrars' changes are mismatches too, so those undo no earlier result.
        if let Some(import) = recorded.filter(|import| output.status == 0 || import.ended.is_none()) {
            let result = if output.status == 0 { ImportStepResult::Passed } else { ImportStepResult::Failed };
            record_step(client, &import, ImportStep::Compare, result).await?;
        }
        Ok(output)
    }
}

impl Comparison {
    /// Reads the registry's objects. Returns the time of their state.
    async fn load(&mut self, client: &Client, export: ExportRegistry) -> Result<RecordTime, CliError> {
        let mut now = RecordTime(0);
        receive(client, &export, |piece| match piece {
            ExportItem::Head(head) => {
                now = RecordTime(head.at.0.0);
                Ok(())
            }
            ExportItem::Object(object) => self.stored.add(&object),
        })
        .await?;
        self.stored.sort()?;

        // The export of some TLDs lacks the contacts and hosts that only other TLDs use.
        let mut elsewhere = HashSet::new();
        for kind in [RecordKind::Contact, RecordKind::Host] {
            let names = self.input.index.names(kind).map(|name| self.stored_name(kind, name));
            let absent = lookup(kind, names.filter(|name| !self.stored.has(kind, name)));
            elsewhere.extend(find(client, absent).await?.into_iter().map(|name| (kind, name)));
        }
        if !elsewhere.is_empty() {
            receive(client, &ExportRegistry { zones: Vec::new(), ..export }, |piece| match piece {
                ExportItem::Object(object) if elsewhere.contains(&(object.kind(), object.name())) => {
                    self.stored.add(&object)
                }
                _ => Ok(()),
            })
            .await?;
            self.stored.sort()?;
        }

        Ok(now)
    }

    fn stored_name(&self, kind: RecordKind, name: &str) -> String {
        if kind == RecordKind::Contact { self.rewrite.handle(name) } else { name.to_owned() }
    }

    /// Finds the absent domains whose last deadline has passed.
    async fn find_purged(&mut self, client: &Client) -> Result<(), CliError> {
        let absent = self
            .input
            .index
            .names(RecordKind::Domain)
            .filter(|name| !self.stored.has(RecordKind::Domain, name));
        let absent = lookup(RecordKind::Domain, absent.map(ToString::to_string));
        if absent.names.is_empty() {
            return Ok(());
        }

        // An export already lacks the domains that the scheduler has yet to purge.
        self.rewrite.purged.extend(find(client, absent).await?);

        for phase in [ImportPhase::Parents, ImportPhase::OtherDomains] {
            let mut parts = Batches::spawn(&self.input, phase);
            while let Some(mut items) = parts.next().await? {
                items.retain(|item| !self.stored.has(RecordKind::Domain, &item.name));
                let (names, objects): (Vec<_>, _) =
                    items.into_iter().map(|item| (item.name, item.object)).unzip();
                let dry_run = self.input.dry_run(client, None, objects).await?;
                let purged = dry_run.notes.iter().filter(|note| note.effect == Purged);
                self.rewrite.purged.extend(purged.filter_map(|note| names.get(note.object)).cloned());
            }
        }

        Ok(())
    }

    fn compare(&mut self, expected: &ExpectedState<'_>, item: SourceItem) -> Result<(), CliError> {
        let SourceItem { location, name, mut object, mut notes } = item;
        let kind = object.kind();

        // The import's own changes are applied first, because they can alter the name that an object is stored
        // under.
        self.rewrite.apply(expected.index, &mut object, &mut notes);

        // The import of its domain has ended such a reservation.
        if let ObjectRecord::Reserved(reserved) = &mut object
            && is_omission(reserved)
            && expected.index.has(RecordKind::Domain, &name)
        {
            reserved.state.clear();
            reserved.note = None;
        }

        let Some(stored) = self.stored.take(kind, &object.name())? else {
            let note = match &object {
                ObjectRecord::Domain(_) if self.rewrite.purged.contains(&name) => {
                    note(Purged, "had passed its last deadline, and is purged")
                }
                ObjectRecord::Host(_) if self.rewrite.is_purged(expected.index, &name) => {
                    note(Purged, PURGED_WITH_DOMAIN)
                }
                ObjectRecord::Reserved(it)
                    if it.state.is_empty() && it.class.as_deref().is_none_or(|it| it == STANDARD) =>
                {
                    note(Ignored, "has neither a state nor a premium price class")
                }
                ObjectRecord::Registrar(_)
                    if !expected
                        .index
                        .objects_by_registrar
                        .keys()
                        .any(|used| used.eq_ignore_ascii_case(&name)) =>
                {
                    note(Ignored, "has no objects in the files, and was not added")
                }
                _ => {
                    self.counts.only_in_the_files += 1;
                    return self.mismatches.add(ImportFinding::new(&location, kind, &name, "is not here"));
                }
            };

            self.counts.changed += 1;
            return self.notes.add(&location, kind, &name, vec![note]);
        };

        self.counts.auth_info_not_compared += u64::from(match &object {
            ObjectRecord::Contact(contact) => contact.authinfo.is_some(),
            ObjectRecord::Domain(domain) => domain.authinfo.is_some(),
            _ => false,
        });

        expected.apply(&mut object, &stored, &mut notes);
        let differences = object.differences(&stored);
        if differences.is_empty() {
            *if notes.is_empty() {
                self.counts.equal.entry(kind).or_default()
            } else {
                &mut self.counts.changed
            } += 1;
            return self.notes.add(&location, kind, &name, notes);
        }

        // These objects may have been here before the import, which then leaves them as they are.
        let roid = |object| provenance_of(object).and_then(|provenance| provenance.roid.as_ref());
        let may_stay = match kind {
            RecordKind::Registrar => true,
            RecordKind::Host => {
                expected.index.superordinate(&name).is_none() || !expected.index.imports_into(&name)
            }
            RecordKind::Contact => roid(&object).is_some() && roid(&object) == roid(&stored),
            RecordKind::Reserved | RecordKind::Domain => false,
        };
        if may_stay {
            self.undecided.push((location, kind, object.name(), differences));
            return Ok(());
        }
        self.add_mismatches(&location, kind, &name, differences)
    }

    fn add_mismatches(
        &mut self,
        location: &FileLocation,
        kind: RecordKind,
        name: &str,
        differences: Vec<String>,
    ) -> Result<(), CliError> {
        self.counts.different += 1;
        differences
            .into_iter()
            .try_for_each(|what| self.mismatches.add(ImportFinding::new(location, kind, name, what)))
    }

    /// An import does not change objects that exist already.
    async fn resolve_undecided(
        &mut self,
        client: &Client,
        before_import: Option<u64>,
    ) -> Result<(), CliError> {
        let undecided = std::mem::take(&mut self.undecided);
        let mut older = HashSet::new();
        for kind in RecordKind::ALL.into_iter().filter(|_| before_import.is_some()) {
            let names = undecided.iter().filter(|doubt| doubt.1 == kind).map(|doubt| doubt.2.clone());
            let found = find(client, FindExisting { before_import, ..lookup(kind, names) }).await?;
            older.extend(found.into_iter().map(|name| (kind, name)));
        }
        for (location, kind, name, differences) in undecided {
            if older.contains(&(kind, name.clone())) {
                self.counts.changed += 1;
                let note = note(Ignored, "was here before the import, and keeps its values");
                self.notes.add(&location, kind, &name, vec![note])?;
            } else {
                self.add_mismatches(&location, kind, &name, differences)?;
            }
        }
        Ok(())
    }

    /// A domain that came with the import or later, and is not in the files, means that these are not the whole files.
    async fn find_only_in_registry(
        &mut self,
        client: &Client,
        before_import: Option<u64>,
    ) -> Result<(), CliError> {
        let mut left = self.stored.remaining()?;
        left.retain(|(kind, name)| {
            matches!(kind, RecordKind::Domain | RecordKind::Contact) && !self.mismatches.has(*kind, name)
        });
        let domains = left.iter().filter(|(kind, _)| *kind == RecordKind::Domain && before_import.is_some());
        let domains = lookup(RecordKind::Domain, domains.map(|(_, name)| name.clone()));
        let older: HashSet<String> =
            find(client, FindExisting { before_import, ..domains }).await?.into_iter().collect();
        let registry = FileLocation { file: "registry".into(), line: 0 };
        let what = "is here, and not in the files";
        for (kind, name) in left {
            self.counts.only_here += 1;
            match kind == RecordKind::Contact || older.contains(&name) {
                true => self.notes.add(&registry, kind, &name, vec![note(Kept, what)])?,
                false => self.mismatches.add(ImportFinding::new(&registry, kind, &name, what))?,
            }
        }
        Ok(())
    }

    fn finish(mut self) -> Result<CommandOutput, CliError> {
        self.mismatches.finish()?;
        self.notes.finish()?;

        let counts = &self.counts;
        let reading = &self.input.index.reading;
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

        let has_notes = self.notes.has_at_least(Kept);
        if has_notes {
            text += "\nIntended differences\n";
        }
        text += &[self.notes.text(), reading.text(), self.mismatches.text("Mismatches")].concat();

        // Data that wasn't read was never compared, so it must not pass as equal.
        let passes = self.mismatches.count == 0 && reading.unread.is_empty();
        text += match (passes, has_notes) {
            (false, _) if self.mismatches.count == 0 => {
                "\nAll that was read is equal, but some data in the files was not read.\n"
            }
            (false, _) => "\nThe registry does not match the files.\n",
            (true, true) => "\nBoth sides are equal, apart from the intended differences.\n",
            (true, false) => "\nBoth sides are equal.\n",
        };

        let report =
            CompareReport { counts, first: &self.mismatches.first, notes: self.notes.groups(), reading };
        CommandOutput::new(&report, text).map(|output| output.with_success(passes))
    }
}
