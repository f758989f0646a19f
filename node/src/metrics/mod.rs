//! The node's own metrics: consensus, log, state. `net::metrics` has those of the services.
//!
//! The values for consensus are read only when Prometheus asks for them.
//!
//! The other files of this folder have the metrics of one subject each. They may not know jobs or servers.

pub(crate) mod audience;
pub(crate) mod cases;
pub(crate) mod defects;
pub(crate) mod mail;
pub(crate) mod mass_changes;
pub(crate) mod pending_creates;
pub(crate) mod registrars;
pub(crate) mod zones;

use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{
        MetricType,
        counter::{ConstCounter, Counter},
        family::Family,
        gauge::{ConstGauge, Gauge},
        histogram::Histogram,
    },
    registry::{Registry, Unit},
};
use raft::{ApplyStats, BackpressureStats, RaftStatus, RefusedWrites};
use registry::Timestamp;
use std::{collections::BTreeMap, fmt, sync::Arc, time::Duration};
use storage::StoreStats;

/// Values that the node measures itself. Clones share them.
#[derive(Clone, Debug)]
pub struct NodeMetrics {
    fsync: Histogram,
    apply: Histogram,
    entries: Counter,
    flush: Histogram,
    rows: Counter,
    differing: Gauge,
    repaired: Gauge,
    scrubbed: Gauge,
    data_checked: Gauge,
    data_findings: Gauge,
    internal: Counter,
    invoices_waiting: Gauge,
    invoices_overdue: Gauge,
    payments_unassigned: Gauge,
    certificates: Family<Label, Gauge>,
    renewals: Family<Label, Gauge>,
    domains: Family<Label, Gauge>,
    backups: Family<Label, Gauge>,
    backups_failing: Family<Label, Gauge>,
    backup_interval: Gauge,
    backup_gap: Gauge,
    backup_forked: Gauge,
}

