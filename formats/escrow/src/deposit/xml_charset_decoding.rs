//! Reads an XML file as UTF-8, whatever its encoding is (XML 1.0, appendix F).

use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8, UTF_16BE, UTF_16LE};
use std::io::{self, Cursor, Read};

const CHUNK_BYTES: u64 = 64 << 10;

/// The file in UTF-8, and the encoding that it wrongly declares, if any.
pub(super) fn utf8(mut file: Box<dyn Read>) -> io::Result<(Box<dyn Read>, Option<String>)> {
    let mut start = Vec::new();
    file.by_ref().take(256).read_to_end(&mut start)?;
    let detected = match start[..] {
        [b'<', 0, ..] => Some(UTF_16LE),
        [0, b'<', ..] => Some(UTF_16BE),
        _ => Encoding::for_bom(&start).map(|(encoding, _)| encoding),
    };

    let label = declared(&detected.unwrap_or(UTF_8).decode(&start).0);
    let unknown = |label: &str| {
        io::Error::other(format!("the encoding {label:?} is unknown: convert the file to UTF-8"))
    };
    let named =
        |label: &str| Encoding::for_label_no_replacement(label.as_bytes()).ok_or_else(|| unknown(label));
    let named = label.as_deref().map(named).transpose()?;

    let is_wide = |encoding: &Encoding| encoding == UTF_16LE || encoding == UTF_16BE;
    // a declaration that can be read byte by byte is not in UTF-16
    let encoding = detected.or(named.filter(|named| !is_wide(named))).unwrap_or(UTF_8);
    let is_wrong = named.is_some_and(|named| named != encoding && !(is_wide(named) && is_wide(encoding)));
    let invalid = label.filter(|_| is_wrong);

    let file: Box<dyn Read> = Box::new(Cursor::new(start).chain(file));
    if encoding == UTF_8 {
        return Ok((file, invalid));
    }
    let decoder = encoding.new_decoder_with_bom_removal();
    Ok((Box::new(DecodingReader { file, decoder, text: Cursor::default(), state: State::Open }), invalid))
}

/// The encoding in the XML declaration.
fn declared(start: &str) -> Option<String> {
    let (declaration, _) = start.trim_start().strip_prefix("<?xml")?.split_once("?>")?;
    declaration.split_once("encoding")?.1.split(['"', '\'']).nth(1).map(str::to_owned)
}

struct DecodingReader {
    file: Box<dyn Read>,
    decoder: Decoder,
    text: Cursor<String>,
    state: State,
}

enum State {
    Open,
    Ended,
    Malformed,
}

impl Read for DecodingReader {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        loop {
            match (self.text.read(out)?, &self.state) {
                (0, State::Open) if !out.is_empty() => self.fill()?,
                (0, State::Malformed) => {
                    return Err(io::Error::other(format!(
                        "this line is not in {}",
                        self.decoder.encoding().name()
                    )));
                }
                (read, _) => return Ok(read),
            }
        }
    }
}

impl DecodingReader {
    fn fill(&mut self) -> io::Result<()> {
        let mut bytes = Vec::new();
        let is_last = self.file.by_ref().take(CHUNK_BYTES).read_to_end(&mut bytes)? == 0;
        // a byte becomes at most three, and the decoder may hold a few from the last chunk
        let mut text = String::with_capacity(3 * bytes.len() + 16);
        self.state = match self.decoder.decode_to_string_without_replacement(&bytes, &mut text, is_last).0 {
            DecoderResult::InputEmpty if is_last => State::Ended,
            DecoderResult::InputEmpty => State::Open,
            _ => State::Malformed,
        };
        self.text = Cursor::new(text);
        Ok(())
    }
}
