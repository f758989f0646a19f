//! Breaks each declaration, in the same way on all nodes. The states come from the histories of released versions, which
//! write every table, and from random ones.
//!
//! Each check is broken and repaired once. Then each seed breaks some of them again, and lets a year pass before the
//! repair.

use super::trusting_store;
use crate::{
    compatibility,
    fixture::*,
    idn_variants::{ascii, upload_table},
    random_commands::generator::{event, log_of},
    refusals::domain_lifecycle::renew,
    webhooks,
    zone::publication::{published, served},
};
use proptest::{
    collection::vec,
    strategy::{Strategy, ValueTree},
    test_runner::{Config, RngAlgorithm, TestRng, TestRunner},
};
use registry::{
    Actor, Command, ContactId, DomainName, Outcome, Reply, Request, StampedRequest, Timestamp,
    billing::{TokenCreate, TokenHash, TokenTerms},
    domain,
    engine::{
        apply::{CommittedEntry, apply_batch},
        feature_level::OLDEST_SERVED,
        journal,
        scheduler::{TICK_MAX, TaskTarget},
        tables::{
            CASE_QUEUE, COUNTED_OBJECT, DOMAIN_CONTACT, DUE_HEAD, HOST_SUFFIX, IDEMPOTENCY_HEAD, JOURNAL,
            LEDGER_SUM, REFERENCE, REGISTRAR_JOURNAL, SPONSORED,
        },
    },
    indexes::{self, IndexBuild},
    integrity::{self, Check, Finding, Report},
    tld::{self, DataModel, Policy, PolicySet, ReservationType},
    zone::ZoneFollower,
};
use std::{
    collections::BTreeMap,
    ops::Bound,
    panic::{AssertUnwindSafe, catch_unwind},
};
use storage::{RawKey, Read, StorageError, Store, TableMeta, View, codec, digest_offset};
use test_support::Rng;

/// So many seeds in a row break each check once.
const SEEDS_FOR_ALL: u64 = 50;
/// These tasks last only in a state with hundreds of findings or thousands of domains, so they have tests of their own.
const RARE_DEADLINES: [&str; 2] = ["data_repair.deadline", "attribute_scan.deadline"];
/// One check covers all tables of the index build.
const INDEX_TOTALS: &str = "index_build.totals";
const BYSTANDER: &str = "shop.bystander";

/// A row that is removed or overwritten.
#[derive(Clone, Debug)]
struct Fault {
    table: TableMeta,
    key: RawKey,
    value: Option<Vec<u8>>,
}

/// A history, and a fault that breaks a check at its end.
#[derive(Clone)]
struct Site {
    log: Vec<CommittedEntry>,
    fault: Fault,
    is_random: bool,
}

/// Sites by the name of their check.
type Sites = BTreeMap<String, Site>;

#[test]
fn each_broken_declaration_is_found_and_harms_nothing_else() {
    let count = test_support::by_size(2, 10);
    let checks = checks_and_built_tables();
    let sites = sites_of_all(&checks);
    let mut failed = Vec::new();
    let mut attempt = |case: String, site: &Site, test: &mut dyn FnMut()| {
        if catch_unwind(AssertUnwindSafe(test)).is_err() {
            eprintln!("^ {case}, with {:?} after {} entries", site.fault, site.log.len());
            failed.push(case);
        }
    };

    for (name, site) in &sites {
        attempt(name.clone(), site, &mut || {
            let mut cluster = Cluster::replay(site, 1);
            let report = cluster.plant(name, &site.fault);
            cluster.repair(&report, Some((name.as_str(), &site.fault)));
        });
    }

    let mut bystanders = 0;
    for seed in test_support::seeds(count) {
        let mut rng = Rng::new(seed);
        let own = checks.iter().zip(0u64..).filter(|(_, n)| n % SEEDS_FOR_ALL == seed % SEEDS_FOR_ALL);
        let own: Vec<&Check> = own.map(|(check, _)| check).collect();
        let mut fresh = Sites::new();
        for _ in 0..3 {
            let log = random_log(&mut rng);
            let from = rng.index(log.len());
            add_sites(&mut fresh, &own, &log, Some(from), &mut rng);
        }

        for check in own {
            let Some(site) = fresh.get(&check.name).or_else(|| sites.get(&check.name)) else { continue };
            attempt(format!("{} in seed {seed}", check.name), site, &mut || {
                bystanders += usize::from(live_with(check, site, &random_log(&mut rng)));
            });
        }
    }

    let unbroken = unbroken(&checks, &sites);
    assert!(failed.is_empty(), "failed: {failed:?}; never broken: {unbroken:?}");
    test_support::assert_reached(unbroken.is_empty(), &unbroken.join(", "));
    test_support::assert_reached(bystanders > 0, "an unrelated domain");
}

