//! JSON templates: JSON that differs only in the URI of the query. It is encoded once and then copied. The functions
//! write what lies between the templates of a response.

use memchr::memmem::{find, find_iter};
use serde::Serialize;

/// Encoded JSON with gaps for one text.
#[derive(Debug)]
pub(crate) struct Template {
    bytes: Box<[u8]>,
    gaps: Box<[usize]>,
}

impl Template {
    /// Creates a template. `encode` writes the JSON for the text it gets.
    pub(crate) fn new(encode: impl Fn(&str) -> Vec<u8>) -> Template {
        let bytes = encode("");
        // Find a placeholder that appears nowhere else and that JSON does not escape.
        let mut placeholders = (0u32..).map(|n| format!("<{n}>"));
        let unused = placeholders.find(|text| find(&bytes, text.as_bytes()).is_none()).unwrap_or_default();
        let marked = encode(&unused);
        let gaps = find_iter(&marked, &unused).enumerate().map(|(n, at)| at - n * unused.len()).collect();
        Template { bytes: bytes.into(), gaps }
    }

    /// How many bytes [`Template::fill`] appends.
    pub(crate) fn filled_len(&self, text: &str) -> usize {
        self.bytes.len() + self.gaps.len() * text.len()
    }

    /// Appends the JSON with this text, which must be escaped already.
    pub(crate) fn fill(&self, out: &mut Vec<u8>, text: &str) {
        let mut from = 0;
        for to in &self.gaps {
            out.extend_from_slice(&self.bytes[from..*to]);
            out.extend_from_slice(text.as_bytes());
            from = *to;
        }
        out.extend_from_slice(&self.bytes[from..]);
    }
}

/// Escapes text for use inside a JSON string. Returns `None` if it can stay as it is.
pub(crate) fn escaped(text: &str) -> Option<String> {
    // Without an early exit, the compiler checks many bytes at once.
    if !text.bytes().fold(false, |found, byte| found | matches!(byte, 0..=0x1f | b'"' | b'\\')) {
        return None;
    }
    let mut quoted = Vec::with_capacity(text.len() + 2);
    encode_onto(&mut quoted, &text);
    Some(String::from_utf8_lossy(&quoted[1..quoted.len() - 1]).into_owned())
}

/// Appends pieces of JSON as they are. Domain names need no escaping; other data goes through [`append_escaped`].
#[inline]
pub(crate) fn append<const N: usize>(out: &mut Vec<u8>, pieces: [&str; N]) {
    for piece in pieces {
        out.extend_from_slice(piece.as_bytes());
    }
}

/// Appends text inside a JSON string.
pub(crate) fn append_escaped(out: &mut Vec<u8>, text: &str) {
    append(out, [escaped(text).as_deref().unwrap_or(text)]);
}

/// Appends a member with an array to an object that has members already.
#[inline]
pub(crate) fn append_array<T>(
    out: &mut Vec<u8>,
    name: &'static str,
    items: impl IntoIterator<Item = T>,
    write: impl Fn(&mut Vec<u8>, T),
) {
    append(out, [",\"", name, "\":["]);
    for (index, item) in items.into_iter().enumerate() {
        if index > 0 {
            out.push(b',');
        }
        write(out, item);
    }
    out.push(b']');
}

/// Appends a member, if it has a value, to an object that has members already.
pub(crate) fn append_optional(out: &mut Vec<u8>, name: &'static str, value: Option<impl Serialize>) {
    if let Some(value) = value {
        append(out, [",\"", name, "\":"]);
        encode_onto(out, &value);
    }
}

pub(crate) fn encode_onto(out: &mut Vec<u8>, value: &impl Serialize) {
    // Can't fail: these types have only text keys and finite numbers, and the output is in memory.
    let encoded = serde_json::to_writer(&mut *out, value);
    debug_assert!(encoded.is_ok(), "{encoded:?}");
}

/// Appends the members of `object` to a JSON object that is not closed yet. Both must have members.
pub(crate) fn extend(out: &mut Vec<u8>, object: &impl Serialize) {
    let begin = out.len();
    encode_onto(out, object);
    debug_assert!(out[begin..].starts_with(b"{\""), "not an object, or an empty one");
    out[begin] = b',';
    out.pop();
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[test]
    fn the_text_fills_each_gap() {
        let of = |a: &str| json!({"a": a, "b": ["<0> <1>", a], "c": format!("{a}/x{a}"), "d": a});
        let template = Template::new(|text| serde_json::to_vec(&of(text)).unwrap());
        for text in ["", "https://a.example/domain/b", "a\"\\\u{1}<2>é", "<3>"] {
            let mut out = Vec::new();
            template.fill(&mut out, escaped(text).as_deref().unwrap_or(text));
            assert_eq!(serde_json::from_slice::<Value>(&out).unwrap(), of(text), "{text}");
        }
    }

    #[test]
    fn objects_are_put_together() {
        let mut out = br#"{"a":1"#.to_vec();
        extend(&mut out, &json!({"b": {}, "c": 2}));
        out.push(b'}');
        assert_eq!(String::from_utf8(out).unwrap(), r#"{"a":1,"b":{},"c":2}"#);
    }
}
