//! Elements of an XML file, one object at a time.

use super::{URN, xml_element::Element};
use crate::{
    census::element_key,
    counting_reader::CountingReader,
    error::{FileLocation, SourceError, display_name},
    input_file::InputFile,
    source_report::Diagnostics,
};
use decoding::TextReader;
use quick_xml::{
    NsReader, XmlVersion,
    escape::resolve_xml_entity,
    events::{BytesStart, Event},
    name::ResolveResult,
};
use std::{
    cell::Cell,
    fmt,
    io::{BufReader, Read},
    path::Path,
    sync::Arc,
};

/// How deeply elements of an object may be nested.
const DEPTH_MAX: usize = 16;
/// How many elements one object may have.
const ELEMENTS_MAX: usize = 20_000;
/// How much text one object may have.
const OBJECT_BYTES_MAX: usize = 4 << 20;

/// The namespaces from which RFC 9022 takes elements, besides its own.
const BORROWED: [&str; 6] = ["domain", "host", "contact", "secDNS", "rgp", "epp"];

type BufferedText = BufReader<TextReader<Box<dyn Read>>>;

/// Reads an XML file from one element to the next.
pub(super) struct XmlReader {
    reader: NsReader<CountingReader<BufferedText>>,
    buffer: Vec<u8>,
    file: Arc<str>,
}

/// What comes next in the file.
pub(super) enum XmlEvent {
    /// A start tag. Its contents can be read with [`XmlReader::read_subtree`], or skipped, or entered.
    Start(Element, FileLocation),
    End,
    Text(String),
    Eof,
}

impl XmlReader {
    pub fn open(input: &InputFile) -> Result<XmlReader, SourceError> {
        XmlReader::new(Box::new(input.open().map_err(SourceError::io(&input.path))?), &input.path)
    }

    /// `path` is what messages call the bytes.
    pub fn new(bytes: Box<dyn Read>, path: &Path) -> Result<XmlReader, SourceError> {
        let text = decoding::reader(bytes, None).map_err(|cause| SourceError::in_file(path, cause))?;
        let mut reader = NsReader::from_reader(CountingReader::new(text));
        // then every element has an end
        reader.config_mut().expand_empty_elements = true;
        Ok(XmlReader { reader, buffer: Vec::new(), file: display_name(path) })
    }

    pub fn location(&self) -> FileLocation {
        FileLocation { file: self.file.clone(), line: self.reader.get_ref().line }
    }

    fn error(&self, message: impl fmt::Display) -> SourceError {
        SourceError::at(&self.location(), message)
    }

    pub fn next(&mut self) -> Result<XmlEvent, SourceError> {
        loop {
            self.buffer.clear();
            self.reader.get_mut().end_token();
            let location = self.location();
            let event = self.reader.read_event_into(&mut self.buffer);
            // The event borrows the buffer, so `location` can't be called.
            let at = || FileLocation { file: self.file.clone(), line: self.reader.get_ref().line };

            match event.map_err(|cause| SourceError::at(&at(), malformed(&cause)))? {
                Event::Start(tag) | Event::Empty(tag) => {
                    let (namespace, _) = self.reader.resolver().resolve_element(tag.name());
                    let element = parse_start_tag(&tag, &namespace)
                        .map_err(|message| SourceError::at(&at(), message))?;
                    return Ok(XmlEvent::Start(element, at()));
                }
                Event::End(_) => return Ok(XmlEvent::End),
                Event::Text(text) => return Ok(XmlEvent::Text(text.xml10_content().into_owned())),
                Event::CData(text) => return Ok(XmlEvent::Text(text.xml10_content().into_owned())),
                Event::GeneralRef(reference) => {
                    if let Ok(Some(c)) = reference.resolve_char_ref() {
                        return Ok(XmlEvent::Text(c.to_string()));
                    }
                    let Some(text) = resolve_xml_entity(&reference.xml10_content()) else {
                        let message = "an entity that XML does not define: write the text itself";
                        return Err(SourceError::at(&at(), message));
                    };
                    return Ok(XmlEvent::Text(text.to_owned()));
                }
                Event::DocType(_) => {
                    return Err(SourceError::at(&location, "a DOCTYPE is not allowed: a deposit has none"));
                }
                Event::Decl(_) | Event::Comment(_) | Event::PI(_) => {}
                Event::Eof => return Ok(XmlEvent::Eof),
            }
        }
    }

