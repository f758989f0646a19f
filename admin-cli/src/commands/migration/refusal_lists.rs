//! Lists of refused or differing objects: the first ones on the screen, and all of them in a file.

use crate::output::{excerpt, one_line, result::CliError};
use durable::FileWriter;
use escrow::{FileLocation, RecordKind};
use serde::Serialize;
use std::{
    collections::{BTreeMap, btree_map::Entry},
    fmt::{self, Write as _},
    io::{BufWriter, Write},
    path::Path,
};

/// How many lines are printed. The file has all.
const PRINTED_MAX: usize = 20;
/// How many are kept in memory for the JSON output.
const KEPT_MAX: usize = 10_000;

/// An object that is refused or differs, and why.
#[derive(Clone, Debug, Serialize)]
pub struct ImportFinding {
    pub place: String,
    pub kind: RecordKind,
    pub name: String,
    pub what: String,
}

impl ImportFinding {
    pub fn new(
        location: &FileLocation,
        kind: RecordKind,
        name: &str,
        what: impl Into<String>,
    ) -> ImportFinding {
        ImportFinding { place: location.to_string(), kind, name: name.to_owned(), what: what.into() }
    }
}

impl fmt::Display for ImportFinding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ImportFinding { place, kind, name, what } = self;
        // A row that can't be read has no name.
        let separator = if name.is_empty() { "" } else { " " };
        f.write_str(&one_line(&format!("{place}: {kind}{separator}{name}: {what}")))
    }
}

/// A file that an option asked for, if it did.
#[derive(Default)]
pub struct ListFile(Option<BufWriter<FileWriter>>);

impl ListFile {
    pub fn create(path: Option<&Path>) -> Result<ListFile, CliError> {
        let create = |path: &Path| {
            FileWriter::create(path, durable::DEFAULT_MODE)
                .map_err(|cause| CliError::Failed(format!("{}: {cause}", path.display())))
        };
        Ok(ListFile(path.map(create).transpose()?.map(BufWriter::new)))
    }

    pub fn line(&mut self, line: fmt::Arguments<'_>) -> Result<(), CliError> {
        self.write(|file| writeln!(file, "{}", one_line(&line.to_string())))
    }

    pub fn finish(&mut self) -> Result<(), CliError> {
        self.write(|file| file.flush().and_then(|()| file.get_ref().finish()))
    }

    fn write(
        &mut self,
        write: impl FnOnce(&mut BufWriter<FileWriter>) -> std::io::Result<()>,
    ) -> Result<(), CliError> {
        let Some(file) = &mut self.0 else { return Ok(()) };
        write(file).map_err(|cause| CliError::Failed(format!("{}: {cause}", file.get_ref().path().display())))
    }
}

/// Counts objects, keeps the first lines, and writes all to a file if there is one.
#[derive(Default)]
pub struct ImportFindings {
    /// How many objects the lines are about.
    pub count: u64,
    pub by_kind: BTreeMap<RecordKind, u64>,
    /// The first line about each object that has a name.
    objects: BTreeMap<(RecordKind, String), String>,
    pub first: Vec<ImportFinding>,
    file: ListFile,
}

impl ImportFindings {
    pub fn new(path: Option<&Path>) -> Result<ImportFindings, CliError> {
        Ok(ImportFindings { file: ListFile::create(path)?, ..ImportFindings::default() })
    }

    pub fn add(&mut self, line: ImportFinding) -> Result<(), CliError> {
        let key = (line.kind, line.name.clone());
        let line = ImportFinding { name: excerpt(&line.name), what: excerpt(&line.what), ..line };
        self.file.line(format_args!("{line}"))?;

        let is_new = match self.objects.entry(key) {
            // what has no name can't be read, and each line is about another one
            _ if line.name.is_empty() => true,
            Entry::Occupied(_) => false,
            Entry::Vacant(entry) => {
                entry.insert(line.what.clone());
                true
            }
        };
        if is_new {
            self.count += 1;
            *self.by_kind.entry(line.kind).or_default() += 1;
        }
        if self.first.len() < KEPT_MAX {
            self.first.push(line);
        }
        Ok(())
    }

    /// Whether a line is about this object.
    pub fn has(&self, kind: RecordKind, name: &str) -> bool {
        !self.objects.is_empty() && self.objects.contains_key(&(kind, name.to_owned()))
    }

    /// The names of the objects of a kind, each with its first line.
    pub fn of_kind(&self, kind: RecordKind) -> impl Iterator<Item = (&String, &String)> {
        self.objects
            .iter()
            .filter(move |((other, _), _)| *other == kind)
            .map(|((_, name), what)| (name, what))
    }

    pub fn finish(&mut self) -> Result<(), CliError> {
        self.file.finish()
    }

    pub fn text(&self, title: &str) -> String {
        let mut out = String::new();
        if self.count == 0 {
            return out;
        }
        let _ = writeln!(out, "\n{title}: {}", self.count);
        for line in self.first.iter().take(PRINTED_MAX) {
            let _ = writeln!(out, "  {line}");
        }
        if self.first.len() > PRINTED_MAX {
            out += "  … and more; --list FILE writes them all\n";
        }
        out
    }
}
