//! One EPP connection, from the greeting to the close.
//!
//! Commands are carried out one at a time and in order. While one is in progress, or waits for its turn to write, the
//! server reads nothing more from this connection. Whatever the client sends meanwhile waits in the socket buffers, and
//! then on the client's side.

use std::sync::Arc;
use std::time::Instant;

use net::{Commands, Cut, Over, Peer, Service, Shutdown, Waiting};
use registry::registrar::Visitor;
use registry::trace::Lap;
use registry::{Actor, Backend, Freshness, Refusal, SvTrid, Unavailable};
use tokio::io::{AsyncRead, AsyncWrite};
use tracing::{debug, info, warn};

use crate::denial::{Denial, failed, unavailable};
use crate::frame::{FrameError, Wire};
use crate::greeting::{self, Menu};
use crate::request::{self, Request};
use crate::response::Response;
use crate::result::ResultCode;
use crate::sessions::Seat;
use crate::site::Site;
use crate::xml::Ns;

/// The state of one connection.
pub(crate) struct Session<B> {
    pub(crate) backend: B,
    pub(crate) site: Arc<Site>,
    pub(crate) peer: Peer,
    /// The registrar, after its login.
    pub(crate) client: Option<Arc<Client>>,
    pub(crate) login_failures: u32,
    /// The current login was refused without a check, and its source was already logged.
    pub(crate) is_known_flood: bool,
    /// Wrong authInfos in this session.
    pub(crate) wrong_authinfos: u32,
    /// Its entry in the list of sessions, after the login.
    pub(crate) seat: Option<Seat>,
    pub(crate) counted: Commands,
}

#[derive(Debug)]
pub(crate) struct Client {
    pub(crate) id: u64,
    /// Its clID.
    pub(crate) handle: String,
    /// The name of the repository, to which encrypted records are bound.
    pub(crate) repository: String,
    /// The namespaces that it announced at login.
    pub(crate) announced: Vec<Ns>,
}

impl Client {
    pub(crate) fn actor(&self) -> Actor {
        Actor::Registrar(self.id)
    }
}

/// Handles a connection until either side ends it.
pub async fn serve<B, S>(stream: S, peer: Peer, shutdown: Shutdown, backend: B, site: Arc<Site>)
where
    B: Backend,
    S: AsyncRead + AsyncWrite + Unpin,
{
    let limits = site.limits;
    let mut wire = Wire::sharing(stream, limits.login_frame_bytes_max, limits.transfer, site.frames.clone());
    let mut session = Session {
        backend,
        counted: site.metrics.commands(),
        site,
        peer,
        client: None,
        login_failures: 0,
        is_known_flood: false,
        wrong_authinfos: 0,
        seat: None,
    };
    debug!(peer = %peer.address, "connected");
    let ended = session.run(&mut wire, shutdown).await;
    let reads = !matches!(ended, Err(FrameError::Stalled));
    if let Err(cause) = ended {
        session.complain(&mut wire, &cause).await;
    }
    // Do this before the client can notice the end, because it may reconnect at once.
    session.seat = None;
    if reads {
        wire.close().await;
    }
    debug!(peer = %peer.address, "disconnected");
}

impl<B: Backend> Session<B> {
    async fn run<S: AsyncRead + AsyncWrite + Unpin>(
        &mut self,
        wire: &mut Wire<S>,
        shutdown: Shutdown,
    ) -> Result<(), FrameError> {
        wire.send(self.greeting().await).await?;
        let mut waiting = Waiting::new(shutdown, self.site.limits.login);
        let mut turns = self.site.turns.enter(None);
        loop {
            // Before the login, the time limit counts from the greeting, whatever the client sends.
            if let Some(client) = &self.client {
                turns.belongs_to(Some(client.id));
                wire.belongs_to(client.id);
                wire.limit(self.site.limits.frame_bytes_max);
                waiting.allow(self.site.limits.idle);
            }
            if turns.work(self.exchange(wire, &mut waiting)).await? {
                return Ok(());
            }
        }
    }

