//! Reads the text files of users as UTF-8, and guesses nothing. A file has the encoding of its byte order mark, or else the
//! code page of its XML declaration, or else the encoding that the user names, or else UTF-8.

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE};
use encoding_rs_io::{DecodeReaderBytes, DecodeReaderBytesBuilder};
use quick_xml::{Reader, events::Event};
use serde::{Deserialize, Serialize};
use std::{
    borrow::Cow,
    fmt,
    io::{self, BufRead, BufReader, Chain, Cursor, Read},
    str::FromStr,
};

/// Room for an XML declaration.
const START_BYTES: u64 = 256;
const BUFFER_BYTES: usize = 64 << 10;
/// UTF-8 never has this byte.
const MALFORMED: u8 = 0xFF;

#[derive(Debug, thiserror::Error)]
pub enum DecodeError {
    #[error("this line is not in {encoding}: save the file as UTF-8, or name its encoding with --encoding")]
    Malformed { line: u64, encoding: Encoding },
    #[error("the encoding {0:?} is unknown: use one such as UTF-8, ISO-8859-2 or windows-1251")]
    Unknown(String),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// An encoding of the WHATWG Encoding Standard. It is parsed from any of its labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Encoding(&'static encoding_rs::Encoding);

impl Encoding {
    pub const UTF_8: Encoding = Encoding(UTF_8);

    pub fn is_utf16(self) -> bool {
        self.0 == UTF_16LE || self.0 == UTF_16BE
    }
}

impl FromStr for Encoding {
    type Err = DecodeError;

    fn from_str(label: &str) -> Result<Encoding, DecodeError> {
        // The standard takes ASCII for Windows-1252, which is a guess about the other bytes.
        if label.eq_ignore_ascii_case("us-ascii") || label.eq_ignore_ascii_case("ascii") {
            return Ok(Encoding::UTF_8);
        }
        let found = encoding_rs::Encoding::for_label_no_replacement(label.as_bytes());
        found.map(Encoding).ok_or_else(|| DecodeError::Unknown(label.chars().take(60).collect()))
    }
}

impl TryFrom<String> for Encoding {
    type Error = DecodeError;

    fn try_from(label: String) -> Result<Encoding, DecodeError> {
        label.parse()
    }
}

impl From<Encoding> for String {
    fn from(encoding: Encoding) -> String {
        encoding.to_string()
    }
}

impl fmt::Display for Encoding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.name())
    }
}

/// A file in UTF-8, without its byte order mark. What is malformed in the file is not UTF-8 here, so that the caller, who
/// counts the lines, refuses it.
pub struct TextReader<R> {
    input: DecodeReaderBytes<Chain<Cursor<Vec<u8>>, R>, Vec<u8>>,
    pub encoding: Encoding,
}

impl<R: Read> Read for TextReader<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let length = self.input.read(out)?;
        if self.encoding != Encoding::UTF_8 {
            // The library replaces what is malformed, and splits no character if it has room for one.
            for at in 0..length {
                if out[at..length].starts_with("\u{fffd}".as_bytes()) {
                    out[at] = MALFORMED;
                }
            }
        }
        Ok(length)
    }
}

/// Reads a file piece by piece. An error means that it can't be read, or declares an unknown encoding.
pub fn reader<R: Read>(
    mut file: R,
    named: Option<Encoding>,
) -> Result<BufReader<TextReader<R>>, DecodeError> {
    let mut start = Vec::new();
    file.by_ref().take(START_BYTES).read_to_end(&mut start)?;
    let encoding = stated(&start)?.or(named).unwrap_or(Encoding::UTF_8);
    let input = DecodeReaderBytesBuilder::new()
        .encoding((encoding != Encoding::UTF_8).then_some(encoding.0))
        .bom_sniffing(false)
        .strip_bom(true)
        .build(Cursor::new(start).chain(file));
    Ok(BufReader::with_capacity(BUFFER_BYTES, TextReader { input, encoding }))
}

