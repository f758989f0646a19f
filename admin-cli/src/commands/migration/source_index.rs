//! An index of the source files: names, TLDs and counts.

use super::{
    SourceArgs,
    batches::{BATCH_BYTES, BATCH_OBJECTS, READ_AHEAD, SMALL_OBJECT_BYTES, stopped},
    change_notes::{Notes, ReadSummary, note},
    normalize_records::loses_hold,
    read_source_files::SourceItem,
    readable_names::{UnreadableName, can_be_registered},
    refusal_lists::ImportFinding,
};
use crate::output::{result::CliError, short_line};
use escrow::{
    FileLocation, LostDelegation, ObjectRecord, ParsedRecord, RecordKind, RecordMeta, RecordSource,
    SourceReport, suffixes,
};
use operations::migration::{ImportEffect::Ignored, ImportTld};
use registry::{DAY_MS, EmailAddress};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    hash::{DefaultHasher, Hash, Hasher},
    sync::mpsc,
    thread,
};

/// Everything that is needed to know before the objects are sent. It holds little more than names.
#[derive(Debug, Default)]
pub struct SourceIndex {
    /// A hash of each object, by kind and name. This is most of an import's memory, and a `String` would be larger.
    objects: BTreeMap<RecordKind, HashMap<Box<str>, u64>>,
    /// The lines, in any of the files, on which a large object begins.
    large_lines: HashSet<u64>,
    /// Objects that are there several times, always the same.
    pub repeated: HashSet<(RecordKind, String)>,
    /// Objects that were read, but are among the `lost`.
    pub unusable: HashSet<(RecordKind, String)>,
    /// Objects that can't be read or sent, contradict each other, or are announced and missing.
    pub lost: Vec<ImportFinding>,
    unreadable: BTreeSet<RecordKind>,
    /// The names in rows that can't be read, or that belong to no object.
    pub unreadable_names: Vec<UnreadableName>,
    /// The names of the files' registrars, by clID in lower case.
    pub registrars: BTreeMap<String, String>,
    /// How many objects each registrar has here. Those that only made or changed something have none.
    pub objects_by_registrar: BTreeMap<String, u64>,
    /// Domains by TLD. Those in no TLD of the registry are under the name after their first label.
    pub domains_by_tld: BTreeMap<String, u64>,
    /// Domains with subordinate hosts.
    pub parents: HashSet<String>,
    /// The subordinate hosts that have no address.
    pub without_glue: HashSet<String>,
    /// The addresses of hosts in TLDs with host attributes.
    pub glue: HashMap<String, Vec<String>>,
    /// The price classes of reserved names.
    pub classes: HashMap<String, String>,
    pub counts: BTreeMap<RecordKind, u64>,
    /// How many objects the files say that they have.
    pub announced: Vec<(RecordKind, u64)>,
    /// Domains with DS records or keys.
    pub signed: u64,
    /// Domains whose only hold is a computed one, which is not imported.
    held: Vec<String>,
    /// The first and the last day on which a domain expires, counted from 1970.
    expiry_days: Option<(i64, i64)>,
    /// Contacts that lack a city or a country.
    pub without_address: u64,
    /// Contacts that lack a valid email address.
    pub without_email: u64,
    /// The TLDs of the registry.
    pub served_tlds: BTreeMap<String, ImportTld>,
    /// The TLDs of the reserved names, including those that the import has to leave out.
    reserved_tlds: BTreeSet<String>,
    pub reading: ReadSummary,
}

