//! Reads the objects of a registry from any of the formats.

use crate::{
    Kind, Object, Time,
    audit::{Audit, Log},
    cocca,
    deposit::Deposit,
    folder,
    plain::Folder,
    trouble::{Place, Trouble},
};
use ring::digest::{Context, SHA256};
use std::{
    collections::BTreeMap,
    fmt,
    fs::File,
    io::Read,
    path::{Path, PathBuf},
};
use table::FileKind;

/// A format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// An escrow deposit in one XML file.
    Xml,
    /// An escrow deposit in an XML file and CSV files.
    Tables,
    /// Plain CSV files with simple column names.
    Plain,
    /// The CSV exports of CoCCA, which can only be read.
    Cocca,
}

impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Form::Xml => "escrow deposit (XML)",
            Form::Tables => "escrow deposit (CSV)",
            Form::Plain => "plain CSV files",
            Form::Cocca => "CoCCA export",
        })
    }
}

/// An object and its place. `Err`: it could not be read, and why.
#[derive(Debug)]
pub struct Found {
    pub place: Place,
    pub kind: Kind,
    pub object: Result<Object, String>,
}

/// What a file says of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    pub zone: Option<String>,
    /// How many objects of each kind it has, as it says.
    pub counts: Vec<(Kind, u64)>,
}

/// Files to read.
#[derive(Debug)]
pub struct Source {
    what: What,
    /// Everything in the folder, if a folder was named.
    entries: Vec<PathBuf>,
}

#[derive(Debug)]
enum What {
    Deposit(Deposit),
    Folder(Folder),
    Cocca(cocca::Export),
}

impl Source {
    /// Opens a deposit's XML file, a workbook, or a folder with a deposit, plain files or an export of CoCCA.
    ///
    /// # Errors
    /// There is no such file, or it is in none of the formats.
    pub fn open(path: &Path) -> Result<Source, Trouble> {
        if !path.metadata().map_err(Trouble::io(path))?.is_dir() {
            return Ok(Source { what: open_file(path)?, entries: Vec::new() });
        }
        let entries = folder::entries(path)?;
        let xml: Vec<_> = entries.iter().filter(|entry| folder::has_extension(entry, &["xml"])).collect();
        let what = match xml[..] {
            [] => match cocca::Export::find(&entries) {
                Some(export) => What::Cocca(export),
                None => What::Folder(Folder::open(path, &entries)?),
            },
            [file] => open_file(file)?,
            _ => {
                return Err(Trouble::of_file(
                    path,
                    "several XML files are here: name the one of the deposit",
                ));
            }
        };
        Ok(Source { what, entries })
    }

    /// Tells the handles of the registry's registrars by IANA ID, for a deposit that names sponsors by that ID alone.
    pub fn set_registrars(&mut self, handles: BTreeMap<u32, String>) {
        if let What::Deposit(deposit) = &mut self.what {
            deposit.registrars = handles;
        }
    }

    pub fn form(&self) -> Form {
        match &self.what {
            What::Deposit(deposit) if deposit.has_tables() => Form::Tables,
            What::Deposit(_) => Form::Xml,
            What::Folder(_) => Form::Plain,
            What::Cocca(_) => Form::Cocca,
        }
    }

    /// When the registry was in this state, if the files say so.
    pub fn watermark(&self) -> Option<Time> {
        match &self.what {
            What::Deposit(deposit) => deposit.watermark,
            What::Folder(_) | What::Cocca(_) => None,
        }
    }

    /// Gives `each` the objects of some kinds. Within a kind, they come in the order of the file, always the same.
    ///
    /// # Errors
    /// The error of `each`; a file can't be read, or is malformed so that nothing can be read any further.
    pub fn read<E: From<Trouble>>(
        &self,
        kinds: &[Kind],
        mut each: impl FnMut(Found) -> Result<(), E>,
    ) -> Result<Summary, E> {
        self.read_logged(kinds, &Log::default(), &mut each)
    }

    /// Gives `each` all objects, and accounts for everything else in the files. This reads them a second time.
    ///
    /// # Errors
    /// As for [`Source::read`].
    pub fn audit<E: From<Trouble>>(&self, mut each: impl FnMut(Found) -> Result<(), E>) -> Result<Audit, E> {
        let log = Log::on();
        folder::report_unread(&self.entries, &self.files(), &log);
        let summary = self.read_logged(&Kind::ALL, &log, &mut each)?;
        Ok(log.finish(summary))
    }

    fn read_logged<E: From<Trouble>>(
        &self,
        kinds: &[Kind],
        log: &Log,
        each: &mut dyn FnMut(Found) -> Result<(), E>,
    ) -> Result<Summary, E> {
        match &self.what {
            What::Deposit(deposit) => deposit.read(kinds, log, each),
            What::Folder(folder) => folder.read(kinds, log, each).map(|()| Summary::default()),
            What::Cocca(export) => export.read(kinds, log, each).map(|()| Summary::default()),
        }
    }

    fn files(&self) -> Vec<&Path> {
        match &self.what {
            What::Deposit(deposit) => deposit.files().collect(),
            What::Folder(folder) => folder.files().collect(),
            What::Cocca(export) => export.files().collect(),
        }
    }

    /// SHA-256 of everything that it consists of.
    ///
    /// # Errors
    /// A file can't be read.
    pub fn digest(&self) -> Result<[u8; 32], Trouble> {
        let mut files = self.files();
        files.sort();
        files.dedup();
        let mut context = Context::new(&SHA256);
        let mut buffer = vec![0; 1 << 20];
        for path in files {
            let mut file = File::open(path).map_err(Trouble::io(path))?;
            loop {
                let read = file.read(&mut buffer).map_err(Trouble::io(path))?;
                if read == 0 {
                    break;
                }
                context.update(&buffer[..read]);
            }
        }
        let mut digest = [0; 32];
        digest.copy_from_slice(context.finish().as_ref());
        Ok(digest)
    }
}

/// The content of a file tells what it is.
fn open_file(path: &Path) -> Result<What, Trouble> {
    let metadata = path.metadata().map_err(Trouble::io(path))?;
    if !metadata.is_file() {
        return Err(Trouble::of_file(path, "an import reads its files several times: name a regular file"));
    }
    match folder::kind(path)? {
        Some(FileKind::Xml | FileKind::Html) => Ok(What::Deposit(Deposit::open(path)?)),
        Some(FileKind::Workbook) => Ok(What::Folder(Folder::of_workbook(path)?)),
        Some(kind) => Err(folder::unreadable(path, kind)),
        None if metadata.len() == 0 => Err(Trouble::of_file(path, "the file is empty")),
        None if folder::has_extension(path, &["xml"]) => Ok(What::Deposit(Deposit::open(path)?)),
        None => {
            Err(Trouble::of_file(path, "this is one table, not a deposit: name the folder that holds it"))
        }
    }
}
