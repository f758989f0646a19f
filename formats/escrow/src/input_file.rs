//! A file to read: on disk, or inside a tar archive that is decrypted again for each pass, so that its content never
//! reaches a disk.

use crate::error::SourceError;
use std::{
    collections::BTreeMap,
    fmt,
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    path::{Path, PathBuf},
    sync::Arc,
};

/// The most files in an archive.
const MEMBERS_MAX: usize = 1000;
/// How much is read of an entry that describes the next file.
const EXTENSION_BYTES_MAX: u64 = 64 << 10;
const CHUNK_BYTES: usize = 1 << 20;

/// Opens a tar archive from its first byte. It is called for every pass.
pub type ArchiveOpener = Box<dyn Fn() -> io::Result<Box<dyn Read + Send>> + Send + Sync>;

/// The tar archive of a deposit.
#[derive(Clone)]
pub struct DepositArchive(Arc<ArchiveIndex>);

struct ArchiveIndex {
    path: PathBuf,
    open: ArchiveOpener,
    /// Offset and size by name.
    members: BTreeMap<String, (u64, u64)>,
}

impl fmt::Debug for DepositArchive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "DepositArchive({})", self.0.path.display())
    }
}

impl DepositArchive {
    /// Reads the archive to its very end, so that a failed integrity check of the decryption shows before any content is
    /// used. `path` is what messages call it.
    ///
    /// # Errors
    /// It can't be opened or read, or is no tar archive.
    pub fn index(path: &Path, open: ArchiveOpener) -> Result<DepositArchive, SourceError> {
        let members = list_members(&open).map_err(SourceError::io(path))?;
        Ok(DepositArchive(Arc::new(ArchiveIndex { path: path.to_owned(), open, members })))
    }

    /// The deposit's XML file.
    pub(crate) fn xml(&self) -> Result<InputFile, SourceError> {
        let mut names = self.0.members.keys().filter(|name| name.to_ascii_lowercase().ends_with(".xml"));
        match (names.next(), names.next()) {
            (Some(name), None) => Ok(InputFile { path: self.0.path.join(name), archive: Some(self.clone()) }),
            _ => Err(SourceError::in_file(&self.0.path, "the archive must hold exactly one XML file")),
        }
    }
}

fn list_members(open: &ArchiveOpener) -> io::Result<BTreeMap<String, (u64, u64)>> {
    let mut archive = tar::Archive::new(open()?);
    let mut members = BTreeMap::new();
    // the library's message quotes the header, which here may be any part of the deposit
    let no_archive = |error: io::Error| match error.kind() {
        io::ErrorKind::Other => io::Error::other("the content is not a complete tar archive"),
        _ => error,
    };

    // raw: the library would read the long names of a damaged archive into memory, whatever their size
    let mut long_path = None;
    for entry in archive.entries()?.raw(true) {
        let mut entry = entry.map_err(no_archive)?;
        let kind = entry.header().entry_type();
        if kind.is_gnu_longname() || kind.is_pax_local_extensions() {
            long_path = read_long_path(&mut entry, kind)?.or(long_path);
            continue;
        }

        let path = long_path.take().unwrap_or(entry.path()?.into_owned());
        let name = crate::list_input_files::file_name(&path);
        // macOS adds `._NAME` with the attributes of each file
        if !kind.is_file() || name.starts_with("._") {
            continue;
        }

        let is_repeated = members.insert(name, (entry.raw_file_position(), entry.size())).is_some();
        if is_repeated || members.len() > MEMBERS_MAX {
            return Err(io::Error::other(format!(
                "the archive has a name twice, or more than {MEMBERS_MAX} files"
            )));
        }
    }

    io::copy(&mut archive.into_inner(), &mut io::sink())?;
    Ok(members)
}

