//! One drill at its observer, from its first record to its verdict.

use super::{
    DrillRunner,
    disturbance::{Disturbance, Treatment},
    error::DrillError,
    host::DrillHost,
    milestones,
    patience::{STEP_TIMEOUT, repeat},
    plan::DrillPlan,
    probes::Probes,
    problem::{Finding, Problem},
    requests::{DrillRequest, NodeStatus},
    verdict::Evidence,
};
use futures_util::future::join_all;
use operations::cluster::{ClusterStatus, DrillKind, DrillNodeReport, DrillReport};
use parking_lot::Mutex;
use registry::{Actor, SvTrid, Timestamp, cluster::drill_results::DrillRecord};
use std::{collections::BTreeMap, convert::Infallible, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};

/// How long to write before the first step, and after the last.
const MARGIN: Duration = Duration::from_secs(1);
/// How often the report of a running drill is brought up to date.
const REPORT_INTERVAL: Duration = Duration::from_millis(250);
/// How long all steps together may take. Only scrubs and a restore can come near it.
const SCENARIO_TIMEOUT: Duration = Duration::from_hours(2);
/// How long the observer tries to store the result. After that, the leader fetches it.
const RESULT_TIMEOUT: Duration = Duration::from_secs(10);

pub struct DrillRun {
    pub runner: Arc<DrillRunner>,
    pub plan: DrillPlan,
    pub probes: Probes,
    /// The key of its record.
    began: Timestamp,
    disturbances: Mutex<BTreeMap<u64, Disturbance>>,
}

impl DrillRun {
    /// Plans a drill, takes the lock, and starts the probes.
    pub async fn begin(
        runner: Arc<DrillRunner>,
        kind: DrillKind,
        by: Actor,
        status: ClusterStatus,
    ) -> Result<DrillRun, DrillError> {
        let nodes: Vec<DrillNodeReport> = status.members.iter().map(DrillNodeReport::of).collect();
        let (plan, targets) = Box::pin(runner.plan(kind, status)).await?;

        let mut report = DrillReport {
            kind,
            watched_by: runner.host.id(),
            running: true,
            moments: milestones::expected(&plan),
            nodes,
            ..DrillReport::default()
        };
        let began = runner.take_lock(&mut report, &by).await?;
        *runner.own.lock() = Some(report);
        tracing::warn!(%kind, "a drill begins, and is watched from here");

        let probes = Probes::start(&runner.host, targets);
        Ok(DrillRun { runner, plan, probes, began, disturbances: Mutex::default() })
    }

    pub async fn run(mut self) {
        let mut findings = tokio::select! {
            biased;
            findings = self.cause_fault_and_recover() => findings,
            never = self.follow_probes() => match never {},
        };
        self.probes.finish().await;
        self.update_report(|report| self.probes.fill_report(report));

        // However the steps have ended, a lost write must show.
        let checked = Box::pin(self.check_writes()).await;
        let at_ms = Some(self.probes.now_ms());
        findings.extend(checked.into_iter().map(|problem| Finding { problem, at_ms }));
        findings.extend(self.probes.writes.finding(self.host().id()));
        findings.extend(self.plan.nodes.keys().filter_map(|node| self.probes.queries.finding(*node)));

        if !findings.is_empty() {
            let nodes = Vec::from_iter(self.plan.nodes.keys().copied());
            join_all(nodes.into_iter().map(|node| self.look_for_disturbance(node))).await;
        }
        self.end(findings).await;
    }

    async fn cause_fault_and_recover(&self) -> Vec<Finding> {
        let leader = self.host().leader();
        sleep(MARGIN).await;
        let result = timeout(SCENARIO_TIMEOUT, Box::pin(self.run_scenario())).await;
        let result = result.unwrap_or_else(|_| Err(DrillError::TooLong(self.host().id()).into()));

        // A drill that the leader has ended must not disturb what has begun since.
        let lock = self.runner.ensure_holds_lock(&self.host().view(), self.began);
        if result.is_err() && !matches!(lock, Err(DrillError::Ended(_))) {
            self.end_faults().await;
        }
        let mut handed_back = Ok(());
        if let Some(leader) = leader
            && lock.is_ok()
        {
            let limit = if result.is_ok() { STEP_TIMEOUT } else { Duration::ZERO };
            handed_back = self.hand_back(leader, limit).await;
        }

        sleep(MARGIN).await;
        match result.and(handed_back) {
            Ok(()) => Vec::new(),
            Err(problem) => vec![Finding { problem, at_ms: None }],
        }
    }

