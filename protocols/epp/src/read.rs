//! Commands that only read. The file of each verb creates a [`Read`] with a function that looks at a view.

use std::fmt;
use std::future::ready;

use futures_util::future::BoxFuture;
use registry::authinfo::{self, AuthInfo, AuthProof};
use registry::{Actor, Backend, Refusal, Timestamp};
use storage::{Read as _, View};

use crate::copies;
use crate::denial::{Denial, Trouble};
use crate::response::Answer;
use crate::result::ResultCode;
use crate::session::{Client, Session};
use crate::site::Site;
use crate::subject::Subject;

/// A parsed command that only reads.
pub struct Read {
    /// The name for logs and metrics, such as `domain:info`.
    pub name: &'static str,
    subject: Subject,
    look: Look<Answer>,
}

/// Reads from a view. Long work pauses now and then ([`crate::pieces`]).
pub(crate) type Look<T> = Box<dyn for<'a> FnOnce(&'a Scene<'a>) -> Looking<'a, T> + Send>;
pub(crate) type Looking<'a, T> = BoxFuture<'a, Result<T, Trouble>>;

/// What a command can use: the registry's state, this node's keys and limits, and the client.
pub(crate) struct Scene<'a> {
    pub view: &'a View,
    pub site: &'a Site,
    pub client: &'a Client,
    subject: &'a Subject,
}

impl Read {
    /// Creates a short read. A refusal is reported for `subject`, unless it names something else.
    pub(crate) fn new(
        name: &'static str,
        subject: Subject,
        look: impl FnOnce(&Scene<'_>) -> Result<Answer, Trouble> + Send + 'static,
    ) -> Read {
        Read::long(name, subject, |scene| Box::pin(ready(look(scene))))
    }

    /// Replaces the command with a refusal.
    pub(crate) fn denied(self, code: ResultCode, reason: &'static str) -> Read {
        Read { look: Box::new(move |_| Box::pin(ready(Err(Denial::new(code, reason).into())))), ..self }
    }

    /// Creates a read that may look up hundreds of objects and pauses in between.
    pub(crate) fn long(
        name: &'static str,
        subject: Subject,
        look: impl for<'a> FnOnce(&'a Scene<'a>) -> Looking<'a, Answer> + Send + 'static,
    ) -> Read {
        Read { name, subject, look: Box::new(look) }
    }
}

impl Read {
    /// The name or handle of the command's object.
    pub(crate) fn about(&self) -> &str {
        self.subject.name()
    }
}

impl fmt::Debug for Read {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl Scene<'_> {
    pub fn by(&self) -> Actor {
        self.client.actor()
    }

    pub fn at(&self) -> Timestamp {
        Timestamp(self.view.header().state_time)
    }

    /// Compares an authInfo with the stored one. If that was removed or has expired, nothing matches it.
    ///
    /// # Errors
    /// [`Refusal::AuthInfoSpent`] after too many wrong attempts, or this node lacks the key.
    pub fn matches(&self, stored: Option<&AuthInfo>, secret: &str) -> Result<bool, Trouble> {
        if self.site.guesses.is_spent(self.client.id, &self.subject.whole()) {
            return Err(Refusal::AuthInfoSpent.into());
        }
        let stored = stored.filter(|stored| stored.lasts(self.at()));
        Ok(authinfo::matches(&self.site.keys, stored, secret)?)
    }

    /// Compares an authInfo with the `stored` one and returns the result for a rule.
    ///
    /// # Errors
    /// As [`Scene::matches`].
    pub fn proof(&self, stored: Option<AuthInfo>, secret: &str) -> Result<AuthProof, Trouble> {
        match stored {
            Some(stored) if self.matches(Some(&stored), secret)? => Ok(AuthProof::Matches(stored)),
            _ => Ok(AuthProof::Wrong),
        }
    }

    /// # Errors
    /// [`Refusal::AuthInfoWrong`], which counts as a guess.
    pub fn must_match(&self, stored: Option<&AuthInfo>, secret: &str) -> Result<(), Trouble> {
        if self.matches(stored, secret)? { Ok(()) } else { Err(Refusal::AuthInfoWrong.into()) }
    }
}

impl<B: Backend> Session<B> {
    pub(crate) async fn read(&self, asked: Read, client: &Client) -> Result<Answer, Denial> {
        let Read { name, subject, look } = asked;
        let mut view = self.view().await?;
        if name == "domain:info" && copies::are_pending(&view, subject.name()) {
            drop(view);
            self.wait_for_copies(subject.name()).await;
            view = self.view().await?;
        }
        let answer = look(&Scene { view: &view, site: &self.site, client, subject: &subject }).await;
        answer.map_err(|trouble| trouble.about(&subject))
    }

    /// Reads from a view that includes every write acknowledged before, on any node.
    pub(crate) async fn look<T>(
        &self,
        look: Look<T>,
        subject: &Subject,
        client: &Client,
    ) -> Result<Result<T, Trouble>, Denial> {
        let view = self.view().await?;
        Ok(look(&Scene { view: &view, site: &self.site, client, subject }).await)
    }
}
