//! Decides what becomes of every object. `import dry-run` prints this plan, and `import run` sends only what it
//! accepts, so both refuse the same objects.
//!
//! The node validates each object with the rule that imports it. What depends on other objects of the files is decided
//! here.

use super::{
    batches::{Batches, ImportPhase, stopped},
    change_notes::{Note, Notes, note},
    check_references::{ObjectKey, check_external_references, dependencies},
    invalid_values::unreachable_server,
    read_source_files::{ImportSource, SourceItem, find, lookup},
    refusal_lists::{ImportFinding, ImportFindings},
    rewrite::{LOSES_NAME_SERVER, PURGED_WITH_DOMAIN, Rewrite},
};
use crate::output::{Progress, result::CliError};
use admin::Client;
use escrow::{FileLocation, ObjectRecord, RecordKind, ReservedRecord};
use operations::migration::{
    ImportDryRun,
    ImportEffect::{Assumed, Changed, Ignored, Kept, Purged},
};
use registry::host::SUBORDINATES_MAX;
use std::{
    collections::{BTreeMap, HashMap, HashSet, VecDeque},
    sync::Arc,
};
use tokio::task::JoinHandle;

/// How many batches the node checks at once.
const CHECKS_IN_FLIGHT: usize = 3;

const LEAVES_ZONE: &str = "is delegated, but its status or its expiry would take it out of the zone: \
                           correct the files, or remove it from the zone file";

const LOSES_CONTACT: &str = "loses a contact that is refused";
const LOSES_HOST: &str = "loses a name server that is refused, and keeps the others";

pub struct ImportPlan {
    pub input: Arc<ImportSource>,
    pub refused: ImportFindings,
    pub notes: Notes,
    /// Objects that are here already.
    pub existing: HashSet<ObjectKey>,
    pub rewrite: Rewrite,
    /// Registrars that objects name and that don't exist here, with the number of their objects.
    pub missing: BTreeMap<String, u64>,
    /// The open import that would continue.
    resumed: Option<u64>,
    /// Subordinate hosts without an address, in TLDs where no domain can use them.
    without_glue: HashSet<String>,
    /// Refused contacts whose handles belong to others here. Their domains wait for `--contact-prefix`.
    taken: HashSet<String>,
    /// The registrar of each domain with subordinate hosts, and the number of those hosts.
    parents: HashMap<String, (String, u16)>,
    iana_ids: HashSet<u32>,
}

/// An object that can be imported if its dependencies can. Parents and their hosts depend on each other.
struct Undecided {
    location: FileLocation,
    key: ObjectKey,
    needs: Vec<ObjectKey>,
    notes: Vec<Note>,
}

/// A batch that the node is checking.
struct PendingCheck {
    items: Vec<SourceItem>,
    /// For each item, why a reference that leads out of the files is refused.
    outside: Vec<Option<String>>,
    /// The position of the first item in the request. Premium entries come before it.
    first: usize,
    dry_run: JoinHandle<Result<ImportDryRun, CliError>>,
}