impl SourceIndex {
    /// `notes` gets the objects that are left out.
    pub fn build(
        zones: Vec<ImportTld>,
        files: &SourceArgs,
        source: &RecordSource,
        notes: &mut Notes,
    ) -> Result<SourceIndex, CliError> {
        let served = zones.into_iter().map(|zone| (zone.name.clone(), zone)).collect();
        let mut index = SourceIndex { served_tlds: served, ..SourceIndex::default() };

        let mut present = BTreeMap::<RecordKind, u64>::new();
        let audit = audit_ahead(source, |ParsedRecord { location, kind, object }| {
            *present.entry(kind).or_default() += 1;
            match object {
                Ok(object) => index.add(files, &location, object, notes)?,
                Err(reason) => {
                    index.unreadable_names.extend(UnreadableName::all(kind, &reason));
                    index.lost.push(ImportFinding::new(&location, kind, "", reason.to_string()));
                }
            }
            Ok(())
        })?;

        for (text, location) in &audit.orphans {
            index.unreadable_names.extend(UnreadableName::of_orphan(text, location));
        }

        let header = FileLocation { file: files.path.display().to_string().into(), line: 0 };
        for (kind, announced) in &audit.summary.counts {
            let count = present.get(kind).copied().unwrap_or_default();
            if count < *announced {
                let what = format!("the header announces {announced}, but the deposit has only {count}");
                index.lost.push(ImportFinding::new(&header, *kind, "", what));
            }
        }

        for LostDelegation { location, name, cause } in source.lost_delegations() {
            index.lost.push(ImportFinding::new(location, RecordKind::Domain, name, cause.to_string()));
            index.unusable.insert((RecordKind::Domain, name.clone()));
        }
        notes.add_zone_findings(source.zone_findings())?;

        index.lost.retain(|line| line.kind != RecordKind::Contact || !files.without_contacts);
        index.unreadable =
            index.lost.iter().filter(|line| line.name.is_empty()).map(|line| line.kind).collect();
        index.reading = ReadSummary::from_audit(&audit, source.zone_findings());
        index.reading.warnings = index.warnings(files);
        index.announced = audit.summary.counts;

        if index.domains_by_tld.is_empty() && index.reserved_tlds.is_empty() && index.lost.is_empty() {
            let chosen = if files.zone.is_empty() { "" } else { " in the TLDs that --tld names" };
            let reason = format!("the files have no domains{chosen}\n{}", index.reading.text());
            return Err(CliError::Failed(reason.trim_end().to_owned()));
        }

        index.add_tlds_of_omissions(files, source);
        Ok(index)
    }

    /// A TLD is imported even if all its names are left out, since they must be reserved.
    fn add_tlds_of_omissions(&mut self, files: &SourceArgs, source: &RecordSource) {
        // A deeper name in a row may be a name server, whose TLD is none of this import's business.
        let unreadable = self.unreadable_names.iter().map(|it| it.name.as_str());
        let unreadable = unreadable.filter(|name| self.domain_of(name) == Some(*name));

        let mut tlds = BTreeSet::new();
        for name in unreadable.chain(source.zone_owners()) {
            if !self.imports_into(name)
                && self.is_in_selected_tld(files, name)
                && self.domain_of(name).is_some_and(can_be_registered)
            {
                tlds.insert(self.tld_of(name).to_owned());
            }
        }
        self.reserved_tlds.extend(tlds);
    }

    fn warnings(&self, files: &SourceArgs) -> Vec<String> {
        let mut warnings = Vec::new();
        let domains: u64 = self.domains_by_tld.values().sum();
        let is_one_day = self.expiry_days.is_some_and(|(first, last)| first == last);
        if domains > 1 && is_one_day && files.supplements.default_expiry.is_some() {
            warnings.push(format!(
                "all {domains} domains expire on one day. The policy then renews and charges them all at once, or takes \
                 them all out of the zone. To avoid that, import a sheet with a column expiry."
            ));
        }
        if self.without_address > 0 {
            warnings.push(format!(
                "contacts without a city or a country: {}. EPP and escrow need both, besides a name and an email \
                 address. Add them to the files, or give --default-city and --default-country.",
                self.without_address
            ));
        }
        if self.without_email > 0 {
            warnings.push(format!(
                "contacts without a valid email address: {}. They are refused, and their domains come without them. \
                 To keep them, add their addresses to the files, or give --default-email.",
                self.without_email
            ));
        }
        warnings
    }