/// All checks, and [`INDEX_TOTALS`] once more for each table to break, with that table's name after a space.
fn checks_and_built_tables() -> Vec<Check> {
    let built = [
        SPONSORED.meta(),
        HOST_SUFFIX.meta(),
        REFERENCE.meta(),
        CASE_QUEUE.meta(),
        REGISTRAR_JOURNAL.meta(),
        LEDGER_SUM.meta(),
        // stands for the counts of links, which only large objects have
        DOMAIN_CONTACT.meta(),
    ];
    let copies = built.map(|table| {
        let mut check = integrity::checks().into_iter().find(|check| check.name == INDEX_TOTALS).unwrap();
        check.name = format!("{INDEX_TOTALS} {}", table.name);
        check.compared = table;
        check
    });
    integrity::checks().into_iter().chain(copies).collect()
}

fn unbroken<'c>(checks: &'c [Check], sites: &Sites) -> Vec<&'c str> {
    let names = checks.iter().map(|check| check.name.as_str());
    names.filter(|name| !sites.contains_key(*name) && !RARE_DEADLINES.contains(name)).collect()
}

/// Plants a fault, and runs commands, a year of deadlines, a scrub, a backup and a restore before the repair. Returns
/// whether there was an unrelated domain to watch.
fn live_with(check: &Check, site: &Site, commands: &[CommittedEntry]) -> bool {
    let mut cluster = Cluster::replay(site, 2);
    let mut bystander = site.is_random.then(|| cluster.add_bystander()).flatten();
    // Overdue tasks that ran meanwhile may have removed what the fault breaks.
    if !is_broken_by(check, &cluster.view(), std::slice::from_ref(&site.fault)) {
        cluster = Cluster::replay(site, 2);
        bystander = None;
    }
    cluster.plant(&check.name, &site.fault);

    // A publication has a position in its own journal, and an early repair would end the test.
    let requests = commands.iter().rev().filter_map(|step| step.entry.as_ref()).map(|entry| &entry.request);
    let requests =
        requests.filter(|it| !matches!(it.command, Command::ZonePublish(_) | Command::DataRepair(_)));
    let requests: Vec<&Request> = requests.take(60).map(AsRef::as_ref).collect();
    for request in requests.iter().rev() {
        cluster.run(&request.by, request.command.clone());
        cluster.now = cluster.now.plus_ms(400 * DAY / requests.len() as i64);
        cluster.settle();
    }
    cluster.scrub();
    cluster.restore_last_node();

    if let Some(sponsor) = &bystander {
        let expiry = domain::find_effective(&cluster.view(), &name(BYSTANDER)).unwrap().unwrap().expiry;
        assert!(matches!(cluster.run(sponsor, renew(BYSTANDER, &expiry.date(), 1)), Outcome::Done(_)));
        cluster.settle();
        assert!(published(&cluster.view(), &name("bystander")).contains_key(&name(BYSTANDER)));
    }
    let report = cluster.check();
    cluster.repair(&report, None);
    bystander.is_some()
}

pub fn random_log(rng: &mut Rng) -> Vec<CommittedEntry> {
    let seed: Vec<u8> = (0..4).flat_map(|_| rng.next_u64().to_be_bytes()).collect();
    let mut runner =
        TestRunner::new_with_rng(Config::default(), TestRng::from_seed(RngAlgorithm::ChaCha, &seed));
    log_of(&vec(event(), 60..90).new_tree(&mut runner).unwrap().current())
}

