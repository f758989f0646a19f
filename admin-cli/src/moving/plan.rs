//! Decides what becomes of every object. `import try` prints this plan, and `import run` sends only what it accepts, so
//! both refuse the same objects.
//!
//! The node judges each object with the rule that imports it. What depends on other objects of the files is decided here.

use super::{
    input::{Input, Item, find, lookup},
    notes::{Note, Notes, note},
    parts::{Parts, Phase},
    references::{Key, check_outside, needs, past},
    report::{Line, Lines},
    rewrite::{LOSES_NAME_SERVER, PURGED_WITH_DOMAIN, Rewrite},
};
use crate::{answer::Stop, output::Progress};
use admin::{
    Client,
    wire::ImportEffect::{Assumed, Changed, Ignored, Purged},
};
use escrow::{Kind, Object, Place, Reserved};
use registry::host::SUBORDINATES_MAX;
use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::Arc,
};

pub struct Plan {
    pub input: Arc<Input>,
    pub refused: Lines,
    pub notes: Notes,
    /// Objects that are here already.
    pub existing: HashSet<Key>,
    pub rewrite: Rewrite,
    /// Registrars that objects name and that don't exist here, with the number of their objects.
    pub missing: BTreeMap<String, u64>,
    /// The open import that would continue.
    resumed: Option<u64>,
    /// Subordinate hosts without an address. No domain can use them.
    without_glue: HashSet<String>,
    /// The registrar of each domain with hosts below it, and the number of those hosts.
    parents: HashMap<String, (String, u16)>,
    iana_ids: HashSet<u32>,
}

/// An object that can come if those that it needs can. Parents and their hosts need each other.
struct Undecided {
    place: Place,
    key: Key,
    needs: Vec<Key>,
    notes: Vec<Note>,
}

impl Plan {
    pub async fn make(
        client: &Client,
        input: Arc<Input>,
        notes: Notes,
        resumed: Option<u64>,
    ) -> Result<Plan, Stop> {
        let used = &input.index.used;
        let here = find(client, lookup(Kind::Registrar, used.keys().cloned())).await?;
        let mut plan = Plan {
            refused: input.lost()?,
            notes,
            existing: HashSet::new(),
            rewrite: Rewrite::of(client, &input).await?,
            missing: used
                .iter()
                .filter(|(id, _)| !here.contains(*id))
                .map(|(id, n)| (id.clone(), *n))
                .collect(),
            resumed,
            without_glue: HashSet::new(),
            parents: HashMap::new(),
            iana_ids: HashSet::new(),
            input: input.clone(),
        };
        let (mut undecided, mut progress, mut checked) = (Vec::new(), Progress::default(), 0);
        let total: u64 = input.index.counts.values().sum();
        for phase in Phase::OBJECTS {
            let mut parts = Parts::of(&input, phase);
            while let Some(items) = parts.next().await? {
                checked += items.len();
                for Item { place, name, object, notes } in plan.judge(client, items).await? {
                    if matches!(phase, Phase::Parents | Phase::Subordinates) {
                        let mut needs = needs(&input.index, &object);
                        needs.retain(|(kind, _)| matches!(kind, Kind::Host | Kind::Domain));
                        undecided.push(Undecided { place, key: (object.kind(), name), needs, notes });
                    } else {
                        plan.notes.add(&place, object.kind(), &name, notes)?;
                    }
                }
                progress.show(&format!("{checked} of {total} objects checked"));
            }
            if phase == Phase::Subordinates {
                plan.decide(std::mem::take(&mut undecided))?;
            }
        }
        plan.note_waiting_hosts()?;
        plan.notes.finish()?;
        Ok(plan)
    }

    /// Why an object can't come, if one of the objects that it needs can't.
    pub fn obstacle(&self, needs: &[Key]) -> Option<String> {
        needs.iter().find_map(|(kind, name)| {
            if self.refused.has(*kind, name) {
                return Some(format!("needs the {kind} {name}, which is refused"));
            }
            let lacks_glue = *kind == Kind::Host && self.without_glue.contains(name);
            lacks_glue
                .then(|| format!("its name server {name} lies in a zone served here and has no address"))
        })
    }

    /// Refuses some items of a part, and returns the others with their notes.
    async fn judge(&mut self, client: &Client, mut items: Vec<Item>) -> Result<Vec<Item>, Stop> {
        let input = self.input.clone();
        let outside = check_outside(client, &input.index, &mut items).await?;
        let mut objects: Vec<Object> = items.iter().filter_map(|item| self.price_of(item)).collect();
        let first = objects.len();
        for item in &mut items {
            let mut object = item.object.clone();
            self.rewrite.apply(&input.index, &mut object, &mut item.notes);
            objects.push(object);
        }
        let tried = input.try_objects(client, self.resumed, objects).await?;
        for found in tried.notes {
            if let Some(item) = found.object.checked_sub(first).and_then(|n| items.get_mut(n)) {
                item.notes.push((found.effect, found.what.into()));
            }
        }
        let mut refused: HashMap<usize, String> = tried.refused.into_iter().collect();
        let mut accepted = Vec::new();
        for ((mut item, outside), n) in items.into_iter().zip(outside).zip(first..) {
            let (kind, exists) = (item.object.kind(), tried.existing.contains(&n));
            let mut fault = refused.remove(&n);
            if let Some(why) = fault.as_mut().filter(|_| kind == Kind::Contact && tried.taken.contains(&n)) {
                *why += " and is another contact: choose a --contact-prefix that gives it a free handle";
            }
            // a host that is here has its domain
            let outside = outside.filter(|_| !exists || kind != Kind::Host);
            let fault = fault.or(outside).or_else(|| self.obstacle(&needs(&input.index, &item.object)));
            if let Some(why) = fault.or_else(|| self.count(&mut item, exists)) {
                self.refused.add(Line::new(&item.place, kind, &item.name, why))?;
                continue;
            }
            if exists {
                item.notes = vec![note(Ignored, "is here already, and keeps the values that it has here")];
                self.existing.insert((kind, item.name.clone()));
            }
            accepted.push(item);
        }
        Ok(accepted)
    }

