//! Finds the rows of each object in a deposit's CSV files. Rows can come in any order, so details such as statuses and
//! contacts are kept in memory, for one kind of object at a time.

use super::{
    csv_definition::CsvDefinition,
    csv_row::{Row, rows},
    parse_csv_objects::ObjectRows,
};
use crate::{
    RecordKind, canonical_name,
    error::SourceError,
    read_any_format::ParsedRecord,
    source_report::{Diagnostics, sanitize},
};
use std::{
    cell::Cell,
    collections::{BTreeMap, HashMap},
};

/// The tables of a kind in RFC 9022.
struct TableGroup {
    parent: &'static str,
    children: &'static [&'static str],
    /// The fields by which a child can name its parent. Exports of 0.2.0 name hosts by name.
    keys: &'static [&'static str],
}

fn table_group(kind: RecordKind) -> TableGroup {
    let (parent, children, keys): (_, &[_], &[_]) = match kind {
        RecordKind::Registrar => ("registrar", &[], &["csvRegistrar:fId"]),
        RecordKind::Reserved => ("NNDN", &[], &["csvNNDN:fAName"]),
        RecordKind::Contact => (
            "contact",
            &["contactStatuses", "contactPostal", "contactTransfer", "contactDisclose"],
            &["csvContact:fId"],
        ),
        RecordKind::Host => ("host", &["hostStatuses", "hostAddresses"], &["csvHost:fName", "rdeCsv:fRoid"]),
        RecordKind::Domain => (
            "domain",
            &[
                "domainContacts",
                "domainStatuses",
                "domainNameServers",
                "domainNameServersAddresses",
                "dnssec",
                "domainTransfer",
            ],
            &["csvDomain:fName", "rdeCsv:fRoid"],
        ),
    };
    TableGroup { parent, children, keys }
}

/// How many child rows a second parent with the same key is given. Each such parent reads them all again.
const SHARED_ROWS_MAX: usize = 200;

/// The child rows with one key.
#[derive(Default)]
struct Children<'t> {
    rows: Vec<Row<'t>>,
    has_parent: Cell<bool>,
}

/// Names are the same in all their spellings. Two identifiers may differ in case alone.
fn key(row: &Row<'_>, field: &str) -> Option<String> {
    let value = row.get(field)?;
    Some(if field.ends_with(":fName") { canonical_name(&value) } else { value })
}

/// One pass over the CSV files.
pub(super) struct CsvJoin<'t> {
    tables: &'t [CsvDefinition],
    log: &'t Diagnostics,
    /// Registrar IDs by IANA ID: those of the deposit, or else those of the registry.
    registrars: BTreeMap<u32, String>,
}

