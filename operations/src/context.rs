//! Who runs an operation, on which state, and how its commands are submitted.

use crate::{
    ApiError,
    api_error::{ApiErrorKind, superseded},
    audit::RequestLog,
    auth::{can_await_approval, unique_approval_request},
    dry_run::{DryRunLog, overrides::ReplyNotices},
    edge,
    operation::{Prepared, SubmittedCommand, with_valid_reason},
    shared_services::{BoxFuture, Services},
};
use parking_lot::Mutex;
use registry::{
    Actor, Command, Freshness, Outcome, RecordVersion, Refusal, Reply, Request, SvTrid, Timestamp,
    Unavailable,
    auth::{self, Permission, RequestCredential, User},
    contact::IdentityCheck,
    engine::unchanged::{self, WaitingRequests},
};
use std::sync::Arc;
use storage::View;

/// The other end of an API connection.
pub trait Principal: Send + Sync {
    /// The user that the connection's credentials belong to; `None`: the owner of the node, who may do everything.
    fn authenticate(&self, view: &View, at: Timestamp) -> Result<Option<User>, ApiError>;

    /// What its writes are checked against when they are applied.
    fn credential(&self) -> Option<RequestCredential>;

    /// Whether a newer state could accept these credentials.
    fn may_be_user(&self) -> bool;
}

/// One request: the node's services, and the user who sent it.
#[derive(Clone)]
pub struct Context {
    services: Arc<Services>,
    actor: Actor,
    /// `None` for the owner of the node.
    user: Option<Arc<User>>,
    source: ViewSource,
    /// In a dry run, it gets the commands.
    dry_run: Option<Arc<DryRunLog>>,
    /// `None`: no client has sent the request.
    log: Option<Arc<RequestLog>>,
    /// The first command takes it, instead of a new one.
    first_svtrid: Arc<Mutex<Option<SvTrid>>>,
}

#[derive(Clone)]
enum ViewSource {
    /// Each view is linearizable. The caller is checked again on it, so access that is removed ends at once, even on open
    /// connections.
    Caller { caller: Arc<dyn Principal>, permissions: &'static [Permission] },
    /// The view on which the panel has authenticated its user, and the start of that session.
    Session { view: View, begun: Timestamp },
}

impl Context {
    /// The context of an API request. If this node doesn't know the caller yet, it asks the leader: users and
    /// certificates may be new.
    pub async fn for_caller(
        services: Arc<Services>,
        caller: Arc<dyn Principal>,
    ) -> Result<Context, ApiError> {
        if services.control.is_edge() && caller.credential().is_some() {
            return Err(edge::unknown_user());
        }

        let backend = &services.backend;
        let known = caller.authenticate(&backend.view(Freshness::Local).await?, backend.now());
        let user = match known {
            Err(error) if error.kind == ApiErrorKind::Forbidden && caller.may_be_user() => {
                let view = backend.view(Freshness::Linearizable).await.map_err(|_| error)?;
                caller.authenticate(&view, backend.now())?
            }
            known => known?,
        };
        let actor = match &user {
            Some(user) => user.actor(""),
            None => Actor::operator(&format!("owner of node {}", services.svtrids.node())),
        };
        let source = ViewSource::Caller { caller, permissions: &[] };
        Ok(Context {
            services,
            actor,
            user: user.map(Arc::new),
            source,
            dry_run: None,
            log: None,
            first_svtrid: Arc::default(),
        })
    }

    /// The context of a user who is logged in to the panel: staff, or a registrar's user. Operations read `view`, so they
    /// don't wait for a leader. The panel's routes check the user's permissions. `begun` is the session's start.
    pub fn for_session(services: Arc<Services>, user: &User, begun: Timestamp, view: View) -> Context {
        let actor = user.actor("");
        let user = Some(Arc::new(user.clone()));
        Context {
            services,
            actor,
            user,
            source: ViewSource::Session { view, begun },
            dry_run: None,
            log: None,
            first_svtrid: Arc::default(),
        }
    }

