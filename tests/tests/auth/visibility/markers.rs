//! The marked values, and who may see which. This is the manual's list as a model, which knows nothing of histories.

use registry::ObjectKind;
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    net::IpAddr,
};

/// How each marked word begins.
pub const WORD_PREFIX: &str = "mk0";
const ADDRESS_PREFIX: &str = "208.77.";

pub struct Marker {
    pub text: String,
    /// A clID, or `staff`.
    pub owner: &'static str,
    /// What it stands for, such as `user`.
    meaning: String,
}

impl fmt::Display for Marker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({} of {})", self.text, self.meaning, self.owner)
    }
}

/// The marked value that an object has now.
pub struct PresentValue {
    pub kind: ObjectKind,
    pub text: String,
}

#[derive(Default)]
pub struct Markers {
    all: Vec<Marker>,
    /// By the object's name.
    pub present: BTreeMap<&'static str, PresentValue>,
    /// By clID: the values that objects had while it sponsored them, or a domain that used them.
    pub sponsored: BTreeMap<&'static str, BTreeSet<String>>,
}

impl Markers {
    /// All have the same length, so that none is the beginning of another.
    pub fn new_word(&mut self, owner: &'static str, meaning: &str) -> String {
        let text = format!("{WORD_PREFIX}{:04}", self.all.len());
        self.all.push(Marker { text: text.clone(), owner, meaning: meaning.into() });
        text
    }

    pub fn new_address(&mut self, owner: &'static str, meaning: &str) -> IpAddr {
        let number = self.all.len();
        let text = format!("{ADDRESS_PREFIX}{}.{}", 100 + number / 100, 100 + number % 100);
        let address = text.parse().unwrap();
        self.all.push(Marker { text, owner, meaning: meaning.into() });
        address
    }

    pub fn find_in(&self, text: &str) -> Vec<&Marker> {
        let starts = text.match_indices(WORD_PREFIX).chain(text.match_indices(ADDRESS_PREFIX));
        starts.filter_map(|(at, _)| self.all.iter().find(|it| text[at..].starts_with(&it.text))).collect()
    }

    /// Whether a registrar may see a marker that is not its own.
    pub fn is_shared_with(&self, marker: &Marker, reader: &str) -> bool {
        let is_public = |value: &PresentValue| value.kind != ObjectKind::Contact && value.text == marker.text;
        self.present.values().any(is_public)
            || self.sponsored.get(reader).is_some_and(|values| values.contains(&marker.text))
    }
}
