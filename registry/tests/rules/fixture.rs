//! A registry in memory with a clock that the test sets. It has the TLDs `test` (maximum data, admin and tech
//! required) and `example` (minimum data), and the registrars alpha, beta and gamma. Identifiers and keys are fixed, so
//! that tests can refer to them.

#[allow(clippy::disallowed_methods, reason = "a test may use the environment and files")]
#[path = "compatibility_recorder.rs"]
pub mod compatibility_recorder;
#[allow(clippy::disallowed_methods, reason = "a test may use the environment")]
#[path = "public_mirror.rs"]
pub mod public_mirror;

use compatibility_recorder::Recorder;
use public_mirror::Mirror;
use registry::{
    Actor, Command, DomainName, Outcome, Refusal, RegistrarId, Reply, Request, RuleError, StampedRequest,
    Standalone, SvTrid, Timestamp,
    billing::{AccountSet, Currency, Money, RecordPayment, Seller, SellerSet},
    contact::{
        self, ContactCreate, ContactData, ContactRole, ContactUpdate, Phone, PostalInfo, PostalInfoType,
        PreparedContact, UpdatedContactData,
    },
    crypto::seal::{Keys, NONCE_BYTES, SECRET_LEN, SealContext, Sealed},
    domain::{
        Domain, DomainCreate, DomainMove, DomainTransfer, DomainUpdate, NameServers, Period, PeriodUnit,
        SecDns, TransferOp,
    },
    engine::{
        apply,
        event::Event,
        feature_level::{self, LevelRaise},
        journal::JournalRow,
        tables,
    },
    host::{HostCreate, HostUpdate},
    poll::queue::PollAck,
    registrar::{
        RegistrarCreate, RegistrarMoveAll, RegistrarPassword, RegistrarProfile, RegistrarResume,
        RegistrarSuspend, RegistrarUpdate, SESSIONS_DEFAULT,
    },
    repository::{Repository, RepositoryCreate, RepositorySettings},
    tld::{
        self, DataModel, DnssecInterface, HostModel, Policy, PolicySet, ReservationType, ReserveLabel,
        SetPremiumClass, Tld, TldCreate, UnreserveLabel,
    },
    types::{
        authinfo::{AuthProof, NewAuthInfo},
        dnssec::{DnsKey, Ds},
    },
    verification::RegistrantKind,
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicI64, AtomicU64, Ordering},
    },
};
use storage::{Read, SimDisk, Store, StoreOptions, View};

/// 2026-01-01T00:00:00Z, the start of every test.
pub const START: Timestamp = Timestamp(1_767_225_600_000);
pub const SECOND: i64 = 1000;
pub const DAY: i64 = 86_400 * SECOND;

/// The TLDs have the numbers 1 and 2.
pub const ALPHA: Actor = Actor::Registrar(RegistrarId(3));
pub const BETA: Actor = Actor::Registrar(RegistrarId(4));
pub const GAMMA: Actor = Actor::Registrar(RegistrarId(5));

pub fn name(text: &str) -> DomainName {
    DomainName::parse(text).unwrap()
}

pub fn operator() -> Actor {
    Actor::operator("test")
}

pub fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]))
}

/// Sends a command through a protocol. `None`: it is applied directly.
pub type Transport = Box<dyn Fn(&Actor, &Command) -> Option<Outcome> + Send + Sync>;

/// The registry and its clock.
pub struct Fixture {
    /// It comes first, so that the store is still open when it is dropped.
    mirror: Mirror,
    pub backend: Standalone,
    pub transport: Option<Transport>,
    clock: Arc<AtomicI64>,
    sequence: AtomicU64,
    recorder: Recorder,
}

impl Fixture {
    /// Bootstrapped, with TLDs and registrars.
    pub fn new() -> Fixture {
        let fixture = Fixture::empty();
        for (by, command) in bootstrap_commands() {
            fixture.done(&by, command);
        }
        fixture
    }

    /// The same as a test registry, whose clock stands still. It has no outages, and its deadlines wait for no mail.
    pub fn with_still_clock() -> Fixture {
        let fixture = Fixture::empty();
        for (by, command) in bootstrap_commands() {
            fixture.done(&by, with_still_clock(command));
        }
        fixture
    }

    /// A production registry that was founded at a feature level, as a node does it: the level comes first.
    pub fn founded_at(level: u8) -> Fixture {
        let fixture = Fixture::empty();
        fixture.operate(raise_level(level));
        for (by, command) in bootstrap_commands() {
            if !matches!(command, Command::LevelRaise(_)) {
                fixture.done(&by, command);
            }
        }
        fixture
    }

