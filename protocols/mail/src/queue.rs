//! Sends the mails of the journal, one after the other. Each result is recorded before the next mail is sent. So after a
//! change of the leader at most one mail is sent twice, with the same `Message-ID`.

use crate::{
    Mail, Post, Settings, Undelivered,
    cursor::Cursor,
    service_client::ServiceClient,
    write::{self, Draft, Written},
};
use job::{Frame, Job, Spec};
use registry::{
    Actor, Backend, Freshness, Stop, SvTrids, Unavailable, Verb, hold,
    outbox::{self, Fate, Item, MailDone, MailKey, MailPlace, Next},
    seal::Keys,
    tables::OUTBOX,
};
use std::{sync::Arc, time::Duration};
use storage::{Read, View};
use tokio::time::sleep;

/// One run sends one mail. Its deadline is longer than the time limits of all its steps together.
const MAIL: Spec = Spec {
    every: Duration::from_millis(250),
    deadline: Duration::from_mins(20),
    retry: Duration::from_secs(5),
    ..Spec::DEFAULT
};
const VERIFICATION: Spec = Spec {
    every: Duration::from_millis(250),
    retry: Duration::from_secs(10),
    retry_max: Duration::from_mins(2),
    ..Spec::DEFAULT
};
/// How often a mail waits for the outside service.
const PATIENCE: u16 = 2;
/// After this many log entries without a mail, the place is recorded, so that a new leader need not read them again.
const RECORD_EVERY: u64 = 100_000;

/// The jobs `mail` and `verification` of a node.
pub struct Queue<B> {
    pub backend: B,
    pub keys: Arc<Keys>,
    pub svtrids: Arc<SvTrids>,
    pub settings: Settings,
}

/// What the leader remembers between runs.
#[derive(Default)]
struct Memory {
    cursor: Cursor,
    post: Option<Post>,
    /// The result of the last mail, until it is recorded. It outlives a run that timed out.
    unrecorded: Option<MailDone>,
    /// The new mail whose first connection broke. It gets one more before it waits with the refused ones.
    interrupted: Option<MailKey>,
    /// The mail that waits because its connection broke, with the error, until the server answers about any mail.
    unanswered: Option<(MailKey, String)>,
}

/// A [`Queue`] while it runs.
struct Running<B, L> {
    queue: Queue<B>,
    service: Option<ServiceClient>,
    leads: L,
}

impl<B: Backend> Queue<B> {
    /// Runs until the task is dropped. Works only while `leads` says so.
    pub async fn run(mut self, frame: Frame, leads: impl Fn() -> bool + Clone + Send + Sync + 'static) {
        self.settings.server.speedup = frame.speedup("mail");
        let service = self.settings.service.clone();
        let service = service.map(|service| ServiceClient::new(service, frame.speedup("verification")));
        let running = Running { queue: self, service, leads };
        let register = |name, spec| frame.register(name, spec).only_while(running.leads.clone());
        let repeat = async {
            if let Some(service) = &running.service {
                let mut job = register("verification", VERIFICATION);
                loop {
                    job.wait().await;
                    job.run(running.repeat_request(service)).await;
                }
            }
        };
        tokio::join!(running.send_all(register("mail", MAIL)), repeat);
    }
}

impl<B: Backend, L: Fn() -> bool + Send + Sync> Running<B, L> {
    async fn send_all(&self, mut job: Job) {
        let mut memory = Memory::default();
        loop {
            if job.wait().await.was_interrupted {
                memory = Memory { unrecorded: memory.unrecorded.take(), ..Memory::default() };
            }
            match job.run(self.step(&mut memory)).await {
                Some(true) => job.next_in(Duration::ZERO),
                // The cause may be one recipient, so the others must not wait long.
                None if memory.unanswered.is_some() => {
                    job.next_in(MAIL.retry / self.queue.settings.server.speedup);
                }
                Some(false) | None => {}
            }
        }
    }

    /// Tries one mail. Returns whether there was one.
    async fn step(&self, memory: &mut Memory) -> Result<bool, String> {
        self.record_result(memory).await?;
        let (now, mut cursor) = (self.queue.backend.now(), std::mem::take(&mut memory.cursor));
        let pick = self.read(move |view| {
            let next = if hold::since(view)?.is_some() { None } else { cursor.next(view, now)? };
            Ok((cursor, next))
        });
        let next;
        (memory.cursor, next) = pick.await?;
        let Some(next) = next else { return self.idle(memory).await.map(|()| false) };
        let (mut service, mut result) = (None, Ok(true));
        let fate = match self.write(&next).await? {
            Written::Outdated => Fate::Outdated,
            Written::Unreadable(why) => Fate::Refused { error: why.into() },
            Written::Draft(draft) => {
                let mail;
                (mail, service) = self.complete(*draft, &next).await;
                match mail {
                    Ok(mail) => {
                        let fate = self.deliver(memory, &next, &mail).await?;
                        result = memory.unanswered.clone().map_or(Ok(true), |(_, error)| Err(error));
                        fate
                    }
                    Err(why) => Fate::Refused { error: why.into() },
                }
            }
        };
        memory.unrecorded = Some(MailDone { mail: next.key, fate, tries: next.tries, service });
        self.record_result(memory).await?;
        result
    }

    async fn record_result(&self, memory: &mut Memory) -> Result<(), String> {
        if let Some(done) = memory.unrecorded.clone() {
            self.record(Verb::MailDone(done)).await?;
        }
        memory.unrecorded = None;
        Ok(())
    }

