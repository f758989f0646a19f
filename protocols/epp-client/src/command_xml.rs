//! Builds EPP documents.

const EPP: &str = "urn:ietf:params:xml:ns:epp-1.0";
/// Without a limit, a document of opening tags would grow with the square of its length.
const INDENTS_MAX: usize = 20;

/// The namespace of an object: `domain`, `host` or `contact`.
pub fn namespace(object: &str) -> String {
    format!("urn:ietf:params:xml:ns:{object}-1.0")
}

/// Escapes text for an element or an attribute. Characters that XML can't contain become U+FFFD.
pub fn escape(text: &str) -> String {
    let is_xml_char = |c| matches!(c, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..);
    let text = text.replace(|c: char| !is_xml_char(c), "\u{fffd}");
    quick_xml::escape::escape(text).into_owned()
}

/// Writes one element for each value.
pub fn elements<'v>(name: &str, values: impl IntoIterator<Item = &'v str>) -> String {
    values.into_iter().map(|value| format!("<{name}>{}</{name}>", escape(value))).collect()
}

/// Writes a command with its object. `content` has the elements of the object's own schema.
pub fn object(command: &str, object: &str, content: &str) -> String {
    format!("<{command}><{command} xmlns=\"{}\">{content}</{command}></{command}>", namespace(object))
}

/// Writes a transfer command. `op` is request, query, approve, reject or cancel.
pub fn transfer(op: &str, kind: &str, content: &str) -> String {
    object("transfer", kind, content).replacen("<transfer>", &format!("<transfer op=\"{op}\">"), 1)
}

/// Writes a complete command document.
pub fn command(content: &str, cltrid: &str) -> String {
    let cltrid = elements("clTRID", [cltrid]);
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<epp xmlns=\"{EPP}\"><command>{content}{cltrid}</command></epp>"
    )
}

pub fn hello() -> String {
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<epp xmlns=\"{EPP}\"><hello/></epp>")
}

/// Formats a document for reading: one element per line, indented by its depth.
pub fn indented(document: &str) -> String {
    let mut out = String::new();
    let mut depth = 0_usize;
    let mut is_open = false;
    for piece in document.split_inclusive('>') {
        let (text, tag) = piece.split_at(piece.find('<').unwrap_or(piece.len()));
        let text = text.trim();
        let closes = tag.starts_with("</");
        if closes {
            depth = depth.saturating_sub(1);
        }
        if text.is_empty() && !(closes && is_open) && !out.is_empty() {
            out.push('\n');
            out.push_str(&"  ".repeat(depth.min(INDENTS_MAX)));
        }
        out.push_str(text);
        out.push_str(tag);
        is_open = !closes && !tag.ends_with("/>") && !tag.starts_with("<?") && !tag.starts_with("<!");
        if is_open {
            depth += 1;
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indents_one_element_per_line() {
        let document = "<?xml version=\"1.0\"?>\n<epp><a><b s=\"1\">one</b><c/></a>\n</epp>\n";
        let lines = "<?xml version=\"1.0\"?>\n<epp>\n  <a>\n    <b s=\"1\">one</b>\n    <c/>\n  </a>\n</epp>";
        assert_eq!(indented(document).trim_end(), lines);
    }
}