    /// The same context, whose commands go to `log` instead of the registry.
    pub(crate) fn for_dry_run(self, log: Arc<DryRunLog>) -> Context {
        Context { dry_run: Some(log), ..self }
    }

    /// The same context, whose commands and views of personal data go to the security log.
    #[must_use]
    pub fn with_log(self, log: Arc<RequestLog>) -> Context {
        Context { log: Some(log), ..self }
    }

    /// The same context, whose first command has this svTRID. By it, the caller can recognize a repeat.
    #[must_use]
    pub fn with_first_svtrid(self, svtrid: SvTrid) -> Context {
        Context { first_svtrid: Arc::new(Mutex::new(Some(svtrid))), ..self }
    }

    /// See [`RequestLog::note_view`].
    pub(crate) fn note_view(&self, object: impl Into<String>) {
        if let Some(log) = &self.log {
            log.note_view(object);
        }
    }

    /// Runs work that goes on after the response has begun, and gives the security log its outcome.
    pub(crate) async fn streamed_action<T>(
        &self,
        work: BoxFuture<'_, Result<T, ApiError>>,
    ) -> Result<T, ApiError> {
        let Some(log) = &self.log else { return work.await };
        log.action(work).await.inspect_err(|error| log.note_error(error))
    }

    /// Sends a command to the registry with `send`, and writes its line to the security log.
    pub(crate) async fn logged<F: Future<Output = Result<Outcome, Unavailable>>>(
        &self,
        command: Command,
        svtrid: SvTrid,
        send: impl FnOnce(Command) -> F,
    ) -> Result<Outcome, Unavailable> {
        let line = self.log.as_ref().map(|log| log.begin_command(&command, svtrid));
        let result = send(command).await;
        if let Some(line) = line {
            line.finish(&result);
        }
        result
    }

    pub(crate) fn is_dry_run(&self) -> bool {
        self.dry_run.is_some()
    }

    pub fn services(&self) -> &Services {
        &self.services
    }

    pub fn actor(&self) -> &Actor {
        &self.actor
    }

    /// What a command of `by` is checked against when it is applied. The registry's own commands have none.
    pub(crate) fn credential(&self, by: &Actor) -> Option<RequestCredential> {
        by.user_name()?;
        match &self.source {
            ViewSource::Caller { caller, .. } => caller.credential(),
            ViewSource::Session { begun, .. } => Some(RequestCredential::PanelSession { begun: *begun }),
        }
    }

    /// The state that the operation reads. For the API it includes everything that was acknowledged before the call.
    pub async fn view(&self) -> Result<View, ApiError> {
        match &self.source {
            ViewSource::Session { view, .. } => Ok(view.clone()),
            ViewSource::Caller { caller, permissions } => {
                let backend = &self.services.backend;
                let view = backend.view(Freshness::Linearizable).await?;
                ensure_any(&view, caller.authenticate(&view, backend.now())?.as_ref(), permissions)?;
                Ok(view)
            }
        }
    }

    /// A view that includes this operation's own commands, also in the panel.
    pub(crate) async fn latest_view(&self) -> Result<View, ApiError> {
        Ok(self.services.backend.view(Freshness::Linearizable).await?)
    }

    /// The leader's state, also in the panel. An API caller is checked again on it.
    pub(crate) async fn leader_view(&self) -> Result<View, ApiError> {
        match &self.source {
            ViewSource::Session { .. } => self.latest_view().await,
            ViewSource::Caller { .. } => self.view().await,
        }
    }

    /// Checks that the user has one of an operation's permissions, now and on every later view.
    pub(crate) async fn authorize(mut self, required: &'static [Permission]) -> Result<Context, ApiError> {
        ensure_any(&self.services.backend.view(Freshness::Local).await?, self.user.as_deref(), required)?;
        if let ViewSource::Caller { permissions, .. } = &mut self.source {
            *permissions = required;
        }
        Ok(self)
    }

