//! What must always be true: committed entries never change and are durable on a majority; all nodes have the same
//! state at the same index; state time never goes backwards; no node reports a conflict with a leader's log. Each
//! state of an edge is the voters' public state at its index.

use super::{deterministic_runtime::Sim, shared_run_state::World};
use openraft::RaftTypeConfig;
use raft::Payload;
use registry::{
    billing::Reconciliation,
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables,
    },
    integrity, public,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use storage::{Log, Read, StateHeader, Store, codec};

/// A leader's clock may jump by up to 10 s before it must stop proposing. Apart from that, clocks differ by at most a
/// second.
const AHEAD_MAX_MS: i64 = 11_000;

type LogEntry = <Sim as RaftTypeConfig>::Entry;

/// A state without its replication data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fingerprint {
    digest: u128,
    state_time: i64,
    next_id: u64,
}

impl Fingerprint {
    fn of(header: &StateHeader) -> Fingerprint {
        Fingerprint { digest: header.digest, state_time: header.state_time, next_id: header.next_id }
    }
}

#[derive(Default)]
pub struct Invariants {
    /// A wrong step of all clocks that a scenario expects the voters to accept.
    pub accepted_step_ms: i64,
    /// Every committed entry, from the first node that applied it.
    committed: BTreeMap<u64, Arc<[u8]>>,
    states: BTreeMap<u64, Fingerprint>,
    /// Those with only public rows.
    edge_states: BTreeMap<u64, Fingerprint>,
    /// According to the last committed entry. During a change, those that it leads to.
    voters: BTreeSet<u64>,
    /// A scenario has rolled back or copied a voter. None of this holds then, and the scenario has its own checks.
    pub has_fork: bool,
}

impl Invariants {
    fn entry(&mut self, id: u64, index: u64, bytes: &Arc<[u8]>) -> Result<bool, String> {
        match self.committed.get(&index) {
            Some(known) if known != bytes => {
                Err(format!("node {id} applies another entry at index {index} than was committed there"))
            }
            Some(_) => Ok(false),
            None => {
                self.committed.insert(index, bytes.clone());
                let entry: LogEntry =
                    codec::decode_record(bytes).map_err(|e| format!("entry {index}: {e}"))?;
                if let Payload::Membership(membership) = entry.payload {
                    self.voters.clone_from(membership.get_joint_config().last().unwrap());
                }
                Ok(true)
            }
        }
    }

    fn state(&mut self, who: &str, index: u64, found: Fingerprint) -> Result<(), String> {
        let known = *self.states.entry(index).or_insert(found);
        if known != found {
            return Err(format!("at index {index} {who} has {found:?}, another has {known:?}"));
        }
        let before = self.states.range(..index).next_back();
        if before.is_some_and(|(_, b)| b.state_time > found.state_time) {
            return Err(format!("state time runs backwards before index {index}"));
        }
        Ok(())
    }

    pub fn edge_state(&mut self, id: u64, header: &StateHeader) -> Result<(), String> {
        let found = Fingerprint::of(header);
        let known = *self.edge_states.entry(header.index).or_insert(found);
        if known != found {
            return Err(format!("at index {} edge {id} has {found:?}, another edge {known:?}", header.index));
        }
        Ok(())
    }

    /// Replays the log, and derives all public rows wherever an edge had a state.
    pub fn check_edges(&self) -> Result<(), String> {
        let Some((last, _)) = self.edge_states.last_key_value() else { return Ok(()) };
        if !self.committed.contains_key(last) {
            return Err(format!("an edge has entry {last}, which no voter has applied"));
        }

        let store = Store::memory(tables::ALL);
        for (index, bytes) in self.committed.range(..=*last) {
            apply_batch(&store, &[step(*index, bytes)?]).map_err(|error| format!("replay: {error}"))?;
            let Some(found) = self.edge_states.get(index) else { continue };

            let view = store.view();
            let digest = view.derived_digest(|view, emit| public::derive_all(view, emit)).unwrap();
            let expected = Fingerprint { digest, state_time: view.header().state_time, next_id: 1 };
            if *found != expected {
                return Err(format!("at index {index} an edge has {found:?}, a derivation {expected:?}"));
            }
        }
        Ok(())
    }

    pub fn digest(&mut self, index: u64, digest: u128) -> Result<(), String> {
        match self.states.get(&index) {
            Some(known) if known.digest != digest => Err(format!(
                "Mark answered digest {digest:032x} at index {index}, nodes have {:032x}",
                known.digest
            )),
            _ => Ok(()),
        }
    }

    pub fn last(&self) -> u64 {
        self.committed.last_key_value().map_or(0, |(index, _)| *index)
    }

