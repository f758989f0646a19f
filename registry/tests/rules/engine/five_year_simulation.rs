//! Simulates five years of a registry: thousands of names, four registrars that send random commands, and three nodes
//! that take turns as the leader, each with its own clock.
//!
//! The leader looks for overdue tasks every second, like in production. The others apply the same entries later, in
//! batches. Elections and lost messages are tested in the simulated cluster of `raft`.

use crate::{engine::determinism::assert_consistent, fixture::*, refusals::domain_lifecycle};
use registry::{
    Actor, Command, DomainName, Outcome, RegistrarId, Reply, Request, StampedRequest, Timestamp, domain,
    domain::{Domain, DomainAddRem, DomainCreate, DomainStage, RestoreOp, TransferOp},
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables::*,
    },
    host::HostDelete,
    types::authinfo::AuthProof,
};
use std::collections::BTreeSet;
use storage::{Read, Store, View, compute_digest};
use test_support::Rng;

const YEARS: u8 = 5;
/// Average number of commands for each name.
const COMMANDS: usize = 12;
/// How far a node's clock can be off, and how often the leader looks for overdue tasks.
const SECOND: i64 = 1000;
/// How many entries a node can be behind.
const BEHIND_MAX: usize = 200;
const DELTA: Actor = Actor::Registrar(RegistrarId(6));

/// How many names there are. A few are enough for most runs.
fn names() -> usize {
    test_support::by_size(150, 500)
}

/// A node, and the entries that it has not applied yet.
struct Node {
    store: Store,
    behind: Vec<CommittedEntry>,
    /// How far its clock is off.
    skew: i64,
}

impl Node {
    fn catch_up(&mut self) {
        for batch in self.behind.chunks(64) {
            apply_batch(&self.store, batch).unwrap();
        }
        self.behind.clear();
        self.flush();
    }

    /// Flushes memory to the state file, like a node does in the background. After that, removed rows cost nothing.
    fn flush(&self) {
        if self.store.freeze() {
            self.store.flush(Some(u64::MAX)).unwrap();
        }
    }
}

struct Simulation {
    nodes: [Node; 3],
    leader: usize,
    now: Timestamp,
    index: u64,
    rng: Rng,
    /// The last command of a registrar, and its outcome.
    last: Option<(Request, Outcome)>,
}

impl Simulation {
    fn bootstrap() -> Simulation {
        let node = |skew| Node { store: Store::memory(ALL), behind: Vec::new(), skew };
        let nodes = [node(0), node(-SECOND), node(SECOND)];
        let mut years = Simulation {
            nodes,
            leader: 0,
            now: START,
            index: 0,
            rng: Rng::new(test_support::seed()),
            last: None,
        };
        for (by, command) in
            bootstrap_commands().into_iter().chain([(operator(), create_registrar(registrar("delta")))])
        {
            assert!(matches!(years.run(by, command), Outcome::Done(_)));
        }
        for handle in ["reg-1", "adm-1", "tec-1"] {
            years.run(ALPHA, create_contact(contact(handle)));
        }
        for host in ["ns1.farm.invalid", "ns2.farm.invalid", "ns3.farm.invalid"] {
            years.run(BETA, create_host(host, &[]));
        }
        years
    }

    fn view(&self) -> View {
        self.nodes[self.leader].store.view()
    }

    fn run(&mut self, by: Actor, command: Command) -> Outcome {
        let issued = self.now.plus_ms(self.nodes[self.leader].skew);
        let request = Request { svtrid: svtrid(self.index + 1), issued, by, command, credential: None };
        self.send(&request)
    }

    /// The leader assigns its own time to a command and applies it. The other nodes get the entry for later.
    fn send(&mut self, request: &Request) -> Outcome {
        self.index += 1;
        let at = self.now.plus_ms(self.nodes[self.leader].skew);
        let entry = Some(StampedRequest { at, request: request.clone().into() });
        let step = CommittedEntry { index: self.index, meta: self.index.to_be_bytes().into(), entry };
        let outcome =
            apply_batch(&self.nodes[self.leader].store, std::slice::from_ref(&step)).unwrap().remove(0);
        for (id, node) in self.nodes.iter_mut().enumerate() {
            if id != self.leader {
                node.behind.push(step.clone());
                if node.behind.len() >= BEHIND_MAX {
                    node.catch_up();
                }
            }
        }
        outcome.expect("an entry with a command has an outcome")
    }

