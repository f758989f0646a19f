//! One EPP connection, from the greeting to the close.
//!
//! Commands are executed one at a time and in order. While one is in progress, or waits for its turn to write, the
//! server reads nothing more from this connection. Whatever the client sends meanwhile waits in the socket buffers, and
//! then on the client's side. Only a write that waits for its budget reads ahead, to notice a hang-up.
//!
//! This folder also has the list of open sessions and their log. It may not know what a command does to an object.

mod exchange_log;
pub mod open_sessions;
mod revocation;
pub mod security_events;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use net::{CloseReason, CommandMetrics, ConnectionDeadline, Interrupted, Peer, Service, Shutdown};
use registry::{
    Actor, Backend, Freshness, HangUp, Refusal, RegistrarId, SvTrid, Timestamp, Unavailable, WriteClient,
    auth::RequestCredential,
    engine::trace_spans::TraceSpan,
    registrar::{ClientInfo, EppLogin},
};
use tokio::io::{AsyncRead, AsyncWrite};
use tracing::{debug, info, warn};

use crate::{
    error::{EppError, from_rule_error, unavailable},
    frame::{FrameError, FrameStream},
    greeting::{self, ServiceMenu},
    request_kind::RequestKind,
    request_parser::{self, EppRequest},
    response::{Response, ResponseBody, result_code::ResultCode},
    shared_state::EppService,
    xml::Ns,
};
use exchange_log::Exchange;
use open_sessions::SessionGuard;

/// The state of one connection.
pub(crate) struct Session<B> {
    pub(crate) backend: B,
    pub(crate) service: Arc<EppService>,
    pub(crate) peer: Peer,
    /// The registrar, after its login.
    pub(crate) client: Option<Arc<LoggedInClient>>,
    pub(crate) login_failures: u32,
    /// The current login was refused without a check, and its source was already logged.
    pub(crate) is_known_flood: bool,
    /// Why the current login was refused, if the client may not learn it.
    pub(crate) login_cause: Option<&'static str>,
    /// Refused logins of this connection in the command log.
    pub(crate) logged_logins: u32,
    /// Wrong authInfos in this session.
    pub(crate) wrong_authinfos: u32,
    /// Its writes that succeeded since the last one that didn't.
    pub(crate) writes_done: u32,
    pub(crate) last_write: Option<LastWrite>,
    /// Its entry in the session registry, after the login.
    pub(crate) guard: Option<SessionGuard>,
    pub(crate) command_metrics: CommandMetrics,
}

/// A session's last write, whatever its result.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LastWrite {
    pub(crate) svtrid: SvTrid,
    pub(crate) ended: tokio::time::Instant,
}

#[derive(Debug)]
pub(crate) struct LoggedInClient {
    pub(crate) id: RegistrarId,
    pub(crate) login: EppLogin,
    /// Its clID.
    pub(crate) handle: String,
    /// The name of the repository, to which encrypted records are bound.
    pub(crate) repository: String,
    /// The namespaces in the greeting at the time of its login. Its commands may use them.
    pub(crate) offered: Vec<Ns>,
    /// The namespaces that it announced at login. Responses have no other extensions.
    pub(crate) announced: Vec<Ns>,
}

impl LoggedInClient {
    pub(crate) fn actor(&self) -> Actor {
        Actor::Registrar(self.id)
    }

    pub(crate) fn write_client<'a>(&self, hang_up: HangUp<'a>) -> WriteClient<'a> {
        WriteClient { credential: Some(RequestCredential::EppSession(self.login)), hang_up: Some(hang_up) }
    }
}

/// What becomes of the connection after a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Connection {
    KeepOpen,
    Close,
}

/// What the logs and metrics need to know about the frame that is being answered.
struct Transaction {
    svtrid: SvTrid,
    span: TraceSpan,
    started: Instant,
    /// By the registry's clock, which may be frozen.
    arrived: Timestamp,
    /// A copy of the frame for the command log. Empty if there is no such log, or the frame is too long for it.
    sent: Vec<u8>,
}

/// The result of a command, or of a frame that is not valid.
struct Handled {
    kind: RequestKind,
    /// The name of its object for the command log. Empty if there is no such log.
    object: String,
    result: Result<ResponseBody, EppError>,
}

/// A document to send, and what follows it.
struct Answer {
    xml: Vec<u8>,
    connection: Connection,
}

