//! Sends the mails of the journal, one after the other. Each result is recorded before the next mail is sent. So after a
//! change of the leader at most one mail is sent twice, with the same `Message-ID`.

use crate::{
    Mail, Post, Settings, Undelivered,
    write::{self, Draft, Written},
};
use registry::{
    Actor, Backend, Freshness, Stop, SvTrids, Unavailable, Verb, hold,
    outbox::{self, Fate, Item, MailDone, MailKey, MailPlace, Next, WAITING_MAX},
    seal::Keys,
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use storage::View;
use tokio::time::sleep;

/// How often to look for new mails.
const LOOK: Duration = Duration::from_millis(250);
/// How often to look for mails that must be tried again.
const LOOK_AGAIN: Duration = Duration::from_secs(5);
/// The first and the longest pause while the server takes no mail.
const PAUSE: Duration = Duration::from_secs(5);
const PAUSE_MAX: Duration = Duration::from_secs(300);
/// How often a mail waits for the outside service.
const PATIENCE: u16 = 2;
/// After this many log entries without a mail, the place is recorded, so that a new leader need not read them again.
const RECORD_EVERY: u64 = 100_000;

/// The mail job of a node.
pub struct Queue<B> {
    pub backend: B,
    pub keys: Arc<Keys>,
    pub svtrids: Arc<SvTrids>,
    pub settings: Settings,
}

/// What the leader remembers.
#[derive(Default)]
struct Desk {
    /// How far the journal was read without finding a mail.
    read: Option<MailKey>,
    /// Mails to be tried again, and when they were looked up.
    again: Vec<Next>,
    looked: Option<Instant>,
    is_full: bool,
    post: Option<Post>,
    /// How often in a row the server took nothing.
    failures: u32,
    /// The error that was recorded.
    trouble: Option<String>,
}

/// What is to be done next.
enum Task {
    Send {
        next: Next,
        written: Written,
    },
    /// There is nothing in the journal up to here.
    Nothing {
        from: MailKey,
        to: MailKey,
    },
    /// Nothing may go out.
    Wait,
}

impl<B: Backend> Queue<B> {
    /// Runs until the task is dropped. Works only while `leads` says so.
    pub async fn run(self, leads: impl Fn() -> bool + Send + Sync) {
        let mut desk = Desk::default();
        loop {
            let pause = if leads() {
                self.step(&mut desk, &leads).await
            } else {
                desk = Desk::default();
                LOOK
            };
            sleep(pause).await;
        }
    }

    /// Sends one mail if there is any. Returns how long to wait.
    async fn step(&self, desk: &mut Desk, leads: &(impl Fn() -> bool + Send + Sync)) -> Duration {
        let (next, written) = match self.next(desk).await {
            Ok(Task::Send { next, written }) => (next, written),
            Ok(Task::Nothing { from, to }) => {
                desk.read = Some(to);
                if let Some(post) = desk.post.take() {
                    post.close().await;
                }
                if to.0 - from.0 > RECORD_EVERY {
                    self.record(Verb::MailPlace(MailPlace { from, to, trouble: None }), leads).await;
                }
                return LOOK;
            }
            Ok(Task::Wait) => return LOOK_AGAIN,
            Err(why) => {
                tracing::error!(%why, "mails can't be read; will retry");
                return LOOK_AGAIN;
            }
        };
        let mut service = None;
        let fate = match written {
            Written::Outdated => Fate::Outdated,
            Written::Unreadable(why) => Fate::Refused { error: why.into() },
            Written::Draft(draft) => {
                let mail;
                (mail, service) = self.complete(*draft, next.tries).await;
                let sent = match mail {
                    Ok(mail) => self.send(desk, &mail).await,
                    Err(why) => Err(Undelivered::Refused(why)),
                };
                match sent {
                    Ok(()) => Fate::Sent,
                    Err(Undelivered::Closed(why)) => return self.hold(desk, why, leads).await,
                    Err(Undelivered::NoMailbox(_)) => {
                        self.bounce(&next.item, leads).await;
                        Fate::NoMailbox
                    }
                    Err(other) => Fate::Refused { error: other.to_string().into() },
                }
            }
        };
        (desk.failures, desk.trouble) = (0, None);
        let done = MailDone { mail: next.key, fate, tries: next.tries, service };
        self.record(Verb::MailDone(done), leads).await;
        Duration::ZERO
    }

    /// Asks the outside service for its link, if it verifies this holder. After [`PATIENCE`] tries the holder gets a link to
    /// our own page, so that it learns in time what is wanted. Also returns whether the service answered.
    async fn complete(&self, mut draft: Draft, tries: Option<u16>) -> (Result<Mail, String>, Option<bool>) {
        let mut answered = None;
        if let Some((question, service)) = draft.question.take().zip(self.settings.service.as_ref()) {
            match service.ask(&question, self.backend.now()).await {
                Ok(offer) => {
                    draft.with_link(offer.link);
                    answered = Some(true);
                }
                Err(why) if tries.unwrap_or(0) < PATIENCE => return (Err(why), Some(false)),
                Err(_) => answered = Some(false),
            }
        }
        (draft.compose(&self.settings.sender), answered)
    }

    /// The holder has to name another address.
    async fn bounce(&self, item: &Item, leads: &(impl Fn() -> bool + Send + Sync)) {
        let Ok(view) = self.backend.view(Freshness::Local).await else { return };
        let verb = outbox::bounced(&view, &self.keys, item);
        drop(view);
        match verb {
            Ok(Some(verb)) => self.record(verb, leads).await,
            Ok(None) => {}
            Err(why) => tracing::error!(?why, "a returned mail could not be reported"),
        }
    }

    async fn next(&self, desk: &mut Desk) -> Result<Task, String> {
        let view = self.backend.view(Freshness::Local).await.map_err(|why| why.to_string())?;
        let (now, keys, settings) = (self.backend.now(), self.keys.clone(), self.settings.clone());
        let looks_again = desk.looked.is_none_or(|at| at.elapsed() >= LOOK_AGAIN);
        if looks_again {
            desk.looked = Some(Instant::now());
        }
        let (again, read, is_full) = (std::mem::take(&mut desk.again), desk.read, desk.is_full);
        let look = move || {
            let (mut again, mut is_full) = (again, is_full);
            if looks_again {
                let all;
                (again, all) = outbox::due(&view, now)?;
                again.reverse();
                is_full = all >= WAITING_MAX;
            }
            let task =
                task(&view, &mut again, (read, is_full), |next| write::write(&view, &keys, &settings, next));
            Ok::<_, Stop>((again, is_full, task?))
        };
        let looked = tokio::task::spawn_blocking(look).await.map_err(|why| why.to_string())?;
        let (again, is_full, task) = looked.map_err(|why| format!("{why:?}"))?;
        (desk.again, desk.is_full) = (again, is_full);
        Ok(task)
    }

    async fn send(&self, desk: &mut Desk, mail: &Mail) -> Result<(), Undelivered> {
        let mut post = match desk.post.take().filter(Post::is_usable) {
            Some(post) => post,
            None => self.settings.server.open().await.map_err(Undelivered::Closed)?,
        };
        let sent = post.send(mail).await;
        desk.post = Some(post);
        sent
    }

    /// Keeps all mails where they are, because the server takes none.
    async fn hold(
        &self,
        desk: &mut Desk,
        why: String,
        leads: &(impl Fn() -> bool + Send + Sync),
    ) -> Duration {
        let pause = PAUSE.saturating_mul(1 << desk.failures.min(10)).min(PAUSE_MAX);
        desk.failures += 1;
        // the mail that failed is looked up again
        desk.looked = None;
        if desk.trouble.as_ref() != Some(&why) {
            tracing::warn!(why, "the mail server takes no mail; all mails wait");
            let at =
                self.backend.view(Freshness::Local).await.ok().and_then(|view| outbox::place(&view).ok());
            if let Some(at) = at.map(|place| place.next) {
                let trouble = Some(why.as_str().into());
                self.record(Verb::MailPlace(MailPlace { from: at, to: at, trouble }), leads).await;
            }
            desk.trouble = Some(why);
        }
        pause
    }

    /// Repeats a command until its outcome is known. What was sent must be recorded before anything else is sent.
    async fn record(&self, verb: Verb, leads: &(impl Fn() -> bool + Send + Sync)) {
        while leads() {
            match self.backend.submit(verb.clone(), Actor::System, self.svtrids.next()).await {
                Ok(_) => return,
                // If it was carried out after all, the next try is superseded.
                Err(Unavailable::Fault(why)) => {
                    return tracing::error!(why, "a mail's result can't be recorded");
                }
                Err(why) => tracing::debug!(%why, "a mail's result is recorded later"),
            }
            sleep(LOOK).await;
        }
    }
}

fn task(
    view: &View,
    again: &mut Vec<Next>,
    (read, is_full): (Option<MailKey>, bool),
    write: impl Fn(&Next) -> Result<Written, Stop>,
) -> Result<Task, Stop> {
    if hold::since(view)?.is_some() {
        return Ok(Task::Wait);
    }
    let send = |next: Next| write(&next).map(|written| Task::Send { next, written });
    if let Some(next) = again.pop() {
        return send(next);
    }
    if is_full {
        return Ok(Task::Wait);
    }
    let recorded = outbox::place(view)?.next;
    match outbox::next_in_journal(view, read.unwrap_or_default().max(recorded))? {
        Ok(next) => send(next),
        Err(to) => Ok(Task::Nothing { from: recorded, to }),
    }
}