    /// Reads everything inside an element whose start tag was just read.
    pub fn read_subtree(&mut self, start: Element) -> Result<Element, SourceError> {
        let mut open = vec![start];
        let mut elements = 1;
        let mut bytes = 0;

        loop {
            // The whole subtree is held in memory, so its size must be bounded.
            if bytes > OBJECT_BYTES_MAX {
                let limit = OBJECT_BYTES_MAX >> 20;
                return Err(self.error(format!(
                    "an object with more than {limit} MiB of text can't be one of RFC 9022"
                )));
            }

            match self.next()? {
                XmlEvent::Start(child, _) => {
                    let attributes = child.attributes.iter().map(|(name, value, _)| name.len() + value.len());
                    bytes += child.namespace.len() + child.name.len() + attributes.sum::<usize>();
                    elements += 1;
                    if open.len() == DEPTH_MAX || elements > ELEMENTS_MAX {
                        let message = format!(
                            "an object with more than {DEPTH_MAX} levels or {ELEMENTS_MAX} elements can't be one of RFC 9022"
                        );
                        return Err(self.error(message));
                    }
                    open.push(child);
                }
                XmlEvent::Text(text) => {
                    bytes += text.len();
                    if let Some(element) = open.last_mut() {
                        // Entity references and CDATA sections split an element's text into several events.
                        element.content.push_str(&text);
                    }
                }
                XmlEvent::End => {
                    let Some(ended) = open.pop() else { return Err(self.error("an end tag too many")) };
                    match open.last_mut() {
                        Some(parent) => parent.children.push(ended),
                        None => return Ok(ended),
                    }
                }
                XmlEvent::Eof => return Err(self.error("the file ends inside an object: it is not complete")),
            }
        }
    }

    /// Skips everything inside an element whose start tag was just read, and counts it as ignored.
    pub fn skip(&mut self, start: &Element, log: &Diagnostics) -> Result<(), SourceError> {
        let count = |element: &Element| {
            if log.is_enabled() {
                log.skipped(&element_key(&element.name), 1);
            }
        };
        count(start);
        let mut depth = 1u64;
        while depth > 0 {
            match self.next()? {
                XmlEvent::Start(inner, _) => {
                    count(&inner);
                    depth += 1;
                }
                XmlEvent::End => depth -= 1,
                XmlEvent::Text(_) => {}
                XmlEvent::Eof => return Err(self.error("the file ends inside an object: it is not complete")),
            }
        }
        Ok(())
    }
}

fn malformed(cause: &quick_xml::Error) -> String {
    match cause {
        quick_xml::Error::Encoding(_) => {
            "this line is not in UTF-8 or the declared encoding: convert the file, or declare its encoding"
                .into()
        }
        _ => format!("not well-formed: {cause}"),
    }
}

#[derive(Debug, thiserror::Error)]
enum TagError {
    #[error("the prefix {0:?} is not declared")]
    UndeclaredPrefix(String),
    #[error("not well-formed: {0}")]
    Attribute(#[from] quick_xml::events::attributes::AttrError),
    #[error(transparent)]
    Value(#[from] quick_xml::Error),
}

fn parse_start_tag(tag: &BytesStart<'_>, namespace: &ResolveResult<'_>) -> Result<Element, TagError> {
    let namespace = match namespace {
        ResolveResult::Bound(namespace) => namespace.0,
        ResolveResult::Unbound => "",
        ResolveResult::Unknown(prefix) => return Err(TagError::UndeclaredPrefix(prefix.clone())),
    };
    let short =
        namespace.strip_prefix(URN).and_then(|name| name.rsplit_once('-')).map_or("", |(name, _)| name);
    let mut attributes = Vec::new();
    for attribute in tag.attributes() {
        let attribute = attribute?;
        // with its prefix, so that no extension's attribute passes for one of the RFC
        let name = attribute.key.into_inner();
        if name == "xmlns" || name.starts_with("xmlns:") || name.ends_with(":schemaLocation") {
            continue;
        }
        let value = attribute.normalized_value(XmlVersion::Implicit1_0)?;
        attributes.push((name.to_owned(), value.into_owned(), Cell::new(false)));
    }
    let name = tag.local_name().into_inner().to_owned();
    let is_own = short.starts_with("rde") || short.starts_with("csv") || BORROWED.contains(&short);
    let is_foreign = !namespace.is_empty() && !is_own;
    Ok(Element { namespace: short.to_owned(), name, is_foreign, attributes, ..Element::default() })
}
