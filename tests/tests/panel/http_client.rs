//! Requests the panel's pages without a browser, and reads their links and forms.

use std::{
    io::{self, Read, Write},
    net::SocketAddr,
    sync::Arc,
};
use test_support::html::{self, attribute};
pub use test_support::html::{HtmlField, HtmlForm};
use tests::{
    epp_session::insecure_tls_config,
    test_cluster::{TestCluster, connect},
};

pub struct Client {
    at: SocketAddr,
    tls: Arc<rustls::ClientConfig>,
    /// The key of the demonstration's login links.
    key: String,
    cookie: String,
}

pub struct Response {
    pub status: u16,
    pub location: String,
    pub is_html: bool,
    pub text: String,
}

impl Client {
    /// A client of node 1 of a `dev` registry.
    pub fn new(registry: &TestCluster) -> Client {
        registry.wait_logged("Ctrl-C");
        let log = registry.log();
        let key = log.split_once("&key=").expect("a login link").1.split_whitespace().next().expect("a key");
        Client { key: key.to_owned(), ..Client::at(registry.at(1, 7070)) }
    }

    /// A client of a panel that has no login links.
    pub fn at(at: SocketAddr) -> Client {
        let tls = insecure_tls_config(None).expect("TLS settings");
        Client { at, tls, key: String::new(), cookie: String::new() }
    }

    pub fn login_link(&self, user: &str) -> String {
        panel::login_link(user, &self.key)
    }

    pub fn log_in(&mut self, user: &str) {
        let response = self.send(&self.login_link(user), None).expect("a response");
        assert_eq!(response.status, 303, "{user} can't sign in: {}", response.text);
    }

    pub fn get(&mut self, path: &str) -> Response {
        self.send(path, None).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    /// A POST if there is a body. With HTTP/1.0, the body of the response ends with the connection.
    pub fn send(&mut self, path: &str, body: Option<&str>) -> io::Result<Response> {
        let name = "localhost".try_into().expect("a server name");
        let connection = rustls::ClientConnection::new(self.tls.clone(), name).map_err(io::Error::other)?;
        let mut stream = rustls::StreamOwned::new(connection, connect(self.at)?);
        let (method, body) = body.map_or(("GET", ""), |body| ("POST", body));
        let request = format!(
            "{method} {path} HTTP/1.0\r\nHost: localhost:{}\r\nCookie: {}\r\nSec-Fetch-Site: same-origin\r\n\
             Content-Type: application/x-www-form-urlencoded\r\nContent-Length: {}\r\n\r\n{body}",
            self.at.port(),
            self.cookie,
            body.len()
        );
        stream.write_all(request.as_bytes())?;
        let mut bytes = Vec::new();
        let ended = stream.read_to_end(&mut bytes);
        let all = String::from_utf8_lossy(&bytes);
        let Some((head, text)) = all.split_once("\r\n\r\n") else {
            return Err(ended.err().unwrap_or_else(|| io::Error::other("the server sent no response")));
        };
        let header = |name: &str| head.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        if let Some(cookie) = header("set-cookie").filter(|cookie| cookie.starts_with(panel::server::COOKIE))
        {
            cookie.split(';').next().unwrap_or_default().clone_into(&mut self.cookie);
        }
        Ok(Response {
            status: head.split(' ').nth(1).and_then(|code| code.parse().ok()).unwrap_or_default(),
            location: header("location").unwrap_or_default().to_owned(),
            is_html: header("content-type").is_some_and(|kind| kind.starts_with("text/html")),
            text: text.to_owned(),
        })
    }
}

impl Response {
    /// The links that stay in the panel, without fragments.
    pub fn links(&self) -> Vec<String> {
        let tags =
            self.text.split("<a").skip(1).filter_map(|rest| attribute(rest.split('>').next()?, "href"));
        tags.filter(|href| href.starts_with('/'))
            .map(|href| href.split('#').next().unwrap_or_default().into())
            .collect()
    }

    pub fn forms(&self) -> Vec<HtmlForm> {
        html::forms(&self.text)
    }

    /// The texts of the page's alerts and of its fields' errors.
    pub fn alerts(&self) -> String {
        html::alerts(&self.text)
    }

    /// The pieces of text between the tags.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.text
            .split('<')
            .filter_map(|piece| Some(piece.split_once('>')?.1.trim()))
            .filter(|text| !text.is_empty())
    }
}
