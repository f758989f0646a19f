//! What the files have: names, zones and counts.

use super::{
    Files,
    adapt::loses_hold,
    notes::{Notes, Reading, note},
    parts::PART_BYTES,
    report::Line,
};
use crate::answer::Stop;
use admin::wire::{ImportEffect::Ignored, ImportZone};
use escrow::{Found, Kind, Object, Past, Place, Source};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    hash::{DefaultHasher, Hash, Hasher},
};

/// Everything that is needed to know before the objects are sent. It holds little more than names.
#[derive(Debug, Default)]
pub struct Index {
    /// A hash of each object, by kind and name.
    objects: BTreeMap<Kind, HashMap<String, u64>>,
    /// Objects that are there several times, always the same.
    pub repeated: HashSet<(Kind, String)>,
    /// Objects that were read, but are among the `lost`.
    pub unusable: HashSet<(Kind, String)>,
    /// Objects that can't be read or sent, contradict each other, or are announced and missing.
    pub lost: Vec<Line>,
    unreadable: BTreeSet<Kind>,
    /// The names of the files' registrars, by clID in lower case.
    pub registrars: BTreeMap<String, String>,
    /// How many objects each registrar has here. Those that only made or changed something have none.
    pub used: BTreeMap<String, u64>,
    /// Domains by zone. Those in no zone of the registry are under the name after their first label.
    pub zones: BTreeMap<String, u64>,
    /// Domains with hosts below them.
    pub parents: HashSet<String>,
    /// The addresses of hosts in zones with host attributes.
    pub glue: HashMap<String, Vec<String>>,
    /// The price classes of reserved names.
    pub classes: HashMap<String, String>,
    pub counts: BTreeMap<Kind, u64>,
    /// How many objects the files say that they have.
    pub promised: Vec<(Kind, u64)>,
    /// Domains with DS records or keys.
    pub signed: u64,
    /// Domains whose only hold is a computed one, which is not imported.
    held: Vec<String>,
    /// The zones of the registry.
    pub served: BTreeMap<String, ImportZone>,
    /// The zones of the reserved names.
    listed: BTreeSet<String>,
    pub reading: Reading,
}

impl Index {
    /// `notes` gets the objects that are left out.
    pub fn of(
        zones: Vec<ImportZone>,
        files: &Files,
        source: &Source,
        notes: &mut Notes,
    ) -> Result<Index, Stop> {
        let served = zones.into_iter().map(|zone| (zone.name.clone(), zone)).collect();
        let mut index = Index { served, ..Index::default() };
        let mut present = BTreeMap::<Kind, u64>::new();
        let audit = source.audit::<Stop>(|Found { place, kind, object }| {
            *present.entry(kind).or_default() += 1;
            match object {
                Ok(object) => index.add(files, &place, object, notes)?,
                Err(why) => index.lost.push(Line::new(&place, kind, "", why)),
            }
            Ok(())
        })?;
        let header = Place { file: files.path.display().to_string().into(), line: 0 };
        for (kind, announced) in &audit.summary.counts {
            let count = present.get(kind).copied().unwrap_or_default();
            if count < *announced {
                let what = format!("the header announces {announced}, but the deposit has only {count}");
                index.lost.push(Line::new(&header, *kind, "", what));
            }
        }
        index.lost.retain(|line| line.kind != Kind::Contact || !files.without_contacts);
        index.unreadable =
            index.lost.iter().filter(|line| line.name.is_empty()).map(|line| line.kind).collect();
        index.reading = Reading::of(&audit);
        index.promised = audit.summary.counts;
        if index.zones.is_empty() && index.listed.is_empty() && index.lost.is_empty() {
            let chosen = if files.zone.is_empty() { "" } else { " in the zones that --zone names" };
            let why = format!("the files have no domains{chosen}\n{}", index.reading.text());
            return Err(Stop::Failed(why.trim_end().to_owned()));
        }
        Ok(index)
    }

    fn add(
        &mut self,
        files: &Files,
        place: &Place,
        mut object: Object,
        notes: &mut Notes,
    ) -> Result<(), Stop> {
        let (kind, name, mut own) = (object.kind(), object.name(), Vec::new());
        if !files.adapt(&mut object, &mut own) {
            return notes.add(place, kind, &name, own);
        }
        if !self.takes(files, &object) {
            return notes.add(place, kind, &name, vec![note(Ignored, "is in another zone (--zone)")]);
        }
        *self.counts.entry(kind).or_default() += 1;
        let json = serde_json::to_vec(&object).map_err(|cause| Stop::Failed(cause.to_string()))?;
        let mut hasher = DefaultHasher::new();
        json.hash(&mut hasher);
        let fault = match self.objects.entry(kind).or_default().insert(name.clone(), hasher.finish()) {
            Some(hash) if hash == hasher.finish() => {
                self.repeated.insert((kind, name.clone()));
                return notes.add(
                    place,
                    kind,
                    &name,
                    vec![note(Ignored, "is there again, with the same values")],
                );
            }
            Some(_) => "is there twice, with different values: remove the wrong one".to_owned(),
            None => {
                self.learn(&name, &object);
                if json.len() <= PART_BYTES {
                    return Ok(());
                }
                format!("has {} bytes, and an object can have {PART_BYTES}", json.len())
            }
        };
        self.lost.push(Line::new(place, kind, &name, fault));
        self.unusable.insert((kind, name));
        Ok(())
    }

