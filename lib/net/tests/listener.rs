//! The limits and the shutdown of a listener.

use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use net::{
    AccessList, ClientTimeouts, Listener, ListenerLimits, Metrics, Peer, PlainTcp, Service, Shutdown,
    ShutdownTrigger, shutdown,
};
use prometheus_client::registry::Registry;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    task::JoinHandle,
};

const LONG: Duration = Duration::from_secs(3600);

fn limits() -> ListenerLimits {
    let timeout = ClientTimeouts { idle: LONG, write: LONG };
    ListenerLimits { connections: 8, connections_per_source: 8, handshake: LONG, drain: LONG, timeout }
}

async fn bind(limits: ListenerLimits) -> Listener {
    let metrics = Metrics::register(&mut Registry::default());
    Listener::bind("127.0.0.1:0".parse().unwrap(), Service::Das, limits, metrics).await.unwrap()
}

/// Echoes bytes until the client closes. Checks for the shutdown between bytes.
async fn echo(mut stream: TcpStream, _: Peer, mut shutdown: Shutdown) {
    let mut byte = [0];
    loop {
        tokio::select! {
            biased;
            () = shutdown.requested() => return,
            read = stream.read(&mut byte) => match read {
                Ok(1) => stream.write_all(&byte).await.unwrap(),
                _ => return,
            },
        }
    }
}

async fn serve(limits: ListenerLimits) -> (std::net::SocketAddr, ShutdownTrigger, JoinHandle<()>) {
    let listener = bind(limits).await;
    let address = listener.address();
    let (trigger, shutdown) = shutdown();
    (address, trigger, tokio::spawn(listener.serve(PlainTcp, shutdown, echo)))
}

async fn echoes(client: &mut TcpStream) -> bool {
    let mut byte = [0];
    client.write_all(b"x").await.is_ok() && client.read(&mut byte).await.is_ok_and(|read| read == 1)
}

#[tokio::test]
async fn a_shutdown_ends_the_listener_and_its_connections() {
    let (address, trigger, server) = serve(limits()).await;
    let mut client = TcpStream::connect(address).await.unwrap();
    assert!(echoes(&mut client).await);
    trigger.request();
    server.await.unwrap();
    assert!(!echoes(&mut client).await);
    assert!(TcpStream::connect(address).await.is_err());
}

#[tokio::test]
async fn connection_that_ignores_the_shutdown_is_closed() {
    let listener = bind(ListenerLimits { drain: Duration::from_millis(1), ..limits() }).await;
    let address = listener.address();
    let (trigger, shutdown) = shutdown();
    let started = Arc::new(tokio::sync::Notify::new());
    let note = Arc::clone(&started);
    let deaf = move |stream: TcpStream, _: Peer, _: Shutdown| {
        let note = Arc::clone(&note);
        async move {
            note.notify_one();
            std::future::pending::<()>().await;
            drop(stream);
        }
    };
    let server = tokio::spawn(listener.serve(PlainTcp, shutdown, deaf));
    let _client = TcpStream::connect(address).await.unwrap();
    started.notified().await;
    trigger.request();
    server.await.unwrap();
}

#[tokio::test]
async fn a_source_over_its_limit_is_closed_and_the_others_go_on() {
    let (address, _trigger, _server) = serve(ListenerLimits { connections_per_source: 1, ..limits() }).await;
    let mut first = TcpStream::connect(address).await.unwrap();
    assert!(echoes(&mut first).await);
    let mut second = TcpStream::connect(address).await.unwrap();
    assert!(!echoes(&mut second).await);
    assert!(echoes(&mut first).await);
}

#[tokio::test]
async fn a_connection_over_the_limit_waits() {
    let (address, _trigger, _server) = serve(ListenerLimits { connections: 1, ..limits() }).await;
    let mut first = TcpStream::connect(address).await.unwrap();
    assert!(echoes(&mut first).await);
    let mut second = TcpStream::connect(address).await.unwrap();
    second.write_all(b"x").await.unwrap();
    drop(first);
    let mut byte = [0];
    assert_eq!(second.read(&mut byte).await.unwrap(), 1);
}

#[tokio::test]
async fn a_connection_that_had_to_wait_is_counted() {
    let mut registry = Registry::default();
    let metrics = Metrics::register(&mut registry);
    let one = ListenerLimits { connections: 1, ..limits() };
    let listener = Listener::bind("127.0.0.1:0".parse().unwrap(), Service::Das, one, metrics).await.unwrap();
    let address = listener.address();
    let (_trigger, shutdown) = shutdown();
    tokio::spawn(listener.serve(PlainTcp, shutdown, echo));
    let waited = |registry: &Registry| {
        let text = net::metrics::exposition(registry).unwrap();
        let line = text.lines().find_map(|line| {
            line.strip_prefix("namingo_connections_waited_total{service=\"das\"} ").map(str::to_owned)
        });
        line.map_or(0, |count| count.parse::<u64>().unwrap())
    };
    let mut first = TcpStream::connect(address).await.unwrap();
    assert!(echoes(&mut first).await);
    assert_eq!(waited(&registry), 0);
    let mut second = TcpStream::connect(address).await.unwrap();
    drop(first);
    assert!(echoes(&mut second).await);
    drop(second);
    assert_eq!(waited(&registry), 1);
}