    /// Makes another node the leader. The last command is sent again, and must get the same answer.
    fn change_leader(&mut self) {
        self.leader = (self.leader + 1) % self.nodes.len();
        self.nodes[self.leader].catch_up();
        if let Some((request, outcome)) = self.last.take() {
            assert_eq!(self.send(&request), outcome, "{request:?} came to something else");
        }
    }

    /// Advances time: second by second while tasks are due, otherwise in one jump.
    fn pass_until(&mut self, end: Timestamp) {
        // after this long, nobody sends the last command again
        self.last = None;
        loop {
            let next = self.view().keys(&DUE, ..).next().map(|key| Timestamp(key.unwrap().0));
            let Some(next) = next.filter(|next| *next <= end) else { break };
            self.now = self.now.max(next);
            // a slow clock reaches the deadline a second later
            self.tick();
            self.now = self.now.plus_ms(SECOND);
        }
        self.now = self.now.max(end);
    }

    fn tick(&mut self) {
        loop {
            if self.rng.index(50) == 0 {
                self.change_leader();
            }
            let limit = 1 + u16::try_from(self.rng.index(20)).unwrap();
            let Outcome::Done(Reply::Ticked { more, .. }) = self.run(Actor::System, Command::Tick { limit })
            else {
                panic!("a tick does not fail")
            };
            if !more {
                break;
            }
        }
        let time = self.now.plus_ms(self.nodes[self.leader].skew);
        let first = self.view().keys(&DUE, ..).next().map(|key| key.unwrap().0);
        assert!(first.is_none_or(|due| due > time.0), "{first:?} was due before {time}");
    }

    /// A random command of a registrar for a random name.
    fn random_command(&mut self, names: usize) {
        let number = self.rng.index(names);
        let name = DomainName::parse(&format!("name-{number}.{}", ["example", "test"][number % 2])).unwrap();
        let registrars = [ALPHA, BETA, GAMMA, DELTA];
        let other = registrars[self.rng.index(4)].clone();
        let what = self.rng.index(100);
        let (by, command) = match domain::find_effective(&self.view(), &name).unwrap() {
            None => (other, self.create(name.as_str())),
            Some(domain) => {
                let queries = (20..35).contains(&what) || what == 99;
                let by = if queries { other } else { Actor::Registrar(domain.sponsor) };
                (by, sponsor_command(what, name.as_str(), &domain))
            }
        };
        let issued = self.now.plus_ms(self.nodes[self.leader].skew);
        let request = Request { svtrid: svtrid(self.index + 1), issued, by, command, credential: None };
        let outcome = self.send(&request);
        self.last = Some((request, outcome));
    }

    fn create(&mut self, name: &str) -> Command {
        let hosts = ["ns1.farm.invalid", "ns2.farm.invalid", "ns3.farm.invalid"];
        let host = hosts[self.rng.index(3)];
        let base = if name.ends_with("test") { thick(name) } else { domain(name) };
        let period = years(1 + u16::try_from(self.rng.index(3)).unwrap());
        create(DomainCreate { authinfo: strong(), period, name_servers: name_servers(&[host]), ..base })
    }

    /// Checks that all nodes have the same state, and that the stored data is consistent.
    fn compare(&mut self) {
        self.nodes.iter_mut().for_each(Node::catch_up);
        let headers: Vec<_> = self.nodes.iter().map(|node| node.store.view().header().clone()).collect();
        assert!(headers.iter().all(|header| *header == headers[0]), "the nodes differ");
        let view = self.view();
        assert_eq!(compute_digest(&view).unwrap(), headers[0].digest);
        assert_consistent(&view);
        objects_have_their_names(&view);
    }
}

