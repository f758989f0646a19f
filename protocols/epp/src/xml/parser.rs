//! Layer 1: parses a frame into a tree of elements with resolved namespaces.
//!
//! The event reader splits the text into tags, text, comments and so on, and checks that end tags match. It accepts
//! many documents that are not well-formed: two roots, undefined entities, control characters, `<` in attributes, a
//! second declaration, and more. The checks here refuse those.

use std::{borrow::Cow, mem};

use quick_xml::{Reader, events::Event};

use super::{
    Attr, Element, Ns,
    namespaces::{NamespaceScope, declared_prefix},
    syntax_error::{SyntaxError, clip},
    well_formed::{
        RawAttribute, attributes, check_chars, is_ncname, is_space, is_space_byte, qualified, reference,
        split_before,
    },
};

/// Limits for a document besides its length.
#[derive(Clone, Copy, Debug)]
pub struct XmlLimits {
    pub depth: usize,
    pub elements: usize,
    /// For each element, including namespace declarations.
    pub attributes: usize,
    /// Namespace declarations that apply to one element, including those of its parents.
    pub namespaces: usize,
}

impl Default for XmlLimits {
    /// The deepest command of RFC 5730 to 5733 has 8 levels. The longest has thousands of names to check. EPP has fewer
    /// than 10 namespaces, but some clients declare them again on each level.
    fn default() -> XmlLimits {
        XmlLimits { depth: 32, elements: 20_000, attributes: 32, namespaces: 64 }
    }
}

/// The usual depth of a command.
const TYPICAL_DEPTH: usize = 8;

/// Parses a document.
///
/// # Errors
/// A [`SyntaxError`] error of kind `WellFormed`: the document is not UTF-8, is not well-formed, exceeds a limit, or has a
/// DTD, another encoding or `xsi:type`.
pub fn parse_document<'f>(frame: &'f [u8], limits: &XmlLimits) -> Result<Element<'f>, SyntaxError> {
    let text = std::str::from_utf8(frame).map_err(|at| {
        SyntaxError::not_well_formed(format!("not UTF-8: invalid byte at offset {}", at.valid_up_to()))
    })?;
    let text = text.strip_prefix('\u{FEFF}').unwrap_or(text);
    // The event reader would drop a second one without counting its bytes.
    if text.starts_with('\u{FEFF}') {
        return Err(SyntaxError::not_well_formed("a second byte order mark stands at the beginning"));
    }
    check_chars(text)?;

    let mut builder = Builder {
        limits: *limits,
        scope: NamespaceScope::default(),
        open: Vec::with_capacity(TYPICAL_DEPTH),
        root: None,
        elements: 0,
        raw_attributes: Vec::new(),
    };
    let mut reader = Reader::from_str(text);
    reader.config_mut().check_comments = true;

    let mut start = 0;
    loop {
        let event = reader.read_event().map_err(|cause| SyntaxError::not_well_formed(cause.to_string()))?;
        let end = usize::try_from(reader.buffer_position()).unwrap_or(text.len());
        let raw = &text[start..end];
        match event {
            Event::Eof => return builder.finish(),
            Event::Decl(_) if start == 0 => declaration(raw)?,
            Event::Decl(_) => {
                return Err(SyntaxError::not_well_formed(
                    "the XML declaration must be the very first characters",
                ));
            }
            Event::DocType(_) => return Err(SyntaxError::not_well_formed("a DOCTYPE is not allowed in EPP")),
            Event::Start(_) => builder.start(&raw[1..raw.len() - 1])?,
            Event::Empty(_) => {
                builder.start(&raw[1..raw.len() - 2])?;
                builder.end();
            }
            Event::End(_) => builder.end(),
            Event::Text(_) => builder.text(raw)?,
            Event::CData(_) => builder.character_data("CDATA section", raw[9..raw.len() - 3].into())?,
            Event::GeneralRef(_) => {
                let c = reference(&raw[1..raw.len() - 1])?;
                builder.character_data("reference", String::from(c).into())?;
            }
            Event::Comment(_) => comment(raw)?,
            Event::PI(_) => instruction(&raw[2..raw.len() - 2])?,
        }
        start = end;
    }
}

