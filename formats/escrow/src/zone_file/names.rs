//! The names of a zone file. Outside this module they are absolute, in lower case, and without the final dot.

use crate::canonical_name;

/// `a.b.c`, `b.c`, `c`
pub fn suffixes(name: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(name), |name| parent(name))
}

pub(crate) fn parent(name: &str) -> Option<&str> {
    name.split_once('.').map(|(_, rest)| rest)
}

pub(crate) fn is_at_or_below(name: &str, top: &str) -> bool {
    name.strip_suffix(top).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

/// `None`: the word is relative, and there is no origin. The root is the empty name.
pub(super) fn absolute(word: &str, origin: Option<&str>) -> Option<String> {
    if word == "@" {
        return origin.map(str::to_owned);
    }

    let word = unescape(word);
    if word.ends_with('.') {
        return Some(canonical_name(&word));
    }
    Some(canonical_name(&[&word, ".", origin?].concat()))
}

/// Replaces the escapes of letters, digits and hyphens. Others get the form `\DDD`, so that `\.` ends no label.
fn unescape(word: &str) -> String {
    let mut plain = String::with_capacity(word.len());
    let mut rest = word;
    while let Some((before, escape)) = rest.split_once('\\') {
        plain += before;
        let digits = escape.get(..3).filter(|digits| digits.bytes().all(|byte| byte.is_ascii_digit()));
        let (byte, length) = match (digits.map(str::parse::<u8>), escape.bytes().next()) {
            (Some(Ok(byte)), _) => (byte, 3),
            (None, Some(byte)) if byte.is_ascii() && !byte.is_ascii_digit() => (byte, 1),
            _ => (b'\\', 0),
        };

        if byte.is_ascii_alphanumeric() || byte == b'-' {
            plain.push(byte.into());
        } else {
            plain += &format!("\\{byte:03}");
        }
        rest = &escape[length..];
    }
    plain + rest
}
