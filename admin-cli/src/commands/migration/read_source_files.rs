//! The objects of the files, as the dry run, the import and the comparison all see them.

use super::{
    SourceArgs,
    change_notes::{Note, Notes, note},
    invalid_values::drop_unreachable_servers,
    refusal_lists::ImportFindings,
    source_index::SourceIndex,
    supplements::read_zone,
};
use crate::output::result::CliError;
use admin::Client;
use data_encoding::HEXUPPER;
use delivery::ryde;
use escrow::{
    DataFormat, DomainRecord, FileLocation, HostAttrRecord, ObjectRecord, OldZones, ParsedRecord, RecordKind,
    RecordSource, TargetTlds, canonical_name,
};
use operations::{
    migration::{
        DryRunImport, FindExisting, ImportDryRun, ImportEffect::Assumed, ImportTld, ImportView,
        ListImportTlds, ListImports,
    },
    registrar::ListRegistrars,
};
use registry::{DomainName, zone::OwnRecord};
use ring::digest::{Context, SHA256};
use spreadsheet::ColumnChoice;
use std::{collections::HashSet, path::PathBuf, sync::Arc};

/// How many names one request looks up.
const LOOKUPS_MAX: usize = 2000;

pub struct ImportSource {
    pub files: SourceArgs,
    pub source: RecordSource,
    pub index: SourceIndex,
}

/// An object, and what was done to it since it was read.
pub struct SourceItem {
    pub location: FileLocation,
    /// [`ObjectRecord::name`], as in the files.
    pub name: String,
    pub object: ObjectRecord,
    pub notes: Vec<Note>,
}

impl ImportSource {
    /// Reads the files once. The notes are about the objects that are left out.
    pub async fn open(client: &Client, files: &SourceArgs) -> Result<(Arc<ImportSource>, Notes), CliError> {
        let mut source = open_source(files)?;
        if source.format() == DataFormat::CsvDeposit {
            // such a deposit may name registrars by their IANA IDs
            let all = client.call(&ListRegistrars {}).await?;
            source.set_registrars(all.into_iter().filter_map(|it| Some((it.iana_id?, it.handle))).collect());
        }
        let tlds = client.call(&ListImportTlds {}).await?;
        if source.is_incomplete() {
            complete(&mut source, files, &tlds)?;
        }

        let mut notes = Notes::new(files.notes.as_deref())?;
        let index = SourceIndex::build(tlds, files, &source, &mut notes)?;
        Ok((Arc::new(ImportSource { files: files.clone(), source, index }), notes))
    }

    /// Begins a list of refusals or differences with [`SourceIndex::lost`].
    pub fn lost(&self) -> Result<ImportFindings, CliError> {
        let mut lines = ImportFindings::new(self.files.list.as_deref())?;
        self.index.lost.iter().try_for_each(|line| lines.add(line.clone()))?;
        Ok(lines)
    }

    /// Gives `each` every usable object of some kinds, once.
    pub fn read(
        &self,
        kinds: &[RecordKind],
        mut each: impl FnMut(SourceItem) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        let index = &self.index;
        let mut seen = HashSet::new();
        self.source.read::<CliError>(kinds, |ParsedRecord { location, kind, object }| {
            let Ok(mut object) = object else { return Ok(()) };
            let mut notes = Vec::new();
            if !self.files.normalize(&mut object, &mut notes) || !index.is_selected(&self.files, &object) {
                return Ok(());
            }
            let key = (kind, object.name());
            if index.unusable.contains(&key) || index.repeated.contains(&key) && !seen.insert(key.clone()) {
                return Ok(());
            }
            if let ObjectRecord::Domain(domain) = &mut object {
                self.use_attributes(domain, &mut notes);
                drop_unreachable_servers(index, domain, &mut notes);
            }
            each(SourceItem { location, name: key.1, object, notes })
        })?;
        Ok(())
    }

    /// In a TLD with host attributes, a bare name is one too. A subordinate one needs the host's addresses.
    fn use_attributes(&self, domain: &mut DomainRecord, notes: &mut Vec<Note>) {
        if !self.index.tld_policy(&domain.name).is_some_and(|zone| zone.has_host_attributes) {
            return;
        }
        domain
            .attributes
            .extend(domain.hosts.drain(..).map(|name| HostAttrRecord { name, addresses: Vec::new() }));
        let suffix = format!(".{}", domain.name);
        let mut has_glue = false;
        for server in domain.attributes.iter_mut().filter(|server| server.addresses.is_empty()) {
            let is_below = server.name == domain.name || server.name.ends_with(&suffix);
            if let Some(addresses) = self.index.glue.get(&server.name).filter(|_| is_below) {
                server.addresses.clone_from(addresses);
                has_glue = true;
            }
        }
        if has_glue {
            notes
                .push(note(Assumed, "is in a TLD with host attributes: they get the addresses of its hosts"));
        }
    }

    /// Asks the node what would become of some objects.
    pub async fn dry_run(
        &self,
        client: &Client,
        import: Option<u64>,
        objects: Vec<ObjectRecord>,
    ) -> Result<ImportDryRun, CliError> {
        if objects.is_empty() {
            return Ok(ImportDryRun::default());
        }
        let zones = self.index.target_tlds();
        let watermark = self.source.watermark();
        Ok(client.call(&DryRunImport { zones, objects, import, watermark }).await?)
    }

