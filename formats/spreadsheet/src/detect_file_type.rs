//! Recognizes files that are not CSV by their first bytes.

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

const SIGNATURES: [(&[u8], FileKind); 13] = [
    (b"\x1f\x8b", FileKind::Gzip),
    (b"PK\x05\x06", FileKind::Zip),
    (b"\xd0\xcf\x11\xe0", FileKind::OldWorkbook),
    (b"%PDF-", FileKind::Pdf),
    (b"-----BEGIN PGP", FileKind::Pgp),
    (b"\xfd7zXZ", FileKind::Compressed),
    (b"\x28\xb5\x2f\xfd", FileKind::Compressed),
    (b"7z\xbc\xaf", FileKind::Compressed),
    (b"Rar!\x1a", FileKind::Compressed),
    (b"SQLite format 3", FileKind::Sqlite),
    (b"\x89PNG", FileKind::Binary),
    // UTF-32
    (b"\xff\xfe\0\0", FileKind::Binary),
    (b"\0\0\xfe\xff", FileKind::Binary),
];

/// What the file with these first bytes is. `None` means plain text. Give it a few kilobytes.
pub fn file_kind(start: &[u8]) -> Option<FileKind> {
    let start = &start[..start.len().min(START_BYTES)];
    let has = |part: &[u8]| start.windows(part.len()).any(|window| window == part);
    let has_at = |at: usize, part: &[u8]| start.get(at..).is_some_and(|rest| rest.starts_with(part));

    if let Some((_, kind)) = SIGNATURES.iter().find(|(signature, _)| start.starts_with(signature)) {
        return Some(*kind);
    }
    if start.starts_with(b"PK\x03\x04") {
        return Some(if has(b"opendocument") {
            FileKind::OpenDocument
        } else if has(b"xl/") || has(b"[Content_Types].xml") && !has(b"word/") {
            FileKind::Workbook
        } else {
            FileKind::Zip
        });
    }
    if has_at(0, b"BZh") && has_at(4, b"1AY&SY") {
        return Some(FileKind::Compressed);
    }
    // After the first line, a cell can put any text at this place.
    if (has_at(257, b"ustar\0") || has_at(257, b"ustar  \0")) && !start[..257].contains(&b'\n') {
        return Some(FileKind::Tar);
    }

    let text = decoding::preview(start);
    let text = text.trim_start();
    let first_line = text.split(['\n', '\r']).next().unwrap_or_default();
    if first_line.contains(|c| matches!(c, '\0'..='\x08' | '\x0e'..='\x19')) {
        // the packets that begin an encrypted message (RFC 9580, 4.2)
        let is_pgp = matches!(start.first(), Some(0x84 | 0x85 | 0x8c | 0xc1 | 0xc3));
        return Some(if is_pgp { FileKind::Pgp } else { FileKind::Binary });
    }

    markup(&text.to_ascii_lowercase())
}

fn markup(text: &str) -> Option<FileKind> {
    let follows = |first: char, next: fn(char) -> bool| {
        text.strip_prefix(first).is_some_and(|rest| rest.trim_start().starts_with(next))
    };
    if ["<!doctype html", "<html", "<table"].iter().any(|tag| text.starts_with(tag)) {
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
