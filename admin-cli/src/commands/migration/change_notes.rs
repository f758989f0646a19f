//! What an import ignores, assumes or changes, counted by text.

use super::{refusal_lists::ListFile, zone_findings::ZoneFindingGroup};
use crate::output::{excerpt, one_line, result::CliError};
use escrow::{FileLocation, RecordKind, SourceReport, ZoneFinding};
use operations::migration::ImportEffect;
use serde::Serialize;
use std::{borrow::Cow, collections::BTreeMap, fmt::Write, path::Path};

/// How many names of one note the text shows, and how many the JSON has.
const PRINTED_MAX: usize = 5;
const KEPT_MAX: usize = 1000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    pub effect: ImportEffect,
    /// Objects are counted by this text, so it has none of their values.
    pub what: Cow<'static, str>,
    /// The value that it is about. Never personal data.
    value: Option<String>,
}

pub fn note(effect: ImportEffect, what: impl Into<Cow<'static, str>>) -> Note {
    Note { effect, what: what.into(), value: None }
}

impl Note {
    pub fn about(self, value: &str) -> Note {
        Note { value: Some(excerpt(value)), ..self }
    }
}

/// The objects that one note is about.
#[derive(Serialize)]
pub struct NoteGroup {
    effect: ImportEffect,
    kind: RecordKind,
    pub what: String,
    pub count: u64,
    /// The first ones.
    names: Vec<String>,
    /// For each name, the value that the note is about.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    values: Vec<String>,
}

pub struct Notes {
    groups: BTreeMap<(ImportEffect, RecordKind, Cow<'static, str>), NoteGroup>,
    file: ListFile,
}

impl Notes {
    /// `path`: the file that gets a line for each note on each object.
    pub fn new(path: Option<&Path>) -> Result<Notes, CliError> {
        Ok(Notes { groups: BTreeMap::new(), file: ListFile::create(path)? })
    }

    pub fn add(
        &mut self,
        location: &FileLocation,
        kind: RecordKind,
        name: &str,
        notes: Vec<Note>,
    ) -> Result<(), CliError> {
        for Note { effect, what, value } in notes {
            let detail = value.as_ref().map(|value| format!(" ({value})")).unwrap_or_default();
            self.file.line(format_args!("{location}: {kind} {name}: {what}{detail}"))?;
            let group = self.groups.entry((effect, kind, what)).or_insert_with_key(|(.., what)| NoteGroup {
                effect,
                kind,
                what: what.to_string(),
                count: 0,
                names: Vec::new(),
                values: Vec::new(),
            });
            group.count += 1;
            if group.names.len() < KEPT_MAX {
                group.names.push(excerpt(name));
                group.values.extend(value);
            }
        }
        Ok(())
    }

    /// These go only to the file, because [`ReadSummary`] has the first ones.
    pub fn add_zone_findings(&mut self, findings: &[ZoneFinding]) -> Result<(), CliError> {
        for ZoneFinding { kind, location, text } in findings {
            self.file.line(format_args!("{location}: {}: {text}", kind.as_str()))?;
        }
        Ok(())
    }

    pub fn finish(&mut self) -> Result<(), CliError> {
        self.file.finish()
    }

    pub fn groups(&self) -> Vec<&NoteGroup> {
        self.groups.values().collect()
    }

    /// Whether a note has this effect or a more severe one.
    pub fn has_at_least(&self, effect: ImportEffect) -> bool {
        self.groups.keys().next().is_some_and(|(most_severe, ..)| *most_severe <= effect)
    }

    pub fn text(&self) -> String {
        let mut out = String::new();
        let mut last = None;
        for NoteGroup { effect, kind, what, count, names, values } in self.groups.values() {
            if last.replace(*effect) != Some(*effect) {
                let _ = writeln!(out, "\n{}:", heading(*effect));
            }
            let entry = |(n, name): (usize, &String)| match values.get(n) {
                Some(value) => format!("{name} [{value}]"),
                None => name.clone(),
            };
            let first = Vec::from_iter(names.iter().take(PRINTED_MAX).enumerate().map(entry));
            let first = one_line(&first.join(", "));
            let more = if names.len() > PRINTED_MAX { ", …" } else { "" };
            let _ = match count {
                1 => writeln!(out, "  the {kind} {first}: {what}"),
                _ => writeln!(out, "  {count} {} ({first}{more}): {what}", kind.plural()),
            };
        }
        if self.groups.values().any(|group| group.names.len() > PRINTED_MAX) {
            out += "\n--notes FILE writes the names of all these objects.\n";
        }
        out
    }
}

fn heading(effect: ImportEffect) -> &'static str {
    match effect {
        ImportEffect::Purged => "Purged at once",
        ImportEffect::Deleted => "Deleted at once",
        ImportEffect::Renewed => "Renewed at once",
        ImportEffect::Changed => "Changed",
        ImportEffect::Ignored => "Ignored",
        ImportEffect::Assumed => "Assumed",
        ImportEffect::Kept => "Kept as it is",
    }
}

/// What the reader reports about the files as a whole.
#[derive(Debug, Default, Serialize)]
pub struct ReadSummary {
    /// What it ignored, assumed or changed without losing data.
    pub notices: Vec<String>,
    /// Data that it did not read, and rows or elements that it can't account for.
    pub unread: Vec<String>,
    census: Vec<ReadCount>,
    /// Conflicts with the zone files, and their records that are no delegation.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    zone_findings: Vec<ZoneFindingGroup>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// The rows of a file, or the elements with one name.
#[derive(Debug, Serialize)]
struct ReadCount {
    part: String,
    found: u64,
    read: u64,
    ignored: u64,
}

impl ReadSummary {
    pub fn from_audit(audit: &SourceReport, findings: &[ZoneFinding]) -> ReadSummary {
        let losses = audit.losses().map(ToString::to_string);
        let count = |it: &escrow::CensusCount| ReadCount {
            part: it.part.clone(),
            found: it.found,
            read: it.read,
            ignored: it.ignored,
        };
        ReadSummary {
            notices: audit.notices.iter().filter(|it| !it.is_loss).map(ToString::to_string).collect(),
            unread: losses.chain(audit.unbalanced().map(ToString::to_string)).collect(),
            census: audit.census.iter().map(count).collect(),
            zone_findings: ZoneFindingGroup::all(findings),
            warnings: Vec::new(),
        }
    }

    pub fn text(&self) -> String {
        let mut out = String::new();
        for (title, lines) in [("About the files", &self.notices), ("Data that is not read", &self.unread)] {
            if !lines.is_empty() {
                let _ = writeln!(out, "\n{title}:\n  {}", lines.join("\n  "));
            }
        }
        out.extend(self.zone_findings.iter().map(ZoneFindingGroup::text));
        out.extend(self.warnings.iter().map(|warning| format!("\nWarning: {warning}\n")));
        out
    }

    pub fn census_text(&self) -> String {
        let sum = |number: fn(&ReadCount) -> u64| self.census.iter().map(number).sum::<u64>();
        let found = sum(|it| it.found);
        let read = sum(|it| it.read);
        let ignored = sum(|it| it.ignored);
        format!(
            "The files have {found} rows and elements: {read} were read, {ignored} were ignored with a notice.\n"
        )
    }
}
