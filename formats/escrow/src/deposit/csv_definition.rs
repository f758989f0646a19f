//! The descriptions of CSV files in a deposit (RFC 9022 section 4.6).

use super::xml_element::Element;
use crate::{
    error::{self, FileLocation, SourceError},
    input_file::{InputFile, for_each_chunk},
    list_input_files::file_name,
    source_report::sanitize,
};
use data_encoding::HEXUPPER;
use decoding::{DecodeError, Encoding};
use ring::digest::{Context, SHA256};
use std::{fmt::Write, sync::Arc};

/// How many fields a file may have. A row has a bit for each.
const FIELDS_MAX: usize = 100;

/// One kind of record, and the files that hold it.
#[derive(Debug)]
pub(super) struct CsvDefinition {
    /// `domain`, `domainContacts` and so on.
    pub name: String,
    /// Where it is described.
    pub location: FileLocation,
    pub separator: char,
    /// `csvDomain:fName`, `csvContact:fStreet 0`, …: the namespace, the name, and the index or custom name if there is one.
    pub fields: Vec<String>,
    pub files: Vec<CsvFile>,
}

#[derive(Debug)]
pub(super) struct CsvFile {
    pub input: InputFile,
    /// What messages call it.
    pub name: Arc<str>,
    pub encoding: Option<Encoding>,
    /// The algorithm and the value.
    checksum: Option<(String, String)>,
}

/// What is wrong with the definition of a table, or with one of its files.
#[derive(Debug, thiserror::Error)]
enum DefinitionError {
    #[error("the separator must be one character, and no quote; write a tab as &#9;")]
    Separator,
    #[error("the table has no fields, or more than {FIELDS_MAX}")]
    FieldCount,
    #[error("a file without a name")]
    UnnamedFile,
    #[error("the file {0:?} must be beside the XML file, and be named without a folder")]
    OutsideFolder(String),
    #[error("{name:?} is compressed ({how:?}): unpack it, and remove this attribute")]
    Compressed { name: String, how: String },
    #[error(transparent)]
    Encoding(#[from] DecodeError),
    #[error("the file {0} is missing: put it beside the XML file")]
    MissingFile(String),
    #[error("{name}: the checksum {algorithm:?} is unknown; use CRC32 or SHA256")]
    UnknownChecksum { name: String, algorithm: String },
    #[error("{name}: {cause}")]
    Io { name: String, cause: std::io::Error },
    #[error("{name} is damaged: its checksum is {found}, not {expected}")]
    Damaged { name: String, found: String, expected: String },
}

impl CsvDefinition {
    pub fn is(&self, name: &str) -> bool {
        self.name.eq_ignore_ascii_case(name)
    }

    pub fn has(&self, field: &str) -> bool {
        self.fields.iter().any(|defined| defined == field)
    }

    /// Checks that the files are there, and have their checksums.
    pub fn verify(&self) -> Result<(), SourceError> {
        let invalid = |error| SourceError::at(&self.location, format!("{}: {error}", sanitize(&self.name)));
        self.files.iter().try_for_each(|file| file.verify().map_err(invalid))
    }
}

impl CsvFile {
    fn verify(&self) -> Result<(), DefinitionError> {
        let name = sanitize(&file_name(&self.input.path));
        if !self.input.exists() {
            return Err(DefinitionError::MissingFile(name));
        }
        let Some((algorithm, expected)) = &self.checksum else { return Ok(()) };
        let found = match algorithm.to_ascii_uppercase().as_str() {
            "CRC32" => crc32(&self.input),
            "SHA256" | "SHA-256" => sha256(&self.input),
            _ => return Err(DefinitionError::UnknownChecksum { name, algorithm: algorithm.clone() }),
        };
        let found = found.map_err(|cause| DefinitionError::Io { name: name.clone(), cause })?;
        if !found.trim_start_matches('0').eq_ignore_ascii_case(expected.trim_start_matches('0')) {
            return Err(DefinitionError::Damaged { name, found, expected: sanitize(expected) });
        }
        Ok(())
    }
}

/// Reads an element such as `csvDomain:contents`.
pub(super) fn tables(
    contents: &Element,
    xml: &InputFile,
    location: &FileLocation,
) -> Result<Vec<CsvDefinition>, SourceError> {
    let mut found = Vec::new();
    for csv in contents.all("csv") {
        let name = csv.attribute("name").unwrap_or_default().to_owned();
        let invalid =
            |error: DefinitionError| SourceError::at(location, format!("{}: {error}", sanitize(&name)));

        let separator = match csv.raw_attribute("sep").unwrap_or(",").chars().collect::<Vec<_>>()[..] {
            [one] if !matches!(one, '"' | '\r' | '\n') => one,
            ['\\', 't'] => '\t',
            _ => {
                return Err(invalid(DefinitionError::Separator));
            }
        };

        let described = csv.child("fields").map_or(&[][..], |all| &all.children);
        if described.is_empty() || described.len() > FIELDS_MAX {
            return Err(invalid(DefinitionError::FieldCount));
        }

        let files = csv.child("files").into_iter().flat_map(|all| all.all("file")).map(|one| file(one, xml));
        let files = files.collect::<Result<_, _>>().map_err(invalid)?;
        found.push(CsvDefinition {
            name,
            location: location.clone(),
            separator,
            fields: fields(described),
            files,
        });
    }

    contents.check_repeats().map_err(|error| SourceError::at(location, error))?;
    Ok(found)
}

fn fields(described: &[Element]) -> Vec<String> {
    let mut streets = 0;
    let field = |element: &Element| {
        // these only restrict the values, which the registry checks anyway
        for name in ["type", "isRequired", "isLoc", "parent"] {
            element.mark_read().attribute(name);
        }
        let mut name = format!("{}:{}", element.namespace, element.name);
        if let Some(detail) = element.attribute("index").or_else(|| element.attribute("name")) {
            let _ = write!(name, " {detail}");
        } else if element.name == "fStreet" {
            let _ = write!(name, " {streets}");
            streets += 1;
        }
        name
    };
    described.iter().map(field).collect()
}

/// The name is untrusted, so the file must be beside the XML file.
fn file(element: &Element, xml: &InputFile) -> Result<CsvFile, DefinitionError> {
    let name = element.text().ok_or(DefinitionError::UnnamedFile)?;
    if name.contains(['/', '\\']) || name.starts_with('.') {
        return Err(DefinitionError::OutsideFolder(name));
    }
    if let Some(how) = element.attribute("compression").filter(|how| !how.is_empty()) {
        return Err(DefinitionError::Compressed { name, how: how.into() });
    }
    let encoding = element.attribute("encoding").map(str::parse::<Encoding>).transpose()?;
    let algorithm = element.attribute("cksumAlg").unwrap_or("CRC32").to_owned();
    let checksum = element.attribute("cksum").map(|sum| (algorithm, sum.to_owned()));
    let input = xml.sibling(&name);
    Ok(CsvFile { name: error::display_name(&input.path), input, encoding, checksum })
}

pub(super) fn crc32(input: &InputFile) -> std::io::Result<String> {
    let mut sum = crc32fast::Hasher::new();
    for_each_chunk(input.open()?, |chunk| sum.update(chunk))?;
    Ok(format!("{:08X}", sum.finalize()))
}

fn sha256(input: &InputFile) -> std::io::Result<String> {
    let mut sum = Context::new(&SHA256);
    for_each_chunk(input.open()?, |chunk| sum.update(chunk))?;
    Ok(HEXUPPER.encode(sum.finish().as_ref()))
}
