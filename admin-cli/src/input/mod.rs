//! Reads files, tables and passwords. Whole files are read only here, and every file has a size limit.

pub(crate) mod argument_parsers;
pub(crate) mod label_file;
pub(crate) mod openpgp_keys;
pub(crate) mod password;
pub(crate) mod table_file;
pub(crate) mod time_spans;

use crate::output::result::CliError;
use clap::Args;
use decoding::{DecodeError, Encoding};
use std::{
    fs::File,
    io::{self, BufRead, Read},
    path::Path,
};

/// The maximum size of a file of names, payments, manual entries or EPP frames, in bytes.
pub const FILE_MAX: u64 = 64 << 20;
/// The maximum size of a policy file, a certificate or a secret, in bytes.
pub const SMALL_FILE_MAX: u64 = 1 << 20;

#[derive(Clone, Copy, Debug, Default, Args)]
pub struct EncodingArg {
    /// The encoding of a text file that states none, as windows-1250 [default: UTF-8]
    #[arg(id = "encoding", long = "encoding", value_name = "NAME")]
    pub named: Option<Encoding>,
}

/// Reads a file of at most `max` bytes. The path `-` means standard input.
pub fn read_bytes(path: &Path, max: u64) -> Result<Vec<u8>, CliError> {
    read_limited(path, max).map_err(|e| invalid(path, &e))
}

/// Like [`read_bytes`], for a format that has no choice of encodings, such as TOML.
pub fn read_text(path: &Path, max: u64) -> Result<String, CliError> {
    decoding::decode(&read_bytes(path, max)?, None).map_err(|error| match error {
        DecodeError::Malformed { .. } => invalid(path, &"this is not UTF-8; save the file in that encoding"),
        _ => invalid(path, &error),
    })
}

/// Reads the next line of standard input, of at most [`SMALL_FILE_MAX`] bytes. `None`: the input has ended.
pub fn read_line() -> Result<Option<String>, CliError> {
    let mut line = String::new();
    match io::stdin().lock().take(SMALL_FILE_MAX + 1).read_line(&mut line) {
        Ok(0) => Ok(None),
        Ok(length) if length as u64 <= SMALL_FILE_MAX => Ok(Some(line)),
        Ok(_) => Err(CliError::Usage("standard input: a line is longer than the limit of 1 MiB".to_owned())),
        Err(e) => Err(CliError::Failed(format!("standard input: {e}"))),
    }
}

fn read_limited(path: &Path, max: u64) -> io::Result<Vec<u8>> {
    let (shift, unit) = [(20, "MiB"), (10, "KiB")]
        .into_iter()
        .find(|(shift, _)| max.trailing_zeros() >= *shift)
        .unwrap_or((0, "bytes"));
    let too_large =
        || io::Error::other(format!("the file is larger than the limit of {} {unit}", max >> shift));
    let source: Box<dyn Read> = if path == Path::new("-") {
        Box::new(io::stdin())
    } else {
        let file = File::open(path)?;
        if file.metadata()?.len() > max {
            return Err(too_large());
        }
        Box::new(file)
    };
    // pipes and devices have no length
    let mut bytes = Vec::new();
    if source.take(max + 1).read_to_end(&mut bytes)? as u64 > max {
        return Err(too_large());
    }
    Ok(bytes)
}

fn invalid(path: &Path, reason: &dyn std::fmt::Display) -> CliError {
    CliError::Usage(format!("{}: {reason}", path.display()))
}
