//! The names of the old registry that an import leaves out. It reserves them, so that nobody else can register them
//! before a later import brings them.
//!
//! This part is given the plan's refusals, and decides nothing about what is imported.

use super::{
    read_source_files::{ImportSource, find, lookup},
    readable_names::{can_be_registered, names_in},
    refusal_lists::ImportFindings,
};
use crate::output::{one_line, result::CliError};
use admin::Client;
use escrow::{ObjectRecord, RecordKind, ReservedRecord, ZoneReader, suffixes};
use registry::{import::OMISSION_NOTE, tld::NOTE_MAX};
use std::collections::BTreeMap;

/// How many names are printed.
const PRINTED_MAX: usize = 20;

const ONLY_IN_ZONE: &str = "has records in the old zone, but is no domain of the files";

/// Each name with its note.
pub struct Omissions(BTreeMap<String, String>);

struct Collector<'p> {
    input: &'p ImportSource,
    refused: &'p ImportFindings,
    notes: BTreeMap<String, String>,
}

impl Omissions {
    /// `unsent`: accepted domains that a resumed import has passed over, although they are not here.
    pub async fn find(
        client: &Client,
        input: &ImportSource,
        refused: &ImportFindings,
        unsent: Vec<String>,
    ) -> Result<Omissions, CliError> {
        let mut collector = Collector { input, refused, notes: BTreeMap::new() };
        // A name keeps its first cause, so the most direct ones come first.
        collector.add_refused(RecordKind::Domain);
        collector.add_refused(RecordKind::Reserved);
        for row in &input.index.unreadable_names {
            collector.add(&row.name, &row.cause);
        }
        collector.add_refused(RecordKind::Host);
        collector.add_zones()?;

        let mut notes = collector.notes;
        for name in unsent {
            notes.insert(name, note_for("was refused or purged before the import was interrupted"));
        }

        let registered = find(client, lookup(RecordKind::Domain, notes.keys().cloned())).await?;
        notes.retain(|name, _| !registered.contains(name));
        Ok(Omissions(notes))
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    pub fn records(&self) -> Vec<ObjectRecord> {
        let record = |(name, note): (&String, &String)| {
            ObjectRecord::Reserved(ReservedRecord {
                name: name.clone(),
                state: "reserved".into(),
                note: Some(note.clone()),
                ..ReservedRecord::default()
            })
        };
        self.0.iter().map(record).collect()
    }

    pub fn text(&self) -> String {
        if self.0.is_empty() {
            return String::new();
        }
        let first = Vec::from_iter(self.0.keys().take(PRINTED_MAX).map(String::as_str)).join(", ");
        let more = if self.count() > PRINTED_MAX { ", …" } else { "" };
        format!("\nLeft out, and reserved until an import brings them: {}\n  {first}{more}\n", self.count())
    }
}

impl Collector<'_> {
    /// Adds the domain at or above a name, unless it is imported.
    fn add(&mut self, name: &str, cause: &str) {
        let index = &self.input.index;
        let Some(domain) = index.domain_of(name) else { return };
        let is_imported =
            index.has(RecordKind::Domain, domain) && !self.refused.has(RecordKind::Domain, domain);
        if !is_imported && index.imports_into(domain) && can_be_registered(domain) {
            self.notes.entry(domain.to_owned()).or_insert_with(|| note_for(cause));
        }
    }

    fn add_refused(&mut self, kind: RecordKind) {
        let refused = self.refused;
        for (written, cause) in refused.of_kind(kind) {
            for name in names_in(written) {
                self.add(&name, &format!("{kind} {name}: {cause}"));
            }
        }
    }

    fn add_zones(&mut self) -> Result<(), CliError> {
        let input = self.input;
        for owner in input.source.zone_owners() {
            self.add(owner, ONLY_IN_ZONE);
        }

        for (zone, path) in &input.files.old_zones {
            if input.source.zones().any(|(_, imported)| imported == path) {
                continue;
            }
            let mut reader = ZoneReader::open(path, Some(zone.as_str()), input.files.supplements.encoding)?;
            while let Some(record) = reader.read()? {
                // The owner of an NSEC3 record is a hash.
                if !record.is_made_by_signer()
                    && suffixes(&record.owner).any(|suffix| suffix == zone.as_str())
                {
                    self.add(&record.owner, ONLY_IN_ZONE);
                }
            }
        }
        Ok(())
    }
}

fn note_for(cause: &str) -> String {
    OMISSION_NOTE.chars().chain(one_line(cause).chars()).take(NOTE_MAX).collect()
}

/// Whether an entry is the reservation of a name that an import has left out.
pub fn is_omission(reserved: &ReservedRecord) -> bool {
    reserved.state == "reserved" && reserved.note.as_ref().is_some_and(|note| note.starts_with(OMISSION_NOTE))
}
