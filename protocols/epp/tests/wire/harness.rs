//! A registry in memory, an EPP session over a pipe, and a client that keeps every response, to check them against the
//! schemas.

use std::{
    collections::BTreeMap,
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicI64, AtomicU64, Ordering},
    },
    time::Duration,
};

use epp::{EppService, PasswordPool, SessionLimits, frame::FrameStream, session};
use net::{Fingerprint, Metrics, Peer, ShutdownTrigger, TlsInfo, shutdown};
use prometheus_client::registry::Registry;
use registry::{
    Actor, Backend, Command, Outcome, Reply, Standalone, SvTrid, SvTridGenerator, Timestamp,
    contact::ContactRole,
    crypto::{password_hash, seal::Keys},
    engine::feature_level::{LevelRaise, NEWEST},
    registrar::{ANYWHERE, AcceptedCertificate, RegistrarCreate, RegistrarProfile, SESSIONS_DEFAULT},
    repository::RepositoryCreate,
    tld::{DataModel, Policy, TldCreate},
    view::ViewCache,
};
use tokio::{
    io::{DuplexStream, duplex},
    task::JoinHandle,
};

use crate::xmllint;

/// 2026-01-01T00:00:00Z, the time at which every test begins.
pub const START: i64 = 1_767_225_600_000;
pub const DAY: i64 = 86_400_000;
pub const LONG: Duration = Duration::from_secs(3600);

/// The client's end of a connection, and what is needed to end its session.
pub type Pipe = (DuplexStream, ShutdownTrigger, JoinHandle<()>);

pub struct TestServer<B> {
    pub backend: B,
    pub standalone: Standalone,
    pub service: Arc<EppService>,
    metrics: Registry,
    clock: Arc<AtomicI64>,
    sequence: AtomicU64,
}

pub fn keys() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; 64])]))
}

impl TestServer<Standalone> {
    /// Creates the TLDs `test` (maximum data) and `example` (minimum data), and the registrars alpha, beta and pinned.
    /// Their passwords are their names with `-secret`.
    pub fn new() -> TestServer<Standalone> {
        let server = TestServer::minimum();
        server.operate(tld("test", DataModel::Maximum, &[ContactRole::Admin, ContactRole::Tech], "TEST"));
        server
    }

    /// The same without the TLD `test`.
    pub fn minimum() -> TestServer<Standalone> {
        let clock = Arc::new(AtomicI64::new(START));
        let read = Arc::clone(&clock);
        let clock_of: registry::engine::backend::Clock =
            Arc::new(move || Timestamp(read.load(Ordering::Relaxed)));
        let solo = Standalone::memory(Arc::clone(&clock_of));
        let mut metrics = Registry::default();
        let service = Arc::new(EppService {
            name: "Namingo test".to_owned(),
            svtrids: Arc::new(SvTridGenerator::new(1, 0xb007)),
            keys: Arc::new(keys()),
            passwords: PasswordPool::new(2),
            login_throttle: epp::EppLoginThrottle::default(),
            failed_logins: epp::FailedLogins::default(),
            authinfo_throttle: epp::AuthInfoThrottle::default(),
            sessions: epp::OpenSessions::default(),
            frame_budget: epp::FrameBudget::new(4 << 20),
            local_checks: None,
            scheduler: net::FairScheduler::new(2),
            clock: clock_of,
            command_log: None,
            metrics: Metrics::register(&mut metrics),
            cache: ViewCache::default(),
            limits: SessionLimits { idle: LONG, login: LONG, checks_max: 5, ..SessionLimits::default() },
        });
        let server = TestServer {
            backend: solo.clone(),
            standalone: solo,
            service,
            metrics,
            clock,
            sequence: AtomicU64::new(1),
        };
        server.operate(Command::LevelRaise(LevelRaise { to: NEWEST }));
        server.operate(Command::RepositoryCreate(RepositoryCreate {
            name: "main".to_owned(),
            roid_suffix: "NAMINGO".to_owned(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        }));
        server.operate(tld("example", DataModel::Minimum, &[], "EXAMPLE"));
        server.operate(registrar("alpha", None));
        server.operate(registrar("beta", None));
        server.operate(registrar("pinned", Some([5; 32])));
        server
    }
}

impl<B: Backend> TestServer<B> {
    /// Puts another backend in front of the same registry.
    pub fn with_backend<C: Backend>(self, backend: impl FnOnce(B) -> C) -> TestServer<C> {
        let TestServer { backend: inner, standalone: solo, service, metrics, clock, sequence } = self;
        TestServer { backend: backend(inner), standalone: solo, service, metrics, clock, sequence }
    }

