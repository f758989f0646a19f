//! Fills in the report of the running drill, and gives it to all nodes.

use super::{DrillError, DrillRunner, probes::Probes};
use operations::{DateTime, DrillReport, Milestone};
use registry::{Actor, Backend, Command, Outcome, SvTrid, cluster::drill_results::DrillRecord};

impl DrillRunner {
    pub(super) fn update_report(&self, change: impl FnOnce(&mut DrillReport)) {
        if let Some(report) = &mut *self.last.lock() {
            change(report);
        }
    }

    /// Records an event.
    pub(super) fn record_milestone(&self, what: &str, probe: &Probes) {
        self.update_report(|report| {
            probe.fill_report(report);
            let at_ms = Some(probe.now_ms());
            match report.moments.iter_mut().find(|milestone| milestone.what == what) {
                Some(milestone) => milestone.at_ms = at_ms,
                None => report.moments.push(Milestone { what: what.to_owned(), at_ms }),
            }
        });
    }

    /// Records the event with which a fault begins in these nodes.
    pub(super) fn record_fault(&self, nodes: &[u64], what: &str, probe: &Probes) {
        self.update_report(|report| report.affected_nodes.extend(nodes));
        self.record_milestone(what, probe);
    }

    /// Records the present leader, if it is a new one.
    pub(super) fn record_successor(&self, old_leader: u64) {
        let successor = self.cluster.leader().filter(|id| *id != old_leader);
        self.update_report(|report| report.successor = successor);
    }

    pub(super) fn record_write_check(&self, node: u64, has_all_writes: Option<bool>) {
        self.update_report(|report| {
            if let Some(node) = report.nodes.iter_mut().find(|it| it.id == node) {
                node.has_all_writes = has_all_writes;
            }
        });
    }

    pub(super) fn record_verdict(&self, probe: &Probes, problems: &[DrillError]) {
        self.update_report(|report| {
            probe.fill_report(report);
            report.problems.extend(problems.iter().map(ToString::to_string));
            let all_reached = report.moments.iter().all(|milestone| milestone.at_ms.is_some());
            report.passed = all_reached && report.failed_writes == 0 && report.problems.is_empty();
            tracing::warn!(
                kind = %report.kind,
                passed = report.passed,
                write_gap_ms = report.write_gap_ms,
                "the drill is over"
            );
        });
    }

    /// Gives the report to all nodes. The drill itself doesn't depend on it.
    pub(super) async fn replicate_report(&self) {
        if let Err(reason) = self.store_report(0).await {
            tracing::warn!(%reason, "other nodes don't have the report of this drill");
        }
    }

    /// Stores the report as it is now, in a write that is larger by `padding_bytes`. Unlike the writes of the probe, this
    /// one has a row in the journal, which can be looked up by the returned svTRID.
    pub(super) async fn store_report(&self, padding_bytes: usize) -> Result<SvTrid, DrillError> {
        let report = self.last().unwrap_or_default();
        let began = report.began.map_or_else(|| self.cluster.now(), |DateTime(began)| began);
        let mut drill = report.to_record();
        // A zero is encoded as one byte.
        drill.write_rate.resize(drill.write_rate.len() + padding_bytes, 0);
        let command = Command::DrillRecord(Box::new(DrillRecord { began, drill }));

        let by = self.started_by.lock().clone();
        let svtrid = self.svtrids.next();
        let outcome = self.cluster.submit(command.clone(), by, svtrid).await;
        if !matches!(outcome.map_err(DrillError::WriteFailed)?, Outcome::Refused(_)) {
            return Ok(svtrid);
        }

        // The user has lost the permission meanwhile. Without a result, the drill would seem to run for ever.
        let svtrid = self.svtrids.next();
        self.cluster.submit(command, Actor::System, svtrid).await.map_err(DrillError::WriteFailed)?;
        Ok(svtrid)
    }
}
