//! Sends requests to a node, each on its own connection: over its Unix socket or over mutual TLS.

use crate::{
    PREFIX, SOCKET_PATH_MAX,
    wire::{Failure, Operation, size},
};
use bytes::Bytes;
use cluster::{Credentials, Identity, tls};
use http_body_util::{BodyExt, Full, Limited};
use hyper::{
    Method, Request, StatusCode,
    client::conn::http1,
    header::{CONTENT_TYPE, HOST},
};
use hyper_util::rt::TokioIo;
use rustls::{ClientConfig, pki_types::ServerName};
use std::{
    fmt, io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpStream, UnixStream},
    time::timeout,
};
use tokio_rustls::TlsConnector;

/// Time limit for connecting to the node, including the handshake.
const CONNECT: Duration = Duration::from_secs(10);
/// Time limit for the answer. It is longer than a node works on any request.
const ANSWER: Duration = Duration::from_secs(310);

/// Where to reach a node.
#[derive(Clone)]
pub struct Client {
    endpoint: Endpoint,
}

#[derive(Clone)]
enum Endpoint {
    Socket(PathBuf),
    Tls { address: String, name: ServerName<'static>, config: Arc<ClientConfig> },
}

/// Why a request failed.
#[derive(Debug)]
pub enum CallError {
    /// The node could not be reached; nothing was done.
    Unreachable { endpoint: String, why: String },
    /// The connection broke after the request was sent, so it may have been carried out.
    Broken { endpoint: String, why: String },
    /// The node answered that it did not carry out the request, and why.
    Failed(Failure),
    /// This program doesn't understand the node's answer.
    Garbled(String),
}

impl Client {
    /// A node on this machine, by its socket.
    pub fn socket(path: &Path) -> Client {
        Client { endpoint: Endpoint::Socket(path.to_owned()) }
    }

    /// A node on any machine, by `https://HOST:PORT`.
    ///
    /// # Errors
    /// The URL has another form, or the credentials are unusable.
    pub fn https(url: &str, own: &Credentials) -> Result<Client, String> {
        let form = || format!("{url:?} is not an endpoint such as https://192.0.2.1:7091");
        let address = url.strip_prefix("https://").map(|rest| rest.strip_suffix('/').unwrap_or(rest));
        let address = address.ok_or_else(form)?;
        let (host, port) = address.rsplit_once(':').ok_or_else(form)?;
        port.parse::<u16>().map_err(|_| form())?;
        let host = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
        let name = ServerName::try_from(host.to_owned()).map_err(|_| form())?;
        let config = tls::admin_config(own).map_err(|e| e.to_string())?;
        Ok(Client { endpoint: Endpoint::Tls { address: address.to_owned(), name, config } })
    }

    /// Sends a request and waits for the answer.
    ///
    /// # Errors
    /// [`CallError`].
    pub async fn call<O: Operation>(&self, operation: &O) -> Result<O::Reply, CallError> {
        let body = encode(operation)?;
        let wire = match timeout(CONNECT, self.connect()).await {
            Ok(Ok(wire)) => wire,
            Ok(Err(why)) => return Err(self.unreachable(why)),
            Err(_) => return Err(self.unreachable("no answer in 10 s".to_owned())),
        };
        match timeout(ANSWER, exchange(wire, &self.host(), O::NAME, body)).await {
            Ok(Ok((status, body))) => read::<O>(status, &body),
            Ok(Err(why)) => Err(CallError::Broken { endpoint: self.to_string(), why }),
            Err(_) => {
                Err(CallError::Broken { endpoint: self.to_string(), why: "no answer in time".to_owned() })
            }
        }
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
        let wire = match timeout(CONNECT, self.connect()).await {
            Ok(Ok(wire)) => wire,
            Ok(Err(why)) => return Err(self.unreachable(why)),
            Err(_) => return Err(self.unreachable("no answer in 10 s".to_owned())),
        };
        match follow(wire, &self.host(), O::NAME, body, out).await {
            Ok(None) => Ok(()),
            Ok(Some((status, body))) => read::<O>(status, &body).map(drop),
            Err(why) => Err(CallError::Broken { endpoint: self.to_string(), why }),
        }
    }

    fn unreachable(&self, why: String) -> CallError {
        CallError::Unreachable { endpoint: self.to_string(), why }
    }

    fn host(&self) -> String {
        match &self.endpoint {
            Endpoint::Socket(_) => "localhost".to_owned(),
            Endpoint::Tls { address, .. } => address.clone(),
        }
    }

