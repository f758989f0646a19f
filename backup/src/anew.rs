//! Founds a new cluster on a loaded state: runs the first commands, and allocates its nodes.

use crate::BackupError;
use cluster::{Anew, Initialized, Role, SealingKeys};
use registry::{
    Actor, Command, Entry, Outcome, Reply, SvTrids, Timestamp, Verb,
    apply::{Step, apply_batch},
    hold::Hold,
    keys, level,
    node::{self, NodeAllocate, NodeRole},
};
use ring::rand::{SecureRandom, SystemRandom};
use std::{collections::BTreeMap, path::Path, sync::Arc};
use storage::{DirDisk, Fault, Log, Options, Read, Store, View};

/// A new cluster that continues with another cluster's data.
#[derive(Clone, Debug)]
pub struct Founded {
    pub made: Initialized,
    /// The node that has the data; the others join it.
    pub first: u64,
    /// The old and the new number of each node section in the configuration file, which was rewritten.
    pub renumbered: BTreeMap<u64, u64>,
    /// The last entry of the old log that the state includes.
    pub index: u64,
    pub time: Timestamp,
    /// The digest of that state, in hexadecimal.
    pub digest: String,
}

/// The files of the first node while they are being built.
pub(crate) struct Ground {
    pub(crate) store: Arc<Store>,
    log: Log,
    anew: Anew,
}

impl Ground {
    /// # Errors
    /// The configuration has a mistake, or the file system reports an error.
    pub(crate) fn prepare(config: &Path, is_dry_run: bool) -> Result<Ground, BackupError> {
        let mut anew = Anew::prepare(config)?;
        if is_dry_run {
            anew.dry_run();
        }
        let disk = Arc::new(DirDisk::open(anew.data())?);
        let log = Log::open(disk.clone())?;
        let store = Arc::new(Store::open(disk, registry::tables::ALL, Options::default())?);
        Ok(Ground { store, log, anew })
    }

    /// Creates the cluster. `highest`: the highest known node number of the old cluster. `why`: the reason for the
    /// journal.
    ///
    /// # Errors
    /// The state doesn't match its digest, a key is missing, or the file system reports an error.
    pub(crate) fn found(self, keys: &SealingKeys, highest: u64, why: &str) -> Result<Founded, BackupError> {
        let Ground { store, log, mut anew } = self;
        let view = store.view();
        storage::verify_digest(&view)?;
        let level = level::of(&view)?;
        if level > level::readable() {
            return Err(Fault::Newer { level }.into());
        }
        must_open(&view, keys)?;
        let mut removed = Vec::new();
        for (id, _) in anew.nodes() {
            removed.extend(node::is_removed(&view, id)?.then_some(id));
        }
        anew.skip(&removed)?;
        let header = view.header().clone();
        drop(view);
        let mut first_words = FirstWords::new(&store, why)?;
        first_words.say(Verb::Hold(Hold { is_on: true }))?;
        let mut numbers = BTreeMap::new();
        for (old, role) in anew.nodes() {
            let allocate = NodeAllocate { role: role_of(role), at_least: highest };
            match first_words.say(Verb::NodeAllocate(allocate))? {
                Reply::NodeAllocated { id } => drop(numbers.insert(old, id)),
                other => return Err(BackupError::state(format!("a node's number came to {other:?}"))),
            }
        }
        let (first, address) = anew.first();
        let first = numbers[&first];
        raft::begin_anew(&store, &log, (first, address.to_string()), random()?)?;
        drop((store, log));
        Ok(Founded {
            made: anew.complete(&numbers, keys)?,
            first,
            renumbered: numbers,
            index: header.index,
            time: Timestamp(header.state_time),
            digest: format!("{:032x}", header.digest),
        })
    }
}

fn role_of(role: Role) -> NodeRole {
    match role {
        Role::Voter => NodeRole::Voter,
        Role::Standby => NodeRole::Standby,
        Role::Edge => NodeRole::Edge,
    }
}

fn random() -> Result<u128, BackupError> {
    let mut octets = [0; 16];
    SystemRandom::new()
        .fill(&mut octets)
        .map_err(|_| BackupError::state("the system's random source failed"))?;
    Ok(u128::from_le_bytes(octets))
}

/// # Errors
/// These keys can't decrypt everything in the state.
fn must_open(view: &View, keys: &SealingKeys) -> Result<(), BackupError> {
    let needed = keys::all(view)?.into_iter().filter(|(_, epoch)| epoch.is_needed());
    let needed = needed.map(|(number, epoch)| (number, epoch.fingerprint.to_string())).collect();
    must_hold(&needed, keys)
}

/// # Errors
/// An epoch's key is missing or different.
pub(crate) fn must_hold(needed: &BTreeMap<u32, String>, keys: &SealingKeys) -> Result<(), BackupError> {
    let available = keys.fingerprints();
    for (epoch, fingerprint) in needed {
        let found = available.get(epoch).map(|octets| crate::digest::hex(octets));
        if found.as_ref() != Some(fingerprint) {
            let instead =
                found.map_or_else(|| "there is none".to_owned(), |found| format!("there is {found}"));
            let why = format!(
                "the sealing key of epoch {epoch} with the fingerprint {fingerprint} is needed, and {instead}; take the \
                 file that `keys export` wrote last"
            );
            return Err(BackupError::Refused(why));
        }
    }
    Ok(())
}

/// Commands that are applied to the state before the cluster starts.
struct FirstWords<'a> {
    store: &'a Store,
    svtrids: SvTrids,
    by: Actor,
}

impl FirstWords<'_> {
    fn new<'a>(store: &'a Store, why: &str) -> Result<FirstWords<'a>, BackupError> {
        // no node has the number 0
        let svtrids = SvTrids::new(0, random()? as u64);
        Ok(FirstWords { store, svtrids, by: Actor::operator("restore").because(why) })
    }

    /// Uses the old state time. The new cluster does the steps that have become due since.
    fn say(&mut self, verb: Verb) -> Result<Reply, BackupError> {
        let header = self.store.view().header().clone();
        let at = Timestamp(header.state_time);
        let name = verb.name();
        let command = Command { svtrid: self.svtrids.next(), issued: at, by: self.by.clone(), verb };
        let entry = Some(Entry { at, command });
        let step = Step { index: header.index + 1, meta: header.meta, entry };
        match apply_batch(self.store, &[step])?.pop().flatten() {
            Some(Outcome::Done(reply)) => Ok(reply),
            other => Err(BackupError::state(format!("{name} came to {other:?}"))),
        }
    }
}