    /// SHA-256 of the files and of the options that change what is imported. An import only resumes with the same.
    pub fn digest(&self, add_registrars: bool) -> Result<String, CliError> {
        ImportSource::digest_with(&self.source, &self.files, add_registrars)
    }

    /// [`ImportSource::digest`], without parsing the objects.
    pub fn digest_of(files: &SourceArgs, add_registrars: bool) -> Result<String, CliError> {
        ImportSource::digest_with(&open_source(files)?, files, add_registrars)
    }

    fn digest_with(
        source: &RecordSource,
        files: &SourceArgs,
        add_registrars: bool,
    ) -> Result<String, CliError> {
        let mut context = Context::new(&SHA256);
        context.update(&source.digest()?);
        let SourceArgs { zone, registrar, without_contacts, repair, contact_prefix, .. } = files;
        let options =
            format!("{zone:?} {registrar:?} {without_contacts} {repair} {add_registrars} {contact_prefix:?}");
        context.update(options.as_bytes());

        // Without these options, the digest is that of earlier releases, so that their imports can resume.
        for option in files.supplements.default_options() {
            context.update(format!(" {option:?}").as_bytes());
        }
        Ok(HEXUPPER.encode(context.finish().as_ref()))
    }

    /// The open import of the same files, with one of these values of `--add-registrars`.
    pub async fn find_interrupted(
        &self,
        client: &Client,
        flags: &[bool],
    ) -> Result<Option<ImportView>, CliError> {
        let mut open = client.call(&ListImports {}).await?;
        open.retain(|import| import.ended.is_none());
        if open.is_empty() {
            return Ok(None);
        }
        let digests = flags.iter().map(|flag| self.digest(*flag)).collect::<Result<Vec<_>, _>>()?;
        Ok(open.into_iter().find(|import| digests.contains(&import.source)))
    }
}

fn open_source(files: &SourceArgs) -> Result<RecordSource, CliError> {
    let mut source = open_path(files)?;
    source.set_supplements(files.supplements.defaults(), files.supplements.zone_files());
    if let Some(ColumnChoice { role, title }) = source.unused_column()? {
        return Err(CliError::Usage(format!(
            "--column: no table has a column {title:?} that can have the role {role:?}. Give its title as in the \
             header, and a role such as domain, expiry, owner, email or ignore"
        )));
    }
    Ok(source)
}

/// Reads the zone files, and lets them supply what the other files lack.
fn complete(source: &mut RecordSource, files: &SourceArgs, tlds: &[ImportTld]) -> Result<(), CliError> {
    let name = |tld: &ImportTld| tld.name.clone();
    let tlds = TargetTlds {
        all: tlds.iter().map(name).collect(),
        with_host_attributes: tlds.iter().filter(|tld| tld.has_host_attributes).map(name).collect(),
        selected: files.zone.iter().map(|zone| canonical_name(zone.trim_matches('.'))).collect(),
        own_records: tlds.iter().flat_map(own_records).collect(),
    };

    let mut zones = OldZones::default();
    if source.format() == DataFormat::ZoneFile {
        // If the file doesn't name its zone, that is the outermost TLD of `--tld`.
        let origin = tlds.selected.iter().min_by_key(|tld| tld.len());
        read_zone(&mut zones, &files.path, origin.map(String::as_str), files.supplements.encoding)?;
    }
    files.supplements.read_zones(&mut zones)?;
    Ok(source.complete(zones, tlds)?)
}

fn own_records(tld: &ImportTld) -> Vec<OwnRecord> {
    let Ok(zone) = DomainName::parse(&tld.name) else { return Vec::new() };
    tld.own_records.iter().filter_map(|line| OwnRecord::parse(line, &zone).ok()).collect()
}

/// A `.ryde` file is decrypted in memory, again for each pass.
fn open_path(files: &SourceArgs) -> Result<RecordSource, CliError> {
    if !ryde::is_ryde(&files.path) && files.keys.decryption_key.is_none() {
        return Ok(RecordSource::open_with_encoding(&files.path, files.supplements.encoding)?);
    }
    let failed = |error: ryde::RydeError| CliError::Failed(error.to_string());
    if ryde::name_of(&files.path).is_some_and(|name| name.kind == "thin") {
        return Err(CliError::Failed("a thin deposit has no hosts and contacts: take a full one".into()));
    }
    let key = files.keys.decryption_key()?;
    match files.keys.signer_key()? {
        Some(signer) => {
            let verify = |part: &PathBuf| ryde::verify(part, &part.with_extension("sig"), &signer);
            ryde::parts_of(&files.path).iter().try_for_each(verify).map_err(failed)?;
        }
        None => crate::output::note("the signature is not checked: name the sender's key with --signer-key"),
    }
    Ok(RecordSource::open_archive(&ryde::open(&files.path, key).map_err(failed)?)?)
}

/// A request for those of some names that exist here.
pub fn lookup(kind: RecordKind, names: impl IntoIterator<Item = String>) -> FindExisting {
    FindExisting { kind, names: names.into_iter().collect(), registrar: None, before_import: None }
}

/// Sends a lookup in as many requests as it needs. No object has a name of more than 255 bytes.
pub async fn find(client: &Client, mut lookup: FindExisting) -> Result<HashSet<String>, CliError> {
    let mut all = std::mem::take(&mut lookup.names);
    let mut found = HashSet::new();
    all.retain(|name| name.len() <= 255);
    for names in all.chunks(LOOKUPS_MAX) {
        found.extend(client.call(&FindExisting { names: names.to_vec(), ..lookup.clone() }).await?);
    }
    Ok(found)
}
