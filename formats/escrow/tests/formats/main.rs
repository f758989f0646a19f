//! Tests of the files that an import reads and an export writes.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod cocca_bad_rows;
mod csv_deposits;
mod flat_sheet;
mod plain_csv;
mod round_trip;
mod verify;
mod xml_deposits;
mod zone_files;

use escrow::{
    ContactRecord, DomainRecord, ObjectRecord, RecordKind, RecordSource, RecordTime, SourceError,
    SourceReport,
};
use std::{fs, path::Path};
use tempfile::TempDir;

/// All that a source gives.
struct ReadResult {
    objects: Vec<ObjectRecord>,
    /// Of single objects, each with its location.
    errors: Vec<String>,
    audit: SourceReport,
}

impl ReadResult {
    /// Fails unless the census agrees with the readers.
    fn from_source(source: &RecordSource) -> Result<ReadResult, SourceError> {
        let mut objects = Vec::new();
        let mut errors = Vec::new();
        let audit = source.audit::<SourceError>(|found| {
            match found.object {
                Ok(object) => objects.push(object),
                Err(error) => errors.push(format!("{}: {error}", found.location)),
            }
            Ok(())
        })?;
        assert!(!audit.census.is_empty());
        assert_eq!(audit.unbalanced().collect::<Vec<_>>(), Vec::<&escrow::CensusCount>::new());
        Ok(ReadResult { objects, errors, audit })
    }

    fn domain(&self, name: &str) -> &DomainRecord {
        let ObjectRecord::Domain(domain) = self.find(RecordKind::Domain, name) else { unreachable!() };
        domain
    }

    fn contact(&self, id: &str) -> &ContactRecord {
        let ObjectRecord::Contact(contact) = self.find(RecordKind::Contact, id) else { unreachable!() };
        contact
    }

    fn find(&self, kind: RecordKind, name: &str) -> &ObjectRecord {
        let found = self.objects.iter().find(|object| object.kind() == kind && object.name() == name);
        found.unwrap_or_else(|| panic!("no {kind} {name}: {:?}", self.errors))
    }

    /// Checks all notices, in their order. A loss begins with `!`.
    #[track_caller]
    fn assert_notices(&self, expected: &[&str]) {
        let line =
            |notice: &escrow::SourceNotice| format!("{}{notice}", if notice.is_loss { "!" } else { "" });
        let lines: Vec<_> = self.audit.notices.iter().map(line).collect();
        let fits = lines.len() == expected.len()
            && lines.iter().zip(expected).all(|(line, start)| line.starts_with(start));
        assert!(fits, "{lines:#?}\nare not\n{expected:#?}");
    }

    /// The census of a part: found, read, ignored.
    fn census(&self, part: &str) -> (u64, u64, u64) {
        let count = self.audit.census.iter().find(|count| count.part == part).unwrap();
        (count.found, count.read, count.ignored)
    }
}

fn folder(files: &[(&str, impl AsRef<[u8]>)]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    files.iter().for_each(|(name, content)| fs::write(folder.path().join(name), content).unwrap());
    folder
}

/// Reads files without errors.
#[track_caller]
fn read(path: impl AsRef<Path>) -> ReadResult {
    let read = ReadResult::from_source(&RecordSource::open(path.as_ref()).unwrap()).unwrap();
    assert_eq!(read.errors, Vec::<String>::new());
    read
}

/// Checks that the files, or the first object that can't be read, get this error.
#[track_caller]
fn assert_refused(path: impl AsRef<Path>, expected: &str) {
    let error = match RecordSource::open(path.as_ref()).and_then(|source| ReadResult::from_source(&source)) {
        Ok(read) => read.errors.into_iter().next().unwrap_or_default(),
        Err(error) => error.to_string(),
    };
    assert!(error.contains(expected), "{error:?}\nis not\n{expected}");
}

fn time(text: &str) -> Option<RecordTime> {
    Some(RecordTime(text.parse::<jiff::Timestamp>().unwrap().as_millisecond()))
}

fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(unit).collect()
}
