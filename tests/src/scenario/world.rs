//! The registry of a scenario: the zones and registrars of `dev`, a clock that the test sets, and sessions over pipes.
//! The zone `.test` has contacts, `.example` has none. The registrars are alpha, beta and gamma. Their passwords are
//! their names with `-secret`.

use epp::{Passwords, SessionLimits, Site, frame::Wire, session};
use net::{Fingerprint, Metrics, Peer, TlsInfo, Trigger, metrics, shutdown};
use prometheus_client::registry::Registry as Families;
use registry::{
    Actor, DomainName, Outcome, Refusal, Reply, Solo, SvTrid, SvTrids, Timestamp, Verb,
    backend::Clock,
    contact::ContactRole,
    journal::{JournalKey, JournalRow},
    level::{self, LevelRaise},
    password,
    registrar::{Certificate, Profile, RegistrarCreate, SESSIONS_DEFAULT},
    repository::RepositoryFound,
    seal::Keys,
    tables::JOURNAL,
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

/// 2026-01-01T00:00:00Z, when the repository is founded.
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
/// Size of a pipe in octets.
const PIPE: usize = 1 << 16;

/// A registry with its EPP server and its clock.
pub struct World {
    solo: Solo,
    site: Arc<Site>,
    families: Families,
    clock: Arc<AtomicI64>,
    sequence: AtomicU64,
}

impl fmt::Debug for World {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "World({})", self.now())
    }
}

fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; 64])]))
}

impl World {
    /// Founds a registry at [`START`], with zones and registrars.
    pub fn found() -> World {
        let clock = Arc::new(AtomicI64::new(START.0));
        let read = Arc::clone(&clock);
        let told: Clock = Arc::new(move || Timestamp(read.load(Ordering::Relaxed)));
        let mut families = Families::default();
        let site = Site {
            name: "Namingo test".to_owned(),
            svtrids: Arc::new(SvTrids::new(1, 0x00c0_ffee)),
            keys: Arc::new(keys()),
            passwords: Passwords::new(2),
            attempts: epp::Attempts::default(),
            failures: epp::Failures::default(),
            guesses: epp::Guesses::default(),
            sessions: epp::Sessions::default(),
            frames: epp::Budget::new(4 << 20),
            turns: net::Turns::new(2),
            clock: Arc::clone(&told),
            metrics: Metrics::register(&mut families),
            kept: registry::view::Kept::default(),
            limits: SessionLimits { idle: LONG, login: LONG, transfer: LONG, ..SessionLimits::default() },
            activity: None,
        };
        let (solo, site, sequence) = (Solo::memory(told), Arc::new(site), AtomicU64::new(1));
        let world = World { solo, site, families, clock, sequence };
        founding().iter().for_each(|verb| {
            let outcome = world.operate(verb.clone(), "");
            assert!(matches!(outcome, Outcome::Done(_)), "{verb:?}: {outcome:?}");
        });
        world
    }

    pub fn now(&self) -> Timestamp {
        self.solo.now()
    }

    /// Sets the clock and carries out what is due, as the leader does.
    ///
    /// # Errors
    /// The new time is in the past.
    pub fn set(&self, to: Timestamp) -> Result<(), String> {
        let now = self.now();
        if to < now {
            return Err(format!("it is {now} already"));
        }
        self.clock.store(to.0, Ordering::Relaxed);
        while let Outcome::Done(Reply::Ticked { more: true, .. }) =
            self.run(Verb::Tick { limit: 500 }, Actor::System)
        {}
        Ok(())
    }

    pub fn zone(&self, name: &str) -> Option<Tld> {
        let name = DomainName::parse(name).ok()?;
        tld::by_name(&self.solo.store().view(), &name).expect("storage is sound")
    }

    /// The index of the last log entry.
    pub fn applied(&self) -> u64 {
        self.solo.store().applied()
    }

    /// Runs a command as the operator.
    ///
    /// # Panics
    /// The storage in memory failed.
    pub fn operate(&self, verb: Verb, reason: &str) -> Outcome {
        self.run(verb, Actor::operator("operator").because(reason))
    }

    fn run(&self, verb: Verb, by: Actor) -> Outcome {
        let seq = self.sequence.fetch_add(1, Ordering::Relaxed);
        let svtrid = SvTrid { node: 9, boot: 0xb007, seq };
        self.solo.run(verb, by, svtrid).expect("storage in memory does not fail")
    }

