//! Plain CSV files: one file for each kind of object, one row for each object, and column names that say what they hold.
//! `docs/MOVING.md` lists the columns.
//!
//! People and spreadsheets write these files, too. So a byte order mark, semicolons or tabs between the cells, and the
//! line ends of Windows are understood.

mod cells;
mod columns;
mod write;

pub(crate) use write::{Files, row};

use crate::{
    Kind,
    csv_rows::Rows,
    source::Found,
    trouble::{Trouble, name},
};
use cells::Cells;
use csv::StringRecord;
use std::{
    fs::File,
    io::Read,
    path::{Path, PathBuf},
};

/// A folder with such files.
#[derive(Debug)]
pub(crate) struct Folder {
    files: Vec<(Kind, PathBuf)>,
}

pub(crate) fn file_name(kind: Kind) -> &'static str {
    match kind {
        Kind::Registrar => "registrars.csv",
        Kind::Reserved => "reserved.csv",
        Kind::Contact => "contacts.csv",
        Kind::Host => "hosts.csv",
        Kind::Domain => "domains.csv",
    }
}

impl Folder {
    pub fn open(path: &Path) -> Result<Folder, Trouble> {
        let files = Kind::ALL.map(|kind| (kind, path.join(file_name(kind))));
        let files: Vec<_> = files.into_iter().filter(|(_, file)| file.is_file()).collect();
        if files.iter().all(|(kind, _)| *kind != Kind::Domain) {
            let what = format!("neither an escrow deposit (XML) nor {} is here", file_name(Kind::Domain));
            return Err(Trouble::of_file(path, what));
        }
        Ok(Folder { files })
    }

    pub fn files(&self) -> impl Iterator<Item = &Path> {
        self.files.iter().map(|(_, file)| file.as_path())
    }

    pub fn read<E: From<Trouble>>(
        &self,
        kinds: &[Kind],
        each: &mut dyn FnMut(Found) -> Result<(), E>,
    ) -> Result<(), E> {
        for (kind, path) in self.files.iter().filter(|(kind, _)| kinds.contains(kind)) {
            let mut rows = Rows::open(path, separator(path)?)?;
            let mut record = StringRecord::new();
            let Some(place) = rows.next(&mut record)? else { continue };
            let header = columns::header(*kind, &record).map_err(|what| Trouble::at(&place, what))?;
            while let Some(place) = rows.next(&mut record)? {
                let object = match record.len() == header.len() {
                    true => columns::object(*kind, &Cells::new(&header, &record)),
                    false => Err(format!(
                        "the row has {} cells, and the first row has {}",
                        record.len(),
                        header.len()
                    )),
                };
                each(Found { place, kind: *kind, object })?;
            }
        }
        Ok(())
    }
}

/// The separator that the first line uses most. Column names have none in them.
fn separator(path: &Path) -> Result<u8, Trouble> {
    let mut begin = Vec::new();
    File::open(path)
        .and_then(|file| file.take(16 << 10).read_to_end(&mut begin))
        .map_err(Trouble::io(path))?;
    if begin.starts_with(&[0xFF, 0xFE]) || begin.starts_with(&[0xFE, 0xFF]) {
        let what = "the file is in UTF-16: save it as \"CSV UTF-8\"";
        return Err(Trouble { place: Some(crate::Place { file: name(path), line: 1 }), what: what.into() });
    }
    let line =
        begin.split(|octet| *octet == b'\n').find(|line| !line.trim_ascii().is_empty()).unwrap_or_default();
    let uses = |separator: u8| line.iter().filter(|octet| **octet == separator).count();
    Ok([b',', b';', b'\t'].into_iter().rev().max_by_key(|separator| uses(*separator)).unwrap_or(b','))
}
