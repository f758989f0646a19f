//! Tests connections between nodes over real sockets: connections that die silently, peers that reconnect,
//! certificates that are no longer valid, and host names.

use config::{ClusterFile, NodeBundle, PeerIdentity, init, pki::tls};
use dial::Resolver;
use parking_lot::Mutex;
use raft::{
    NodeInfo,
    network::{Network, PeerCallError, PeerService, TrafficClass},
    transport::{CertificateStatusFn, PeerAcceptor, PeerCertificateStatus, TlsNetwork, serve},
};
use std::{
    future::pending,
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
        mpsc,
    },
    time::Duration,
};
use tempfile::TempDir;
use test_support::{Deadline, TIMEOUT};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    sync::watch,
};

/// For a call that gets no response. A connection must be silent for a second before it is replaced.
const SHORT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Connections from one address that may wait for their handshake.
const HANDSHAKES_MAX: usize = 32;

/// Answers with the request, and counts its open connections.
#[derive(Clone, Default)]
struct Echo(Arc<AtomicUsize>);

impl PeerService for Echo {
    async fn handle(&self, _: u64, request: Vec<u8>) -> Vec<u8> {
        request
    }

    fn connection_opened(&self, _: u64) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }

    fn connection_closed(&self, _: u64) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}

/// The current status of a node's certificate.
type SharedStatus = Arc<Mutex<PeerCertificateStatus>>;

fn standing_of(status: &SharedStatus) -> CertificateStatusFn {
    let status = status.clone();
    Arc::new(move |_, _| *status.lock())
}

/// Two nodes. The first reaches the second through a proxy that can drop traffic.
struct Pair {
    /// What the second node thinks of the first one, and vice versa.
    of_first: SharedStatus,
    of_second: SharedStatus,
    _dir: TempDir,
    file: ClusterFile,
    proxy: Proxy,
    service: Echo,
    /// The real address of the second node.
    server_address: SocketAddr,
}

/// A proxy that can cut connections without either side noticing: they stay open, but nothing arrives any more.
struct Proxy {
    at: SocketAddr,
    cut: watch::Sender<u64>,
    /// Connections that still transfer data.
    live: Arc<AtomicUsize>,
    /// Connections that the server still has open.
    held: Arc<AtomicUsize>,
}

impl Proxy {
    async fn to(server: SocketAddr) -> Proxy {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let at = listener.local_addr().unwrap();
        let live = Arc::new(AtomicUsize::new(0));
        let held = Arc::new(AtomicUsize::new(0));
        let (cut, cuts) = watch::channel(0);
        let counts = (live.clone(), held.clone());
        tokio::spawn(async move {
            while let Ok((near, _)) = listener.accept().await {
                let far = TcpStream::connect(server).await.unwrap();
                let mut cuts = cuts.clone();
                cuts.mark_unchanged();
                let (live, held) = counts.clone();
                live.fetch_add(1, Ordering::SeqCst);
                held.fetch_add(1, Ordering::SeqCst);
                tokio::spawn(async move {
                    let mut near = near;
                    let mut far = far;
                    let was_cut = tokio::select! {
                        _ = tokio::io::copy_bidirectional(&mut near, &mut far) => false,
                        _ = cuts.changed() => true,
                    };
                    live.fetch_sub(1, Ordering::SeqCst);
                    if was_cut {
                        // Watch the server's end, and keep the client's end silent.
                        let mut sink = Vec::new();
                        drop(far.read_to_end(&mut sink).await);
                        held.fetch_sub(1, Ordering::SeqCst);
                        pending::<()>().await;
                    }
                    drop(near.shutdown().await);
                    held.fetch_sub(1, Ordering::SeqCst);
                });
            }
        });
        Proxy { at, cut, live, held }
    }

