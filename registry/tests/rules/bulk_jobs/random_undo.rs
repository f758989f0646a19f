//! Undo after random histories. All that alpha does is a thief's work. Staff and beta are honest.

use super::{undo::*, *};
use crate::{
    engine::determinism::assert_consistent,
    refusals::domain_lifecycle::{transfer, valid_proof},
    retention::named,
    zone::delegations::cds,
};
use registry::{
    Timestamp,
    billing::Reconciliation,
    bulk::{BulkField, LeftReason},
    contact::{ContactDelete, ContactRole},
    domain::TransferOp,
    types::authinfo::AuthProof,
};
use std::collections::BTreeSet;
use test_support::Rng;

type Key = (String, &'static str);

/// The thief renames a host by putting this before its name.
const RENAMED: &str = "x.";

/// The name that a host had before the thief renamed it. In a list of servers, this is done for each.
fn honest(text: &str) -> String {
    text.replace(RENAMED, "")
}

/// The servers of a delegation, by name, and its DS records.
fn parts(delegation: &str) -> (BTreeSet<String>, &str) {
    let (servers, ds) = delegation.split_once("] ").unwrap();
    (servers.split('"').skip(1).step_by(2).map(str::to_owned).collect(), ds)
}

/// A rename changes the order of a delegation's servers.
fn is_equal(key: &Key, one: &str, other: &str) -> bool {
    if key.1 == "delegation" { parts(one) == parts(other) } else { one == other }
}

/// The one of [`DOMAINS`] that has this name, or is superordinate to it.
fn domain_of(name: &str) -> Option<&'static str> {
    DOMAINS.into_iter().find(|domain| name == *domain || name.ends_with(&format!(".{domain}")))
}

fn host_names(fixture: &Fixture) -> Vec<String> {
    fixture.view().range(&HOST, ..).map(|row| row.unwrap().1.name.to_string()).collect()
}

/// A registry, and what an undo of everything should make of it.
struct History {
    fixture: Fixture,
    rng: Rng,
    began: Timestamp,
    /// For each field its last honest value. Earlier ones follow, if honest changes since then have cancelled out.
    expected: BTreeMap<Key, Vec<String>>,
    /// For each field, the values before its honest changes since the thief's last, each with what was expected then.
    honest_runs: BTreeMap<Key, Vec<(String, Vec<String>)>>,
    stolen: BTreeSet<Key>,
    /// The fields that somebody honest has changed after the thief.
    changed_since: BTreeSet<Key>,
    transferred: BTreeSet<String>,
    /// The domains and honest host names where an honest change has added or kept a server with the thief's name.
    chosen_servers: BTreeSet<(String, String)>,
    has_deleted_contact: bool,
    has_updated_new_contact: bool,
    trace: Vec<String>,
}

impl History {
    fn new(seed: u64) -> History {
        let fixture = registry();
        accept_cds(&fixture);
        History {
            rng: Rng::new(seed),
            began: fixture.now(),
            expected: state(&fixture).into_iter().map(|(key, value)| (key, vec![value])).collect(),
            honest_runs: BTreeMap::new(),
            stolen: BTreeSet::new(),
            changed_since: BTreeSet::new(),
            transferred: BTreeSet::new(),
            chosen_servers: BTreeSet::new(),
            has_deleted_contact: false,
            has_updated_new_contact: false,
            trace: vec![format!("seed {seed}")],
            fixture,
        }
    }

