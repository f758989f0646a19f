//! A registry in memory with a clock that the test sets. It has the zones `test` (maximum data, admin and tech
//! required) and `example` (minimum data), and the registrars alpha, beta and gamma. Identifiers and keys are fixed, so
//! that tests can refer to them.

#[allow(clippy::disallowed_methods, reason = "a test may use the environment and files")]
#[path = "recorder.rs"]
pub mod recorder;

use recorder::Recorder;
use registry::verification::HolderKind;
use registry::{
    Actor, Command, DomainName, Entry, Outcome, Refusal, Reply, Solo, Stop, SvTrid, Timestamp, Verb, apply,
    authinfo::NewAuthInfo,
    contact::{
        self, ContactCreate, ContactData, ContactRole, ContactUpdate, NewData, Phone, Postal, PostalKind,
        Prepared,
    },
    dnssec::{DnsKey, Ds},
    domain::{DomainCreate, NameServers, Period, SecDns, Unit},
    host::HostCreate,
    level::{self, LevelRaise},
    poll::PollAck,
    registrar::{
        Profile, RegistrarCreate, RegistrarMoveAll, RegistrarResume, RegistrarSuspend, RegistrarUpdate,
        SESSIONS_DEFAULT,
    },
    repository::{Repository, RepositoryFound, Rules},
    seal::{Context, Keys, NONCE, SECRET, Sealed},
    tables,
    tld::{
        self, DataModel, DnssecForm, HostModel, MarkKind, MarkName, Policy, PolicySet, TldCreate, UnmarkName,
    },
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicI64, AtomicU64, Ordering},
    },
};
use storage::{Options, Read, SimDisk, Store, View};

/// 2026-01-01T00:00:00Z, the start of every test.
pub const START: Timestamp = Timestamp(1_767_225_600_000);
pub const SECOND: i64 = 1000;
pub const DAY: i64 = 86_400 * SECOND;

/// The zones have the numbers 1 and 2.
pub const ALPHA: Actor = Actor::Registrar(3);
pub const BETA: Actor = Actor::Registrar(4);
pub const GAMMA: Actor = Actor::Registrar(5);

pub fn operator() -> Actor {
    Actor::operator("test")
}

pub fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; SECRET])]))
}

/// The registry and its clock.
pub struct Kit {
    pub solo: Solo,
    clock: Arc<AtomicI64>,
    sequence: AtomicU64,
    recorder: Recorder,
}

impl Kit {
    /// Founded, with zones and registrars.
    pub fn new() -> Kit {
        let kit = Kit::empty();
        for (by, verb) in founding() {
            kit.done(&by, verb);
        }
        kit
    }

    /// The same at feature level 1: a cluster of version 0.1.0 whose operator has not run `cluster upgrade` yet.
    pub fn at_first_level() -> Kit {
        let kit = Kit::empty();
        for (by, verb) in founding().into_iter().filter(|(_, verb)| !matches!(verb, Verb::LevelRaise(_))) {
            kit.done(&by, verb);
        }
        kit
    }

    /// The same at feature level 2, that of version 0.2.0.
    pub fn at_second_level() -> Kit {
        let kit = Kit::at_first_level();
        kit.done(&operator(), Verb::LevelRaise(LevelRaise { to: 2 }));
        kit
    }

    /// Has the zones `shop` and `empty` with the other forms: host attributes, DNSSEC keys, and a data model that each
    /// registrar chooses. Only beta's names have contacts.
    pub fn other_forms() -> Kit {
        let kit = Kit::empty();
        let policy = Policy {
            data: DataModel::Registrar,
            hosts: HostModel::Attributes,
            dnssec: DnssecForm::Key,
            ..Policy::default()
        };
        kit.done(&operator(), found("main", "NAMINGO"));
        for (name, suffix) in [("shop", "SHOP"), ("empty", "EMPTY")] {
            let policy = policy.clone();
            kit.done(
                &operator(),
                create_tld(TldCreate { policy, ..zone(name, DataModel::Minimum, &[], suffix) }),
            );
        }
        for handle in ["alpha", "beta", "gamma"] {
            kit.done(&operator(), create_registrar(registrar(handle)));
        }
        let thick = RegistrarUpdate { maximum_data: Some(true), ..Default::default() };
        kit.done(&operator(), update_registrar(RegistrarUpdate { handle: "beta".into(), ..thick }));
        kit
    }