    /// A test registry at an earlier feature level: a cluster whose operator has not run `cluster upgrade` yet. In another
    /// one, each jump of the time would be an outage after the raise.
    pub fn at_level(level: u8) -> Fixture {
        let fixture = Fixture::empty();
        for (by, command) in
            bootstrap_commands().into_iter().filter(|(_, command)| !matches!(command, Command::LevelRaise(_)))
        {
            fixture.done(&by, with_still_clock(command));
        }
        if level > feature_level::FIRST {
            fixture.operate(raise_level(level));
        }
        fixture
    }

    /// Has the TLDs `shop` and `empty` with the other data models: host attributes, DNSSEC keys, and contacts as each
    /// registrar chooses. Only beta's domains have contacts.
    pub fn other_data_models() -> Fixture {
        let fixture = Fixture::empty();
        let policy = Policy {
            data: DataModel::Registrar,
            hosts: HostModel::Attributes,
            dnssec: DnssecInterface::Key,
            ..Policy::default()
        };
        fixture.operate(create_repository("main", "NAMINGO"));
        for (name, suffix) in [("shop", "SHOP"), ("empty", "EMPTY")] {
            let policy = policy.clone();
            fixture
                .operate(create_tld(TldCreate { policy, ..new_tld(name, DataModel::Minimum, &[], suffix) }));
        }
        for handle in ["alpha", "beta", "gamma"] {
            fixture.operate(create_registrar(registrar(handle)));
        }
        let thick = RegistrarUpdate { maximum_data: Some(true), ..Default::default() };
        fixture.operate(update_registrar(RegistrarUpdate { handle: "beta".into(), ..thick }));
        fixture
    }

    /// The state before the first command.
    pub fn empty() -> Fixture {
        Fixture::with_store(Store::memory(tables::ALL), START)
    }

    /// Uses a store that may already have data.
    pub fn with_store(store: Store, now: Timestamp) -> Fixture {
        let clock = Arc::new(AtomicI64::new(now.0));
        let read = clock.clone();
        let recorder = Recorder::new(&store);
        // like after a restart: no earlier identifier is used again
        let sequence = AtomicU64::new(1 + 10_000 * store.applied());
        let backend =
            Standalone::new(Arc::new(store), Arc::new(move || Timestamp(read.load(Ordering::Relaxed))));
        Fixture { mirror: Mirror::new(backend.store()), backend, transport: None, clock, sequence, recorder }
    }

    pub fn now(&self) -> Timestamp {
        self.backend.now()
    }

    pub fn set(&self, now: Timestamp) {
        self.clock.store(now.0, Ordering::Relaxed);
    }

    pub fn advance(&self, ms: i64) {
        self.set(self.now().plus_ms(ms));
    }

    pub fn view(&self) -> View {
        self.backend.store().view()
    }

    pub fn svtrid(&self) -> SvTrid {
        svtrid(self.sequence.fetch_add(1, Ordering::Relaxed))
    }

    /// A request with the present time, for tests that send it more than once.
    pub fn request(&self, by: &Actor, command: Command) -> Request {
        Request { svtrid: self.svtrid(), issued: self.now(), by: by.clone(), command, credential: None }
    }

    /// Applies a request unchanged, at the present time.
    pub fn send(&self, request: &Request) -> Outcome {
        let entry = StampedRequest { at: self.now(), request: request.clone().into() };
        self.recorder.record(&entry);
        self.backend
            .run_entry_with(entry, |store, steps| self.mirror.apply(store, steps))
            .expect("storage in memory does not fail")
    }

    pub fn run(&self, by: &Actor, command: Command) -> Outcome {
        let sent = self.transport.as_ref().and_then(|transport| transport(by, &command));
        sent.unwrap_or_else(|| self.send(&self.request(by, command)))
    }

    pub fn done(&self, by: &Actor, command: Command) -> Reply {
        let shown = format!("{command:?}");
        match self.run(by, command) {
            Outcome::Done(reply) => reply,
            other => panic!("{shown} came to {other:?}"),
        }
    }

    /// The refusal of a command. The early check must give the same one.
    pub fn refused(&self, by: &Actor, command: Command) -> Refusal {
        let early = apply::early_refusal(&self.view(), by, &command, self.now())
            .expect("storage in memory does not fail");
        let shown = format!("{command:?}");
        match self.run(by, command) {
            Outcome::Refused(refusal) => {
                assert_eq!(early.as_ref(), Some(&refusal), "the early check of {shown}");
                refusal
            }
            other => panic!("{shown} came to {other:?}"),
        }
    }