    /// Checks an API caller again, on this node's own state.
    pub(crate) async fn ensure_still_authorized(&self) -> Result<(), ApiError> {
        let ViewSource::Caller { caller, permissions } = &self.source else { return Ok(()) };
        let backend = &self.services.backend;
        let view = backend.view(Freshness::Local).await?;
        ensure_any(&view, caller.authenticate(&view, backend.now())?.as_ref(), permissions)
    }

    /// Checks a permission that only some requests of an operation need.
    pub(crate) fn ensure_permission(&self, view: &View, permission: Permission) -> Result<(), ApiError> {
        ensure_any(view, self.user.as_deref(), &[permission])
    }

    /// The same context, with a reason for the commands that [`Context::write`] submits.
    pub(crate) fn with_reason(&self, reason: &str) -> Result<Context, ApiError> {
        Ok(Context { actor: with_valid_reason(&self.actor, reason)?, ..self.clone() })
    }

    /// Executes a command in the user's name. If it needs approval, it is stored, and an error says so.
    pub async fn submit(&self, prepared: Prepared) -> Result<SubmittedCommand, ApiError> {
        self.submit_or_store(prepared).await?.executed()
    }

    /// Executes a command in the user's name, or stores it for approval: see [`SubmittedCommand::approval`].
    pub(crate) async fn submit_or_store(&self, prepared: Prepared) -> Result<SubmittedCommand, ApiError> {
        // A dry run saves nothing, so it can't take a change back.
        let version = if self.is_dry_run() { None } else { prepared.record_version };
        self.execute_or_store(&prepared.issuer(&self.actor)?, prepared.command, version).await
    }

    /// Like [`Context::submit`], for one step of a workflow.
    pub(crate) async fn write(&self, command: Command) -> Result<SubmittedCommand, ApiError> {
        self.execute_or_store(&self.actor, command, None).await?.executed()
    }

    async fn execute_or_store(
        &self,
        actor: &Actor,
        mut command: Command,
        version: Option<RecordVersion>,
    ) -> Result<SubmittedCommand, ApiError> {
        if IdentityCheck::is_needed(&self.services.backend.view(Freshness::Local).await?, &command)? {
            IdentityCheck::attach(&self.view().await?, &self.services.keys, &mut command)?;
        }
        if let Some(reply) = self.unchanged_reply(actor, &command).await? {
            return Ok(SubmittedCommand::repeated(command, self.services.svtrids.next(), reply));
        }

        let view = self.services.backend.view(Freshness::Local).await?;
        let mut warnings = crate::tld::inner::warnings(&view, &command)?;
        warnings.extend(
            crate::dry_run::repeated_entries::caveats(&view, &command)?.iter().map(ToString::to_string),
        );
        warnings.extend(crate::zone::lost_keystore_warning(&view, &command)?);
        warnings.extend(
            crate::registrar::currency_switch::caveats(&view, &command)?.iter().map(ToString::to_string),
        );
        warnings.extend(crate::dry_run::caveats::wide_network(&command).as_ref().map(ToString::to_string));
        warnings.extend(crate::auth::step_after_approval(&view, &command));
        let notices = Box::pin(ReplyNotices::prepare(self, view, actor, &command)).await;

        let (svtrid, reply) = match self.execute(actor, command.clone().if_unchanged(version)).await {
            Err(error)
                if error.refusal.as_deref().is_some_and(|refusal| can_await_approval(&command, refusal)) =>
            {
                let view = self.leader_view().await?;
                if let Some(reply) = self.waiting_reply(&view, actor, &command)? {
                    return Ok(SubmittedCommand::repeated(command, self.services.svtrids.next(), reply));
                }
                let request = unique_approval_request(command.clone(), auth::approval::newest_seen(&view)?);
                drop(view);

                // An equal request can still reach the log first.
                let result = self.execute(actor, request.if_unchanged(version)).await;
                if result.as_ref().is_err_and(|error| error.reason == superseded().reason) {
                    let view = self.leader_view().await?;
                    if let Some(reply) = self.waiting_reply(&view, actor, &command)? {
                        return Ok(SubmittedCommand::repeated(command, self.services.svtrids.next(), reply));
                    }
                }
                result?
            }
            result => result?,
        };

        let mut submitted =
            SubmittedCommand { command, svtrid, reply, charges: Vec::new(), warnings, unchanged: false };
        if let Some(notices) = notices {
            Box::pin(notices.add_to(self, &mut submitted)).await;
        }
        Ok(submitted)
    }

