//! Answers the operators' requests from a [`Backend`].
//!
//! [`listen`] accepts connections, [`author`] identifies the caller, [`http`] and [`operations`] turn requests into
//! operations. One file per kind of object has the operations themselves.

mod access;
mod acts;
mod approval;
mod author;
mod backup;
mod clock;
mod cluster;
mod contact;
mod disclosure;
mod domain;
mod drill;
mod history;
mod host;
mod http;
mod invoice;
mod jobs;
mod journal;
mod keys;
mod life;
mod listen;
mod lists;
mod mail;
mod money;
mod moving;
mod nodes;
mod operations;
mod password;
mod person;
mod policy;
mod registrar;
mod report;
mod tld;
mod token;
mod ubl;
mod verification;
mod zone;

pub use access::pinned as pinned_certificate;
pub use backup::BackupKeeper;
pub use drill::Driller;
pub use keys::{KeyHolder, NodeKeys};
pub use listen::{BindError, TlsSocket, UnixSocket};
pub use mail::Postmaster;
pub use nodes::Membership;
pub use operations::each_operation;
pub use policy::{PolicyFile, list_changes, read as read_policy};
pub use ubl::document as invoice_xml;

use crate::wire::{ClusterStatus, DigestReport, Failure, Kind, Operation, SecondaryView};
use author::{Caller, identify, permit};
use journal::Searches;
use net::{Service, Shutdown, http::Tally};
use password::Hashing;
use registry::{
    Actor, Backend, DomainName, Freshness, Outcome, Refusal, Reply, SvTrid, SvTrids, Timestamp, Unavailable,
    Verb,
    approval::ApprovalRequest,
    execute,
    person::{Permission, Person},
    seal::Keys,
};
use std::{future::Future, sync::Arc};
use storage::{Fault, View};
use tokio::sync::Semaphore;

/// The maximum length of a reason, in characters. Registrars read it in a message.
const REASON_MAX: usize = 255;

/// What the node provides for consensus.
pub trait Control: KeyHolder + BackupKeeper + Driller + Postmaster + Clone + Send + Sync + 'static {
    /// The cluster's present state, as this node sees it.
    fn status(&self) -> impl Future<Output = ClusterStatus> + Send;

    /// Hands leadership to the voter `to`, or to the most up-to-date one. Returns the id of the new leader, or the
    /// reason for a failure.
    fn transfer(&self, to: Option<u64>) -> impl Future<Output = Result<u64, String>> + Send;

    /// The digests of all members after the same entry.
    fn digest(&self, recompute: bool) -> impl Future<Output = Result<DigestReport, Unavailable>> + Send;

    /// Accepts the present clocks of this node and of the leader. Returns the new status of this node's clock, or why
    /// the leader could not be told.
    fn accept_clock(&self) -> impl Future<Output = Result<String, String>> + Send;

    /// The members of the cluster as this node knows them, and the present leader.
    fn membership(&self) -> impl Future<Output = Membership> + Send;

    /// Removes a node from consensus. Succeeds if it is not a member.
    fn remove(&self, id: u64) -> impl Future<Output = Result<(), String>> + Send;

    /// The active background jobs of all nodes, and the nodes that did not answer.
    fn jobs(&self) -> impl Future<Output = (Vec<crate::wire::JobView>, Vec<u64>)> + Send;

    /// The state of the providers' name servers, as this node knows it.
    fn secondaries(&self) -> Vec<SecondaryView>;

    /// Writes a zone file to `out` in pieces, until `out` returns false.
    ///
    /// # Errors
    /// A storage fault.
    fn zone_file(
        &self,
        view: &View,
        zone: &DomainName,
        out: &mut dyn FnMut(String) -> bool,
    ) -> Result<(), Fault>;

    /// The name of the catalog zone of a repository.
    fn catalog(&self, repository: &str) -> String;
}