    /// A change, and whether staff can make it too.
    fn random_change(&mut self) -> (Command, bool) {
        let History { fixture, rng, .. } = self;
        let hosts = host_names(fixture);
        let domain = *rng.choose(&DOMAINS);
        let host = rng.choose(&hosts).as_str();
        let handle = *rng.choose(&["reg-1", "adm-1", "tec-1"]);
        let status = [*rng.choose(&["clientHold", "clientUpdateProhibited", "clientTransferProhibited"])];
        let tech = vec![(ContactRole::Tech, handle.to_owned())];
        match rng.below(19) {
            0..3 => (swap(domain, rng.choose(&hosts).as_str(), host), true),
            3 => (edit_domain(domain, |it| it.add.hosts = name_servers(&[host])), true),
            4 => (set_ds(domain, *rng.choose(&[1, 2, 3])), true),
            5 => (edit_domain(domain, |it| it.registrant = Some(handle.into())), true),
            6 => (edit_domain(domain, |it| it.add.contacts = tech), true),
            7 => (update_contact(fixture, handle, &named(rng.choose::<&str>(&["Ada", "Bea", "Cy"]))), true),
            8 => (change_host(host, None, &[], &[EVIL_GLUE]), !host.starts_with(RENAMED)),
            9 => (change_host(host, Some(&format!("{RENAMED}{host}")), &[], &[]), false),
            10 => (change_host(host, None, &[], &["clientUpdateProhibited"]), false),
            11 => (delete_host(host), false),
            12 => (statuses(domain, &status, &[]), false),
            13 => (statuses(domain, &[], &status), false),
            14 => (delete(domain), false),
            15 => (extend(fixture, domain), true),
            16 => (transfer(domain, TransferOp::Approve, AuthProof::Missing, None), false),
            _ => (edit_domain(domain, |it| it.authinfo = Some(strong())), false),
        }
    }

    /// Runs `change`, and notes what it does to the fields.
    fn observe(&mut self, is_honest: bool, change: impl FnOnce(&Fixture)) {
        let before = state(&self.fixture);
        change(&self.fixture);
        let after = state(&self.fixture);

        let keys: BTreeSet<&Key> = before.keys().chain(after.keys()).collect();
        for key in keys.into_iter().filter(|key| before.get(*key) != after.get(*key)) {
            let who = if is_honest { "honest" } else { "other" };
            self.trace.push(format!("{who} {key:?}: {:?} to {:?}", before.get(key), after.get(key)));
            if key.1 == "transfer" && after.get(key).is_some_and(|now| !now.starts_with("3 ")) {
                self.transferred.insert(key.0.clone());
            }
            if is_honest {
                self.expect(key, before.get(key).cloned().unwrap_or_default(), &after[key]);
            } else {
                self.stolen.insert(key.clone());
            }
        }
    }

    fn expect(&mut self, key: &Key, before: String, after: &str) {
        if self.stolen.contains(key) {
            self.changed_since.insert(key.clone());
        }
        if key.1 == "delegation" {
            let renamed = parts(after).0.into_iter().filter(|name| name.starts_with(RENAMED));
            self.chosen_servers.extend(renamed.map(|name| (key.0.clone(), honest(&name))));
        }

        let run = self.honest_runs.entry(key.clone()).or_default();
        let cancelled = run.iter().filter(|(value, _)| is_equal(key, &honest(value), &honest(after)));
        let mut values = vec![honest(after)];
        values.extend(cancelled.flat_map(|(_, expected)| expected.clone()));
        run.push((before, self.expected.insert(key.clone(), values).unwrap_or_default()));
    }

    fn run(&mut self, by: &Actor, is_honest: bool, command: Command) {
        let sealed = |fixture: &Fixture| {
            contact::by_handle(&fixture.view(), "reg-1").unwrap().map(|(_, it)| it.sealed)
        };
        let before = sealed(&self.fixture);
        self.observe(is_honest, |fixture| drop(fixture.run(by, command)));
        // Staff have chosen the data of the new contact, even if they saved it as it was.
        self.has_updated_new_contact |=
            is_honest && self.has_deleted_contact && sealed(&self.fixture) != before;
    }

