//! Verifies a deposit as an escrow agent does (RFC 9022 section 8), and as ICANN's Registry System Testing does in its
//! cases rde-04 to rde-15. The file is read once. Of each object, only hashes of its identifiers stay in memory.

mod objects;
mod schema;
mod totals;

use super::{
    URN,
    csv_definition::{CsvDefinition, tables},
    csv_join_child_rows::CsvJoin,
    csv_row::rows,
    parse_xml_objects::object,
    read::{has_tables, kind_of},
    xml_element::Element,
    xml_reader::{XmlEvent, XmlReader},
};
use crate::{
    DepositArchive, ObjectRecord, RecordKind, RecordTime,
    error::{FileLocation, SourceError},
    input_file::InputFile,
    source_report::{Diagnostics, sanitize},
};
use objects::ObjectChecks;
use std::{collections::BTreeMap, io::Read, path::Path};

/// How many messages a finding keeps.
const EXAMPLES_MAX: usize = 3;
/// How many different things the header, the menu and the policies may name.
const LIST_MAX: usize = 1000;

/// ICANN's `general.registryDataModel`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DepositDataModel {
    Minimum,
    Maximum,
    PerRegistrar,
}

/// What the verifier knows beforehand. What is `None` is taken from the deposit.
#[derive(Clone, Debug)]
pub struct DepositExpectations {
    pub now: RecordTime,
    pub data_model: Option<DepositDataModel>,
    pub has_host_objects: Option<bool>,
    /// The language tags of the TLD's IDN tables.
    pub idn_tables: Option<Vec<String>>,
    /// It has only domains and registrars (BRDA).
    pub is_thin: bool,
    /// Look-ups in the registries of IANA and ISO.
    pub is_repository_id: fn(&str) -> bool,
    pub is_epp_extension: fn(&str) -> bool,
    pub is_country: fn(&str) -> bool,
}

/// All occurrences of one error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DepositFinding {
    /// The number of ICANN's case: 7 is rde-07.
    pub case: u8,
    /// ICANN's name for the error.
    pub error: &'static str,
    /// An agent would refuse the deposit. Other findings only break ICANN's further requirements.
    pub is_fatal: bool,
    pub count: u64,
    /// The first ones. They name objects, and have no personal data.
    pub examples: Vec<String>,
}

impl std::fmt::Display for DepositFinding {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.examples.join("; "))?;
        match self.count.saturating_sub(self.examples.len() as u64) {
            0 => Ok(()),
            more => write!(f, "; and {more} more"),
        }
    }
}