    fn learn(&mut self, name: &str, object: &Object) {
        match object {
            Object::Registrar(registrar) => {
                self.registrars.insert(name.to_owned(), registrar.name.clone());
            }
            Object::Reserved(reserved) => {
                self.listed.insert(self.zone(name).to_owned());
                self.classes.extend(reserved.class.clone().map(|class| (name.to_owned(), class)));
            }
            Object::Contact(contact) => self.refer(&contact.past),
            Object::Host(host) => {
                self.refer(&host.past);
                self.parents.extend(self.above(name).map(str::to_owned));
                if self.policy(name).is_some_and(|zone| zone.has_host_attributes) {
                    self.glue.insert(name.to_owned(), host.addresses.clone());
                }
            }
            Object::Domain(domain) => {
                self.refer(&domain.past);
                if loses_hold(&domain.past) {
                    self.held.push(name.to_owned());
                }
                self.signed += u64::from(!domain.ds.is_empty() || !domain.keys.is_empty());
                *self.zones.entry(self.zone(name).to_owned()).or_default() += 1;
            }
        }
    }

    /// Whether the files have an object. `name` is in lower case.
    pub fn has(&self, kind: Kind, name: &str) -> bool {
        self.objects.get(&kind).is_some_and(|names| names.contains_key(name))
    }

    /// Whether some rows of this kind can't be read, or are missing.
    pub fn has_unreadable(&self, kind: Kind) -> bool {
        self.unreadable.contains(&kind)
    }

    pub fn names(&self, kind: Kind) -> impl Iterator<Item = &String> {
        self.objects.get(&kind).into_iter().flat_map(HashMap::keys)
    }

    /// Whether an object belongs to the zones that were asked for.
    pub fn takes(&self, files: &Files, object: &Object) -> bool {
        if files.zone.is_empty() || !matches!(object, Object::Domain(_) | Object::Reserved(_)) {
            return true;
        }
        let name = object.name();
        files.zone.iter().any(|zone| zone.trim_matches('.').eq_ignore_ascii_case(self.zone(&name)))
    }

    fn refer(&mut self, past: &Past) {
        *self.used.entry(past.registrar.clone()).or_default() += 1;
        for other in registrars(past) {
            if !self.used.contains_key(other) {
                self.used.insert(other.clone(), 0);
            }
        }
    }

    /// The longest zone of the registry above a name; else what follows the first label.
    fn zone<'n>(&self, name: &'n str) -> &'n str {
        let above = suffixes(name).skip(1).find(|suffix| self.served.contains_key(*suffix));
        above.or_else(|| suffixes(name).nth(1)).unwrap_or(name)
    }

    /// The zone of the registry that a name is in.
    pub fn policy(&self, name: &str) -> Option<&ImportZone> {
        self.served.get(self.zone(name))
    }

    /// The superordinate domain of a host, if that is in a zone of the registry with host objects.
    pub fn above<'n>(&self, host: &'n str) -> Option<&'n str> {
        let mut below = None;
        for suffix in suffixes(host) {
            if let Some(zone) = self.served.get(suffix) {
                return below.filter(|_| !zone.has_host_attributes);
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
             To keep a name out, before `import end`: namingo-admin domain hold NAME --reason TEXT\n"
        )
    }

    /// Whether the import fills the zone that a name is in.
    pub fn fills(&self, name: &str) -> bool {
        let zone = self.zone(name);
        self.served.contains_key(zone) && (self.zones.contains_key(zone) || self.listed.contains(zone))
    }

    /// The zones that the import fills.
    pub fn filled(&self) -> Vec<String> {
        let is_filled = |zone: &&String| self.zones.contains_key(*zone) || self.listed.contains(*zone);
        self.served.keys().filter(is_filled).cloned().collect()
    }
}

/// Every registrar that an object names.
pub fn registrars(past: &Past) -> impl Iterator<Item = &String> {
    let transfer = past.transfer.iter().flat_map(|it| [&it.gaining, &it.acting]);
    [&past.registrar].into_iter().chain(&past.creator).chain(&past.updater).chain(transfer)
}

/// `a.b.c`, `b.c`, `c`
fn suffixes(name: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(name), |name| name.split_once('.').map(|(_, rest)| rest))
}