    /// Cuts all connections and waits until nothing arrives any more.
    async fn cut(&self) {
        self.cut.send_modify(|n| *n += 1);
        let deadline = Deadline::start();
        while self.live.load(Ordering::SeqCst) > 0 {
            deadline.check("the proxy cuts its connections");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}

impl Pair {
    async fn new() -> Pair {
        let dir = tempfile::tempdir().unwrap();
        let node = |id: u16| {
            format!(
                "[node.{id}]\nrole = \"voter\"\nraft = \"127.0.0.1:{}\"\nadmin = \"127.0.0.1:{}\"\n\
                 epp = \"127.0.0.1:{}\"\n",
                7000 + id,
                7100 + id,
                7200 + id
            )
        };
        let text = format!(
            "[cluster]\nname = \"example\"\ndata_dir = \".\"\n[repository]\nname = \"main\"\nroid_suffix = \"X\"\n\
             {}{}{}",
            node(1),
            node(2),
            node(3)
        );
        let file = ClusterFile::parse(&dir.path().join("cluster.toml"), &text).unwrap();
        init(&file).unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let server_address = listener.local_addr().unwrap();
        let good = || Arc::new(Mutex::new(PeerCertificateStatus::Good));
        let proxy = Proxy::to(server_address).await;
        let service = Echo::default();
        let pair =
            Pair { of_first: good(), of_second: good(), _dir: dir, file, proxy, service, server_address };
        let sources = net::SourceLimiter::new(HANDSHAKES_MAX);
        let server_address = PeerAcceptor {
            tls: tls::server_config(&pair.bundle(2)).unwrap(),
            node_id: Arc::new(|certificate| match tls::identity_of(certificate) {
                Some(PeerIdentity::Node(id)) => Some(id),
                _ => None,
            }),
            certificate_status: standing_of(&pair.of_first),
            on_rejected: Arc::new(|| {}),
            handshake_permit: Arc::new(move |address| {
                sources.admit(address).map(|location| Box::new(location) as _)
            }),
        };
        tokio::spawn(serve(listener, server_address, pair.service.clone()));
        pair
    }

    fn bundle(&self, id: u64) -> NodeBundle {
        NodeBundle::load(&self.file.node_dir(id), id).unwrap()
    }

    fn client(&self) -> TlsNetwork {
        let own = self.bundle(1);
        let towards = Arc::new(move |to| {
            let towards = tls::client_config(&own, to).map_err(io::Error::other)?;
            Ok((towards.config, towards.name))
        });
        TlsNetwork::new(towards, standing_of(&self.of_second))
    }

    /// Waits until none of the old connections transfers data.
    async fn is_cut(&self) {
        let deadline = Deadline::start();
        while self.proxy.live.load(Ordering::SeqCst) > 0 {
            deadline.check("the connections of the certificate end");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    async fn call(&self, net: &TlsNetwork) -> Result<Vec<u8>, PeerCallError> {
        self.call_within(net, TIMEOUT).await
    }

    async fn call_within(&self, net: &TlsNetwork, limit: Duration) -> Result<Vec<u8>, PeerCallError> {
        let there = NodeInfo { raft: self.proxy.at.to_string(), ..NodeInfo::default() };
        net.call(2, &there, TrafficClass::Forward, b"hello".to_vec(), limit).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn dead_connection_is_replaced_for_next_call() {
    let pair = Pair::new().await;
    let net = pair.client();
    for _ in 0..2 {
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()));
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()), "the same connection");
        pair.proxy.cut().await;
        let lost = pair.call_within(&net, SHORT_TIMEOUT).await;
        assert!(matches!(lost, Err(PeerCallError::Lost(_))), "{lost:?}");
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()), "the wire is good again");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn revoked_certificate_is_refused_on_open_connections() {
    let pair = Pair::new().await;
    for status in [&pair.of_first, &pair.of_second] {
        let net = pair.client();
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()));
        *status.lock() = PeerCertificateStatus::Withdrawn;
        pair.is_cut().await;
        assert!(pair.call(&net).await.is_err(), "the next connection");
        *status.lock() = PeerCertificateStatus::Good;
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()));
        drop(net);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn a_closed_port_and_a_proxy_without_backend_refuse_but_silence_does_not() {
    let pair = Pair::new().await;
    let is_refused = async |at: SocketAddr, limit| {
        let there = NodeInfo { raft: at.to_string(), ..NodeInfo::default() };
        let called = pair.client().call(2, &there, TrafficClass::Raft, Vec::new(), limit).await;
        matches!(called.unwrap_err(), PeerCallError::ConnectionRefused(_))
    };
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let at = socket.local_addr().unwrap();
    assert!(is_refused(at, TIMEOUT).await, "nobody listens");
    let listener = socket.listen(8).unwrap();
    assert!(!is_refused(at, Duration::from_millis(100)).await, "a stalled process");
    tokio::spawn(async move { while listener.accept().await.is_ok() {} });
    assert!(is_refused(at, TIMEOUT).await, "closed during the handshake");
    *pair.of_second.lock() = PeerCertificateStatus::Withdrawn;
    assert!(!is_refused(pair.server_address, TIMEOUT).await, "a withdrawn certificate");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn the_service_learns_of_each_connection_and_of_its_end() {
    let pair = Pair::new().await;
    let open = || pair.service.0.load(Ordering::SeqCst);
    let falls_to = async |expected: usize| {
        let deadline = Deadline::start();
        while open() != expected {
            deadline.check(format_args!("the service counts {expected} connections"));
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let first = pair.client();
    let second = pair.client();
    assert!(pair.call(&first).await.is_ok() && pair.call(&second).await.is_ok());
    assert_eq!(open(), 2);
    *pair.of_second.lock() = PeerCertificateStatus::Withdrawn;
    falls_to(0).await;
    *pair.of_second.lock() = PeerCertificateStatus::Good;
    assert!(pair.call(&first).await.is_ok() && open() == 1);
    // this time the server closes it
    *pair.of_first.lock() = PeerCertificateStatus::Withdrawn;
    falls_to(0).await;
}

/// If the call used the old connection, it would wait until its time limit.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn a_call_right_after_a_hang_up_makes_a_new_connection() {
    let pair = Pair::new().await;
    for _ in 0..test_support::by_size(100, 300) {
        let net = pair.client();
        *pair.of_first.lock() = PeerCertificateStatus::Withdrawn;
        assert!(pair.call(&net).await.is_err());
        *pair.of_first.lock() = PeerCertificateStatus::Good;
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()));
    }
}

