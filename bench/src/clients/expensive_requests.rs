//! The most expensive requests that a registrar can send to the HTTP API and to the control panel.

use super::{http::HttpConnection, insecure_tls::Connector};
use crate::load::{Connection, ResponseKind, Responses, Target};
use std::{error::Error, io, net::SocketAddr, sync::Arc};

/// The most names in one check.
const CHECKED: usize = 500;

/// An expensive request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum ExpensiveRequest {
    /// A page of 1,000 events
    ApiEvents,
    /// A page of 1,000 domains
    ApiDomains,
    /// A search for domains that finds none
    ApiSearch,
    /// A page of the 999 hosts of one domain
    ApiHosts,
    /// That domain
    ApiDomain,
    /// A check of 500 names, with prices
    ApiChecks,
    /// A search in the panel's list of domains that finds none
    PanelDomains,
    /// The panel's search of all objects
    PanelSearch,
    /// All domains as CSV; those beyond a registrar's limit get 429
    PanelExport,
    /// A search of the command log that finds nothing
    PanelCommandLog,
}

impl ExpensiveRequest {
    pub fn name(self) -> String {
        clap::ValueEnum::to_possible_value(&self).map(|value| value.get_name().to_owned()).unwrap_or_default()
    }

    fn text(self, credentials: &Credentials) -> String {
        let Credentials { token, cookie } = credentials;
        let headers = format!("Host: localhost\r\nAuthorization: Bearer {token}\r\nCookie: {cookie}\r\n");
        let path = match self {
            ExpensiveRequest::ApiEvents => "/api/v1/events?limit=1000",
            ExpensiveRequest::ApiDomains => "/api/v1/domains?limit=1000",
            ExpensiveRequest::ApiSearch => "/api/v1/domains?name=no-such-name",
            ExpensiveRequest::ApiHosts => "/api/v1/hosts?limit=1000",
            ExpensiveRequest::ApiDomain => "/api/v1/domains/crowded.example",
            ExpensiveRequest::PanelDomains => "/domains?q=no-such-name",
            ExpensiveRequest::PanelSearch => "/search?q=no-such-name",
            ExpensiveRequest::PanelExport => "/domains?as=csv",
            ExpensiveRequest::PanelCommandLog => "/epp?only=all&q=no-such-name",
            ExpensiveRequest::ApiChecks => {
                let names: Vec<String> = (0..CHECKED).map(|n| format!("free-{n}.example")).collect();
                let body = serde_json::json!({ "names": names }).to_string();
                let content = format!("Content-Type: application/json\r\nContent-Length: {}\r\n", body.len());
                return format!("POST /api/v1/checks HTTP/1.1\r\n{headers}{content}\r\n{body}");
            }
        };
        format!("GET {path} HTTP/1.1\r\n{headers}\r\n")
    }
}

/// A registrar's API token, and the session of one of its users.
pub struct Credentials {
    token: String,
    cookie: String,
}

impl Credentials {
    /// Signs in with a login link of `dev`.
    ///
    /// # Errors
    /// The panel doesn't answer, or doesn't accept the link.
    pub async fn new(
        panel: SocketAddr,
        token: String,
        login_link: &str,
    ) -> Result<Credentials, Box<dyn Error>> {
        let mut http = HttpConnection::open(panel, Some(&Connector::new()?)).await?;
        let request = format!("GET {login_link} HTTP/1.1\r\nHost: localhost\r\n\r\n");
        let head = http.send_for_head(request.as_bytes()).await?;
        let cookie = head.lines().find_map(|line| line.strip_prefix("set-cookie: ")?.split(';').next());
        let cookie = cookie.ok_or_else(|| format!("the panel refused the login link: {head}"))?;
        Ok(Credentials { token, cookie: cookie.to_owned() })
    }
}

/// Connections of one registrar that repeat one request.
pub struct RepeatedRequest {
    address: SocketAddr,
    request: Arc<str>,
    tls: Connector,
}

impl RepeatedRequest {
    /// # Errors
    /// TLS can't be set up.
    pub fn new(
        address: SocketAddr,
        credentials: &Credentials,
        what: ExpensiveRequest,
    ) -> Result<RepeatedRequest, rustls::Error> {
        Ok(RepeatedRequest { address, request: what.text(credentials).into(), tls: Connector::new()? })
    }
}

impl Target for RepeatedRequest {
    type Connection = RequestConnection;

    async fn connect(&self, _: usize) -> io::Result<RequestConnection> {
        let http = HttpConnection::open(self.address, Some(&self.tls)).await?;
        Ok(RequestConnection { http, request: Arc::clone(&self.request) })
    }
}

pub struct RequestConnection {
    http: HttpConnection,
    request: Arc<str>,
}

impl Connection for RequestConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let head = self.http.send_for_head(self.request.as_bytes()).await?;
        let status: u16 = head.get(9..12).and_then(|status| status.parse().ok()).unwrap_or_default();
        if status == 200 {
            responses.good(ResponseKind::Code(status), 1);
        } else {
            responses.bad(ResponseKind::Code(status), 1);
        }
        Ok(())
    }
}