    /// The entry of the files' premium list that gives a domain its class. An earlier part will have brought it.
    fn price_of(&self, item: &Item) -> Option<Object> {
        let class =
            self.input.index.classes.get(&item.name).filter(|_| item.object.kind() == Kind::Domain)?;
        let reserved =
            Reserved { name: item.name.clone(), class: Some(class.clone()), ..Reserved::default() };
        (!self.refused.has(Kind::Reserved, &item.name)).then_some(Object::Reserved(reserved))
    }

    /// Remembers what later parts depend on. Returns why the object can't come beside those of earlier parts.
    fn count(&mut self, item: &mut Item, exists: bool) -> Option<String> {
        let index = &self.input.index;
        match &item.object {
            Object::Registrar(registrar) if !exists => {
                item.notes
                    .push(note(Assumed, "is new: only --add-registrars creates it, without a password"));
                let repeated = registrar.iana_id.filter(|id| !self.iana_ids.insert(*id));
                return repeated.map(|id| format!("another registrar of the files has the IANA ID {id}"));
            }
            Object::Domain(_) if index.parents.contains(&item.name) => {
                self.parents.insert(item.name.clone(), (past(&item.object)?.registrar.clone(), 0));
            }
            Object::Host(host) => {
                let domain = index.above(&item.name)?;
                if host.addresses.is_empty() && !exists {
                    self.without_glue.insert(item.name.clone());
                }
                let (registrar, hosts) = self.parents.get_mut(domain)?;
                if *hosts == SUBORDINATES_MAX {
                    return Some(format!("{domain} can have {SUBORDINATES_MAX} hosts below it"));
                }
                *hosts += 1;
                if !registrar.eq_ignore_ascii_case(&host.past.registrar) {
                    item.notes.push(note(
                        Changed,
                        "has another registrar than its domain: it gets that of the domain",
                    ));
                }
            }
            _ => {}
        }
        None
    }

    /// Refuses everything that needs a refused object, through chains of any length, and accepts the rest.
    fn decide(&mut self, all: Vec<Undecided>) -> Result<(), Stop> {
        let mut users = HashMap::<&Key, Vec<&Undecided>>::new();
        for object in &all {
            object.needs.iter().for_each(|key| users.entry(key).or_default().push(object));
        }
        let mut unchecked: Vec<&Undecided> = all.iter().rev().collect();
        while let Some(Undecided { place, key, needs, .. }) = unchecked.pop() {
            if let Some(why) = self.obstacle(needs).filter(|_| !self.refused.has(key.0, &key.1)) {
                self.refused.add(Line::new(place, key.0, &key.1, why))?;
                unchecked.extend(users.remove(key).unwrap_or_default());
            }
        }
        let accepted: Vec<_> = all.into_iter().filter(|it| !self.refused.has(it.key.0, &it.key.1)).collect();
        let purged = accepted.iter().filter(|it| it.notes.iter().any(|(effect, _)| *effect == Purged));
        self.rewrite.purged = purged.map(|it| it.key.1.clone()).collect();
        for Undecided { place, key: (kind, name), needs, mut notes } in accepted {
            let is_purged = |host: &str| self.rewrite.is_purged(&self.input.index, host);
            if kind == Kind::Host && is_purged(&name) {
                notes = vec![note(Purged, PURGED_WITH_DOMAIN)];
            } else if kind == Kind::Domain
                && !self.rewrite.purged.contains(&name)
                && needs.iter().any(|(_, host)| is_purged(host))
            {
                notes.push(note(Changed, LOSES_NAME_SERVER));
            }
            self.notes.add(&place, kind, &name, notes)?;
        }
        Ok(())
    }

    /// Says what the end of the import does to the hosts that were here before their zone, and that it doesn't bring.
    fn note_waiting_hosts(&mut self) -> Result<(), Stop> {
        let (index, place) = (&self.input.index, Place { file: "registry".into(), line: 0 });
        let comes = |kind, name: &str| {
            index.has(kind, name) && !self.refused.has(kind, name) && !self.rewrite.purged.contains(name)
        };
        for host in
            index.served.values().flat_map(|zone| &zone.waiting_hosts).filter(|host| index.fills(host))
        {
            let what = match index.above(host).is_some_and(|domain| comes(Kind::Domain, domain)) {
                true if comes(Kind::Host, host) => continue,
                true => {
                    "is here but not in the files: `import end` links it to its domain, without addresses"
                }
                false => {
                    "is here, and its domain does not come: it stays as it is, and `import end` reserves the domain's name"
                }
            };
            self.notes.add(&place, Kind::Host, host, vec![note(Changed, what)])?;
        }
        Ok(())
    }
}
