//! What all operations of a node share.

use crate::{
    NodeControl, audit::outcome::SearchLimiter, auth::password_hasher::PasswordHasher,
    contact::search::ContactIndex,
};
use net::FairScheduler;
use registry::{
    Actor, Backend, Command, Freshness, Outcome, RegistrarId, SvTrid, SvTridGenerator, Timestamp,
    Unavailable, WriteClient, auth::RequestCredential, crypto::seal::Keys, engine::unchanged::RepeatCheck,
    reports::Counter, view::ViewCache,
};
use std::{future::Future, pin::Pin, sync::Arc, thread::available_parallelism};
use storage::View;

pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// [`Backend`] without type parameters, so that operations and pages are compiled only once.
pub trait DynBackend: Send + Sync {
    /// See [`Backend::count`]. Submitted commands are counted by themselves.
    fn count(&self, _view: &View, _counter: Counter, _by: RegistrarId, _names: &[&str]) {}
    /// See [`Backend::count_answer`].
    fn count_answer(&self, _by: RegistrarId, _code: u16) {}
    fn now(&self) -> Timestamp;
    /// See [`Backend::is_clock_wrong`].
    fn is_clock_wrong(&self) -> bool {
        false
    }

    fn view(&self, freshness: Freshness) -> BoxFuture<'_, Result<View, Unavailable>>;

    /// See [`Backend::submit_for`].
    fn submit_with(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        credential: Option<RequestCredential>,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>>;

    /// Submits a command, unless a dry run shows that it would be refused. See [`registry::execute`].
    fn execute_with(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        credential: Option<RequestCredential>,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>>;

    /// [`DynBackend::submit_with`] for a command that comes from no session.
    fn submit(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        self.submit_with(command, by, svtrid, None)
    }

    /// [`DynBackend::execute_with`] for a command that comes from no session.
    fn execute(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        self.execute_with(command, by, svtrid, None)
    }
}

impl<B: Backend> DynBackend for B {
    fn count(&self, view: &View, counter: Counter, by: RegistrarId, names: &[&str]) {
        Backend::count(self, view, counter, by, names);
    }

    fn count_answer(&self, by: RegistrarId, code: u16) {
        Backend::count_answer(self, by, code);
    }

    fn now(&self) -> Timestamp {
        Backend::now(self)
    }

    fn is_clock_wrong(&self) -> bool {
        Backend::is_clock_wrong(self)
    }

    fn view(&self, freshness: Freshness) -> BoxFuture<'_, Result<View, Unavailable>> {
        Box::pin(Backend::view(self, freshness))
    }

    fn submit_with(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        credential: Option<RequestCredential>,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        Box::pin(async move {
            count_command(self, &command, &by).await;
            Backend::submit_for(self, command, by, svtrid, WriteClient { credential, hang_up: None }).await
        })
    }

    fn execute_with(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        credential: Option<RequestCredential>,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        Box::pin(async move {
            count_command(self, &command, &by).await;
            registry::execute_for(self, command, by, svtrid, WriteClient { credential, hang_up: None }).await
        })
    }
}

/// The monthly reports count commands over every interface.
async fn count_command(backend: &impl Backend, command: &Command, by: &Actor) {
    // The registrar API has other conditions, and counts its requests itself.
    let command = match command {
        Command::Conditional(it) if it.record_version.is_some() || it.bulk.is_some() => &*it.command,
        other => other,
    };
    if let Some(counter) = Counter::of(command)
        && let Ok(view) = Backend::view(backend, Freshness::Local).await
    {
        Backend::count(backend, &view, counter, by.registrar().unwrap_or_default(), &[&command.object()]);
    }
}

/// A node has one of these. The admin API and the panel share it, and so its limits.
pub struct Services {
    pub backend: Box<dyn DynBackend>,
    pub control: Arc<dyn NodeControl>,
    pub keys: Arc<Keys>,
    /// The repository's name. Sealed records are bound to it.
    pub repository: String,
    pub svtrids: Arc<SvTridGenerator>,
    /// Shares the processor between registrars, by their numbers. The panel, EPP and the registrars' API use the same.
    pub scheduler: FairScheduler<Option<u64>>,
    /// The findings of `doctor` that every demonstration has: each status, and a pattern of its message. Empty elsewhere.
    pub expected_findings: Vec<(crate::doctor::FindingStatus, crate::doctor::FindingText)>,
    pub(crate) hasher: PasswordHasher,
    pub(crate) searches: SearchLimiter,
    pub(crate) contact_index: ContactIndex,
    /// For lists of many pages. A cache for each page would decode all TLDs and registrars again, and is slow to drop.
    pub(crate) view_cache: ViewCache,
    /// The numbers of the import and of its batch that this node has submitted last, until that is answered.
    pub(crate) submitted_batch: tokio::sync::watch::Sender<Option<(u64, u32)>>,
    pub(crate) used_tokens: parking_lot::Mutex<std::collections::BTreeSet<(RegistrarId, u64)>>,
    /// Held while the checks of `doctor` run, so that many requests don't flood the servers that they ask.
    pub(crate) doctor_run: tokio::sync::Mutex<()>,
    pub(crate) value_check: tokio::sync::Mutex<crate::doctor::ValueCheck>,
    pub(crate) doctor_report: parking_lot::Mutex<Option<crate::doctor::DoctorReport>>,
}

impl Services {
    pub fn new(
        backend: impl Backend,
        control: Arc<dyn NodeControl>,
        keys: Arc<Keys>,
        repository: String,
        svtrids: Arc<SvTridGenerator>,
    ) -> Services {
        let hasher = PasswordHasher::new(keys.clone(), repository.clone());
        let searches = SearchLimiter::default();
        Services {
            backend: Box::new(backend),
            control,
            keys,
            repository,
            svtrids,
            scheduler: FairScheduler::new(available_parallelism().map_or(1, usize::from)),
            expected_findings: Vec::new(),
            hasher,
            submitted_batch: tokio::sync::watch::Sender::default(),
            contact_index: ContactIndex::default(),
            view_cache: ViewCache::default(),
            used_tokens: parking_lot::Mutex::default(),
            doctor_run: tokio::sync::Mutex::default(),
            value_check: tokio::sync::Mutex::default(),
            doctor_report: parking_lot::Mutex::default(),
            searches,
        }
    }

    /// Compares the commands of `by` with `view`, which must be linearizable.
    pub fn repeat_check<'c>(&'c self, view: &'c View, by: &'c Actor) -> RepeatCheck<'c> {
        RepeatCheck { view, keys: self.keys.for_repository(&self.repository), by, at: self.backend.now() }
    }
}