    /// Returns the command that creates a registrar. Its password is its name with `-secret`.
    pub fn registrar(handle: &str, certificate: Option<u8>, sessions_max: u32) -> Verb {
        let secret = format!("{handle}-secret");
        let password = password::seal(&keys(), "main", handle, ([1; 16], [2; 12]), &secret);
        let profile = Profile { name: format!("Registrar {handle}"), ..Profile::default() };
        Verb::RegistrarCreate(Box::new(RegistrarCreate {
            handle: handle.to_owned(),
            profile,
            password: password.expect("there is a key"),
            certificate: certificate.map(|octet| Certificate { fingerprint: [octet; 32], until: None }),
            allow_from: Vec::new(),
            sessions_max,
        }))
    }

    /// Returns the current end of the journal, for a later call of [`World::journal`].
    pub fn mark(&self) -> JournalKey {
        let view = self.solo.store().view();
        let last = view.range_rev(&JOURNAL, ..).next().map(|row| row.expect("storage is sound").0);
        last.unwrap_or_default()
    }

    /// Returns the journal's rows after a mark: verb, object and outcome.
    pub fn journal(&self, after: JournalKey) -> Vec<String> {
        let view = self.solo.store().view();
        let rows = view.range(&JOURNAL, (Bound::Excluded(after), Bound::Unbounded));
        rows.map(|row| shown(&row.expect("storage is sound").1)).collect()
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
        let tls_info = TlsInfo { certificate, is_tls12: false };
        let peer = Peer { address: ([192, 0, 2, 7], 4242).into(), tls_info };
        let (trigger, shutdown) = shutdown();
        let served = session::serve(far, peer, shutdown, self.solo.clone(), Arc::clone(&self.site));
        let wire = Wire::new(near, SessionLimits::default().frame_bytes_max, LONG);
        let mut client =
            Client { wire, greeting: String::new(), _trigger: trigger, _served: tokio::spawn(served) };
        client.greeting = client.listen().await.expect("a greeting");
        client
    }

    /// Opens a session of a registrar that announces all extensions.
    pub async fn login(&self, handle: &str) -> Client {
        let mut client = self.connect(None).await;
        let answer = client.send(login(handle, &client.greeting.clone()).as_bytes()).await;
        assert_eq!(code(&answer), Some(1000), "login of {handle}: {answer}");
        client
    }
}

/// Formats a row of the journal.
fn shown(row: &JournalRow) -> String {
    let outcome = match &row.outcome {
        Outcome::Done(_) => "done".to_owned(),
        Outcome::Refused(refusal) => format!("refused {}", Refusal::reason(refusal)),
        other => format!("{other:?}").to_lowercase(),
    };
    format!("{} {} {outcome}", row.verb, row.object)
}

/// The commands that found the registry. They are created once, because hashing three passwords takes a while.
fn founding() -> &'static [Verb] {
    static FOUNDING: OnceLock<Vec<Verb>> = OnceLock::new();
    FOUNDING.get_or_init(|| {
        let zone = |name: &str, roid_suffix: &str, policy| {
            let (name, roid_suffix) = (name.to_owned(), roid_suffix.to_owned());
            Verb::TldCreate(Box::new(TldCreate { name, roid_suffix, policy }))
        };
        let contacts = [ContactRole::Admin, ContactRole::Tech].into();
        let mut verbs = vec![
            Verb::LevelRaise(LevelRaise { to: level::NEWEST }),
            Verb::RepositoryFound(RepositoryFound {
                name: "main".to_owned(),
                roid_suffix: "NAMINGO".to_owned(),
                documentation_addresses: true,
                still_clock: false,
            }),
            zone("test", "TEST", Policy { data: DataModel::Maximum, contacts, ..Policy::default() }),
            zone("example", "EXAMPLE", Policy::default()),
        ];
        verbs.extend(REGISTRARS.map(|handle| World::registrar(handle, None, SESSIONS_DEFAULT)));
        verbs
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

/// The result code of an answer. `None` for a greeting.
pub fn code(answer: &str) -> Option<u16> {
    let (_, rest) = answer.split_once("<result code=\"")?;
    rest.split('"').next()?.parse().ok()
}

#[derive(Debug)]
pub struct Client {
    wire: Wire<DuplexStream>,
    /// The greeting document of the server.
    pub greeting: String,
    // Dropping it would end the session.
    _trigger: Trigger,
    _served: JoinHandle<()>,
}

impl Client {
    pub async fn send(&mut self, frame: &[u8]) -> String {
        self.wire.send(frame.to_vec()).await.expect("an open connection");
        self.listen().await.expect("an answer")
    }

    /// Returns the next document, or `None` if the server has closed the connection.
    pub async fn listen(&mut self) -> Option<String> {
        let document = self.wire.recv().await.expect("a whole frame")?.to_vec();
        Some(String::from_utf8(document).expect("UTF-8"))
    }
}
