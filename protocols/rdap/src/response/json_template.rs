//! JSON templates: JSON that differs only in a few texts, such as the URI of the query. It is encoded once and then
//! copied.

use memchr::memmem::find;
use serde::Serialize;

/// Encoded JSON with gaps for `N` texts.
#[derive(Debug)]
pub(crate) struct Template<const N: usize> {
    bytes: Box<[u8]>,
    /// The position of each gap, and which text belongs there.
    gaps: Box<[(usize, usize)]>,
}

impl<const N: usize> Template<N> {
    /// Creates a template. `encode` writes the JSON for the texts it gets.
    pub(crate) fn new(encode: impl Fn([&str; N]) -> Vec<u8>) -> Template<N> {
        let plain = encode([""; N]);
        // Find placeholders that appear nowhere else and that JSON does not escape.
        let mut unused =
            (0u32..).map(|n| format!("<{n}>")).filter(|text| find(&plain, text.as_bytes()).is_none());
        let placeholders: [String; N] = std::array::from_fn(|_| unused.next().unwrap_or_default());
        let marked = encode(placeholders.each_ref().map(String::as_str));
        let (mut bytes, mut gaps) = (Vec::with_capacity(plain.len()), Vec::new());
        let mut rest = marked.as_slice();
        let next = |rest: &[u8]| {
            let found =
                placeholders.iter().enumerate().map(|(which, mark)| (find(rest, mark.as_bytes()), which));
            found.filter_map(|(at, which)| Some((at?, which))).min()
        };
        while let Some((at, which)) = next(rest) {
            bytes.extend_from_slice(&rest[..at]);
            gaps.push((bytes.len(), which));
            rest = &rest[at + placeholders[which].len()..];
        }
        bytes.extend_from_slice(rest);
        Template { bytes: bytes.into(), gaps: gaps.into() }
    }

    pub(crate) fn len(&self) -> usize {
        self.bytes.len() + size_of_val(&*self.gaps)
    }

    /// Appends the JSON with these texts, which must be escaped already.
    pub(crate) fn fill(&self, out: &mut Vec<u8>, texts: [&str; N]) {
        let mut from = 0;
        for (to, which) in &self.gaps {
            out.extend_from_slice(&self.bytes[from..*to]);
            out.extend_from_slice(texts[*which].as_bytes());
            from = *to;
        }
        out.extend_from_slice(&self.bytes[from..]);
    }
}

/// Escapes text for use inside a JSON string.
pub(crate) fn escaped(text: &str) -> String {
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\')) {
        return text.to_owned();
    }
    let mut quoted = Vec::with_capacity(text.len() + 2);
    encode_onto(&mut quoted, &text);
    String::from_utf8_lossy(&quoted[1..quoted.len() - 1]).into_owned()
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
    fn texts_fill_the_right_gaps() {
        let of = |[a, b]: [&str; 2]| json!({"a": a, "b": ["<0> <1>", a], "c": format!("{a}/x{b}"), "d": b, "e": a});
        let template = Template::new(|texts| serde_json::to_vec(&of(texts)).unwrap());
        for texts in
            [["", ""], ["https://a.example/domain/b", "c"], ["a\"\\\u{1}<2>é", "<3>"], ["<3>", "<2>"]]
        {
            let mut out = Vec::new();
            template.fill(&mut out, texts.map(escaped).each_ref().map(String::as_str));
            assert_eq!(serde_json::from_slice::<Value>(&out).unwrap(), of(texts), "{texts:?}");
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
