//! A node without consensus: a registry in memory behind the administration socket. The tests of `namingo-admin` also
//! use it.

#![allow(dead_code, reason = "each test program uses a part of it")]

use admin::{Client, Server, TlsSocket, UnixSocket};
use config::{ClusterFile, NodeBundle, PendingUserCertificate, TlsCredentials, init, paths};
use fake_node::{FakeNode, secret_of};
use net::ShutdownTrigger;
use operations::{
    Operation,
    cluster::{
        BackupStatus, BackupView, ClusterMembership, ClusterStatus, DrillReport, MemberStatus, Milestone,
    },
    domain::CreateDomain,
    registrar::CreateRegistrar,
    shared_services::Services,
    values::DateTime,
    zone::SecondaryView,
};
use registry::{
    Actor, Command, Outcome, Standalone, SvTrid, SvTridGenerator, Timestamp,
    auth::{Role, UserAdd},
    cluster::node::NodeRole,
    contact::{ContactCreate, ContactData, Phone, PostalInfo, PostalInfoType, PreparedContact},
    crypto::seal::{Keys, NONCE_BYTES},
    engine::feature_level::{self, LevelRaise},
    registrar::AcceptedCertificate,
    repository::{self, RepositoryCreate},
    types::authinfo::{AuthInfoStrength, NewAuthInfo},
    verification::RegistrantKind,
};
use serde_json::json;
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::{
        Arc, LazyLock,
        atomic::{AtomicI64, Ordering},
    },
};
use tokio::task::JoinHandle;

pub static KEYS: LazyLock<Keys> = LazyLock::new(|| Keys::new(&BTreeMap::from([(1, [7; 64])])));

const CLUSTER_ID: &str = "00112233445566778899aabbccddeeff";

/// Node 1 of a cluster whose other voter does not answer.
pub fn two_nodes() -> FakeNode {
    let time = DateTime(Timestamp(1_800_000_000_000));
    let last = BackupView { index: 7, time, digest: "00ff".into(), octets: 3 << 20, keys: vec![1] };
    let moments = vec![Milestone { what: "another node leads".into(), at_ms: Some(1_731) }];
    let drill =
        DrillReport { passed: true, moments, write_gap_ms: 612, writes: 4_000, ..DrillReport::default() };

    FakeNode {
        status: Some(cluster_status()),
        membership: membership(),
        digest: Some("00ff".into()),
        silent_nodes: vec![2],
        keys: BTreeMap::from([(1, secret_of(1)), (2, secret_of(7))]),
        backup: Some(BackupStatus {
            place: "backup".into(),
            begun: 1,
            last: Some(last),
            ..BackupStatus::default()
        }),
        last_drill: Some(drill).into(),
        mail_server: Some("smtp.example:25".into()),
        has_resolver: true,
        secondaries: vec![
            secondary("192.0.2.1:53", None, None),
            secondary("192.0.2.2:53", Some(90), Some("asked for its serial, it gives no answer")),
            SecondaryView { unchecked: true, ..secondary("192.0.2.3:53", None, None) },
        ],
        ..FakeNode::default()
    }
}

fn cluster_status() -> ClusterStatus {
    let member = |id, reachable| MemberStatus {
        addresses: BTreeMap::from([("raft".into(), format!("127.0.0.{id}:7001"))]),
        reachable,
        applied: reachable.then_some(7),
        state_time: reachable.then_some(DateTime(Timestamp(0))),
        ..fake_node::voter(id)
    };
    let status = fake_node::cluster_status("example", 3, vec![member(1, true), member(2, false)]);
    ClusterStatus { cluster_id: CLUSTER_ID.into(), ..status.assessed() }
}

/// Nodes 1 and 2 vote, node 3 is an edge.
fn membership() -> ClusterMembership {
    let at = |id: u64| format!("127.0.0.{id}:7001").parse().unwrap();
    ClusterMembership {
        cluster_id: CLUSTER_ID.into(),
        highest: 3,
        roles: [(1, NodeRole::Voter), (2, NodeRole::Voter), (3, NodeRole::Edge)].into(),
        contacts: (1..=3).map(|id| (id, at(id))).collect(),
        voters: [1, 2].into(),
        unreachable: [].into(),
        leader: Some(1),
    }
}

