//! The XML document of RFC 7940: its limits, and what the readers of its parts share.

use crate::{Fault, ReadError, error::excerpt, repertoire, rules::RuleReader};
use bounded_xml::{XmlError, XmlLimits};
use registry::idn::IdnTable;

const NAMESPACE: &str = "urn:ietf:params:xml:ns:lgr-1.0";
const LIMITS: XmlLimits = XmlLimits { depth: 32, attributes: 32, nodes: 500_000 };
/// Attributes that any element may have, and that mean nothing here.
const ANNOTATIONS: [&str; 2] = ["comment", "ref"];

pub(crate) fn read(text: &str) -> Result<IdnTable, ReadError> {
    let document = bounded_xml::parse(text, LIMITS).map_err(|error| match error {
        XmlError::Limit { line, what, max } => ReadError { line, fault: Fault::Limit { what, max } },
        XmlError::Malformed { line, cause } => ReadError { line, fault: Fault::Xml(excerpt(&cause)) },
    })?;
    let root = Element(document.root_element());
    if root.name() != "lgr" {
        return Err(root.error(Fault::NotLgr));
    }

    let mut data = None;
    let mut rules = None;
    for child in root.children() {
        let earlier = match child.name() {
            "meta" => None,
            "data" => data.replace(child),
            "rules" => rules.replace(child),
            _ => return Err(child.unsupported()),
        };
        if earlier.is_some() {
            return Err(child.error(Fault::Duplicate(format!("<{}>", child.name()))));
        }
    }

    let data = data.ok_or_else(|| root.error(Fault::Empty))?;
    let mut reader = RuleReader::new(repertoire::tags(data)?);
    rules.into_iter().flat_map(Element::children).try_for_each(|element| reader.read(element))?;
    let repertoire = repertoire::read(data, &mut reader)?;
    reader.finish(repertoire).map_err(|fault| root.error(fault))
}

#[derive(Clone, Copy)]
pub(crate) struct Element<'d>(roxmltree::Node<'d, 'd>);

impl<'d> Element<'d> {
    /// Empty for an element of another namespace.
    pub fn name(self) -> &'d str {
        let name = self.0.tag_name();
        if name.namespace() == Some(NAMESPACE) { name.name() } else { "" }
    }

    pub fn children(self) -> impl Iterator<Item = Element<'d>> {
        self.0.children().filter(roxmltree::Node::is_element).map(Element)
    }

    pub fn text(self) -> String {
        self.0.children().filter(roxmltree::Node::is_text).filter_map(|node| node.text()).collect()
    }

    pub fn get(self, attribute: &str) -> Option<&'d str> {
        self.0.attribute(attribute).map(str::trim)
    }

    pub fn require(self, attribute: &'static str) -> Result<&'d str, ReadError> {
        let missing = || self.error(Fault::AttributeMissing { attribute, element: self.name().into() });
        self.get(attribute).ok_or_else(missing)
    }

    /// The one of these attributes that is present, by its position, and its value.
    pub fn one_of(self, attributes: &[&'static str]) -> Result<Option<(usize, &'d str)>, ReadError> {
        let mut present = attributes.iter().enumerate().filter_map(|(n, name)| Some((n, self.get(name)?)));
        match (present.next(), present.next()) {
            (Some((one, _)), Some((other, _))) => {
                Err(self.error(Fault::Exclusive(attributes[one], attributes[other])))
            }
            (found, _) => Ok(found),
        }
    }

    /// Refuses other attributes. Ignoring a misspelled `not-when` would allow labels that the table forbids.
    pub fn allow(self, attributes: &[&str]) -> Result<(), ReadError> {
        let is_known = |name: &str| attributes.contains(&name) || ANNOTATIONS.contains(&name);
        self.0.attributes().find(|attribute| !is_known(attribute.name())).map_or(Ok(()), |attribute| {
            Err(self.error(Fault::Attribute {
                attribute: excerpt(attribute.name()),
                element: self.name().into(),
            }))
        })
    }

    pub fn ensure_leaf(self) -> Result<(), ReadError> {
        self.children().next().map_or(Ok(()), |child| Err(child.unsupported()))
    }

    pub fn unsupported(self) -> ReadError {
        let parent = self.0.parent_element().map(|parent| Element(parent).name()).unwrap_or_default();
        self.error(Fault::Element { element: excerpt(self.0.tag_name().name()), parent: parent.into() })
    }

    pub fn error(self, fault: Fault) -> ReadError {
        ReadError::at(self.0.document().input_text(), self.0.range().start, fault)
    }
}