    /// Waits for a frame and answers it. Returns whether the connection ends.
    async fn exchange<S: AsyncRead + AsyncWrite + Unpin>(
        &mut self,
        wire: &mut Wire<S>,
        waiting: &mut Waiting,
    ) -> Result<bool, FrameError> {
        // When the node stops, the current command is finished, but no new one is accepted.
        let next = async {
            tokio::select! {
                biased;
                () = ended(self.seat.as_ref()) => Ok(None),
                frame = wire.recv() => frame,
            }
        };
        let frame = match waiting.unless_over(next).await {
            Ok(Err(FrameError::NoRoom)) => {
                wire.send(self.no_room()).await?;
                return Ok(false);
            }
            Ok(frame) => frame?,
            Err(Over::Stopping) => None,
            Err(Over::TooLong) => return Err(FrameError::Idle),
        };
        let Some(frame) = frame else { return Ok(true) };
        let begun = Instant::now();
        let svtrid = self.site.svtrids.next();
        let lap = Lap::whole(svtrid);
        let read = request::parse(frame);
        // nothing is stored before the login
        let is_kept =
            self.client.is_some() && self.site.activity.is_some() && frame.len() <= activity::FRAME_MAX;
        let sent = if is_kept { frame.to_vec() } else { Vec::new() };
        let taken = wire.release();
        let (answer, ends) = self.answer_frame(read, (svtrid, &lap), begun, &sent).await;
        drop(taken);
        wire.send(answer).await?;
        Ok(ends)
    }

    /// Returns the answer to a frame, and whether the connection ends after it.
    async fn answer_frame(
        &mut self,
        read: request::Frame,
        (svtrid, lap): (SvTrid, &Lap),
        begun: Instant,
        sent: &[u8],
    ) -> (Vec<u8>, bool) {
        let request::Frame { cltrid, request } = read;
        let (verb, object, result) = match request {
            Ok(Request::Hello) => {
                self.counted.count("hello", ResultCode::Ok.number(), begun.elapsed());
                return (self.greeting().await, false);
            }
            Ok(Request::Command(command)) => {
                let object = if self.site.activity.is_some() {
                    command.verb.about().to_owned()
                } else {
                    String::new()
                };
                (command.verb.name(), object, Box::pin(self.answer(*command, svtrid)).await)
            }
            Err(syntax) => ("invalid", String::new(), Err(Denial::from(syntax))),
        };
        let response = Response { result, cltrid, svtrid };
        lap.answered(verb, response.code().number());
        self.record(verb, &response, begun);
        self.keep((verb, object), &response, begun, sent);
        (response.to_xml(), response.ends_session())
    }

    /// Returns the answer to a frame that was skipped for lack of memory.
    fn no_room(&mut self) -> Vec<u8> {
        let denial = Denial::new(ResultCode::Failed, FrameError::NoRoom.to_string());
        let response = Response { result: Err(denial), cltrid: None, svtrid: self.site.svtrids.next() };
        self.record("invalid", &response, Instant::now());
        response.to_xml()
    }