struct Builder<'f> {
    limits: XmlLimits,
    scope: NamespaceScope<'f>,
    /// The open elements, outermost first.
    open: Vec<Element<'f>>,
    root: Option<Element<'f>>,
    elements: usize,
    /// The attributes of the current tag. The vector is kept so that its memory can be reused.
    raw_attributes: Vec<RawAttribute<'f>>,
}

impl<'f> Builder<'f> {
    /// Handles a start tag. `tag` has no angle brackets.
    fn start(&mut self, tag: &'f str) -> Result<(), SyntaxError> {
        if self.open.is_empty() && self.root.is_some() {
            return Err(SyntaxError::not_well_formed("a second root element"));
        }
        let depth = self.open.len();
        self.elements += 1;
        if depth == self.limits.depth {
            return Err(SyntaxError::not_well_formed(format!("elements are nested deeper than {depth}")));
        }
        if self.elements > self.limits.elements {
            let max = self.limits.elements;
            return Err(SyntaxError::not_well_formed(format!("the frame has more than {max} elements")));
        }
        let (name, rest) = split_before(tag, is_space_byte);
        let (prefix, local) = qualified(name)?;
        let attrs = if rest.is_empty() { Vec::new() } else { self.attributes(depth, rest)? };
        let ns = self.scope.element(prefix)?;
        self.open.push(Element { ns, local, attrs, children: Vec::new(), text: Cow::Borrowed("") });
        Ok(())
    }

