//! The context of one request: its user, its parameters, and this node's state.

use crate::{
    forms::form_key::{self, FormKey},
    i18n::Texts,
    page_error::PageError,
    review::original_request::OriginalRequest,
    shared_context::PanelContext,
};
use operations::{Mutation, audit::RequestLog};
use registry::{
    Actor, Command, Freshness, Outcome, Refusal, RegistrarId, Reply, SvTrid, Timestamp, Unavailable,
    auth::{self, PanelSession, Permission, RequestCredential, SessionToken, Tenant, User},
    billing::Currency,
    types::idn,
    view,
};
use serde::{Deserialize, Serialize};
use std::{net::IpAddr, sync::Arc};
use storage::{StorageError, View};

/// Form fields, query parameters or path parameters, as they were sent.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Params(pub Vec<(String, String)>);

impl Params {
    /// A field without the spaces around it; empty if it was not sent.
    pub fn get(&self, name: &str) -> &str {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.trim()).unwrap_or_default()
    }

    /// The field exactly as it was typed, for passwords.
    pub fn raw(&self, name: &str) -> &str {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str()).unwrap_or_default()
    }

    /// Every value of a field that was sent several times.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.trim())
    }

    /// `None`: it was not sent, or is empty.
    pub fn non_empty(&self, name: &str) -> Option<String> {
        Some(self.get(name)).filter(|value| !value.is_empty()).map(str::to_owned)
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.iter().any(|(key, _)| key == name)
    }

    /// The words of a field, separated by spaces, commas, semicolons or new lines.
    pub fn words(&self, name: &str) -> Vec<String> {
        let is_separator = |c: char| c.is_whitespace() || c == ',' || c == ';';
        self.get(name).split(is_separator).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    }

    /// An amount in the minor unit of a currency. `None`: it is no amount, or can mean two things.
    pub fn amount(&self, name: &str, currency: Currency) -> Option<i64> {
        let mut text = self.get(name).to_owned();
        // With three decimals, the parser takes `1.250` for 1.25. A language with a decimal comma writes that as `1,250`.
        if currency.decimals() == 3 && Texts::current().has_decimal_comma() {
            let swap = |c| match c {
                ',' => '.',
                '.' => ',',
                other => other,
            };
            text = text.chars().map(swap).collect();
        }
        operations::billing::parse_units(&text, currency).ok()
    }

    /// A domain, host or TLD in its stored form. What is no name stays as it is.
    pub fn domain_name(&self, name: &str) -> String {
        idn::pasted_name(self.get(name)).into_owned()
    }

    /// The lines of a field, without empty ones.
    pub fn lines(&self, name: &str) -> Vec<String> {
        self.get(name).lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
    }
}

/// The logged-in user.
#[derive(Clone, Debug)]
pub struct CurrentUser {
    pub user: User,
    /// What the user's role allows.
    pub permissions: Vec<Permission>,
    pub session: PanelSession,
    pub token: SessionToken,
}

impl CurrentUser {
    /// `None`: there is no such session, or it has ended.
    pub fn find(
        view: &View,
        token: SessionToken,
        now: Timestamp,
    ) -> Result<Option<CurrentUser>, StorageError> {
        let Some((user, session)) = auth::session(view, &token, now)? else { return Ok(None) };
        let permissions = auth::permissions(view, user.role)?;
        Ok(Some(CurrentUser { user, permissions, session, token }))
    }
}

/// Everything that a page handler needs for one request.
#[derive(Clone)]
pub struct RequestContext {
    pub panel: Arc<PanelContext>,
    pub texts: Texts,
    /// The state of this node.
    pub view: View,
    pub current_user: Option<CurrentUser>,
    /// The path with its query. Login redirects back to it.
    pub url: String,
    /// The pattern of the route, as `/cases/{id}`. It is empty for an unknown path.
    pub route_path: &'static str,
    pub path: Params,
    pub query: Params,
    pub form: Params,
    /// `None`: the request has no form with an id.
    pub form_key: Option<Arc<FormKey>>,
    /// What a review keeps in order to be rebuilt.
    pub original_request: Option<Box<OriginalRequest>>,
    pub peer: IpAddr,
    /// The panel's host and port, as the browser names them.
    pub host: String,
    /// The page is public, so no session was looked up.
    pub is_public: bool,
    /// The bearer token of an API client.
    pub bearer: Option<String>,
    /// The sealed secret of an authenticator app that is being set up, or empty.
    pub authenticator_cookie: String,
    /// What the request writes to the security log.
    pub log: Arc<RequestLog>,
}

impl RequestContext {
    /// The time of this node's state.
    pub fn state_time(&self) -> Timestamp {
        view::state_time(&self.view)
    }

