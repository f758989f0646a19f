//! The text format: `Key: value` lines that end with CRLF. Control characters in values are replaced.

use std::fmt::{Display, Write};

use registry::Timestamp;

/// A response that is being written.
pub(crate) struct TextWriter {
    out: String,
}

impl TextWriter {
    pub(crate) fn new() -> TextWriter {
        // A domain with three contacts takes about 2.5 kB.
        TextWriter { out: String::with_capacity(3072) }
    }

    /// Writes `Key: value`.
    pub(crate) fn field(&mut self, key: &str, value: impl Display) {
        let begin = self.out.len();
        self.out.push_str(key);
        self.out.push_str(": ");
        self.end_line(begin, value);
    }

    /// Writes `Key: value`, or nothing if there is no value. Common parsers take the next line as the value of an empty
    /// key.
    pub(crate) fn optional(&mut self, key: &str, value: Option<impl Display>) {
        if let Some(value) = value {
            self.field(key, value);
        }
    }

    /// Writes `Whole Part: value`, or nothing if there is no value.
    pub(crate) fn prefixed_field(&mut self, whole: &str, part: &str, value: Option<&str>) {
        let Some(value) = value.filter(|value| !value.trim().is_empty()) else { return };
        let begin = self.out.len();
        self.out.push_str(whole);
        self.out.push(' ');
        self.out.push_str(part);
        self.out.push_str(": ");
        self.end_line(begin, value);
    }

    pub(crate) fn line(&mut self, line: impl Display) {
        self.end_line(self.out.len(), line);
    }

    /// Writes the value and ends the line that began at `begin`. Control characters, line separators and
    /// directional overrides become spaces, so that no value can forge or reorder a line.
    fn end_line(&mut self, begin: usize, value: impl Display) {
        // Writing to a String can't fail.
        let _ = write!(self.out, "{value}");
        if self.out[begin..].bytes().any(may_be_control) {
            let line = self.out.split_off(begin);
            self.out.extend(
                line.chars().map(|c| if registry::types::unsafe_chars::is_unprintable(c) { ' ' } else { c }),
            );
        }
        self.out.push_str("\r\n");
    }

    /// Adds the time of the data and the terms.
    pub(crate) fn finish(mut self, at: Timestamp, terms: &str) -> String {
        self.line(format_args!(">>> Last update of WHOIS database: {at} <<<"));
        if !terms.trim().is_empty() {
            self.line("");
            terms.trim_end().lines().for_each(|line| self.line(line));
        }
        self.out
    }
}

/// Returns one line that begins with `Error:`.
pub(crate) fn error(reason: &impl Display) -> String {
    let mut text = TextWriter { out: String::new() };
    text.field("Error", reason);
    text.out
}

/// Matches ASCII control characters, and the first byte of every other unprintable character.
fn may_be_control(byte: u8) -> bool {
    byte < b' ' || matches!(byte, 0x7f | 0xc2 | 0xd8 | 0xe2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_can_not_forge_a_line() {
        let mut text = TextWriter::new();
        text.field("Registrar URL", "https://a.example/\r\nDomain Status: ok\u{9b}");
        assert_eq!(text.out, "Registrar URL: https://a.example/  Domain Status: ok \r\n");
        let mut text = TextWriter::new();
        text.prefixed_field("Admin", "Name", Some("\u{c2}\u{a0}a\nb\u{7f}é"));
        assert_eq!(text.out, "Admin Name: \u{c2}\u{a0}a b é\r\n");
    }

    #[test]
    fn line_separators_and_directional_controls_become_spaces() {
        for c in "\u{85}\u{61c}\u{200e}\u{200f}\u{2028}\u{2029}\u{202a}\u{202e}\u{2066}\u{2069}".chars() {
            let mut text = TextWriter::new();
            text.prefixed_field("Admin", "Name", Some(format!("a{c}b").as_str()));
            assert_eq!(text.out, "Admin Name: a b\r\n", "{c:?}");
        }
        let mut text = TextWriter::new();
        text.prefixed_field("Admin", "Name", Some("\u{645}\u{6cc}\u{200c}\u{631} \u{20ac}"));
        assert_eq!(text.out, "Admin Name: \u{645}\u{6cc}\u{200c}\u{631} \u{20ac}\r\n");
    }

    #[test]
    fn a_key_without_a_value_is_left_out() {
        let mut text = TextWriter::new();
        text.optional("Updated Date", None::<&str>);
        text.prefixed_field("Admin", "Fax", None);
        text.prefixed_field("Admin", "Organization", Some(" "));
        assert_eq!(text.out, "");
    }

    #[test]
    fn terms_keep_their_lines() {
        let text = TextWriter::new().finish(Timestamp(0), "first\n\nsecond\n");
        let expected = ">>> Last update of WHOIS database: 1970-01-01T00:00:00.000Z <<<\r\n\r\n\
                        first\r\n\r\nsecond\r\n";
        assert_eq!(text, expected);
        assert!(!TextWriter::new().finish(Timestamp(0), " \n").contains("\r\n\r\n"));
    }
}
