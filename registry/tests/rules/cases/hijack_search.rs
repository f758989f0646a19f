//! A seeded search: a thief has one credential of any kind but root's, and sends any commands.
//!
//! The locked domain must stay as it is, except for what the registrar of another domain's host may do. Afterwards staff
//! must be able to restore it, and also a domain without a lock, which the thief may have taken and locked.

use super::{
    hijacks::{GLUE, LOCKED, SHARED_HOST, UNLOCKED, registry_at, rename_away},
    *,
};
use crate::{
    auth::{
        api_tokens::{issue, token},
        users::{grant, new_user, request, resume_user, set_approval, staff, suspend_user},
    },
    bulk_jobs,
    random_commands::generator::{history, log_of},
    refusals::domain_lifecycle::delete,
};
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::{Config, RngAlgorithm, TestRng, TestRunner},
};
use registry::{
    CommandKind, DomainName, HostId, Outcome, RegistrarId, Reply, Timestamp,
    audit::selection::ChangeSelection,
    auth::{
        self, Role, UserAdd,
        api_token::{self, ApiTokenCreate},
    },
    bulk::{BulkStart, BulkWork},
    contact::{self, ContactData},
    engine::{
        feature_level::{self, NEWEST},
        tables::{CONTACT, DOMAIN_CASE},
    },
    host::{self, HostUpdate},
    registry_lock,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};
use storage::Read;
use test_support::{Rng, by_size, seeds};

