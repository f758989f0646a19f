//! The client of ICANN's reporting interface (draft-lozano-icann-registry-interfaces). It was only ever run against a
//! mock.

use http_client::{Addresses, Client, ClientOptions, HttpError, Method};
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(60);
const RESPONSE_BYTES_MAX: usize = 64 << 10;
const NAMESPACE: &str = "urn:ietf:params:xml:ns:iirdea-1.0";
const ACCEPTED: u16 = 1000;
/// ICANN has disabled the interface for the TLD.
const DISABLED: u16 = 2007;

/// A failure after which the same report may succeed.
#[derive(Debug, thiserror::Error)]
pub enum IcannApiError {
    #[error("ICANN's interface can't be reached: {}", .0.with_causes())]
    Http(#[from] HttpError),
    #[error(
        "ICANN's interface refused the login (HTTP {0}): check the password, and that every voter's address is listed"
    )]
    Login(u16),
    #[error("ICANN's interface responded with HTTP {0} and no result code")]
    NoResult(u16),
    #[error("ICANN's interface responded with HTTP {status} and code {code}: {message}")]
    Temporary { status: u16, code: u16, message: String },
}

#[derive(Clone, Copy, Debug)]
pub enum ReportKind {
    Deposit,
    Transactions,
    Activity,
}

pub struct Report<'a> {
    /// The interface's base URL.
    pub url: &'a str,
    pub user: &'a str,
    pub password: &'a str,
    pub kind: ReportKind,
    pub tld: &'a str,
    /// The deposit's ID, or the month.
    pub id: &'a str,
    pub body: &'a str,
}

/// ICANN's final response to a report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReportResult {
    pub code: u16,
    pub message: String,
}

impl ReportResult {
    /// A rejection can come with HTTP 200, so only the code counts.
    pub fn is_accepted(&self) -> bool {
        self.code == ACCEPTED
    }
}

/// Keeps its connections open, because ICANN limits the rate of logins.
#[derive(Clone, Debug)]
pub struct IcannApi(Client);

impl IcannApi {
    /// The process must have a default provider for rustls.
    ///
    /// # Errors
    /// The machine has no root certificates.
    pub fn new() -> Result<IcannApi, IcannApiError> {
        let options =
            ClientOptions { deadline: TIMEOUT, addresses: Addresses::Any, tls: None, user_agent: None };
        Ok(IcannApi(Client::new(options)?))
    }

    /// # Errors
    /// There is no final response.
    pub async fn send(&self, report: &Report<'_>) -> Result<ReportResult, IcannApiError> {
        let (path, media_type) = match report.kind {
            ReportKind::Deposit => ("registry-escrow-report", "text/xml"),
            ReportKind::Transactions => ("registrar-transactions", "text/csv"),
            ReportKind::Activity => ("registry-functions-activity", "text/csv"),
        };

        let url = format!("{}/report/{path}/{}/{}", report.url, report.tld, report.id);
        let request = self.0.request(Method::PUT, &url).basic_auth(report.user, report.password);
        let request = request.header("content-type", media_type).body(report.body.to_owned());
        let response = request.send(RESPONSE_BYTES_MAX).await?;

        let status = response.status().as_u16();
        let body = response.truncated_body().await?;
        match parse_result(&String::from_utf8_lossy(&body)) {
            _ if matches!(status, 401 | 403) => Err(IcannApiError::Login(status)),
            None => Err(IcannApiError::NoResult(status)),
            Some(ReportResult { code, message }) if code == DISABLED || status >= 500 || status == 429 => {
                Err(IcannApiError::Temporary { status, code, message })
            }
            Some(result) => Ok(result),
        }
    }
}

fn parse_result(xml: &str) -> Option<ReportResult> {
    let limits = bounded_xml::XmlLimits { depth: 32, attributes: 32, nodes: 10_000 };
    let document = bounded_xml::parse(xml, limits).ok()?;
    let result = document.root_element().children().find(|node| node.has_tag_name((NAMESPACE, "result")))?;
    let texts = result.children().filter(roxmltree::Node::is_element).filter_map(|node| node.text());
    let message = texts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ");
    Some(ReportResult { code: result.attribute("code")?.trim().parse().ok()?, message })
}