    /// Not founded yet: the state before the first command.
    pub fn empty() -> Kit {
        Kit::over(Store::memory(tables::ALL), START)
    }

    /// Uses a store that may already have data.
    pub fn over(store: Store, now: Timestamp) -> Kit {
        let clock = Arc::new(AtomicI64::new(now.0));
        let read = clock.clone();
        let recorder = Recorder::new(&store);
        // like after a restart: no earlier identifier is used again
        let sequence = AtomicU64::new(1 + 10_000 * store.applied());
        let solo = Solo::new(Arc::new(store), Arc::new(move || Timestamp(read.load(Ordering::Relaxed))));
        Kit { solo, clock, sequence, recorder }
    }

    pub fn now(&self) -> Timestamp {
        self.solo.now()
    }

    pub fn set(&self, now: Timestamp) {
        self.clock.store(now.0, Ordering::Relaxed);
    }

    pub fn pass(&self, ms: i64) {
        self.set(self.now().plus_ms(ms));
    }

    pub fn view(&self) -> View {
        self.solo.store().view()
    }

    pub fn svtrid(&self) -> SvTrid {
        svtrid(self.sequence.fetch_add(1, Ordering::Relaxed))
    }

    /// A command with the present time, for tests that send it more than once.
    pub fn command(&self, by: &Actor, verb: Verb) -> Command {
        Command { svtrid: self.svtrid(), issued: self.now(), by: by.clone(), verb }
    }

    /// Applies a command unchanged, at the present time.
    pub fn send(&self, command: &Command) -> Outcome {
        let entry = Entry { at: self.now(), command: command.clone() };
        self.recorder.note(&entry);
        self.solo.run_entry(entry).expect("storage in memory does not fail")
    }

    pub fn run(&self, by: &Actor, verb: Verb) -> Outcome {
        self.send(&self.command(by, verb))
    }

    pub fn done(&self, by: &Actor, verb: Verb) -> Reply {
        let shown = format!("{verb:?}");
        match self.run(by, verb) {
            Outcome::Done(reply) => reply,
            other => panic!("{shown} came to {other:?}"),
        }
    }

    /// The refusal of a command. The early check must give the same one.
    pub fn refused(&self, by: &Actor, verb: Verb) -> Refusal {
        let early = apply::early_refusal(&self.view(), by, &verb, self.now())
            .expect("storage in memory does not fail");
        let shown = format!("{verb:?}");
        match self.run(by, verb) {
            Outcome::Refused(refusal) => {
                assert_eq!(early.as_ref(), Some(&refusal), "the early check of {shown}");
                refusal
            }
            other => panic!("{shown} came to {other:?}"),
        }
    }

    pub fn tick(&self, limit: u16) -> (u32, bool) {
        match self.done(&Actor::System, Verb::Tick { limit }) {
            Reply::Ticked { done, more } => (done, more),
            other => panic!("a tick came to {other:?}"),
        }
    }

    /// Does what the leader does after transfers.
    pub fn copy_contacts(&self) {
        while let Some(verb) = next_copy(&self.view()) {
            self.done(&Actor::System, verb);
        }
    }

    pub fn beat(&self) {
        self.done(&Actor::System, Verb::Beat);
    }

    /// Adds alpha's contacts `reg-1`, `adm-1` and `tec-1`, which `thick` uses.
    pub fn with_contacts(self) -> Kit {
        for handle in ["reg-1", "adm-1", "tec-1"] {
            self.done(&ALPHA, create_contact(contact(handle)));
        }
        self
    }
}

/// The leader's command for the first domain that waits for copies. The copy of `ada` is `ada-copy`, or has a number.
pub fn next_copy(view: &View) -> Option<Verb> {
    let name = registry::domain::copy::queued(view, None, 1).unwrap().pop()?;
    let mut count = 0;
    let fresh = |original: &str| {
        count += 1;
        let handle = format!("{original}-copy");
        let is_free = registry::contact::availability(view, &handle).unwrap().is_none();
        (if is_free { handle } else { format!("copy-{}-{count}", view.header().index) }, [6; 12])
    };
    Some(Verb::ContactsCopy(registry::domain::copy::prepare(view, &keys(), name, fresh).unwrap().unwrap()))
}

pub fn svtrid(seq: u64) -> SvTrid {
    SvTrid { node: 1, boot: 0xb007, seq }
}

