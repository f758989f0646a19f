//! Layer 2: reads the content of one element in the order of the schema. Parsers call `one`, `opt` and `many` for the
//! children and `attr` for the attributes. Whatever remains is an error. So a parser that follows the schema accepts
//! exactly what the schema accepts.
//!
//! Children must be in the namespace of their parent, as in the schemas of RFC 5730 to 5733 and 5910.

use std::{borrow::Cow, ops::RangeInclusive};

use super::{
    Element, Ns,
    simple_types::collapse,
    syntax_error::{SyntaxError, clip},
    well_formed::is_space_byte,
};

/// The position inside an element.
pub struct Seq<'e, 'f> {
    element: &'e Element<'f>,
    next: usize,
    /// Bit n is set once attribute n was read.
    attrs_read: u64,
}

impl<'f> Element<'f> {
    /// Reads an element that contains only elements.
    ///
    /// # Errors
    /// `read` refuses something, there is text between the children, or `read` did not use a child or attribute.
    pub fn seq<'e, T>(
        &'e self,
        read: impl FnOnce(&mut Seq<'e, 'f>) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        if !self.text.bytes().all(is_space_byte) {
            return Err(SyntaxError::schema(
                self,
                format!("'{}' holds text between its elements", self.local),
            ));
        }
        let mut seq = Seq::new(self);
        let value = read(&mut seq)?;
        seq.finish()?;
        Ok(value)
    }

    /// Reads an element that contains only text.
    ///
    /// # Errors
    /// `read` refuses something, there is a child element, or `read` did not use an attribute.
    pub fn leaf<'e, T>(
        &'e self,
        read: impl FnOnce(&mut Seq<'e, 'f>, &'e str) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        let mut seq = Seq::new(self);
        if let Some(child) = seq.peek() {
            let name = self.local;
            let child_name = clip(child.local);
            return Err(SyntaxError::schema(
                child,
                format!("'{name}' holds text, so '{child_name}' is misplaced"),
            ));
        }
        let value = read(&mut seq, &self.text)?;
        seq.finish()?;
        Ok(value)
    }

    /// Reads an element with any content. `read` gets only its attributes.
    ///
    /// # Errors
    /// `read` refuses something, or did not use an attribute.
    pub fn mixed<'e, T>(
        &'e self,
        read: impl FnOnce(&mut Seq<'e, 'f>) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        let mut seq = Seq::new(self);
        seq.next = self.children.len();
        let value = read(&mut seq)?;
        seq.finish()?;
        Ok(value)
    }

    /// Reads an empty element, which may not even contain white space.
    ///
    /// # Errors
    /// `read` refuses something, there is any content, or `read` did not use an attribute.
    pub fn empty<'e, T>(
        &'e self,
        read: impl FnOnce(&mut Seq<'e, 'f>) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        if !self.text.is_empty() {
            return Err(SyntaxError::schema(self, format!("'{}' must be empty", self.local)));
        }
        self.leaf(|seq, _| read(seq))
    }
}

impl<'e, 'f> Seq<'e, 'f> {
    fn new(element: &'e Element<'f>) -> Seq<'e, 'f> {
        Seq { element, next: 0, attrs_read: 0 }
    }

    /// Reads a required child.
    ///
    /// # Errors
    /// The next child is another one, or `read` refuses it.
    pub fn one<T>(
        &mut self,
        local: &str,
        read: impl FnOnce(&'e Element<'f>) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        match self.take(local) {
            Some(child) => read(child),
            None => Err(self.expected(local)),
        }
    }

    /// Reads an optional child.
    ///
    /// # Errors
    /// `read` refuses it.
    pub fn opt<T>(
        &mut self,
        local: &str,
        read: impl FnOnce(&'e Element<'f>) -> Result<T, SyntaxError>,
    ) -> Result<Option<T>, SyntaxError> {
        self.take(local).map(read).transpose()
    }

    /// Reads all consecutive children with this name.
    ///
    /// # Errors
    /// Their number is not in `times`, or `read` refuses one.
    pub fn many<T>(
        &mut self,
        local: &str,
        times: RangeInclusive<usize>,
        read: impl Fn(&'e Element<'f>) -> Result<T, SyntaxError>,
    ) -> Result<Vec<T>, SyntaxError> {
        let mut found = Vec::new();
        while let Some(child) = self.take(local) {
            if found.len() == *times.end() {
                let max = times.end();
                return Err(SyntaxError::schema(child, format!("'{local}' is given more than {max} times")));
            }
            found.push(read(child)?);
        }
        if found.len() < *times.start() { Err(self.expected(local)) } else { Ok(found) }
    }

