//! Sends the mails of the journal, one after the other. Each result is recorded before the next mail is sent. So after a
//! change of the leader at most one mail is sent twice, with the same `Message-ID`.

use crate::{
    DeliveryError, EncodedMail, MailError, MailSettings, SmtpConnection,
    compose::{self, DraftOutcome, MailDraft},
    pick_next_mail::Cursor,
    verification_provider_backoff::ProviderClient,
};
use job::{Job, JobRegistry, JobSpec};
use registry::{
    Actor, Backend, Command, Freshness, RuleError, SvTridGenerator, Unavailable,
    crypto::seal::Keys,
    engine::tables::OUTBOX,
    mail::outbox::{self, DeliveryResult, DueMail, MailAdvance, MailDone, MailKey, OutboxItem},
    repository::restore_hold,
};
use std::{sync::Arc, time::Duration};
use storage::{Read, View};
use tokio::time::sleep;

/// One run sends one mail. Its deadline is longer than the time limits of all its steps together.
const MAIL: JobSpec = JobSpec {
    every: Duration::from_millis(250),
    deadline: Duration::from_mins(20),
    retry: Duration::from_secs(5),
    ..JobSpec::DEFAULT
};
const VERIFICATION: JobSpec = JobSpec {
    every: Duration::from_millis(250),
    retry: Duration::from_secs(10),
    retry_max: Duration::from_mins(2),
    ..JobSpec::DEFAULT
};
/// How often a mail waits for the verification provider.
const PROVIDER_ATTEMPTS: u16 = 2;
/// After this many log entries without a mail, the cursor is recorded, so that a new leader need not read them again.
const RECORD_EVERY: u64 = 100_000;

/// The jobs `mail` and `verification` of a node.
pub struct MailDispatcher<B> {
    pub backend: B,
    pub keys: Arc<Keys>,
    pub svtrids: Arc<SvTridGenerator>,
    pub settings: MailSettings,
}

/// What the leader remembers between runs.
#[derive(Default)]
struct QueueState {
    cursor: Cursor,
    connection: Option<SmtpConnection>,
    /// The result of the last mail, until it is recorded. It outlives a run that timed out.
    unrecorded: Option<MailDone>,
    /// The new mail whose first connection broke. It gets one more before it waits with the refused ones.
    interrupted: Option<MailKey>,
    /// The mail that waits because its connection broke, with the error, until the server answers about any mail.
    unanswered: Option<(MailKey, DeliveryError)>,
}

/// A [`MailDispatcher`] while it runs.
struct DispatchLoop<B, L> {
    queue: MailDispatcher<B>,
    provider: Option<ProviderClient>,
    is_leader: L,
}

impl<B: Backend> MailDispatcher<B> {
    /// Runs until the task is dropped. Works only while `is_leader` says so.
    pub async fn run(
        mut self,
        job_registry: JobRegistry,
        is_leader: impl Fn() -> bool + Clone + Send + Sync + 'static,
    ) {
        self.settings.server.speedup = job_registry.speedup("mail");
        let provider = self.settings.provider.clone();
        let provider =
            provider.map(|provider| ProviderClient::new(provider, job_registry.speedup("verification")));
        let runner = DispatchLoop { queue: self, provider, is_leader };
        let register = |name, spec| job_registry.register(name, spec).only_while(runner.is_leader.clone());
        let repeat = async {
            if let Some(provider) = &runner.provider {
                let mut job = register("verification", VERIFICATION);
                loop {
                    job.wait().await;
                    job.run(runner.repeat_request(provider)).await;
                }
            }
        };
        tokio::join!(runner.send_all(register("mail", MAIL)), repeat);
    }
}

impl<B: Backend, L: Fn() -> bool + Send + Sync> DispatchLoop<B, L> {
    async fn send_all(&self, mut job: Job) {
        let mut state = QueueState::default();
        loop {
            if job.wait().await.was_interrupted {
                state = QueueState { unrecorded: state.unrecorded.take(), ..QueueState::default() };
            }
            match job.run(self.step(&mut state)).await {
                Some(true) => job.next_in(Duration::ZERO),
                // The cause may be one recipient, so the others must not wait long.
                None if state.unanswered.is_some() => {
                    job.next_in(MAIL.retry / self.queue.settings.server.speedup);
                }
                Some(false) | None => {}
            }
        }
    }