    /// A node that has just recovered may need several attempts.
    async fn hand_back(&self, node: u64, limit: Duration) -> Result<(), Problem> {
        let attempt = || async move {
            self.host().transfer_leader(node).await.map_err(|cause| DrillError::Handover { node, cause })
        };
        repeat(limit, attempt).await.map_err(Problem::of_handover)
    }

    /// Returns when the affected nodes answer again.
    pub async fn end_faults(&self) {
        let end = |node: u64| repeat(STEP_TIMEOUT, move || self.runner.send(node, DrillRequest::End));
        // Ignore errors: the faults also end by themselves.
        join_all(self.affected().into_iter().map(end)).await;
    }

    /// Keeps the report current, and reads the log before it can be purged.
    async fn follow_probes(&self) -> Infallible {
        loop {
            sleep(REPORT_INTERVAL).await;
            self.update_report(|report| self.probes.fill_report(report));
            // Ignore errors: the last reading meets them again.
            drop(self.probes.writes.ledger.read_log().await);
        }
    }

    /// The result shows only after the lock is released, so that whoever sees it can go on with maintenance.
    async fn end(&self, findings: Vec<Finding>) {
        let mut core_nodes = self.plan.voters.clone();
        core_nodes.insert(self.host().id());
        let disturbances = self.disturbances.lock().clone();
        let mut report = self.report();
        Evidence { findings, disturbances, core_nodes }.conclude(&mut report);

        let record = DrillRecord { began: self.began, drill: report.to_record() };
        let stored = repeat(RESULT_TIMEOUT, || self.runner.store(record.clone(), Actor::System)).await;
        if let Err(reason) = stored {
            tracing::warn!(%reason, "the result of this drill is not stored yet");
        }

        tracing::warn!(
            kind = %report.kind,
            passed = report.passed,
            not_run = report.not_run,
            write_gap_ms = report.write_gap_ms,
            "the drill is over"
        );
        *self.runner.own.lock() = Some(report);
    }

    pub fn host(&self) -> &dyn DrillHost {
        &*self.runner.host
    }

    pub fn report(&self) -> DrillReport {
        self.runner.own.lock().clone().unwrap_or_default()
    }

    pub fn update_report(&self, change: impl FnOnce(&mut DrillReport)) {
        if let Some(report) = &mut *self.runner.own.lock() {
            change(report);
        }
    }

    pub fn affected(&self) -> Vec<u64> {
        self.runner.own.lock().as_ref().map(|report| report.affected_nodes.clone()).unwrap_or_default()
    }

    pub fn record_milestone(&self, what: &str) {
        self.update_report(|report| {
            self.probes.fill_report(report);
            if let Some(milestone) = report.moments.iter_mut().find(|milestone| milestone.what == what) {
                milestone.at_ms = Some(self.probes.now_ms());
            }
        });
    }

    pub async fn ensure_holds_lock(&self) -> Result<(), DrillError> {
        self.runner.ensure_holds_lock(&self.runner.current_view().await?, self.began)
    }

    /// Stores the report as it is now, in a write that is larger by `padding_bytes`.
    pub async fn store_progress(&self, padding_bytes: usize) -> Result<SvTrid, DrillError> {
        self.ensure_holds_lock().await?;
        let mut drill = self.report().to_record();
        // A zero is encoded as one byte.
        drill.write_rate.resize(drill.write_rate.len() + padding_bytes, 0);
        self.runner.store(DrillRecord { began: self.began, drill }, Actor::System).await
    }

    /// Asks a node once. Each status is searched for a disturbance, because a restart would wipe out its signs.
    pub async fn ask(&self, node: u64, request: DrillRequest) -> Result<NodeStatus, DrillError> {
        let status = self.runner.ask(node, request).await?;
        let is_affected = self.affected().contains(&node);
        let treatment = Treatment { is_affected, has_slowed_disk: self.plan.kind == DrillKind::SlowDisk };
        if let Some(before) = self.plan.nodes.get(&node)
            && let Some(disturbance) = Disturbance::between(&before.status, &status, treatment)
        {
            self.disturbances.lock().insert(node, disturbance);
        }
        Ok(status)
    }

    async fn look_for_disturbance(&self, node: u64) {
        let Err(error) = self.ask(node, DrillRequest::Status).await else { return };
        let may_have_crashed_from_fault = error.is_process_gone() && self.affected().contains(&node);
        if !may_have_crashed_from_fault {
            self.disturbances.lock().entry(node).or_insert(Disturbance::Silent);
        }
    }
}

impl Drop for DrillRun {
    /// Ends the report after a panic too. The leader then stores it.
    fn drop(&mut self) {
        self.update_report(|report| {
            if report.running {
                report.abandon();
            }
        });
    }
}