fn secondary(address: &str, behind_s: Option<u64>, error: Option<&str>) -> SecondaryView {
    SecondaryView {
        zone: "example".into(),
        provider: "quay".into(),
        address: address.into(),
        extra_address_of: None,
        behind_signer: false,
        serial: Some(1_800_000_000),
        behind_s,
        signed: false,
        unchecked: false,
        error: error.map(str::to_owned),
    }
}

pub struct Node {
    pub client: Client,
    pub socket: PathBuf,
    pub backend: Standalone,
    server: Server,
    clock: Arc<AtomicI64>,
    trigger: ShutdownTrigger,
    shutdown: net::Shutdown,
    serving: JoinHandle<()>,
    dir: tempfile::TempDir,
}

impl Node {
    pub async fn start() -> Node {
        Node::in_cluster(two_nodes()).await
    }

    pub async fn in_cluster(cluster: FakeNode) -> Node {
        let clock = Arc::new(AtomicI64::new(1_800_000_000_000));
        let reading = clock.clone();
        let solo = Standalone::memory(Arc::new(move || Timestamp(reading.load(Ordering::SeqCst))));
        let svtrids = Arc::new(SvTridGenerator::new(1, 0xb007));
        let found = RepositoryCreate {
            name: "main".into(),
            roid_suffix: "TEST".into(),
            documentation_addresses: true,
            still_clock: false,
            // Its time jumps, which must be no outage.
            is_dev: true,
        };
        solo.run(
            Command::LevelRaise(LevelRaise { to: feature_level::NEWEST }),
            Actor::System,
            svtrids.next(),
        )
        .unwrap();
        solo.run(Command::RepositoryCreate(found), Actor::System, svtrids.next()).unwrap();
        let keys = Arc::new(Keys::new(&BTreeMap::from([(1, [7; 64])])));
        let services = Services::new(solo.clone(), Arc::new(cluster), keys, "main".into(), svtrids);
        let metrics = net::Metrics::register(&mut prometheus_client::registry::Registry::default());
        let server = Server::new(Arc::new(services), metrics);
        let dir = tempfile::tempdir().unwrap();
        let socket = paths::admin_socket(dir.path(), 1);
        fs::create_dir(socket.parent().unwrap()).unwrap();
        let bound = UnixSocket::bind(&socket).unwrap();
        let (trigger, shutdown) = net::shutdown();
        let serve = server.clone();
        let stop = shutdown.clone();
        let serving = tokio::spawn(async move { serve.serve_unix(bound, stop).await });
        let client = Client::socket(&socket);
        Node { client, socket, backend: solo, server, clock, trigger, shutdown, serving, dir }
    }

    /// Sends a request given as JSON. Missing fields have their defaults.
    pub async fn request<O: Operation>(&self, request: serde_json::Value) -> O::Reply {
        self.client.call(&serde_json::from_value::<O>(request).unwrap()).await.unwrap()
    }

    /// Creates registrars.
    pub async fn create_registrars(&self, handles: &[&str]) {
        for handle in handles {
            let password = format!("{handle}-secret");
            let request = json!({"handle": handle, "name": handle, "password": password});
            self.request::<CreateRegistrar>(request).await;
        }
    }

    /// Registers a name for `alpha`.
    pub async fn register(&self, name: &str) {
        self.request::<CreateDomain>(json!({"name": name, "sponsor": "alpha"})).await;
    }