    /// Tries one mail. Returns whether there was one.
    async fn step(&self, state: &mut QueueState) -> Result<bool, MailError> {
        // A result left from the last step is recorded first, or its mail would still look unsent.
        self.record_result(state).await?;

        let now = self.queue.backend.now();
        let mut cursor = std::mem::take(&mut state.cursor);
        let pick = self.read(move |view| {
            // A restored registry may be a practice copy, so it sends nothing until an operator releases it.
            let next = if restore_hold::since(view)?.is_some() { None } else { cursor.next(view, now)? };
            Ok((cursor, next))
        });
        let next;
        (state.cursor, next) = pick.await?;
        let Some(next) = next else { return self.idle(state).await.map(|()| false) };

        let mut provider = None;
        let mut result = Ok(true);
        let outcome = match self.draft_mail(&next).await? {
            DraftOutcome::Dropped(reason) => {
                tracing::info!(
                    kind = next.item.kind(),
                    reason,
                    "{} is dropped",
                    outbox::journal_name(next.key)
                );
                DeliveryResult::Outdated
            }
            DraftOutcome::Unreadable(reason) => DeliveryResult::Refused { error: reason.into() },
            DraftOutcome::Ready(draft) => {
                let mail;
                (mail, provider) = self.add_provider_link(*draft, &next).await;
                match mail {
                    Ok(mail) => {
                        let outcome = self.deliver(state, &next, &mail).await?;
                        result = state.unanswered.clone().map_or(Ok(true), |(_, error)| Err(error.into()));
                        outcome
                    }
                    Err(error) => DeliveryResult::Refused { error: error.to_string().into() },
                }
            }
        };

        // The result is kept until it is recorded, so that a failed write is retried without sending the mail
        // again.
        state.unrecorded = Some(MailDone {
            mail: next.key,
            result: outcome,
            tries: next.tries,
            provider_responded: provider,
        });
        self.record_result(state).await?;
        result
    }

    async fn record_result(&self, state: &mut QueueState) -> Result<(), MailError> {
        if let Some(done) = state.unrecorded.clone() {
            self.record(Command::MailDone(done.clone())).await?;

            // The rule gives a mail up by removing its row, and never one that came from the journal.
            if let DeliveryResult::Refused { error } = &done.result
                && done.tries.is_some()
                && matches!(self.view().await?.has(&OUTBOX, &done.mail), Ok(false))
            {
                tracing::warn!(%error, "{} is given up", outbox::journal_name(done.mail));
            }
        }
        state.unrecorded = None;
        self.record_unanswered(state).await
    }

    /// Keeps the server's error on record while a mail waits for its answer. Pages then say that mail waits.
    async fn record_unanswered(&self, state: &mut QueueState) -> Result<(), MailError> {
        let Some((key, error)) = state.unanswered.clone() else { return Ok(()) };
        let is_waiting = self.view().await?.has(&OUTBOX, &key)?;
        if !is_waiting {
            state.unanswered = None;
            return Ok(());
        }
        self.record_server_error(&error).await
    }

    async fn record_server_error(&self, error: &DeliveryError) -> Result<(), MailError> {
        let cursor = outbox::load_cursor(&self.view().await?)?;
        let text = error.to_string();
        if cursor.has_server_error(&text) {
            return Ok(());
        }
        let advance = MailAdvance { from: cursor.next, to: cursor.next, server_error: Some(text.into()) };
        self.record(Command::MailAdvance(advance)).await
    }

    /// With nothing due, the job still fails while a mail waits for a server that has not answered since.
    async fn idle(&self, state: &mut QueueState) -> Result<(), MailError> {
        if let Some(connection) = state.connection.take() {
            connection.close().await;
        }
        let from = outbox::load_cursor(&self.view().await?)?.next;
        let to = state.cursor.read;
        if to.0.saturating_sub(from.0) > RECORD_EVERY {
            let server_error = state.unanswered.as_ref().map(|(_, error)| error.to_string().into());
            self.record(Command::MailAdvance(MailAdvance { from, to, server_error })).await?;
        }
        state.unanswered.clone().map_or(Ok(()), |(_, error)| Err(error.into()))
    }

    /// Hands a mail to the server. After an error the mail keeps its place in the queue.
    async fn deliver(
        &self,
        state: &mut QueueState,
        next: &DueMail,
        mail: &EncodedMail,
    ) -> Result<DeliveryResult, MailError> {
        let sent = self.send(state, mail).await;
        state.unanswered = None;
        let is_first_try = next.tries.unwrap_or(0) == 0 && state.interrupted != Some(next.key);

        let error = match sent {
            Ok(()) => return Ok(DeliveryResult::Sent),
            Err(DeliveryError::Refused(reason)) => {
                return Ok(DeliveryResult::Refused { error: reason.into() });
            }
            // Staff must learn of a failure, so its mail waits until their address is corrected.
            Err(DeliveryError::NoMailbox(reason)) if next.item.is_urgent() => {
                return Ok(DeliveryResult::Refused { error: reason.into() });
            }
            Err(DeliveryError::NoMailbox(_)) => {
                return self.bounce(&next.item).await.map(|()| DeliveryResult::NoMailbox);
            }
            Err(error @ DeliveryError::Unavailable(_)) => error,
            Err(error @ DeliveryError::Interrupted(_)) if is_first_try => {
                state.interrupted = Some(next.key);
                error
            }

            // These count as a try, so that one mail that keeps breaking the session can't block the queue.
            Err(error @ (DeliveryError::Interrupted(_) | DeliveryError::Unknown(_))) => {
                let result = DeliveryResult::Refused { error: error.to_string().into() };
                state.unanswered = Some((next.key, error));
                return Ok(result);
            }
        };

        state.cursor.put_back(next.clone());
        self.record_server_error(&error).await?;
        Err(error.into())
    }

