//! An XML element in memory. It remembers which of its parts were read, so that the others can be reported.

use crate::{
    RecordError,
    census::element_key,
    source_report::{Diagnostics, ObjectDiagnostics, sanitize},
};
use std::{cell::Cell, collections::BTreeSet};

/// Elements of RFC 9022 and RFC 5910 that the registry has no use for.
const IGNORED_ELEMENTS: [&str; 6] =
    ["uName", "idnTableId", "originalName", "maxSigLife", "contentTag", "url"];
const SPACE: [char; 4] = [' ', '\t', '\r', '\n'];

#[derive(Debug, Default)]
pub(super) struct Element {
    /// `rdeDomain` for `urn:ietf:params:xml:ns:rdeDomain-1.0`; empty for other namespaces.
    pub namespace: String,
    pub name: String,
    /// It is in a namespace that extends RFC 9022, where a known name can mean something else.
    pub is_foreign: bool,
    pub attributes: Vec<(String, String, Cell<bool>)>,
    pub content: String,
    pub children: Vec<Element>,
    pub flags: ReadFlags,
}

#[derive(Debug, Default)]
pub(super) struct ReadFlags {
    is_read: Cell<bool>,
    is_text_read: Cell<bool>,
    /// The reader left it out on purpose, and has said so.
    is_reported: Cell<bool>,
}

impl Element {
    /// A `normalizedString`, whose spaces count. Only a text that is laid out over lines has them collapsed.
    pub fn line(&self) -> Option<String> {
        self.flags.is_text_read.set(true);
        let mut words = self.content.split(SPACE).filter(|word| !word.is_empty()).peekable();
        words.peek()?;
        let is_laid_out = self.content.contains(['\t', '\r', '\n']);
        Some(if is_laid_out { words.collect::<Vec<_>>().join(" ") } else { self.content.clone() })
    }

    /// The text without the spaces around it.
    pub fn text(&self) -> Option<String> {
        self.line()
            .map(|line| if line.trim_matches(' ') == line { line } else { line.trim_matches(' ').into() })
    }

    /// The value as it is written.
    pub fn raw_attribute(&self, name: &str) -> Option<&str> {
        let (_, value, is_read) = self.attributes.iter().find(|(known, ..)| known == name)?;
        is_read.set(true);
        Some(value)
    }

    pub fn attribute(&self, name: &str) -> Option<&str> {
        self.raw_attribute(name).map(|value| value.trim_matches(SPACE))
    }

    /// Counts the element as read.
    pub fn mark_read(&self) -> &Element {
        self.flags.is_read.set(true);
        self
    }

    /// Leaves the element out, with a notice.
    pub fn ignore(&self, message: &str, at: ObjectDiagnostics<'_>) {
        self.flags.is_reported.set(true);
        at.ignored(message);
    }

    pub fn all<'e>(&'e self, name: &str) -> impl Iterator<Item = &'e Element> {
        self.children
            .iter()
            .filter(move |child| child.name == name && !child.is_foreign)
            .map(Element::mark_read)
    }

    /// The child of which there may be only one.
    pub fn child(&self, name: &str) -> Option<&Element> {
        self.all(name).next()
    }

    /// The text of a child.
    pub fn get(&self, name: &str) -> Option<String> {
        self.child(name)?.text()
    }

    /// Refuses a second element where only the first was read, since either could be the right one.
    pub fn check_repeats(&self) -> Result<(), RecordError> {
        let own = || self.children.iter().filter(|child| !child.flags.is_reported.get() && !child.is_foreign);
        let read = || own().filter(|child| child.flags.is_read.get());
        let unread: BTreeSet<_> =
            own().filter(|child| !child.flags.is_read.get()).map(|child| &child.name).collect();
        match read().find(|child| unread.contains(&child.name)) {
            Some(child) => Err(RecordError::RepeatedElement(child.name.clone())),
            None => read().try_for_each(Element::check_repeats),
        }
    }

    /// Counts the element and all inside it as read: an error covers them.
    pub fn count_as_read(&self, log: &Diagnostics) {
        if log.is_enabled() {
            self.walk(&mut |element| log.read(&element_key(&element.name), 1));
        }
    }

    fn walk(&self, visit: &mut impl FnMut(&Element)) {
        visit(self);
        self.children.iter().for_each(|child| child.walk(visit));
    }

    /// Counts the element, and reports whatever in it was not read.
    pub fn report_unread(&self, log: &Diagnostics, at: ObjectDiagnostics<'_>) {
        if !log.is_enabled() {
            return;
        }

        log.read(&element_key(&self.name), 1);
        let own = || sanitize(&self.name);
        for (name, value, _) in self.attributes.iter().filter(|(.., is_read)| !is_read.get()) {
            match name.as_str() {
                "ip" => super::check_ip_version(value, &self.content, at),
                // It belongs to a description, which is reported.
                "lang" => {}
                "client" => at.ignored("the attribute client, which names a registrar's user"),
                "mirroringNS" => at.ignored("the attribute mirroringNS of reserved names"),
                name => at.lost(format!("the unknown attribute {} of <{}>", sanitize(name), own())),
            }
        }

        if !self.flags.is_text_read.get() && !self.content.trim().is_empty() {
            at.lost(format!("text in <{}>", own()));
        }

        for child in &self.children {
            match (child.flags.is_reported.get(), child.flags.is_read.get()) {
                (false, true) => {
                    child.report_unread(log, at);
                    continue;
                }
                (true, _) => {}
                _ if IGNORED_ELEMENTS.contains(&child.name.as_str()) && !child.is_foreign => {
                    at.ignored(format!("<{}> in <{}>, which the registry doesn't keep", child.name, own()));
                }
                _ => at.lost(format!("the unknown element <{}> in <{}>", sanitize(&child.name), own())),
            }
            child.walk(&mut |element| log.skipped(&element_key(&element.name), 1));
        }
    }
}