    pub fn tick(&self, limit: u16) -> (u32, bool) {
        match self.done(&Actor::System, Command::Tick { limit }) {
            Reply::Ticked { done, more } => (done, more),
            other => panic!("a tick came to {other:?}"),
        }
    }

    /// Does what the leader does after transfers.
    pub fn copy_contacts(&self) {
        while let Some(command) = next_copy(&self.view()) {
            self.done(&Actor::System, command);
        }
    }

    /// Runs a command of the operator, which must succeed.
    pub fn operate(&self, command: Command) -> Reply {
        self.done(&operator(), command)
    }

    pub fn stored_domain(&self, domain: &str) -> Domain {
        registry::domain::by_name(&self.view(), &name(domain)).unwrap().expect("a domain")
    }

    pub fn stored_tld(&self, zone: &str) -> Tld {
        tld::by_name(&self.view(), &name(zone)).unwrap().expect("a zone")
    }

    /// The newest row of the journal.
    pub fn last_row(&self) -> JournalRow {
        let view = self.view();
        view.range_rev(&tables::JOURNAL, ..).next().unwrap().unwrap().1
    }

    /// The events of the whole journal, oldest first.
    pub fn events(&self) -> Vec<Event> {
        let view = self.view();
        view.range(&tables::JOURNAL, ..).flat_map(|row| row.unwrap().1.events).collect()
    }

    pub fn heartbeat(&self) {
        self.done(&Actor::System, Command::Heartbeat);
    }

    /// Adds alpha's contacts `reg-1`, `adm-1` and `tec-1`, which `thick` uses.
    pub fn with_contacts(self) -> Fixture {
        for handle in ["reg-1", "adm-1", "tec-1"] {
            self.done(&ALPHA, create_contact(contact(handle)));
        }
        self
    }

    /// Adds a domain of alpha without contacts.
    pub fn with_domain(self, name: &str) -> Fixture {
        self.done(&ALPHA, create(domain(name)));
        self
    }
}

/// The leader's command for the first domain that waits for copies. The copy of `ada` is `ada-copy`, or has a number.
pub fn next_copy(view: &View) -> Option<Command> {
    let name = registry::domain::transfer::contact_copies::queued(view, None, 1).unwrap().pop()?;
    let mut count = 0;
    let fresh = |original: &str| {
        count += 1;
        let handle = format!("{original}-copy");
        let is_free = registry::contact::availability(view, &handle).unwrap().is_none();
        (if is_free { handle } else { format!("copy-{}-{count}", view.header().index) }, [6; 12])
    };
    Some(Command::ContactsCopy(
        registry::domain::transfer::contact_copies::prepare(view, &keys(), name, fresh).unwrap().unwrap(),
    ))
}

pub fn svtrid(seq: u64) -> SvTrid {
    SvTrid { node: 1, boot: 0xb007, seq }
}

/// A store on a disk that stays after the store is closed. Writes are checked against the stored rows.
pub fn open(disk: &SimDisk) -> Store {
    let options = StoreOptions { assert_fresh: true, cache_bytes: 16 << 20, ..StoreOptions::default() };
    Store::open(Arc::new(disk.clone()), tables::ALL, options).expect("the disk is sound")
}

pub fn bootstrap_commands() -> Vec<(Actor, Command)> {
    let mut commands = vec![
        create_repository("main", "NAMINGO"),
        raise_level(feature_level::NEWEST),
        create_tld(new_tld("test", DataModel::Maximum, &[ContactRole::Admin, ContactRole::Tech], "TEST")),
        create_tld(new_tld("example", DataModel::Minimum, &[], "EXAMPLE")),
    ];
    commands.extend(["alpha", "beta", "gamma"].map(|handle| create_registrar(registrar(handle))));
    commands.into_iter().map(|command| (operator(), command)).collect()
}

/// Makes the repository that a command creates a test registry.
pub fn with_still_clock(mut command: Command) -> Command {
    if let Command::RepositoryCreate(create) = &mut command {
        create.still_clock = true;
    }
    command
}

pub fn create_repository(name: &str, roid_suffix: &str) -> Command {
    Command::RepositoryCreate(RepositoryCreate {
        name: name.into(),
        roid_suffix: roid_suffix.into(),
        documentation_addresses: false,
        still_clock: false,
        is_dev: false,
    })
}