    pub fn operate(&self, command: Command) -> Reply {
        let seq = self.sequence.fetch_add(1, Ordering::Relaxed);
        let svtrid = SvTrid { node: 9, boot: 9, seq };
        match self.standalone.run(command, Actor::operator("test"), svtrid).unwrap() {
            Outcome::Done(reply) => reply,
            other => panic!("{other:?}"),
        }
    }

    /// Advances the time and executes what is due.
    pub fn advance_time(&self, ms: i64) {
        self.clock.fetch_add(ms, Ordering::Relaxed);
        let svtrid = SvTrid { node: 9, boot: 8, seq: self.sequence.fetch_add(1, Ordering::Relaxed) };
        self.standalone.run(Command::Tick { limit: 500 }, Actor::System, svtrid).unwrap();
    }

    /// How many password hashes the logins have cost.
    pub fn login_hashes(&self) -> usize {
        let mut text = String::new();
        prometheus_client::encoding::text::encode(&mut text, &self.metrics).unwrap();
        text.lines()
            .find_map(|line| line.strip_prefix("namingo_epp_login_hashes_total "))
            .unwrap()
            .parse()
            .unwrap()
    }

    pub async fn connect(&self) -> Client {
        self.connect_with(None).await
    }

    /// Connects from the given address.
    pub async fn connect_from(&self, address: &str) -> Client {
        self.client(self.pipe_from(address, None)).await
    }

    pub async fn connect_with(&self, certificate: Option<Fingerprint>) -> Client {
        self.client(self.pipe(certificate)).await
    }

    async fn client(&self, (near, trigger, served): Pipe) -> Client {
        let mut client =
            Client { stream: FrameStream::new(near, 1 << 20, LONG), received: Vec::new(), trigger, served };
        client.receive().await.expect("a greeting");
        client
    }

    /// Opens a connection and returns the client's end.
    pub fn pipe(&self, certificate: Option<Fingerprint>) -> Pipe {
        self.pipe_from("192.0.2.7", certificate)
    }

    fn pipe_from(&self, address: &str, certificate: Option<Fingerprint>) -> Pipe {
        let (near, far) = duplex(1 << 16);
        let tls_info = TlsInfo { certificate, is_tls12: false, is_http2: false };
        let peer = Peer { address: (address.parse::<IpAddr>().unwrap(), 4242).into(), tls_info };
        let (trigger, shutdown) = shutdown();
        let served = session::serve(far, peer, shutdown, self.backend.clone(), Arc::clone(&self.service));
        (near, trigger, tokio::spawn(served))
    }

    pub async fn login(&self, handle: &str) -> Client {
        let mut client = self.connect().await;
        client.expect(&login(handle, &format!("{handle}-secret")), 1000).await;
        client
    }
}

pub fn tld(name: &str, data: DataModel, required: &[ContactRole], suffix: &str) -> Command {
    let policy = Policy { data, contacts: required.iter().copied().collect(), ..Policy::default() };
    Command::TldCreate(Box::new(TldCreate { name: name.to_owned(), roid_suffix: suffix.to_owned(), policy }))
}

pub fn registrar(handle: &str, certificate: Option<[u8; 32]>) -> Command {
    let secret = format!("{handle}-secret");
    let password = password_hash::seal(&keys(), "main", handle, [1; 16], [2; 12], &secret).unwrap();
    let profile = RegistrarProfile { name: format!("{handle} Names Ltd."), ..RegistrarProfile::default() };
    Command::RegistrarCreate(Box::new(RegistrarCreate {
        handle: handle.to_owned(),
        profile,
        password,
        certificate: certificate.map(|fingerprint| AcceptedCertificate { fingerprint, until: None }),
        allow_from: ANYWHERE.to_vec(),
        sessions_max: if handle == "beta" { 3 } else { SESSIONS_DEFAULT },
    }))
}

pub struct Client {
    stream: FrameStream<DuplexStream>,
    received: Vec<Vec<u8>>,
    pub trigger: ShutdownTrigger,
    pub served: JoinHandle<()>,
}

impl Client {
    /// Returns the next document, or `None` if the server has closed the connection.
    pub async fn receive(&mut self) -> Option<String> {
        let document = self.stream.recv().await.unwrap()?.to_vec();
        self.received.push(document.clone());
        Some(String::from_utf8(document).unwrap())
    }