/// A name and its value.
type Label = [(&'static str, String); 1];

impl NodeMetrics {
    pub fn register(registry: &mut Registry) -> NodeMetrics {
        let seconds =
            || Histogram::new([0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 0.5, 2.0]);
        let metrics = NodeMetrics {
            fsync: seconds(),
            apply: seconds(),
            entries: Counter::default(),
            flush: Histogram::new([0.01, 0.05, 0.1, 0.5, 1.0, 2.0, 5.0, 10.0]),
            rows: Counter::default(),
            differing: Gauge::default(),
            repaired: Gauge::default(),
            scrubbed: Gauge::default(),
            data_checked: Gauge::default(),
            data_findings: Gauge::default(),
            internal: Counter::default(),
            invoices_waiting: Gauge::default(),
            invoices_overdue: Gauge::default(),
            payments_unassigned: Gauge::default(),
            certificates: Family::default(),
            renewals: Family::default(),
            domains: Family::default(),
            backups: Family::default(),
            backups_failing: Family::default(),
            backup_interval: Gauge::default(),
            backup_gap: Gauge::default(),
            backup_forked: Gauge::default(),
        };
        metrics.describe(registry);
        metrics
    }

    pub fn set_last_repair(&self, at: Option<std::time::SystemTime>) {
        let since_epoch = at.and_then(|at| at.duration_since(std::time::UNIX_EPOCH).ok());
        self.repaired.set(since_epoch.unwrap_or_default().as_secs().cast_signed());
    }

    fn describe(&self, registry: &mut Registry) {
        let mut timed = |name, help, histogram: &Histogram| {
            registry.register_with_unit(name, help, Unit::Seconds, histogram.clone());
        };
        timed("namingo_log_fsync", "Time of one durable write of the log", &self.fsync);
        timed("namingo_apply", "Time to apply one batch of entries", &self.apply);
        timed("namingo_drain", "Time to make one generation of the state durable", &self.flush);

        registry.register("namingo_applied_entries", "Log entries applied", self.entries.clone());
        registry.register("namingo_drained_rows", "Rows made durable", self.rows.clone());
        registry.register(
            "namingo_internal_outcomes",
            "Commands that met a defect of the registry: look into the log",
            self.internal.clone(),
        );
        registry.register(
            "namingo_nodes_differing",
            "Nodes whose state differed from the majority's, or without one from each other's, when this leader compared them last; 0 where this node does not lead",
            self.differing.clone(),
        );
        registry.register_with_unit(
            "namingo_state_repaired_timestamp",
            "When this node last replaced a damaged state file, as Unix time; 0 if never. Drills don't count",
            Unit::Seconds,
            self.repaired.clone(),
        );
        registry.register_with_unit(
            "namingo_state_scrub_completed_timestamp",
            "When this node last verified its whole state file, as Unix time; 0 until the first scrub after a start ends",
            Unit::Seconds,
            self.scrubbed.clone(),
        );
        self.register_data_check(registry);

        registry.register_with_unit(
            "namingo_certificate_expiry",
            "When a certificate that this node uses ends, as Unix time",
            Unit::Seconds,
            self.certificates.clone(),
        );
        registry.register_with_unit(
            "namingo_certificate_renewal_due",
            "When a certificate should be renewed, as Unix time",
            Unit::Seconds,
            self.renewals.clone(),
        );
        registry.register(
            "namingo_domains",
            "Registered domains of a TLD, counted now and then",
            self.domains.clone(),
        );

        registry.register_with_unit(
            "namingo_backup_time",
            "Up to when the registry is backed up, as Unix time, by its last whole state or by the log behind it; only the leader reports it",
            Unit::Seconds,
            self.backups.clone(),
        );
        registry.register(
            "namingo_backup_failing",
            "Whether the last try to back up the whole state or the log, to prune old backups, or to check them, failed (1) or not (0); only the leader reports it",
            self.backups_failing.clone(),
        );
        registry.register_with_unit(
            "namingo_backup_interval",
            "The configured time between two backups of the whole state; 0 without backups",
            Unit::Seconds,
            self.backup_interval.clone(),
        );
        registry.register_with_unit(
            "namingo_backup_last_gap",
            "When this node, as the leader, last found a hole in the archived log or lost its end, as Unix time; 0 if never",
            Unit::Seconds,
            self.backup_gap.clone(),
        );
        registry.register(
            "namingo_backup_forked",
            "Whether another history or cluster competes with this node's, and its own is not chosen (1) or not (0)",
            self.backup_forked.clone(),
        );

        registry.register(
            "namingo_invoices_waiting",
            "Accounts whose invoice day has come, but whose invoice needs attention; only the leader reports it",
            self.invoices_waiting.clone(),
        );
        let help = "Invoices that are not paid after their due date; only the leader reports it";
        registry.register("namingo_invoices_overdue", help, self.invoices_overdue.clone());
        let help = "Transactions from bank statements that wait for staff; only the leader reports it";
        registry.register("namingo_payments_unassigned", help, self.payments_unassigned.clone());
    }

    /// `ends` is in seconds of Unix time. `None` is ignored.
    pub fn set_certificate_expiry(&self, certificate: &'static str, ends: Option<i64>) {
        if let Some(ends) = ends {
            self.certificates.get_or_create(&[("certificate", certificate.to_owned())]).set(ends);
        }
    }

    pub fn set_renewal_due(&self, certificate: &'static str, due_s: i64) {
        self.renewals.get_or_create(&[("certificate", certificate.to_owned())]).set(due_s);
    }

    pub fn set_domain_count(&self, tld: &str, count: i64) {
        self.domains.get_or_create(&[("zone", tld.to_owned())]).set(count);
    }

    /// Records up to which time the registry can be restored. `what` is the last full backup or the log.
    pub fn set_backup_time(&self, what: &'static str, until: Timestamp) {
        self.backups.get_or_create(&[("what", what.to_owned())]).set(until.0 / 1000);
    }

    /// Records whether the last try of a backup failed. `what` is as in [`NodeMetrics::set_backup_time`], `prune`
    /// or `check`.
    pub fn set_backup_failing(&self, what: &'static str, fails: bool) {
        self.backups_failing.get_or_create(&[("what", what.to_owned())]).set(fails.into());
    }

    /// Uses the machine's clock, because Prometheus compares the value with its own.
    pub fn set_backup_gap_found(&self) {
        self.backup_gap.set(std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().cast_signed());
    }

    pub fn set_backup_forked(&self, is_forked: bool) {
        self.backup_forked.set(is_forked.into());
    }

    pub fn set_backup_interval(&self, hours: u32) {
        self.backup_interval.set(i64::from(hours) * 3600);
    }

    /// Uses the machine's clock, because Prometheus compares the value with its own.
    pub fn set_scrub_completed(&self) {
        self.scrubbed.set(std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().cast_signed());
    }

    fn register_data_check(&self, registry: &mut Registry) {
        registry.register_with_unit(
            "namingo_data_check_completed_timestamp",
            "When the newest data check of any node ended, as Unix time; 0 until this node knows of one",
            Unit::Seconds,
            self.data_checked.clone(),
        );
        registry.register(
            "namingo_data_check_findings",
            "How many findings the newest data check of any node had",
            self.data_findings.clone(),
        );
    }

    pub fn set_data_check(&self, ended: Timestamp, findings: u64) {
        self.data_checked.set(ended.0 / 1000);
        self.data_findings.set(i64::try_from(findings).unwrap_or(i64::MAX));
    }

    pub fn set_differing_nodes(&self, count: usize) {
        self.differing.set(i64::try_from(count).unwrap_or(i64::MAX));
    }

    pub fn set_receivables(&self, overdue: usize, unassigned: usize) {
        self.invoices_overdue.set(i64::try_from(overdue).unwrap_or(i64::MAX));
        self.payments_unassigned.set(i64::try_from(unassigned).unwrap_or(i64::MAX));
    }

    /// Returns the number before.
    pub fn set_invoices_waiting(&self, count: usize) -> usize {
        let before = self.invoices_waiting.set(i64::try_from(count).unwrap_or(i64::MAX));
        usize::try_from(before).unwrap_or_default()
    }

    /// Forgets what only a leader knows when this node stops leading. The next leader finds it out by itself.
    pub fn set_leader(&self, is_leader: bool) {
        if !is_leader {
            self.differing.set(0);
            self.invoices_waiting.set(0);
            self.set_receivables(0, 0);
            self.backups_failing.clear();
        }
    }

    pub fn observe_fsync(&self, elapsed: Duration) {
        self.fsync.observe(elapsed.as_secs_f64());
    }

    pub fn observe_apply(&self, batch: ApplyStats) {
        self.apply.observe(batch.took.as_secs_f64());
        self.entries.inc_by(batch.entries as u64);
        self.internal.inc_by(batch.internal as u64);
    }

    pub fn observe_flush(&self, rows: usize, elapsed: Duration) {
        self.flush.observe(elapsed.as_secs_f64());
        self.rows.inc_by(rows as u64);
    }
}

/// Values that are read from consensus and from the state's memory.
#[derive(Clone, Debug)]
pub struct NodeStats {
    pub status: RaftStatus,
    /// Whether there is a leader with a majority.
    pub has_quorum: bool,
    /// The result of `/readyz`.
    pub ready: bool,
    /// The free and the whole space of the disk with this node's files, in bytes.
    pub disk: Option<(u64, u64)>,
    pub memory: StoreStats,
    /// The memory of this process, and that of its machine or container. 0 if the system doesn't tell.
    pub resident_bytes: u64,
    pub machine_bytes: u64,
    pub writes: BackpressureStats,
    pub fast_failovers: u64,
    pub log_lines_lost: u64,
}

pub type ReadStats = Arc<dyn Fn() -> NodeStats + Send + Sync>;

/// Exports these values whenever Prometheus asks for them.
pub struct RaftCollector(pub ReadStats);

impl fmt::Debug for RaftCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RaftCollector")
    }
}