    /// The reply to a command that would change nothing on the leader's state.
    pub(crate) async fn unchanged_reply(
        &self,
        actor: &Actor,
        command: &Command,
    ) -> Result<Option<Reply>, ApiError> {
        if !unchanged::is_compared(actor, command) {
            return Ok(None);
        }
        let view = self.leader_view().await?;
        Ok(self.services.repeat_check(&view, actor).unchanged(command)?)
    }

    /// The reply to an equal request that still waits for approval.
    fn waiting_reply(
        &self,
        view: &View,
        actor: &Actor,
        command: &Command,
    ) -> Result<Option<Reply>, ApiError> {
        // A dry run shows what the approval would do.
        if self.is_dry_run() {
            return Ok(None);
        }
        let waiting = WaitingRequests::load(self.services.repeat_check(view, actor))?;
        Ok(waiting.find(command)?)
    }

    /// Executes a command, or refuses it if it needs approval.
    pub(crate) async fn execute(&self, actor: &Actor, command: Command) -> Result<(SvTrid, Reply), ApiError> {
        let svtrid = self.first_svtrid.lock().take().unwrap_or_else(|| self.services.svtrids.next());
        let outcome = match self.dry_run.clone() {
            None => {
                let credential = self.credential(actor);
                let send =
                    |command| self.services.backend.execute_with(command, actor.clone(), svtrid, credential);
                Box::pin(self.logged(command, svtrid, send)).await?
            }
            Some(log) => {
                let issued = self.services.backend.now();
                let request = Request { svtrid, issued, by: actor.clone(), command, credential: None };
                Box::pin(log.execute(self, request)).await?
            }
        };
        match outcome {
            Outcome::Done(reply) => Ok((svtrid, reply)),
            Outcome::Refused(refusal) => Err(refusal.into()),
            Outcome::Superseded => Err(superseded()),
            Outcome::Expired => Err(ApiError::new(
                ApiErrorKind::Unavailable,
                "expired",
                "the command came too late to be carried out; nothing was done, try again",
            )),
            Outcome::Internal => Err(ApiError::new(
                ApiErrorKind::Internal,
                "internal",
                format!("the command {svtrid} hit an internal error; nothing was done"),
            )),
        }
    }
}

/// Checks that a user has one of the permissions, if there are any. The error names the first.
fn ensure_any(view: &View, user: Option<&User>, permissions: &[Permission]) -> Result<(), ApiError> {
    let (Some(user), Some(first)) = (user, permissions.first()) else { return Ok(()) };
    for permission in permissions {
        if user.has_permission(view, *permission)? {
            return Ok(());
        }
    }
    let role = auth::role_name(view, user.role)?;
    let permission = first.to_string();
    let refusal = Refusal::NotPermitted { name: user.name.clone(), role, permission };
    Err(ApiError { kind: ApiErrorKind::Forbidden, ..refusal.into() })
}

/// Runs a scan of the state on a blocking thread, not on those that serve connections.
pub(crate) async fn scan<T: Send + 'static>(
    view: View,
    work: impl FnOnce(&View) -> Result<T, ApiError> + Send + 'static,
) -> Result<T, ApiError> {
    net::blocking(move || work(&view)).await.unwrap_or_else(|_| {
        let message = "the operation hit an internal error; see the node's log";
        Err(ApiError::new(ApiErrorKind::Internal, "internal", message))
    })
}