    /// The name servers publish CDS records: honest ones if the thief has never touched them, else the thief's.
    fn publish_cds(&mut self, inception: u32) {
        let domain = *self.rng.choose(&DOMAINS);
        let key = (domain.to_owned(), "delegation");
        let now = state(&self.fixture);
        let Some((servers, _)) = now.get(&key).map(|value| parts(value)) else { return };
        let hosts = Vec::from_iter(servers.iter().map(|name| (name.clone(), "host")));

        let is_untouched = hosts.iter().chain([&key]).all(|key| !self.stolen.contains(key));
        let is_redirected = self.expected[&key].iter().all(|value| parts(value).0 != servers)
            && !self.changed_since.contains(&key);
        if is_untouched || is_redirected {
            let tag = 100 + u16::try_from(inception).unwrap();
            let command = cds(domain, self.fixture.stored_domain(domain).row, &[tag], inception);
            self.run(&Actor::System, is_untouched, command);
        }
    }

    /// Staff undo the latest changes, or begin to undo all and cancel that.
    fn undo_in_part(&mut self, seconds_max: u64) {
        let since =
            Some(self.fixture.now().plus_ms(-SECOND * i64::try_from(self.rng.below(seconds_max)).unwrap()));
        let is_cancelled = self.rng.permille(400);
        let items = usize::try_from(self.rng.below(5)).unwrap();
        self.trace.push(format!("undo since {since:?}, cancelled: {is_cancelled}"));
        self.observe(false, |fixture| {
            if !is_cancelled {
                let since = since.max(Some(START.plus_ms(DAY)));
                run(
                    fixture,
                    &staff(),
                    order(fixture, undo_of(ChangeSelection { since, ..Default::default() })),
                );
                return;
            }
            let Reply::BulkStarted { number } = fixture.done(&staff(), start(undo(fixture))) else {
                panic!()
            };
            if let Some(Command::BulkStep(mut step)) = next_step(&fixture.view()) {
                step.items.truncate(items);
                step.remaining += 1;
                fixture.run(&Actor::System, Command::BulkStep(step));
            }
            fixture.run(&staff(), cancel(number));
        });
    }