/// Otherwise the removed node would never learn why nobody talks to it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn a_node_that_was_removed_is_let_in_for_a_moment() {
    let pair = Pair::new().await;
    *pair.of_first.lock() = PeerCertificateStatus::Removed;
    let net = pair.client();
    for _ in 0..2 {
        assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()));
        pair.is_cut().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn idle_handshakes_do_not_block_peers() {
    let pair = Pair::new().await;
    let mut silent = Vec::new();
    for _ in 0..200 {
        let tcp = tokio::net::TcpSocket::new_v4().unwrap();
        tcp.bind("127.0.0.2:0".parse().unwrap()).unwrap();
        silent.push(tcp.connect(pair.server_address).await.unwrap());
    }
    assert_eq!(pair.call(&pair.client()).await, Ok(b"hello".to_vec()));

    // The server accepts in order, so it has refused the others before it answered.
    let is_open = |tcp: &&TcpStream| {
        tcp.try_read(&mut [0]).is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
    };
    let open = silent.iter().filter(is_open).count();
    assert!(open <= HANDSHAKES_MAX, "one address has {open} silent connections");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn reconnecting_peer_holds_few_connections() {
    const CONNECTIONS_MAX: usize = 12;
    let pair = Pair::new().await;
    for _ in 0..30 {
        assert_eq!(pair.call(&pair.client()).await, Ok(b"hello".to_vec()));
        pair.proxy.cut().await;
    }
    let net = pair.client();
    assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()));
    let deadline = Deadline::start();
    while pair.proxy.held.load(Ordering::SeqCst) > CONNECTIONS_MAX {
        deadline.check(format_args!("the server holds at most {CONNECTIONS_MAX} connections"));
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert_eq!(pair.call(&net).await, Ok(b"hello".to_vec()), "the newest one lives");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn a_handshake_outlives_its_call_and_serves_the_next() {
    let pair = Pair::new().await;
    let net = pair.client();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let there = NodeInfo { raft: listener.local_addr().unwrap().to_string(), ..NodeInfo::default() };
    let call = |limit| net.call(2, &there, TrafficClass::Read, b"hello".to_vec(), limit);
    assert!(matches!(call(Duration::from_millis(20)).await, Err(PeerCallError::Unreachable(_))));

    // Only that first connection is ever passed on.
    let (mut near, _) = listener.accept().await.unwrap();
    let mut far = TcpStream::connect(pair.server_address).await.unwrap();
    tokio::spawn(async move { tokio::io::copy_bidirectional(&mut near, &mut far).await });
    assert_eq!(call(TIMEOUT).await, Ok(b"hello".to_vec()));
}

/// One address of the second node.
struct Door {
    at: SocketAddr,
    is_open: Arc<AtomicBool>,
}

impl Door {
    /// While it is closed, it hangs up during the handshake, as a proxy without its backend does.
    async fn to(server: SocketAddr, is_open: bool) -> Door {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let door = Door { at: listener.local_addr().unwrap(), is_open: Arc::new(is_open.into()) };
        let is_open = door.is_open.clone();
        tokio::spawn(async move {
            while let Ok((mut near, _)) = listener.accept().await {
                if is_open.load(Ordering::SeqCst) {
                    let mut far = TcpStream::connect(server).await.unwrap();
                    tokio::spawn(async move { tokio::io::copy_bidirectional(&mut near, &mut far).await });
                }
            }
        });
        door
    }

    fn set_open(&self, is_open: bool) {
        self.is_open.store(is_open, Ordering::SeqCst);
    }
}

/// A client whose look-ups each hang until they get an answer.
fn client_with_resolver(pair: &Pair) -> (TlsNetwork, mpsc::Sender<Vec<SocketAddr>>) {
    let (answers, queue) = mpsc::channel();
    let queue = Mutex::new(queue);
    let resolver = Resolver::new(move |_| queue.lock().recv().map_err(io::Error::other));
    (pair.client().with_resolver(resolver), answers)
}

/// A lane that has no connection yet makes one.
async fn call_by_name(net: &TlsNetwork, lane: TrafficClass) -> Result<Vec<u8>, PeerCallError> {
    let there = NodeInfo { raft: "node-2.test:7002".into(), ..NodeInfo::default() };
    net.call(2, &there, lane, Vec::new(), TIMEOUT).await
}

async fn wait_until_reached(net: &TlsNetwork, lane: TrafficClass) {
    let deadline = Deadline::start();
    while let Err(error) = call_by_name(net, lane).await {
        deadline.check(format_args!("the peer is reached, instead of: {error}"));
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn only_the_address_that_worked_can_refuse() {
    let pair = Pair::new().await;
    let closed = tokio::net::TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let hanging_up = Door::to(pair.server_address, false).await;
    let good = Door::to(pair.server_address, false).await;
    let records = [closed.local_addr().unwrap(), hanging_up.at, good.at];
    let (net, answers) = client_with_resolver(&pair);
    answers.send(records.to_vec()).unwrap();

    let failed = call_by_name(&net, TrafficClass::Raft).await;
    let Err(PeerCallError::Unreachable(reason)) = failed else { panic!("{failed:?}") };
    assert!(records.iter().all(|at| reason.contains(&format!("{at}: "))), "{reason}");

    // From here on, the resolver hangs.
    good.set_open(true);
    assert_eq!(call_by_name(&net, TrafficClass::Raft).await, Ok(Vec::new()));

    *pair.of_second.lock() = PeerCertificateStatus::Withdrawn;
    let failed = call_by_name(&net, TrafficClass::Read).await;
    assert!(matches!(failed, Err(PeerCallError::Unreachable(_))), "only the others refuse: {failed:?}");

    good.set_open(false);
    for _ in 0..3 {
        let failed = call_by_name(&net, TrafficClass::Entries).await;
        let Err(PeerCallError::ConnectionRefused(reason)) = failed else { panic!("{failed:?}") };
        assert!(!reason.contains("; "), "it has waited for nothing else: {reason}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn a_peer_that_refuses_is_found_at_another_address() {
    let pair = Pair::new().await;
    let first = Door::to(pair.server_address, true).await;
    let second = Door::to(pair.server_address, false).await;
    let third = Door::to(pair.server_address, true).await;
    let (net, answers) = client_with_resolver(&pair);
    answers.send(vec![first.at, second.at]).unwrap();
    assert_eq!(call_by_name(&net, TrafficClass::Raft).await, Ok(Vec::new()));

    first.set_open(false);
    second.set_open(true);
    wait_until_reached(&net, TrafficClass::Read).await;

    second.set_open(false);
    let failed = call_by_name(&net, TrafficClass::Entries).await;
    assert!(matches!(failed, Err(PeerCallError::ConnectionRefused(_))), "{failed:?}");

    answers.send(vec![third.at]).unwrap();
    wait_until_reached(&net, TrafficClass::Entries).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "system test: run with tests/run --all"]
async fn the_check_of_an_old_address_waits_for_a_slow_resolver() {
    let pair = Pair::new().await;
    let (net, answers) = client_with_resolver(&pair);
    let there = NodeInfo { raft: "node-2.test:7002".into(), ..NodeInfo::default() };
    let call = |lane, limit| net.call(2, &there, lane, Vec::new(), limit);

    // The resolver answers only after an ordinary call with a longer limit has given up.
    let ordinary = async {
        let failed = call(TrafficClass::Forward, 2 * SHORT_TIMEOUT).await;
        assert!(matches!(failed, Err(PeerCallError::Unreachable(_))), "{failed:?}");
        answers.send(vec![pair.server_address]).unwrap();
    };
    let (check, ()) = tokio::join!(biased; call(TrafficClass::OldAddress, SHORT_TIMEOUT), ordinary);
    assert_eq!(check, Ok(Vec::new()));
}