    fn add(
        &mut self,
        files: &SourceArgs,
        location: &FileLocation,
        mut object: ObjectRecord,
        notes: &mut Notes,
    ) -> Result<(), CliError> {
        let kind = object.kind();
        let name = object.name();
        let mut own = Vec::new();
        if !files.normalize(&mut object, &mut own) {
            return notes.add(location, kind, &name, own);
        }
        if !self.is_selected(files, &object) {
            return notes.add(location, kind, &name, vec![note(Ignored, "is in another TLD (--tld)")]);
        }

        *self.counts.entry(kind).or_default() += 1;
        let mut json = Vec::with_capacity(SMALL_OBJECT_BYTES);
        serde_json::to_writer(&mut json, &object).map_err(|cause| CliError::Failed(cause.to_string()))?;
        if json.len() > SMALL_OBJECT_BYTES {
            self.large_lines.insert(location.line);
        }

        // A hash tells a harmless repeat from a conflict without keeping every object in memory.
        let mut hasher = DefaultHasher::new();
        json.hash(&mut hasher);
        let error = match self.objects.entry(kind).or_default().insert(name.as_str().into(), hasher.finish())
        {
            Some(hash) if hash == hasher.finish() => {
                self.repeated.insert((kind, name.clone()));
                return notes.add(
                    location,
                    kind,
                    &name,
                    vec![note(Ignored, "is there again, with the same values")],
                );
            }
            Some(_) => "is there twice, with different values: remove the wrong one".to_owned(),
            None => {
                self.record(&name, &object);
                if json.len() <= BATCH_BYTES {
                    return Ok(());
                }
                format!("has {} bytes, and an object can have {BATCH_BYTES}", json.len())
            }
        };

        self.lost.push(ImportFinding::new(location, kind, &name, error));
        self.unusable.insert((kind, name));
        Ok(())
    }

    fn record(&mut self, name: &str, object: &ObjectRecord) {
        match object {
            ObjectRecord::Registrar(registrar) => {
                self.registrars.insert(name.to_owned(), registrar.name.clone());
            }
            ObjectRecord::Reserved(reserved) => {
                self.reserved_tlds.insert(self.tld_of(name).to_owned());
                self.classes.extend(reserved.class.clone().map(|class| (name.to_owned(), class)));
            }
            ObjectRecord::Contact(contact) => {
                self.count_registrars(&contact.past);
                self.without_email += u64::from(EmailAddress::parse(&contact.email).is_none());
                let mut addresses = contact.postal.iter().map(|postal| &postal.address);
                self.without_address +=
                    u64::from(addresses.any(|it| it.city.is_empty() || it.country.is_empty()));
            }
            ObjectRecord::Host(host) => {
                self.count_registrars(&host.past);
                self.parents.extend(self.superordinate(name).map(str::to_owned));
                if host.addresses.is_empty() && self.superordinate(name).is_some() {
                    self.without_glue.insert(name.to_owned());
                }
                if self.tld_policy(name).is_some_and(|zone| zone.has_host_attributes) {
                    self.glue.insert(name.to_owned(), host.addresses.clone());
                }
            }
            ObjectRecord::Domain(domain) => {
                self.count_registrars(&domain.past);
                if loses_hold(&domain.past) {
                    self.held.push(short_line(name));
                }
                if let Some(day) = domain.expiry.map(|expiry| expiry.0.div_euclid(DAY_MS)) {
                    let (first, last) = self.expiry_days.unwrap_or((day, day));
                    self.expiry_days = Some((first.min(day), last.max(day)));
                }
                self.signed += u64::from(!domain.ds.is_empty() || !domain.keys.is_empty());
                *self.domains_by_tld.entry(self.tld_of(name).to_owned()).or_default() += 1;
            }
        }
    }

    /// Whether the files have an object. `name` is in lower case.
    pub fn has(&self, kind: RecordKind, name: &str) -> bool {
        self.objects.get(&kind).is_some_and(|names| names.contains_key(name))
    }

    /// Whether an object may have more than [`SMALL_OBJECT_BYTES`]. Host attributes are completed after it is measured.
    pub fn may_be_large(&self, item: &SourceItem) -> bool {
        let has_attributes =
            matches!(&item.object, ObjectRecord::Domain(domain) if !domain.attributes.is_empty());
        has_attributes || self.large_lines.contains(&item.location.line)
    }

    /// Whether some rows of this kind can't be read, or are missing.
    pub fn has_unreadable(&self, kind: RecordKind) -> bool {
        self.unreadable.contains(&kind)
    }

    pub fn names(&self, kind: RecordKind) -> impl Iterator<Item = &str> {
        self.objects.get(&kind).into_iter().flat_map(HashMap::keys).map(Box::as_ref)
    }

    /// Whether an object belongs to the selected TLDs.
    pub fn is_selected(&self, files: &SourceArgs, object: &ObjectRecord) -> bool {
        if files.zone.is_empty() || !matches!(object, ObjectRecord::Domain(_) | ObjectRecord::Reserved(_)) {
            return true;
        }
        self.is_in_selected_tld(files, &object.name())
    }

