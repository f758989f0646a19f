//! The `.ryde` format (Specification 2 of ICANN's registry agreement, part A.4): `NAME.xml` in `NAME.tar`, in one
//! OpenPGP message, which is split into parts. Each part has a detached signature `NAME.sig`.

use durable::{DEFAULT_MODE, FileWriter};
use escrow::{DepositArchive, DepositName, SourceError};
use openpgp::{OpenPgpError, PublicKey, SecretKey};
use ring::digest::{Context, SHA256};
use std::{
    collections::VecDeque,
    fs::{self, File},
    io::{self, BufReader, BufWriter, Read, Write},
    path::{Path, PathBuf},
};

/// The most parts that are joined.
const JOINED_PARTS_MAX: u32 = 10_000;
/// The largest signature, in bytes.
const SIGNATURE_BYTES_MAX: u64 = 64 << 10;

#[derive(Debug, thiserror::Error)]
pub enum RydeError {
    #[error("{}: {cause}", path.display())]
    Io { path: PathBuf, cause: io::Error },
    #[error("{}: {cause}", path.display())]
    OpenPgp { path: PathBuf, cause: OpenPgpError },
    #[error(transparent)]
    Archive(#[from] SourceError),
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> RydeError + '_ {
    move |cause| RydeError::Io { path: path.to_owned(), cause }
}

fn pgp_error(path: &Path) -> impl Fn(OpenPgpError) -> RydeError + '_ {
    move |cause| RydeError::OpenPgp { path: path.to_owned(), cause }
}

/// How a deposit is packed.
#[derive(Debug)]
pub struct Packing {
    pub recipient: PublicKey,
    pub signer: SecretKey,
    pub part_bytes: u64,
    pub parts_max: usize,
    pub armors_signatures: bool,
}

/// A deposit's XML, while it is being written.
pub struct XmlStream<'a> {
    pub content: &'a mut dyn Read,
    pub bytes: u64,
    /// The watermark, in seconds since 1970.
    pub modified_s: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PackedFile {
    pub name: String,
    pub bytes: u64,
    pub sha256: [u8; 32],
}

impl PackedFile {
    /// Whether the file in `folder` is still what was packed. Reads all of it.
    pub fn is_intact(&self, folder: &Path) -> bool {
        describe(&folder.join(&self.name)).is_ok_and(|found| found == *self)
    }
}

impl Packing {
    /// Writes the parts and their signatures into `folder`, and lists them in that order. Nothing is written in clear.
    ///
    /// # Errors
    /// A key can't be used, there would be too many parts, or a file can't be written.
    pub fn pack(
        &self,
        folder: &Path,
        name: &DepositName,
        xml: XmlStream<'_>,
    ) -> Result<Vec<PackedFile>, RydeError> {
        let first = PathBuf::from(format!("{name}.ryde"));
        // ustar has room for 100 bytes, and the longest TLD needs 90
        let member = format!("{name}.xml");
        let archive = escrow::tar_of_one(&member, xml.modified_s, xml.bytes, xml.content);
        let mut archive = archive.map_err(io_error(&first))?;
        let mut out = PartWriter { packing: self, folder, name, paths: Vec::new(), file: None, room: 0 };
        self.recipient.encrypt(&format!("{name}.tar"), &mut archive, &mut out).map_err(pgp_error(&first))?;
        out.flush().map_err(io_error(&first))?;
        let mut signatures = Vec::new();
        for part in &out.paths {
            durable::sync(part).map_err(io_error(part))?;
            let mut data = BufReader::new(File::open(part).map_err(io_error(part))?);
            let signature = self.signer.sign(&mut data, self.armors_signatures).map_err(pgp_error(part))?;
            let path = part.with_extension("sig");
            durable::write(&path, signature).map_err(io_error(&path))?;
            signatures.push(path);
        }
        out.paths.iter().chain(&signatures).map(|path| describe(path).map_err(io_error(path))).collect()
    }
}

/// Writes a deposit's report as `NAME.rep` (part A.7). In `files` it goes before the signatures, which complete a deposit.
///
/// # Errors
/// The file can't be written.
pub fn add_report(
    files: &mut Vec<PackedFile>,
    folder: &Path,
    name: &DepositName,
    report: &str,
) -> io::Result<()> {
    let path = folder.join(format!("{name}.rep"));
    durable::write(&path, report)?;
    let parts = files.iter().take_while(|file| is_ryde(Path::new(&file.name))).count();
    files.insert(parts, describe(&path)?);
    Ok(())
}

struct PartWriter<'a> {
    packing: &'a Packing,
    folder: &'a Path,
    name: &'a DepositName,
    paths: Vec<PathBuf>,
    file: Option<BufWriter<FileWriter>>,
    /// How many bytes still fit into the open part.
    room: u64,
}