    async fn send(&self, state: &mut QueueState, mail: &EncodedMail) -> Result<(), DeliveryError> {
        let mut connection = match state.connection.take() {
            Some(connection) => connection,
            None => {
                let opened = self.queue.settings.server.open().await;
                opened.map_err(|error| DeliveryError::Unavailable(error.to_string()))?
            }
        };
        let sent = connection.send(mail).await;
        state.connection = Some(connection).filter(SmtpConnection::is_usable);
        sent
    }

    /// Asks the verification provider for its link, if it verifies this registrant. After [`PROVIDER_ATTEMPTS`] tries the registrant
    /// gets a link to our own page, so that it learns in time what is wanted. Also returns whether the provider responded.
    async fn add_provider_link(
        &self,
        mut draft: MailDraft,
        next: &DueMail,
    ) -> (Result<EncodedMail, MailError>, Option<bool>) {
        let mut responded = None;
        if let Some((request, provider)) = draft.provider_request.take().zip(self.provider.as_ref()) {
            match provider.request(next, &request, self.queue.backend.now()).await {
                Ok(offer) => {
                    draft.with_link(offer.link);
                    responded = Some(true);
                }
                Err(reason) if next.tries.unwrap_or(0) < PROVIDER_ATTEMPTS => {
                    return (Err(reason.into()), Some(false));
                }
                Err(_) => responded = Some(false),
            }
        }
        (draft.compose(&self.queue.settings.sender).map_err(MailError::Compose), responded)
    }

    /// The request is written again each time, so that no data leaves once the registrant's case is closed.
    async fn repeat_request(&self, provider: &ProviderClient) -> Result<(), MailError> {
        let Some(mail) = provider.failed_mail() else { return Ok(()) };
        let request = match self.draft_mail(&mail).await? {
            DraftOutcome::Ready(draft) => draft.provider_request,
            DraftOutcome::Dropped(_) | DraftOutcome::Unreadable(_) => None,
        };
        Ok(provider.repeat(request, self.queue.backend.now()).await?)
    }

    /// The registrant has to name another address.
    async fn bounce(&self, item: &OutboxItem) -> Result<(), MailError> {
        let keys = self.queue.keys.clone();
        let item = item.clone();
        match self.read(move |view| outbox::bounced(view, &keys, &item)).await? {
            Some(command) => self.record(command).await,
            None => Ok(()),
        }
    }

    async fn draft_mail(&self, next: &DueMail) -> Result<DraftOutcome, MailError> {
        let keys = self.queue.keys.clone();
        let settings = self.queue.settings.clone();
        let next = next.clone();
        self.read(move |view| match compose::prepare(view, &keys, &settings, &next) {
            Err(RuleError::Storage(error)) if !error.is_defect() => Err(error.into()),
            // This concerns one mail, which must not hold up the others.
            Err(stop) => Ok(DraftOutcome::Unreadable(stop.to_string())),
            Ok(written) => Ok(written),
        })
        .await
    }

    async fn view(&self) -> Result<View, MailError> {
        Ok(self.queue.backend.view(Freshness::Local).await?)
    }

    /// Reads the state on another thread, so that it does not delay the servers.
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&View) -> Result<T, RuleError> + Send + 'static,
    ) -> Result<T, MailError> {
        let view = self.view().await?;
        let result = tokio::task::spawn_blocking(move || read(&view)).await?;
        result.map_err(|error| MailError::Read(Box::new(error)))
    }

    /// Repeats a command until its outcome is known. What was sent must be recorded before anything else is sent.
    async fn record(&self, command: Command) -> Result<(), MailError> {
        while (self.is_leader)() {
            match self.queue.backend.submit(command.clone(), Actor::System, self.queue.svtrids.next()).await {
                Ok(_) => break,
                // If it was carried out after all, the next try is superseded.
                Err(Unavailable::Storage(reason)) => {
                    return Err(MailError::Record(reason));
                }
                Err(reason) => tracing::debug!(%reason, "a mail's result is recorded later"),
            }
            sleep(MAIL.every).await;
        }
        Ok(())
    }
}