/// Handles a connection until either side ends it.
pub async fn serve<B, S>(stream: S, peer: Peer, shutdown: Shutdown, backend: B, service: Arc<EppService>)
where
    B: Backend,
    S: AsyncRead + AsyncWrite + Unpin + Send,
{
    let limits = service.limits;

    // The login's frame limit applies at first, because the peer isn't authenticated yet.
    let mut frames = FrameStream::with_budget(
        stream,
        limits.login_frame_bytes_max,
        limits.transfer,
        service.frame_budget.clone(),
    );
    let mut session = Session::new(backend, service, peer);

    debug!(peer = %peer.address, "connected");
    let ended = session.run(&mut frames, shutdown).await;
    if let Err(cause) = &ended {
        session.report_frame_error(&mut frames, cause).await;
    }

    // Free the registrar's slot before the client can notice the end, because it may reconnect at once.
    session.guard = None;

    // An orderly close would only wait again for a client that has stopped reading.
    let is_stalled = matches!(ended, Err(FrameError::Stalled));
    if !is_stalled {
        frames.close().await;
    }
    debug!(peer = %peer.address, "disconnected");
}

impl<B: Backend> Session<B> {
    fn new(backend: B, service: Arc<EppService>, peer: Peer) -> Session<B> {
        Session {
            backend,
            command_metrics: service.metrics.commands(),
            service,
            peer,
            client: None,
            login_failures: 0,
            is_known_flood: false,
            login_cause: None,
            logged_logins: 0,
            wrong_authinfos: 0,
            writes_done: 0,
            last_write: None,
            guard: None,
        }
    }

    /// Greets the client, and answers its frames until the connection ends.
    async fn run<S: AsyncRead + AsyncWrite + Unpin + Send>(
        &mut self,
        frames: &mut FrameStream<S>,
        shutdown: Shutdown,
    ) -> Result<(), FrameError> {
        frames.send(self.greeting().await).await?;

        // Before the login, the time limit counts from the greeting, whatever the client sends.
        let mut deadline = ConnectionDeadline::new(shutdown, self.service.limits.login);

        // The scheduler shares the processor fairly among registrars, however many sessions each has. Its key is the
        // registrar's ID. All clients that have not logged in have the key `None`, and so count as one registrar.
        let mut scheduler = self.service.scheduler.register(None);

        loop {
            // After the login, the registrar's own limits apply, and each frame renews the idle time.
            if let Some(client) = &self.client {
                scheduler.set_key(Some(client.id.0));
                frames.set_registrar(client.id);
                frames.set_max_bytes(self.service.limits.frame_bytes_max);
                deadline.reset(self.service.limits.idle);
            }

            let connection = scheduler.run(self.exchange(frames, &mut deadline)).await?;
            if connection == Connection::Close {
                return Ok(());
            }
        }
    }

    /// Waits for a frame and answers it.
    async fn exchange<S: AsyncRead + AsyncWrite + Unpin + Send>(
        &mut self,
        frames: &mut FrameStream<S>,
        deadline: &mut ConnectionDeadline,
    ) -> Result<Connection, FrameError> {
        let frame = match next_frame(frames, deadline, self.guard.as_ref()).await {
            Ok(Some(frame)) => frame,
            Ok(None) => return Ok(Connection::Close),
            Err(FrameError::OutOfMemory) => {
                frames.send(self.out_of_memory_response()).await?;
                return Ok(Connection::KeepOpen);
            }
            Err(cause) => return Err(cause),
        };

        let transaction = self.begin_transaction(frame);
        let parsed = request_parser::parse(frame);

        // The parsed command may be as large as its frame, so its memory stays reserved until it is done. But a client
        // that is slow to read the response must not hold it.
        let reservation = frames.release();
        let answer = self.respond(parsed, &transaction, Box::pin(frames.closed())).await;
        drop(reservation);

        frames.send(answer.xml).await?;

        // The commands behind a dropped write may depend on it.
        Ok(if frames.is_closed() { Connection::Close } else { answer.connection })
    }

    fn begin_transaction(&self, frame: &[u8]) -> Transaction {
        let started = Instant::now();
        let arrived = (self.service.clock)();
        let svtrid = self.service.svtrids.next();
        let span = TraceSpan::root(svtrid);
        let is_logged = self.service.command_log.is_some() && frame.len() <= command_log::FRAME_MAX;
        let sent = if is_logged { frame.to_vec() } else { Vec::new() };
        Transaction { svtrid, span, started, arrived, sent }
    }

