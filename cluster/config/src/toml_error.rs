//! Words the syntax errors of TOML files that people write.
//!
//! Text from a web page or a word processor has characters that look like spaces and quotes, or like nothing. The parser
//! then complains of something else, such as a missing quote, on a line that looks right.

/// How many bytes on each side of an error are examined. One long line can have thousands of errors.
const NEARBY_MAX: usize = 500;

/// The parser's message, unless the error's line has such a character outside its strings and its comment.
pub fn message(text: &str, error: &toml::de::Error) -> String {
    let found = error.span().and_then(|span| first_lookalike(text, span.start));
    found.unwrap_or_else(|| error.message().to_owned())
}

fn first_lookalike(text: &str, offset: usize) -> Option<String> {
    let before = text.get(..offset)?.bytes().rev().take(NEARBY_MAX).take_while(|byte| *byte != b'\n').count();
    if before == NEARBY_MAX {
        return None;
    }
    // A file may begin with a byte order mark.
    let rest =
        if before == offset { text.trim_start_matches('\u{feff}') } else { text.get(offset - before..)? };

    let mut open_quote = None;
    for c in rest.chars().take(before + NEARBY_MAX) {
        match (open_quote, c) {
            (_, '\n') | (None, '#') => break,
            (None, '"' | '\'') => open_quote = Some(c),
            (Some(quote), _) if c == quote => open_quote = None,
            (None, _) if describe(c).is_some() => return describe(c),
            _ => {}
        }
    }
    None
}

fn describe(c: char) -> Option<String> {
    const USE_SPACE: &str = "replace it with an ordinary space";
    let (name, remedy) = match c {
        '\u{a0}' | '\u{2007}' | '\u{202f}' => ("a no-break space", USE_SPACE),
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => {
            ("an invisible character", "remove it")
        }
        '\u{2018}'..='\u{201f}' => ("a typographic quote", "replace it with \""),
        _ if c.is_whitespace() && !c.is_ascii() => ("a special space", USE_SPACE),
        _ => return None,
    };
    Some(format!("this line has {name} (U+{:04X}); {remedy}", u32::from(c)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use toml::de::DeTable;

    fn message_for(text: &str) -> String {
        message(text, &DeTable::parse(text).unwrap_err())
    }

    #[test]
    fn names_a_lookalike_wherever_it_breaks_a_line() {
        for line in [
            "a~= 1",
            "a =~1",
            "a =~'x'",
            "a =~\"x y\"",
            "a = 1~",
            "a = 'x'~# y",
            "~a = 1",
            "~",
            "[a]~",
            "a = [1,~2]",
            "a ~ = 1",
            "a = 1 ~ # y",
            "a = true~",
        ] {
            let text = message_for(&line.replace('~', "\u{a0}"));
            assert!(text.contains("a no-break space (U+00A0)"), "{line}: {text}");
        }
        assert!(message_for("a = \u{201c}x\u{201d}").contains("typographic quote"));
        assert!(message_for("a\u{200b} = 1").contains("U+200B"));
    }

    #[test]
    fn blames_none_in_a_string_or_a_comment() {
        for line in ["a = ['x\u{a0}y', z]", "a = z #\u{a0}", "\u{feff}a=z"] {
            assert!(!message_for(line).contains("U+"), "{line}");
        }
    }
}
