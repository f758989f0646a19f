//! The connections between simulated nodes: one for each direction, opened by the first message that arrives. A killed
//! process closes its connections and refuses new ones. A machine without power does neither.

use super::{
    deterministic_runtime::Sim,
    shared_run_state::{Inner, Shape},
    simulated_machine::Machine,
};
use openraft::type_config::TypeConfigExt;
use raft::network::PeerService;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// After this time, TCP's keepalive ends a connection whose other end has vanished.
const KEEPALIVE_MS: u64 = 5_000;

/// From which node to which.
pub type Link = (u64, u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    Kill,
    PowerLoss,
}

#[derive(Default)]
pub struct Connections {
    /// The number of each open connection.
    open: BTreeMap<Link, u64>,
    opened: u64,
    /// How each node's last process ended.
    endings: BTreeMap<u64, Ending>,
    /// The distinct requests for votes: one for each candidate and term.
    pub candidacies: BTreeSet<Vec<u8>>,
}

impl Connections {
    pub fn number(&self, from: u64, to: u64) -> Option<u64> {
        self.open.get(&(from, to)).copied()
    }
}

impl Shape {
    /// The links from and to a node.
    pub fn links_of(&self, id: u64) -> Vec<Link> {
        let others = self.machines().filter(|other| *other != id);
        others.flat_map(|other| [(id, other), (other, id)]).collect()
    }
}

impl Inner {
    pub fn fast_failovers(&self) -> u64 {
        self.machines.values().map(Machine::fast_failovers).sum()
    }

    pub fn refuses(&self, from: u64, to: u64) -> bool {
        let is_killed =
            self.machines[&to].running.is_none() && self.connections.endings.get(&to) == Some(&Ending::Kill);
        is_killed || self.network.rejected.contains(&(from, to))
    }

    /// The number of the connection over which a message arrives. `None` if its sender's process has ended.
    pub fn connect(&mut self, (from, life): (u64, u64), to: u64) -> Option<u64> {
        let sender = &self.machines[&from];
        if sender.running.is_none() || sender.boots != life {
            return None;
        }
        if self.connections.number(from, to).is_none() {
            self.connections.opened += 1;
            self.connections.open.insert((from, to), self.connections.opened);
            let running = self.machines[&to].running.as_ref()?;
            let node = running.node.as_ref()?;
            running.group.clock.enter(|| node.connection_opened(from));
        }
        self.connections.number(from, to)
    }

    /// Closes connections once. The next message opens a new one.
    pub fn reset(&mut self, links: &[Link]) {
        self.note(format_args!("reset: {links:?}"));
        links.iter().for_each(|link| self.close(*link, false));
    }

    /// Closes connections and refuses new ones, until they are taken out of `network.rejected`.
    pub fn reject(&mut self, links: &[Link]) {
        self.note(format_args!("rejected: {links:?}"));
        self.network.rejected.extend(links);
        links.iter().for_each(|link| self.close(*link, false));
    }

    pub fn end_connections_of(&mut self, id: u64, ending: Ending) {
        self.connections.endings.insert(id, ending);
        self.shape.links_of(id).into_iter().for_each(|link| self.close(link, ending == Ending::PowerLoss));
    }

    /// The receiver learns of it after the network's delay, or by keepalive if no packet tells it.
    fn close(&mut self, (from, to): Link, is_silent: bool) {
        if self.connections.open.remove(&(from, to)).is_none() {
            return;
        }
        let is_silent = is_silent || self.network.cut.contains(&(from, to));
        let after_ms = if is_silent { KEEPALIVE_MS } else { self.rng.between(0, self.network.delay_ms) };
        let Some(running) = &self.machines[&to].running else { return };
        let Some(node) = running.node.clone() else { return };
        drop(running.group.spawn(async move {
            Sim::sleep(Duration::from_millis(after_ms)).await;
            node.connection_closed(from);
        }));
    }
}
