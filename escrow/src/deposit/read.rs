//! Reads deposits.

use super::{
    element::{Elements, Next},
    objects::object,
    rows::Reading,
    tables::{Table, tables},
    tree::Element,
};
use crate::{
    Kind, Time,
    audit::{At, Log, shown},
    census::{self, element_part},
    source::{Found, Summary},
    trouble::{Place, Trouble},
};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// An XML file with a full deposit.
#[derive(Debug)]
pub(crate) struct Deposit {
    path: PathBuf,
    /// When the registry was in this state.
    pub watermark: Option<Time>,
    /// The CSV files that it describes; `None`: it has the objects itself.
    tables: Option<Vec<Table>>,
    /// The registrars of the registry that imports it, by IANA ID.
    pub registrars: BTreeMap<u32, String>,
}

impl Deposit {
    /// Reads as much of the file as is needed to know which model it uses.
    pub fn open(path: &Path) -> Result<Deposit, Trouble> {
        let (mut elements, log) = (Elements::open(path)?, Log::default());
        let watermark = enter(&mut elements, path, &log)?;
        let mut deposit =
            Deposit { path: path.to_owned(), watermark, tables: None, registrars: BTreeMap::new() };
        let mut described = Vec::new();
        while let Some((start, place)) = child(&mut elements, &log)? {
            if kind_of(&start).is_some() {
                return Ok(deposit);
            }
            if has_tables(&start) {
                let found = tables(&elements.whole(start)?, path, &place)?;
                found.iter().try_for_each(Table::verify)?;
                described.extend(found);
            } else {
                elements.skip(&start, &log)?;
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
        tables.map(|file| file.path.as_path()).chain([self.path.as_path()])
    }

    /// Reads the objects of some kinds.
    pub fn read<E: From<Trouble>>(
        &self,
        kinds: &[Kind],
        log: &Log,
        each: &mut dyn FnMut(Found) -> Result<(), E>,
    ) -> Result<Summary, E> {
        if log.is_on() {
            census::elements(&self.path)?.iter().for_each(|(part, count)| log.found(part, *count));
        }
        let mut elements = Elements::open(&self.path)?;
        let mut summary = Summary::default();
        enter(&mut elements, &self.path, log)?;
        while let Some((start, place)) = child(&mut elements, log)? {
            let at = log.at(&place);
            match kind_of(&start) {
                Some(kind) if kinds.contains(&kind) => {
                    let element = elements.whole(start)?;
                    let object = object(kind, &element, at);
                    if object.is_ok() {
                        element.account(log, at);
                    } else {
                        element.count_as_read(log);
                    }
                    each(Found { place, kind, object })?;
                }
                Some(_) => elements.skip(&start, log)?,
                None if start.space == "rdeHeader" => {
                    let element = elements.whole(start)?;
                    header(&element, &mut summary, at).map_err(|what| Trouble::at(&place, what))?;
                    element.account(log, at);
                }
                None if has_tables(&start) && self.tables.is_none() => {
                    let what =
                        "the deposit has objects in this file and in CSV files: one of the two is needed";
                    return Err(Trouble::at(&place, what).into());
                }
                None if has_tables(&start) => {
                    let element = elements.whole(start)?;
                    tables(&element, &self.path, &place)?;
                    element.account(log, at);
                }
                None => skip(&mut elements, &start, &place, log)?,
            }
        }
        leave(&mut elements, log)?;
        if let Some(tables) = &self.tables {
            let reading = Reading::new(tables, &self.registrars, log)?;
            kinds.iter().try_for_each(|kind| reading.objects(*kind, each))?;
            reading.report_other_tables()?;
        }
        Ok(summary)
    }
}

/// Reads up to the first object. Returns the watermark.
fn enter(elements: &mut Elements, path: &Path, log: &Log) -> Result<Option<Time>, Trouble> {
    let (root, place) = loop {
        match elements.next()? {
            Next::Start(root, place) => break (root, place),
            Next::Text(text) => stray(&text, elements, log),
            Next::End | Next::Eof => return Err(Trouble::of_file(path, "the file is empty, or has no XML")),
        }
    };
    if (root.space.as_str(), root.name.as_str()) != ("rde", "deposit") {
        let what = "this is not an escrow deposit: its first element is not rde:deposit (RFC 8909)";
        return Err(Trouble::at(&place, what));
    }
    if !root.attribute("type").is_some_and(|kind| kind.eq_ignore_ascii_case("FULL")) {
        return Err(Trouble::at(
            &place,
            "this deposit only has changes: take the last full one (type=\"FULL\")",
        ));
    }
    if let Some(label) = &elements.wrong_encoding {
        log.assumed(
            &place,
            format!("the encoding that the file's bytes show, not the declared {}", shown(label)),
        );
    }
    // these only tell the deposit from others
    for name in ["id", "prevId", "resend"] {
        root.attribute(name);
    }
    root.account(log, log.at(&place));
    let mut watermark = None;
    while let Some((start, place)) = child(elements, log)? {
        let at = log.at(&place);
        match start.name.as_str() {
            "contents" => {
                if watermark.is_none() {
                    at.assumed("the data is current, since the deposit has no watermark");
                }
                start.account(log, at);
                return Ok(watermark);
            }
            "watermark" if watermark.is_none() => {
                let element = elements.whole(start)?;
                let time = Time::of_deposit(&element.text().unwrap_or_default(), at);
                watermark = Some(time.map_err(|error| Trouble::at(&place, format!("watermark: {error}")))?);
                element.account(log, at);
            }
            "rdeMenu" => elements.whole(start)?.count_as_read(log),
            _ => skip(elements, &start, &place, log)?,
        }
    }
    Err(Trouble::of_file(path, "the deposit has no contents"))
}

/// Reads from the end of the contents to the end of the file.
fn leave(elements: &mut Elements, log: &Log) -> Result<(), Trouble> {
    while let Some((start, place)) = child(elements, log)? {
        if start.name == "contents" {
            return Err(Trouble::at(&place, "the deposit has a second rde:contents: join the two"));
        }
        skip(elements, &start, &place, log)?;
    }
    loop {
        match elements.next()? {
            Next::Eof => return Ok(()),
            Next::Text(text) => stray(&text, elements, log),
            Next::Start(..) | Next::End => {
                let what = "the file goes on after the end of the deposit: give each deposit its own file";
                return Err(Trouble::at(&elements.place(), what));
            }
        }
    }
}

/// The next element inside the current one.
fn child(elements: &mut Elements, log: &Log) -> Result<Option<(Element, Place)>, Trouble> {
    loop {
        match elements.next()? {
            Next::Start(start, place) => return Ok(Some((start, place))),
            Next::Text(text) => stray(&text, elements, log),
            Next::End => return Ok(None),
            Next::Eof => {
                return Err(Trouble::at(&elements.place(), "the file ends too early: it is not complete"));
            }
        }
    }
}

fn stray(text: &str, elements: &Elements, log: &Log) {
    if text.contains(char::is_alphanumeric) {
        log.lost(&elements.place(), "text outside the objects");
    }
}

/// Skips an element that is no object, with a notice.
fn skip(elements: &mut Elements, start: &Element, place: &Place, log: &Log) -> Result<(), Trouble> {
    match (start.space.as_str(), start.name.as_str()) {
        ("rdeIDN", _) => log.ignored(place, "references to IDN tables"),
        ("rdeEppParams", _) => log.ignored(place, "the EPP parameters of the old registry"),
        ("rdePolicy", _) => log.ignored(place, "the deposit's policy on optional elements"),
        ("rde", "deletes") => log.ignored(place, "rde:deletes, which means nothing in a full deposit"),
        (_, name) => log.lost(place, format!("the unknown element {}", element_part(name))),
    }
    elements.skip(start, log)
}

fn has_tables(element: &Element) -> bool {
    element.space.starts_with("csv") && element.name == "contents"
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

fn header(element: &Element, summary: &mut Summary, at: At<'_>) -> Result<(), String> {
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
    summary.zone = element.get("tld");
    for count in element.all("count") {
        let text = count.text().unwrap_or_default();
        let Some(kind) = count.attribute("uri").and_then(of) else { continue };
        let is_below = count.attribute("rcdn").is_some_and(|zone| Some(zone) != summary.zone.as_deref());
        if is_below || count.attribute("registrarId").is_some() {
            count.leave_out("the header's counts for one registrar or subzone", at);
            continue;
        }
        let number =
            text.parse().map_err(|_| format!("the count of {}, {text:?}, is not a number", kind.plural()));
        summary.counts.push((kind, number?));
    }
    Ok(())
}
