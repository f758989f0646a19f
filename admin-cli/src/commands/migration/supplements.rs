//! The options that supply what the files lack: zone files, their encoding, the roles of columns, and default values.

use crate::{input::argument_parsers, output::result::CliError};
use clap::Args;
use config::command_hint::quote;
use decoding::Encoding;
use escrow::{OldZones, RecordTime, SourceDefaults, SourceError};
use serde::{Deserialize, Serialize};
use spreadsheet::ColumnChoice;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Default, PartialEq, Eq, Args, Serialize, Deserialize)]
pub struct Supplements {
    /// Take the name servers, glue and DS records that the files lack from this zone file
    #[arg(long, value_name = "[ZONE=]FILE", value_parser = zone_file)]
    pub delegations: Vec<ZoneFileArg>,
    /// The encoding of the tables and zone files that state none, as windows-1250 [default: UTF-8]
    #[arg(long, value_name = "NAME")]
    pub encoding: Option<Encoding>,
    /// What a column is for, by its title, as expiry=Paid. The roles are the columns' usual names, and ignore
    #[arg(long = "column", value_name = "ROLE=TITLE", value_parser = argument_parsers::column_choice)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    columns: Vec<(String, String)>,
    /// The registrar of each object that has none in the files
    #[arg(long, value_name = "CLID")]
    default_registrar: Option<String>,
    /// The expiry of each domain that has none in the files, or a placeholder such as 1970-01-01
    #[arg(long, value_name = "DATE", value_parser = argument_parsers::record_time)]
    pub default_expiry: Option<RecordTime>,
    /// The creation date of each domain that has none in the files [default: the time of the import]
    #[arg(long, value_name = "DATE", value_parser = argument_parsers::record_time)]
    default_created: Option<RecordTime>,
    /// The email address of each contact that has no valid one in the files. `contact search` lists them later
    #[arg(long, value_name = "ADDRESS", value_parser = argument_parsers::email)]
    pub default_email: Option<String>,
    /// The city of each contact that has none in the files
    #[arg(long, value_name = "CITY")]
    default_city: Option<String>,
    /// The country of each contact that has none in the files
    #[arg(long, value_name = "CODE", value_parser = argument_parsers::country)]
    default_country: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneFileArg {
    /// Needed only if the file's names are relative, and it has no `$ORIGIN`.
    zone: Option<String>,
    pub path: PathBuf,
}

fn zone_file(text: &str) -> Result<ZoneFileArg, CliError> {
    match text.split_once('=') {
        Some((zone, path)) if !Path::new(text).exists() => {
            let zone = registry::types::idn::parse_name(zone)
                .map_err(|error| CliError::Usage(format!("{zone:?}: {error}")))?;
            Ok(ZoneFileArg { zone: Some(zone.to_string()), path: path.into() })
        }
        _ => Ok(ZoneFileArg { zone: None, path: text.into() }),
    }
}

impl Supplements {
    pub fn is_empty(&self) -> bool {
        *self == Supplements::default()
    }

    pub fn defaults(&self) -> SourceDefaults {
        let choice =
            |(role, title): &(String, String)| ColumnChoice { role: role.clone(), title: title.clone() };
        SourceDefaults {
            registrar: self.default_registrar.clone(),
            expiry: self.default_expiry,
            created: self.default_created,
            city: self.default_city.clone(),
            country: self.default_country.clone(),
            columns: self.columns.iter().map(choice).collect(),
        }
    }

    pub fn zone_files(&self) -> Vec<PathBuf> {
        self.delegations.iter().map(|file| file.path.clone()).collect()
    }

    /// Each option that is set, with its value.
    pub fn options(&self) -> Vec<(&'static str, String)> {
        let zone_file = |ZoneFileArg { zone, path }: &ZoneFileArg| match zone {
            Some(zone) => ("--delegations", format!("{zone}={}", path.display())),
            None => ("--delegations", path.display().to_string()),
        };
        self.delegations.iter().map(zone_file).chain(self.default_options()).collect()
    }

    /// The options that are set and change what the files say, with their values.
    pub fn default_options(&self) -> Vec<(&'static str, String)> {
        let all = [
            ("--encoding", self.encoding.map(String::from)),
            ("--default-registrar", self.default_registrar.clone()),
            ("--default-expiry", self.default_expiry.map(|time| time.to_string())),
            ("--default-created", self.default_created.map(|time| time.to_string())),
            ("--default-email", self.default_email.clone()),
            ("--default-city", self.default_city.clone()),
            ("--default-country", self.default_country.clone()),
        ];
        let columns = self.columns.iter().map(|(role, title)| ("--column", format!("{role}={title}")));
        all.into_iter().filter_map(|(name, value)| Some((name, value?))).chain(columns).collect()
    }

    /// Adds the files of `--delegations`.
    pub fn read_zones(&self, zones: &mut OldZones) -> Result<(), CliError> {
        for ZoneFileArg { zone, path } in &self.delegations {
            let found = read_zone(zones, path, zone.as_deref(), self.encoding)?;
            if let Some(zone) = zone.as_ref().filter(|zone| **zone != found) {
                return Err(CliError::Usage(format!("{} has the zone {found}, not {zone}", quote(path))));
            }
        }
        Ok(())
    }
}

/// Returns the name of the zone.
pub fn read_zone(
    zones: &mut OldZones,
    path: &Path,
    origin: Option<&str>,
    encoding: Option<Encoding>,
) -> Result<String, CliError> {
    if !path.is_file() {
        return Err(CliError::Usage(format!("{}: there is no such regular file", quote(path))));
    }
    let added = zones.add_file(path, origin, encoding);
    added.map_err(|error| unreadable_zone(&error, path, zones.zone_of(path).or(origin).unwrap_or("ZONE")))
}

/// Says how to get a file that can be read.
pub fn unreadable_zone(error: &SourceError, path: &Path, zone: &str) -> CliError {
    let file = quote(path);
    let zone = quote(zone);
    CliError::Usage(format!(
        "{error}. Take the zone from its name server:\n  \
         dig @SERVER {zone} AXFR +noidnout\n\
         Or, if the file has $INCLUDE or $GENERATE, let BIND convert it:\n  \
         named-compilezone -i none -k ignore -o {file}.flat {zone} {file}"
    ))
}
