//! One EPP connection, from the greeting to the close.
//!
//! Commands are executed one at a time and in order. While one is in progress, or waits for its turn to write, the
//! server reads nothing more from this connection. Whatever the client sends meanwhile waits in the socket buffers, and
//! then on the client's side.
//!
//! This folder also has the list of open sessions and their log. It may not know what a command does to an object.

mod exchange_log;
pub mod limits;

use std::{sync::Arc, time::Instant};

use net::{CloseReason, CommandMetrics, ConnectionDeadline, Interrupted, Peer, Service, Shutdown};
use registry::{
    Actor, Backend, Freshness, Refusal, RegistrarId, SvTrid, Unavailable, engine::trace_spans::TraceSpan,
    registrar::ClientInfo,
};
use tokio::io::{AsyncRead, AsyncWrite};
use tracing::{debug, info, warn};

use crate::{
    error::{EppError, from_rule_error, unavailable},
    frame::{FrameError, FrameStream},
    greeting::{self, ServiceMenu},
    request_parser::{self, EppRequest},
    response::{Response, result_code::ResultCode},
    shared_state::EppService,
    xml::Ns,
};
use exchange_log::Exchange;
use limits::SessionGuard;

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
}

/// Handles a connection until either side ends it.
pub async fn serve<B, S>(stream: S, peer: Peer, shutdown: Shutdown, backend: B, service: Arc<EppService>)
where
    B: Backend,
    S: AsyncRead + AsyncWrite + Unpin,
{
    let limits = service.limits;

    // The login's frame limit applies at first, because the peer isn't authenticated yet.
    let mut frames = FrameStream::with_budget(
        stream,
        limits.login_frame_bytes_max,
        limits.transfer,
        service.frame_budget.clone(),
    );
    let mut session = Session {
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
    };

    debug!(peer = %peer.address, "connected");
    let ended = session.run(&mut frames, shutdown).await;

    // An orderly close would only wait again for a client that has stopped reading.
    let reads = !matches!(ended, Err(FrameError::Stalled));
    if let Err(cause) = ended {
        session.report_frame_error(&mut frames, &cause).await;
    }

    // Do this before the client can notice the end, because it may reconnect at once.
    session.guard = None;
    if reads {
        frames.close().await;
    }
    debug!(peer = %peer.address, "disconnected");
}

impl<B: Backend> Session<B> {
    async fn run<S: AsyncRead + AsyncWrite + Unpin>(
        &mut self,
        frames: &mut FrameStream<S>,
        shutdown: Shutdown,
    ) -> Result<(), FrameError> {
        frames.send(self.greeting().await).await?;
        let mut deadline = ConnectionDeadline::new(shutdown, self.service.limits.login);
        let mut scheduler = self.service.scheduler.register(None);
        loop {
            // Before the login, the time limit counts from the greeting, whatever the client sends.
            if let Some(client) = &self.client {
                scheduler.set_key(Some(client.id.0));
                frames.set_registrar(client.id);
                frames.set_max_bytes(self.service.limits.frame_bytes_max);
                deadline.reset(self.service.limits.idle);
            }
            if scheduler.run(self.exchange(frames, &mut deadline)).await? {
                return Ok(());
            }
        }
    }

    /// Waits for a frame and answers it. Returns whether the connection ends.
    async fn exchange<S: AsyncRead + AsyncWrite + Unpin>(
        &mut self,
        frames: &mut FrameStream<S>,
        deadline: &mut ConnectionDeadline,
    ) -> Result<bool, FrameError> {
        // When the node stops, the current command is finished, but no new one is accepted.
        let next = async {
            tokio::select! {
                biased;
                () = ended(self.guard.as_ref()) => Ok(None),
                frame = frames.recv() => frame,
            }
        };
        let frame = match deadline.with_timeout_or_shutdown(next).await {
            Ok(Err(FrameError::OutOfMemory)) => {
                frames.send(self.out_of_memory_response()).await?;
                return Ok(false);
            }
            Ok(frame) => frame?,
            Err(Interrupted::Shutdown) => None,
            Err(Interrupted::TimedOut) => return Err(FrameError::Idle),
        };
        let Some(frame) = frame else { return Ok(true) };

        let started = Instant::now();
        let svtrid = self.service.svtrids.next();
        let span = TraceSpan::root(svtrid);
        let read = request_parser::parse(frame);
        let is_logged = self.service.command_log.is_some() && frame.len() <= command_log::FRAME_MAX;
        let sent = if is_logged { frame.to_vec() } else { Vec::new() };

        let reservation = frames.release();
        let (xml, ends) = self.respond(read, svtrid, &span, started, &sent).await;
        drop(reservation);
        frames.send(xml).await?;
        Ok(ends)
    }

    /// Returns the response to a frame, and whether the connection ends after it.
    async fn respond(
        &mut self,
        read: request_parser::ParsedFrame,
        svtrid: SvTrid,
        span: &TraceSpan,
        started: Instant,
        sent: &[u8],
    ) -> (Vec<u8>, bool) {
        let request_parser::ParsedFrame { cltrid, request } = read;
        let (name, object, result) = match request {
            Ok(EppRequest::Hello) => {
                self.command_metrics.count("hello", ResultCode::Ok.number(), started.elapsed());
                return (self.greeting().await, false);
            }
            Ok(EppRequest::Command(command)) => {
                let object = if self.service.command_log.is_some() {
                    command.body.object_name().to_owned()
                } else {
                    String::new()
                };
                (command.body.name(), object, Box::pin(self.dispatch(*command, svtrid)).await)
            }
            Err(syntax) => ("invalid", String::new(), Err(EppError::from(syntax))),
        };

        let response = Response { result, cltrid, svtrid };
        span.record_result(name, response.code().number());
        let xml = response.to_xml();
        self.log_exchange(Exchange { name, object, sent, response: &response, xml: &xml, started }).await;
        self.record(name, &response, started);
        (xml, response.ends_session())
    }