    /// Only an unused contact can be deleted, so the thief first replaces it.
    fn delete_registrant(&mut self) {
        for domain in ["a.test", "b.test"] {
            self.run(&ALPHA, false, edit_domain(domain, |it| it.registrant = Some("tec-1".into())));
        }
        self.run(&ALPHA, false, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));
        self.has_deleted_contact |= contact::by_handle(&self.fixture.view(), "reg-1").unwrap().is_none();
    }

    fn take_free_name(&mut self) {
        let name = *self.rng.choose(&[NS0, NS1]);
        if host::by_name(&self.fixture.view(), &crate::fixture::name(name)).unwrap().is_none() {
            self.run(&BETA, true, create_host(name, &[]));
        }
    }

    /// Hosts that are renamed, deleted and created again several times are too rare among all changes.
    fn host_step(&mut self, number: u32) {
        self.fixture.advance(SECOND);
        let hosts = host_names(&self.fixture);
        let host = self.rng.choose(&hosts);
        let other = self.rng.choose(&hosts);
        let domain = *self.rng.choose(&DOMAINS);
        match self.rng.below(14) {
            0 => self.take_free_name(),
            1 | 2 => self.publish_cds(number),
            3 | 4 => self.undo_in_part(5),
            5 | 6 => {
                for domain in DOMAINS {
                    self.run(&ALPHA, false, swap(domain, host, other));
                }
                self.run(&ALPHA, false, delete_host(host));
            }
            7 => self.run(&staff(), true, swap(domain, host, other)),
            8 => self.run(&ALPHA, false, swap(domain, host, other)),
            9 => self.run(&ALPHA, false, edit_domain(domain, |it| it.add.hosts = name_servers(&[host]))),
            10 => self.run(&ALPHA, false, change_host(host, None, &[], &[EVIL_GLUE])),
            _ => self.run(&ALPHA, false, change_host(host, Some(&format!("{RENAMED}{host}")), &[], &[])),
        }
    }

    fn step(&mut self, number: u32) {
        self.fixture.advance(SECOND);
        let domain = *self.rng.choose(&DOMAINS);
        match self.rng.below(24) {
            0..3 => self.run(&BETA, false, transfer(domain, TransferOp::Request, valid_proof(), None)),
            3 => self.take_free_name(),
            4 => self.observe(false, |fixture| {
                fixture.advance(9 * DAY);
                fixture.tick(100);
            }),
            5 | 6 => self.publish_cds(number),
            7 => self.undo_in_part(15),
            8 => self.delete_registrant(),
            _ => {
                let (command, is_for_staff) = self.random_change();
                let is_honest = is_for_staff && self.rng.permille(200);
                self.run(&if is_honest { staff() } else { ALPHA }, is_honest, command);
            }
        }
    }

    fn has_lost_former_data(&self) -> bool {
        self.fixture.now() >= self.began.plus_days(30)
    }

    /// Whether the object is gone for good, or one that the field's honest value names.
    fn is_gone(&self, object: &str, key: &Key, now: &BTreeMap<Key, String>) -> bool {
        let is_purged =
            |name: &str| domain_of(name).is_some_and(|it| !now.contains_key(&(it.to_owned(), "deletion")));
        let is_contact_lost =
            self.has_deleted_contact && (self.has_lost_former_data() || self.has_updated_new_contact);
        let names_lost_object = |value: &String| match key.1 {
            "delegation" => parts(value).0.iter().any(|server| is_purged(server)),
            "registrant" | "contacts" => is_contact_lost && value.contains("reg-1"),
            _ => false,
        };
        is_purged(object) || self.expected[key].iter().any(names_lost_object)
    }

    /// Whether the cause that a refusal names is there.
    fn has_cause(&self, refusal: &Refusal, object: &str, now: &BTreeMap<Key, String>) -> bool {
        let has = |name: &str, field: &'static str| {
            domain_of(name)
                .and_then(|it| now.get(&(it.to_owned(), field)))
                .is_some_and(|it| it.ends_with("true"))
        };
        let has_left = |name: &str| domain_of(name).is_some_and(|it| self.transferred.contains(it));
        match refusal {
            Refusal::StatusProhibits { name, status } => match status.as_str() {
                "pendingDelete" | "redemptionPeriod" => has(name, "deletion"),
                "pendingTransfer" => has(name, "transfer"),
                _ => false,
            },
            Refusal::PendingTransfer { name } => has(name, "transfer"),
            Refusal::SuperordinateMissing { domain } => has(domain, "deletion"),
            Refusal::NotSponsor { object: other, .. } => has_left(object) || has_left(other),
            Refusal::LinkedByOthers { object } => now.iter().any(|((domain, field), value)| {
                matches!(*field, "registrant" | "contacts") && has_left(domain) && value.contains(object)
            }),
            // The price of a restore, and of a year that may come with it.
            other => {
                other.reason() == "no_funds" && has(object, "deletion") && balance(&self.fixture) < 6000 + 950
            }
        }
    }

    /// Whether a listed result is about this field, and its reason is true.
    fn explains(&self, result: &BulkResult, key: &Key, now: &BTreeMap<Key, String>) -> bool {
        let object = honest(&result.position.object);
        let field = result.position.field;
        let is_whole = field == BulkField::HostDeletion
            || result.left == Some(LeftReason::Transferred)
            || field == BulkField::Deletion
                && matches!(result.left, Some(LeftReason::Gone | LeftReason::NoFormerData));
        let is_own =
            object == key.0 && (is_whole || field.as_str().starts_with(key.1) || field == BulkField::Host);
        let is_its_server = key.1 == "delegation"
            && matches!(field, BulkField::Host | BulkField::HostDeletion)
            && result.left != Some(LeftReason::NameTaken)
            && self.expected[key].iter().any(|value| parts(value).0.contains(&object));

        if (&*object, field, result.left) == ("reg-1", BulkField::Deletion, Some(LeftReason::ChangedSince)) {
            return key.0 == object && self.has_updated_new_contact;
        }

        // Staff can choose a host that a narrower undo has created under the thief's name.
        let listed_name = &result.position.object;
        if result.left == Some(LeftReason::Created) && listed_name.starts_with(RENAMED) {
            return key.1 == "delegation"
                && self.chosen_servers.contains(&(key.0.clone(), object))
                && now.get(key).is_some_and(|value| parts(value).0.contains(listed_name));
        }

        (is_own || is_its_server)
            && match result.left {
                Some(LeftReason::ChangedSince) => {
                    self.changed_since.iter().any(|it| it.0 == object && field.as_str().starts_with(it.1))
                }
                Some(LeftReason::Transferred) => self.transferred.contains(&object),
                Some(LeftReason::Gone) => self.is_gone(&object, key, now),
                Some(LeftReason::NoFormerData) => self.has_lost_former_data(),
                Some(LeftReason::NameTaken) => now.contains_key(&(object.clone(), "host")),
                Some(LeftReason::Refused) => {
                    result.refusal.as_ref().is_some_and(|refusal| self.has_cause(refusal, &object, now))
                }
                _ => false,
            }
    }
}

