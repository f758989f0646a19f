//! Commands that change something. The file of each command creates a [`WriteCommand`], and this module executes it.

use std::{fmt, future::ready};

use registry::{
    Actor, Backend, Command, Freshness, Outcome, Reply, SvTrid, Unavailable, billing::PurchaseTerms,
    engine::feature_level, reports::Counter, tld::repository_settings::Repository,
};

use super::read::{ReadContext, ReadFn};
use crate::{
    error::{CommandError, EppError, from_outcome, from_rule_error, unavailable},
    ext::{fee, launch::create::CreateForm},
    query_counts::counter_of,
    response::{ResponseBody, error_value::CommandSubject},
    session::{LoggedInClient, Session},
    shared_state::EppService,
};

/// A parsed command that changes something.
pub struct WriteCommand {
    /// The name for logs and metrics, such as `domain:renew`.
    pub name: &'static str,
    subject: CommandSubject,
    build: Builder,
    respond: fn(Reply) -> ResponseBody,
    /// The fee and the token from the client.
    pub(crate) terms: PurchaseTerms,
    /// The launch extension of a create. Its mark is not verified yet.
    pub(crate) launch: Option<Box<CreateForm>>,
}

type SealFn = Box<dyn FnOnce(&EppService, &LoggedInClient) -> Result<Command, CommandError> + Send>;

/// Creates the registry's command.
enum Builder {
    /// Hashes secrets and encrypts personal data first, because neither may enter the log.
    Sealed(SealFn),
    /// The same, for data that is validated by the registry's present rules. This node's own state is fresh enough.
    Validated(ValidateFn),
    /// Compares secrets with the state first, because the registry's rules have no keys.
    Compared(ReadFn<Command>),
}

type ValidateFn =
    Box<dyn FnOnce(&EppService, &LoggedInClient, &Repository, u8) -> Result<Command, CommandError> + Send>;

impl WriteCommand {
    fn with_builder(
        name: &'static str,
        subject: CommandSubject,
        build: Builder,
        respond: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand { name, subject, build, respond, terms: PurchaseTerms::default(), launch: None }
    }

    /// Creates a command without secrets. A refusal is reported for `subject`, unless it names something else.
    pub(crate) fn new(
        name: &'static str,
        subject: CommandSubject,
        command: Command,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand::sealed(name, subject, |_, _| Ok(command), response)
    }

    /// Creates a command with secrets or personal data.
    pub(crate) fn sealed(
        name: &'static str,
        subject: CommandSubject,
        build: impl FnOnce(&EppService, &LoggedInClient) -> Result<Command, CommandError> + Send + 'static,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand::with_builder(name, subject, Builder::Sealed(Box::new(build)), response)
    }

    /// Creates a command with personal data or an authInfo, which are validated before they are encrypted or hashed.
    /// `build` also gets the feature level.
    pub(crate) fn validated(
        name: &'static str,
        subject: CommandSubject,
        build: impl FnOnce(&EppService, &LoggedInClient, &Repository, u8) -> Result<Command, CommandError>
        + Send
        + 'static,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        WriteCommand::with_builder(name, subject, Builder::Validated(Box::new(build)), response)
    }

    /// Creates a command whose authInfo must match the stored one.
    pub(crate) fn compared(
        name: &'static str,
        subject: CommandSubject,
        build: impl FnOnce(&ReadContext<'_>) -> Result<Command, CommandError> + Send + 'static,
        response: fn(Reply) -> ResponseBody,
    ) -> WriteCommand {
        let build = Builder::Compared(Box::new(|ctx| Box::pin(ready(build(ctx)))));
        WriteCommand::with_builder(name, subject, build, response)
    }
}

impl WriteCommand {
    /// The name or handle of the command's object.
    pub(crate) fn object_name(&self) -> &str {
        self.subject.name()
    }
}

impl fmt::Debug for WriteCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// After this many successful writes in a row, a session's creates enter the log without a dry run. So at most one in
/// this many entries is a refusal that a dry run would have found.
const WRITES_WITH_DRY_RUN: u32 = 32;

/// Whether a command enters the log without a dry run, after its client's last `writes_done` writes succeeded.
pub fn skips_dry_run(command: &Command, writes_done: u32) -> bool {
    writes_done >= WRITES_WITH_DRY_RUN && command.name() == "domain_create"
}

impl<B: Backend> Session<B> {
    /// Carries out a command. Refused commands are kept out of the log by a dry run, which costs as much as the rule
    /// itself. A session whose writes keep succeeding saves that for its creates, until one is refused.
    async fn execute(&mut self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable> {
        let outcome = if skips_dry_run(&command, self.writes_done) {
            self.backend.submit(command, by, svtrid).await
        } else {
            registry::execute(&self.backend, command, by, svtrid).await
        };
        let is_done = matches!(outcome, Ok(Outcome::Done(_)));
        self.writes_done = if is_done { self.writes_done.saturating_add(1) } else { 0 };
        outcome
    }

    pub(crate) async fn write(
        &mut self,
        request: WriteCommand,
        client: &LoggedInClient,
        svtrid: SvTrid,
    ) -> Result<ResponseBody, EppError> {
        let built = match request.build {
            Builder::Sealed(build) => build(&self.service, client),
            Builder::Validated(build) => {
                let view = self.backend.view(Freshness::Local).await.map_err(|cause| unavailable(&cause))?;
                let repository = self.service.cache.repository(&view).map_err(from_rule_error)?;
                let level = feature_level::current(&view).map_err(|fault| from_rule_error(fault.into()))?;
                build(&self.service, client, &repository, level)
            }
            Builder::Compared(build) => self.with_view(build, &request.subject, client).await?,
        };

        // A command counts as an attempt even if it could not be built.
        let counter = built.as_ref().map_or_else(|_| counter_of(request.name, false), Counter::of);
        if let (Some(counter), Ok(view)) = (counter, self.backend.view(Freshness::Local).await) {
            self.backend.count(&view, counter, client.id, &[request.subject.name()]);
        }

        let mut command = built.map_err(|error| error.into_epp_error(&request.subject))?;
        if let Some(form) = request.launch {
            // Boxed, so that the futures of all other writes stay small.
            Box::pin(self.attach_launch(&mut command, *form)).await?;
        }
        command = command.with_terms(request.terms);
        self.attach_identity_check(&mut command).await?;
        let outcome = self.execute(command, client.actor(), svtrid).await;
        let (reply, fees) = from_outcome(outcome, &request.subject)?.split_fees();

        if matches!(&reply, Reply::DomainTransferred(transfer) if transfer.status.is_approval()) {
            self.wait_for_copies(request.subject.name()).await;
        }

        let response = self
            .add_registrant_state(request.name, request.subject.name(), client, (request.respond)(reply))
            .await;
        Ok(match fees {
            Some(fees) => fee::extend(request.name, None, fees, response),
            // DEVIATION: RFC 8748 section 3.5 wants the balance for hosts and contacts, too.
            None => response,
        })
    }
}
