//! Nodes ask each other for their health. It travels as JSON, so that later versions can add fields.

use super::Fleet;
use crate::health::{
    consensus_report,
    query_rates::SERVICES,
    recent_warnings::{self, WARNING_CHARS_MAX, WARNINGS_MAX, printable},
    resources,
};
use futures_util::future::join_all;
use job::{JobRegistry, JobSpec};
use operations::{
    cluster::{ConsensusReport, MemberState, NodeHealth},
    values::Open,
};
use raft::{AppRequestError, HEALTH_REQUEST, RaftRole, network::PeerCallError};
use std::{
    collections::BTreeSet,
    convert::Infallible,
    sync::Arc,
    time::{Duration, Instant},
};

/// How long a member may take to report its status.
pub(super) const STATUS_TIMEOUT: Duration = Duration::from_millis(500);
const SPEC: JobSpec = JobSpec { every: Duration::from_secs(2), ..JobSpec::DEFAULT };
const HASH_CHARS: usize = 16;

/// The second byte of a request.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    Brief = 0,
    WithWarnings = 1,
}

#[derive(Default)]
pub(super) struct LastContact {
    pub label: Option<String>,
    pub has_timed_out: bool,
}

impl Fleet {
    /// The response to [`HEALTH_REQUEST`]. An edge gets nothing from this node's log.
    pub fn handle_health_request(&self, role: RaftRole, request: &[u8]) -> serde_json::Result<Vec<u8>> {
        let is_asked = request.get(1) == Some(&(Detail::WithWarnings as u8));
        // Without warnings the report fits into one small packet, so it still arrives to say that large ones don't.
        let has_warnings = is_asked && role != RaftRole::Edge && self.cluster.health().stuck_links.is_empty();
        serde_json::to_vec(&self.own_health(if has_warnings { Detail::WithWarnings } else { Detail::Brief }))
    }

    fn own_health(&self, detail: Detail) -> NodeHealth {
        let replication = self.readiness.replication();
        let (disk_free_bytes, disk_size_bytes) = self.readiness.disk_space().unzip();
        let follows_file = !crate::public_settings::are_stored(&self.cluster.store().view());
        NodeHealth {
            state: self.readiness.state().into(),
            ready: Some(self.readiness.is_ready()),
            lag_ms: replication.map(|it| it.lag.as_millis() as u64),
            age_ms: replication.map(|it| it.age.as_millis() as u64),
            label: self.section().placement.label.clone(),
            prefer_leader: self.section().placement.prefer_leader,
            drill: self.drills.is_running(),
            disk_free_bytes,
            disk_size_bytes,
            memory_bytes: resources::resident_bytes(),
            queries_per_minute: self.state.lock().query_rates.per_minute(),
            warnings: if detail == Detail::WithWarnings { recent_warnings::all() } else { Vec::new() },
            consensus: Some(consensus_report(&self.cluster)),
            file_settings: follows_file.then(|| self.file.public_settings_hash()),
        }
    }

    /// `None` if the member is silent, or refuses the request, as it does while it starts.
    pub(super) async fn health_of(&self, id: u64, detail: Detail) -> Option<NodeHealth> {
        if id == self.cluster.id() {
            return Some(self.own_health(detail));
        }
        let response = self.cluster.request(id, vec![HEALTH_REQUEST, detail as u8], STATUS_TIMEOUT).await;

        let voters = self.cluster.voters();
        let mut state = self.state.lock();
        let contact = state.contacts.entry(id).or_default();
        contact.has_timed_out = matches!(
            response,
            Err(AppRequestError::Call(PeerCallError::Lost(_) | PeerCallError::Unreachable(_)))
        );
        let health = sanitize(serde_json::from_slice(&response.ok()?).ok()?, &voters);
        contact.label.clone_from(&health.label);
        Some(health)
    }

    /// Samples the counters. A node with a control panel also finds out whom its pages should not wait for.
    pub(super) async fn monitor(self: Arc<Fleet>, job_registry: JobRegistry) {
        let mut job = job_registry.register("fleet", SPEC);
        loop {
            let work = async {
                self.state.lock().query_rates.sample();
                self.state.lock().load_rates.sample(Instant::now());
                let members = self.cluster.status().members;
                self.state.lock().contacts.retain(|id, _| members.contains_key(id));
                if self.section().addresses.panel.is_some() {
                    join_all(members.into_keys().map(|id| self.health_of(id, Detail::Brief))).await;
                }
                Ok::<(), Infallible>(())
            };
            job.run(work).await;
            job.wait().await;
        }
    }
}

/// An edge runs anywhere, so its texts are not trusted.
fn sanitize(mut health: NodeHealth, voters: &BTreeSet<u64>) -> NodeHealth {
    health.state = health.state.known().unwrap_or(MemberState::Unknown).into();
    health.label = health.label.map(|label| printable(&label, config::LABEL_MAX));
    health.file_settings = health.file_settings.map(|hash| printable(&hash, HASH_CHARS));
    health.queries_per_minute.retain(|name, _| SERVICES.iter().any(|service| service.as_str() == name));
    health.warnings.truncate(WARNINGS_MAX);
    for warning in &mut health.warnings {
        warning.text = printable(&warning.text, WARNING_CHARS_MAX);
    }
    if let Some(report) = &mut health.consensus {
        sanitize_consensus(report, voters);
    }
    health
}

fn sanitize_consensus(report: &mut ConsensusReport, voters: &BTreeSet<u64>) {
    report.disk = report.disk.known().map(Open::from).unwrap_or_default();
    report.stuck_links.retain(|id| voters.contains(id));
    report.silent_links.retain(|id| voters.contains(id));
    report.overdue_ms.retain(|id, _| voters.contains(id));
    if let Some(stall) = &mut report.write_stall {
        stall.cause = stall.cause.known().map(Open::from).unwrap_or_default();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_cant_fill_a_page_or_steer_a_terminal() {
        let text = "\u{1b}[2J\n".repeat(500);
        let warning = serde_json::json!({"time": "2027-01-01T00:00:00Z", "text": text});
        let links = Vec::from_iter(0..5000);
        let consensus =
            serde_json::json!({"disk": text, "stuck_links": links, "write_stall": {"cause": text}});
        let mut report = serde_json::json!({"state": text, "label": text, "warnings": vec![warning; 99]});
        report["consensus"] = consensus;
        report["consensus"]["silent_links"] = links.into();
        let health = sanitize(serde_json::from_value(report).unwrap(), &BTreeSet::from([1, 2, 3]));
        let json = serde_json::to_string(&health).unwrap();
        assert!(json.len() < 4000 && !json.contains('\\'), "{json}");
    }
}
