//! Reads deposits.

use super::{
    element::{Element, Elements, Next},
    objects::object,
    rows,
    tables::{Table, tables},
};
use crate::{
    Kind, Time,
    source::{Found, Summary},
    trouble::{Place, Trouble},
};
use std::path::{Path, PathBuf};

/// An XML file with a full deposit.
#[derive(Debug)]
pub(crate) struct Deposit {
    path: PathBuf,
    /// When the registry was in this state.
    pub watermark: Option<Time>,
    /// The CSV files that it describes; `None`: it has the objects itself.
    tables: Option<Vec<Table>>,
}

impl Deposit {
    /// Reads as much of the file as is needed to know which model it uses.
    pub fn open(path: &Path) -> Result<Deposit, Trouble> {
        let mut elements = Elements::open(path)?;
        let mut deposit = Deposit { path: path.to_owned(), watermark: None, tables: None };
        let mut described = Vec::new();
        deposit.watermark = enter(&mut elements, path)?;
        while let Some((start, place)) = child(&mut elements)? {
            if kind_of(&start).is_some() {
                return Ok(deposit);
            }
            if start.space.starts_with("csv") {
                described.extend(tables(&elements.whole(start)?, path, &place)?);
            } else {
                elements.skip()?;
            }
        }
        deposit.tables = Some(described).filter(|tables| !tables.is_empty());
        Ok(deposit)
    }

    pub fn has_tables(&self) -> bool {
        self.tables.is_some()
    }

    pub fn files(&self) -> impl Iterator<Item = &Path> {
        let tables = self.tables.iter().flatten().flat_map(|table| &table.files);
        tables.map(PathBuf::as_path).chain([self.path.as_path()])
    }
}

/// Reads the objects of some kinds.
pub(crate) fn read<E: From<Trouble>>(
    deposit: &Deposit,
    kinds: &[Kind],
    each: &mut dyn FnMut(Found) -> Result<(), E>,
) -> Result<Summary, E> {
    let mut elements = Elements::open(&deposit.path)?;
    let mut summary = Summary::default();
    enter(&mut elements, &deposit.path)?;
    while let Some((start, place)) = child(&mut elements)? {
        let kind = kind_of(&start);
        if kind.is_some_and(|kind| kinds.contains(&kind)) {
            let object = object(&elements.whole(start)?);
            if let Some(object) = object.transpose() {
                each(Found { place, kind: kind.unwrap_or(Kind::Domain), object })?;
            }
        } else if start.space == "rdeHeader" {
            summary = header(&elements.whole(start)?);
        } else if start.space.starts_with("csv") && deposit.tables.is_none() {
            let what = "the deposit has objects in this file and in CSV files: one of the two is needed";
            return Err(Trouble::at(&place, what).into());
        } else {
            elements.skip()?;
        }
    }
    for kind in kinds {
        if let Some(tables) = &deposit.tables {
            rows::read(tables, *kind, each)?;
        }
    }
    Ok(summary)
}

/// Reads up to the first object. Returns the watermark.
fn enter(elements: &mut Elements, path: &Path) -> Result<Option<Time>, Trouble> {
    let wrong = |place: &Place, what: &str| Trouble::at(place, what);
    let (root, place) = loop {
        match elements.next()? {
            Next::Start(root, place) => break (root, place),
            Next::Text(_) | Next::End => {}
            Next::Eof => return Err(Trouble::of_file(path, "the file is empty")),
        }
    };
    if (root.space.as_str(), root.name.as_str()) != ("rde", "deposit") {
        return Err(wrong(
            &place,
            "this is not an escrow deposit: its first element is not rde:deposit (RFC 8909)",
        ));
    }
    if root.attribute("type") != Some("FULL") {
        let what = "this deposit only has changes: take the last full one (type=\"FULL\")";
        return Err(wrong(&place, what));
    }
    let mut watermark = None;
    loop {
        match elements.next()? {
            Next::Start(start, _) if start.name == "contents" => return Ok(watermark),
            Next::Start(start, _) if start.name == "watermark" => {
                watermark = elements.whole(start)?.text().and_then(|text| Time::parse(&text));
            }
            Next::Start(..) => elements.skip()?,
            Next::Text(_) => {}
            Next::End | Next::Eof => return Err(Trouble::of_file(path, "the deposit has no contents")),
        }
    }
}

/// The next element in the contents.
fn child(elements: &mut Elements) -> Result<Option<(Element, Place)>, Trouble> {
    loop {
        match elements.next()? {
            Next::Start(start, place) => return Ok(Some((start, place))),
            Next::Text(_) => {}
            Next::End => return Ok(None),
            Next::Eof => {
                return Err(Trouble::at(&elements.place(), "the file ends too early: it is not complete"));
            }
        }
    }
}

fn kind_of(element: &Element) -> Option<Kind> {
    match (element.space.as_str(), element.name.as_str()) {
        ("rdeDomain", "domain") => Some(Kind::Domain),
        ("rdeHost", "host") => Some(Kind::Host),
        ("rdeContact", "contact") => Some(Kind::Contact),
        ("rdeRegistrar", "registrar") => Some(Kind::Registrar),
        ("rdeNNDN", "NNDN") => Some(Kind::Reserved),
        _ => None,
    }
}

fn header(element: &Element) -> Summary {
    let of = |uri: &str| {
        let name = uri.strip_prefix(super::URN)?.strip_suffix("-1.0")?;
        Some(match name {
            "rdeDomain" | "csvDomain" => Kind::Domain,
            "rdeHost" | "csvHost" => Kind::Host,
            "rdeContact" | "csvContact" => Kind::Contact,
            "rdeRegistrar" | "csvRegistrar" => Kind::Registrar,
            "rdeNNDN" | "csvNNDN" => Kind::Reserved,
            _ => return None,
        })
    };
    let count = |count: &Element| Some((of(count.attribute("uri")?)?, count.text()?.parse().ok()?));
    Summary { zone: element.get("tld"), counts: element.all("count").filter_map(count).collect() }
}
