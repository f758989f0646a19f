//! Keeps objects in a temporary file, so that millions of them need little memory.

use crate::output::output_and_error::CliError;
use escrow::{ObjectRecord, RecordKind};
use std::{
    collections::HashMap,
    fs::{self, File, OpenOptions},
    io::{self, BufWriter, Write},
    os::unix::fs::{FileExt, OpenOptionsExt},
    process,
};

pub struct Spool {
    file: BufWriter<File>,
    end: u64,
    /// Where each object begins, and its length.
    offsets: HashMap<(RecordKind, String), (u64, usize)>,
}

impl Spool {
    /// The file loses its name at once: nobody else can open it, and nothing is left behind.
    pub fn new() -> Result<Spool, CliError> {
        let path = std::env::temp_dir().join(format!("namingo-compare-{}", process::id()));
        let failed = |cause: io::Error| CliError::Failed(format!("{}: {cause}", path.display()));
        let file = OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(&path);
        let file = BufWriter::new(file.map_err(failed)?);
        fs::remove_file(&path).map_err(failed)?;
        Ok(Spool { file, end: 0, offsets: HashMap::new() })
    }

    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), CliError> {
        let text = serde_json::to_vec(object).map_err(failed)?;
        self.file.write_all(&text).map_err(failed)?;
        self.offsets.insert((object.kind(), object.name()), (self.end, text.len()));
        self.end += text.len() as u64;
        Ok(())
    }

    pub fn has(&self, kind: RecordKind, name: &str) -> bool {
        self.offsets.contains_key(&(kind, name.to_owned()))
    }

    pub fn take(&mut self, kind: RecordKind, name: &str) -> Result<Option<ObjectRecord>, CliError> {
        let Some((at, length)) = self.offsets.remove(&(kind, name.to_owned())) else { return Ok(None) };
        let mut text = vec![0; length];
        self.file.flush().map_err(failed)?;
        self.file.get_ref().read_exact_at(&mut text, at).map_err(failed)?;
        serde_json::from_slice(&text).map(Some).map_err(failed)
    }

    /// The objects that nobody has taken, sorted.
    pub fn remaining(&self) -> Vec<(RecordKind, String)> {
        let mut left: Vec<_> = self.offsets.keys().cloned().collect();
        left.sort();
        left
    }
}

fn failed(cause: impl std::fmt::Display) -> CliError {
    CliError::Failed(format!("the temporary file of the comparison (in $TMPDIR): {cause}"))
}