impl Collector for RaftCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        let stats = (self.0)();
        encode_memory(&mut encoder, &stats)?;
        let NodeStats { status: s, has_quorum, ready, disk, memory, writes, .. } = stats;
        let das_index = memory.fingerprints.unwrap_or_default();

        // A leader that is cut off may still think that it leads, so it counts only with a quorum.
        let is_leader = u64::from(has_quorum && s.leader == Some(s.id));
        let (disk_free, disk_size) = disk.unwrap_or_default();

        let gauges = [
            ("namingo_ready", "Whether this node is ready, as /readyz says (1) or not (0)", u64::from(ready)),
            ("namingo_raft_is_leader", "Whether this node leads (1) or not (0)", is_leader),
            (
                "namingo_raft_has_quorum",
                "Whether a leader with a majority is heard of (1) or not (0)",
                u64::from(has_quorum),
            ),
            ("namingo_raft_leader_id", "The leader as this node knows it, 0 for none", s.leader.unwrap_or(0)),
            ("namingo_raft_term", "The current term", s.term),
            ("namingo_raft_last_log_index", "The last entry in the log", s.last_log),
            ("namingo_raft_commit_index", "The last entry known to be committed", s.committed),
            ("namingo_raft_applied_index", "The last entry applied", s.applied),
            ("namingo_raft_drained_index", "The last entry whose effect is in the state file", s.flushed),
            ("namingo_raft_purged_index", "The last entry that is purged from the log", s.purged),
            (
                "namingo_disk_full",
                "Whether a write of this node waits for room on its disk (1) or not (0)",
                u64::from(s.disk_full),
            ),
            ("namingo_disk_free_bytes", "Free space on the disk with this node's files", disk_free),
            ("namingo_disk_size_bytes", "The size of that disk", disk_size),
            (
                "namingo_clock_wrong",
                "Whether this node can't lead because of its clock (1) or not (0)",
                u64::from(s.clock.is_wrong()),
            ),
            ("namingo_raft_members", "Nodes in the cluster", s.members.len() as u64),
            ("namingo_memory_rows", "Rows in memory that wait to be drained", unflushed_rows(&memory)),
            (
                "namingo_memory_bytes",
                "What the rows of the active generation take",
                memory.active_bytes as u64,
            ),
            (
                "namingo_outcomes_bytes",
                "What the outcomes of commands take that are remembered for three minutes",
                memory.volatile_bytes as u64,
            ),
            (
                "namingo_writes_under_way",
                "Writes of registrars whose outcome is awaited here",
                writes.in_progress,
            ),
            ("namingo_writes_waiting", "Writes of registrars that wait here for room", writes.waiting),
            (
                "namingo_proposals_under_way",
                "Proposals that this node has before it as leader",
                writes.proposals,
            ),
            (
                "namingo_das_fingerprints",
                "Domains, reserved labels and TLDs that are found in memory, 0 while the state file is read for them",
                das_index.keys as u64,
            ),
            ("namingo_das_fingerprint_bytes", "The memory that they take", das_index.bytes as u64),
        ];
        for (name, help, value) in gauges {
            encode_gauge(&mut encoder, name, help, value)?;
        }

        encode_build_info(&mut encoder)?;
        encode_checksum_time(&mut encoder, memory.checksum_time)?;
        encode_node_info(&mut encoder, &s)?;
        encode_clock_offsets(&mut encoder, &s.offsets)?;
        encode_refused_writes(&mut encoder, writes.refused)?;
        encode_fast_failovers(&mut encoder, stats.fast_failovers)?;
        let help = "Log lines that were dropped because their reader stalled";
        encode_dropped_lines(&mut encoder, help, stats.log_lines_lost)?;

        let help = "State time: how fresh this node's answers are, as Unix time";
        encode_seconds(&mut encoder, "namingo_state_time", help, s.state_time.0 as f64 / 1000.0)?;
        let oldest = memory.oldest_snapshot.map_or(0.0, |age| age.as_secs_f64());
        let help = "Age of the oldest snapshot being read: the pages that it pins can't be used again";
        encode_seconds(&mut encoder, "namingo_oldest_snapshot_age", help, oldest)
    }
}

