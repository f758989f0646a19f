//! The XML document of RFC 7940: its limits, and what the readers of its parts share.

use crate::{Fault, ReadError, error::excerpt, repertoire, rules::RuleReader};
use quick_xml::{Reader, events::Event};
use registry::idn::IdnTable;
use roxmltree::Document;

const NAMESPACE: &str = "urn:ietf:params:xml:ns:lgr-1.0";
const DEPTH_MAX: usize = 32;
const TAG_BYTES_MAX: usize = 8192;
const ATTRIBUTES_MAX: usize = 32;
/// Attributes that any element may have, and that mean nothing here.
const ANNOTATIONS: [&str; 2] = ["comment", "ref"];

pub(crate) fn read(text: &str) -> Result<IdnTable, ReadError> {
    ensure_bounded(text)?;
    let document = Document::parse(text).map_err(|error| ReadError {
        line: line_of(text, &error),
        fault: Fault::Xml(excerpt(&error.to_string())),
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

/// The parser gives no position for a document that ends early.
fn line_of(text: &str, error: &roxmltree::Error) -> usize {
    match error {
        roxmltree::Error::UnclosedRootNode | roxmltree::Error::UnexpectedEndOfStream => {
            text.lines().count().max(1)
        }
        other => other.pos().row as usize,
    }
}

/// The parser that builds the tree recurses, and compares the attributes of an element with each other. So a streaming
/// parser checks depth and width first.
fn ensure_bounded(text: &str) -> Result<(), ReadError> {
    let mut reader = Reader::from_str(text);
    let mut depth = 0_usize;
    loop {
        let start = reader.buffer_position() as usize;
        let error = |fault| Err(ReadError::at(text, start, fault));
        match reader.read_event() {
            Ok(Event::Start(_)) => depth += 1,
            Ok(Event::Empty(_)) => {}
            Ok(Event::End(_)) => depth = depth.saturating_sub(1),
            Ok(Event::DocType(_)) => return error(Fault::Xml("a DOCTYPE is not allowed".into())),
            Ok(Event::Eof) => return Ok(()),
            Ok(_) => continue,
            Err(syntax) => return error(Fault::Xml(excerpt(&syntax.to_string()))),
        }

        let tag = text.get(start..reader.buffer_position() as usize).unwrap_or_default();
        let limits = [
            ("nested elements", depth, DEPTH_MAX),
            ("bytes in a tag", tag.len(), TAG_BYTES_MAX),
            (
                "attributes",
                tag.split('=').skip(1).filter(|it| it.trim_start().starts_with(['"', '\''])).count(),
                ATTRIBUTES_MAX,
            ),
        ];
        if let Some((what, _, max)) = limits.into_iter().find(|(_, count, max)| count > max) {
            return error(Fault::Limit { what, max });
        }
    }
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
