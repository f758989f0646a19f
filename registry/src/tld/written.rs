//! Values of a policy file with their positions, so that each mistake can be shown in its place. The reader of the file
//! creates them; this crate doesn't parse TOML.

use crate::time::Timestamp;

/// A value as written in the file.
#[derive(Clone, Debug, PartialEq)]
pub struct Written {
    /// Its position in the file, in octets.
    pub at: usize,
    pub value: Plain,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Plain {
    Text(String),
    Number(i64),
    Flag(bool),
    Time(Timestamp),
    List(Vec<Written>),
    Table(Vec<(String, Written)>),
    /// Types that no key accepts: fractions, times of day.
    Other,
}

/// A mistake in a file, and how to correct it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slip {
    pub at: usize,
    pub message: String,
}

/// Collects mistakes while values are read.
#[derive(Debug, Default)]
pub struct Reader {
    pub slips: Vec<Slip>,
    /// Whether a key got no value at all. After smaller mistakes it has one that is good enough for further checks.
    pub gave_up: bool,
}

impl Reader {
    pub(super) fn wrong(&mut self, at: usize, message: impl Into<String>) {
        self.slips.push(Slip { at, message: message.into() });
    }

    fn must<T>(&mut self, value: Option<T>, of: &Written, key: &str, form: &str) -> Option<T> {
        if value.is_none() {
            self.wrong(of.at, format!("{key}: must be {form}"));
        }
        value
    }

    pub(super) fn text(&mut self, key: &str, of: &Written) -> Option<Box<str>> {
        let text = if let Plain::Text(text) = &of.value { Some(text.as_str().into()) } else { None };
        self.must(text, of, key, "a text in quotes")
    }

    pub(super) fn number(&mut self, key: &str, of: &Written, most: u32) -> Option<u32> {
        let number = if let Plain::Number(number) = of.value { u32::try_from(number).ok() } else { None };
        self.must(number.filter(|n| *n <= most), of, key, &format!("a whole number, 0 to {most}"))
    }

    pub(super) fn instant(&mut self, key: &str, of: &Written) -> Option<Timestamp> {
        let at = if let Plain::Time(at) = of.value { Some(at) } else { None };
        self.must(at, of, key, "an instant without quotes, such as 2027-06-01T00:00:00Z")
    }

    pub(super) fn list<'w>(&mut self, key: &str, of: &'w Written) -> Option<&'w [Written]> {
        let list = if let Plain::List(list) = &of.value { Some(list.as_slice()) } else { None };
        self.must(list, of, key, "a list in brackets")
    }

    pub(super) fn texts(&mut self, key: &str, of: &Written) -> Option<Vec<Box<str>>> {
        let list = self.list(key, of)?;
        list.iter().map(|item| self.text(key, item)).collect()
    }

    pub(super) fn table<'w>(&mut self, key: &str, of: &'w Written) -> Option<Fields<'w>> {
        let table = if let Plain::Table(table) = &of.value { Some(table) } else { None };
        let table = self.must(table, of, key, "a table in braces")?;
        Some(Fields { at: of.at, left: table.iter().map(|(key, value)| (key.as_str(), value)).collect() })
    }
}

/// The fields of a table. Fields that are left over are mistakes.
pub(super) struct Fields<'w> {
    pub at: usize,
    pub left: Vec<(&'w str, &'w Written)>,
}

impl<'w> Fields<'w> {
    pub fn take(&mut self, key: &str) -> Option<&'w Written> {
        let at = self.left.iter().position(|(known, _)| *known == key)?;
        Some(self.left.remove(at).1)
    }

    pub fn need(&mut self, key: &str, reader: &mut Reader) -> Option<&'w Written> {
        let found = self.take(key);
        if found.is_none() {
            reader.wrong(self.at, format!("{key} is missing here"));
        }
        found
    }

    pub fn finish(self, reader: &mut Reader) {
        for (key, value) in self.left {
            reader.wrong(value.at, format!("{key}: there is no such key here"));
        }
    }
}