#[tokio::test]
async fn a_panicking_handler_ends_only_its_connection() {
    let listener = bind(limits()).await;
    let address = listener.address();
    let (_trigger, shutdown) = shutdown();
    let served = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&served);
    let brittle = move |stream: TcpStream, peer: Peer, shutdown: Shutdown| {
        let nth = count.fetch_add(1, Ordering::SeqCst);
        async move {
            assert!(nth > 0, "the first connection meets a bug");
            echo(stream, peer, shutdown).await;
        }
    };
    tokio::spawn(listener.serve(PlainTcp, shutdown, brittle));
    let mut first = TcpStream::connect(address).await.unwrap();
    assert!(!echoes(&mut first).await);
    let mut second = TcpStream::connect(address).await.unwrap();
    assert!(echoes(&mut second).await);
}

#[tokio::test]
async fn a_port_in_use_is_reported_with_service_and_address() {
    let taken = bind(limits()).await;
    let metrics = Metrics::register(&mut Registry::default());
    let Err(error) = Listener::bind(taken.address(), Service::Whois, limits(), metrics).await else {
        panic!("two listeners on one port");
    };
    let expected =
        format!("whois cannot listen on {}: another process already uses that port", taken.address());
    assert_eq!(error.to_string(), expected);
}

#[tokio::test]
async fn a_proxy_names_the_client_and_refused_networks_stay_out() {
    let access = AccessList {
        proxies: vec!["127.0.0.1/32".parse().unwrap()],
        refused: vec!["192.0.2.0/24".parse().unwrap()],
    };
    let listener = bind(limits()).await.with_access(Arc::new(access));
    let address = listener.address();
    let (_trigger, shutdown) = shutdown();
    let named = |mut stream: TcpStream, peer: Peer, _: Shutdown| async move {
        stream.write_all(peer.address.to_string().as_bytes()).await.unwrap();
    };
    tokio::spawn(listener.serve(PlainTcp, shutdown, named));
    let response = async |sent: &[u8]| {
        let mut client = TcpStream::connect(address).await.unwrap();
        client.write_all(sent).await.unwrap();
        let mut response = String::new();
        let _ = client.read_to_string(&mut response).await;
        response
    };
    let header = |client: [u8; 4]| {
        let [a, b, c, d] = client;
        [b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0C".as_slice(), &[a, b, c, d, 127, 0, 0, 1, 0, 7, 0, 43]].concat()
    };
    assert_eq!(response(&header([198, 51, 100, 7])).await, "198.51.100.7:7");
    assert_eq!(response(&header([192, 0, 2, 7])).await, "");
    assert_eq!(response(b"no header, but an octet or two more").await, "");

    let mapped = std::net::Ipv4Addr::new(198, 51, 100, 7).to_ipv6_mapped().octets();
    let as_ipv6 =
        [b"\r\n\r\n\0\r\nQUIT\n\x21\x21\0\x24".as_slice(), &mapped, &mapped, &[0, 7, 0, 43]].concat();
    assert_eq!(response(&as_ipv6).await, "198.51.100.7:7");
}

#[tokio::test]
async fn a_signer_on_the_address_of_a_proxy_needs_no_header() {
    let access = AccessList { proxies: vec!["127.0.0.1/32".parse().unwrap()], ..AccessList::default() };
    let metrics = Metrics::register(&mut Registry::default());
    let listener =
        Listener::bind("127.0.0.1:0".parse().unwrap(), Service::Dns, limits(), metrics).await.unwrap();
    let listener = listener.with_access(Arc::new(access));
    let address = listener.address();
    let (_trigger, shutdown) = shutdown();
    let describe = |mut stream: TcpStream, peer: Peer, _: Shutdown| async move {
        let length = stream.read_u16().await.unwrap();
        stream.write_all(format!("{length} from {}", peer.address.ip()).as_bytes()).await.unwrap();
    };
    tokio::spawn(listener.serve(PlainTcp, shutdown, describe));

    let header = b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0C\xC6\x33\x64\x07\x7F\0\0\x01\0\x07\0\x35".as_slice();
    for (start, expected) in [(b"".as_slice(), "25 from 127.0.0.1"), (header, "25 from 198.51.100.7")] {
        let mut client = TcpStream::connect(address).await.unwrap();
        client.write_all(&[start, &[0, 25]].concat()).await.unwrap();
        client.shutdown().await.unwrap();
        let mut response = String::new();
        client.read_to_string(&mut response).await.unwrap();
        assert_eq!(response, expected);
    }
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn only_whois_holds_its_response_until_it_closes() {
    for (service, expected) in [(Service::Whois, "corked"), (Service::Das, "no delay")] {
        let metrics = Metrics::register(&mut Registry::default());
        let listener =
            Listener::bind("127.0.0.1:0".parse().unwrap(), service, limits(), metrics).await.unwrap();
        let address = listener.address();
        let (_trigger, shutdown) = shutdown();
        let tell = |mut stream: TcpStream, _: Peer, _: Shutdown| async move {
            let options = match (rustix::net::sockopt::tcp_cork(&stream).unwrap(), stream.nodelay().unwrap())
            {
                (true, false) => "corked",
                (false, true) => "no delay",
                _ => "both or neither",
            };
            stream.write_all(options.as_bytes()).await.unwrap();
        };
        tokio::spawn(listener.serve(PlainTcp, shutdown, tell));
        let mut response = String::new();
        TcpStream::connect(address).await.unwrap().read_to_string(&mut response).await.unwrap();
        assert_eq!(response, expected);
    }
}