/// The result of a verification.
#[derive(Clone, Debug, Default)]
pub struct DepositVerdict {
    pub findings: Vec<DepositFinding>,
    /// The cases that don't apply to this deposit, with the reason.
    pub skipped: Vec<(u8, &'static str)>,
    /// Whether the file could be read to its end. If not, only rde-04 was tested.
    pub is_complete: bool,
    pub is_full: bool,
    pub tld: Option<String>,
    pub watermark: Option<RecordTime>,
    /// As expected, or as detected.
    pub data_model: Option<DepositDataModel>,
    pub has_host_objects: bool,
    /// How many objects each namespace has, such as `rdeDomain`.
    pub counts: BTreeMap<String, u64>,
}

/// A deposit to verify.
pub enum DepositInput<'a> {
    /// Its XML file.
    File(&'a Path),
    Archive(&'a DepositArchive),
    /// The XML while it is being written, and what messages call it.
    Stream(Box<dyn Read>, &'a Path),
}

pub fn verify_deposit(input: DepositInput<'_>, expected: &DepositExpectations) -> DepositVerdict {
    let mut verifier = Verifier {
        expected,
        verdict: DepositVerdict::default(),
        findings: Findings::default(),
        objects: ObjectChecks::default(),
        manifest: Manifest::default(),
    };
    match verifier.read(input) {
        Ok(()) => verifier.finish(),
        Err(error) => verifier.findings.fatal(4, "RDE_XML_PARSE_ERROR", || error.to_string()),
    }
    DepositVerdict { findings: verifier.findings.0.into_values().collect(), ..verifier.verdict }
}

#[derive(Default)]
struct Findings(BTreeMap<(u8, &'static str), DepositFinding>);

impl Findings {
    /// Something that only ICANN requires.
    fn add(
        &mut self,
        case: u8,
        error: &'static str,
        message: impl FnOnce() -> String,
    ) -> &mut DepositFinding {
        let new = || DepositFinding { case, error, is_fatal: false, count: 0, examples: Vec::new() };
        let finding = self.0.entry((case, error)).or_insert_with(new);
        finding.count += 1;
        if finding.examples.len() < EXAMPLES_MAX {
            finding.examples.push(sanitize(&message()));
        }
        finding
    }

    fn fatal(&mut self, case: u8, error: &'static str, message: impl FnOnce() -> String) {
        self.add(case, error, message).is_fatal = true;
    }

    fn invalid(&mut self, location: &FileLocation, message: impl std::fmt::Display) {
        self.fatal(4, "RDE_SCHEMA_VALIDATION_ERROR", || format!("line {}: {message}", location.line));
    }
}

/// What the deposit has besides its objects.
#[derive(Default)]
struct Manifest {
    menu: Vec<String>,
    /// URI and count; `None`: the count is for one registrar or zone only.
    header: Vec<(String, Option<u64>)>,
    headers: u64,
    /// Scope and element.
    policies: Vec<(String, String)>,
    /// How many objects of a name, such as `domain`, have a child of a name.
    children: BTreeMap<String, BTreeMap<String, u64>>,
    epp_objects: Vec<String>,
    epp_extensions: Vec<String>,
    idn_tables: Vec<String>,
    tables: Vec<CsvDefinition>,
    /// `isRequired` of `fRegistrant`.
    is_registrant_required: Option<bool>,
}

struct Verifier<'e> {
    expected: &'e DepositExpectations,
    verdict: DepositVerdict,
    findings: Findings,
    objects: ObjectChecks,
    manifest: Manifest,
}

impl Verifier<'_> {
    fn read(&mut self, input: DepositInput<'_>) -> Result<(), SourceError> {
        let (file, stream) = match input {
            DepositInput::File(path) => (InputFile::on_disk(path), None),
            DepositInput::Archive(archive) => (archive.xml()?, None),
            DepositInput::Stream(stream, name) => (InputFile::on_disk(name), Some(stream)),
        };
        let mut xml = match stream {
            Some(stream) => XmlReader::new(stream, &file.path)?,
            None => XmlReader::open(&file)?,
        };

        let is_deposit =
            |(root, _): &(Element, FileLocation)| root.namespace == "rde" && root.name == "deposit";
        let Some((root, location)) = self.next(&mut xml, true)?.filter(is_deposit) else {
            return Err(SourceError::in_file(&file.path, "the first element is not rde:deposit (RFC 8909)"));
        };
        self.validate(&root, &location);
        self.verdict.is_full = root.attribute("type") == Some("FULL");

        let mut order = Vec::new();
        while let Some((start, location)) = self.next(&mut xml, false)? {
            let name = if start.namespace == "rde" && order.len() < 5 {
                start.name.clone()
            } else {
                "other".to_owned()
            };
            match name.as_str() {
                "contents" => self.contents(&mut xml, &file)?,
                "watermark" | "rdeMenu" => self.object(&xml.read_subtree(start)?, &location, &file),
                _ => xml.skip(&start, &Diagnostics::default())?,
            }

            // A valid deposit has at most four children, so five are enough to reject it.
            order.extend((order.len() < 5).then_some(name));
        }

        let rest =
            order.strip_prefix(&["watermark".to_owned(), "rdeMenu".to_owned()]).map(|rest| rest.join(" "));
        if !matches!(rest.as_deref(), Some("" | "contents" | "deletes contents" | "deletes")) {
            self.findings
                .invalid(&location, "<deposit> needs <watermark>, <rdeMenu> and <contents>, in this order");
        }

        if self.next(&mut xml, true)?.is_some() {
            return Err(SourceError::at(&xml.location(), "the file goes on after the end of the deposit"));
        }

        if let Err(error) = self.csv_objects() {
            self.findings.fatal(4, "RDE_INVALID_CSV", || error.to_string());
        }
        Ok(())
    }

    /// The next element inside the current one, or at the top of the file.
    fn next(
        &mut self,
        xml: &mut XmlReader,
        is_top: bool,
    ) -> Result<Option<(Element, FileLocation)>, SourceError> {
        loop {
            match xml.next()? {
                XmlEvent::Start(start, location) => return Ok(Some((start, location))),
                XmlEvent::Text(text) if text.trim_ascii().is_empty() => {}
                XmlEvent::Text(_) => self.findings.invalid(&xml.location(), "text outside the objects"),
                XmlEvent::Eof if !is_top => {
                    return Err(SourceError::at(&xml.location(), "the file ends too early"));
                }
                XmlEvent::End | XmlEvent::Eof => return Ok(None),
            }
        }
    }

    fn contents(&mut self, xml: &mut XmlReader, file: &InputFile) -> Result<(), SourceError> {
        while let Some((start, location)) = self.next(xml, false)? {
            if start.namespace == "rde" {
                self.findings.invalid(&location, format!("<{}> is not allowed in <contents>", start.name));
            }
            self.object(&xml.read_subtree(start)?, &location, file);
        }
        Ok(())
    }

    fn validate(&mut self, element: &Element, location: &FileLocation) -> bool {
        let name = || ["id", "name", "aName"].iter().find_map(|key| element.get(key));
        let Err(error) = schema::validate(element) else { return true };
        self.findings
            .invalid(location, name().map_or_else(|| error.to_string(), |name| format!("{name}: {error}")));
        false
    }

    fn count(&mut self, namespace: &str) {
        match self.verdict.counts.get_mut(namespace) {
            Some(count) => *count += 1,
            None => drop(self.verdict.counts.insert(namespace.to_owned(), 1)),
        }
    }

    fn object(&mut self, element: &Element, location: &FileLocation, file: &InputFile) {
        let is_valid = self.validate(element, location);
        let texts =
            |parent: &Element, name: &str| parent.all(name).filter_map(Element::text).collect::<Vec<_>>();
        let attribute = |name: &str| element.attribute(name).unwrap_or_default().to_owned();

        if let Some(kind) = kind_of(element) {
            self.count(&element.namespace);
            if is_valid {
                self.note_children(element);
            }
            if let Some(table) = element.get("idnTableId").filter(|_| kind == RecordKind::Reserved) {
                self.objects.refer_to_idn_table(&table, &element.get("aName").unwrap_or_default());
            }

            match object(kind, element, Diagnostics::default().at(location)) {
                Ok(record) => {
                    if is_valid && let Some(error) = unreadable_part(&record) {
                        self.findings.invalid(location, error);
                    }
                    self.objects.add(&record, self.expected, self.verdict.watermark, &mut self.findings);
                }
                Err(error) if is_valid => self.findings.invalid(location, error),

                // Schema validation has already reported this object.
                Err(_) => {}
            }
            return;
        }

        match (element.namespace.as_str(), element.name.as_str()) {
            ("rde", "watermark") => {
                self.verdict.watermark = element.text().and_then(|it| RecordTime::parse(&it));
            }
            ("rde", "rdeMenu") => self.manifest.menu = texts(element, "objURI"),
            ("rdeHeader", "header") => self.header(element),
            ("rdePolicy", "policy") if self.manifest.policies.len() < LIST_MAX => {
                self.manifest.policies.push((attribute("scope"), attribute("element")));
            }
            ("rdeEppParams", "eppParams") => {
                self.count("rdeEppParams");
                self.manifest.epp_objects = texts(element, "objURI");
                let extensions = element.child("svcExtension");
                self.manifest.epp_extensions = extensions.map(|all| texts(all, "extURI")).unwrap_or_default();
            }
            ("rdeIDN", "idnTableRef") => {
                self.idn_table("rdeIDN", &attribute("id"), &[element.get("url"), element.get("urlPolicy")]);
            }
            _ if has_tables(element) => self.csv_definitions(element, location, file),
            _ => {}
        }
    }

    fn note_children(&mut self, element: &Element) {
        let counts = self.manifest.children.entry(element.name.clone()).or_default();
        for same in element.children.chunk_by(|one, other| one.name == other.name) {
            match counts.get_mut(&same[0].name) {
                Some(count) => *count += 1,
                None => drop(counts.insert(same[0].name.clone(), 1)),
            }
        }
    }

    fn header(&mut self, element: &Element) {
        let tld = element.get("tld").map(|tld| tld.trim_matches('.').to_ascii_lowercase());
        let entry = |count: &Element| {
            let is_part = count.attribute("rcdn").is_some_and(|zone| Some(zone) != tld.as_deref())
                || count.attribute("registrarId").is_some();
            let number = count.text().and_then(|text| text.parse().ok()).unwrap_or_default();
            (count.attribute("uri").unwrap_or_default().to_owned(), Some(number).filter(|_| !is_part))
        };
        self.manifest.header = element.all("count").map(entry).collect();
        self.manifest.headers += 1;
        self.verdict.tld = tld;
    }

    fn idn_table(&mut self, namespace: &str, id: &str, urls: &[Option<String>; 2]) {
        self.count(namespace);
        let is_url = |url: &String| {
            let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
            rest.is_some_and(|rest| {
                rest.starts_with(|c: char| c.is_alphanumeric() || c == '[') && !rest.contains(' ')
            })
        };
        if !urls.iter().flatten().all(is_url) {
            self.findings
                .add(11, "RDE_IDN_OBJECT_INVALID", || format!("the IDN table {id} has an invalid URL"));
        }
        if !self.objects.define_idn_table(id) {
            self.findings
                .fatal(11, "RDE_IDN_OBJECT_INVALID", || format!("the IDN table {id} is there twice"));
        } else if self.manifest.idn_tables.len() < LIST_MAX {
            self.manifest.idn_tables.push(id.to_owned());
        }
    }

    fn csv_definitions(&mut self, contents: &Element, location: &FileLocation, file: &InputFile) {
        let mut fields =
            contents.all("csv").filter_map(|csv| csv.child("fields")).flat_map(|all| &all.children);
        if let Some(required) =
            fields.find(|it| it.name == "fRegistrant").and_then(|it| it.attribute("isRequired"))
        {
            self.manifest.is_registrant_required = Some(matches!(required, "true" | "1"));
        }
        match tables(contents, file, location) {
            Err(error) => self.findings.fatal(4, "RDE_INVALID_CSV", || error.to_string()),
            Ok(found) => {
                for table in found {
                    match table.verify() {
                        Ok(()) if self.manifest.tables.len() < LIST_MAX => self.manifest.tables.push(table),
                        Ok(()) => self.findings.invalid(location, format!("more than {LIST_MAX} tables")),
                        Err(error) if table.files.iter().all(|it| it.input.exists()) => {
                            self.findings.fatal(4, "RDE_INVALID_CSV", || error.message);
                        }
                        Err(error) => self.findings.fatal(4, "RDE_MISSING_FILES", || error.message),
                    }
                }
            }
        }
    }

    fn csv_objects(&mut self) -> Result<(), SourceError> {
        let tables = std::mem::take(&mut self.manifest.tables);
        let log = Diagnostics::default();
        let join = CsvJoin::new(&tables, &BTreeMap::new(), &log)?;

        for table in tables.iter().filter(|table| table.is("idnLanguage")) {
            rows::<SourceError>(table, &log, |row| {
                let id = row.get("rdeCsv:fIdnTableId").unwrap_or_default();
                self.idn_table("csvIDN", &id, &[row.get("rdeCsv:fUrl"), None]);
                Ok(())
            })?;
        }

        self.objects.set_xml_done();
        for kind in RecordKind::ALL {
            let namespace = namespace_of("csv", kind);
            join.objects::<SourceError>(kind, &mut |parsed| {
                self.count(&namespace);
                match parsed.object {
                    Ok(record) => {
                        if let Some(error) = unreadable_part(&record) {
                            self.findings.fatal(4, "RDE_INVALID_CSV", || error);
                        }
                        self.objects.add(&record, self.expected, self.verdict.watermark, &mut self.findings);
                    }
                    Err(error) => {
                        self.findings.fatal(4, "RDE_INVALID_CSV", || format!("{}: {error}", parsed.location));
                    }
                }
                Ok(())
            })?;
        }
        Ok(())
    }
}

/// An import goes on without such a part, but an agent refuses the deposit.
fn unreadable_part(record: &ObjectRecord) -> Option<String> {
    let ObjectRecord::Domain(domain) = record else { return None };
    let error = domain.unreadable_dnssec.first()?;
    Some(format!("{}: {error}", sanitize(&domain.name)))
}

/// `rdeDomain` or `csvDomain`.
fn namespace_of(model: &str, kind: RecordKind) -> String {
    let name = super::header::KINDS.iter().find(|(known, _)| *known == kind).map_or("", |(_, name)| name);
    format!("{model}{name}")
}

/// `rdeDomain` for its URI, and any other URI as it is.
fn short(uri: &str) -> &str {
    uri.strip_prefix(URN).and_then(|name| name.strip_suffix("-1.0")).unwrap_or(uri)
}
