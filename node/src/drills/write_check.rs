//! Checks after a drill that no acknowledged write is missing.
//!
//! The observer looks up each write in the part of its own log that it has applied. Every other node must then have
//! applied as much. A voter or standby must also have the observer's history hash, which vouches for all earlier entries.

use super::{
    error::DrillError,
    host::HistoryPosition,
    patience::{STEP_TIMEOUT, repeat},
    probes::entries_after,
    problem::{Defect, Delay, Problem},
    run::DrillRun,
};
use futures_util::future::join_all;
use raft::HistoryHash;

impl DrillRun {
    /// Checks the nodes that were ready at the start.
    pub async fn check_writes(&self) -> Vec<Problem> {
        let index = match self.read_whole_log().await {
            Ok(index) => index,
            Err(problem) => return vec![problem],
        };
        let lost = self.probes.writes.ledger.missing();
        self.update_report(|report| report.lost_writes = Some(lost));

        let mut problems: Vec<Problem> = Vec::new();
        if lost > 0 {
            problems.push(Defect::WritesLost { node: self.host().id(), count: lost }.into());
        }

        let nodes = Vec::from_iter(self.plan.nodes.keys().copied());
        let results =
            join_all(nodes.clone().into_iter().map(|node| self.ensure_has_writes(node, index))).await;
        for (node, result) in nodes.into_iter().zip(results) {
            let has_all_writes = match &result {
                Ok(()) => Some(lost == 0),
                Err(Problem::Obstacle(_)) => None,
                Err(Problem::Delay { .. } | Problem::Defect(_)) => Some(false),
            };
            self.update_report(|report| {
                if let Some(row) = report.nodes.iter_mut().find(|row| row.id == node) {
                    row.has_all_writes = has_all_writes;
                }
            });
            problems.extend(result.err());
        }
        problems
    }

    /// Returns the index of the last entry.
    async fn read_whole_log(&self) -> Result<u64, Problem> {
        // This node first applies all that a leader has acknowledged.
        let has_caught_up = repeat(STEP_TIMEOUT, || self.runner.current_view()).await.is_ok();
        if !has_caught_up {
            return Err(Problem::Delay { node: self.host().id(), what: Delay::Write });
        }
        Ok(self.probes.writes.ledger.read_log().await?)
    }

    /// Checks that a node has applied the same entries as this one, up to `index` at least.
    async fn ensure_has_writes(&self, node: u64, index: u64) -> Result<(), Problem> {
        let theirs = self.wait_for_entry(node, index).await?;
        // An edge gets only the public part of each entry, so it has no history to compare.
        if self.plan.nodes.get(&node).is_some_and(|participant| participant.is_edge) {
            return Ok(());
        }

        let own = self.wait_for_entry(self.host().id(), theirs.index).await;
        let own = own.map_err(|_| DrillError::NotCompared { node, index: theirs.index })?;
        if self.hash_at(theirs.index, own).await? != theirs.hash {
            return Err(Defect::HistoryDiffers { node, index: theirs.index }.into());
        }
        Ok(())
    }

    /// This node's hash at an entry, from that at a later one.
    async fn hash_at(&self, index: u64, later: HistoryPosition) -> Result<HistoryHash, DrillError> {
        // The hash is a sum, so the later entries can be taken out in any order.
        let mut hash = later.hash;
        let mut removed_to = index;
        while removed_to < later.index {
            let entries = entries_after(self.host(), removed_to).await?;
            for (at, command) in entries.into_iter().take_while(|(at, _)| *at <= later.index) {
                hash = hash.before(HistoryHash::summand(at, command.as_ref()));
                removed_to = at;
            }
        }
        Ok(hash)
    }
}
