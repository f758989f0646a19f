//! Reads deposits.

use super::{
    csv_definition::{CsvDefinition, tables},
    csv_join_child_rows::CsvJoin,
    parse_xml_objects::object,
    xml_element::Element,
    xml_reader::{XmlEvent, XmlReader},
};
use crate::{
    RecordError, RecordKind, RecordTime,
    census::{self, element_key},
    error::{FileLocation, SourceError},
    input_file::InputFile,
    read_any_format::{ParsedRecord, SourceSummary},
    source_report::{Diagnostics, ObjectDiagnostics},
};
use std::{collections::BTreeMap, path::Path};

/// An XML file with a full deposit.
#[derive(Debug)]
pub(crate) struct Deposit {
    xml: InputFile,
    /// When the registry was in this state.
    pub watermark: Option<RecordTime>,
    /// The CSV files that it describes; `None`: it has the objects itself.
    tables: Option<Vec<CsvDefinition>>,
    /// The registrars of the registry that imports it, by IANA ID.
    pub registrars: BTreeMap<u32, String>,
}

impl Deposit {
    /// Reads as much of the file as is needed to know which model it uses.
    pub fn open(xml: &InputFile) -> Result<Deposit, SourceError> {
        let mut elements = XmlReader::open(xml)?;
        let log = Diagnostics::default();
        let watermark = read_prologue(&mut elements, &xml.path, &log)?;
        let mut deposit = Deposit { xml: xml.clone(), watermark, tables: None, registrars: BTreeMap::new() };
        let mut described = Vec::new();
        while let Some((start, location)) = next_child(&mut elements, &log)? {
            if kind_of(&start).is_some() {
                return Ok(deposit);
            }
            if has_tables(&start) {
                let found = tables(&elements.read_subtree(start)?, xml, &location)?;
                found.iter().try_for_each(CsvDefinition::verify)?;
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

    pub fn files(&self) -> impl Iterator<Item = &InputFile> {
        let tables = self.tables.iter().flatten().flat_map(|table| &table.files);
        tables.map(|file| &file.input).chain([&self.xml])
    }

    /// Reads the objects of some kinds.
    pub fn read<E: From<SourceError>>(
        &self,
        kinds: &[RecordKind],
        log: &Diagnostics,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<SourceSummary, E> {
        // A separate pass counts the elements, so that anything the parser overlooks shows up as a difference.
        if log.is_enabled() {
            census::count_elements(&self.xml)?.iter().for_each(|(part, count)| log.found(part, *count));
        }

        let mut elements = XmlReader::open(&self.xml)?;
        let mut summary = SourceSummary::default();
        read_prologue(&mut elements, &self.xml.path, log)?;
        while let Some((start, location)) = next_child(&mut elements, log)? {
            let at = log.at(&location);
            match kind_of(&start) {
                Some(kind) if kinds.contains(&kind) => {
                    let element = elements.read_subtree(start)?;
                    let object = object(kind, &element, at);

                    // A failed parse stops early, so its unread elements don't show what an import would lose.
                    if object.is_ok() {
                        element.report_unread(log, at);
                    } else {
                        element.count_as_read(log);
                    }
                    visit(ParsedRecord { location, kind, object })?;
                }
                Some(_) => elements.skip(&start, log)?,
                None if start.namespace == "rdeHeader" => {
                    let element = elements.read_subtree(start)?;
                    header(&element, &mut summary, at)
                        .map_err(|message| SourceError::at(&location, message))?;
                    element.report_unread(log, at);
                }
                None if has_tables(&start) && self.tables.is_none() => {
                    let message =
                        "the deposit has objects in this file and in CSV files: one of the two is needed";
                    return Err(SourceError::at(&location, message).into());
                }
                None if has_tables(&start) => {
                    let element = elements.read_subtree(start)?;
                    tables(&element, &self.xml, &location)?;
                    element.report_unread(log, at);
                }
                None => skip(&mut elements, &start, &location, log)?,
            }
        }
        read_epilogue(&mut elements, log)?;

        if let Some(tables) = &self.tables {
            let reading = CsvJoin::new(tables, &self.registrars, log)?;
            kinds.iter().try_for_each(|kind| reading.objects(*kind, visit))?;
            reading.report_other_tables()?;
        }

        Ok(summary)
    }
}

/// Reads up to the first object. Returns the watermark.
fn read_prologue(
    elements: &mut XmlReader,
    path: &Path,
    log: &Diagnostics,
) -> Result<Option<RecordTime>, SourceError> {
    let (root, location) = loop {
        match elements.next()? {
            XmlEvent::Start(root, location) => break (root, location),
            XmlEvent::Text(text) => report_stray_text(&text, elements, log),
            XmlEvent::End | XmlEvent::Eof => {
                return Err(SourceError::in_file(path, "the file is empty, or has no XML"));
            }
        }
    };

    if (root.namespace.as_str(), root.name.as_str()) != ("rde", "deposit") {
        let message = "this is not an escrow deposit: its first element is not rde:deposit (RFC 8909)";
        return Err(SourceError::at(&location, message));
    }
    if !root.attribute("type").is_some_and(|kind| kind.eq_ignore_ascii_case("FULL")) {
        return Err(SourceError::at(
            &location,
            "this deposit only has changes: take the last full one (type=\"FULL\")",
        ));
    }

    // these only tell the deposit from others
    for name in ["id", "prevId", "resend"] {
        root.attribute(name);
    }
    root.report_unread(log, log.at(&location));

    let mut watermark = None;
    while let Some((start, location)) = next_child(elements, log)? {
        let at = log.at(&location);
        match start.name.as_str() {
            "contents" => {
                if watermark.is_none() {
                    at.assumed("the data is current, since the deposit has no watermark");
                }
                start.report_unread(log, at);
                return Ok(watermark);
            }
            "watermark" if watermark.is_none() => {
                let element = elements.read_subtree(start)?;
                let time = RecordTime::from_deposit(&element.text().unwrap_or_default(), at);
                watermark =
                    Some(time.map_err(|error| SourceError::at(&location, format!("watermark: {error}")))?);
                element.report_unread(log, at);
            }
            "rdeMenu" => elements.read_subtree(start)?.count_as_read(log),
            _ => skip(elements, &start, &location, log)?,
        }
    }

    Err(SourceError::in_file(path, "the deposit has no contents"))
}

/// Reads from the end of the contents to the end of the file.
fn read_epilogue(elements: &mut XmlReader, log: &Diagnostics) -> Result<(), SourceError> {
    while let Some((start, location)) = next_child(elements, log)? {
        if start.name == "contents" {
            return Err(SourceError::at(&location, "the deposit has a second rde:contents: join the two"));
        }
        skip(elements, &start, &location, log)?;
    }
    loop {
        match elements.next()? {
            XmlEvent::Eof => return Ok(()),
            XmlEvent::Text(text) => report_stray_text(&text, elements, log),
            XmlEvent::Start(..) | XmlEvent::End => {
                let message = "the file goes on after the end of the deposit: give each deposit its own file";
                return Err(SourceError::at(&elements.location(), message));
            }
        }
    }
}

/// The next element inside the current one.
fn next_child(
    elements: &mut XmlReader,
    log: &Diagnostics,
) -> Result<Option<(Element, FileLocation)>, SourceError> {
    loop {
        match elements.next()? {
            XmlEvent::Start(start, location) => return Ok(Some((start, location))),
            XmlEvent::Text(text) => report_stray_text(&text, elements, log),
            XmlEvent::End => return Ok(None),
            XmlEvent::Eof => {
                return Err(SourceError::at(
                    &elements.location(),
                    "the file ends too early: it is not complete",
                ));
            }
        }
    }
}

fn report_stray_text(text: &str, elements: &XmlReader, log: &Diagnostics) {
    if text.contains(char::is_alphanumeric) {
        log.lost(&elements.location(), "text outside the objects");
    }
}

/// Skips an element that is no object, with a notice.
fn skip(
    elements: &mut XmlReader,
    start: &Element,
    location: &FileLocation,
    log: &Diagnostics,
) -> Result<(), SourceError> {
    match (start.namespace.as_str(), start.name.as_str()) {
        ("rdeIDN", _) => log.ignored(location, "references to IDN tables"),
        ("rdeEppParams", _) => log.ignored(location, "the EPP parameters of the old registry"),
        ("rdePolicy", _) => log.ignored(location, "the deposit's policy on optional elements"),
        ("rde", "deletes") => log.ignored(location, "rde:deletes, which means nothing in a full deposit"),
        (_, name) => log.lost(location, format!("the unknown element {}", element_key(name))),
    }
    elements.skip(start, log)
}

pub(super) fn has_tables(element: &Element) -> bool {
    element.namespace.starts_with("csv") && element.name == "contents"
}

pub(super) fn kind_of(element: &Element) -> Option<RecordKind> {
    match (element.namespace.as_str(), element.name.as_str()) {
        ("rdeDomain", "domain") => Some(RecordKind::Domain),
        ("rdeHost", "host") => Some(RecordKind::Host),
        ("rdeContact", "contact") => Some(RecordKind::Contact),
        ("rdeRegistrar", "registrar") => Some(RecordKind::Registrar),
        ("rdeNNDN", "NNDN") => Some(RecordKind::Reserved),
        _ => None,
    }
}

fn header(
    element: &Element,
    summary: &mut SourceSummary,
    at: ObjectDiagnostics<'_>,
) -> Result<(), RecordError> {
    let of = |uri: &str| {
        let name = uri.strip_prefix(super::URN)?.strip_suffix("-1.0")?;
        Some(match name {
            "rdeDomain" | "csvDomain" => RecordKind::Domain,
            "rdeHost" | "csvHost" => RecordKind::Host,
            "rdeContact" | "csvContact" => RecordKind::Contact,
            "rdeRegistrar" | "csvRegistrar" => RecordKind::Registrar,
            "rdeNNDN" | "csvNNDN" => RecordKind::Reserved,
            _ => return None,
        })
    };

    summary.tld = element.get("tld");
    for count in element.all("count") {
        let text = count.text().unwrap_or_default();
        let Some(kind) = count.attribute("uri").and_then(of) else { continue };
        let is_below = count.attribute("rcdn").is_some_and(|zone| Some(zone) != summary.tld.as_deref());
        if is_below || count.attribute("registrarId").is_some() {
            count.ignore("the header's counts for one registrar or subzone", at);
            continue;
        }

        let number = text.parse().map_err(|_| RecordError::Count { kind, text });
        summary.counts.push((kind, number?));
    }
    Ok(())
}
