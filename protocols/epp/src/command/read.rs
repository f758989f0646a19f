//! Commands that only read. The file of each command creates a [`ReadCommand`], which reads from a view.

use std::{fmt, future::ready};

use futures_util::future::BoxFuture;
use registry::{
    Actor, Backend, Refusal, Timestamp,
    types::{
        authinfo,
        authinfo::{AuthInfo, AuthProof},
    },
};
use storage::{Read as _, View};

use crate::{
    domain,
    error::{CommandError, EppError},
    query_counts::{Access, counter_of},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    session::{LoggedInClient, Session},
    shared_state::EppService,
};

/// A parsed command that only reads.
pub struct ReadCommand {
    pub kind: RequestKind,
    subject: CommandSubject,
    run: ReadFn<ResponseBody>,
}

/// Reads from a view. Long work pauses now and then ([`crate::cooperative_yield`]).
pub(crate) type ReadFn<T> = Box<dyn for<'a> FnOnce(&'a ReadContext<'a>) -> ReadFuture<'a, T> + Send>;
pub(crate) type ReadFuture<'a, T> = BoxFuture<'a, Result<T, CommandError>>;

/// What a command can use: the registry's state, this node's keys and limits, and the client.
pub(crate) struct ReadContext<'a> {
    pub view: &'a View,
    pub service: &'a EppService,
    pub client: &'a LoggedInClient,
    pub counters: Option<&'a registry::QueryCounters>,
    subject: &'a CommandSubject,
}

impl ReadCommand {
    /// Creates a short read. A refusal is reported for `subject`, unless it names something else.
    pub(crate) fn new(
        kind: RequestKind,
        subject: CommandSubject,
        run: impl FnOnce(&ReadContext<'_>) -> Result<ResponseBody, CommandError> + Send + 'static,
    ) -> ReadCommand {
        ReadCommand::yielding(kind, subject, |ctx| Box::pin(ready(run(ctx))))
    }

    /// Replaces the command with a refusal.
    pub(crate) fn denied(self, code: ResultCode, reason: &'static str) -> ReadCommand {
        ReadCommand {
            run: Box::new(move |_| Box::pin(ready(Err(EppError::new(code, reason).into())))),
            ..self
        }
    }

    /// Creates a read that may look up hundreds of objects and pauses in between.
    pub(crate) fn yielding(
        kind: RequestKind,
        subject: CommandSubject,
        run: impl for<'a> FnOnce(&'a ReadContext<'a>) -> ReadFuture<'a, ResponseBody> + Send + 'static,
    ) -> ReadCommand {
        ReadCommand { kind, subject, run: Box::new(run) }
    }
}

impl ReadCommand {
    /// The name or handle of the command's object.
    pub(crate) fn object_name(&self) -> &str {
        self.subject.name()
    }
}

impl fmt::Debug for ReadCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind.as_str())
    }
}

impl ReadContext<'_> {
    pub fn actor(&self) -> Actor {
        self.client.actor()
    }

    pub fn now(&self) -> Timestamp {
        Timestamp(self.view.header().state_time)
    }

    /// Compares an authInfo with the stored one. If that was removed or has expired, nothing matches it.
    ///
    /// # Errors
    /// [`Refusal::AuthInfoThrottled`] after too many wrong attempts, or this node lacks the key.
    pub fn matches(&self, stored: Option<&AuthInfo>, secret: &str) -> Result<bool, CommandError> {
        if self.service.authinfo_throttle.is_exhausted(self.client.id, &self.subject.name_element()) {
            return Err(Refusal::AuthInfoThrottled.into());
        }
        let stored = stored.filter(|stored| stored.is_valid_at(self.now()));
        Ok(authinfo::matches(&self.service.keys, stored, secret)?)
    }

    /// Compares an authInfo with the `stored` one and returns the result for a rule.
    ///
    /// # Errors
    /// As [`ReadContext::matches`].
    pub fn proof(&self, stored: Option<AuthInfo>, secret: &str) -> Result<AuthProof, CommandError> {
        match stored {
            Some(stored) if self.matches(Some(&stored), secret)? => Ok(AuthProof::Matches(stored)),
            _ => Ok(AuthProof::Wrong),
        }
    }

    /// # Errors
    /// [`Refusal::AuthInfoWrong`], which counts as a guess.
    pub fn ensure_matches(&self, stored: Option<&AuthInfo>, secret: &str) -> Result<(), CommandError> {
        if self.matches(stored, secret)? { Ok(()) } else { Err(Refusal::AuthInfoWrong.into()) }
    }
}

impl<B: Backend> Session<B> {
    pub(crate) async fn read(
        &self,
        command: ReadCommand,
        client: &LoggedInClient,
    ) -> Result<ResponseBody, EppError> {
        let ReadCommand { kind, subject, run } = command;
        let mut view =
            if kind == RequestKind::DomainCheck { self.view_for_check().await? } else { self.view().await? };
        if kind == RequestKind::DomainInfo && domain::contact_copies::are_pending(&view, subject.name()) {
            drop(view);
            self.wait_for_copies(subject.name()).await;
            view = self.view().await?;
        }

        if let Some(counter) = counter_of(kind, Access::Read) {
            self.backend.count(&view, counter, client.id, &[subject.name()]);
        }

        let response = run(&ReadContext {
            view: &view,
            service: &self.service,
            client,
            counters: self.backend.counters(),
            subject: &subject,
        })
        .await;
        response.map_err(|error| error.into_epp_error(&subject))
    }

    /// Reads from a view that includes every write acknowledged before, on any node.
    pub(crate) async fn with_view<T>(
        &self,
        run: ReadFn<T>,
        subject: &CommandSubject,
        client: &LoggedInClient,
    ) -> Result<Result<T, CommandError>, EppError> {
        let view = self.view().await?;
        Ok(run(&ReadContext {
            view: &view,
            service: &self.service,
            client,
            counters: self.backend.counters(),
            subject,
        })
        .await)
    }
}