impl Write for PartWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.room == 0 && !bytes.is_empty() {
            self.flush()?;
            let max = self.packing.parts_max;
            if self.paths.len() >= max {
                return Err(io::Error::other(format!(
                    "the deposit needs more than {max} parts: make them larger"
                )));
            }
            let part = u32::try_from(self.paths.len() + 1).unwrap_or(u32::MAX);
            let path = self.folder.join(format!("{}.ryde", self.name.with_part(part)));
            self.file = Some(BufWriter::new(FileWriter::create_new(&path, DEFAULT_MODE)?));
            self.room = self.packing.part_bytes;
            self.paths.push(path);
        }
        let fitting = &bytes[..bytes.len().min(usize::try_from(self.room).unwrap_or(usize::MAX))];
        let written = self.file.as_mut().map_or(Ok(0), |file| file.write(fitting))?;
        self.room -= written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.as_mut().map_or(Ok(()), Write::flush)
    }
}

/// Passes bytes on, and keeps their number and their SHA-256.
pub struct Checksum<W> {
    out: W,
    context: Context,
    bytes: u64,
}

impl<W> Checksum<W> {
    pub fn new(out: W) -> Checksum<W> {
        Checksum { out, context: Context::new(&SHA256), bytes: 0 }
    }

    pub fn finish(self) -> (u64, [u8; 32]) {
        let mut sha256 = [0; 32];
        sha256.copy_from_slice(self.context.finish().as_ref());
        (self.bytes, sha256)
    }
}

impl<W: Write> Write for Checksum<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.out.write(bytes)?;
        self.context.update(&bytes[..written]);
        self.bytes += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

fn describe(path: &Path) -> io::Result<PackedFile> {
    let mut checksum = Checksum::new(io::sink());
    io::copy(&mut File::open(path)?, &mut checksum)?;
    let (bytes, sha256) = checksum.finish();
    Ok(PackedFile {
        name: path.file_name().unwrap_or_default().to_string_lossy().into_owned(),
        bytes,
        sha256,
    })
}

pub fn is_ryde(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("ryde"))
}

/// What the file's name says, if it has the standard form.
pub fn name_of(path: &Path) -> Option<DepositName> {
    DepositName::parse(path.file_stem()?.to_str()?)
}

/// All parts of the deposit to which a file belongs, in order. They lie beside it.
pub fn parts_of(path: &Path) -> Vec<PathBuf> {
    let Some(name) = name_of(path) else { return vec![path.to_owned()] };
    let extension = path.extension().unwrap_or_default().to_string_lossy();
    let part = |part: u32| (part, path.with_file_name(format!("{}.{extension}", name.with_part(part))));
    let parts =
        (1..=JOINED_PARTS_MAX).map(part).take_while(|(part, path)| *part <= name.part || path.exists());
    parts.map(|(_, path)| path).collect()
}

/// Checks the detached signature of one part.
///
/// # Errors
/// A file can't be read, or the signature is not valid.
pub fn verify(part: &Path, signature: &Path, key: &PublicKey) -> Result<(), RydeError> {
    let mut bytes = Vec::new();
    let read = File::open(signature).and_then(|file| file.take(SIGNATURE_BYTES_MAX).read_to_end(&mut bytes));
    read.map_err(io_error(signature))?;
    let mut data = BufReader::new(File::open(part).map_err(io_error(part))?);
    key.verify(&bytes, &mut data).map_err(pgp_error(signature))
}

/// Decrypts the deposit to which a part belongs, in memory, and checks its integrity.
///
/// # Errors
/// A part is missing or damaged, the key is another, or the content is no tar archive.
pub fn open(path: &Path, key: SecretKey) -> Result<DepositArchive, RydeError> {
    let parts = parts_of(path);
    for part in &parts {
        if !fs::metadata(part).map_err(io_error(part))?.is_file() {
            return Err(io_error(part)(io::Error::other("it is read several times: name a regular file")));
        }
    }
    let decrypt = move || {
        let joined = JoinedParts { file: None, rest: parts.iter().cloned().collect() };
        key.decrypt(Box::new(joined))
            .map_err(|cause| io::Error::new(io::ErrorKind::InvalidData, cause.to_string()))
    };
    Ok(DepositArchive::index(path, Box::new(decrypt))?)
}

struct JoinedParts {
    file: Option<File>,
    rest: VecDeque<PathBuf>,
}

impl Read for JoinedParts {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.file.as_mut().map_or(Ok(0), |file| file.read(out))?;
            if read > 0 || out.is_empty() {
                return Ok(read);
            }
            let Some(next) = self.rest.pop_front() else { return Ok(0) };
            self.file = Some(File::open(next)?);
        }
    }
}
