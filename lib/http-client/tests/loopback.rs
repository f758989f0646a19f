//! The client against servers that each test starts on the loopback address.

use http_client::{Addresses, Client, ClientOptions, HttpError, Method, Proxy, Response, trust};
use std::{
    io,
    net::{Ipv4Addr, Ipv6Addr},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::{TcpListener, TcpStream},
};

const LONG: Duration = Duration::from_secs(60);
const TEN_BYTES: &str = "HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\n0123456789";
/// A body without a length ends only with its connection.
const ENDLESS: &str = "HTTP/1.1 200 OK\r\n\r\n";

struct Server {
    port: u16,
    connections: Arc<AtomicUsize>,
}

impl Server {
    /// Answers each request with `response`. After [`ENDLESS`], it sends one byte after the other.
    async fn start(response: impl Into<String>) -> Server {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
        let port = listener.local_addr().expect("an address").port();
        let response = response.into();
        let connections = Arc::new(AtomicUsize::new(0));
        let counter = connections.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                counter.fetch_add(1, Ordering::SeqCst);
                tokio::spawn(answer(stream, response.clone()));
            }
        });
        Server { port, connections }
    }

    fn url(&self) -> String {
        format!("http://127.0.0.1:{}/", self.port)
    }

    fn connections(&self) -> usize {
        self.connections.load(Ordering::SeqCst)
    }
}

async fn answer(mut stream: TcpStream, response: String) -> io::Result<()> {
    let (reader, mut writer) = stream.split();
    let mut lines = BufReader::new(reader).lines();
    while lines.next_line().await?.is_some_and(|line| !line.is_empty()) {}

    writer.write_all(response.as_bytes()).await?;
    if response != ENDLESS {
        return Ok(());
    }
    loop {
        writer.write_all(b".").await?;
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

fn client(deadline: Duration, addresses: Addresses) -> Client {
    let tls = Some(trust::client_config_only(Vec::new()).expect("a configuration"));
    Client::new(ClientOptions { deadline, addresses, tls, user_agent: None }).expect("a client")
}

async fn get(server: &Server, bytes_max: usize) -> Response {
    let client = client(LONG, Addresses::Any);
    client.request(Method::GET, &server.url()).send(bytes_max).await.expect("a response")
}

#[tokio::test]
async fn the_deadline_ends_a_body_that_trickles() {
    let server = Server::start(ENDLESS).await;
    let client = client(Duration::from_secs(1), Addresses::Any);
    let response = client.request(Method::GET, &server.url()).send(usize::MAX).await.unwrap();

    let error = tokio::time::timeout(LONG, response.body()).await.unwrap().unwrap_err();
    assert!(error.is_timeout(), "{error:?}");
}

#[tokio::test]
async fn a_body_may_reach_the_limit_but_not_exceed_it() {
    let server = Server::start(TEN_BYTES).await;
    assert_eq!(get(&server, 10).await.body().await.unwrap(), b"0123456789");
    assert!(matches!(get(&server, 9).await.body().await, Err(HttpError::TooLarge(9))));
}

#[tokio::test]
async fn the_limit_ends_an_endless_body() {
    let server = Server::start(ENDLESS).await;
    assert!(matches!(get(&server, 5).await.body().await, Err(HttpError::TooLarge(5))));
    assert!(get(&server, 5).await.truncated_body().await.unwrap().starts_with(b"......"));
}

#[tokio::test]
async fn a_redirect_is_not_followed() {
    let target = Server::start(TEN_BYTES).await;
    let redirect = format!("HTTP/1.1 302 Found\r\nlocation: {}\r\ncontent-length: 0\r\n\r\n", target.url());
    let server = Server::start(redirect).await;

    assert_eq!(get(&server, 0).await.status(), 302);
    assert_eq!(target.connections(), 0);
}

#[tokio::test]
async fn a_name_leads_to_the_allowed_address() {
    let server = Server::start(TEN_BYTES).await;
    let client = client(LONG, Addresses::Only(vec![Ipv4Addr::LOCALHOST.into()]));
    for url in [format!("http://receiver.invalid:{}/", server.port), server.url()] {
        assert_eq!(client.request(Method::GET, &url).send(10).await.unwrap().status(), 200, "{url}");
    }
}

#[tokio::test]
async fn no_other_address_is_called() {
    let server = Server::start(TEN_BYTES).await;

    let elsewhere = client(LONG, Addresses::Only(vec![Ipv6Addr::LOCALHOST.into()]));
    let by_address = elsewhere.request(Method::GET, &server.url()).send(10).await;
    assert!(matches!(by_address, Err(HttpError::Address(_))), "{by_address:?}");

    let nowhere = client(LONG, Addresses::Only(Vec::new()));
    let by_name = nowhere.request(Method::GET, &format!("http://localhost:{}/", server.port)).send(10).await;
    assert!(by_name.is_err(), "{by_name:?}");
    assert_eq!(server.connections(), 0);
}

#[tokio::test]
async fn an_error_names_its_cause_and_can_hide_the_url() {
    let server = Server::start("").await;
    let url = format!("{}?key=secret", server.url());
    let error = client(LONG, Addresses::Any).request(Method::GET, &url).send(0).await.unwrap_err();

    assert_eq!(error.reason(), "connection closed before message completed");
    assert!(error.with_causes().contains(&url));
    let hidden = error.without_url().with_causes();
    assert!(hidden.ends_with("before message completed") && !hidden.contains("secret"), "{hidden}");
}

/// The proxy stays set for the other tests, whose requests are all direct.
#[tokio::test]
async fn a_proxy_gets_all_but_loopback_and_checked_addresses() {
    let server = Server::start(TEN_BYTES).await;
    let proxy = Server::start("HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n").await;
    Proxy::set_current(Some(Proxy { url: proxy.url().parse().unwrap(), no_proxy: Vec::new() }));
    let any = client(LONG, Addresses::Any);
    let checked = client(LONG, Addresses::Only(vec![Ipv4Addr::LOCALHOST.into()]));

    for (client, host, status) in [
        (&any, "service.invalid", 403_u16),
        (&any, "localhost", 200),
        (&any, "127.0.0.1", 200),
        (&checked, "service.invalid", 200),
    ] {
        let url = format!("http://{host}:{}/", server.port);
        assert_eq!(client.request(Method::GET, &url).send(10).await.unwrap().status(), status, "{host}");
    }

    let refused = any.request(Method::GET, "https://service.invalid/").send(10).await.unwrap_err();
    assert!(refused.reason().contains("the proxy of [http_proxy] refused"), "{refused:?}");
    assert_eq!(proxy.connections(), 2);
}
