//! Answers the operators' requests from a [`Backend`].
//!
//! [`listener`] accepts connections, [`auth`] identifies the caller, [`http`] and [`catalog`] turn requests into
//! operations. One file per kind of object has the operations themselves.

mod approval;
mod auth;
mod backup;
mod billing;
mod catalog;
mod certificate;
mod clock;
mod cluster;
mod contact;
mod disclosure;
mod domain;
mod domain_list;
mod domain_update;
mod drill;
mod history;
mod host;
mod http;
mod invoice;
mod jobs;
mod journal;
mod keys;
mod lifecycle;
mod listener;
mod mail;
mod membership;
mod migration;
mod password;
mod policy;
mod registrar;
mod report;
mod tld;
mod token;
mod ubl;
mod user;
mod verification;
mod zone;

pub use backup::BackupControl;
pub use catalog::each_operation;
pub use certificate::pin as pinned_certificate;
pub use drill::DrillControl;
pub use keys::{KeyControl, NodeKeys};
pub use listener::{SocketError, TlsSocket, UnixSocket};
pub use mail::MailControl;
pub use membership::ClusterMembership;
pub use policy::{PolicyFile, list_changes, read as read_policy};
pub use ubl::document as invoice_xml;

use crate::wire::{ApiError, ApiErrorKind, ClusterStatus, DigestReport, Operation, SecondaryView};
use auth::{Caller, authenticate, ensure_permission};
use journal::SearchLimiter;
use net::{Service, Shutdown, http::ConnectionMetrics};
use password::PasswordHasher;
use registry::{
    Actor, Backend, Command, DomainName, Freshness, Outcome, Refusal, Reply, SvTrid, SvTridGenerator,
    Timestamp, Unavailable,
    auth::{Permission, User, approval::ApprovalRequest},
    crypto::seal::Keys,
    execute,
};
use std::{future::Future, sync::Arc};
use storage::{StorageError, View};
use tokio::sync::Semaphore;

/// The maximum length of a reason, in characters. Registrars read it in a message.
const REASON_MAX: usize = 255;

/// What the node provides for consensus.
pub trait NodeControl:
    KeyControl + BackupControl + DrillControl + MailControl + Clone + Send + Sync + 'static
{
    /// The cluster's present state, as this node sees it.
    fn cluster_status(&self) -> impl Future<Output = ClusterStatus> + Send;

    /// Hands leadership to the voter `to`, or to the most up-to-date one. Returns the id of the new leader, or the
    /// reason for a failure.
    fn transfer_leader(&self, to: Option<u64>) -> impl Future<Output = Result<u64, String>> + Send;

    /// The digests of all members after the same entry.
    fn digest(&self, recompute: bool) -> impl Future<Output = Result<DigestReport, Unavailable>> + Send;

    /// Accepts the present clocks of this node and of the leader. Returns the new status of this node's clock, or why
    /// the leader could not be told.
    fn accept_clock(&self) -> impl Future<Output = Result<String, String>> + Send;

    /// The members of the cluster as this node knows them, and the present leader.
    fn membership(&self) -> impl Future<Output = ClusterMembership> + Send;

    /// Removes a node from consensus. Succeeds if it is not a member.
    fn remove_node(&self, id: u64) -> impl Future<Output = Result<(), String>> + Send;

    /// The active background jobs of all nodes, and the nodes that did not answer.
    fn jobs(&self) -> impl Future<Output = (Vec<crate::wire::JobView>, Vec<u64>)> + Send;

    /// The state of the providers' name servers, as this node knows it.
    fn secondaries(&self) -> Vec<SecondaryView>;

    /// Writes a zone file to `out` in pieces, until `out` returns false.
    fn zone_file(
        &self,
        view: &View,
        zone: &DomainName,
        out: &mut dyn FnMut(String) -> bool,
    ) -> Result<(), StorageError>;

    /// The name of the catalog zone of a repository.
    fn catalog_zone(&self, repository: &str) -> String;
}

/// Everything that the operations need.
#[derive(Clone)]
pub struct Services<B, C> {
    pub backend: B,
    pub control: C,
    /// Empty on an edge, which therefore can't set passwords.
    pub keys: Arc<Keys>,
    /// The repository's name. Sealed records are bound to it.
    pub repository: String,
    pub svtrids: Arc<SvTridGenerator>,
    pub metrics: net::Metrics,
}