    /// Stores the command for the control panel, so that its registrar can see the result.
    fn keep(&self, (verb, object): (&str, String), response: &Response, begun: Instant, sent: &[u8]) {
        let Some((activity, client)) = self.site.activity.as_ref().zip(self.client.as_ref()) else { return };
        let denial = response.result.as_ref().err();
        let text = |_: &Denial| activity::masked(&String::from_utf8_lossy(sent), verb);
        activity.keep(activity::Record {
            at: (self.site.clock)().0,
            node: response.svtrid.node,
            svtrid: response.svtrid.to_string(),
            cltrid: response.cltrid.clone().unwrap_or_default(),
            registrar: client.id,
            verb: verb.to_owned(),
            object,
            code: response.code().number(),
            refusal: denial.and_then(|denial| denial.refusal).unwrap_or_default().to_owned(),
            // a schema error may repeat text from the frame; the registry's own reasons contain no personal data
            reason: denial
                .filter(|denial| denial.refusal.is_some())
                .map(|d| d.reason.clone())
                .unwrap_or_default(),
            ms: u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX),
            sent: denial.map(text).unwrap_or_default(),
        });
    }

    fn record(&mut self, verb: &'static str, response: &Response, begun: Instant) {
        let code = response.code().number();
        let took = begun.elapsed();
        self.counted.count(verb, code, took);
        let refusal = response.result.as_ref().err().and_then(|denial| denial.refusal);
        if let Some(word) = refusal {
            self.site.metrics.refusal(word);
        }
        let client = self.client.as_ref().map_or("-", |client| client.handle.as_str());
        let cltrid = response.cltrid.as_deref().unwrap_or("-");
        let (svtrid, peer, ms) = (response.svtrid, self.peer.address, took.as_millis());
        macro_rules! log_at {
            ($level:ident) => {
                $level!(%svtrid, client, %peer, verb, code, refusal, cltrid, ms, "answered")
            };
        }
        // Reads are by far the most frequent commands and change nothing, so they appear only in the debug log. Wrong
        // authInfos are always logged. Before the login only login attempts are logged, and not all of a flood.
        // Otherwise strangers could fill the log.
        let guesses = [Refusal::AuthInfoWrong, Refusal::AuthInfoSpent].map(|refusal| refusal.reason());
        let guessed = refusal.is_some_and(|refusal| guesses.contains(&refusal));
        let is_stranger =
            self.client.is_none() && (verb != "login" || std::mem::take(&mut self.is_known_flood));
        if is_stranger || (is_read(verb) && !guessed) { log_at!(debug) } else { log_at!(info) }
    }

    /// Returns the greeting. It uses this node's own data, so it never waits for a leader.
    async fn greeting(&self) -> Vec<u8> {
        let nothing = Menu { objects: vec![Ns::Domain], extensions: vec![Ns::SecDns] };
        let menu = match self.backend.view(Freshness::Local).await {
            Ok(view) => Menu::read(&view).map_err(Unavailable::from),
            Err(unavailable) => Err(unavailable),
        };
        let menu = menu.unwrap_or_else(|cause| {
            warn!(%cause, "the greeting can't tell what exists here");
            nothing
        });
        greeting::to_xml(&self.site.name, (self.site.clock)(), &menu)
    }

    /// Tells the client why the connection ends after a frame error.
    async fn complain<S: AsyncRead + AsyncWrite + Unpin>(&self, wire: &mut Wire<S>, cause: &FrameError) {
        let svtrid = self.site.svtrids.next();
        debug!(%svtrid, peer = %self.peer.address, %cause, "connection ended");
        let cut = match cause {
            FrameError::TooShort(_) | FrameError::TooLong { .. } => Some(Cut::Malformed),
            FrameError::Idle => Some(Cut::Idle),
            FrameError::Stalled => Some(Cut::Stalled),
            FrameError::NoRoom | FrameError::Io(_) => None,
        };
        cut.into_iter().for_each(|cut| self.site.metrics.cut(Service::Epp, cut));
        if matches!(cause, FrameError::TooShort(_) | FrameError::TooLong { .. }) {
            let denial = Denial::new(ResultCode::FailedEnding, cause.to_string());
            let response = Response { result: Err(denial), cltrid: None, svtrid };
            // The connection ends in any case, so ignore errors.
            let _ = wire.send(response.to_xml()).await;
            wire.discard().await;
        }
    }

    /// Returns a view that includes every write acknowledged before this call. Checks that the client still has access.
    pub(crate) async fn view(&self) -> Result<storage::View, Denial> {
        let view = self.backend.view(Freshness::Linearizable).await.map_err(|cause| unavailable(&cause))?;
        self.judge(&view)?;
        Ok(view)
    }

    /// Checks before every command whether the client still has access, from this node's own data.
    pub(crate) async fn may_go_on(&self) -> Result<(), Denial> {
        self.judge(&self.backend.view(Freshness::Local).await.map_err(|cause| unavailable(&cause))?)
    }

    fn judge(&self, view: &storage::View) -> Result<(), Denial> {
        let Some(client) = &self.client else { return Ok(()) };
        let access = self.site.kept.access(view, client.id).map_err(|fault| failed(fault.into()))?;
        let judged = (*access).as_ref().map(|access| access.judge(&self.visitor(), self.backend.now()));
        judged.unwrap_or(Err(Refusal::Suspended)).map_err(|refusal| Denial::refused(&refusal))
    }

    pub(crate) fn visitor(&self) -> Visitor {
        let certificate = self.peer.tls_info.certificate.map(|fingerprint| fingerprint.0);
        Visitor { address: self.peer.address.ip(), certificate }
    }

    /// Returns the registrar, or an error before the login.
    pub(crate) fn client(&self) -> Result<&Arc<Client>, Denial> {
        self.client.as_ref().ok_or_else(|| Denial::new(ResultCode::CommandUse, "log in first"))
    }
}

/// Whether a verb only reads. `verb` is its name in logs and metrics.
fn is_read(verb: &str) -> bool {
    verb == "poll:req" || verb.ends_with(":check") || verb.ends_with(":info")
}

/// Completes when the session must end because its registrar has lost access.
async fn ended(seat: Option<&Seat>) {
    match seat {
        Some(seat) => seat.ended().await,
        None => std::future::pending().await,
    }
}
