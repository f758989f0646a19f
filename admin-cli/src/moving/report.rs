//! Lists of refused objects: the first ones for people, and all of them in a file.

use crate::{answer::Stop, output::one_line};
use escrow::{Kind, Place};
use serde::Serialize;
use std::{
    collections::{BTreeMap, HashSet},
    fmt::{self, Write as _},
    fs::File,
    io::{BufWriter, Write},
    path::Path,
};

/// How many lines people see. The file has all.
const PRINTED_MAX: usize = 20;
/// How many are kept in memory for the answer.
const KEPT_MAX: usize = 10_000;

/// Something that can't come, differs, or is remarkable.
#[derive(Clone, Debug, Serialize)]
pub struct Line {
    pub place: String,
    pub kind: Kind,
    pub name: String,
    pub what: String,
}

impl Line {
    pub fn new(place: &Place, kind: Kind, name: &str, what: impl Into<String>) -> Line {
        Line { place: place.to_string(), kind, name: name.to_owned(), what: what.into() }
    }
}

/// A file that an option asked for, if it did.
#[derive(Default)]
pub struct ListFile(Option<BufWriter<File>>);

impl ListFile {
    pub fn create(path: Option<&Path>) -> Result<ListFile, Stop> {
        let create = |path: &Path| {
            File::create(path).map_err(|cause| Stop::Failed(format!("{}: {cause}", path.display())))
        };
        Ok(ListFile(path.map(create).transpose()?.map(BufWriter::new)))
    }

    pub fn line(&mut self, line: fmt::Arguments<'_>) -> Result<(), Stop> {
        self.write(|file| writeln!(file, "{}", one_line(&line.to_string())))
    }

    pub fn finish(&mut self) -> Result<(), Stop> {
        self.write(Write::flush)
    }

    fn write(&mut self, write: impl FnOnce(&mut BufWriter<File>) -> std::io::Result<()>) -> Result<(), Stop> {
        let written = self.0.as_mut().map_or(Ok(()), write);
        written.map_err(|cause| Stop::Failed(format!("the list can't be written: {cause}")))
    }
}

/// Counts objects, keeps the first lines, and writes all to a file if there is one.
#[derive(Default)]
pub struct Lines {
    /// How many objects the lines are about.
    pub count: u64,
    pub by_kind: BTreeMap<Kind, u64>,
    objects: HashSet<(Kind, String)>,
    pub first: Vec<Line>,
    file: ListFile,
}

impl Lines {
    pub fn new(path: Option<&Path>) -> Result<Lines, Stop> {
        Ok(Lines { file: ListFile::create(path)?, ..Lines::default() })
    }

    pub fn add(&mut self, line: Line) -> Result<(), Stop> {
        self.file.line(format_args!("{}: {} {}: {}", line.place, line.kind, line.name, line.what))?;
        // what has no name can't be read, and each line is about another one
        if line.name.is_empty() || self.objects.insert((line.kind, line.name.clone())) {
            self.count += 1;
            *self.by_kind.entry(line.kind).or_default() += 1;
        }
        if self.first.len() < KEPT_MAX {
            self.first.push(line);
        }
        Ok(())
    }

    /// Whether a line is about this object.
    pub fn has(&self, kind: Kind, name: &str) -> bool {
        !self.objects.is_empty() && self.objects.contains(&(kind, name.to_owned()))
    }

    pub fn finish(&mut self) -> Result<(), Stop> {
        self.file.finish()
    }

    pub fn text(&self, title: &str) -> String {
        let mut out = String::new();
        if self.count == 0 {
            return out;
        }
        let _ = writeln!(out, "\n{title}: {}", self.count);
        for line in self.first.iter().take(PRINTED_MAX) {
            let _ = writeln!(out, "  {}: {} {}: {}", line.place, line.kind, line.name, line.what);
        }
        if self.first.len() > PRINTED_MAX {
            out += "  … and more; --list FILE writes them all\n";
        }
        out
    }
}