    /// Returns the response to a frame that was skipped for lack of memory.
    fn out_of_memory_response(&mut self) -> Vec<u8> {
        let error = EppError::new(ResultCode::Failed, FrameError::OutOfMemory.to_string());
        let response = Response { result: Err(error), cltrid: None, svtrid: self.service.svtrids.next() };
        self.record("invalid", &response, Instant::now());
        response.to_xml()
    }

    fn record(&mut self, name: &'static str, response: &Response, started: Instant) {
        let code = response.code().number();
        let took = started.elapsed();
        self.command_metrics.count(name, code, took);
        let refusal = response.result.as_ref().err().and_then(|error| error.refusal);
        if let Some(word) = refusal {
            self.service.metrics.record_refusal(word);
        }

        let client = self.client.as_ref().map_or("-", |client| client.handle.as_str());
        let cltrid = response.cltrid.as_deref().unwrap_or("-");
        let svtrid = response.svtrid;
        let peer = self.peer.address;
        let ms = took.as_millis();
        macro_rules! log_at {
            ($level:ident) => {
                $level!(%svtrid, client, %peer, verb = name, code, refusal, cltrid, ms, "answered")
            };
        }

        // Reads are by far the most frequent commands and change nothing, so they appear only in the debug log. Wrong
        // authInfos are always logged. Before the login only login attempts are logged, and not all of a flood.
        // Otherwise strangers could fill the log.
        let guesses = [Refusal::AuthInfoWrong, Refusal::AuthInfoThrottled].map(|refusal| refusal.reason());
        let guessed = refusal.is_some_and(|refusal| guesses.contains(&refusal));
        let is_anonymous =
            self.client.is_none() && (name != "login" || std::mem::take(&mut self.is_known_flood));
        if is_anonymous || (is_read(name) && !guessed) { log_at!(debug) } else { log_at!(info) }
    }

    /// Returns the greeting. It uses this node's own data, so it never waits for a leader.
    async fn greeting(&self) -> Vec<u8> {
        let fallback = ServiceMenu { objects: vec![Ns::Domain], extensions: vec![Ns::SecDns] };
        let menu = match self.backend.view(Freshness::Local).await {
            Ok(view) => ServiceMenu::read(&view).map_err(Unavailable::from),
            Err(unavailable) => Err(unavailable),
        };
        let menu = menu.unwrap_or_else(|cause| {
            warn!(%cause, "the greeting lacks the service menu, because the state can't be read");
            fallback
        });
        greeting::to_xml(&self.service.name, (self.service.clock)(), &menu)
    }

    /// Tells the client why the connection ends after a frame error.
    async fn report_frame_error<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        frames: &mut FrameStream<S>,
        cause: &FrameError,
    ) {
        let svtrid = self.service.svtrids.next();
        debug!(%svtrid, peer = %self.peer.address, %cause, "connection ended");
        let close_reason = match cause {
            FrameError::TooShort(_) | FrameError::TooLong { .. } => Some(CloseReason::Malformed),
            FrameError::Idle => Some(CloseReason::Idle),
            FrameError::Stalled => Some(CloseReason::Stalled),
            FrameError::OutOfMemory | FrameError::Io(_) => None,
        };
        close_reason
            .into_iter()
            .for_each(|close_reason| self.service.metrics.record_close(Service::Epp, close_reason));
        if matches!(cause, FrameError::TooShort(_) | FrameError::TooLong { .. }) {
            let error = EppError::new(ResultCode::FailedEnding, cause.to_string());
            let response = Response { result: Err(error), cltrid: None, svtrid };
            // The connection ends in any case, so ignore errors.
            let _ = frames.send(response.to_xml()).await;
            frames.discard().await;
        }
    }

    /// Returns a view that includes every write acknowledged before this call. Checks that the client still has access.
    pub(crate) async fn view(&self) -> Result<storage::View, EppError> {
        let view = self.backend.view(Freshness::Linearizable).await.map_err(|cause| unavailable(&cause))?;
        self.check_access(&view)?;
        Ok(view)
    }

    /// Checks before every command whether the client still has access, from this node's own data.
    pub(crate) async fn ensure_access(&self) -> Result<(), EppError> {
        self.check_access(&self.backend.view(Freshness::Local).await.map_err(|cause| unavailable(&cause))?)
    }

    fn check_access(&self, view: &storage::View) -> Result<(), EppError> {
        let Some(client) = &self.client else { return Ok(()) };
        let access =
            self.service.cache.access(view, client.id).map_err(|error| from_rule_error(error.into()))?;
        let result =
            (*access).as_ref().map(|access| access.validate(&self.client_info(), self.backend.now()));
        result.unwrap_or(Err(Refusal::Suspended)).map_err(|refusal| EppError::refused(&refusal))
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

/// Whether a command only reads. `name` is its name in logs and metrics.
fn is_read(name: &str) -> bool {
    name == "poll:req" || name.ends_with(":check") || name.ends_with(":info")
}

/// Completes when the session must end because its registrar has lost access.
async fn ended(guard: Option<&SessionGuard>) {
    match guard {
        Some(guard) => guard.ended().await,
        None => std::future::pending().await,
    }
}
