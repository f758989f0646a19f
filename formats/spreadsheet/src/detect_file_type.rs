//! Recognizes files that are not CSV by their first bytes.

use infer::{Matcher, archive, doc, image, odf};
use std::fmt;

/// How much of a file tells its kind.
pub(crate) const START_BYTES: usize = 4096;

/// What a file is, if it is not plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    Xml,
    Html,
    Json,
    Gzip,
    Zip,
    Workbook,
    /// `.xls`, and any workbook with a password.
    OldWorkbook,
    OpenDocument,
    Pdf,
    Pgp,
    Tar,
    /// bzip2, xz, Zstandard, 7-Zip or RAR.
    Compressed,
    Sqlite,
    Binary,
}

/// The first that matches counts.
const BINARY_KINDS: [(Matcher, FileKind); 13] = [
    (archive::is_gz, FileKind::Gzip),
    (odf::is_ods, FileKind::OpenDocument),
    (is_workbook, FileKind::Workbook),
    (archive::is_zip, FileKind::Zip),
    (doc::is_doc, FileKind::OldWorkbook),
    (archive::is_tar, FileKind::Tar),
    (archive::is_bz2, FileKind::Compressed),
    (archive::is_xz, FileKind::Compressed),
    (archive::is_zst, FileKind::Compressed),
    (archive::is_7z, FileKind::Compressed),
    (archive::is_rar, FileKind::Compressed),
    (archive::is_sqlite, FileKind::Sqlite),
    (is_encrypted_message, FileKind::Pgp),
];

/// What the file with these first bytes is. `None` means plain text. Give it a few kilobytes.
pub fn file_kind(start: &[u8]) -> Option<FileKind> {
    let start = &start[..start.len().min(START_BYTES)];
    let text = decoding::preview(start);
    let text = text.trim_start();

    // Text is not searched for signatures, because a cell can have one, such as `BZh` or `SQLi`.
    let first_line = text.split(['\n', '\r']).next().unwrap_or_default();
    let has_controls = first_line.contains(|c| matches!(c, '\0'..='\x08' | '\x0e'..='\x19'));
    if has_controls || archive::is_zst(start) || image::is_png(start) {
        let found = BINARY_KINDS.iter().find(|(is_kind, _)| is_kind(start));
        return Some(found.map_or(FileKind::Binary, |(_, kind)| *kind));
    }

    text_kind(text)
}

/// `infer` knows a workbook only if its parts have a certain order.
fn is_workbook(start: &[u8]) -> bool {
    let has = |part: &[u8]| start.windows(part.len()).any(|window| window == part);
    archive::is_zip(start) && (has(b"xl/") || has(b"[Content_Types].xml") && !has(b"word/"))
}

/// Whether it begins with one of the packets of RFC 9580, section 4.2, that can begin such a message.
fn is_encrypted_message(start: &[u8]) -> bool {
    matches!(start.first(), Some(0x84 | 0x85 | 0x8c | 0xc1 | 0xc3))
}

fn text_kind(text: &str) -> Option<FileKind> {
    let lowercase = text.to_ascii_lowercase();
    let follows = |first: char, next: fn(char) -> bool| {
        text.strip_prefix(first).is_some_and(|rest| rest.trim_start().starts_with(next))
    };
    if text.starts_with("%PDF-") {
        Some(FileKind::Pdf)
    } else if text.starts_with("-----BEGIN PGP") {
        Some(FileKind::Pgp)
    } else if ["<!doctype html", "<html", "<table"].iter().any(|tag| lowercase.starts_with(tag)) {
        Some(FileKind::Html)
    } else if follows('<', |c| c.is_ascii_alphabetic() || matches!(c, '?' | '!')) {
        Some(FileKind::Xml)
    } else if follows('{', |c| c == '"') || follows('[', |c| matches!(c, '{' | '[' | '"')) {
        Some(FileKind::Json)
    } else {
        None
    }
}

impl FileKind {
    /// How to get a table from such a file.
    pub fn remedy(self) -> &'static str {
        match self {
            FileKind::Gzip | FileKind::Zip | FileKind::Tar | FileKind::Compressed => "unpack it first",
            FileKind::Pgp => "decrypt it first",
            FileKind::Workbook | FileKind::OpenDocument => "save it as \"CSV UTF-8\"",
            FileKind::OldWorkbook => "save it as .xlsx without a password, or as \"CSV UTF-8\"",
            FileKind::Binary => "export the data as CSV in UTF-8, or name its encoding if it is UTF-16",
            _ => "export the data as CSV in UTF-8",
        }
    }
}

impl fmt::Display for FileKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            FileKind::Xml => "XML",
            FileKind::Html => "a web page (HTML)",
            FileKind::Json => "JSON",
            FileKind::Gzip => "a gzip archive",
            FileKind::Zip => "a ZIP archive",
            FileKind::Workbook => "an Excel workbook",
            FileKind::OldWorkbook => "an old (.xls) or password-protected Office file",
            FileKind::OpenDocument => "an OpenDocument file",
            FileKind::Pdf => "a PDF document",
            FileKind::Pgp => "an OpenPGP message",
            FileKind::Tar => "a tar archive",
            FileKind::Compressed => "a compressed archive",
            FileKind::Sqlite => "an SQLite database",
            FileKind::Binary => "binary data",
        })
    }
}
