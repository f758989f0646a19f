//! What the panel needs from its node.

use crate::{
    auth::{link_throttle::LinkThrottle, login_throttle::LoginThrottle},
    csv_export::ExportSlots,
    error::PageError,
    expiry_counts::ExpiryCache,
};
use admin::wire::{BackupStatus, DrillKind, DrillReport, JobView};
use mail::VerificationProvider;
use registry::{
    Actor, Backend, Command, Freshness, Outcome, SvTrid, SvTridGenerator, Timestamp, Unavailable,
    crypto::seal::Keys, view::ViewCache,
};
use ring::rand::{RandomlyConstructable, SystemRandom};
use std::{collections::BTreeMap, future::Future, pin::Pin, sync::Arc};
use storage::View;

pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// [`Backend`] without type parameters, so that pages are compiled only once.
pub trait DynBackend: Send + Sync {
    fn now(&self) -> Timestamp;
    fn view(&self, freshness: Freshness) -> BoxFuture<'_, Result<View, Unavailable>>;
    fn submit(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>>;
}

impl<B: Backend> DynBackend for B {
    fn now(&self) -> Timestamp {
        Backend::now(self)
    }

    fn view(&self, freshness: Freshness) -> BoxFuture<'_, Result<View, Unavailable>> {
        Box::pin(Backend::view(self, freshness))
    }

    fn submit(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
    ) -> BoxFuture<'_, Result<Outcome, Unavailable>> {
        Box::pin(Backend::submit(self, command, by, svtrid))
    }
}

/// A member of the cluster, as it describes itself. Unknown values are absent.
#[derive(Clone, Debug, Default)]
pub struct MemberHealth {
    pub id: u64,
    /// `voter`, `standby` or `edge`.
    pub role: String,
    pub addresses: BTreeMap<String, String>,
    pub is_reachable: bool,
    /// The last log entry that it applied.
    pub applied: Option<u64>,
    pub state_time: Option<Timestamp>,
    pub clock: Option<String>,
    pub is_disk_full: bool,
}

/// The result of an election.
#[derive(Clone, Copy, Debug)]
pub struct ElectionRecord {
    /// When this node learned of it.
    pub at: Timestamp,
    pub leader: u64,
    pub term: u64,
}

/// The cluster as this node sees it.
#[derive(Clone, Debug, Default)]
pub struct ClusterHealth {
    pub cluster: String,
    /// This node.
    pub node: u64,
    /// The node that a majority follows.
    pub leader: Option<u64>,
    pub term: u64,
    pub members: Vec<MemberHealth>,
    /// The last ones since this node started, newest first.
    pub elections: Vec<ElectionRecord>,
}

/// Cluster status and control, which the node implements.
pub trait ClusterControl: Send + Sync {
    fn health(&self) -> BoxFuture<'_, ClusterHealth>;
    /// Hands leadership to the most up-to-date voter, and returns its number.
    fn transfer_leadership(&self) -> BoxFuture<'_, Result<u64, String>>;
    /// The state of the backups, or why this node doesn't know it.
    fn backups(&self) -> BoxFuture<'_, Result<BackupStatus, String>>;
    /// The active background jobs of all nodes, and the nodes that did not answer.
    fn jobs(&self) -> BoxFuture<'_, (Vec<JobView>, Vec<u64>)>;
    /// Whether `cluster.toml` allows drills.
    fn allows_drills(&self) -> bool;
    /// Starts a drill that this node observes, or says why it can't.
    fn start_drill(&self, kind: DrillKind) -> BoxFuture<'_, Result<DrillReport, String>>;
    /// The last drill that this node observed.
    fn last_drill(&self) -> Option<DrillReport>;
    /// The commands that registrars sent to any node, newest first, and the nodes that did not answer.
    fn command_log(
        &self,
        query: activity::CommandQuery,
    ) -> BoxFuture<'_, (activity::CommandMatches, Vec<u64>)>;
}

/// What all requests to a node's panel share.
pub struct PanelContext {
    /// The node's id.
    pub node: u64,
    pub backend: Box<dyn DynBackend>,
    pub cluster: Box<dyn ClusterControl>,
    /// Sealing keys. A node without keys has no panel.
    pub keys: Arc<Keys>,
    pub svtrids: Arc<SvTridGenerator>,
    pub cache: ViewCache,
    /// The external provider that verifies registrants.
    pub provider: Option<VerificationProvider>,
    pub memory: PanelMemory,
}

/// What this node's panel keeps in memory between requests.
#[derive(Default)]
pub struct PanelMemory {
    pub(crate) login_throttle: LoginThrottle,
    /// Invalid mailed links.
    pub(crate) link_throttle: LinkThrottle,
    /// Disclosure requests from the public form, by the hour.
    pub(crate) disclosure_throttle: LinkThrottle<3600>,
    pub(crate) exports: ExportSlots,
    pub(crate) expiries: ExpiryCache,
    /// The SHA-256 of the key in login links. `None`: there are no such links.
    pub(crate) login_key_hash: Option<[u8; 32]>,
}

impl PanelMemory {
    /// For the demonstration only: whoever knows `key` can log in as any user from this machine, with a
    /// [`login_link`](crate::login_link).
    pub fn with_login_links(key: &str) -> PanelMemory {
        PanelMemory { login_key_hash: Some(registry::auth::token(key.as_bytes())), ..PanelMemory::default() }
    }
}

impl PanelContext {
    pub fn random_bytes<const N: usize>(&self) -> [u8; N]
    where
        [u8; N]: RandomlyConstructable,
    {
        ring::rand::generate(&SystemRandom::new())
            .expect("the operating system's random generator does not fail once it works")
            .expose()
    }

    /// The name of the repository. Sealed records are bound to it.
    ///
    /// # Errors
    /// The repository is not bootstrapped yet.
    pub fn repository(&self, view: &View) -> Result<String, PageError> {
        Ok(self.cache.repository(view)?.name.clone())
    }
}