fn encode_memory(encoder: &mut DescriptorEncoder<'_>, stats: &NodeStats) -> fmt::Result {
    let help = "The memory that this process holds; 0 if the system doesn't tell";
    encode_gauge(encoder, "namingo_resident_memory_bytes", help, stats.resident_bytes)?;
    let help = "The memory of its machine or container; 0 if the system doesn't tell";
    encode_gauge(encoder, "namingo_machine_memory_bytes", help, stats.machine_bytes)
}

fn encode_build_info(encoder: &mut DescriptorEncoder<'_>) -> fmt::Result {
    let help = "Always 1; the label says which version runs";
    let mut family = encoder.encode_descriptor("namingo_build_info", help, None, MetricType::Gauge)?;
    ConstGauge::new(1_i64).encode(family.encode_family(&[("version", env!("CARGO_PKG_VERSION"))])?)
}

/// Says which node of the cluster this is, because Prometheus only knows its address.
fn encode_node_info(encoder: &mut DescriptorEncoder<'_>, status: &RaftStatus) -> fmt::Result {
    let help = "Always 1; the labels say which node this is, and its role";
    let mut family = encoder.encode_descriptor("namingo_node_info", help, None, MetricType::Gauge)?;
    let role = status.members.get(&status.id).map_or_else(|| "none".to_owned(), |own| own.role.to_string());
    ConstGauge::new(1_i64).encode(family.encode_family(&[("node", status.id.to_string()), ("role", role)])?)
}

