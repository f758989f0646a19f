//! Keeps objects in a temporary file, so that millions of them need little memory.

use crate::output::result::CliError;
use escrow::{ObjectRecord, RecordKind};
use std::{
    fs::File,
    hash::{BuildHasher, RandomState},
    io::{BufWriter, Write},
    os::unix::fs::FileExt,
};

/// The offset of an object that was taken.
const TAKEN: u64 = u64::MAX;

pub struct Spool {
    file: BufWriter<File>,
    end: u64,
    hasher: RandomState,
    /// The hash of each object's kind and name, and its offset. A map of names would take several times the memory.
    offsets: Vec<(u64, u64)>,
    is_sorted: bool,
}

impl Spool {
    /// The file has no name: nobody else can open it, and nothing is left behind.
    pub fn new() -> Result<Spool, CliError> {
        let file = BufWriter::new(tempfile::tempfile_in(durable::temp_dir()).map_err(failed)?);
        Ok(Spool { file, end: 0, hasher: RandomState::new(), offsets: Vec::new(), is_sorted: true })
    }

    /// The object can be found only after [`Spool::sort`].
    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), CliError> {
        let text = serde_json::to_vec(object).map_err(failed)?;
        self.file.write_all(&text.len().to_ne_bytes()).map_err(failed)?;
        self.file.write_all(&text).map_err(failed)?;
        self.offsets.push((self.hasher.hash_one((object.kind(), object.name().as_str())), self.end));
        self.end += (size_of::<usize>() + text.len()) as u64;
        self.is_sorted = false;
        Ok(())
    }

    pub fn sort(&mut self) -> Result<(), CliError> {
        self.offsets.sort_unstable();
        self.is_sorted = true;
        self.file.flush().map_err(failed)
    }

    /// The places in `offsets` of the objects with this name's hash that were not taken.
    fn candidates(&self, kind: RecordKind, name: &str) -> impl Iterator<Item = usize> + use<'_> {
        assert!(self.is_sorted, "the spool must be sorted after objects were added");
        let hash = self.hasher.hash_one((kind, name));
        let first = self.offsets.partition_point(|(other, _)| *other < hash);
        let same = (first..self.offsets.len()).take_while(move |&place| self.offsets[place].0 == hash);
        same.filter(|&place| self.offsets[place].1 != TAKEN)
    }

    /// Compares only hashes. A collision could add a mismatch, but hide none, since [`Spool::take`] compares names.
    pub fn has(&self, kind: RecordKind, name: &str) -> bool {
        self.candidates(kind, name).next().is_some()
    }

    pub fn take(&mut self, kind: RecordKind, name: &str) -> Result<Option<ObjectRecord>, CliError> {
        for place in Vec::from_iter(self.candidates(kind, name)) {
            let object = self.read(self.offsets[place].1)?;
            if object.kind() == kind && object.name() == name {
                self.offsets[place].1 = TAKEN;
                return Ok(Some(object));
            }
        }
        Ok(None)
    }

    fn read(&self, at: u64) -> Result<ObjectRecord, CliError> {
        let mut length = [0_u8; size_of::<usize>()];
        self.file.get_ref().read_exact_at(&mut length, at).map_err(failed)?;
        let mut text = vec![0; usize::from_ne_bytes(length)];
        self.file.get_ref().read_exact_at(&mut text, at + length.len() as u64).map_err(failed)?;
        serde_json::from_slice(&text).map_err(failed)
    }

    /// The objects that nobody has taken, sorted.
    pub fn remaining(&self) -> Result<Vec<(RecordKind, String)>, CliError> {
        let mut left = Vec::new();
        for (_, at) in self.offsets.iter().filter(|(_, at)| *at != TAKEN) {
            let object = self.read(*at)?;
            left.push((object.kind(), object.name()));
        }
        left.sort();
        Ok(left)
    }
}

fn failed(cause: impl std::fmt::Display) -> CliError {
    CliError::Failed(format!(
        "the temporary file of the comparison in {}: {cause}; set TMPDIR to another directory",
        durable::temp_dir().display()
    ))
}