impl ImportPlan {
    pub async fn build(
        client: &Client,
        input: Arc<ImportSource>,
        notes: Notes,
        resumed: Option<u64>,
    ) -> Result<ImportPlan, CliError> {
        let used = &input.index.objects_by_registrar;
        let here = find(client, lookup(RecordKind::Registrar, used.keys().cloned())).await?;
        let mut plan = ImportPlan {
            refused: input.lost()?,
            notes,
            existing: HashSet::new(),
            rewrite: Rewrite::build(client, &input).await?,
            missing: used
                .iter()
                .filter(|(id, _)| !here.contains(*id))
                .map(|(id, n)| (id.clone(), *n))
                .collect(),
            resumed,
            without_glue: HashSet::new(),
            taken: HashSet::new(),
            parents: HashMap::new(),
            iana_ids: HashSet::new(),
            input: input.clone(),
        };

        let mut undecided = Vec::new();
        let mut progress = Progress::default();
        let mut checked = 0;
        let total: u64 = input.index.counts.values().sum();
        for phase in ImportPhase::OBJECTS {
            let mut batches = Batches::spawn(&input, phase);
            // A request depends only on earlier phases, so the node has the next ones while this one is decided.
            let mut pending = VecDeque::new();
            loop {
                while pending.len() < CHECKS_IN_FLIGHT
                    && let Some(items) = batches.next().await?
                {
                    pending.push_back(plan.request_check(client, items).await?);
                }
                let Some(check) = pending.pop_front() else { break };

                checked += check.items.len();
                for SourceItem { location, name, object, notes } in plan.decide(check).await? {
                    if matches!(phase, ImportPhase::Parents | ImportPhase::Subordinates) {
                        let mut needs = dependencies(&input.index, &object);
                        needs.retain(|(kind, _)| matches!(kind, RecordKind::Host | RecordKind::Domain));
                        undecided.push(Undecided { location, key: (object.kind(), name), needs, notes });
                    } else {
                        plan.notes.add(&location, object.kind(), &name, notes)?;
                    }
                }
                progress.show(&format!("{checked} of {total} objects checked"));
            }

            // Superordinate domains and their hosts can depend on each other, so both phases are decided together.
            if phase == ImportPhase::Subordinates {
                plan.resolve_dependencies(std::mem::take(&mut undecided))?;
            }
        }

        plan.note_waiting_hosts()?;
        plan.notes.finish()?;
        Ok(plan)
    }

    /// Why an object can't be imported, if one of its dependencies can't.
    pub fn unmet_dependency_of(&self, object: &ObjectRecord) -> Option<String> {
        // Listing them takes time, and most imports refuse nothing.
        if self.refused.count == 0 && self.without_glue.is_empty() {
            return None;
        }
        self.unmet_dependency(&dependencies(&self.input.index, object))
    }

    fn unmet_dependency(&self, needs: &[ObjectKey]) -> Option<String> {
        let has_server =
            needs.iter().any(|(kind, name)| *kind == RecordKind::Host && !self.refused.has(*kind, name));
        needs.iter().find_map(|(kind, name)| {
            // A domain resolves without a contact, and with one of its name servers.
            let is_essential = match kind {
                RecordKind::Contact => self.taken.contains(name),
                RecordKind::Host => !has_server,
                _ => true,
            };
            if self.refused.has(*kind, name) {
                return is_essential.then(|| format!("needs the {kind} {name}, which is refused"));
            }
            let lacks_glue = *kind == RecordKind::Host && self.without_glue.contains(name);
            lacks_glue
                .then(|| format!("its name server {name} is in a TLD of this registry and has no address"))
        })
    }

