//! The clients: registrars that register the same few names, and operators that write and read the same few labels. A
//! client that gets no response sends the same command again, through any node. The history records what each client
//! was told and when; `judge` checks it.

use super::{deterministic_runtime::Sim, injected_bugs::Mutant, shared_run_state::World};
use openraft::type_config::TypeConfigExt;
use registry::{
    Actor, Backend, Command, DomainName, Freshness, Outcome, RegistrarId, Reply, SvTrid, TldId, Unavailable,
    domain::{DomainCreate, NameServers, SecDns},
    engine::tables::{DOMAIN, LABEL_ENTRY},
    tld::{ReservationType, ReserveLabel, UnreserveLabel},
    types::authinfo::{AuthInfoStrength, NewAuthInfo},
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::{Read, View};

/// The number of labels, small so that clients write the same ones.
const LABELS: u64 = 4;
/// How every client's note on a label begins. Notes are private.
pub const NOTE: &str = "note ";
/// A client gives up after this time, well before outcomes are forgotten.
const CLIENT_TIMEOUT: Duration = Duration::from_secs(40);

/// A command as its client saw it. `begun` and `ended` count the events of the history.
pub struct SentCommand {
    pub command: Command,
    pub by: Actor,
    pub begun: u64,
    pub ended: Option<(u64, Outcome)>,
}

/// A read: the index of the view and the value found there.
pub struct ObservedRead {
    pub object: Object,
    pub value: Option<String>,
    pub index: u64,
    pub begun: u64,
    pub ended: u64,
    pub linearizable: bool,
}

/// What clients write and read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Object {
    /// A label. Its value is the note of its mark.
    Label(String),
    /// A domain. Its value is the sponsor.
    Domain(String),
}

#[derive(Default)]
pub struct History {
    clock: u64,
    next_seq: BTreeMap<u64, u64>,
    pub sent: BTreeMap<SvTrid, SentCommand>,
    pub reads: Vec<ObservedRead>,
    pub tld: TldId,
    pub registrars: Vec<RegistrarId>,
}

impl History {
    fn tick(&mut self) -> u64 {
        self.clock += 1;
        self.clock
    }

    pub fn begin(&mut self, node: u64, boot: u64, by: &Actor, command: &Command) -> SvTrid {
        let seq = self.next_seq.entry(node).or_insert(0);
        *seq += 1;
        let svtrid = SvTrid { node, boot, seq: *seq };
        let begun = self.tick();
        self.sent
            .insert(svtrid, SentCommand { command: command.clone(), by: by.clone(), begun, ended: None });
        svtrid
    }

    fn end(&mut self, svtrid: SvTrid, outcome: Outcome) {
        let ended = self.tick();
        if let Some(sent) = self.sent.get_mut(&svtrid) {
            sent.ended = Some((ended, outcome));
        }
    }
}

/// Sends a command once, through one node. Returns `None` if the outcome is unknown.
async fn attempt(world: &World, node: u64, svtrid: SvTrid, by: &Actor, command: &Command) -> Option<Outcome> {
    let limit = Duration::from_millis(world.lock().rng.between(300, 4000));
    Sim::timeout(limit, ask(world, node, svtrid, by.clone(), command.clone())).await.ok()?
}

/// Like [`attempt`], but waits for as long as the node takes.
async fn ask(world: &World, node: u64, svtrid: SvTrid, by: Actor, command: Command) -> Option<Outcome> {
    let (backend, group) = world.node(node)?;
    // runs in the node's group, so that a power failure also ends its sessions. After a timeout this attempt continues
    // beside the next one
    let asked = group.spawn(async move { backend.submit(command, by, svtrid).await });
    match asked.await {
        Ok(Ok(outcome)) => Some(outcome),
        Ok(Err(Unavailable::Storage(reason))) => {
            world.lock().violation(format!("node {node} answered with a fault: {reason}"));
            None
        }
        Ok(Err(_)) | Err(_) => None,
    }
}

/// Sends an operator's command once. Returns `None` if the outcome is unknown.
pub async fn submit_once(world: &World, node: u64, command: Command) -> Option<Outcome> {
    let by = Actor::operator("simulation");
    let boot = world.lock().machines[&node].boots;
    let svtrid = world.lock().history.begin(node, boot, &by, &command);
    let outcome = attempt(world, node, svtrid, &by, &command).await?;
    world.lock().history.end(svtrid, outcome.clone());
    Some(outcome)
}

/// Like [`submit_once`], but waits for as long as the node takes.
pub async fn submit_patiently(world: &World, node: u64, command: Command) -> Option<Outcome> {
    let by = Actor::operator("simulation");
    let boot = world.lock().machines[&node].boots;
    let svtrid = world.lock().history.begin(node, boot, &by, &command);
    let outcome = ask(world, node, svtrid, by, command).await?;
    world.lock().history.end(svtrid, outcome.clone());
    Some(outcome)
}