/// Ends with what the other histories hardly have: a sealed URL, a host attribute below another domain, a token for one
/// registrar, a drop fee, and a change of IDN tables that takes several steps.
fn log_with_rare_rows() -> Vec<CommittedEntry> {
    let mut log = log_of(&[]);
    let store = trusting_store();
    apply_batch(&store, &log).unwrap();

    let token = TokenCreate {
        hash: TokenHash::new("rare"),
        tld: "example".into(),
        terms: TokenTerms { labels: vec!["held".into()], ..TokenTerms::default() },
        registrars: vec!["gamma".into()],
        uses: 1,
    };
    let old = tld::by_name(&store.view(), &name("example")).unwrap().unwrap();
    let (reference, upload) = upload_table("de");
    let policy = Policy { idn: vec![reference], ..old.policy };
    let change = PolicySet { tld: "example".into(), revision: old.row, policy, checked_at: None };
    let labels =
        (0..510).map(|number| reserve_label(&ascii(&format!("ü{number}")), ReservationType::Reserved));
    let of_staff =
        labels.chain([Command::TokenCreate(Box::new(token)), upload, Command::PolicySet(Box::new(change))]);

    let webhook = (ALPHA, webhooks::add_sealed(1 << 50));
    let policy = Policy { hosts: tld::HostModel::Attributes, ..Policy::default() };
    let rare_tld = create_tld(tld::TldCreate { policy, ..new_tld("rare", DataModel::Minimum, &[], "RARE") });
    let name_servers = host_attribute("ns.other.rare", &[]);
    let dependent = create(domain::DomainCreate { name_servers, ..domain("a.rare") });
    for (by, command) in [webhook, (operator(), rare_tld), (ALPHA, dependent)]
        .into_iter()
        .chain(crate::billing::drop_fee::release_commands())
        .chain(crate::billing::corrected_invoices::shortest_history().map(|command| (operator(), command)))
        .chain(of_staff.map(|command| (operator(), command)))
    {
        let step = committed(log.len() as u64 + 1, START, &by, command);
        let outcomes = apply_batch(&store, std::slice::from_ref(&step)).unwrap();
        assert!(matches!(outcomes[..], [Some(Outcome::Done(_))]), "{outcomes:?} of {step:?}");
        log.push(step);
    }
    log
}

fn committed(index: u64, at: Timestamp, by: &Actor, command: Command) -> CommittedEntry {
    let request =
        Request { svtrid: svtrid((1 << 40) + index), issued: at, by: by.clone(), command, credential: None };
    CommittedEntry {
        index,
        meta: index.to_be_bytes().into(),
        entry: Some(StampedRequest { at, request: request.into() }),
    }
}

fn sites_of_all(checks: &[Check]) -> Sites {
    let mut rng = Rng::new(test_support::seed());
    let all: Vec<&Check> = checks.iter().collect();
    let mut sites = Sites::new();

    // Random histories come first, because only they get an unrelated domain.
    let mut kept = compatibility::logs(test_support::by_size(1, usize::MAX));
    for count in 0..200 {
        if count == 20 {
            kept.drain(..).for_each(|log| add_sites(&mut sites, &all, &log, None, &mut rng));
            let log = log_with_rare_rows();
            add_sites(&mut sites, &all, &log, Some(log.len() - 1), &mut rng);
        }
        if unbroken(checks, &sites).is_empty() {
            break;
        }
        let log = random_log(&mut rng);
        add_sites(&mut sites, &all, &log, Some(0), &mut rng);
    }
    sites
}

/// Looks for a site of each check that has none yet. `random_from`: for a random history, where to begin.
fn add_sites(
    sites: &mut Sites,
    checks: &[&Check],
    log: &[CommittedEntry],
    random_from: Option<usize>,
    rng: &mut Rng,
) {
    let store = trusting_store();
    let mut tried = BTreeMap::new();
    for (position, step) in log.iter().enumerate() {
        apply_batch(&store, std::slice::from_ref(step)).unwrap();
        if position < random_from.unwrap_or_default() {
            continue;
        }

        let view = store.view();
        for check in checks {
            if sites.contains_key(&check.name) {
                continue;
            }

            // Every command changes the journal, which is no reason to try again.
            let compared = if check.compared == JOURNAL.meta() { check.scanned } else { check.compared };
            let revisions = [check.scanned, compared].map(|table| view.revision(table).unwrap());
            if tried.insert(check.name.as_str(), revisions) == Some(revisions) {
                continue;
            }
            if let Some(fault) = find_fault(check, &view, rng) {
                let site = Site { log: log[..=position].to_vec(), fault, is_random: random_from.is_some() };
                sites.insert(check.name.clone(), site);
            }
        }
    }
}