/// The text of a whole file.
pub fn decode(bytes: &[u8], named: Option<Encoding>) -> Result<String, DecodeError> {
    let mut input = reader(bytes, named)?;
    let mut text = Vec::with_capacity(bytes.len());
    input.read_until(MALFORMED, &mut text)?;
    String::from_utf8(text).map_err(|error| {
        let before = String::from_utf8_lossy(&error.as_bytes()[..error.utf8_error().valid_up_to()]);
        let line = before.replace("\r\n", "\n").split(['\n', '\r']).count() as u64;
        DecodeError::Malformed { line, encoding: input.get_ref().encoding }
    })
}

/// The first bytes of any file as text, only to tell what kind of file it is.
pub fn preview(start: &[u8]) -> Cow<'_, str> {
    stated(start).ok().flatten().unwrap_or(Encoding::UTF_8).0.decode(start).0
}

/// A text that a client has decoded, such as a file in a JSON string. It may have kept the byte order mark.
pub fn without_bom(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}

/// The encoding that a file states (XML 1.0, appendix F). quick-xml's own decoder needs a feature that would also change
/// the parser of EPP, and it panics after a long declaration.
fn stated(start: &[u8]) -> Result<Option<Encoding>, DecodeError> {
    let unicode = match start {
        [b'<', 0, b'?', 0, ..] => Some(UTF_16LE),
        [0, b'<', 0, b'?', ..] => Some(UTF_16BE),
        _ => encoding_rs::Encoding::for_bom(start).map(|(encoding, _)| encoding),
    };
    if unicode.is_some() {
        return Ok(unicode.map(Encoding));
    }

    let mut xml = Reader::from_reader(start.trim_ascii_start());
    let Ok(Event::Decl(declaration)) = xml.read_event() else { return Ok(None) };
    let Some(Ok(label)) = declaration.encoding() else { return Ok(None) };
    let declared: Encoding = label.parse()?;

    // Programs declare UTF-8 or UTF-16 whatever they write, and a declaration in single bytes is not in UTF-16.
    Ok((declared != Encoding::UTF_8 && !declared.is_utf16()).then_some(declared))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LODZ: &[u8] = b"\xa3\xf3d\x9f";

    fn read(bytes: &[u8], named: Option<&str>) -> String {
        match decode(bytes, named.map(|label| label.parse().unwrap())) {
            Ok(text) => text,
            Err(DecodeError::Malformed { line, encoding }) => format!("{line}: not {encoding}"),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn a_code_page_is_named_or_refused() {
        assert_eq!(read(LODZ, Some("cp1250")), "Łódź");
        assert_eq!(read(&[b"a\r\nb\rc\n", LODZ].concat(), None), "4: not UTF-8");
        assert_eq!(read(LODZ, Some("US-ASCII")), "1: not UTF-8");
        assert_eq!(read(b"a\n\x81", Some("shift_jis")), "2: not Shift_JIS");
        assert_eq!(read("\u{fffd}".as_bytes(), None), "\u{fffd}");
    }

    #[test]
    fn a_byte_order_mark_outranks_the_user() {
        let text = "Łódź 😀\n".repeat(10_000);
        let marked = format!("\u{feff}{text}");
        let little = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_le_bytes));
        let big = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_be_bytes));
        for bytes in [marked.as_bytes(), &little[..], &big[..]] {
            assert_eq!(read(bytes, None), text);
            assert_eq!(read(bytes, Some("windows-1251")), text);
        }
        assert_eq!(read(&little[..little.len() - 1], None), "10000: not UTF-16LE");
    }

    #[test]
    fn a_declared_code_page_outranks_the_user() {
        let xml = |label: &str| {
            let declaration = format!("<?xml version='1.0'{:99}encoding='{label}'?>", "");
            [declaration.as_bytes(), LODZ].concat()
        };
        assert!(read(&xml("windows-1250"), Some("windows-1251")).ends_with("?>Łódź"));
        assert!(read(&xml("UTF-8"), Some("windows-1250")).ends_with("?>Łódź"));
        assert_eq!(read(&xml("UTF-16"), None), "1: not UTF-8");
        assert!(read(&xml("EBCDIC"), None).starts_with("the encoding \"EBCDIC\" is unknown"));
    }
}