    /// Reads the attributes of a start tag. Namespace declarations come first, because they apply to the whole tag.
    fn attributes(&mut self, depth: usize, tag: &'f str) -> Result<Vec<Attr<'f>>, SyntaxError> {
        let mut raw_attributes = mem::take(&mut self.raw_attributes);
        attributes(tag, self.limits.attributes, &mut raw_attributes)?;
        for (name, value) in &raw_attributes {
            if let Some(prefix) = declared_prefix(name) {
                self.declare(depth, prefix, value)?;
            }
        }
        let attrs =
            self.resolve(raw_attributes.drain(..).filter(|(name, _)| declared_prefix(name).is_none()))?;
        self.raw_attributes = raw_attributes;
        Ok(attrs)
    }

    fn declare(&mut self, depth: usize, prefix: &'f str, uri: &str) -> Result<(), SyntaxError> {
        self.scope.declare(depth, prefix, uri)?;
        let max = self.limits.namespaces;
        if self.scope.in_force() > max {
            let refused = format!("more than {max} namespace declarations are in force at once");
            return Err(SyntaxError::not_well_formed(refused));
        }
        Ok(())
    }

    /// Resolves the namespaces of attributes. Refuses duplicates, even with different prefixes.
    fn resolve(&self, plain: impl Iterator<Item = RawAttribute<'f>>) -> Result<Vec<Attr<'f>>, SyntaxError> {
        let mut attrs: Vec<Attr<'f>> = Vec::new();
        for (name, value) in plain {
            let (prefix, local) = qualified(name)?;
            let ns = self.scope.attribute(prefix)?;
            if attrs.iter().any(|other| other.local == local && other.ns == ns) {
                return Err(repeated(name));
            }
            // DEVIATION: XML Schema lets a document name a derived type; EPP has no use for it.
            if ns == Ns::Xsi && local == "type" {
                return Err(SyntaxError::not_well_formed("xsi:type is not allowed in EPP"));
            }
            attrs.push(Attr { ns, local, value });
        }
        // Hints about the schema's location have no meaning here, but many clients send them.
        attrs.retain(|attr| {
            attr.ns != Ns::Xsi || !matches!(attr.local, "schemaLocation" | "noNamespaceSchemaLocation")
        });
        Ok(attrs)
    }

    /// Handles an end tag. The reader has checked that it matches.
    fn end(&mut self) {
        let Some(ended) = self.open.pop() else { return };
        self.scope.leave(self.open.len());
        match self.open.last_mut() {
            Some(parent) => parent.children.push(ended),
            None => self.root = Some(ended),
        }
    }

    /// Handles text without references.
    fn text(&mut self, raw: &'f str) -> Result<(), SyntaxError> {
        if raw.as_bytes().contains(&b']') && raw.contains("]]>") {
            return Err(SyntaxError::not_well_formed("']]>' is not allowed in text; write ]]&gt;"));
        }
        if self.open.is_empty() {
            return if raw.bytes().all(is_space_byte) { Ok(()) } else { Err(outside("text")) };
        }
        self.character_data("text", raw.into())
    }

    fn character_data(&mut self, what: &str, raw: Cow<'f, str>) -> Result<(), SyntaxError> {
        let element = self.open.last_mut().ok_or_else(|| outside(what))?;
        // A carriage return that was written as a reference stays (section 2.11). References arrive here as a single
        // character.
        let text = if raw.len() > 1 && raw.as_bytes().contains(&b'\r') {
            raw.replace("\r\n", "\n").replace('\r', "\n").into()
        } else {
            raw
        };
        if element.text.is_empty() {
            element.text = text;
        } else {
            element.text.to_mut().push_str(&text);
        }
        Ok(())
    }

    fn finish(&mut self) -> Result<Element<'f>, SyntaxError> {
        if let Some(left) = self.open.last() {
            return Err(SyntaxError::not_well_formed(format!(
                "element '{}' is not closed",
                clip(left.local)
            )));
        }
        mem::take(&mut self.root).ok_or_else(|| SyntaxError::not_well_formed("no root element"))
    }
}

fn repeated(name: &str) -> SyntaxError {
    SyntaxError::not_well_formed(format!("attribute '{}' is given twice", clip(name)))
}

fn outside(what: &str) -> SyntaxError {
    SyntaxError::not_well_formed(format!("{what} is not allowed outside the root element"))
}

/// Checks `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>`. The order is fixed, and the last two are optional.
fn declaration(raw: &str) -> Result<(), SyntaxError> {
    let inner = raw.strip_prefix("<?xml").and_then(|rest| rest.strip_suffix("?>")).unwrap_or(raw);
    let mut raw_attributes = Vec::with_capacity(3);
    attributes(inner, 3, &mut raw_attributes)?;
    let mut rest = raw_attributes.into_iter().peekable();
    let mut take = |wanted: &str| rest.next_if(|(name, _)| *name == wanted).map(|(_, value)| value);
    match take("version").as_deref() {
        Some("1.0") => {}
        _ => return Err(SyntaxError::not_well_formed("the XML declaration must begin with version=\"1.0\"")),
    }
    if let Some(encoding) = take("encoding")
        && !encoding.eq_ignore_ascii_case("UTF-8")
    {
        let encoding = clip(&encoding);
        return Err(SyntaxError::not_well_formed(format!(
            "encoding '{encoding}' is not supported; send UTF-8"
        )));
    }
    let standalone = take("standalone");
    if rest.next().is_some() || standalone.is_some_and(|value| !matches!(value.as_ref(), "yes" | "no")) {
        return Err(SyntaxError::not_well_formed("the XML declaration is malformed"));
    }
    Ok(())
}

/// Checks that a comment does not end with an additional hyphen. The reader already refuses `--` inside.
fn comment(raw: &str) -> Result<(), SyntaxError> {
    let inside = raw.strip_prefix("<!--").and_then(|rest| rest.strip_suffix("-->"));
    if inside.is_none_or(|inside| inside.ends_with('-')) {
        return Err(SyntaxError::not_well_formed("a comment ends with more than two hyphens"));
    }
    Ok(())
}

/// Skips a processing instruction after checking its name.
fn instruction(inner: &str) -> Result<(), SyntaxError> {
    let target = inner.split(is_space).next().unwrap_or(inner);
    if !is_ncname(target) || target.eq_ignore_ascii_case("xml") {
        return Err(SyntaxError::not_well_formed(format!(
            "'{}' is not a valid processing instruction",
            clip(target)
        )));
    }
    Ok(())
}