    /// # Errors
    /// Nobody is logged in, which only routes without a login allow.
    pub fn current_user(&self) -> Result<&CurrentUser, PageError> {
        self.current_user.as_ref().ok_or(PageError::Unauthenticated)
    }

    /// The context in which the user's operations are prepared. It reads this request's view.
    pub fn operation_context(&self) -> Result<operations::Context, PageError> {
        let CurrentUser { user, session, .. } = self.current_user()?;
        let services = self.panel.services.clone();
        let context = operations::Context::for_session(services, user, session.begun, self.view.clone());
        Ok(context.with_log(self.log.clone()))
    }

    /// Whether the user has a permission. Routes, menus and buttons all use this check.
    pub fn has_permission(&self, permission: Permission) -> bool {
        self.current_user.as_ref().is_some_and(|current| current.permissions.contains(&permission))
    }

    /// Whose objects the user may see.
    ///
    /// # Errors
    /// As [`RequestContext::current_user`].
    pub fn tenant(&self) -> Result<Tenant, PageError> {
        Ok(self.current_user()?.user.tenant())
    }

    /// The registrar that the user works for.
    pub fn registrar(&self) -> Option<RegistrarId> {
        self.current_user.as_ref().and_then(|current| current.user.registrar)
    }

    pub fn is_staff(&self) -> bool {
        self.current_user.is_some() && self.registrar().is_none()
    }

    /// Whether the user still has the session and the permissions with which the request began, as far as this node knows.
    pub async fn has_kept_access(&self) -> Result<bool, PageError> {
        let current = self.current_user()?;
        let backend = &self.panel.services.backend;
        let view = backend.view(Freshness::Local).await?;
        let credential = RequestCredential::PanelSession { begun: current.session.begun };
        if credential.refusal(&view, &current.user.actor(""), backend.now())?.is_some() {
            return Ok(false);
        }

        let Some(user) = auth::user_by_name(&view, &current.user.name)? else { return Ok(false) };
        let permissions = auth::permissions(&view, user.role)?;
        Ok(current.permissions.iter().all(|it| permissions.contains(it)))
    }

    /// The newest state; without a leader, this node's own state.
    pub async fn latest_view(&self) -> View {
        self.leader_view().await.unwrap_or_else(|| self.view.clone())
    }

    /// The newest state. `None` without a leader.
    pub async fn leader_view(&self) -> Option<View> {
        let view = self.panel.services.backend.view(Freshness::Linearizable).await;
        view.inspect_err(|error| tracing::debug!(%error, "falling back to this node's local state")).ok()
    }

    /// Does work that reads many rows on a thread where it may block. It counts towards a registrar's fair share.
    pub async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&RequestContext) -> Result<T, PageError> + Send + 'static,
    ) -> Result<T, PageError> {
        let ctx = self.clone();
        net::blocking(move || ctx.texts.sync_scope(|| work(&ctx))).await.map_err(PageError::internal)?
    }

    /// Sends a command to the registry, and writes its line to the security log. A user's command is refused if their
    /// session has ended by the time it is applied.
    pub async fn send(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable> {
        // A sign-in doesn't come from the session that the browser may still have.
        let is_sign_in = matches!(command, Command::SessionBegin(_) | Command::SessionAuthenticate(_));
        let current = self.current_user.as_ref().filter(|_| by.user_name().is_some() && !is_sign_in);
        let credential = current.map(|it| RequestCredential::PanelSession { begun: it.session.begun });

        let line = self.log.begin_command(&command, svtrid);
        let result = self.panel.services.backend.submit_with(command, by, svtrid, credential).await;
        line.finish(&result);
        result
    }

    /// Executes a command without a preview.
    pub async fn submit(&self, command: Command, by: Actor) -> Result<Result<Reply, Refusal>, PageError> {
        match form_key::send(self, command, by).await?.outcome {
            Outcome::Done(reply) => Ok(Ok(reply)),
            Outcome::Refused(refusal) => Ok(Err(refusal)),
            Outcome::Internal | Outcome::Expired | Outcome::Superseded => Err(PageError::Busy),
        }
    }

    /// Prepares a request and executes it in the user's name, without a preview.
    pub async fn execute(&self, request: impl Mutation) -> Result<Result<Reply, Refusal>, PageError> {
        let prepared = request.prepare(&self.operation_context()?).await?;
        self.submit(prepared.command, self.current_user()?.user.actor(&prepared.reason)).await
    }

    pub fn t(&self, id: &str) -> String {
        self.texts.t(id)
    }

    pub fn t_args(&self, id: &str, args: &[crate::i18n::Arg<'_>]) -> String {
        self.texts.t_args(id, args)
    }
}
