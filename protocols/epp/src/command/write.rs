//! Commands that change something. The file of each command creates a [`WriteCommand`], and this module executes it.

use std::{fmt, future::ready};

use registry::{
    Actor, Backend, Command, CommandKind, Freshness, HangUp, Outcome, Reply, SvTrid, Unavailable,
    WriteClient,
    auth::credential_table::AccessKind,
    billing::PurchaseTerms,
    reports::Counter,
    repository::Repository,
    view::{ViewCache, may_be_contested},
};
use storage::View;

use super::read::{ReadContext, ReadFn};
use crate::{
    error::{CommandError, EppError, from_outcome, from_rule_error},
    ext::{fee, launch::create::CreateForm},
    query_counts::{Access, counter_of},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    session::{LoggedInClient, Session},
    shared_state::EppService,
};

/// A parsed command that changes something.
pub struct WriteCommand {
    pub kind: RequestKind,
    subject: CommandSubject,
    build: Builder,
    /// Turns the registry's reply into the response.
    respond: fn(Reply) -> ResponseBody,
    /// The fee and the token from the client.
    pub(crate) terms: PurchaseTerms,
    /// The launch extension of a create. Its mark is not verified yet.
    pub(crate) launch: Option<Box<CreateForm>>,
}

/// Creates the registry's command.
enum Builder {
    /// Hashes secrets and encrypts personal data first, because neither may enter the log.
    Sealed(SealFn),
    /// The same, for data that is validated by the registry's present rules. This node's own state is fresh enough.
    Validated(ValidateFn),
    /// Compares secrets with the state first, because the registry's rules have no keys.
    Compared(ReadFn<Command>),
}

/// The result of a builder that ran: the registry's command, or why it was refused.
type Attempt = Result<Command, CommandError>;

type SealFn = Box<dyn FnOnce(&EppService, &LoggedInClient) -> Result<Command, CommandError> + Send>;

type ValidateFn =
    Box<dyn FnOnce(&EppService, &LoggedInClient, &Repository) -> Result<Command, CommandError> + Send>;

impl WriteCommand {
    fn with_builder(
        kind: RequestKind,
        subject: CommandSubject,
        build: Builder,
        respond: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand { kind, subject, build, respond, terms: PurchaseTerms::default(), launch: None }
    }

    /// Creates a command without secrets. A refusal is reported for `subject`, unless it names something else.
    pub(crate) fn new(
        kind: RequestKind,
        subject: CommandSubject,
        command: Command,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand::sealed(kind, subject, |_, _| Ok(command), response)
    }

    /// Creates a command with secrets or personal data.
    pub(crate) fn sealed(
        kind: RequestKind,
        subject: CommandSubject,
        build: impl FnOnce(&EppService, &LoggedInClient) -> Result<Command, CommandError> + Send + 'static,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand::with_builder(kind, subject, Builder::Sealed(Box::new(build)), response)
    }

    /// Creates a command with personal data or an authInfo, which are validated before they are encrypted or hashed.
    pub(crate) fn validated(
        kind: RequestKind,
        subject: CommandSubject,
        build: impl FnOnce(&EppService, &LoggedInClient, &Repository) -> Result<Command, CommandError>
        + Send
        + 'static,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand::with_builder(kind, subject, Builder::Validated(Box::new(build)), response)
    }

    /// Creates a command whose authInfo must match the stored one.
    pub(crate) fn compared(
        kind: RequestKind,
        subject: CommandSubject,
        build: impl FnOnce(&ReadContext<'_>) -> Result<Command, CommandError> + Send + 'static,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        let build = Builder::Compared(Box::new(|ctx| Box::pin(ready(build(ctx)))));
        WriteCommand::with_builder(kind, subject, build, response)
    }

    /// The name or handle of the command's object.
    pub(crate) fn object_name(&self) -> &str {
        self.subject.name()
    }
}

impl fmt::Debug for WriteCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind.as_str())
    }
}

/// After this many successful writes in a row, a session's creates enter the log without a dry run. So at most one in
/// this many entries is a refusal that a dry run would have found.
const WRITES_WITH_DRY_RUN: u32 = 32;