    /// Returns the next child if it is from a foreign namespace, as in the schema's `any namespace="##other"`.
    pub fn foreign(&mut self) -> Option<&'e Element<'f>> {
        let child = self.peek()?;
        if child.ns == self.element.ns || child.ns == Ns::Absent {
            return None;
        }
        self.next += 1;
        Some(child)
    }

    /// Returns the next child without reading it, for a choice between elements.
    pub fn peek(&self) -> Option<&'e Element<'f>> {
        self.element.children.get(self.next)
    }

    /// Reads an attribute without a namespace. Collapses white space, because all attributes in EPP are tokens or
    /// numbers.
    pub fn attr(&mut self, local: &str) -> Option<Cow<'e, str>> {
        let at = self.element.attrs.iter().position(|attr| attr.ns == Ns::Absent && attr.local == local)?;
        self.attrs_read |= bit(at);
        Some(collapse(&self.element.attrs[at].value))
    }

    /// Reads a required attribute.
    ///
    /// # Errors
    /// It is missing.
    pub fn required_attr(&mut self, local: &str) -> Result<Cow<'e, str>, SyntaxError> {
        self.attr(local)
            .ok_or_else(|| self.refuse(format!("'{}' lacks the attribute '{local}'", self.element.local)))
    }

    /// Returns an error about this element.
    pub fn refuse(&self, reason: impl Into<Cow<'static, str>>) -> SyntaxError {
        SyntaxError::schema(self.element, reason)
    }

    fn take(&mut self, local: &str) -> Option<&'e Element<'f>> {
        let child = self.peek().filter(|child| child.is(&self.element.ns, local))?;
        self.next += 1;
        Some(child)
    }

    /// Returns an error that says that `local` was expected here.
    pub fn expected(&self, local: &str) -> SyntaxError {
        let parent = self.element.local;
        match self.peek() {
            Some(found) => {
                let found_name = clip(found.local);
                SyntaxError::schema(
                    found,
                    format!("'{parent}' holds '{found_name}' where '{local}' is required"),
                )
            }
            None => SyntaxError::schema(self.element, format!("'{parent}' lacks '{local}'")),
        }
    }

    fn finish(self) -> Result<(), SyntaxError> {
        let parent = self.element.local;
        if let Some(left) = self.peek() {
            let left_name = clip(left.local);
            return Err(SyntaxError::schema(
                left,
                format!("'{left_name}' is unknown, repeated or misplaced in '{parent}'"),
            ));
        }
        let unread = self.element.attrs.iter().enumerate().find(|(at, _)| self.attrs_read & bit(*at) == 0);
        match unread {
            None => Ok(()),
            Some((_, attr)) => {
                let name = clip(attr.local);
                Err(SyntaxError::schema(self.element, format!("'{parent}' has no attribute '{name}'")))
            }
        }
    }
}

/// Returns the attribute's bit. Attributes after the 64th have none and count as unread.
fn bit(at: usize) -> u64 {
    u32::try_from(at).ok().and_then(|at| 1u64.checked_shl(at)).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::{
        super::{XmlLimits, parse_document, simple_types::token},
        *,
    };

    fn read(frame: &str) -> Result<(String, Option<String>, Vec<String>), SyntaxError> {
        let root = parse_document(frame.as_bytes(), &XmlLimits::default())?;
        root.seq(|s| {
            s.attr("kind");
            Ok((s.one("a", token(1, 9))?, s.opt("b", token(1, 9))?, s.many("c", 0..=2, token(1, 9))?))
        })
    }

    #[test]
    fn reads_valid_content() {
        let (a, b, c) = read("<r kind='x'>\n<a>1</a><c>2</c><!-- --><c>3</c></r>").unwrap();
        assert_eq!((a.as_str(), b, c.len()), ("1", None, 2));
    }

    #[test]
    fn everything_else_is_refused_with_the_element_at_fault() {
        for (frame, at_fault) in [
            ("<r><b>1</b></r>", "b"),
            ("<r/>", "r"),
            ("<r><a>1</a><a>1</a></r>", "a"),
            ("<r><a>1</a><c>1</c><b>1</b></r>", "b"),
            ("<r><a>1</a><c>1</c><c>1</c><c>1</c></r>", "c"),
            ("<r>text<a>1</a></r>", "r"),
            ("<r other='1'><a>1</a></r>", "r"),
            ("<r><a kind='1'>1</a></r>", "a"),
            ("<r><a><b/></a></r>", "b"),
            ("<r><a xmlns='urn:x'>1</a></r>", "a"),
        ] {
            let value = read(frame).unwrap_err().value.unwrap();
            assert_eq!(value.local, at_fault, "{frame}");
        }
    }
}
