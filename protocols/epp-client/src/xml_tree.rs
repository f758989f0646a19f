//! An XML document as a tree that owns its text.

pub use bounded_xml::XmlError as XmlParseError;

use bounded_xml::XmlLimits;
use roxmltree::Node;
use serde::Serialize;

/// EPP needs fewer than ten levels.
const LIMITS: XmlLimits = XmlLimits { depth: 64, attributes: 64, nodes: 1_000_000 };

/// An element with everything inside it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct XmlElement {
    /// The local name, without prefix.
    pub name: String,
    pub namespace: String,
    pub attributes: Vec<(String, String)>,
    /// Its own text, without that of its child elements.
    pub text: String,
    pub children: Vec<XmlElement>,
}

impl XmlElement {
    /// Parses a document and returns its root.
    pub fn parse(document: &str) -> Result<XmlElement, XmlParseError> {
        Ok(XmlElement::from_node(bounded_xml::parse(document, LIMITS)?.root_element()))
    }

    fn from_node(node: Node<'_, '_>) -> XmlElement {
        let texts = node.children().filter(Node::is_text).filter_map(|text| text.text());
        XmlElement {
            name: node.tag_name().name().to_owned(),
            namespace: node.tag_name().namespace().unwrap_or_default().to_owned(),
            attributes: node.attributes().map(|a| (a.name().to_owned(), a.value().to_owned())).collect(),
            text: texts.collect(),
            children: node.children().filter(Node::is_element).map(XmlElement::from_node).collect(),
        }
    }

    /// All elements with this name, in document order. Includes this element.
    pub fn all<'e>(&'e self, name: &str) -> Vec<&'e XmlElement> {
        let this = (self.name == name).then_some(self);
        this.into_iter().chain(self.children.iter().flat_map(|child| child.all(name))).collect()
    }

    pub fn first(&self, name: &str) -> Option<&XmlElement> {
        if self.name == name {
            return Some(self);
        }
        self.children.iter().find_map(|child| child.first(name))
    }

    pub fn texts(&self, name: &str) -> Vec<&str> {
        self.all(name).into_iter().map(|element| element.text.trim()).collect()
    }

    pub fn text(&self, name: &str) -> Option<&str> {
        self.first(name).map(|element| element.text.trim())
    }

    pub fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// The values of an attribute in all elements with this name.
    pub fn attributes(&self, name: &str, attribute: &str) -> Vec<&str> {
        self.all(name).into_iter().filter_map(|element| element.attribute(attribute)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn elements_are_found_by_their_local_names() {
        let root =
            XmlElement::parse("<a xmlns:x='urn:x'><x:b s='1'>one<!-- no --> two</x:b><c><b s='2'/></c></a>");
        let root = root.unwrap();
        assert_eq!(root.texts("b"), ["one two", ""]);
        assert_eq!(root.attributes("b", "s"), ["1", "2"]);
        assert_eq!(root.first("b").unwrap().namespace, "urn:x");
    }

    #[test]
    fn rejects_deep_nesting() {
        let deep = "<a>".repeat(70) + &"</a>".repeat(70);
        assert!(XmlElement::parse(&deep).is_err());
    }
}
