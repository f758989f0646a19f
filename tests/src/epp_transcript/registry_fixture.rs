//! The registry of a scenario: the TLDs and registrars of `dev`, a clock that the test sets, and sessions over pipes.
//! The TLD `.test` has contacts, `.example` has none. The registrars are alpha, beta and gamma. Their passwords are
//! their names with `-secret`.

use epp::{EppService, PasswordPool, SessionLimits, frame::FrameStream, session};
use net::{Fingerprint, Metrics, Peer, ShutdownTrigger, TlsInfo, metrics, shutdown};
use prometheus_client::registry::Registry as Families;
use registry::{
    Actor, Command, DomainName, Outcome, Refusal, Reply, Standalone, SvTrid, SvTridGenerator, Timestamp,
    contact::ContactRole,
    crypto::{password_hash, seal::Keys},
    engine::{
        backend::Clock,
        feature_level::{self, LevelRaise},
        journal::{JournalKey, JournalRow},
        tables::JOURNAL,
    },
    registrar::{ANYWHERE, AcceptedCertificate, RegistrarCreate, RegistrarProfile, SESSIONS_DEFAULT},
    repository::RepositoryCreate,
    tld::{self, DataModel, Policy, Tld, TldCreate},
};
use std::{
    collections::BTreeMap,
    fmt,
    ops::Bound,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicI64, AtomicU64, Ordering},
    },
    time::Duration,
};
use storage::Read;
use tokio::{
    io::{DuplexStream, duplex},
    task::JoinHandle,
};

/// 2026-01-01T00:00:00Z, when the repository is bootstrapped.
pub const START: Timestamp = Timestamp(1_767_225_600_000);
pub const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];
/// The objects and extensions that a registrar announces by default.
const OBJECTS: [&str; 3] = [
    "urn:ietf:params:xml:ns:domain-1.0",
    "urn:ietf:params:xml:ns:host-1.0",
    "urn:ietf:params:xml:ns:contact-1.0",
];
/// Long enough that no session times out during a scenario.
const LONG: Duration = Duration::from_secs(3600);
/// Size of a pipe in bytes.
const PIPE: usize = 1 << 16;

/// A registry with its EPP server and its clock.
pub struct ScenarioRegistry {
    solo: Standalone,
    service: Arc<EppService>,
    families: Families,
    clock: Arc<AtomicI64>,
    sequence: AtomicU64,
}

impl fmt::Debug for ScenarioRegistry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "World({})", self.now())
    }
}

fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; 64])]))
}

impl ScenarioRegistry {
    /// Bootstraps a registry at [`START`], with TLDs and registrars.
    pub fn bootstrap() -> ScenarioRegistry {
        let clock = Arc::new(AtomicI64::new(START.0));
        let read = Arc::clone(&clock);
        let now: Clock = Arc::new(move || Timestamp(read.load(Ordering::Relaxed)));
        let world = ScenarioRegistry { clock, ..ScenarioRegistry::serving(Standalone::memory(now)) };
        bootstrap_commands().iter().for_each(|command| {
            let outcome = world.operate(command.clone(), "");
            assert!(matches!(outcome, Outcome::Done(_)), "{command:?}: {outcome:?}");
        });
        world
    }

    /// The EPP server for a registry that has a clock of its own.
    pub fn serving(solo: Standalone) -> ScenarioRegistry {
        let backend = solo.clone();
        let mut families = Families::default();
        let service = EppService {
            name: "Namingo test".to_owned(),
            svtrids: Arc::new(SvTridGenerator::new(1, 0x00c0_ffee)),
            keys: Arc::new(keys()),
            passwords: PasswordPool::new(2),
            login_throttle: epp::EppLoginThrottle::default(),
            failed_logins: epp::FailedLogins::default(),
            authinfo_throttle: epp::AuthInfoThrottle::default(),
            sessions: epp::OpenSessions::default(),
            frame_budget: epp::FrameBudget::new(4 << 20),
            local_checks: None,
            scheduler: net::FairScheduler::new(2),
            clock: Arc::new(move || backend.now()),
            metrics: Metrics::register(&mut families),
            cache: registry::view::ViewCache::default(),
            limits: SessionLimits { idle: LONG, login: LONG, transfer: LONG, ..SessionLimits::default() },
            command_log: None,
        };
        ScenarioRegistry {
            solo,
            service: Arc::new(service),
            families,
            clock: Arc::default(),
            sequence: AtomicU64::new(1),
        }
    }