    async fn connect(&self) -> Result<Box<dyn Wire>, String> {
        match &self.endpoint {
            Endpoint::Socket(path) => Ok(Box::new(open(path).await?)),
            Endpoint::Tls { address, name, config } => {
                let tcp = TcpStream::connect(address).await.map_err(|e| e.to_string())?;
                let connector = TlsConnector::from(config.clone());
                let stream = connector.connect(name.clone(), tcp).await.map_err(|e| e.to_string())?;
                let peer_cert = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
                // The authority also issues certificates for EPP servers, which are not nodes.
                match peer_cert.and_then(tls::identity_of) {
                    Some(Identity::Node(_)) => Ok(Box::new(stream)),
                    _ => Err("the server showed a certificate that is not a node's".to_owned()),
                }
            }
        }
    }
}

async fn open(path: &Path) -> Result<UnixStream, String> {
    let octets = path.as_os_str().len();
    if octets > SOCKET_PATH_MAX {
        return Err(format!(
            "a socket's path has at most {SOCKET_PATH_MAX} octets and this has {octets}; use a relative path, or \
             --endpoint"
        ));
    }
    UnixStream::connect(path).await.map_err(|e| match e.kind() {
        io::ErrorKind::NotFound => {
            "there is no such socket; is the node running, and is this its directory?".to_owned()
        }
        io::ErrorKind::ConnectionRefused => "the node is not running".to_owned(),
        io::ErrorKind::PermissionDenied => {
            "this user may not enter the node's directory; run as the node's user, or use its --socket-dir"
                .to_owned()
        }
        _ => e.to_string(),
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

trait Wire: AsyncRead + AsyncWrite + Unpin + Send {}

impl<W: AsyncRead + AsyncWrite + Unpin + Send> Wire for W {}

/// Refuses a request that is too large. The node would close the connection while it is being sent.
fn encode<O: Operation>(operation: &O) -> Result<Vec<u8>, CallError> {
    let body = serde_json::to_vec(operation).map_err(|e| CallError::Garbled(e.to_string()))?;
    if body.len() > size::request_max(O::NAME) {
        return Err(CallError::Failed(size::too_large(O::NAME)));
    }
    Ok(body)
}

fn request(host: &str, name: &str, body: Vec<u8>) -> Result<Request<Full<Bytes>>, String> {
    let request = Request::builder()
        .method(Method::POST)
        .uri(format!("{PREFIX}{name}"))
        .header(HOST, host)
        .header(CONTENT_TYPE, "application/json");
    request.body(Full::new(Bytes::from(body))).map_err(|e| e.to_string())
}

/// Passes the text to `out`. An error response is returned instead.
async fn follow(
    wire: Box<dyn Wire>,
    host: &str,
    name: &str,
    body: Vec<u8>,
    mut out: impl FnMut(&[u8]) -> io::Result<()>,
) -> Result<Option<(StatusCode, Bytes)>, String> {
    let text = |e: &dyn fmt::Display| e.to_string();
    let (mut sender, connection) = http1::handshake(TokioIo::new(wire)).await.map_err(|e| text(&e))?;
    let request = request(host, name, body)?;
    let answered = async {
        let response = in_time(sender.send_request(request)).await?.map_err(|e| text(&e))?;
        let (status, mut body) = (response.status(), response.into_body());
        if status != StatusCode::OK {
            let body = in_time(Limited::new(body, size::response_max(name)).collect())
                .await?
                .map_err(|e| text(&e))?;
            return Ok(Some((status, body.to_bytes())));
        }
        while let Some(frame) = in_time(body.frame()).await? {
            if let Ok(piece) = frame.map_err(|e| text(&e))?.into_data() {
                out(&piece).map_err(|e| text(&e))?;
            }
        }
        drop(sender);
        Ok(None)
    };
    tokio::pin!(answered, connection);
    tokio::select! {
        answered = &mut answered => answered,
        ended = &mut connection => match ended {
            Ok(()) => answered.await,
            Err(why) => Err(why.to_string()),
        },
    }
}

/// A long text has no deadline as a whole, but each piece of it has.
async fn in_time<T>(step: impl Future<Output = T>) -> Result<T, String> {
    timeout(ANSWER, step).await.map_err(|_| "no answer in time".to_owned())
}

async fn exchange(
    wire: Box<dyn Wire>,
    host: &str,
    name: &str,
    body: Vec<u8>,
) -> Result<(StatusCode, Bytes), String> {
    let text = |e: &dyn fmt::Display| e.to_string();
    let (mut sender, connection) = http1::handshake(TokioIo::new(wire)).await.map_err(|e| text(&e))?;
    let request = request(host, name, body)?;
    let answered = async {
        let response = sender.send_request(request).await.map_err(|e| text(&e))?;
        let status = response.status();
        let body = Limited::new(response.into_body(), size::response_max(name))
            .collect()
            .await
            .map_err(|e| text(&e))?;
        drop(sender);
        Ok((status, body.to_bytes()))
    };
    let (answered, driven) = tokio::join!(answered, connection);
    match (answered, driven) {
        // The reason why the connection broke is more useful than the fact.
        (Err(_), Err(why)) => Err(why.to_string()),
        (answered, _) => answered,
    }
}

fn read<O: Operation>(status: StatusCode, body: &[u8]) -> Result<O::Reply, CallError> {
    let garbled = |e: serde_json::Error| CallError::Garbled(format!("HTTP status {status}: {e}"));
    if status == StatusCode::OK {
        return serde_json::from_slice(body).map_err(garbled);
    }
    Err(CallError::Failed(serde_json::from_slice(body).map_err(garbled)?))
}

impl fmt::Display for CallError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CallError::Unreachable { endpoint, why } => {
                write!(f, "cannot reach the node at {endpoint}: {why}")
            }
            CallError::Broken { endpoint, why } => write!(
                f,
                "the connection to {endpoint} broke before the answer came ({why}); the operation may have been \
                 done: look before you repeat it"
            ),
            CallError::Failed(failure) => failure.fmt(f),
            CallError::Garbled(why) => {
                write!(f, "the node's answer is not understood ({why}); are both of the same version?")
            }
        }
    }
}

impl std::error::Error for CallError {}