/// Serves the admin API on any number of sockets.
pub struct Server<B, C> {
    inner: Arc<Inner<B, C>>,
}

struct Inner<B, C> {
    services: Services<B, C>,
    hasher: PasswordHasher,
    searches: SearchLimiter,
    tally: ConnectionMetrics,
    long_requests: Semaphore,
}

impl<B, C> Clone for Server<B, C> {
    fn clone(&self) -> Self {
        Server { inner: self.inner.clone() }
    }
}

impl<B: Backend, C: NodeControl> Server<B, C> {
    pub fn new(services: Services<B, C>) -> Server<B, C> {
        let hasher = PasswordHasher::new(services.keys.clone(), services.repository.clone());
        let tally = ConnectionMetrics { service: Service::Admin, metrics: services.metrics.clone() };
        let long_requests = Semaphore::new(http::LONG_REQUESTS_MAX);
        Server {
            inner: Arc::new(Inner {
                services,
                hasher,
                searches: SearchLimiter::default(),
                tally,
                long_requests,
            }),
        }
    }

    /// Serves the Unix socket until shutdown is requested.
    pub async fn serve_unix(&self, socket: UnixSocket, shutdown: Shutdown) {
        listener::serve(self.clone(), socket, shutdown).await;
    }

    /// Serves callers with a certificate of the cluster, until shutdown is requested.
    pub async fn serve_tls(&self, socket: TlsSocket, shutdown: Shutdown) {
        listener::serve(self.clone(), socket, shutdown).await;
    }

    /// Identifies the caller. If this node doesn't know the user yet, it asks the leader: users and certificates may
    /// be new.
    async fn context(&self, caller: &Caller) -> Result<Context<B, C>, ApiError> {
        let Services { backend, svtrids, .. } = &self.inner.services;
        let known = authenticate(&backend.view(Freshness::Local).await?, caller, backend.now());
        let user = match known {
            Err(error) if error.kind == ApiErrorKind::Forbidden && !matches!(caller, Caller::Node(_)) => {
                let view = backend.view(Freshness::Linearizable).await.map_err(|_| error)?;
                authenticate(&view, caller, backend.now())?
            }
            known => known?,
        };
        let by = match &user {
            Some(user) => user.actor(""),
            None => Actor::operator(&format!("owner of node {}", svtrids.node())),
        };
        Ok(Context { inner: self.inner.clone(), actor: by, caller: caller.clone(), user, permission: None })
    }
}

/// One request: the node's services, and the user who sent it.
struct Context<B, C> {
    inner: Arc<Inner<B, C>>,
    actor: Actor,
    caller: Caller,
    /// `None` for the owner of the node.
    user: Option<User>,
    permission: Option<Permission>,
}

impl<B, C> Clone for Context<B, C> {
    fn clone(&self) -> Self {
        let (inner, by, caller) = (self.inner.clone(), self.actor.clone(), self.caller.clone());
        Context { inner, actor: by, caller, user: self.user.clone(), permission: self.permission }
    }
}

impl<B: Backend, C: NodeControl> Context<B, C> {
    fn services(&self) -> &Services<B, C> {
        &self.inner.services
    }

    fn hasher(&self) -> &PasswordHasher {
        &self.inner.hasher
    }

    /// The same operator, with a reason for this command.
    fn with_reason(&self, reason: &str) -> Result<Context<B, C>, ApiError> {
        let reason = reason.trim();
        if reason.chars().count() > REASON_MAX || reason.chars().any(char::is_control) {
            let form = format!("a reason is one line of {REASON_MAX} characters at most");
            return Err(ApiError::bad_request("reason", form));
        }
        Ok(Context { actor: self.actor.with_reason(reason), ..self.clone() })
    }

    /// Carries out a command that needs a reason.
    async fn write_with_reason(&self, reason: &str, command: Command) -> Result<(SvTrid, Reply), ApiError> {
        if reason.trim().is_empty() {
            let why = "say why: the journal keeps the reason, and the registrar is told";
            return Err(ApiError::bad_request("reason", why));
        }
        self.with_reason(reason)?.write(command).await
    }