fn find_fault(check: &Check, view: &View, rng: &mut Rng) -> Option<Fault> {
    let db = view.draft();
    let rows = |table| db.raw_rows(table, Bound::Unbounded).map(Result::unwrap);
    // an empty table breaks nothing
    rows(check.scanned).next()?;

    let late = i64::MAX / 2;
    let head = |table, value| vec![Fault { table, key: RawKey::of(&0u8), value: Some(value) }];
    let copy = |((_, value), id): ((RawKey, Vec<u8>), u64)| Fault {
        table: check.scanned,
        key: RawKey::of(&(id + (1 << 40))),
        value: Some(value),
    };
    // A contact that is marked as counted lacks all its counts.
    let mark = |key: Result<(ContactId, DomainName), StorageError>| Fault {
        table: COUNTED_OBJECT.meta(),
        key: RawKey::of(&key.unwrap().0.0),
        value: Some(codec::encode_record(&1u64)),
    };
    let mut faults: Vec<Fault> = match check.name.as_str() {
        "index_build.totals domain_contact" => db.keys(&DOMAIN_CONTACT, ..).map(mark).collect(),
        "due_head.first" => head(DUE_HEAD.meta(), codec::encode_record(&(late, 0u8, TaskTarget::DataRepair))),
        "idempotency_key.head" => head(IDEMPOTENCY_HEAD.meta(), codec::encode_record(&late.cast_unsigned())),
        name if name.ends_with(".unique") => rows(check.scanned).zip(0u64..).map(copy).collect(),
        _ => rows(check.compared).map(|(key, _)| Fault { table: check.compared, key, value: None }).collect(),
    };

    // If all together break nothing, none does. That is wrong only if they also remove the rows with the links.
    if faults.is_empty() || check.scanned != check.compared && !is_broken_by(check, view, &faults) {
        return None;
    }
    let first = rng.index(faults.len());
    faults.rotate_left(first);
    faults.into_iter().find(|fault| is_broken_by(check, view, std::slice::from_ref(fault)))
}

fn is_broken_by(check: &Check, view: &View, faults: &[Fault]) -> bool {
    let mut draft = view.draft();
    for fault in faults {
        draft.set_raw(fault.table, &fault.key, fault.value.clone()).unwrap();
    }
    draft.keep();
    !integrity::check_with(&draft.into_view(), std::slice::from_ref(check)).unwrap().findings.is_empty()
}

/// Nodes that apply one log. An error of any of them is a stopped node, and fails the test.
struct Cluster {
    nodes: Vec<Store>,
    now: Timestamp,
    follower: ZoneFollower,
}

impl Cluster {
    fn replay(site: &Site, nodes: usize) -> Cluster {
        let nodes: Vec<Store> = (0..nodes).map(|_| trusting_store()).collect();
        for node in &nodes {
            apply_batch(node, &site.log).unwrap();
        }
        let now = Timestamp(nodes[0].view().header().state_time);
        let mut cluster = Cluster { nodes, now, follower: ZoneFollower::default() };
        // The next raise would run the overdue tasks, whose rows a site may be about.
        cluster.run(&operator(), raise_level(OLDEST_SERVED));
        cluster
    }

    fn view(&self) -> View {
        self.nodes[0].view()
    }

    fn check(&self) -> Report {
        integrity::check_view(&self.nodes[self.nodes.len() - 1].view()).unwrap()
    }

    fn run(&mut self, by: &Actor, command: Command) -> Outcome {
        let steps = [committed(self.view().header().index + 1, self.now, by, command)];
        let mut results = Vec::new();
        for node in &self.nodes {
            results
                .push((apply_batch(node, &steps).unwrap().remove(0).unwrap(), node.view().header().clone()));
        }
        assert!(results.iter().all(|result| *result == results[0]), "the nodes differ: {results:?}");
        results.remove(0).0
    }

