//! Decodes and parses a signed mark, and refuses the parts of XML that marks don't use.

use super::error::SignedMarkError;
use base64::{Engine, engine::general_purpose::STANDARD};
use bounded_xml::{XmlError, XmlLimits};
use roxmltree::{Document, Node};
use std::collections::BTreeSet;

pub const SMD: &str = "urn:ietf:params:xml:ns:signedMark-1.0";
pub const MARK: &str = "urn:ietf:params:xml:ns:mark-1.0";
pub const XMLDSIG: &str = "http://www.w3.org/2000/09/xmldsig#";

/// ICANN's test marks have about 10 KiB.
const ENCODED_BYTES_MAX: usize = 256 << 10;
const DEPTH_MAX: usize = 16;
/// In the whole document.
const ATTRIBUTES_MAX: usize = 256;
const LIMITS: XmlLimits = XmlLimits { depth: DEPTH_MAX, attributes: ATTRIBUTES_MAX, nodes: 20_000 };

/// Returns the XML. The header of an SMD file is not signed, so only the text between its boundaries counts.
pub fn decode(encoded: &str) -> Result<String, SignedMarkError> {
    if encoded.len() > ENCODED_BYTES_MAX {
        return Err(SignedMarkError::TooLarge);
    }
    let body = match encoded.split_once("-----BEGIN ENCODED SMD-----") {
        Some((_, rest)) => rest.split_once("-----END ENCODED SMD-----").ok_or(SignedMarkError::Base64)?.0,
        None => encoded,
    };
    String::from_utf8(decode_base64(body)?).map_err(|_| SignedMarkError::Xml)
}

pub fn decode_base64(text: &str) -> Result<Vec<u8>, SignedMarkError> {
    STANDARD.decode(text.split_ascii_whitespace().collect::<String>()).map_err(|_| SignedMarkError::Base64)
}

/// Parses a document that has only elements of the three namespaces, attributes without a namespace, and text.
pub fn parse(xml: &str) -> Result<Document<'_>, SignedMarkError> {
    // A comment is not signed, and could cut a label in two.
    let content = skip_declaration(xml)?;
    if content.contains("<!") || content.contains("<?") {
        return Err(SignedMarkError::UnexpectedContent);
    }
    // The parser would take `a:xmlns` for `xmlns`, and `</:a>` for `</a>`.
    if content.contains(":xmlns") || content.contains("</:") {
        return Err(SignedMarkError::Xml);
    }
    if content.matches('=').count() > ATTRIBUTES_MAX {
        return Err(SignedMarkError::TooLarge);
    }
    let document = bounded_xml::parse(xml, LIMITS).map_err(|error| match error {
        XmlError::Limit { .. } => SignedMarkError::TooLarge,
        XmlError::Malformed { .. } => SignedMarkError::Xml,
    })?;

    let mut ids = BTreeSet::new();
    for element in document.descendants().filter(Node::is_element) {
        if !has_known_namespaces(element) {
            return Err(SignedMarkError::UnexpectedContent);
        }
        for id in element.attributes().filter(|attribute| attribute.name().eq_ignore_ascii_case("id")) {
            if id.value().is_empty() || !ids.insert(id.value().to_owned()) {
                return Err(SignedMarkError::Id);
            }
        }
    }
    Ok(document)
}

/// The parser ignores the declared version and encoding, but other readers of the mark would not.
fn skip_declaration(xml: &str) -> Result<&str, SignedMarkError> {
    const KNOWN: [&str; 5] =
        ["version='1.0'", "encoding='UTF-8'", "encoding='utf-8'", "standalone='no'", "standalone='yes'"];
    let Some(rest) = xml.strip_prefix("<?xml ") else { return Ok(xml) };
    let (declaration, content) = rest.split_once("?>").ok_or(SignedMarkError::Xml)?;
    let is_known = declaration.replace('"', "'").split_ascii_whitespace().all(|part| KNOWN.contains(&part));
    is_known.then_some(content).ok_or(SignedMarkError::Xml)
}

fn has_known_namespaces(element: Node<'_, '_>) -> bool {
    let is_known = |uri: &str| [SMD, MARK, XMLDSIG].contains(&uri);
    let source = element.document().input_text();
    element.tag_name().namespace().is_some_and(is_known)
        && element.namespaces().all(|namespace| is_known(namespace.uri()))
        // The parser allows `xmlns` twice.
        && element.namespaces().filter(|namespace| namespace.name().is_none()).count() <= 1
        && element.attributes().all(|attribute| !source[attribute.range_qname()].contains(':'))
}

/// The children of an element, which must be exactly those with these namespaces and names.
pub fn children<'a, 'x, const N: usize>(
    parent: Node<'a, 'x>,
    names: [(&'static str, &'static str); N],
) -> Result<[Node<'a, 'x>; N], SignedMarkError> {
    let is_blank =
        |node: &Node<'_, '_>| node.is_text() && node.text().unwrap_or_default().trim_ascii().is_empty();
    let found: Vec<_> = parent.children().filter(|node| !is_blank(node)).collect();
    for (at, (namespace, name)) in names.into_iter().enumerate() {
        if !found.get(at).is_some_and(|child| child.has_tag_name((namespace, name))) {
            return Err(SignedMarkError::Misplaced(name));
        }
    }
    found.try_into().map_err(|_| SignedMarkError::UnexpectedContent)
}

/// The text of an element that has nothing else.
pub fn text<'a>(element: Node<'a, '_>) -> Result<&'a str, SignedMarkError> {
    let text = element.text().filter(|_| element.children().count() == 1);
    text.map(str::trim_ascii).ok_or(SignedMarkError::UnexpectedContent)
}
