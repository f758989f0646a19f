//! Sends requests to a node, each on its own connection: over its Unix socket or over mutual TLS.

use crate::{SOCKET_PATH_MAX, size_limits};
use bytes::Bytes;
use config::{PeerIdentity, TlsCredentials, pki::tls};
use http_body_util::{BodyExt, Full, Limited};
use hyper::{
    Method, Request, StatusCode,
    client::conn::http1,
    header::{CONTENT_TYPE, HOST},
};
use hyper_util::rt::TokioIo;
use operations::{
    ApiError, Operation,
    dispatch::ROUTE_PREFIX,
    dry_run::{DRY_RUN_PREFIX, DryRunReport},
    operation::OperationKind,
};
use rustls::{ClientConfig, pki_types::ServerName};
use serde::de::DeserializeOwned;
use std::{
    fmt, io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::UnixStream,
    time::{error::Elapsed, timeout},
};
use tokio_rustls::TlsConnector;

/// Time limit for connecting to one address of the node, and again for the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Time limit for the response. It is longer than a node works on any request.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(310);

/// Where to reach a node.
#[derive(Clone)]
pub struct Client {
    endpoint: Endpoint,
    is_dry_run: bool,
}

#[derive(Clone)]
enum Endpoint {
    Socket(PathBuf),
    Tls { address: String, name: ServerName<'static>, config: Arc<ClientConfig> },
}

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    /// The node could not be reached; nothing was done.
    #[error("cannot reach the node at {endpoint}: {reason}")]
    Unreachable { endpoint: String, reason: String },
    /// The connection broke after the request was sent, so it may have been carried out.
    #[error(
        "the connection to {endpoint} broke before the answer came ({reason}); the operation may have been done: look \
         before you repeat it"
    )]
    Broken { endpoint: String, reason: String },
    /// The node responded that it did not execute the request, and why.
    #[error(transparent)]
    Failed(ApiError),
    /// This program can't decode the node's response.
    #[error("the node's answer is not understood ({0}); are both of the same version?")]
    InvalidResponse(String),
    /// A client for dry runs was asked to write, so there is no reply. This is what the request would do.
    #[error("this is a dry run; nothing was changed")]
    Previewed(Box<DryRunReport>),
}

/// Why there is no client for a URL.
#[derive(Debug, thiserror::Error)]
pub enum EndpointError {
    #[error("{0:?} is not an endpoint such as https://192.0.2.1:7091")]
    Url(String),
    #[error(transparent)]
    Credentials(Box<dyn std::error::Error + Send + Sync>),
}