    /// Applies the whole log again in one store, with batches chosen by `size` and some flushes between them. The
    /// digests must equal those of the nodes, the ledger must balance after each batch, and `data check` must
    /// find nothing at the end.
    pub fn replay(&mut self, mut size: impl FnMut() -> u64) -> Result<Arc<Store>, String> {
        let store = Arc::new(Store::memory(tables::ALL));
        let mut steps = Vec::new();
        for (index, bytes) in &self.committed {
            steps.push(step(*index, bytes)?);
        }
        let mut rest = steps.as_slice();
        let mut books = Reconciliation::default();
        while !rest.is_empty() {
            let n = size();
            let (batch, after) = rest.split_at(usize::try_from(n).unwrap().clamp(1, rest.len()));
            apply_batch(&store, batch).map_err(|error| format!("replay: {error}"))?;
            let header = store.view().header().clone();
            self.state("a replay with other batches", header.index, Fingerprint::of(&header))?;
            let mismatches = books.advance(&store.view()).map_err(|error| format!("replay: {error}"))?;
            if !mismatches.is_empty() {
                return Err(format!("the books don't balance at index {}: {mismatches:?}", header.index));
            }
            if n.is_multiple_of(5) {
                store.freeze();
                store.flush(Some(u64::MAX)).map_err(|error| format!("replay: {error}"))?;
            }
            rest = after;
        }
        let findings =
            integrity::check_view(&store.view()).map_err(|error| format!("replay: {error}"))?.findings;
        if !findings.is_empty() {
            return Err(format!("the data check has findings: {findings:?}"));
        }
        Ok(store)
    }
}

fn step(index: u64, bytes: &[u8]) -> Result<CommittedEntry, String> {
    let entry: LogEntry = codec::decode_record(bytes).map_err(|e| format!("entry {index}: {e}"))?;
    let entry = match entry.payload {
        Payload::Normal(entry) => Some(entry),
        Payload::Blank | Payload::Membership(_) => None,
        Payload::Public(_) => {
            return Err(format!("entry {index} is an edge's, and a node with all rows has it"));
        }
    };
    // consensus stores its log id here, but any bytes will do
    Ok(CommittedEntry { index, meta: index.to_be_bytes().to_vec().into(), entry })
}

impl World {
    /// A report lasts for minutes and survives a crash, so it is enough to check now and then.
    pub fn check_no_conflict(&self, id: u64, conflict: Option<raft::LogConflict>) {
        let mut inner = self.lock();
        if conflict.is_some() && !inner.invariants.has_fork {
            inner.violation(format!("node {id} reports a conflict without a rollback: {conflict:?}"));
        }
    }

    /// Called after each batch of a node, before anything else happens.
    pub fn applied(&self, id: u64, count: usize, log: &Log, store: &Store) {
        let header = store.view().header().clone();
        let first = (header.index + 1).saturating_sub(count as u64);
        let entries = log.read(first..header.index + 1);
        let durable = self.durable();
        let ahead_ms = header.state_time - self.true_ms();
        let mut inner = self.lock();
        inner.note(format_args!("{id} applied {first}..={} {:032x}", header.index, header.digest));
        if inner.invariants.has_fork {
            return;
        }
        if public::is_public_state(&store.view()).unwrap() {
            let checked = inner.invariants.edge_state(id, &header);
            return inner.check(checked);
        }
        if self.shape.is_edge(id) && public::is_enabled(&store.view()).unwrap() {
            return inner.violation(format!("edge {id} has all rows after the raise of the feature level"));
        }
        let entries = match entries {
            Ok(entries) if entries.len() == count => entries,
            other => {
                return inner.violation(format!("node {id} applied {count} entries, its log has {other:?}"));
            }
        };
        let reads = inner.machines[&id].running.as_ref().map_or(u8::MAX, |running| running.release.reads);
        for (index, bytes) in (first..).zip(&entries) {
            // a record begins with its feature level
            if bytes[0] > reads {
                inner
                    .violation(format!("node {id} reads up to level {reads}, and entry {index} has another"));
            }
            match inner.invariants.entry(id, index, bytes) {
                Ok(true) => {
                    let voters = &inner.invariants.voters;
                    let copies = voters.iter().filter(|id| durable[*id] >= Some(index)).count();
                    // A later entry that adds or removes a voter counts at once. Its majority has at least half of these.
                    let needed = if self.shape.spares.is_empty() {
                        voters.len() / 2 + 1
                    } else {
                        voters.len().div_ceil(2)
                    };
                    if copies < needed {
                        inner.violation(format!("index {index} is applied and durable only at {durable:?}"));
                    }
                }
                Ok(false) => {}
                Err(what) => inner.violation(what),
            }
        }
        if ahead_ms > AHEAD_MAX_MS + inner.invariants.accepted_step_ms {
            inner.violation(format!("state time is {ahead_ms} ms ahead of every good clock"));
        }
        let checked = inner.invariants.state(&format!("node {id}"), header.index, Fingerprint::of(&header));
        inner.check(checked);
    }
}