    /// The same context for an operation that needs a permission.
    async fn requiring(self, permission: Option<Permission>) -> Result<Context<B, C>, ApiError> {
        let view = self.services().backend.view(Freshness::Local).await?;
        ensure_permission(&view, self.user.as_ref(), permission)?;
        Ok(Context { permission, ..self })
    }

    /// A view that includes everything acknowledged before the request. Checks on it that the caller still has the
    /// permission.
    async fn view(&self) -> Result<View, ApiError> {
        let backend = &self.services().backend;
        let view = backend.view(Freshness::Linearizable).await?;
        ensure_permission(
            &view,
            authenticate(&view, &self.caller, backend.now())?.as_ref(),
            self.permission,
        )?;
        Ok(view)
    }

    /// Carries out a command in the operator's name, or stores it until a second user approves it.
    async fn write(&self, command: Command) -> Result<(SvTrid, Reply), ApiError> {
        let is_approval = matches!(command, Command::ApprovalGrant(_));
        match self.submit(command.clone()).await {
            Err(error) if error.reason == Refusal::ApprovalRequired.reason() && !is_approval => {
                let request = Command::ApprovalRequest(ApprovalRequest { command: Box::new(command) });
                match self.submit(request).await? {
                    (_, Reply::ApprovalRequested { number, until }) => Err(approval_pending(number, until)),
                    _ => Err(error),
                }
            }
            answer => answer,
        }
    }

    /// Like [`Context::write`], for callers that have something to say while the command waits. Returns its number then.
    async fn write_or_wait(&self, command: Command) -> Result<(SvTrid, Reply, Option<u64>), ApiError> {
        match self.submit(command.clone()).await {
            Err(error) if error.reason == Refusal::ApprovalRequired.reason() => {
                let request = ApprovalRequest { command: Box::new(command) };
                let (svtrid, reply) = self.submit(Command::ApprovalRequest(request)).await?;
                let approval =
                    if let Reply::ApprovalRequested { number, .. } = reply { Some(number) } else { None };
                Ok((svtrid, reply, approval))
            }
            answer => answer.map(|(svtrid, reply)| (svtrid, reply, None)),
        }
    }

    async fn submit(&self, command: Command) -> Result<(SvTrid, Reply), ApiError> {
        let svtrid = self.services().svtrids.next();
        match execute(&self.services().backend, command, self.actor.clone(), svtrid).await? {
            Outcome::Done(reply) => Ok((svtrid, reply)),
            Outcome::Refused(refusal) => Err(refusal.into()),
            Outcome::Superseded => Err(crate::wire::superseded()),
            Outcome::Expired => Err(ApiError::new(
                ApiErrorKind::Unavailable,
                "expired",
                "the command came too late to be carried out; nothing was done, try again",
            )),
            Outcome::Internal => Err(ApiError::new(
                ApiErrorKind::Internal,
                "internal",
                format!("the command {svtrid} met a defect of the registry; nothing was done"),
            )),
        }
    }
}

fn approval_pending(number: u64, until: Timestamp) -> ApiError {
    let message = format!(
        "this needs a second person: it waits as approval {number}, until {until}. To approve it, they run \
         `namingo-admin approval approve {number}`"
    );
    ApiError::new(ApiErrorKind::Waiting, "waits_for_approval", message)
}

/// The implementation of an operation. Its future doesn't keep a view while it waits.
trait Handle<B: Backend, C: NodeControl>: Operation {
    fn handle(self, context: &Context<B, C>) -> impl Future<Output = Result<Self::Reply, ApiError>> + Send;
}

/// Runs a scan of the state on a blocking thread, not on those that serve connections.
async fn scan<T: Send + 'static>(
    view: View,
    work: impl FnOnce(&View) -> Result<T, ApiError> + Send + 'static,
) -> Result<T, ApiError> {
    tokio::task::spawn_blocking(move || work(&view)).await.unwrap_or_else(|_| {
        Err(ApiError::new(
            ApiErrorKind::Internal,
            "internal",
            "the operation hit an internal error; see the node's log",
        ))
    })
}