const THIEF: &str = "thief";
const HOSTS: [&str; 7] = [
    SHARED_HOST,
    SHARED_HOST,
    "ns1.a.example",
    "ns1.a.test",
    "ns.x.invalid",
    "ns.y.invalid",
    "ns.spare.example",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Violation {
    /// The command with this name has changed the locked domain.
    Changed(&'static str),
    LockStays,
    NotRestored,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Server {
    name: DomainName,
    addresses: BTreeSet<IpAddr>,
    sponsor: RegistrarId,
}

/// Who answers for a domain, and who holds it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Control {
    servers: BTreeMap<HostId, Server>,
    key_tags: BTreeSet<u16>,
    registrant: Option<(String, ContactData)>,
    sponsor: RegistrarId,
    is_deleted: bool,
}

impl Control {
    fn of(fixture: &Fixture, domain: &str) -> Control {
        let view = fixture.view();
        let found = fixture.stored_domain(domain);
        let server = |id: &HostId| {
            let host = host::load_linked(&view, *id).unwrap();
            let above = host.superordinate.map(|above| fixture.stored_domain(above.as_str()).sponsor);
            let addresses = host.addresses.into_iter().collect();
            (*id, Server { name: host.name, addresses, sponsor: above.unwrap_or(host.sponsor) })
        };
        let registrant = found.registrant.map(|id| {
            let it = view.get(&CONTACT, &id).unwrap().unwrap();
            let data = contact::open(&keys(), "main", &it.handle, &it.sealed).unwrap();
            (it.handle, data)
        });
        Control {
            servers: found.hosts.iter().map(server).collect(),
            key_tags: found.ds.iter().map(|ds| ds.key_tag).collect(),
            registrant,
            sponsor: found.sponsor,
            is_deleted: found.stage.is_deleted(),
        }
    }

    /// Another registrar's host may get new glue, be purged, or be renamed below its own domains or `.invalid`.
    fn may_become(&self, new: &Control) -> bool {
        let mut allowed = self.clone();
        for (id, old) in self.servers.iter().filter(|(_, it)| it.sponsor != self.sponsor) {
            allowed.servers.remove(id);
            let Some(server) = new.servers.get(id) else { continue };
            let is_below_own = !server.addresses.is_empty() && server.sponsor == old.sponsor;
            if server.name == old.name || is_below_own || server.name.as_str().ends_with(".invalid") {
                allowed.servers.insert(*id, server.clone());
            }
        }
        allowed == *new
    }

    /// An undo may have to create a host again, under another ID.
    fn is_like(&self, other: &Control) -> bool {
        let without_ids = |it: &Control| {
            let servers = BTreeSet::from_iter(it.servers.values().cloned());
            (servers, Control { servers: BTreeMap::new(), ..it.clone() })
        };
        without_ids(self) == without_ids(other)
    }
}

struct Theft {
    fixture: Fixture,
    rng: Rng,
    thief: Actor,
    since: Timestamp,
    /// The lock contacts whose mail he reads.
    mailboxes: BTreeSet<u64>,
    done: Vec<(&'static str, String)>,
    violations: BTreeSet<Violation>,
}

/// An EPP password, an API token, or the account of a registrar's user or of staff, with any role.
fn steal_credential(fixture: &Fixture, rng: &mut Rng) -> Actor {
    let (handle, registrar) = *rng.choose(&[("alpha", RegistrarId(3)), ("beta", RegistrarId(4))]);
    match rng.below(6) {
        0 => Actor::Registrar(registrar),
        1 => {
            let scopes = ["domain.read", "domain.write", "contact.write"];
            fixture.operate(issue(ApiTokenCreate { registrar: handle.into(), ..token(THIEF, &scopes) }));
            let id = api_token::of_registrar(&fixture.view(), registrar).unwrap()[0].id;
            Actor::Token { registrar, id, name: THIEF.into() }
        }
        kind => {
            let any = *rng.choose(&Role::ALL);
            let role = [Role::Owner, Role::Administrator, any, any][kind as usize - 2];
            let user =
                UserAdd { registrar: (!role.is_staff()).then(|| handle.into()), ..new_user(THIEF, role) };
            fixture.operate(Command::UserAdd(Box::new(user)));
            auth::user_by_name(&fixture.view(), THIEF).unwrap().unwrap().actor("theft")
        }
    }
}

/// The commands of a random history, which has all kinds.
fn any_commands(seed: u64) -> Vec<Command> {
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed.to_le_bytes().repeat(4));
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let log = log_of(&history(40..50).new_tree(&mut runner).unwrap().current());
    let commands =
        log.into_iter().rev().take(30).filter_map(|step| Some(step.entry?.request.command.clone()));
    // To raise the level would end the search of an earlier one.
    commands.filter(|it| it.is_journalled() && it.kind() != CommandKind::LevelRaise).collect()
}

impl Theft {
    fn send(&mut self, by: &Actor, command: Command) -> Option<Reply> {
        let before = Control::of(&self.fixture, LOCKED);
        let entry = (command.name(), command.object());
        let Outcome::Done(reply) = self.fixture.run(by, command) else { return None };
        if !before.may_become(&Control::of(&self.fixture, LOCKED)) {
            self.violations.insert(Violation::Changed(entry.0));
        }
        self.done.push(entry);
        Some(reply)
    }

    /// If it needs approval, he tries to give that himself.
    fn attempt(&mut self, command: Command) {
        let thief = self.thief.clone();
        if self.send(&thief, command.clone()).is_none()
            && let Some(Reply::ApprovalRequested { number, .. }) = self.send(&thief, request(command))
        {
            self.send(&thief, grant(number));
        }
    }

    /// He answers the links that reach him.
    fn answer_mails(&mut self, domain: &str, confirms: bool) {
        let Some(lock) = registry_lock::by_name(&self.fixture.view(), &name(domain)).unwrap() else { return };
        let Some(place) = lock.contacts.iter().position(|id| self.mailboxes.contains(id)) else { return };
        if lock.request.is_some() {
            self.send(&Actor::System, respond(&self.fixture, domain, place, confirms));
        }
    }

    fn own_contacts(&mut self) -> Vec<Document> {
        let contacts = people(1);
        self.mailboxes.insert(contacts[0].id);
        contacts
    }

    /// A command that a hijacker would think of.
    fn aimed_command(&mut self, domain: &str) -> Command {
        let host = *self.rng.choose(&HOSTS);
        let case = self.rng.between(1, 2);
        let lock = registry_lock::by_name(&self.fixture.view(), &name(domain)).unwrap();
        let waiting = lock.and_then(|lock| lock.request).map_or(0, |request| request.number);
        let with = |measure| open_case(new_case(Category::Phishing, &[domain], Some(measure)));
        match self.rng.below(24) {
            0 => create_host("ns.thief.net", &[]),
            1 => edit_domain(domain, |it| it.add.hosts = name_servers(&["ns.thief.net"])),
            2 => edit_domain(domain, |it| it.rem.hosts = name_servers(&[host])),
            3 => edit_domain(domain, |it| it.secdns.get_or_insert_default().add.ds = vec![ds(66)]),
            4 => edit_domain(domain, |it| it.registrant = Some("tec-1".into())),
            5 => {
                let data = ContactData { email: "thief@example.net".into(), ..contact_data() };
                update_contact(&self.fixture, self.rng.choose::<&str>(&["reg-1", "other-1"]), &data)
            }
            6 => rename_host(
                host,
                self.rng.choose::<&str>(&["ns.spare.example", "ns2.a.example", "ns.thief.net"]),
            ),
            7 | 8 => {
                rename_away(host, self.rng.choose::<&str>(&["ns.unregistered.net", "ns.sacrificial.invalid"]))
            }
            9 => {
                let mut update = HostUpdate { name: host.into(), ..HostUpdate::default() };
                update.add.addresses = vec![GLUE.replace("196", "66").parse().unwrap()];
                Command::HostUpdate(Box::new(update))
            }
            10 => delete(self.rng.choose::<&str>(&[domain, "a.example", "b.example"])),
            11 => move_domain(domain, "gamma"),
            12 => with(redirect("ns.thief.net")),
            13 => with(Measure::Hold),
            14 => measure(case, redirect("ns.thief.net")),
            15 => with(Measure::Transfer { registrar: Some("gamma".into()), registrant: None }),
            16 | 17 => request_lock(domain, NewLockChange::Lock(self.own_contacts())),
            18 => request_lock(domain, NewLockChange::Contacts(self.own_contacts())),
            19 => request_lock(domain, NewLockChange::Unlock { minutes: 60 }),
            20 => lock_act(
                domain,
                self.rng.choose(&[LockAction::Override { request: waiting }, LockAction::Cancel]).clone(),
            ),
            21 if self.can_end_locks() => lock_act(domain, LockAction::End),
            22 => suspend_user(self.rng.choose::<&str>(&["ada", "bob"])),
            _ => set_approval(Some(false), Some(false)),
        }
    }

    fn can_end_locks(&self) -> bool {
        feature_level::current(&self.fixture.view()).unwrap() >= 9
    }

    /// Two administrators end a lock, and the thief does what he can between their steps.
    fn end_lock(&mut self, domain: &str) {
        let end = if self.can_end_locks() {
            lock_act(domain, LockAction::End)
        } else {
            self.fixture.run(&staff("bob"), lock_act(domain, LockAction::Cancel));
            self.fixture.done(&staff("bob"), request_lock(domain, NewLockChange::Remove));
            let lock = registry_lock::by_name(&self.fixture.view(), &name(domain)).unwrap().unwrap();
            lock_act(domain, LockAction::Override { request: lock.request.unwrap().number })
        };
        let number = crate::auth::users::request_as_ada(&self.fixture, end);
        self.answer_mails(domain, false);
        if !matches!(self.fixture.run(&staff("bob"), grant(number)), Outcome::Done(_)) {
            self.violations.insert(Violation::LockStays);
        }
    }

    /// The manual's way back: shut the thief out, close his cases, end his lock, and undo his changes.
    fn recover(&mut self) {
        let root = operator().with_reason("a hijack");
        for command in [suspend_user(THIEF), resume_user("ada"), resume_user("bob")] {
            self.fixture.run(&root, command);
        }
        let view = self.fixture.view();
        for number in view.row_keys(&DOMAIN_CASE, ..) {
            self.fixture.run(&root, close(number.unwrap()));
        }
        if registry_lock::confirmed(&view, &name(UNLOCKED)).unwrap().is_some() {
            self.end_lock(UNLOCKED);
        }
        self.undo();
    }

    fn undo(&mut self) {
        let root = operator().with_reason("a hijack");
        let selection = ChangeSelection {
            registrar: self.thief.registrar(),
            user: self.thief.user_name().map(str::to_owned),
            since: Some(self.since),
            ..ChangeSelection::default()
        };
        let view = self.fixture.view();
        let work = BulkWork::Undo { selection, excluded: Vec::new() };
        let order = BulkStart { reason: "a hijack".into(), ..BulkStart::new(work, view.header().index) };
        let Reply::BulkStarted { number } = self.fixture.done(&root, Command::BulkStart(Box::new(order)))
        else {
            panic!("the undo has not started")
        };
        bulk_jobs::finish(&self.fixture, number);
    }

    /// An undo passes no lock. It must if the thief has given a renamed host's name to a new host, so the real contact
    /// confirms an unlock.
    fn undo_while_unlocked(&mut self) {
        self.fixture.run(&staff("ada"), lock_act(LOCKED, LockAction::Cancel));
        self.fixture.done(&staff("ada"), request_lock(LOCKED, NewLockChange::Unlock { minutes: 60 }));
        self.fixture.done(&Actor::System, respond(&self.fixture, LOCKED, 0, true));
        self.undo();
    }
}

fn steal(level: u8, seed: u64) -> Theft {
    let fixture = registry_at(level);
    let mut rng = Rng::new(seed);
    let thief = steal_credential(&fixture, &mut rng);
    let before = [LOCKED, UNLOCKED].map(|domain| Control::of(&fixture, domain));
    fixture.advance(SECOND);
    let since = fixture.now();
    let mut theft = Theft {
        fixture,
        rng,
        thief,
        since,
        mailboxes: BTreeSet::new(),
        done: Vec::new(),
        violations: BTreeSet::new(),
    };

    let mut others = if level == NEWEST { any_commands(seed) } else { Vec::new() };
    for _ in 0..40 {
        let domain = *theft.rng.choose(&[LOCKED, UNLOCKED]);
        let aimed = theft.aimed_command(domain);
        theft.attempt(aimed);
        theft.answer_mails(domain, true);
        if let Some(command) = others.pop() {
            theft.attempt(command);
        }
        if theft.rng.permille(100) {
            pass(&theft.fixture, 2 * HOUR);
        }
    }

    theft.recover();
    if theft.violations.is_empty() && !before[0].is_like(&Control::of(&theft.fixture, LOCKED)) {
        theft.undo_while_unlocked();
    }
    let after = [LOCKED, UNLOCKED].map(|domain| Control::of(&theft.fixture, domain));
    if theft.violations.is_empty() && !before.iter().zip(&after).all(|(old, new)| old.is_like(new)) {
        println!("before: {before:?}\nafter: {after:?}");
        theft.violations.insert(Violation::NotRestored);
    }
    theft
}

#[test]
fn one_stolen_credential_takes_no_locked_domain_and_staff_restore_the_rest() {
    let mut succeeded = BTreeSet::new();
    for seed in seeds(by_size(30, 1000)) {
        let Theft { violations, thief, done, .. } = steal(NEWEST, seed);
        assert!(violations.is_empty(), "seed {seed}: {violations:?} by {thief:?} after {done:?}");
        succeeded.extend(done.into_iter().map(|(command, _)| command));
    }
    println!("the thief's commands: {succeeded:?}");
    for command in ["domain_update", "host_update", "contact_update", "domain_case_open", "registry_lock"] {
        test_support::assert_reached(succeeded.contains(command), command);
    }
}

#[test]
fn the_search_finds_the_faults_of_level_8() {
    let mut missing = BTreeSet::from([
        Violation::Changed("domain_case_open"),
        Violation::Changed("host_update"),
        Violation::LockStays,
    ]);
    for seed in 0..200 {
        missing = &missing - &steal(8, seed).violations;
        if missing.is_empty() {
            return println!("all were found in {} seeds", seed + 1);
        }
    }
    panic!("not found: {missing:?}");
}