/// A random command of a domain's sponsor, or a transfer request of another registrar.
fn sponsor_command(what: usize, name: &str, domain: &Domain) -> Command {
    let ns = format!("ns.{name}");
    let host = || DomainAddRem { hosts: name_servers(&["ns1.farm.invalid"]), ..DomainAddRem::default() };
    match what {
        0..20 => domain_lifecycle::renew(name, &domain.expiry.date(), 1),
        20..35 => {
            let proof = domain.authinfo.map_or(AuthProof::Missing, AuthProof::Matches);
            domain_lifecycle::transfer(name, TransferOp::Request, proof, None)
        }
        35..42 => domain_lifecycle::transfer(name, TransferOp::Approve, AuthProof::Missing, None),
        42..45 => domain_lifecycle::transfer(name, TransferOp::Reject, AuthProof::Missing, None),
        45..55 => domain_lifecycle::statuses(name, &["clientHold"], &[]),
        55..60 => domain_lifecycle::statuses(name, &[], &["clientHold"]),
        60..65 => edit_domain(name, |it| it.add = host()),
        65..70 => edit_domain(name, |it| it.rem = host()),
        70..75 => create_host(&ns, &["208.77.190.196"]),
        75..78 => Command::HostDelete(HostDelete { name: ns }),
        78..85 if matches!(domain.stage, DomainStage::Active) => domain_lifecycle::delete(name),
        78..95 => domain_lifecycle::restore(
            name,
            if what.is_multiple_of(2) { RestoreOp::Request } else { RestoreOp::Report },
        ),
        // a transfer unsets the authInfo
        _ => {
            let authinfo = Some(strong());
            edit_domain(name, |it| it.authinfo = authinfo)
        }
    }
}

/// Checks that every host and contact can be found by its name, and that every name in the indexes has an object.
fn objects_have_their_names(view: &View) {
    let mut hosts = Vec::new();
    let mut below = Vec::new();
    for (id, host) in view.range(&HOST, ..).map(Result::unwrap) {
        if let Some(domain) = host.superordinate {
            assert!(view.get(&DOMAIN, &domain).unwrap().is_some(), "{} outlived {domain}", host.name);
            below.push((domain, id));
        }
        hosts.push((host.name, id));
    }
    hosts.sort();
    below.sort();
    assert_eq!(view.range(&HOST_NAME, ..).map(Result::unwrap).collect::<Vec<_>>(), hosts);
    assert_eq!(view.keys(&HOST_SUPERORDINATE, ..).map(Result::unwrap).collect::<Vec<_>>(), below);
    let mut contacts: Vec<_> =
        view.range(&CONTACT, ..).map(Result::unwrap).map(|(id, contact)| (contact.handle, id)).collect();
    contacts.sort();
    assert_eq!(view.range(&CONTACT_HANDLE, ..).map(Result::unwrap).collect::<Vec<_>>(), contacts);
}

/// Checks that each scheduled task ran exactly once, with no more delay than the clocks and the leader's
/// interval allow.
fn assert_punctual(view: &View) -> usize {
    let mut done = BTreeSet::new();
    for (key, row) in view.range(&JOURNAL, ..).map(Result::unwrap) {
        let Some(due) = row.due else { continue };
        let late = row.at.0 - due.0;
        assert!((0..=3 * SECOND).contains(&late), "{} of {} came {late} ms late", row.command, row.object);
        let work = (due, row.command.clone(), row.object.clone());
        assert!(done.insert(work), "{} of {} was done twice, again in {key:?}", row.command, row.object);
    }
    done.len()
}

#[test]
fn five_years_pass_and_everything_was_done_in_time_and_once() {
    let names = names();
    let mut years = Simulation::bootstrap();
    let end = START.plus_years(YEARS);
    let commands = names * COMMANDS;
    let step = (end.0 - START.0) / i64::try_from(commands).unwrap();
    for number in 1..=commands {
        let until = START.plus_ms(step * i64::try_from(number).unwrap());
        years.pass_until(until);
        years.random_command(names);
        if years.rng.index(20) == 0 {
            years.change_leader();
        }
        if number.is_multiple_of(commands / usize::from(YEARS)) {
            years.compare();
        }
    }
    years.pass_until(end);
    years.compare();
    let view = years.view();
    let left = view.range(&DOMAIN, ..).count();
    let work = assert_punctual(&view);
    println!("{names} names, {left} of them registered, {} entries, {work} pieces of due work", years.index);
    assert!(left > names / 2 && work > names, "too little happened: {left} names, {work} pieces of work");
}