    /// With nothing due, the job still fails while a mail waits for a server that has not answered since.
    async fn idle(&self, memory: &mut Memory) -> Result<(), String> {
        if let Some(post) = memory.post.take() {
            post.close().await;
        }
        let view = self.view().await?;
        let (from, to) = (outbox::place(&view).map_err(|e| e.to_string())?.next, memory.cursor.read);
        memory.unanswered.take_if(|(key, _)| matches!(view.has(&OUTBOX, key), Ok(false)));
        drop(view);
        if to.0.saturating_sub(from.0) > RECORD_EVERY {
            self.record(Verb::MailPlace(MailPlace { from, to, trouble: None })).await?;
        }
        memory.unanswered.clone().map_or(Ok(()), |(_, error)| Err(error))
    }

    /// Hands a mail to the server. After an error the mail keeps its place in the queue.
    async fn deliver(&self, memory: &mut Memory, next: &Next, mail: &Mail) -> Result<Fate, String> {
        let sent = self.send(memory, mail).await;
        memory.unanswered = None;
        let is_first_try = next.tries.is_none() && memory.interrupted != Some(next.key);
        let error = match sent {
            Ok(()) => return Ok(Fate::Sent),
            Err(Undelivered::Refused(why)) => return Ok(Fate::Refused { error: why.into() }),
            Err(Undelivered::NoMailbox(_)) => return self.bounce(&next.item).await.map(|()| Fate::NoMailbox),
            Err(Undelivered::Closed(why)) => why,
            Err(Undelivered::Interrupted(why)) if is_first_try => {
                memory.interrupted = Some(next.key);
                why
            }
            Err(Undelivered::Interrupted(why) | Undelivered::Unknown(why)) => {
                memory.unanswered = Some((next.key, why.clone()));
                return Ok(Fate::Refused { error: why.into() });
            }
        };
        memory.cursor.put_back(next.clone());
        let place = outbox::place(&self.view().await?).map_err(|e| e.to_string())?;
        // What is recorded may be cut short.
        if place.trouble.is_none_or(|(_, recorded)| !error.starts_with(&*recorded)) {
            let trouble = Some(error.as_str().into());
            self.record(Verb::MailPlace(MailPlace { from: place.next, to: place.next, trouble })).await?;
        }
        Err(error)
    }

    async fn send(&self, memory: &mut Memory, mail: &Mail) -> Result<(), Undelivered> {
        let mut post = match memory.post.take() {
            Some(post) => post,
            None => self.queue.settings.server.open().await.map_err(Undelivered::Closed)?,
        };
        let sent = post.send(mail).await;
        memory.post = Some(post).filter(Post::is_usable);
        sent
    }

    /// Asks the outside service for its link, if it verifies this holder. After [`PATIENCE`] tries the holder gets a link to
    /// our own page, so that it learns in time what is wanted. Also returns whether the service answered.
    async fn complete(&self, mut draft: Draft, next: &Next) -> (Result<Mail, String>, Option<bool>) {
        let mut answered = None;
        if let Some((question, service)) = draft.question.take().zip(self.service.as_ref()) {
            match service.request(next, &question, self.queue.backend.now()).await {
                Ok(offer) => {
                    draft.with_link(offer.link);
                    answered = Some(true);
                }
                Err(why) if next.tries.unwrap_or(0) < PATIENCE => return (Err(why), Some(false)),
                Err(_) => answered = Some(false),
            }
        }
        (draft.compose(&self.queue.settings.sender), answered)
    }

    /// The request is written again each time, so that no data leaves once the holder's case is closed.
    async fn repeat_request(&self, service: &ServiceClient) -> Result<(), String> {
        let Some(mail) = service.failed_mail() else { return Ok(()) };
        let question = match self.write(&mail).await? {
            Written::Draft(draft) => draft.question,
            Written::Outdated | Written::Unreadable(_) => None,
        };
        service.repeat(question, self.queue.backend.now()).await
    }

    /// The holder has to name another address.
    async fn bounce(&self, item: &Item) -> Result<(), String> {
        let (keys, item) = (self.queue.keys.clone(), item.clone());
        match self.read(move |view| outbox::bounced(view, &keys, &item)).await? {
            Some(verb) => self.record(verb).await,
            None => Ok(()),
        }
    }

    async fn write(&self, next: &Next) -> Result<Written, String> {
        let (keys, settings, next) = (self.queue.keys.clone(), self.queue.settings.clone(), next.clone());
        self.read(move |view| match write::write(view, &keys, &settings, &next) {
            Err(fault @ Stop::Fault(_)) => Err(fault),
            // This concerns one mail, which must not hold up the others.
            Err(stop) => Ok(Written::Unreadable(format!("{stop:?}"))),
            Ok(written) => Ok(written),
        })
        .await
    }

    async fn view(&self) -> Result<View, String> {
        self.queue.backend.view(Freshness::Local).await.map_err(|why| why.to_string())
    }

    /// Reads the state on another thread, so that it does not delay the servers.
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&View) -> Result<T, Stop> + Send + 'static,
    ) -> Result<T, String> {
        let view = self.view().await?;
        let result = tokio::task::spawn_blocking(move || read(&view)).await.map_err(|why| why.to_string())?;
        result.map_err(|why| format!("the mails can't be read: {why:?}"))
    }

    /// Repeats a command until its outcome is known. What was sent must be recorded before anything else is sent.
    async fn record(&self, verb: Verb) -> Result<(), String> {
        while (self.leads)() {
            match self.queue.backend.submit(verb.clone(), Actor::System, self.queue.svtrids.next()).await {
                Ok(_) => break,
                // If it was carried out after all, the next try is superseded.
                Err(Unavailable::Fault(why)) => {
                    return Err(format!("a mail's result can't be recorded: {why}"));
                }
                Err(why) => tracing::debug!(%why, "a mail's result is recorded later"),
            }
            sleep(MAIL.every).await;
        }
        Ok(())
    }
}