pub fn raise_level(to: u8) -> Command {
    Command::LevelRaise(LevelRaise { to })
}

pub fn new_tld(name: &str, data: DataModel, required: &[ContactRole], suffix: &str) -> TldCreate {
    let policy = Policy { data, contacts: required.iter().copied().collect(), ..Policy::default() };
    TldCreate { name: name.into(), roid_suffix: suffix.into(), policy }
}

pub fn create_tld(zone: TldCreate) -> Command {
    Command::TldCreate(Box::new(zone))
}

/// A placeholder password, since these tests don't log in.
pub fn password(handle: &str) -> Sealed {
    let context = SealContext { repository: "main", kind: "password", handle };
    keys().seal(&context, [2; NONCE_BYTES], b"a hash").expect("there is a key")
}

pub fn registrar(handle: &str) -> RegistrarCreate {
    RegistrarCreate {
        handle: handle.into(),
        profile: RegistrarProfile { name: format!("{handle} Names Ltd."), ..RegistrarProfile::default() },
        password: password(handle),
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_DEFAULT,
    }
}

pub fn create_registrar(registrar: RegistrarCreate) -> Command {
    Command::RegistrarCreate(Box::new(registrar))
}

pub fn update_registrar(update: RegistrarUpdate) -> Command {
    Command::RegistrarUpdate(Box::new(update))
}

/// An update that changes only what `edit` sets.
pub fn edit_registrar(handle: &str, edit: impl FnOnce(&mut RegistrarUpdate)) -> Command {
    let mut update = RegistrarUpdate { handle: handle.into(), ..RegistrarUpdate::default() };
    edit(&mut update);
    update_registrar(update)
}

pub fn set_epp_password(handle: &str, new: &str) -> Command {
    Command::RegistrarPassword(Box::new(RegistrarPassword {
        handle: handle.into(),
        password: password(new),
        ends_sessions: false,
    }))
}

pub fn set_account(registrar: &str, currency: Currency, limit: Option<i64>) -> Command {
    Command::AccountSet(AccountSet { registrar: registrar.into(), currency, limit, warn: None })
}

pub fn record_payment(registrar: &str, money: Money, reference: &str) -> Command {
    Command::RecordPayment(RecordPayment {
        registrar: registrar.into(),
        money,
        reference: reference.into(),
        day: None,
    })
}

pub fn set_seller(seller: Seller) -> Command {
    Command::SellerSet(Box::new(SellerSet { seller }))
}

pub fn move_all(from: &str, to: &str) -> Command {
    Command::RegistrarMoveAll(RegistrarMoveAll { from: from.into(), to: to.into() })
}

pub fn suspend(handle: &str, note: &str) -> Command {
    Command::RegistrarSuspend(RegistrarSuspend { handle: handle.into(), note: note.into() })
}

pub fn resume(handle: &str) -> Command {
    Command::RegistrarResume(RegistrarResume { handle: handle.into() })
}

/// An unset authInfo, as RFC 9154 recommends for new objects.
pub fn unset() -> NewAuthInfo {
    NewAuthInfo::for_import(&keys(), [1; 16], "").expect("there is a key")
}

/// A strong authInfo.
pub fn strong() -> NewAuthInfo {
    NewAuthInfo::for_import(&keys(), [1; 16], "aB3$aB3$aB3$aB3$aB3$").expect("there is a key")
}

/// A restore report.
pub fn report() -> Sealed {
    let context = SealContext { repository: "main", kind: "restore_report", handle: "a.example" };
    keys().seal(&context, [4; NONCE_BYTES], b"deleted by mistake").expect("there is a key")
}

