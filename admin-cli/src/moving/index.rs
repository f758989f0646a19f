//! What the files have: names, zones, and what refers to what.

use super::{
    Files,
    report::{Line, Lines},
};
use crate::answer::Stop;
use admin::{Client, wire::TldList};
use escrow::{Kind, Object, Past, Place, Source};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// Everything that is needed to know before the objects are sent. It holds names only.
#[derive(Debug, Default)]
pub struct Index {
    pub contacts: HashSet<String>,
    /// Whether each host has an address.
    pub hosts: HashMap<String, bool>,
    pub domains: HashSet<String>,
    /// Registrars of the files, and their names.
    pub registrars: BTreeMap<String, String>,
    /// How many objects each registrar has here. Those that only made or changed something have none.
    pub used: BTreeMap<String, u64>,
    /// Domains by zone. Those in no zone of the registry are under the name after their first label.
    pub zones: BTreeMap<String, u64>,
    /// Domains with hosts below them.
    pub parents: HashSet<String>,
    pub counts: BTreeMap<Kind, u64>,
    /// How many objects the files say that they have.
    pub promised: Vec<(Kind, u64)>,
    /// Objects that can't be read, or are announced and missing.
    pub lost: Vec<Line>,
    /// Domains whose only hold is a computed one, which is not imported.
    held: Vec<String>,
    /// The zones of the registry.
    pub served: BTreeSet<String>,
}

impl Index {
    pub async fn of(client: &Client, files: &Files, source: &Source) -> Result<Index, Stop> {
        let served = client.call(&TldList {}).await?.into_iter().map(|tld| tld.name).collect();
        let mut index = Index { served, ..Index::default() };
        let mut present = BTreeMap::<Kind, u64>::new();
        let summary = source.read::<Stop>(&Kind::ALL, |found| {
            *present.entry(found.kind).or_default() += 1;
            match found.object.map(|object| files.adapt(object)) {
                Ok(Some(object)) => index.add(files, &object),
                Ok(None) => {}
                Err(why) => index.lost.push(Line::new(&found.place, found.kind, "", why)),
            }
            Ok(())
        })?;
        let header = Place { file: files.path.display().to_string().into(), line: 0 };
        for (kind, announced) in &summary.counts {
            let count = present.get(kind).copied().unwrap_or_default();
            if count < *announced {
                let what = format!("the header announces {announced}, but the deposit has only {count}");
                index.lost.push(Line::new(&header, *kind, "", what));
            }
        }
        index.lost.retain(|line| line.kind != Kind::Contact || !files.without_contacts);
        index.promised = summary.counts;
        Ok(index)
    }

    /// Begins a list of refusals or differences with what is lost.
    pub fn report(&self, files: &Files) -> Result<Lines, Stop> {
        let mut lines = Lines::new(files.list.as_deref())?;
        self.lost.iter().try_for_each(|line| lines.add(line.clone()))?;
        Ok(lines)
    }

    fn add(&mut self, files: &Files, object: &Object) {
        if !self.takes(files, object) {
            return;
        }
        *self.counts.entry(object.kind()).or_default() += 1;
        let name = object.name();
        match object {
            Object::Registrar(registrar) => {
                self.registrars.insert(registrar.id.clone(), registrar.name.clone());
            }
            Object::Contact(contact) => {
                self.refer(&contact.past);
                self.contacts.insert(name);
            }
            Object::Host(host) => {
                self.refer(&host.past);
                self.parents.extend(self.above(&name));
                self.hosts.insert(name, !host.addresses.is_empty());
            }
            Object::Domain(domain) => {
                self.refer(&domain.past);
                if loses_hold(&domain.past.statuses, &domain.past.computed) {
                    self.held.push(name.clone());
                }
                *self.zones.entry(self.zone(&name)).or_default() += 1;
                self.domains.insert(name);
            }
            Object::Reserved(_) => {}
        }
    }

    /// Whether an object belongs to the zones that were asked for.
    pub fn takes(&self, files: &Files, object: &Object) -> bool {
        match object {
            Object::Domain(_) | Object::Reserved(_) => {
                files.zone.is_empty() || files.zone.contains(&self.zone(&object.name()))
            }
            _ => true,
        }
    }

    fn refer(&mut self, past: &Past) {
        *self.used.entry(past.registrar.clone()).or_default() += 1;
        let transfer = past.transfer.iter().flat_map(|it| [&it.gaining, &it.acting]);
        for other in past.creator.iter().chain(&past.updater).chain(transfer) {
            if !self.used.contains_key(other) {
                self.used.insert(other.clone(), 0);
            }
        }
    }

    /// The longest zone of the registry above a name; else what follows the first label.
    fn zone(&self, name: &str) -> String {
        let above = suffixes(name).skip(1).find(|suffix| self.served.contains(*suffix));
        above.or_else(|| suffixes(name).nth(1)).unwrap_or(name).to_owned()
    }

    /// The registrable domain at or above a host, if it is in a zone of the registry.
    pub fn above(&self, host: &str) -> Option<String> {
        let mut below = None;
        for suffix in suffixes(host) {
            if self.served.contains(suffix) {
                return below.map(str::to_owned);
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

    /// The zones that the import fills.
    pub fn filled(&self) -> Vec<String> {
        self.zones.keys().filter(|zone| self.served.contains(*zone)).cloned().collect()
    }
}

fn loses_hold(statuses: &[String], computed: &[String]) -> bool {
    let has = |list: &[String], word: &str| list.iter().any(|status| status == word);
    let stays_out =
        has(statuses, "serverHold") || has(statuses, "clientHold") || has(computed, "pendingDelete");
    has(computed, "serverHold") && !stays_out
}

/// `a.b.c`, `b.c`, `c`
fn suffixes(name: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(name), |name| name.split_once('.').map(|(_, rest)| rest))
}
