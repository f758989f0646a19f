//! Changes documents at random, in their tree or in their text. The random numbers have a seed, so that failures can be
//! reproduced.

use std::fmt::Write;

use epp::xml::Element;
use test_support::Rng;

/// Changes the text itself: markup characters appear, disappear or move. Leaves out the XML declaration, because
/// xmllint accepts invalid ones there (`version="1."`).
pub fn scramble(text: &str, rng: &mut Rng) -> String {
    const FRAGMENTS: [&str; 27] = [
        "<",
        ">",
        "/",
        "&",
        ";",
        "\"",
        "'",
        "=",
        "!",
        "?",
        "-",
        "[",
        "]",
        ":",
        "&amp;",
        "&#65;",
        "&#0;",
        "&x;",
        "]]>",
        "<![CDATA[x]]>",
        "<!-- x -->",
        "<?x y?>",
        "xmlns=\"\"",
        "<a/>",
        "\u{7f}",
        "é",
        "&#xD800;",
    ];
    let (declaration, document) = text.split_once('\n').unwrap();
    let mut chars: Vec<char> = document.chars().collect();
    for _ in 0..=rng.index(2) {
        let at = rng.index(chars.len());
        match rng.index(3) {
            0 => drop(chars.remove(at)),
            1 => {
                let next = (at + 1) % chars.len();
                chars.swap(at, next);
            }
            _ => drop(chars.splice(at..at, rng.choose(&FRAGMENTS).chars())),
        }
    }
    format!("{declaration}\n{}", chars.into_iter().collect::<String>())
}

/// A document that can be changed and written again.
pub struct Node {
    uri: String,
    local: String,
    attrs: Vec<(String, String)>,
    children: Vec<Node>,
    text: String,
}

const NAMES: [&str; 14] = [
    "name",
    "addr",
    "id",
    "pw",
    "ext",
    "status",
    "period",
    "extension",
    "hostObj",
    "contact",
    "x",
    "null",
    "keyTag",
    "org",
];
const ATTRIBUTES: [&str; 9] = ["op", "type", "unit", "s", "flag", "lang", "ip", "hosts", "x"];
const VALUES: [&str; 46] = [
    "",
    "a",
    "ab",
    "abc",
    "  abc  ",
    "a\tb",
    "y",
    "m",
    "v4",
    "v6",
    "int",
    "loc",
    "admin",
    "true",
    "false",
    "0",
    "1",
    "2",
    "99",
    "100",
    "255",
    "256",
    "65535",
    "65536",
    "-1",
    "1.5",
    "2026-02-29",
    "2024-02-29",
    "2026-12-31Z",
    "-2026-12-31",
    "12026-12-31T12:00:00Z",
    "2026-12-31T24:00:00Z",
    "2026-12-31T23:59:60Z",
    "2026-12-31T12:00:00.123456-05:00",
    "2026-12-31T12:00Z",
    "en",
    "en-GB",
    "e1",
    "+1.123",
    "+1234.1",
    "AQ==",
    "AR==",
    "abcd",
    "abcde",
    "C1-TEST",
    "clientHold",
];

impl Node {
    pub fn from_element(el: &Element<'_>) -> Node {
        Node {
            uri: el.ns.uri().to_owned(),
            local: el.local.to_owned(),
            attrs: el.attrs.iter().map(|attr| (attr.local.to_owned(), attr.value.to_string())).collect(),
            children: el.children.iter().map(Node::from_element).collect(),
            text: el.text.to_string(),
        }
    }

    /// Makes one change somewhere in the tree.
    pub fn mutate(&mut self, rng: &mut Rng) {
        let size = self.children.len();
        if size > 0 && rng.index(6) > 0 {
            let at = rng.index(size);
            self.children[at].mutate(rng);
            return;
        }
        let at = rng.index(size + 1);
        let other = rng.index(size + 1);
        match rng.index(12) {
            0 if at < size => drop(self.children.remove(at)),
            1 if at < size => self.children.insert(other, self.children[at].clone()),
            2 if at < size && other < size => self.children.swap(at, other),
            3 => self.children.insert(at, Node::leaf(&self.uri, rng)),
            4 => self.local = (*rng.choose(&NAMES)).to_owned(),
            5 => self.attrs.push(((*rng.choose(&ATTRIBUTES)).to_owned(), (*rng.choose(&VALUES)).to_owned())),
            6 if !self.attrs.is_empty() => drop(self.attrs.remove(rng.index(self.attrs.len()))),
            7 if !self.attrs.is_empty() => {
                let at = rng.index(self.attrs.len());
                self.attrs[at].1 = (*rng.choose(&VALUES)).to_owned();
            }
            8 => self.text = "x".repeat(*rng.choose(&[1, 2, 3, 16, 17, 64, 65, 255, 256])),
            9 => self.uri = (*rng.choose(&["", "urn:ietf:params:xml:ns:host-1.0"])).to_owned(),
            _ if size == 0 => self.text = (*rng.choose(&VALUES)).to_owned(),
            _ => self.text = (*rng.choose(&["", "\n", "text"])).to_owned(),
        }
    }

    fn leaf(uri: &str, rng: &mut Rng) -> Node {
        Node {
            uri: uri.to_owned(),
            local: (*rng.choose(&NAMES)).to_owned(),
            attrs: Vec::new(),
            children: Vec::new(),
            text: (*rng.choose(&VALUES)).to_owned(),
        }
    }

    fn clone(&self) -> Node {
        Node {
            uri: self.uri.clone(),
            local: self.local.clone(),
            attrs: self.attrs.clone(),
            children: self.children.iter().map(Node::clone).collect(),
            text: self.text.clone(),
        }
    }

    pub fn xml(&self) -> String {
        let mut out = format!("<{} xmlns=\"{}\"", self.local, self.uri);
        let mut seen = Vec::new();
        for (name, value) in &self.attrs {
            if !seen.contains(&name) {
                write!(out, " {name}=\"{}\"", value.replace('\t', "&#9;")).unwrap();
                seen.push(name);
            }
        }
        write!(out, ">{}", self.text).unwrap();
        self.children.iter().for_each(|child| out.push_str(&child.xml()));
        write!(out, "</{}>", self.local).unwrap();
        out
    }
}