/// A store on a disk that stays after the store is closed. Writes are checked against the stored rows.
pub fn open(disk: &SimDisk) -> Store {
    let options = Options { assert_fresh: true, cache_bytes: 16 << 20, ..Options::default() };
    Store::open(Arc::new(disk.clone()), tables::ALL, options).expect("the disk is sound")
}

pub fn founding() -> Vec<(Actor, Verb)> {
    let mut verbs = vec![
        found("main", "NAMINGO"),
        Verb::LevelRaise(LevelRaise { to: level::NEWEST }),
        create_tld(zone("test", DataModel::Maximum, &[ContactRole::Admin, ContactRole::Tech], "TEST")),
        create_tld(zone("example", DataModel::Minimum, &[], "EXAMPLE")),
    ];
    verbs.extend(["alpha", "beta", "gamma"].map(|handle| create_registrar(registrar(handle))));
    verbs.into_iter().map(|verb| (operator(), verb)).collect()
}

pub fn found(name: &str, roid_suffix: &str) -> Verb {
    Verb::RepositoryFound(RepositoryFound {
        name: name.into(),
        roid_suffix: roid_suffix.into(),
        documentation_addresses: false,
        still_clock: false,
    })
}

pub fn zone(name: &str, data: DataModel, required: &[ContactRole], suffix: &str) -> TldCreate {
    let policy = Policy { data, contacts: required.iter().copied().collect(), ..Policy::default() };
    TldCreate { name: name.into(), roid_suffix: suffix.into(), policy }
}

pub fn create_tld(zone: TldCreate) -> Verb {
    Verb::TldCreate(Box::new(zone))
}

/// A placeholder password, since these tests don't log in.
pub fn password(handle: &str) -> Sealed {
    let context = Context { repository: "main", kind: "password", handle };
    keys().seal(&context, [2; NONCE], b"a hash").expect("there is a key")
}

pub fn registrar(handle: &str) -> RegistrarCreate {
    RegistrarCreate {
        handle: handle.into(),
        profile: Profile { name: format!("{handle} Names Ltd."), ..Profile::default() },
        password: password(handle),
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_DEFAULT,
    }
}

pub fn create_registrar(registrar: RegistrarCreate) -> Verb {
    Verb::RegistrarCreate(Box::new(registrar))
}

pub fn update_registrar(update: RegistrarUpdate) -> Verb {
    Verb::RegistrarUpdate(Box::new(update))
}

pub fn move_all(from: &str, to: &str) -> Verb {
    Verb::RegistrarMoveAll(RegistrarMoveAll { from: from.into(), to: to.into() })
}

pub fn suspend(handle: &str, note: &str) -> Verb {
    Verb::RegistrarSuspend(RegistrarSuspend { handle: handle.into(), note: note.into() })
}

pub fn resume(handle: &str) -> Verb {
    Verb::RegistrarResume(RegistrarResume { handle: handle.into() })
}

/// An unset authInfo, as RFC 9154 recommends for new objects.
pub fn unset() -> NewAuthInfo {
    NewAuthInfo::make(&keys(), [1; 16], "").expect("there is a key")
}

/// A strong authInfo.
pub fn strong() -> NewAuthInfo {
    NewAuthInfo::make(&keys(), [1; 16], "aB3$aB3$aB3$aB3$aB3$").expect("there is a key")
}

/// A restore report.
pub fn report() -> Sealed {
    let context = Context { repository: "main", kind: "restore_report", handle: "a.example" };
    keys().seal(&context, [4; NONCE], b"deleted by mistake").expect("there is a key")
}

/// A new policy for a zone, based on the present one.
pub fn set_policy(kit: &Kit, zone: &str, policy: Policy) -> Verb {
    let name = DomainName::parse(zone).expect("a zone's name");
    let old = tld::by_name(&kit.view(), &name).expect("storage in memory does not fail").expect("a zone");
    Verb::PolicySet(Box::new(PolicySet { zone: zone.into(), revision: old.row, policy, complete: None }))
}

/// A domain without contacts, name servers and DS records, for one year.
pub fn domain(name: &str) -> DomainCreate {
    DomainCreate {
        name: name.into(),
        period: None,
        name_servers: NameServers::Objects(Vec::new()),
        registrant: None,
        contacts: Vec::new(),
        authinfo: unset(),
        secdns: SecDns::default(),
        sponsor: None,
    }
}

