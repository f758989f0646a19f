//! Characters that are unsafe to show or to write. Stored text may contain any of them.

/// Whether a character steers a terminal, breaks a line, or reorders the text around it: the C0 and C1 controls, DEL,
/// the line and paragraph separators, and Unicode's `Bidi_Control` characters. Joiners are not among them, because
/// names in Persian and Indic scripts need them.
pub fn is_unprintable(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Whether an XML document can contain a character, even as a reference (XML 1.0 section 2.2).
pub fn is_xml_char(c: char) -> bool {
    matches!(c, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..)
}