    /// Carries out what a frame asks for, and records it in the logs and metrics.
    async fn respond(
        &mut self,
        parsed: request_parser::ParsedFrame,
        transaction: &Transaction,
        hang_up: HangUp<'_>,
    ) -> Answer {
        let svtrid = transaction.svtrid;
        let started = transaction.started;

        let Handled { kind, object, result } = match parsed.request {
            Ok(EppRequest::Hello) => {
                self.count(RequestKind::Hello, ResultCode::Ok.number(), started.elapsed());
                return Answer { xml: self.greeting().await, connection: Connection::KeepOpen };
            }
            Ok(EppRequest::Command(command)) => {
                let kind = command.body.kind();
                let object = command.body.object_name().to_owned();
                // Boxed, so that the future of an idle session stays small.
                let result = Box::pin(self.dispatch(*command, svtrid, hang_up)).await;
                Handled { kind, object, result }
            }
            Err(syntax) => Handled {
                kind: RequestKind::Invalid,
                object: String::new(),
                result: Err(EppError::from(syntax)),
            },
        };

        let response = Response { result, cltrid: parsed.cltrid, svtrid };
        transaction.span.record_result(kind.as_str(), response.code().number());
        let xml = response.to_xml();

        let sent = transaction.sent.as_slice();
        let arrived = transaction.arrived;
        self.record_access(kind, &object, &response);
        self.log_exchange(Exchange { kind, object, sent, response: &response, xml: &xml, arrived }).await;
        self.record(kind, &response, started);

        // Both logs have read the flag, which is about this frame's login only.
        self.is_known_flood = false;

        let connection = if response.ends_session() { Connection::Close } else { Connection::KeepOpen };
        Answer { xml, connection }
    }

    /// Returns the response to a frame that was skipped for lack of memory.
    fn out_of_memory_response(&mut self) -> Vec<u8> {
        let error = EppError::new(ResultCode::Failed, FrameError::OutOfMemory.to_string());
        let response = Response { result: Err(error), cltrid: None, svtrid: self.service.svtrids.next() };
        self.record(RequestKind::Invalid, &response, Instant::now());
        response.to_xml()
    }

    fn count(&mut self, kind: RequestKind, code: u16, took: Duration) {
        self.command_metrics.count(kind.as_str(), code, took);
        if let Some(client) = &self.client {
            self.backend.count_answer(client.id, code);
        }
    }

    /// Counts a response in the metrics, and writes its line to the node's log.
    fn record(&mut self, kind: RequestKind, response: &Response, started: Instant) {
        let name = kind.as_str();
        let code = response.code().number();
        let took = started.elapsed();
        let refusal = response.refusal();
        self.count(kind, code, took);
        if let Some(word) = refusal {
            self.service.metrics.record_refusal(word);
        }

        let client = self.client.as_ref().map_or("-", |client| client.handle.as_str());
        let cltrid = response.cltrid.as_deref().unwrap_or("-");
        let svtrid = response.svtrid;
        let peer = self.peer.address;
        let ms = took.as_millis();

        // `tracing` needs the level as a constant.
        macro_rules! log_at {
            ($level:ident) => {
                $level!(%svtrid, client, %peer, verb = name, code, refusal, cltrid, ms, "answered")
            };
        }
        if self.is_notable(kind, refusal) {
            log_at!(info);
        } else {
            log_at!(debug);
        }
    }

    /// Whether a command appears in the normal log, and not only in the debug log.
    fn is_notable(&self, kind: RequestKind, refusal: Option<&str>) -> bool {
        // Strangers must not be able to fill the log. So only their logins appear, and not all of a flood.
        if self.client.is_none() {
            return kind == RequestKind::Login && !self.is_known_flood;
        }

        // Somebody may be guessing an authInfo, which works with a read too.
        let guesses = [Refusal::AuthInfoWrong.reason(), Refusal::AuthInfoThrottled.reason()];
        if refusal.is_some_and(|refusal| guesses.contains(&refusal)) {
            return true;
        }

        // Reads are by far the most frequent commands, and change nothing.
        !kind.is_read()
    }

    /// Returns the greeting. It uses this node's own data, so it never waits for a leader.
    async fn greeting(&self) -> Vec<u8> {
        let menu = match self.service_menu().await {
            Ok(menu) => menu,
            Err(cause) => {
                warn!(%cause, "the greeting lacks the service menu, because the state can't be read");
                ServiceMenu { objects: vec![Ns::Domain], extensions: vec![Ns::SecDns] }
            }
        };
        greeting::to_xml(&self.service.name, (self.service.clock)(), &menu)
    }

