//! What the panel needs from its node.

use crate::{expiries::Expiries, export::Room, guesses::Guesses, problem::Problem, tries::Tries};
use admin::wire::{BackupStatus, DrillKind, DrillReport, JobView};
use mail::Service;
use registry::{
    Actor, Backend, Freshness, Outcome, SvTrid, SvTrids, Timestamp, Unavailable, Verb, seal::Keys, view::Kept,
};
use ring::rand::{RandomlyConstructable, SystemRandom};
use std::{collections::BTreeMap, future::Future, pin::Pin, sync::Arc};
use storage::View;

/// A result that takes time.
pub type Later<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// [`Backend`] without type parameters, so that pages are compiled only once.
pub trait State: Send + Sync {
    fn now(&self) -> Timestamp;
    fn view(&self, freshness: Freshness) -> Later<'_, Result<View, Unavailable>>;
    fn submit(&self, verb: Verb, by: Actor, svtrid: SvTrid) -> Later<'_, Result<Outcome, Unavailable>>;
}

impl<B: Backend> State for B {
    fn now(&self) -> Timestamp {
        Backend::now(self)
    }

    fn view(&self, freshness: Freshness) -> Later<'_, Result<View, Unavailable>> {
        Box::pin(Backend::view(self, freshness))
    }

    fn submit(&self, verb: Verb, by: Actor, svtrid: SvTrid) -> Later<'_, Result<Outcome, Unavailable>> {
        Box::pin(Backend::submit(self, verb, by, svtrid))
    }
}

/// A member of the cluster, as it describes itself. Unknown values are absent.
#[derive(Clone, Debug, Default)]
pub struct Member {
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
pub struct Election {
    /// When this node learned of it.
    pub at: Timestamp,
    pub leader: u64,
    pub term: u64,
}

/// The cluster as this node sees it.
#[derive(Clone, Debug, Default)]
pub struct Health {
    pub cluster: String,
    /// This node.
    pub node: u64,
    /// The node that a majority follows.
    pub leader: Option<u64>,
    pub term: u64,
    pub members: Vec<Member>,
    /// The last ones since this node started, newest first.
    pub elections: Vec<Election>,
}

/// The cluster, which only the node knows and controls.
pub trait Cluster: Send + Sync {
    fn health(&self) -> Later<'_, Health>;
    /// Hands leadership to the most up-to-date voter, and returns its number.
    fn move_leader(&self) -> Later<'_, Result<u64, String>>;
    /// The state of the backups, or why this node doesn't know it.
    fn backups(&self) -> Later<'_, Result<BackupStatus, String>>;
    /// The active background jobs of all nodes, and the nodes that did not answer.
    fn jobs(&self) -> Later<'_, (Vec<JobView>, Vec<u64>)>;
    /// Whether `cluster.toml` allows drills.
    fn allows_drills(&self) -> bool;
    /// Starts a drill that this node watches, or says why it can't.
    fn start_drill(&self, kind: DrillKind) -> Later<'_, Result<DrillReport, String>>;
    /// The last drill that this node watched.
    fn last_drill(&self) -> Option<DrillReport>;
    /// The commands that registrars sent to any node, newest first, and the nodes that did not answer.
    fn activity(&self, query: activity::Query) -> Later<'_, (activity::Found, Vec<u64>)>;
}

/// The panel of a node.
pub struct Site {
    /// Its number.
    pub node: u64,
    pub state: Box<dyn State>,
    pub cluster: Box<dyn Cluster>,
    /// Sealing keys. A node without keys has no panel.
    pub keys: Arc<Keys>,
    pub svtrids: Arc<SvTrids>,
    pub kept: Kept,
    /// The outside service that verifies holders.
    pub service: Option<Service>,
    pub memory: Memory,
}

/// What this node's panel remembers between requests.
#[derive(Default)]
pub struct Memory {
    pub(crate) tries: Tries,
    /// Wrong links from mails.
    pub(crate) guesses: Guesses,
    /// Requests for data from the public form, by the hour.
    pub(crate) requests: Guesses<3600>,
    pub(crate) exports: Room,
    pub(crate) expiries: Expiries,
}

impl Site {
    /// Random bytes.
    pub fn draw<const N: usize>(&self) -> [u8; N]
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
    /// The repository is not founded yet; a storage fault.
    pub fn repository(&self, view: &View) -> Result<String, Problem> {
        Ok(self.kept.repository(view)?.name.clone())
    }
}