fn encode_clock_offsets(encoder: &mut DescriptorEncoder<'_>, offsets: &BTreeMap<u64, i64>) -> fmt::Result {
    let help = "How far the clock of another voter is ahead of this node's";
    let unit = Some(&Unit::Seconds);
    let mut family = encoder.encode_descriptor("namingo_clock_difference", help, unit, MetricType::Gauge)?;
    for (node, ms) in offsets {
        ConstGauge::new(*ms as f64 / 1000.0).encode(family.encode_family(&[("node", node.to_string())])?)?;
    }
    Ok(())
}

fn encode_refused_writes(encoder: &mut DescriptorEncoder<'_>, refused: RefusedWrites) -> fmt::Result {
    let help = "Writes that found no room in time and were not proposed";
    let mut family = encoder.encode_descriptor("namingo_writes_refused", help, None, MetricType::Counter)?;
    for (reason, count) in [("node", refused.node), ("leader", refused.leader), ("memory", refused.memory)] {
        ConstCounter::new(count).encode(family.encode_family(&[("reason", reason)])?)?;
    }
    Ok(())
}

fn encode_checksum_time(encoder: &mut DescriptorEncoder<'_>, time: Duration) -> fmt::Result {
    let help = "Time that reads and writes of the state file have spent on checksums";
    let unit = Some(&Unit::Seconds);
    let family = encoder.encode_descriptor("namingo_state_checksum", help, unit, MetricType::Counter)?;
    ConstCounter::new(time.as_secs_f64()).encode(family)
}

fn encode_dropped_lines(encoder: &mut DescriptorEncoder<'_>, help: &str, lines: u64) -> fmt::Result {
    let family = encoder.encode_descriptor("namingo_log_lines_lost", help, None, MetricType::Counter)?;
    ConstCounter::new(lines).encode(family)
}

fn encode_fast_failovers(encoder: &mut DescriptorEncoder<'_>, elections: u64) -> fmt::Result {
    let help = "Elections that this node started because the leader's process was gone";
    let counter = ConstCounter::new(elections);
    counter.encode(encoder.encode_descriptor(
        "namingo_raft_fast_failovers",
        help,
        None,
        counter.metric_type(),
    )?)
}

fn unflushed_rows(memory: &StoreStats) -> u64 {
    (memory.active_rows + memory.flushing_rows) as u64
}

pub fn encode_seconds(
    encoder: &mut DescriptorEncoder<'_>,
    name: &str,
    help: &str,
    value: f64,
) -> fmt::Result {
    let gauge = ConstGauge::new(value);
    gauge.encode(encoder.encode_descriptor(name, help, Some(&Unit::Seconds), gauge.metric_type())?)
}

pub fn encode_gauge(encoder: &mut DescriptorEncoder<'_>, name: &str, help: &str, value: u64) -> fmt::Result {
    let gauge = ConstGauge::new(i64::try_from(value).unwrap_or(i64::MAX));
    gauge.encode(encoder.encode_descriptor(name, help, None, gauge.metric_type())?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resets_leader_metrics_on_step_down() {
        let mut registry = Registry::default();
        let metrics = NodeMetrics::register(&mut registry);
        metrics.set_differing_nodes(2);
        metrics.set_backup_failing("log", true);
        let fails = |registry: &Registry| {
            net::metrics::exposition(registry).unwrap().contains("namingo_backup_failing{what=\"log\"} 1")
        };
        metrics.set_leader(true);
        assert!(metrics.differing.get() == 2 && fails(&registry));
        metrics.set_leader(false);
        assert!(metrics.differing.get() == 0 && !fails(&registry));
    }
}