    async fn service_menu(&self) -> Result<ServiceMenu, Unavailable> {
        let view = self.backend.view(Freshness::Local).await?;
        ServiceMenu::read(&view).map_err(Unavailable::from)
    }

    /// Records why the connection ends. If a frame's length was the cause, also tells the client.
    async fn report_frame_error<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        frames: &mut FrameStream<S>,
        cause: &FrameError,
    ) {
        let svtrid = self.service.svtrids.next();
        debug!(%svtrid, peer = %self.peer.address, %cause, "connection ended");

        let metrics = &self.service.metrics;
        match cause {
            FrameError::TooShort(_) | FrameError::TooLong { .. } => {
                metrics.record_close(Service::Epp, CloseReason::Malformed);
                let error = EppError::new(ResultCode::FailedEnding, cause.to_string());
                let response = Response { result: Err(error), cltrid: None, svtrid };
                // The connection ends in any case, so ignore errors.
                let _ = frames.send(response.to_xml()).await;
                frames.discard().await;
            }
            FrameError::Idle => metrics.record_close(Service::Epp, CloseReason::Idle),
            FrameError::Stalled => metrics.record_close(Service::Epp, CloseReason::Stalled),
            // The metric counts only what the client is to blame for.
            FrameError::OutOfMemory | FrameError::Io(_) => {}
        }
    }

    /// Returns a view that includes every write acknowledged before this call. Checks that the client still has access.
    pub(crate) async fn view(&self) -> Result<storage::View, EppError> {
        let view = self.backend.view(Freshness::Linearizable).await.map_err(|cause| unavailable(&cause))?;
        self.check_access(&view)?;
        Ok(view)
    }

    /// Returns a view of what this node has applied so far. It never waits for a leader.
    pub(crate) async fn local_view(&self) -> Result<storage::View, EppError> {
        self.backend.view(Freshness::Local).await.map_err(|cause| unavailable(&cause))
    }

    /// Checks before every command whether the client still has access, from this node's own data.
    pub(crate) async fn ensure_access(&self) -> Result<(), EppError> {
        let view = self.local_view().await?;
        self.check_access(&view)
    }

    fn check_access(&self, view: &storage::View) -> Result<(), EppError> {
        let Some(client) = &self.client else { return Ok(()) };
        let access =
            self.service.cache.access(view, client.id).map_err(|error| from_rule_error(error.into()))?;

        let refusal = match &*access {
            Some(registrar) => registrar
                .session_refusal(view, &client.login, self.backend.now())
                .map_err(|error| from_rule_error(error.into()))?,
            // The view has no such registrar.
            None => Some(Refusal::Suspended),
        };
        refusal.map_or(Ok(()), |refusal| Err(EppError::refused(&refusal)))
    }

    pub(crate) fn client_info(&self) -> ClientInfo {
        let certificate = self.peer.tls_info.certificate.map(|fingerprint| fingerprint.0);
        ClientInfo { address: self.peer.address.ip(), certificate }
    }

    /// Returns the registrar, or an error before the login.
    pub(crate) fn client(&self) -> Result<&Arc<LoggedInClient>, EppError> {
        self.client.as_ref().ok_or_else(|| EppError::new(ResultCode::CommandUse, "log in first"))
    }
}

/// Waits for the next frame. Returns `None` if the client has closed the connection, its registrar has lost access, or
/// the node stops. Only this wait is interrupted, so a command that has begun is always finished.
async fn next_frame<'f, S: AsyncRead + AsyncWrite + Unpin>(
    frames: &'f mut FrameStream<S>,
    deadline: &mut ConnectionDeadline,
    guard: Option<&SessionGuard>,
) -> Result<Option<&'f [u8]>, FrameError> {
    let frame_unless_revoked = async move {
        // The revocation comes first, so that it wins over a frame that is waiting already.
        tokio::select! {
            biased;
            () = access_revoked(guard) => Ok(None),
            frame = frames.recv() => frame,
        }
    };

    match deadline.with_timeout_or_shutdown(frame_unless_revoked).await {
        Ok(received) => received,
        Err(Interrupted::Shutdown) => Ok(None),
        Err(Interrupted::TimedOut) => Err(FrameError::Idle),
    }
}

/// Completes when the session must end because its registrar has lost access. Before the login it never does.
async fn access_revoked(guard: Option<&SessionGuard>) {
    match guard {
        Some(guard) => guard.ended().await,
        None => std::future::pending().await,
    }
}