    /// Gives an object the form in which it is sent: without references to refused objects, and with its [`Rewrite`].
    pub fn prepare(&self, object: &mut ObjectRecord, notes: &mut Vec<Note>) {
        if let ObjectRecord::Domain(domain) = object
            && self.refused.count > 0
        {
            let mut is_lost = |kind: RecordKind, name: &str, what: &'static str| {
                let is_refused = self.refused.has(kind, &name.to_ascii_lowercase());
                if is_refused {
                    note_loss(notes, what, name);
                }
                is_refused
            };
            domain.registrant.take_if(|handle| is_lost(RecordKind::Contact, handle, LOSES_CONTACT));
            domain.contacts.retain(|(_, handle)| !is_lost(RecordKind::Contact, handle, LOSES_CONTACT));
            domain.hosts.retain(|host| !is_lost(RecordKind::Host, host, LOSES_HOST));
        }
        self.rewrite.apply(&self.input.index, object, notes);
    }

    /// Asks the node about a batch, without waiting for its answer.
    async fn request_check(
        &mut self,
        client: &Client,
        mut items: Vec<SourceItem>,
    ) -> Result<PendingCheck, CliError> {
        let input = self.input.clone();
        let outside = check_external_references(client, &input.index, &mut items, &mut self.refused).await?;

        let mut objects: Vec<ObjectRecord> =
            items.iter().filter_map(|item| self.premium_entry(item)).collect();
        let first = objects.len();
        for item in &mut items {
            let mut object = item.object.clone();
            self.prepare(&mut object, &mut item.notes);
            objects.push(object);
        }

        let client = client.clone();
        let resumed = self.resumed;
        let dry_run = tokio::spawn(async move { input.dry_run(&client, resumed, objects).await });
        Ok(PendingCheck { items, outside, first, dry_run })
    }

    /// Refuses some items of a batch, and returns the others with their notes.
    async fn decide(&mut self, check: PendingCheck) -> Result<Vec<SourceItem>, CliError> {
        let PendingCheck { mut items, outside, first, dry_run } = check;
        let dry_run = dry_run.await.map_err(|_| stopped())??;
        for found in dry_run.notes {
            if let Some(item) = found.object.checked_sub(first).and_then(|n| items.get_mut(n)) {
                item.notes.push(note(found.effect, found.what));
            }
        }

        let mut refused: HashMap<usize, String> = dry_run.refused.into_iter().collect();
        let mut accepted = Vec::new();
        for ((mut item, outside), n) in items.into_iter().zip(outside).zip(first..) {
            let kind = item.object.kind();
            let exists = dry_run.existing.contains(&n);
            let mut refusal = refused.remove(&n);
            if let Some(reason) =
                refusal.as_mut().filter(|_| kind == RecordKind::Contact && dry_run.taken.contains(&n))
            {
                *reason += " and is another contact: choose a --contact-prefix that gives it a free handle";
                self.taken.insert(item.name.clone());
            }

            if dry_run.out_of_zone.contains(&n) && self.input.source.is_delegated(&item.name) {
                refusal = Some(LEAVES_ZONE.to_owned());
            }

            // a host that is here has its domain
            let outside = outside.filter(|_| !exists || kind != RecordKind::Host);
            let refusal = refusal.or(outside).or_else(|| self.unmet_dependency_of(&item.object));
            if let Some(reason) = refusal.or_else(|| self.track(&mut item, exists)) {
                self.refused.add(ImportFinding::new(&item.location, kind, &item.name, reason))?;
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

    /// The entry of the files' premium list that gives a domain its class. An earlier batch will have imported it.
    fn premium_entry(&self, item: &SourceItem) -> Option<ObjectRecord> {
        let class =
            self.input.index.classes.get(&item.name).filter(|_| item.object.kind() == RecordKind::Domain)?;
        let reserved = ReservedRecord {
            name: item.name.clone(),
            class: Some(class.clone()),
            ..ReservedRecord::default()
        };
        (!self.refused.has(RecordKind::Reserved, &item.name)).then_some(ObjectRecord::Reserved(reserved))
    }

    /// Records what later batches depend on. Returns why the object conflicts with those of earlier batches.
    fn track(&mut self, item: &mut SourceItem, exists: bool) -> Option<String> {
        let index = &self.input.index;
        match &item.object {
            ObjectRecord::Registrar(registrar) if !exists => {
                item.notes
                    .push(note(Assumed, "is new: only --add-registrars creates it, without a password"));
                let repeated = registrar.iana_id.filter(|id| !self.iana_ids.insert(*id));
                return repeated.map(|id| format!("another registrar of the files has the IANA ID {id}"));
            }
            ObjectRecord::Domain(domain) if index.parents.contains(&item.name) => {
                if !exists && let Some(host) = unreachable_server(index, domain) {
                    return Some(format!(
                        "has no name server that can be reached: {host} has no public address"
                    ));
                }
                self.parents.insert(item.name.clone(), (domain.past.registrar.clone(), 0));
            }
            ObjectRecord::Host(host) => {
                let domain = index.superordinate(&item.name)?;
                if host.addresses.is_empty() && !exists {
                    if index.tld_policy(domain).is_some_and(|tld| tld.has_optional_glue) {
                        item.notes.push(note(Kept, "has no address: resolvers must ask its own domain"));
                    } else {
                        self.without_glue.insert(item.name.clone());
                    }
                }

                let (registrar, hosts) = self.parents.get_mut(domain)?;
                if *hosts == SUBORDINATES_MAX {
                    return Some(format!("{domain} can have {SUBORDINATES_MAX} subordinate hosts"));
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
    fn resolve_dependencies(&mut self, all: Vec<Undecided>) -> Result<(), CliError> {
        let mut dependents = HashMap::<&ObjectKey, Vec<&Undecided>>::new();
        for object in &all {
            object.needs.iter().for_each(|key| dependents.entry(key).or_default().push(object));
        }

        let mut unchecked: Vec<&Undecided> = all.iter().rev().collect();
        while let Some(Undecided { location, key, needs, .. }) = unchecked.pop() {
            if let Some(reason) = self.unmet_dependency(needs).filter(|_| !self.refused.has(key.0, &key.1)) {
                self.refused.add(ImportFinding::new(location, key.0, &key.1, reason))?;
                unchecked.extend(dependents.remove(key).unwrap_or_default());
            }
        }

        let accepted: Vec<_> = all.into_iter().filter(|it| !self.refused.has(it.key.0, &it.key.1)).collect();
        let purged = accepted.iter().filter(|it| it.notes.iter().any(|it| it.effect == Purged));
        self.rewrite.purged = purged.map(|it| it.key.1.clone()).collect();

        for Undecided { location, key: (kind, name), needs, mut notes } in accepted {
            let is_purged = |host: &str| self.rewrite.is_purged(&self.input.index, host);
            if kind == RecordKind::Host && is_purged(&name) {
                notes = vec![note(Purged, PURGED_WITH_DOMAIN)];
            } else if kind == RecordKind::Domain
                && !self.rewrite.purged.contains(&name)
                && needs.iter().any(|(_, host)| is_purged(host))
            {
                notes.push(note(Changed, LOSES_NAME_SERVER));
            }

            // A subordinate host is decided after the domains of this list.
            for (_, host) in needs.iter().filter(|(kind, host)| self.refused.has(*kind, host)) {
                note_loss(&mut notes, LOSES_HOST, host);
            }
            self.notes.add(&location, kind, &name, notes)?;
        }

        Ok(())
    }

    /// Notes what finishing the import does to the hosts that are older than their TLD and are not imported.
    fn note_waiting_hosts(&mut self) -> Result<(), CliError> {
        let index = &self.input.index;
        let location = FileLocation { file: "registry".into(), line: 0 };
        let is_imported = |kind, name: &str| {
            index.has(kind, name) && !self.refused.has(kind, name) && !self.rewrite.purged.contains(name)
        };

        for host in index
            .served_tlds
            .values()
            .flat_map(|zone| &zone.waiting_hosts)
            .filter(|host| index.imports_into(host))
        {
            let what = match index
                .superordinate(host)
                .is_some_and(|domain| is_imported(RecordKind::Domain, domain))
            {
                true if is_imported(RecordKind::Host, host) => continue,
                true => {
                    "is here but not in the files: `import finish` links it to its domain, without addresses"
                }
                false => {
                    "is here, and its domain is not imported: it stays as it is, and `import finish` reserves the domain's name"
                }
            };
            self.notes.add(&location, RecordKind::Host, host, vec![note(Changed, what)])?;
        }

        Ok(())
    }
}

/// A contact can have several roles in a domain, and a host's refusal is looked for twice.
fn note_loss(notes: &mut Vec<Note>, what: &'static str, name: &str) {
    let loss = note(Changed, what).about(name);
    if !notes.contains(&loss) {
        notes.push(loss);
    }
}