    pub async fn send(&mut self, frame: &str) -> String {
        self.stream.send(frame.as_bytes().to_vec()).await.unwrap();
        self.receive().await.expect("an answer")
    }

    /// Sends a frame and checks the code of the response.
    pub async fn expect(&mut self, frame: &str, code: u16) -> String {
        let response = self.send(frame).await;
        assert!(
            response.contains(&format!("<result code=\"{code}\">")),
            "not {code}: {response}\nto {frame}"
        );
        response
    }

    pub async fn assert_closed(&mut self) {
        assert_eq!(self.receive().await, None, "the connection should be closed");
    }

    /// Checks that every document from the server is valid.
    pub fn assert_schema_valid(self) {
        xmllint::assert_valid(&self.received);
    }
}

pub const OBJECTS: [&str; 3] = [
    "urn:ietf:params:xml:ns:domain-1.0",
    "urn:ietf:params:xml:ns:host-1.0",
    "urn:ietf:params:xml:ns:contact-1.0",
];
pub const SECDNS: &str = "urn:ietf:params:xml:ns:secDNS-1.1";

pub fn command(content: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?><epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\">\
         <command>{content}<clTRID>CL-1</clTRID></command></epp>"
    )
}

pub fn login(handle: &str, secret: &str) -> String {
    login_with(handle, secret, "", ("1.0", "en"), &OBJECTS, &[SECDNS])
}

pub fn login_with(
    handle: &str,
    secret: &str,
    new: &str,
    (version, lang): (&str, &str),
    objects: &[&str],
    extensions: &[&str],
) -> String {
    let objects: String = objects.iter().map(|uri| format!("<objURI>{uri}</objURI>")).collect();
    let extensions: String = extensions.iter().map(|uri| format!("<extURI>{uri}</extURI>")).collect();
    let extensions = match extensions.as_str() {
        "" => String::new(),
        some => format!("<svcExtension>{some}</svcExtension>"),
    };
    let new = if new.is_empty() { String::new() } else { format!("<newPW>{new}</newPW>") };
    command(&format!(
        "<login><clID>{handle}</clID><pw>{secret}</pw>{new}<options><version>{version}</version>\
         <lang>{lang}</lang></options><svcs>{objects}{extensions}</svcs></login>"
    ))
}

/// Returns a command on an object, such as `object("check", "domain", "<name>a.test</name>")`.
pub fn object(command: &str, object: &str, content: &str) -> String {
    object_with(command, object, content, "")
}

pub fn object_with(name: &str, object: &str, content: &str, extension: &str) -> String {
    let uri = format!("urn:ietf:params:xml:ns:{object}-1.0");
    command(&format!("<{name}><{name} xmlns=\"{uri}\">{content}</{name}></{name}>{extension}"))
}

pub fn contact_create(handle: &str) -> String {
    object(
        "create",
        "contact",
        &format!(
            "<id>{handle}</id><postalInfo type=\"loc\"><name>Jürgen &amp; Søn</name><org>Ö &lt;AB&gt;</org><addr>\
             <street>Allé 1</street><street/><city>Malmö</city><sp>Skåne</sp><pc>211 20</pc><cc>SE</cc></addr>\
             </postalInfo><voice x=\"12\">+46.401234</voice><email>j@example.com</email>\
             <authInfo><pw>contact-pass-K4ph-Zq71</pw></authInfo><disclose flag=\"1\"><name type=\"loc\"/><email/></disclose>"
        ),
    )
}

pub fn thick(name: &str, more: &str) -> String {
    format!(
        "<name>{name}</name><period unit=\"y\">2</period>{more}<registrant>reg-1</registrant>\
         <contact type=\"admin\">adm-1</contact><contact type=\"tech\">adm-1</contact>\
         <authInfo><pw>domain-pass-K4ph-Zq71</pw></authInfo>"
    )
}

pub fn ds() -> String {
    format!(
        "<extension><create xmlns=\"{SECDNS}\"><dsData><keyTag>12345</keyTag><alg>13</alg><digestType>2</digestType>\
         <digest>{}</digest></dsData></create></extension>",
        "ab".repeat(32)
    )
}

pub fn thin(name: &str) -> String {
    object("create", "domain", &format!("<name>{name}</name><authInfo><pw/></authInfo>"))
}

pub fn name(name: &str) -> String {
    format!("<name>{name}</name>")
}

pub const POLL: &str = "<poll op=\"req\"/>";