    fn is_in_selected_tld(&self, files: &SourceArgs, name: &str) -> bool {
        let is_its_tld = |zone: &String| zone.trim_matches('.').eq_ignore_ascii_case(self.tld_of(name));
        files.zone.is_empty() || files.zone.iter().any(is_its_tld)
    }

    fn count_registrars(&mut self, provenance: &RecordMeta) {
        *self.objects_by_registrar.entry(provenance.registrar.clone()).or_default() += 1;
        for other in registrars(provenance) {
            if !self.objects_by_registrar.contains_key(other) {
                self.objects_by_registrar.insert(other.clone(), 0);
            }
        }
    }

    /// The longest TLD of the registry that a name ends with; else what follows the first label.
    fn tld_of<'n>(&self, name: &'n str) -> &'n str {
        let above = suffixes(name).skip(1).find(|suffix| self.served_tlds.contains_key(*suffix));
        above.or_else(|| suffixes(name).nth(1)).unwrap_or(name)
    }

    /// The TLD of the registry that a name is in.
    pub fn tld_policy(&self, name: &str) -> Option<&ImportTld> {
        self.served_tlds.get(self.tld_of(name))
    }

    /// The superordinate domain of a host, if that is in a TLD of the registry with host objects.
    pub fn superordinate<'n>(&self, host: &'n str) -> Option<&'n str> {
        let has_host_objects =
            |domain: &&str| self.tld_policy(domain).is_some_and(|tld| !tld.has_host_attributes);
        self.domain_of(host).filter(has_host_objects)
    }

    /// The name directly below the nearest TLD of the registry, which may be the name itself.
    pub fn domain_of<'n>(&self, name: &'n str) -> Option<&'n str> {
        let mut below = None;
        for suffix in suffixes(name) {
            if self.served_tlds.contains_key(suffix) {
                return below;
            }
            below = Some(suffix);
        }
        None
    }

    /// A warning about the holds that the import lifts; empty if there are none.
    pub fn lifted_holds(&self) -> String {
        let count = match self.held.len() {
            0 => return String::new(),
            1 => "1 name".to_owned(),
            many => format!("{many} names"),
        };
        let first = self.held[..self.held.len().min(10)].join(", ");
        format!(
            "\n{count} on hold will return to the zone, unless expired and held by the policy. The first: {first}\n\
             The files have serverHold as a computed status there, and verification cases are not imported.\n\
             To keep a name out, before `import finish`: namingo-admin domain hold NAME --reason TEXT\n"
        )
    }

    /// Whether the import adds to the TLD that a name is in.
    pub fn imports_into(&self, name: &str) -> bool {
        let zone = self.tld_of(name);
        self.served_tlds.contains_key(zone)
            && (self.domains_by_tld.contains_key(zone) || self.reserved_tlds.contains(zone))
    }

    /// The TLDs that the import adds to.
    pub fn target_tlds(&self) -> Vec<String> {
        let is_filled =
            |zone: &&String| self.domains_by_tld.contains_key(*zone) || self.reserved_tlds.contains(*zone);
        self.served_tlds.keys().filter(is_filled).cloned().collect()
    }
}

/// [`RecordSource::audit`], with a thread that parses ahead of `visit`.
fn audit_ahead(
    source: &RecordSource,
    visit: impl FnMut(ParsedRecord) -> Result<(), CliError>,
) -> Result<SourceReport, CliError> {
    let (sender, receiver) = mpsc::sync_channel(READ_AHEAD);
    let parse = move || {
        let mut records = Vec::new();
        let report = source.audit(|record| {
            records.push(record);
            if records.len() == BATCH_OBJECTS {
                sender.send(std::mem::take(&mut records)).map_err(|_| stopped())?;
            }
            Ok(())
        });
        sender.send(records).map_err(|_| stopped())?;
        report
    };

    thread::scope(|scope| {
        let parser = scope.spawn(parse);
        receiver.into_iter().flatten().try_for_each(visit)?;
        parser.join().map_err(|_| stopped())?
    })
}

/// Every registrar that an object names.
pub fn registrars(provenance: &RecordMeta) -> impl Iterator<Item = &String> {
    let transfer = provenance.transfer.iter().flat_map(|it| [&it.gaining, &it.acting]);
    [&provenance.registrar].into_iter().chain(&provenance.creator).chain(&provenance.updater).chain(transfer)
}