/// Why a connection could not be made, or broke.
#[derive(Debug, thiserror::Error)]
enum TransportError {
    #[error(
        "a socket's path has at most {max} bytes and this has {bytes}; use a relative path, or --endpoint",
        max = SOCKET_PATH_MAX
    )]
    PathTooLong { bytes: usize },
    #[error("there is no such socket; is the node running, and is this its directory?")]
    NoSocket,
    #[error("the node is not running")]
    NotRunning,
    #[error("this user may not enter the node's directory; run as the node's user, or use its --socket-dir")]
    NoAccess,
    #[error("the server showed a certificate that is not a node's")]
    NotANode,
    #[error("no answer in {} s", CONNECT_TIMEOUT.as_secs())]
    ConnectTimeout,
    #[error(transparent)]
    Connect(#[from] dial::ConnectError),
    #[error("no answer in time")]
    ResponseTimeout(#[from] Elapsed),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Http(#[from] hyper::Error),
    #[error(transparent)]
    Request(#[from] hyper::http::Error),
    #[error(transparent)]
    Body(Box<dyn std::error::Error + Send + Sync>),
}

impl Client {
    /// A node on this machine, by its socket.
    pub fn socket(path: &Path) -> Client {
        Client { endpoint: Endpoint::Socket(path.to_owned()), is_dry_run: false }
    }

    /// A node on any machine, by `https://HOST:PORT`.
    pub fn https(url: &str, credentials: &TlsCredentials) -> Result<Client, EndpointError> {
        let form = || EndpointError::Url(url.to_owned());
        let address = url.strip_prefix("https://").map(|rest| rest.strip_suffix('/').unwrap_or(rest));
        let address = address.ok_or_else(form)?;
        let (host, port) = address.rsplit_once(':').ok_or_else(form)?;
        port.parse::<u16>().map_err(|_| form())?;
        let host = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
        let name = ServerName::try_from(host.to_owned()).map_err(|_| form())?;
        let config = tls::admin_config(credentials).map_err(|e| EndpointError::Credentials(e.into()))?;
        Ok(Client {
            endpoint: Endpoint::Tls { address: address.to_owned(), name, config },
            is_dry_run: false,
        })
    }

    /// A client for dry runs sends only queries as they are. Any other request ends in [`CallError::Previewed`], or in
    /// the error that it would have.
    #[must_use]
    pub fn with_dry_run(self, is_dry_run: bool) -> Client {
        Client { is_dry_run, ..self }
    }

    pub fn is_dry_run(&self) -> bool {
        self.is_dry_run
    }

    /// What a request would do. Nothing is changed.
    pub async fn preview<O: Operation>(&self, operation: &O) -> Result<DryRunReport, CallError> {
        self.send_dry_run(O::NAME, encode(operation)?).await
    }

    async fn send_dry_run(&self, name: &str, body: Vec<u8>) -> Result<DryRunReport, CallError> {
        let (status, body) = self.send(&format!("{DRY_RUN_PREFIX}{name}"), body).await?;
        decode(status, &body).map_err(|error| match error {
            CallError::Failed(error) if error.reason == ApiError::NO_SUCH_OPERATION => {
                let message = "this node is too old for this dry run; nothing was done".to_owned();
                CallError::Failed(ApiError { message, ..error })
            }
            other => other,
        })
    }

    /// The end of a write in a dry run. It is boxed, so that it adds nothing to the future of each call.
    async fn end_with_preview(&self, name: &str, body: Vec<u8>) -> CallError {
        match Box::pin(self.send_dry_run(name, body)).await {
            Ok(report) => CallError::Previewed(Box::new(report)),
            Err(error) => error,
        }
    }

    /// Sends a request and waits for the response.
    pub async fn call<O: Operation>(&self, operation: &O) -> Result<O::Reply, CallError> {
        let body = encode(operation)?;
        if self.is_dry_run && O::KIND != OperationKind::Query {
            return Err(self.end_with_preview(O::NAME, body).await);
        }
        let (status, body) = self.send(O::NAME, body).await?;
        decode(status, &body)
    }

    /// Has no type parameters, so that it is compiled once.
    async fn send(&self, name: &str, body: Vec<u8>) -> Result<(StatusCode, Bytes), CallError> {
        let stream = self.open().await?;
        exchange(stream, &self.host(), name, body).await.map_err(|error| self.broken(&error))
    }

    /// Requests a text that may be long, and passes it to `out` as it arrives.
    ///
    /// # Errors
    /// [`CallError`]. Then the text that has already arrived is incomplete.
    pub async fn stream<O: Operation<Reply = String>>(
        &self,
        operation: &O,
        out: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> Result<(), CallError> {
        let body = encode(operation)?;
        if self.is_dry_run {
            return Err(self.end_with_preview(O::NAME, body).await);
        }
        let stream = self.open().await?;
        match exchange_streaming(stream, &self.host(), O::NAME, body, out).await {
            Ok(None) => Ok(()),
            Ok(Some((status, body))) => decode::<String>(status, &body).map(drop),
            Err(error) => Err(self.broken(&error)),
        }
    }

    async fn open(&self) -> Result<Box<dyn Connection>, CallError> {
        self.connect()
            .await
            .map_err(|error| CallError::Unreachable { endpoint: self.to_string(), reason: error.to_string() })
    }

    fn broken(&self, error: &TransportError) -> CallError {
        CallError::Broken { endpoint: self.to_string(), reason: error.to_string() }
    }

    fn host(&self) -> String {
        match &self.endpoint {
            Endpoint::Socket(_) => "localhost".to_owned(),
            Endpoint::Tls { address, .. } => address.clone(),
        }
    }

    async fn connect(&self) -> Result<Box<dyn Connection>, TransportError> {
        let late = |_: Elapsed| TransportError::ConnectTimeout;
        match &self.endpoint {
            Endpoint::Socket(path) => {
                Ok(Box::new(timeout(CONNECT_TIMEOUT, connect_unix(path)).await.map_err(late)??))
            }
            Endpoint::Tls { address, name, config } => {
                let tcp = dial::connect(address, CONNECT_TIMEOUT).await?;
                let connector = TlsConnector::from(config.clone());
                let stream =
                    timeout(CONNECT_TIMEOUT, connector.connect(name.clone(), tcp)).await.map_err(late)??;
                let peer_cert = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
                // The authority also issues certificates for EPP servers, which are not nodes.
                match peer_cert.and_then(tls::identity_of) {
                    Some(PeerIdentity::Node(_)) => Ok(Box::new(stream)),
                    _ => Err(TransportError::NotANode),
                }
            }
        }
    }
}

async fn connect_unix(path: &Path) -> Result<UnixStream, TransportError> {
    let bytes = path.as_os_str().len();
    if bytes > SOCKET_PATH_MAX {
        return Err(TransportError::PathTooLong { bytes });
    }
    UnixStream::connect(path).await.map_err(|e| match e.kind() {
        io::ErrorKind::NotFound => TransportError::NoSocket,
        io::ErrorKind::ConnectionRefused => TransportError::NotRunning,
        io::ErrorKind::PermissionDenied => TransportError::NoAccess,
        _ => e.into(),
    })
}

impl fmt::Display for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.endpoint {
            Endpoint::Socket(path) => write!(f, "{}", path.display()),
            Endpoint::Tls { address, .. } => write!(f, "https://{address}"),
        }
    }
}

trait Connection: AsyncRead + AsyncWrite + Unpin + Send {}

impl<W: AsyncRead + AsyncWrite + Unpin + Send> Connection for W {}

/// Refuses a request that is too large. The node would close the connection while it is being sent.
fn encode<O: Operation>(operation: &O) -> Result<Vec<u8>, CallError> {
    let body = serde_json::to_vec(operation).map_err(|e| CallError::InvalidResponse(e.to_string()))?;
    if body.len() > size_limits::request_max(O::NAME) {
        return Err(CallError::Failed(size_limits::too_large(O::NAME)));
    }
    Ok(body)
}

fn build_request(host: &str, name: &str, body: Vec<u8>) -> Result<Request<Full<Bytes>>, TransportError> {
    let request = Request::builder()
        .method(Method::POST)
        .uri(format!("{ROUTE_PREFIX}{name}"))
        .header(HOST, host)
        .header(CONTENT_TYPE, "application/json");
    Ok(request.body(Full::new(Bytes::from(body)))?)
}

/// Passes the text to `out`. An error response is returned instead.
async fn exchange_streaming(
    stream: Box<dyn Connection>,
    host: &str,
    name: &str,
    body: Vec<u8>,
    mut out: impl FnMut(&[u8]) -> io::Result<()>,
) -> Result<Option<(StatusCode, Bytes)>, TransportError> {
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    let request = build_request(host, name, body)?;

    let answered = async {
        let response = with_timeout(sender.send_request(request)).await??;
        let status = response.status();
        let mut body = response.into_body();
        if status != StatusCode::OK {
            let body = with_timeout(Limited::new(body, size_limits::response_max(name)).collect())
                .await?
                .map_err(TransportError::Body)?;
            return Ok(Some((status, body.to_bytes())));
        }

        while let Some(frame) = with_timeout(body.frame()).await? {
            if let Ok(chunk) = frame?.into_data() {
                out(&chunk)?;
            }
        }
        drop(sender);
        Ok::<_, TransportError>(None)
    };

    tokio::pin!(answered, connection);
    tokio::select! {
        answered = &mut answered => answered,
        ended = &mut connection => match ended {
            Ok(()) => answered.await,
            Err(error) => Err(error.into()),
        },
    }
}

/// A long text has no deadline as a whole, but each chunk of it has.
async fn with_timeout<T>(step: impl Future<Output = T>) -> Result<T, TransportError> {
    Ok(timeout(RESPONSE_TIMEOUT, step).await?)
}

async fn exchange(
    stream: Box<dyn Connection>,
    host: &str,
    name: &str,
    body: Vec<u8>,
) -> Result<(StatusCode, Bytes), TransportError> {
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    let limit = RESPONSE_TIMEOUT + net::transfer_time(body.len());
    let request = build_request(host, name, body)?;

    let mut answered = std::pin::pin!(async {
        let response = timeout(limit, sender.send_request(request)).await??;
        let status = response.status();
        let mut body = Limited::new(response.into_body(), size_limits::response_max(name));
        let mut received = Vec::new();
        while let Some(frame) = with_timeout(body.frame()).await? {
            received.extend_from_slice(&frame.map_err(TransportError::Body)?.into_data().unwrap_or_default());
        }
        Ok::<_, TransportError>((status, Bytes::from(received)))
    });

    let driven = tokio::select! {
        biased;
        driven = connection => driven,
        answered = &mut answered => return answered,
    };
    match (answered.await, driven) {
        // The reason why the connection broke is more useful than the fact.
        (Err(_), Err(error)) => Err(error.into()),
        (answered, _) => answered,
    }
}

fn decode<T: DeserializeOwned>(status: StatusCode, body: &[u8]) -> Result<T, CallError> {
    let garbled = |e: serde_json::Error| CallError::InvalidResponse(format!("HTTP status {status}: {e}"));
    if status == StatusCode::OK {
        return serde_json::from_slice(body).map_err(garbled);
    }

    let mut failure: ApiError = serde_json::from_slice(body).map_err(garbled)?;
    // The request was well-formed, so it most likely has a field that is newer than the node.
    if failure.reason == "body" {
        failure.message = format!(
            "the node can't read this request ({}). If it runs an earlier version, upgrade it, or use its own namingo-admin",
            failure.message
        );
    }
    Err(CallError::Failed(failure))
}