    /// Creates a contact of `alpha`.
    pub fn create_contact(&self, handle: &str) {
        let postal = PostalInfo {
            kind: PostalInfoType::Int,
            name: "Ada Example".into(),
            org: None,
            street: vec!["1 Test Street".into()],
            city: "Testville".into(),
            state: None,
            postal_code: Some("1234".into()),
            country: "NL".into(),
        };
        let voice = Phone { number: "+31.201234567".into(), extension: Some("12".into()) };
        let email = "ada@example.com".into();
        let voice = Some(voice);
        let kind = RegistrantKind::default();
        let data = ContactData {
            postal: vec![postal],
            voice,
            fax: None,
            email,
            disclose: None,
            kind,
            identity: None,
        };
        let repository = repository::load(&self.backend.store().view()).unwrap();
        let data = PreparedContact::new(&KEYS, &repository, handle, [3; NONCE_BYTES], &data).unwrap();
        let none = NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None };
        let mut create = ContactCreate::new(handle.into(), data, none);
        create.sponsor = Some("alpha".into());
        let svtrid = SvTrid { node: 7, boot: 7, seq: self.backend.store().applied() };
        let outcome =
            self.backend.run(Command::ContactCreate(Box::new(create)), Actor::System, svtrid).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    /// Adds a user with this certificate.
    pub fn add_user(&self, name: &str, role: Role, own: &TlsCredentials) {
        let fingerprint = net::Fingerprint::of(own.certificate()).0;
        let add = UserAdd {
            name: name.into(),
            role,
            registrar: None,
            until: None,
            certificate: Some(AcceptedCertificate { fingerprint, until: None }),
            language: "en".into(),
            password: None,
            totp_secret: None,
            is_program: false,
        };
        let svtrid = SvTrid { node: 8, boot: 8, seq: u64::from(fingerprint[0]) };
        let outcome = self.backend.run(Command::UserAdd(Box::new(add)), Actor::System, svtrid).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    /// The directory that holds `node-1`.
    pub fn data_dir(&self) -> &Path {
        self.dir.path()
    }

    pub fn serve_tls(&self, socket: TlsSocket) {
        let serve = self.server.clone();
        let stop = self.shutdown.clone();
        tokio::spawn(async move { serve.serve_tls(socket, stop).await });
    }

    pub fn now(&self) -> Timestamp {
        self.backend.now()
    }

    pub fn advance_ms(&self, ms: i64) {
        self.clock.fetch_add(ms, Ordering::SeqCst);
    }

    /// Brings the state's time up to the clock, as an idle leader does every second.
    pub fn heartbeat(&self) {
        let svtrid = SvTrid { node: 6, boot: 6, seq: self.backend.store().applied() };
        let outcome = self.backend.run(Command::Heartbeat, Actor::System, svtrid).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    pub async fn stop(self) {
        self.trigger.request();
        self.serving.await.unwrap();
    }
}

/// A cluster of one node as `cluster init` makes it.
pub struct Certificates {
    _dir: tempfile::TempDir,
    file: ClusterFile,
}

impl Certificates {
    pub fn new() -> Certificates {
        let dir = tempfile::tempdir().unwrap();
        let text = "[cluster]\nname = \"x\"\ndata_dir = \".\"\n[repository]\nname = \"main\"\nroid_suffix = \"X\"\n\
                    [node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:1\"\nadmin = \"127.0.0.1:2\"\nepp = \"127.0.0.1:3\"\n";
        let file = ClusterFile::parse(&dir.path().join("cluster.toml"), text).unwrap();
        init(&file).unwrap();
        Certificates { _dir: dir, file }
    }

    pub fn node(&self) -> NodeBundle {
        NodeBundle::load(&self.file.node_dir(1), 1).unwrap()
    }

    /// Makes the node serve TLS with these certificates, and returns its address.
    pub async fn serve(&self, node: &Node) -> std::net::SocketAddr {
        let config = config::pki::tls::server_config(&self.node()).unwrap();
        let socket = TlsSocket::bind("127.0.0.1:0".parse().unwrap(), config).await.unwrap();
        let address = socket.address();
        node.serve_tls(socket);
        address
    }

    pub fn admin(&self) -> TlsCredentials {
        credentials(&self.admin_dir())
    }

    /// Where the certificate of [`Certificates::admin`] is.
    pub fn admin_dir(&self) -> PathBuf {
        paths::admin_dir(&self.file.data_dir())
    }

    /// Issues a certificate for a user.
    pub fn issue(&self, user: &str) -> TlsCredentials {
        self.file.write().unwrap();
        credentials(&PendingUserCertificate::prepare(&self.file.path, user).unwrap().complete().unwrap())
    }
}

fn credentials(dir: &Path) -> TlsCredentials {
    let files =
        [paths::ADMIN_CERTIFICATE, paths::ADMIN_KEY, paths::CA_CERTIFICATE].map(|name| dir.join(name));
    TlsCredentials::load(&files[0], &files[1], &files[2]).unwrap()
}
