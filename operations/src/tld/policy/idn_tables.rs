//! The IDN tables that belong to a policy file.

use super::{FileDiagnostic, PolicyFile, diff::pluralize};
use crate::ApiError;
use registry::{
    idn::{self, IdnSource, IdnTable, IdnTableAdd, IdnTableRef, TableSet},
    tld::Policy,
};
use std::collections::BTreeMap;
use storage::View;

/// The tables of a new policy, compiled.
#[derive(Default)]
pub(super) struct PolicyTables {
    pub set: TableSet,
    /// Those that the registry doesn't have yet.
    pub uploads: Vec<IdnTableAdd>,
    pub diagnostics: Vec<FileDiagnostic>,
    pub notices: Vec<String>,
}

impl PolicyTables {
    /// Compiles the tables that a file names, and puts their digests into its policy. A table whose file was not sent
    /// keeps the version that the TLD has.
    pub fn read(
        view: &View,
        file: &mut PolicyFile,
        old: Option<&Policy>,
        texts: &BTreeMap<String, String>,
    ) -> Result<PolicyTables, ApiError> {
        let mut read = PolicyTables::default();
        let mut tables = Vec::new();
        if let Some(old) = old {
            file.policy.keep_table_versions(old);
        }
        if !file.policy.has_valid_table_files() {
            return Ok(read);
        }

        for (n, named) in file.policy.idn.clone().into_iter().enumerate() {
            let text = texts.get(&*named.file).filter(|_| file.has("idn"));
            let table = text.map_or(named, |text| IdnTableRef::new(&file.policy.idn[n].file, text));
            let name = table.file.to_string();

            // A table that is stored already is not compiled or uploaded again.
            match (idn::compiled(view, &table)?, text) {
                (Some(stored), _) => {
                    read.notices.extend(misread_notice(view, &table, &stored)?);
                    tables.push((table.clone(), stored));
                }
                (None, Some(text)) => match lgr::compile(&name, text) {
                    Ok(compiled) => {
                        tables.push((table.clone(), compiled.clone()));
                        read.uploads.push(IdnTableAdd {
                            file: name,
                            source: IdnSource(text.clone()),
                            table: compiled,
                        });
                    }
                    Err(error) => {
                        let diagnostic = FileDiagnostic::at(error.line, error.fault.to_string());
                        read.diagnostics.push(FileDiagnostic { list: Some(name), ..diagnostic });
                    }
                },
                (None, None) => {
                    let line = file.row_line("idn", n).unwrap_or_else(|| file.line("idn"));
                    let message = format!("idn: there is no file {name:?} beside this one");
                    read.diagnostics.push(FileDiagnostic::at(line, message));
                }
            }
            file.policy.idn[n] = table;
        }

        match TableSet::new(tables) {
            Ok(set) => read.set = set,
            Err(error) => {
                let message = format!("idn: must keep ASCII names apart, but with these tables {error}");
                read.diagnostics.push(FileDiagnostic::at(file.line("idn"), message));
            }
        }

        read.notices.extend(read.set.tables.iter().filter_map(|(name, table)| {
            let lacks_ascii = !name.is_xml() && !table.repertoire.keys().any(|entry| entry.is_ascii());
            let is_latin =
                table.repertoire.keys().any(|entry| entry.starts_with(|c| ('à'..='ž').contains(&c)));
            (lacks_ascii && is_latin).then(|| {
                format!(
                    "{} lists no ASCII characters, so its labels can't have any; add the line a-z 0-9 -",
                    name.file
                )
            })
        }));

        Ok(read)
    }

    /// What each new table has, so that a misread file shows.
    pub fn counts(&self, old: Option<&Policy>) -> Vec<String> {
        let new = self.set.tables.iter().filter(|(name, _)| old.is_none_or(|old| !old.idn.contains(name)));
        let describe = |(name, table): &(IdnTableRef, IdnTable)| {
            let entries = &table.repertoire;
            let characters = entries.keys().filter(|text| text.chars().count() == 1).count();
            let variants = entries
                .iter()
                .map(|(text, entry)| entry.variants.iter().filter(|it| it.target != *text).count());
            let counts = [
                (characters, "character"),
                (entries.len() - characters, "sequence"),
                (variants.sum(), "variant"),
            ];
            format!("{}: {}", name.file, counts.map(|(count, noun)| pluralize(count as u64, noun)).join(", "))
        };
        new.map(describe).collect()
    }

    /// The policy without the tables that are not stored yet, so that its rule can be tried.
    pub fn stored_part(&self, policy: &Policy) -> Policy {
        let mut policy = policy.clone();
        policy.idn.retain(|table| self.uploads.iter().all(|upload| upload.file != *table.file));
        if policy.idn.is_empty() {
            policy.idn_only = false;
            for phase in &mut policy.phases {
                phase.idn_only = false;
            }
        }
        policy
    }
}

/// Version 0.3 read no variants and no sequences from a text file, and a stored table never changes.
fn misread_notice(view: &View, name: &IdnTableRef, stored: &IdnTable) -> Result<Option<String>, ApiError> {
    let source = if name.is_xml() { None } else { idn::source(view, name)? };
    let fresh = source.and_then(|text| lgr::compile(&name.file, &text).ok());
    Ok(fresh.filter(|fresh| fresh.repertoire != stored.repertoire).map(|_| {
        format!("{} was stored without its variants or sequences; add a comment line to it, so that it is read again", name.file)
    }))
}

/// The files of a policy's tables, by name.
pub(super) fn sources(view: &View, policy: &Policy) -> Result<BTreeMap<String, String>, ApiError> {
    let mut files = BTreeMap::new();
    for table in &policy.idn {
        files.extend(idn::source(view, table)?.map(|text| (table.file.to_string(), text)));
    }
    Ok(files)
}