/// A domain with the contacts that `test` requires.
pub fn thick(name: &str) -> DomainCreate {
    DomainCreate {
        registrant: Some("reg-1".into()),
        contacts: vec![(ContactRole::Admin, "adm-1".into()), (ContactRole::Tech, "tec-1".into())],
        ..domain(name)
    }
}

pub fn create(domain: DomainCreate) -> Verb {
    Verb::DomainCreate(Box::new(domain))
}

pub fn years(number: u16) -> Option<Period> {
    Some(Period { number, unit: Unit::Year })
}

pub fn name_servers(hosts: &[&str]) -> NameServers {
    NameServers::Objects(hosts.iter().map(ToString::to_string).collect())
}

/// One name server as a host attribute.
pub fn host_attribute(name: &str, addresses: &[&str]) -> NameServers {
    let addresses = addresses.iter().map(|a| a.parse().expect("an address")).collect();
    NameServers::Attributes(vec![(name.into(), addresses)])
}

/// A valid key-signing key.
pub fn key() -> DnsKey {
    DnsKey { flags: 257, protocol: 3, algorithm: 16, key: [0xA5; 57].into() }
}

/// A DS record that a zone can publish.
pub fn ds(key_tag: u16) -> Ds {
    Ds { key_tag, algorithm: 13, digest_type: 2, digest: [0xA5; 32].into() }
}

pub fn create_host(name: &str, addresses: &[&str]) -> Verb {
    let addresses = addresses.iter().map(|a| a.parse().expect("an address")).collect();
    Verb::HostCreate(Box::new(HostCreate { name: name.into(), addresses, sponsor: None }))
}

pub fn person() -> ContactData {
    ContactData {
        postal: vec![Postal {
            kind: PostalKind::Int,
            name: "Ada Example".into(),
            org: None,
            street: vec!["1 Test Street".into()],
            city: "Testville".into(),
            state: None,
            postal_code: None,
            country: "NL".into(),
        }],
        voice: Some(Phone { number: "+31.201234567".into(), extension: None }),
        fax: None,
        email: "ada@example.com".into(),
        disclose: None,
        kind: HolderKind::default(),
    }
}

/// The repository as the accepting node knows it.
pub fn repository() -> Repository {
    let (name, roid_suffix) = ("main".into(), "NAMINGO".into());
    let documentation_addresses = false;
    let (still_clock, held_since, rules) = (false, None, Rules::default());
    Repository { name, roid_suffix, documentation_addresses, still_clock, held_since, rules }
}

pub fn prepared(handle: &str, data: &ContactData) -> Prepared {
    Prepared::new(&keys(), &repository(), handle, [3; NONCE], data).expect("there is a key")
}

pub fn contact_of(handle: &str, data: &ContactData) -> ContactCreate {
    ContactCreate::new(handle.into(), prepared(handle, data), unset())
}

pub fn contact(handle: &str) -> ContactCreate {
    contact_of(handle, &person())
}

pub fn create_contact(contact: ContactCreate) -> Verb {
    Verb::ContactCreate(Box::new(contact))
}

/// An update that replaces the contact's data by `data`.
pub fn update_contact(kit: &Kit, handle: &str, data: &ContactData) -> Verb {
    let known = contact::settled(&kit.view(), handle).expect("storage in memory does not fail");
    let data = known.map(|(_, known)| {
        let old = contact::open(&keys(), "main", handle, &known.sealed).expect("there is a key");
        let draw = || [5; NONCE];
        let new = NewData::new(&keys(), &repository(), &known, (&old, data.clone()), true, draw);
        new.expect("there is a key")
    });
    Verb::ContactUpdate(Box::new(ContactUpdate { handle: handle.into(), data, ..ContactUpdate::default() }))
}

pub fn mark(label: &str, kind: MarkKind) -> Verb {
    Verb::MarkName(MarkName { tld: "example".into(), label: label.into(), kind, note: String::new() })
}

pub fn unmark(label: &str, kind: MarkKind) -> Verb {
    Verb::UnmarkName(UnmarkName { tld: "example".into(), label: label.into(), kind })
}

pub fn ack(message: u64) -> Verb {
    Verb::PollAck(PollAck { message })
}

/// The refusal of a query.
pub fn refusal_of<T: std::fmt::Debug>(answer: Result<T, Stop>) -> Refusal {
    match answer {
        Err(Stop::Refused(refusal)) => refusal,
        other => panic!("not refused: {other:?}"),
    }
}