/// Sends a command until its outcome is known. Returns `None` if the client gave up.
pub async fn submit(world: &World, mut node: u64, by: Actor, command: Command) -> Option<Outcome> {
    let boot = world.lock().machines[&node].boots;
    let svtrid = world.lock().history.begin(node, boot, &by, &command);
    let until = world.elapsed() + CLIENT_TIMEOUT;
    let mut again = false;
    while world.elapsed() < until {
        let response = attempt(world, node, svtrid, &by, &command).await;
        // In production the command's own node always sends it with the same date. Here each attempt has a new date, so
        // if one has expired, another may still succeed.
        let response = response.filter(|response| !again || *response != Outcome::Expired);
        again = true;
        if let Some(outcome) = response {
            let mut inner = world.lock();
            inner.note(format_args!("client has {svtrid} {outcome:?}"));
            inner.history.end(svtrid, outcome.clone());
            if let Outcome::Done(Reply::Checkpoint { index, digest }) = outcome {
                let checked = inner.invariants.digest(index, digest);
                inner.check(checked);
            }
            return Some(outcome);
        }
        let pause = {
            let mut inner = world.lock();
            node = inner.rng.pick(world.shape.servers()).unwrap();
            inner.rng.between(5, 100)
        };
        Sim::sleep(Duration::from_millis(pause)).await;
    }
    None
}

/// Fails unless a command is known to have succeeded. An answer alone may also be a refusal or an expiry.
pub fn ensure_done(outcome: Option<Outcome>, what: &str) -> Result<(), String> {
    match outcome {
        Some(Outcome::Done(_)) => Ok(()),
        other => Err(format!("{what} came to {other:?}")),
    }
}

async fn read(world: &World, node: u64, object: Object, linearizable: bool) {
    let Some((backend, group)) = world.node(node) else { return };
    let (begun, tld) = {
        let mut inner = world.lock();
        (inner.history.tick(), inner.history.tld)
    };
    let honest = linearizable && world.mutant != Mutant::LocalReads;
    let freshness = if honest { Freshness::Linearizable } else { Freshness::Local };
    let target = object.clone();
    let looked = group.spawn(async move {
        let view = backend.view(freshness).await.ok()?;
        Some((view.header().index, value(&view, tld, &target)))
    });
    let Ok(Some((index, value))) = looked.await else { return };
    let mut inner = world.lock();
    let ended = inner.history.tick();
    inner.note(format_args!("client reads {object:?} at {index} from {node}: {value:?}"));
    inner.history.reads.push(ObservedRead { object, value, index, begun, ended, linearizable });
}

/// The value of an object in a view.
pub fn value(view: &View, tld: TldId, object: &Object) -> Option<String> {
    match object {
        Object::Label(label) => view.get(&LABEL_ENTRY, &(tld, label.clone())).unwrap().map(|mark| mark.note),
        Object::Domain(name) => {
            let name = DomainName::parse(name).unwrap();
            view.get(&DOMAIN, &name).unwrap().map(|domain| domain.sponsor.to_string())
        }
    }
}

enum Action {
    Send(Actor, Command),
    Read(Object, bool),
}

impl World {
    fn random_action(&self, number: u64) -> Action {
        let second = self.elapsed().as_secs();
        let mut inner = self.lock();
        let operator = Actor::operator("simulation");
        let label = format!("label{}", inner.rng.below(LABELS));
        // new names become available over time, and all clients want them
        let domain = format!("name{}.example", inner.rng.below(4 + 3 * second));
        let registrars = inner.history.registrars.clone();
        match inner.rng.below(100) {
            0..24 => {
                let sponsor = inner.rng.pick(&registrars).unwrap();
                Action::Send(Actor::Registrar(sponsor), create(&domain))
            }
            24..44 => Action::Send(operator, reserve(&label, format!("{NOTE}{number}"))),
            44..52 => Action::Send(operator, unreserve(label)),
            52..54 => Action::Send(operator, Command::Checkpoint),
            54..75 => Action::Read(Object::Label(label), true),
            75..85 => Action::Read(Object::Domain(domain), true),
            _ => Action::Read(Object::Label(label), false),
        }
    }
}

pub fn create(name: &str) -> Command {
    Command::DomainCreate(Box::new(DomainCreate {
        name: name.into(),
        period: None,
        name_servers: NameServers::Objects(Vec::new()),
        registrant: None,
        contacts: Vec::new(),
        authinfo: NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None },
        secdns: SecDns::default(),
        sponsor: None,
        options: Default::default(),
    }))
}

/// The rule refuses this command, but only after it was replicated.
pub fn large_command(bytes: usize) -> Command {
    Command::ReserveLabel(ReserveLabel {
        tld: "none".into(),
        label: "large".into(),
        kind: ReservationType::Reserved,
        note: "x".repeat(bytes),
    })
}

pub fn reserve(label: &str, note: String) -> Command {
    Command::ReserveLabel(ReserveLabel {
        tld: "example".into(),
        label: label.into(),
        kind: ReservationType::Reserved,
        note,
    })
}

fn unreserve(label: String) -> Command {
    Command::UnreserveLabel(UnreserveLabel { tld: "example".into(), label, kind: ReservationType::Reserved })
}

/// Runs one client of one node until `stop` is set. `number` makes the client's notes unique.
pub async fn run(world: Arc<World>, node: u64, number: u64, stop: Arc<AtomicBool>) {
    let mut round = 0;
    while !stop.load(Ordering::Relaxed) {
        round += 1;
        let pause = world.lock().rng.between(2, 60);
        Sim::sleep(Duration::from_millis(pause)).await;
        match world.random_action(number * 1_000_000 + round) {
            Action::Send(by, command) => drop(submit(&world, node, by, command).await),
            Action::Read(object, linearizable) => read(&world, node, object, linearizable).await,
        }
    }
}