    pub fn service(&self) -> Arc<EppService> {
        self.service.clone()
    }

    pub fn now(&self) -> Timestamp {
        self.solo.now()
    }

    /// Sets the clock and executes what is due, as the leader does.
    ///
    /// # Errors
    /// The new time is in the past.
    pub fn set_time(&self, to: Timestamp) -> Result<(), String> {
        let now = self.now();
        if to < now {
            return Err(format!("it is {now} already"));
        }
        self.clock.store(to.0, Ordering::Relaxed);
        while let Outcome::Done(Reply::Ticked { more: true, .. }) =
            self.run(Command::Tick { limit: 500 }, Actor::System)
        {}
        Ok(())
    }

    pub fn tld(&self, name: &str) -> Option<Tld> {
        let name = DomainName::parse(name).ok()?;
        tld::by_name(&self.solo.store().view(), &name).expect("storage is sound")
    }

    pub fn view(&self) -> storage::View {
        self.solo.store().view()
    }

    /// The index of the last log entry.
    pub fn applied(&self) -> u64 {
        self.solo.store().applied()
    }

    /// Runs a command as the operator.
    ///
    /// # Panics
    /// The storage in memory failed.
    pub fn operate(&self, command: Command, reason: &str) -> Outcome {
        self.run(command, Actor::operator("operator").with_reason(reason))
    }

    fn run(&self, command: Command, by: Actor) -> Outcome {
        let seq = self.sequence.fetch_add(1, Ordering::Relaxed);
        let svtrid = SvTrid { node: 9, boot: 0xb007, seq };
        self.solo.run(command, by, svtrid).expect("storage in memory does not fail")
    }

    /// Returns the command that creates a registrar. Its password is its name with `-secret`.
    pub fn registrar(handle: &str, certificate: Option<u8>, sessions_max: u32) -> Command {
        let secret = format!("{handle}-secret");
        let password = password_hash::seal(&keys(), "main", handle, [1; 16], [2; 12], &secret);
        let profile = RegistrarProfile { name: format!("Registrar {handle}"), ..RegistrarProfile::default() };
        Command::RegistrarCreate(Box::new(RegistrarCreate {
            handle: handle.to_owned(),
            profile,
            password: password.expect("there is a key"),
            certificate: certificate.map(|byte| AcceptedCertificate { fingerprint: [byte; 32], until: None }),
            allow_from: ANYWHERE.to_vec(),
            sessions_max,
        }))
    }

    /// Returns the current end of the journal, for a later call of [`ScenarioRegistry::journal`].
    pub fn journal_end(&self) -> JournalKey {
        let view = self.solo.store().view();
        let last = view.range_rev(&JOURNAL, ..).next().map(|row| row.expect("storage is sound").0);
        last.unwrap_or_default()
    }

    /// Returns the journal's rows after a mark: command, object and outcome.
    pub fn journal(&self, after: JournalKey) -> Vec<String> {
        let view = self.solo.store().view();
        let rows = view.range(&JOURNAL, (Bound::Excluded(after), Bound::Unbounded));
        rows.map(|row| format_row(&row.expect("storage is sound").1)).collect()
    }

    /// Returns how many commands the server has refused, by reason.
    pub fn refusals(&self) -> BTreeMap<String, u64> {
        let text = metrics::exposition(&self.families).expect("metrics can be written");
        let count = |line: &str| {
            let (reason, count) =
                line.strip_prefix("namingo_epp_refusals_total{reason=\"")?.split_once("\"} ")?;
            Some((reason.to_owned(), count.parse().ok()?))
        };
        text.lines().filter_map(count).collect()
    }

