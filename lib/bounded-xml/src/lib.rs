//! Builds the tree of an XML document that others wrote, in time and memory that are proportional to its size.
//!
//! `roxmltree` compares each attribute of an element with all others, and copies all namespaces in scope for each element
//! that declares one. So a streaming parser checks the limits before anything is built.

use quick_xml::{Reader, events::Event};
use roxmltree::Document;

const TAG_BYTES_MAX: usize = 8192;
/// The declarations of an element and of its ancestors.
const NAMESPACES_MAX: usize = 64;

#[derive(Clone, Copy, Debug)]
pub struct XmlLimits {
    pub depth: usize,
    /// Of one element, including its namespace declarations.
    pub attributes: usize,
    /// Elements, attributes, comments and processing instructions, in the whole document.
    pub nodes: usize,
}

/// Why a document is refused. Lines are counted from 1.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum XmlError {
    #[error("line {line}: more than {max} {what}")]
    Limit { line: usize, what: &'static str, max: usize },
    #[error("line {line}: {cause}")]
    Malformed { line: usize, cause: String },
}

/// # Errors
/// The text is not well-formed, has a DOCTYPE, or is past a limit.
pub fn parse(text: &str, limits: XmlLimits) -> Result<Document<'_>, XmlError> {
    ensure_within(text, limits)?;
    Document::parse(text).map_err(|error| {
        let line = match error {
            // These have no position.
            roxmltree::Error::UnclosedRootNode | roxmltree::Error::UnexpectedEndOfStream => {
                text.lines().count().max(1)
            }
            _ => error.pos().row as usize,
        };
        XmlError::Malformed { line, cause: error.to_string() }
    })
}

fn ensure_within(text: &str, limits: XmlLimits) -> Result<(), XmlError> {
    let mut reader = Reader::from_str(text);
    // For each open element, how many namespace declarations apply to it.
    let mut open: Vec<usize> = Vec::new();
    let mut nodes = 0;

    loop {
        let start = reader.buffer_position() as usize;
        let line = || text.bytes().take(start).filter(|byte| *byte == b'\n').count() + 1;
        let malformed = |cause: String| XmlError::Malformed { line: line(), cause };

        let event = reader.read_event().map_err(|error| malformed(error.to_string()))?;
        let tag: &str = match &event {
            Event::Start(tag) | Event::Empty(tag) => tag,
            Event::Comment(_) | Event::PI(_) => "",
            Event::End(_) => {
                open.pop();
                continue;
            }
            Event::DocType(_) => return Err(malformed("a DOCTYPE is not allowed".into())),
            Event::Eof => return Ok(()),
            _ => continue,
        };

        // Text inside a value can raise these two counts, but nothing can lower them.
        let values = tag.split('=').skip(1).filter(|rest| rest.trim_start().starts_with(['"', '\'']));
        let attributes = values.count();
        let namespaces = open.last().copied().unwrap_or_default() + tag.matches("xmlns").count();
        nodes += 1 + attributes;
        if matches!(event, Event::Start(_)) {
            open.push(namespaces);
        }

        let counts = [
            ("nested elements", open.len(), limits.depth),
            ("attributes", attributes, limits.attributes),
            ("bytes in a tag", tag.len(), TAG_BYTES_MAX),
            ("namespaces in scope", namespaces, NAMESPACES_MAX),
            ("elements and attributes", nodes, limits.nodes),
        ];
        if let Some((what, _, max)) = counts.into_iter().find(|(_, count, max)| count > max) {
            return Err(XmlError::Limit { line: line(), what, max });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: XmlLimits = XmlLimits { depth: 5, attributes: 30, nodes: 200 };

    fn element(prefix: &str, attributes: usize) -> String {
        let attributes = Vec::from_iter((0..attributes).map(|n| format!(" {prefix}{n}='x'")));
        format!("<a{}>", attributes.concat())
    }

    #[test]
    fn each_limit_is_checked_before_the_tree_is_built() {
        // No element is closed, so a document that got as far as the tree would have another error.
        for (text, expected) in [
            ("<a>\n".repeat(6), "line 6: more than 5 nested elements"),
            (element("n", 30_000), "line 1: more than 30 attributes"),
            (format!("\u{feff}{}", element("n", 31)), "line 1: more than 30 attributes"),
            (format!("<a b='{}'>", "x".repeat(TAG_BYTES_MAX)), "line 1: more than 8192 bytes in a tag"),
            (element("xmlns:n", 22).repeat(3), "line 1: more than 64 namespaces in scope"),
            (
                format!("<a>{}", "<b c=''/><!---->".repeat(70)),
                "line 1: more than 200 elements and attributes",
            ),
            ("\n<!DOCTYPE a><a>".to_owned(), "line 2: a DOCTYPE is not allowed"),
        ] {
            assert_eq!(parse(&text, LIMITS).err().map(|error| error.to_string()).as_deref(), Some(expected));
        }
    }

    #[test]
    fn namespaces_end_with_their_element() {
        let text = format!("<r>{}</r>", format!("{}</a>", element("xmlns:n", 30)).repeat(3));
        assert_eq!(parse(&text, LIMITS).unwrap().root_element().children().count(), 3);
    }
}