/// Everything that the operations need.
#[derive(Clone)]
pub struct Site<B, C> {
    pub backend: B,
    pub control: C,
    /// Empty on an edge, which therefore can't set passwords.
    pub keys: Arc<Keys>,
    /// The repository's name. Sealed records are bound to it.
    pub repository: String,
    pub svtrids: Arc<SvTrids>,
    pub metrics: net::Metrics,
}

/// Serves one site on any number of sockets.
pub struct Server<B, C> {
    inner: Arc<Inner<B, C>>,
}

struct Inner<B, C> {
    site: Site<B, C>,
    hashing: Hashing,
    searches: Searches,
    tally: Tally,
    long_requests: Semaphore,
}

impl<B, C> Clone for Server<B, C> {
    fn clone(&self) -> Self {
        Server { inner: self.inner.clone() }
    }
}

impl<B: Backend, C: Control> Server<B, C> {
    pub fn new(site: Site<B, C>) -> Server<B, C> {
        let hashing = Hashing::new(site.keys.clone(), site.repository.clone());
        let tally = Tally { service: Service::Admin, metrics: site.metrics.clone() };
        let long_requests = Semaphore::new(http::LONG_REQUESTS_MAX);
        Server {
            inner: Arc::new(Inner { site, hashing, searches: Searches::default(), tally, long_requests }),
        }
    }

    /// Serves the Unix socket until shutdown is requested.
    pub async fn serve_unix(&self, socket: UnixSocket, shutdown: Shutdown) {
        listen::serve(self.clone(), socket, shutdown).await;
    }

    /// Serves callers with a certificate of the cluster, until shutdown is requested.
    pub async fn serve_tls(&self, socket: TlsSocket, shutdown: Shutdown) {
        listen::serve(self.clone(), socket, shutdown).await;
    }

    /// Identifies the caller. If this node doesn't know the person yet, it asks the leader: people and certificates may
    /// be new.
    async fn context(&self, caller: &Caller) -> Result<Context<B, C>, Failure> {
        let Site { backend, svtrids, .. } = &self.inner.site;
        let known = identify(&backend.view(Freshness::Local).await?, caller, backend.now());
        let person = match known {
            Err(failure) if failure.kind == Kind::Forbidden && !matches!(caller, Caller::Node(_)) => {
                let view = backend.view(Freshness::Linearizable).await.map_err(|_| failure)?;
                identify(&view, caller, backend.now())?
            }
            known => known?,
        };
        let by = match &person {
            Some(person) => person.actor(""),
            None => Actor::operator(&format!("owner of node {}", svtrids.node())),
        };
        Ok(Context { inner: self.inner.clone(), by, caller: caller.clone(), person, needs: None })
    }
}

/// One request: the site, and the person who sent it.
struct Context<B, C> {
    inner: Arc<Inner<B, C>>,
    by: Actor,
    caller: Caller,
    /// `None` for the owner of the node.
    person: Option<Person>,
    needs: Option<Permission>,
}

impl<B, C> Clone for Context<B, C> {
    fn clone(&self) -> Self {
        let (inner, by, caller) = (self.inner.clone(), self.by.clone(), self.caller.clone());
        Context { inner, by, caller, person: self.person.clone(), needs: self.needs }
    }
}

impl<B: Backend, C: Control> Context<B, C> {
    fn site(&self) -> &Site<B, C> {
        &self.inner.site
    }

    fn hashing(&self) -> &Hashing {
        &self.inner.hashing
    }

    /// The same operator, with a reason for this command.
    fn because(&self, reason: &str) -> Result<Context<B, C>, Failure> {
        let reason = reason.trim();
        if reason.chars().count() > REASON_MAX || reason.chars().any(char::is_control) {
            let form = format!("a reason is one line of {REASON_MAX} characters at most");
            return Err(Failure::bad_request("reason", form));
        }
        Ok(Context { by: self.by.because(reason), ..self.clone() })
    }

    /// Carries out a command that needs a reason.
    async fn act(&self, reason: &str, verb: Verb) -> Result<(SvTrid, Reply), Failure> {
        if reason.trim().is_empty() {
            let why = "say why: the journal keeps the reason, and the registrar is told";
            return Err(Failure::bad_request("reason", why));
        }
        self.because(reason)?.write(verb).await
    }