/// Whether a command enters the log without a dry run, after its client's last `writes_done` writes succeeded.
///
/// The create of a contested name never does. It could leave a follower before the name's release and arrive just after,
/// while another client's create still waits for its dry run.
pub fn skips_dry_run(view: &View, cache: &ViewCache, command: &Command, writes_done: u32) -> bool {
    if writes_done < WRITES_WITH_DRY_RUN || command.kind() != CommandKind::DomainCreate {
        return false;
    }
    let mut name = command.object();
    name.make_ascii_lowercase();
    // After an error, the dry run reports it.
    matches!(may_be_contested(view, cache, &name), Ok(false))
}

impl<B: Backend> Session<B> {
    /// Builds the registry's command, carries it out, and returns its response.
    pub(crate) async fn write(
        &mut self,
        request: WriteCommand,
        client: &LoggedInClient,
        svtrid: SvTrid,
        hang_up: HangUp<'_>,
    ) -> Result<ResponseBody, EppError> {
        let WriteCommand { kind, subject, build, respond, terms, launch } = request;

        // If the builder can't run, nothing was attempted. If it runs, the attempt counts, even if it is refused.
        let attempt = self.attempt_build(build, &subject, client).await?;
        let mut command = match attempt {
            Ok(command) => {
                let counter = Counter::of(&command);
                self.count_attempt(counter, &subject, client).await;
                command
            }
            Err(refusal) => {
                let counter = counter_of(kind, Access::Write);
                self.count_attempt(counter, &subject, client).await;
                return Err(refusal.into_epp_error(&subject));
            }
        };

        if let Some(form) = launch {
            // Boxed, so that the futures of all other writes stay small.
            Box::pin(self.attach_launch(&mut command, *form)).await?;
        }
        let command_kind = command.kind();
        let changes_credential = AccessKind::changed_by(&command).is_some();
        command = command.with_terms(terms);
        self.attach_identity_check(&mut command).await?;

        let outcome = self.execute(command, client.actor(), svtrid, client.write_client(hang_up)).await;
        let (reply, fees) = from_outcome(outcome, &subject)?.split_fees();
        if changes_credential {
            self.record_credential_change(command_kind, subject.name(), svtrid);
        }

        // The gaining registrar's copies of the contacts are made after the transfer, by another command.
        if let Reply::DomainTransferred(transfer) = &reply
            && transfer.status.is_approval()
        {
            self.wait_for_copies(subject.name()).await;
        }

        let response = self.add_registrant_state(kind, subject.name(), client, respond(reply)).await;
        match fees {
            Some(fees) => {
                // Only a transfer query states the years of its fee, and that is a read.
                let years = None;
                Ok(fee::extend(kind, years, fees, response))
            }
            // DEVIATION: RFC 8748 section 3.5 wants the balance for hosts and contacts, too.
            None => Ok(response),
        }
    }

    /// Gives a builder the state that it needs, and runs it.
    ///
    /// # Errors
    /// The builder did not run, because the state can't be read or the client has lost its access.
    async fn attempt_build(
        &self,
        builder: Builder,
        subject: &CommandSubject,
        client: &LoggedInClient,
    ) -> Result<Attempt, EppError> {
        match builder {
            Builder::Sealed(build) => Ok(build(&self.service, client)),
            Builder::Validated(build) => {
                let view = self.local_view().await?;
                let repository = self.service.cache.repository(&view).map_err(from_rule_error)?;
                Ok(build(&self.service, client, &repository))
            }
            Builder::Compared(build) => self.with_view(build, subject, client).await,
        }
    }

    /// Counts a command for the monthly activity report, if that has a column for it. A command does not fail because
    /// it can't be counted.
    async fn count_attempt(
        &self,
        counter: Option<Counter>,
        subject: &CommandSubject,
        client: &LoggedInClient,
    ) {
        let Some(counter) = counter else { return };
        let Ok(view) = self.backend.view(Freshness::Local).await else { return };
        self.backend.count(&view, counter, client.id, &[subject.name()]);
    }

    /// Carries out a command. Refused commands are kept out of the log by a dry run, which costs as much as the rule
    /// itself. A session whose writes keep succeeding saves that for its creates, until one is refused.
    async fn execute(
        &mut self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        let view = self.backend.view(Freshness::Local).await?;
        let is_direct = skips_dry_run(&view, &self.service.cache, &command, self.writes_done);
        drop(view);

        let outcome = if is_direct {
            self.backend.submit_for(command, by, svtrid, client).await
        } else {
            registry::execute_for(&self.backend, command, by, svtrid, client).await
        };

        self.writes_done = match outcome {
            Ok(Outcome::Done(_)) => self.writes_done.saturating_add(1),
            _ => 0,
        };
        outcome
    }
}