    /// Opens a connection, optionally with a client certificate, and reads the greeting.
    pub async fn connect(&self, certificate: Option<Fingerprint>) -> Client {
        let (near, far) = duplex(PIPE);
        let tls_info = TlsInfo { certificate, is_tls12: false, is_http2: false };
        let peer = Peer { address: ([192, 0, 2, 7], 4242).into(), tls_info };
        let (trigger, shutdown) = shutdown();
        let served = session::serve(far, peer, shutdown, self.solo.clone(), Arc::clone(&self.service));
        let frames = FrameStream::new(near, SessionLimits::default().frame_bytes_max, LONG);
        let mut client =
            Client { frames, greeting: String::new(), _trigger: trigger, _served: tokio::spawn(served) };
        client.greeting = client.receive().await.expect("a greeting");
        client
    }

    /// Opens a session of a registrar that announces all extensions.
    pub async fn login(&self, handle: &str) -> Client {
        let mut client = self.connect(None).await;
        let response = client.send(login(handle, &client.greeting.clone()).as_bytes()).await;
        assert_eq!(code(&response), Some(1000), "login of {handle}: {response}");
        client
    }
}

/// Formats a row of the journal.
fn format_row(row: &JournalRow) -> String {
    let outcome = match &row.outcome {
        Outcome::Done(_) => "done".to_owned(),
        Outcome::Refused(refusal) => format!("refused {}", Refusal::reason(refusal)),
        other => format!("{other:?}").to_lowercase(),
    };
    format!("{} {} {outcome}", row.command, row.object)
}

/// The commands that bootstrap the registry. They are created once, because hashing three passwords takes a while.
fn bootstrap_commands() -> &'static [Command] {
    static COMMANDS: OnceLock<Vec<Command>> = OnceLock::new();
    COMMANDS.get_or_init(|| {
        let zone = |name: &str, roid_suffix: &str, policy| {
            let name = name.to_owned();
            let roid_suffix = roid_suffix.to_owned();
            Command::TldCreate(Box::new(TldCreate { name, roid_suffix, policy }))
        };
        let contacts = [ContactRole::Admin, ContactRole::Tech].into();
        let mut commands = vec![
            Command::LevelRaise(LevelRaise { to: feature_level::NEWEST }),
            Command::RepositoryCreate(RepositoryCreate {
                name: "main".to_owned(),
                roid_suffix: "NAMINGO".to_owned(),
                documentation_addresses: true,
                still_clock: true,
                is_dev: false,
            }),
            zone("test", "TEST", Policy { data: DataModel::Maximum, contacts, ..Policy::default() }),
            zone("example", "EXAMPLE", Policy::default()),
        ];
        commands.extend(REGISTRARS.map(|handle| ScenarioRegistry::registrar(handle, None, SESSIONS_DEFAULT)));
        commands
    })
}

/// Returns a login that announces all extensions in the greeting that have a schema.
fn login(handle: &str, greeting: &str) -> String {
    let objects: String = OBJECTS.iter().map(|uri| format!("<objURI>{uri}</objURI>")).collect();
    let offered = greeting.split("<extURI>").skip(1).filter_map(|rest| rest.split("</extURI>").next());
    let extensions: String = offered
        .filter(|uri| uri.starts_with("urn:ietf:") || uri.starts_with("urn:namingo:"))
        .map(|uri| format!("<extURI>{uri}</extURI>"))
        .collect();
    format!(
        "<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command><login><clID>{handle}</clID>\
         <pw>{handle}-secret</pw><options><version>1.0</version><lang>en</lang></options><svcs>{objects}\
         <svcExtension>{extensions}</svcExtension></svcs></login></command></epp>"
    )
}

/// The result code of a response. `None` for a greeting.
pub fn code(response: &str) -> Option<u16> {
    let (_, rest) = response.split_once("<result code=\"")?;
    rest.split('"').next()?.parse().ok()
}

#[derive(Debug)]
pub struct Client {
    frames: FrameStream<DuplexStream>,
    /// The greeting document of the server.
    pub greeting: String,
    // Dropping it would end the session.
    _trigger: ShutdownTrigger,
    _served: JoinHandle<()>,
}

impl Client {
    pub async fn send(&mut self, frame: &[u8]) -> String {
        self.frames.send(frame.to_vec()).await.expect("an open connection");
        self.receive().await.expect("an answer")
    }

    /// Returns the next document, or `None` if the server has closed the connection.
    pub async fn receive(&mut self) -> Option<String> {
        let document = self.frames.recv().await.expect("a whole frame")?.to_vec();
        Some(String::from_utf8(document).expect("UTF-8"))
    }
}