impl<'t> CsvJoin<'t> {
    pub fn new(
        tables: &'t [CsvDefinition],
        known: &BTreeMap<u32, String>,
        log: &'t Diagnostics,
    ) -> Result<CsvJoin<'t>, SourceError> {
        let mut own = BTreeMap::new();
        for table in tables.iter().filter(|table| table.is("registrar")) {
            rows::<SourceError>(table, &Diagnostics::default(), |row| {
                if let (Ok(id), Some(handle)) =
                    (row.number::<u32>("csvRegistrar:fGurid"), row.get("csvRegistrar:fId"))
                {
                    // several registrars can share an ID such as 9999, and an empty string says so
                    own.entry(id).and_modify(String::clear).or_insert(handle);
                }
                Ok(())
            })?;
        }
        Ok(CsvJoin { tables, log, registrars: known.clone().into_iter().chain(own).collect() })
    }

    /// Reads all objects of a kind.
    pub fn objects<E: From<SourceError>>(
        &self,
        kind: RecordKind,
        visit: &mut dyn FnMut(ParsedRecord) -> Result<(), E>,
    ) -> Result<(), E> {
        let family = table_group(kind);
        let log = self.log;
        let children = self.children(&family)?;
        let hosts = self.hosts(kind)?;

        for table in self.tables.iter().filter(|table| table.is(family.parent)) {
            rows(table, log, |row| {
                let mut own = Vec::new();
                for found in family.keys.iter().filter_map(|field| children.get(&key(&row, field)?)) {
                    // Parents with the same key share child rows, which must be counted only once.
                    if !found.has_parent.replace(true) {
                        found.rows.iter().for_each(|child| child.count_as_read(log));
                    } else if found.rows.len() > SHARED_ROWS_MAX {
                        log.lost(
                            &row.location(),
                            format!("the child rows of a {kind} whose key is there twice"),
                        );
                        continue;
                    }
                    own.extend(&found.rows);
                }
                row.count_as_read(log);

                let location = row.location();
                let registrars = &self.registrars;
                let assembly = ObjectRows {
                    row: &row,
                    children: &own,
                    hosts: &hosts,
                    registrars,
                    log,
                    at: log.at(&location),
                };
                let object = assembly.object(kind);

                // A failed parse stops early, so its unread fields don't show what an import would lose.
                if object.is_ok() {
                    own.iter().copied().chain([&row]).for_each(|row| row.report_unread(log));
                }

                let object = object.map_err(|error| error.in_object(row.get(family.keys[0]).as_deref()));
                visit(ParsedRecord { location, kind, object })
            })?;
        }

        // Only after all parents are read is it known which rows have none.
        if log.is_enabled() {
            let orphans =
                children.values().filter(|found| !found.has_parent.get()).flat_map(|found| &found.rows);
            let mut orphans: Vec<_> = orphans.collect();
            orphans.sort_by_cached_key(|row| row.location());
            for row in orphans {
                row.report_lost(
                    format!("rows of the table {} that belong to no {kind}", row.table.name),
                    log,
                );
            }
        }
        Ok(())
    }

    fn children(&self, family: &TableGroup) -> Result<HashMap<String, Children<'t>>, SourceError> {
        let mut children = HashMap::<String, Children<'t>>::new();
        for table in self.tables.iter().filter(|table| family.children.iter().any(|name| table.is(name))) {
            // there, a ROID is that of a host
            let keys = if table.is("domainNameServers") { &family.keys[..1] } else { family.keys };
            if !keys.iter().any(|field| table.has(field)) {
                let message = format!(
                    "the table {} has no field {}, which names the parent",
                    table.name,
                    keys.join(" or ")
                );
                return Err(SourceError::at(&table.location, message));
            }

            rows::<SourceError>(table, self.log, |row| {
                let given: Vec<_> = keys.iter().filter_map(|field| key(&row, field)).collect();
                // a ROID comes last, and is the surer key
                let found = children.entry(given.into_iter().next_back().unwrap_or_default()).or_default();
                if found.rows.len() < 8 {
                    found.rows.reserve_exact(1);
                }
                found.rows.push(row);
                Ok(())
            })?;
        }
        Ok(children)
    }

    /// The names of hosts by ROID, if domains name their name servers so. An empty name stands for several.
    fn hosts(&self, kind: RecordKind) -> Result<HashMap<String, String>, SourceError> {
        let mut hosts = HashMap::new();
        let by_roid = |table: &CsvDefinition| table.is("domainNameServers") && table.has("rdeCsv:fRoid");
        if kind == RecordKind::Domain && self.tables.iter().any(by_roid) {
            for table in self.tables.iter().filter(|table| table.is("host")) {
                rows::<SourceError>(table, &Diagnostics::default(), |row| {
                    if let Some((roid, name)) = row.get("rdeCsv:fRoid").zip(row.get("csvHost:fName")) {
                        hosts.entry(roid).and_modify(String::clear).or_insert(name);
                    }
                    Ok(())
                })?;
            }
        }
        Ok(hosts)
    }

    /// Reports the rows of the tables that belong to no kind.
    pub fn report_other_tables(&self) -> Result<(), SourceError> {
        let log = self.log;
        let families = RecordKind::ALL.map(table_group);
        let known = || families.iter().flat_map(|family| family.children.iter().chain([&family.parent]));
        for table in
            self.tables.iter().filter(|table| log.is_enabled() && !known().any(|name| table.is(name)))
        {
            rows::<SourceError>(table, log, |row| {
                if table.is("idnLanguage") {
                    log.ignored(&row.location(), "references to IDN tables");
                    row.count_as_ignored(log);
                } else {
                    let name = sanitize(&table.name);
                    row.report_lost(format!("rows of the table {name}, which is not in RFC 9022"), log);
                }
                Ok(())
            })?;
        }
        Ok(())
    }
}
