//! Writes the objects of a registry in any of the formats.

use crate::{
    Form, Kind, Object, Time,
    deposit::{Tables, Xml},
    plain::Files,
    trouble::Trouble,
};
use std::{
    collections::BTreeMap,
    fs::{self, File, OpenOptions},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Path, PathBuf},
};

/// What a deposit says of itself.
#[derive(Clone, Debug)]
pub struct Title {
    /// 1 to 13 word characters.
    pub id: String,
    /// When the registry was in this state.
    pub watermark: Time,
    pub zone: String,
    /// The namespaces of EPP that the registry speaks: objects, then extensions.
    pub objects: Vec<String>,
    pub extensions: Vec<String>,
}

/// A new folder with the files. Only its owner can read them, since they may have personal data.
pub struct Target {
    out: Out,
    counts: BTreeMap<Kind, u64>,
    folder: PathBuf,
}

enum Out {
    Xml(Box<Xml>),
    Tables(Box<Tables>),
    Plain(Files),
}

impl Target {
    /// # Errors
    /// The folder exists and is not empty, or can't be written.
    pub fn create(folder: &Path, form: Form, title: &Title) -> Result<Target, Trouble> {
        if folder.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
            return Err(Trouble::of_file(folder, "the folder is not empty: name a new one"));
        }
        fs::DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(Trouble::io(folder))?;
        let out = match form {
            Form::Xml => Out::Xml(Box::new(Xml::create(folder, title)?)),
            Form::Tables => Out::Tables(Box::new(Tables::create(folder, title)?)),
            Form::Plain => Out::Plain(Files::create(folder)?),
            Form::Cocca => return Err(Trouble::of_file(folder, "the exports of CoCCA can only be read")),
        };
        Ok(Target { out, counts: BTreeMap::new(), folder: folder.to_owned() })
    }

    /// Deposits have no place for names that are free at another price. Those are left out there.
    ///
    /// # Errors
    /// A file can't be written.
    pub fn add(&mut self, object: &Object) -> Result<(), Trouble> {
        let is_free = matches!(object, Object::Reserved(reserved) if reserved.state.is_empty());
        if is_free && !matches!(self.out, Out::Plain(_)) {
            return Ok(());
        }
        *self.counts.entry(object.kind()).or_default() += 1;
        match &mut self.out {
            Out::Xml(xml) => xml.add(object),
            Out::Tables(tables) => tables.add(object),
            Out::Plain(files) => files.add(object),
        }
    }

    /// Completes the files and returns how many objects they have. Without this, they are not complete.
    ///
    /// # Errors
    /// A file can't be written.
    pub fn finish(self) -> Result<BTreeMap<Kind, u64>, Trouble> {
        match self.out {
            Out::Xml(xml) => xml.finish(&self.counts)?,
            Out::Tables(tables) => tables.finish(&self.counts)?,
            Out::Plain(files) => files.finish()?,
        }
        File::open(&self.folder).and_then(|folder| folder.sync_all()).map_err(Trouble::io(&self.folder))?;
        Ok(self.counts)
    }
}

/// A new file that only its owner can read.
pub(crate) fn create(path: &Path) -> Result<File, Trouble> {
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(path).map_err(Trouble::io(path))
}