/// The path of the next file, from an entry in GNU's format or in that of POSIX.
fn read_long_path(entry: impl Read, kind: tar::EntryType) -> io::Result<Option<PathBuf>> {
    let mut bytes = Vec::new();
    entry.take(EXTENSION_BYTES_MAX).read_to_end(&mut bytes)?;
    let path = match kind.is_gnu_longname() {
        true => bytes.split(|byte| *byte == 0).next(),
        false => tar::PaxExtensions::new(&bytes)
            .flatten()
            .find(|it| it.key_bytes() == b"path")
            .map(|it| it.value_bytes()),
    };
    Ok(path.map(|path| PathBuf::from(String::from_utf8_lossy(path).into_owned())))
}

pub(crate) trait ReadSeek: Read + Seek + Send {}
impl<T: Read + Seek + Send> ReadSeek for T {}

#[derive(Clone, Debug)]
pub(crate) struct InputFile {
    /// In an archive: the archive's path, and the name below it.
    pub path: PathBuf,
    archive: Option<DepositArchive>,
}

impl InputFile {
    pub fn on_disk(path: &Path) -> InputFile {
        InputFile { path: path.to_owned(), archive: None }
    }

    /// Another file in the same folder or archive.
    pub fn sibling(&self, name: &str) -> InputFile {
        InputFile { path: self.path.with_file_name(name), archive: self.archive.clone() }
    }

    pub fn exists(&self) -> bool {
        self.archive.as_ref().map_or_else(|| self.path.is_file(), |archive| self.member(archive).is_some())
    }

    pub fn open(&self) -> io::Result<Box<dyn ReadSeek>> {
        let Some(archive) = &self.archive else { return Ok(Box::new(File::open(&self.path)?)) };
        let (offset, size) = self.member(archive).ok_or(io::ErrorKind::NotFound)?;
        Ok(Box::new(Member { archive: archive.clone(), offset, size, position: 0, stream: None }))
    }

    fn member(&self, archive: &DepositArchive) -> Option<(u64, u64)> {
        archive.0.members.get(&crate::list_input_files::file_name(&self.path)).copied()
    }
}

/// Gives `visit` all that `input` has, piece by piece.
pub(crate) fn for_each_chunk(mut input: impl Read, mut visit: impl FnMut(&[u8])) -> io::Result<()> {
    let mut buffer = vec![0; CHUNK_BYTES];
    loop {
        match input.read(&mut buffer)? {
            0 => return Ok(()),
            read => visit(&buffer[..read]),
        }
    }
}

/// A file in an archive. After a seek, the archive is read again from its start.
struct Member {
    archive: DepositArchive,
    offset: u64,
    size: u64,
    position: u64,
    stream: Option<io::Take<Box<dyn Read + Send>>>,
}

impl Read for Member {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let stream = match &mut self.stream {
            Some(stream) => stream,
            None => {
                let mut all = (self.archive.0.open)()?;
                io::copy(&mut all.by_ref().take(self.offset.saturating_add(self.position)), &mut io::sink())?;
                self.stream.insert(all.take(self.size.saturating_sub(self.position)))
            }
        };
        let read = stream.read(out)?;
        self.position += read as u64;
        Ok(read)
    }
}

impl Seek for Member {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let position = match to {
            SeekFrom::Start(position) => Some(position),
            SeekFrom::End(distance) => self.size.checked_add_signed(distance),
            SeekFrom::Current(distance) => self.position.checked_add_signed(distance),
        };
        let position = position.ok_or(io::ErrorKind::InvalidInput)?;
        if position != self.position {
            (self.position, self.stream) = (position, None);
        }
        Ok(position)
    }
}

/// A tar archive with one file, whose content has exactly `size` bytes.
///
/// # Errors
/// The name is longer than 100 bytes.
pub fn tar_of_one(name: &str, modified_s: u64, size: u64, content: impl Read) -> io::Result<impl Read> {
    const BLOCK: u64 = 512;
    let mut header = tar::Header::new_ustar();
    header.set_path(name)?;
    header.set_entry_type(tar::EntryType::Regular);
    header.set_size(size);
    header.set_mode(0o600);
    header.set_uid(0);
    header.set_gid(0);
    header.set_mtime(modified_s);
    header.set_cksum();
    let end = io::repeat(0).take(size.next_multiple_of(BLOCK) - size + 2 * BLOCK);
    Ok(io::Cursor::new(*header.as_bytes()).chain(content).chain(end))
}