    /// The same context for an operation that needs a permission.
    async fn needing(self, needs: Option<Permission>) -> Result<Context<B, C>, Failure> {
        let view = self.site().backend.view(Freshness::Local).await?;
        permit(&view, self.person.as_ref(), needs)?;
        Ok(Context { needs, ..self })
    }

    /// A view that includes everything acknowledged before the request. Checks on it that the caller still has the
    /// permission.
    async fn view(&self) -> Result<View, Failure> {
        let backend = &self.site().backend;
        let view = backend.view(Freshness::Linearizable).await?;
        permit(&view, identify(&view, &self.caller, backend.now())?.as_ref(), self.needs)?;
        Ok(view)
    }

    /// Carries out a command in the operator's name, or stores it until a second person approves it.
    async fn write(&self, verb: Verb) -> Result<(SvTrid, Reply), Failure> {
        let is_approval = matches!(verb, Verb::ApprovalGrant(_));
        match self.submit(verb.clone()).await {
            Err(failure) if failure.reason == Refusal::SecondPersonNeeded.reason() && !is_approval => {
                let request = Verb::ApprovalRequest(ApprovalRequest { verb: Box::new(verb) });
                match self.submit(request).await? {
                    (_, Reply::ApprovalRequested { number, until }) => Err(waiting(number, until)),
                    _ => Err(failure),
                }
            }
            answer => answer,
        }
    }

    /// Like [`Context::write`], for callers that have something to say while the command waits. Returns its number then.
    async fn write_or_wait(&self, verb: Verb) -> Result<(SvTrid, Reply, Option<u64>), Failure> {
        match self.submit(verb.clone()).await {
            Err(failure) if failure.reason == Refusal::SecondPersonNeeded.reason() => {
                let request = ApprovalRequest { verb: Box::new(verb) };
                let (svtrid, reply) = self.submit(Verb::ApprovalRequest(request)).await?;
                let waits =
                    if let Reply::ApprovalRequested { number, .. } = reply { Some(number) } else { None };
                Ok((svtrid, reply, waits))
            }
            answer => answer.map(|(svtrid, reply)| (svtrid, reply, None)),
        }
    }

    async fn submit(&self, verb: Verb) -> Result<(SvTrid, Reply), Failure> {
        let svtrid = self.site().svtrids.next();
        match execute(&self.site().backend, verb, self.by.clone(), svtrid).await? {
            Outcome::Done(reply) => Ok((svtrid, reply)),
            Outcome::Refused(refusal) => Err(refusal.into()),
            Outcome::Superseded => Err(crate::wire::superseded()),
            Outcome::Expired => Err(Failure::new(
                Kind::Unavailable,
                "expired",
                "the command came too late to be carried out; nothing was done, try again",
            )),
            Outcome::Internal => Err(Failure::new(
                Kind::Internal,
                "internal",
                format!("the command {svtrid} met a defect of the registry; nothing was done"),
            )),
        }
    }
}

fn waiting(number: u64, until: Timestamp) -> Failure {
    let message = format!(
        "this needs a second person: it waits as approval {number}, until {until}. To approve it, they run \
         `namingo-admin approval approve {number}`"
    );
    Failure::new(Kind::Waiting, "waits_for_approval", message)
}

/// The implementation of an operation. Its future doesn't keep a view while it waits.
trait Handle<B: Backend, C: Control>: Operation {
    fn handle(self, context: &Context<B, C>) -> impl Future<Output = Result<Self::Reply, Failure>> + Send;
}

/// Runs a scan of the state on a blocking thread, not on those that serve connections.
async fn scan<T: Send + 'static>(
    view: View,
    work: impl FnOnce(&View) -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    tokio::task::spawn_blocking(move || work(&view)).await.unwrap_or_else(|_| {
        Err(Failure::new(
            Kind::Internal,
            "internal",
            "the operation hit an internal error; see the node's log",
        ))
    })
}