    /// Does what the leader does: builds the indexes, builds the indexes, runs the tasks that are due, and publishes the zones.
    fn settle(&mut self) {
        while !indexes::has_journal(&self.view()).unwrap() {
            let outcome = self.run(&Actor::System, crate::indexes::build(IndexBuild::ROWS_MAX));
            assert_eq!(outcome, Outcome::Done(Reply::Ok));
        }

        while !indexes::has_journal(&self.view()).unwrap() {
            let build = Command::IndexBuild(IndexBuild { rows: IndexBuild::ROWS_MAX });
            assert_eq!(self.run(&Actor::System, build), Outcome::Done(Reply::Ok));
        }

        let mut ticks = (0..500).map(|_| self.run(&Actor::System, Command::Tick { limit: TICK_MAX }));
        assert!(ticks.any(|outcome| matches!(outcome, Outcome::Done(Reply::Ticked { more: false, .. }))));

        for _ in 0..20 {
            let view = self.view();
            let step = self.follower.step(&view).unwrap();
            if step.publish.is_empty() && !step.more {
                break;
            }
            for publish in step.publish {
                self.run(&Actor::System, Command::ZonePublish(Box::new(publish)));
            }
        }
    }

    /// Registers a domain that shares nothing with the history's objects, and returns its sponsor.
    fn add_bystander(&mut self) -> Option<Actor> {
        let created = self.run(&operator(), create_registrar(registrar("bystander")));
        let Outcome::Done(Reply::RegistrarCreated { id }) = created else { return None };
        let sponsor = Actor::Registrar(id);
        let host = "ns.bystander.invalid";
        self.run(&operator(), create_tld(served(new_tld("bystander", DataModel::Minimum, &[], "BY"))));
        self.run(&sponsor, create_host(host, &[]));
        let created = self.run(&sponsor, create_delegated(BYSTANDER, &[host]));
        self.settle();
        matches!(created, Outcome::Done(_)).then_some(sponsor)
    }

    /// Returns what the checks find afterwards.
    fn plant(&mut self, check: &str, fault: &Fault) -> Report {
        for node in &self.nodes {
            let mut tx = node.begin();
            tx.set_raw(fault.table, &fault.key, fault.value.clone()).unwrap();
            let header = tx.header().clone();
            tx.commit(header.index, header.meta);
        }
        let check = check.split_once(' ').map_or(check, |(check, _)| check);
        let report = self.check();
        assert!(report.findings.iter().any(|finding| finding.check == check), "{check} finds nothing");
        report
    }

    /// A digest that misses its rows must do so equally on all nodes, which then accept that.
    fn scrub(&self) {
        let offset = digest_offset(&self.view()).unwrap();
        for node in &self.nodes {
            while node.freeze() || node.stats().flushing_rows > 0 || node.publish_flush() {
                node.flush(Some(u64::MAX)).unwrap();
            }
            if offset != 0 {
                assert!(matches!(node.scrub(&mut |_| true), Err(StorageError::DigestMismatch { .. })));
                node.accept_digest_offset(offset).unwrap();
            }
            node.scrub(&mut |_| true).unwrap();
        }
    }

    /// A backup is a snapshot of what the scrub has flushed.
    fn restore_last_node(&mut self) {
        let snapshot = self.nodes[0].snapshot();
        let mut backup = Vec::new();
        snapshot.write(&mut backup).unwrap();
        let restored = trusting_store();
        restored.import(&mut backup.as_slice(), snapshot.header()).unwrap();

        journal::rebuild(&restored).unwrap();
        self.nodes.pop();
        self.nodes.push(restored);
    }

    /// `before`: what the checks find now. `planted`: the check and its fault, if nothing has happened since.
    fn repair(&mut self, before: &Report, planted: Option<(&str, &Fault)>) {
        if !before.repair.is_empty() {
            let outcome = self.run(&operator(), Command::DataRepair(Box::new(before.repair.clone())));
            assert_eq!(outcome, Outcome::Done(Reply::Ok));
        }

        if let Some((check, fault)) = planted
            && before
                .findings
                .iter()
                .any(|finding| finding.check == check && finding.remedy == "adds the entry")
        {
            assert!(self.view().draft().has_raw(fault.table, &fault.key).unwrap(), "the entry is not back");
        }
        let was_reported = |left: &Finding| {
            let is_same = |old: &Finding| (&old.check, &old.row) == (&left.check, &left.row);
            before.findings.iter().any(|old| !old.is_repairable && is_same(old))
        };
        let left = self.check().findings;
        assert!(left.iter().all(was_reported), "before: {:#?}\nafter: {left:#?}", before.findings);

        // Tasks can fail again only because of what waits for a person.
        self.settle();
        let mut left = self.check().findings;
        left.retain(|finding| before.reported == 0 || finding.check == INDEX_TOTALS);
        assert!(left.is_empty(), "before: {:#?}\nafter the tasks: {left:#?}", before.findings);
    }
}