#[test]
fn after_random_changes_each_field_is_as_before_or_listed() {
    let mut undone = 0;
    let mut listed = 0;
    let mut has_deleted_contact = false;
    let mut failures = Vec::new();
    let steps: [fn(&mut History, u32); 2] = [History::step, History::host_step];
    for (seed, step) in
        test_support::seeds(test_support::by_size(12, 40)).flat_map(|seed| steps.map(|step| (seed, step)))
    {
        let mut history = History::new(seed);
        (1..=50).for_each(|number| step(&mut history, number));
        has_deleted_contact |= history.has_deleted_contact;
        let fixture = &history.fixture;
        let changed = state(fixture);
        let full = || BulkStart { waives_fees: seed % 2 == 0, ..undo(fixture) };
        let results = finish(fixture, run(fixture, &staff(), full()).0);

        let now = state(fixture);
        let mut wrong = Vec::new();
        for (key, values) in &history.expected {
            let is_same = |value: &String| now.get(key).is_some_and(|now| is_equal(key, now, value));
            let is_as_before = values.iter().any(is_same);
            if !is_as_before && !results.iter().any(|result| history.explains(result, key, &now)) {
                wrong.push(format!("{key:?} should be {values:?}, is {:?}", now.get(key)));
            }
            undone += usize::from(is_as_before && changed.get(key) != now.get(key));
            listed += usize::from(!is_as_before);
        }

        for name in host_names(fixture).iter().filter(|name| name.starts_with(RENAMED)) {
            if !results.iter().any(|result| result.left.is_some() && result.position.object == *name) {
                wrong.push(format!("{name} has the thief's name, and is not listed"));
            }
        }

        let again = finish(fixture, run(fixture, &staff(), full()).0);
        let changes = again.iter().filter(|result| result.left.is_none());
        wrong.extend(changes.map(|result| format!("the second undo changes {:?}", result.position)));
        if !wrong.is_empty() {
            failures.push([history.trace.clone(), left(&results), wrong].concat().join("\n"));
        }
        assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), NOTHING, "seed {seed}");
        assert_consistent(&fixture.view());
    }

    failures.sort_by_key(String::len);
    assert!(
        failures.is_empty(),
        "{} seeds fail. The shortest:\n\n{}",
        failures.len(),
        failures[..failures.len().min(8)].join("\n\n")
    );
    test_support::assert_reached(has_deleted_contact, "a deleted contact");
    test_support::assert_reached(
        listed > 0 && undone > listed,
        "fields that are undone, and fewer that are listed",
    );
}
