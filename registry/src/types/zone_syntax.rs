//! The words in a line of a zone file (RFC 1035 section 5.1).
//!
//! The rules read a TLD's own records with this, so the result for a line of printable ASCII must never change.

/// A line ends inside quotes or after a backslash. This has the line from that word on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnclosedWord<'t>(pub &'t str);

/// The words before a comment. Quotes and escapes stay in them, and a parenthesis is a word of its own.
pub fn words(line: &str) -> impl Iterator<Item = Result<&str, UnclosedWord<'_>>> {
    let mut rest = line;
    std::iter::from_fn(move || {
        rest = &rest[rest.bytes().position(|byte| !is_blank(byte))?..];
        let length = match rest.as_bytes()[0] {
            b';' => return None,
            b'(' | b')' => Some(1),
            _ => word_length(rest),
        };
        let (word, after) = rest.split_at(length.unwrap_or(rest.len()));
        rest = after;
        Some(if length.is_some() { Ok(word) } else { Err(UnclosedWord(word)) })
    })
}

fn is_blank(byte: u8) -> bool {
    // DOS ends a file with 0x1A.
    matches!(byte, b' ' | b'\t' | b'\r' | b'\n' | 0x1A)
}

fn word_length(text: &str) -> Option<usize> {
    let mut is_quoted = false;
    let mut is_escaped = false;
    for (at, byte) in text.bytes().enumerate() {
        if is_escaped {
            is_escaped = false;
        } else if !is_quoted && (is_blank(byte) || matches!(byte, b'(' | b')' | b';')) {
            return Some(at);
        } else {
            is_escaped = byte == b'\\';
            is_quoted ^= byte == b'"';
        }
    }
    (!is_quoted && !is_escaped).then_some(text.len())
}