/// A new policy for a TLD, based on the present one.
pub fn set_policy(fixture: &Fixture, zone: &str, policy: Policy) -> Command {
    let revision = fixture.stored_tld(zone).row;
    Command::PolicySet(Box::new(PolicySet { tld: zone.into(), revision, policy, checked_at: None }))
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
        options: Default::default(),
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

pub fn create(domain: DomainCreate) -> Command {
    Command::DomainCreate(Box::new(domain))
}

pub fn create_delegated(name: &str, hosts: &[&str]) -> Command {
    create(DomainCreate { name_servers: name_servers(hosts), ..domain(name) })
}

/// An update that changes only what `edit` sets.
pub fn edit_domain(name: &str, edit: impl FnOnce(&mut DomainUpdate)) -> Command {
    let mut update = DomainUpdate { name: name.into(), ..DomainUpdate::default() };
    edit(&mut update);
    Command::DomainUpdate(Box::new(update))
}

/// A request with the authInfo of [`strong`].
pub fn request_transfer(name: &str) -> Command {
    let proof = AuthProof::Matches(strong().stored.unwrap());
    Command::DomainTransfer(DomainTransfer {
        name: name.into(),
        op: TransferOp::Request,
        period: None,
        proof,
    })
}

pub fn move_domain(name: &str, to: &str) -> Command {
    Command::DomainMove(DomainMove { name: name.into(), to: to.into() })
}

pub fn years(number: u16) -> Option<Period> {
    Some(Period { number, unit: PeriodUnit::Year })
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

pub fn create_host(name: &str, addresses: &[&str]) -> Command {
    let addresses = addresses.iter().map(|a| a.parse().expect("an address")).collect();
    Command::HostCreate(Box::new(HostCreate { name: name.into(), addresses, sponsor: None }))
}

pub fn rename_host(name: &str, to: &str) -> Command {
    let update = HostUpdate { name: name.into(), new_name: Some(to.into()), ..HostUpdate::default() };
    Command::HostUpdate(Box::new(update))
}

pub fn contact_data() -> ContactData {
    ContactData {
        postal: vec![PostalInfo {
            kind: PostalInfoType::Int,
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
        kind: RegistrantKind::default(),
        identity: None,
    }
}

/// The repository as the accepting node knows it.
pub fn repository() -> Repository {
    let name = "main".into();
    let roid_suffix = "NAMINGO".into();
    let documentation_addresses = false;
    let still_clock = false;
    let held_since = None;
    let rules = RepositorySettings::default();
    Repository {
        name,
        roid_suffix,
        documentation_addresses,
        still_clock,
        held_since,
        settings: rules,
        is_dev: false,
    }
}

pub fn prepared(handle: &str, data: &ContactData) -> PreparedContact {
    PreparedContact::new(&keys(), &repository(), handle, [3; NONCE_BYTES], data).expect("there is a key")
}

pub fn contact_of(handle: &str, data: &ContactData) -> ContactCreate {
    ContactCreate::new(handle.into(), prepared(handle, data), unset())
}

pub fn contact(handle: &str) -> ContactCreate {
    contact_of(handle, &contact_data())
}

pub fn create_contact(contact: ContactCreate) -> Command {
    Command::ContactCreate(Box::new(contact))
}

/// An update that changes only what `edit` sets.
pub fn edit_contact(handle: &str, edit: impl FnOnce(&mut ContactUpdate)) -> Command {
    let mut update = ContactUpdate { handle: handle.into(), ..ContactUpdate::default() };
    edit(&mut update);
    Command::ContactUpdate(Box::new(update))
}

/// An update that replaces the contact's data by `data`.
pub fn update_contact(fixture: &Fixture, handle: &str, data: &ContactData) -> Command {
    let known = contact::find_effective(&fixture.view(), handle).expect("storage in memory does not fail");
    let data = known.map(|(_, known)| {
        let old = contact::open(&keys(), "main", handle, &known.sealed).expect("there is a key");
        let draw = || [5; NONCE_BYTES];
        let new = UpdatedContactData::new(&keys(), &repository(), &known, &old, data.clone(), true, draw);
        new.expect("there is a key")
    });
    edit_contact(handle, |it| it.data = data)
}

pub fn reserve_label(label: &str, kind: ReservationType) -> Command {
    Command::ReserveLabel(ReserveLabel {
        tld: "example".into(),
        label: label.into(),
        kind,
        note: String::new(),
    })
}

pub fn release_label(label: &str, kind: ReservationType) -> Command {
    Command::UnreserveLabel(UnreserveLabel { tld: "example".into(), label: label.into(), kind })
}

pub fn set_premium_class(label: &str, class: &str) -> Command {
    let class = Some(class.into());
    Command::SetPremiumClass(SetPremiumClass { tld: "example".into(), label: label.into(), class })
}

pub fn ack(message: u64) -> Command {
    Command::PollAck(PollAck { message })
}

/// The refusal of a query.
pub fn refusal_of<T: std::fmt::Debug>(answer: Result<T, RuleError>) -> Refusal {
    match answer {
        Err(RuleError::Refused(refusal)) => refusal,
        other => panic!("not refused: {other:?}"),
    }
}
