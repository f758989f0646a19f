//! The metrics that the public services share, and their text format.
//!
//! Label values come from fixed lists (`&'static str`, result codes). Names, addresses and registrars are never labels:
//! they would grow without bound and could reveal a secret. Metric names are written out in full so that they can be
//! searched for, so the `Registry` must not have a prefix.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use parking_lot::Mutex;
use prometheus_client::{
    encoding::{EncodeLabelSet, text},
    metrics::{counter::Counter, family::Family, gauge::Gauge},
    registry::{Registry, Unit},
};

use crate::histogram::DurationHistogram;
use words::words;

words! {
    /// A service of a node: four public ones, then those for the operator and for other nodes.
    pub enum Service {
        Epp = "epp",
        Whois = "whois",
        Das = "das",
        Rdap = "rdap",
        Admin = "admin",
        /// Metrics, health and readiness.
        Status = "metrics",
        /// The traffic between nodes.
        Peers = "peers",
        /// The zones for name servers.
        Dns = "dns",
        /// The control panel.
        Panel = "panel",
    }
}

words! {
    /// Why the server ended a connection that the client wanted to keep.
    pub enum CloseReason {
        /// The TLS handshake failed: another protocol, too slow, or a certificate that is not accepted.
        Handshake = "handshake",
        /// The input can't be parsed into requests.
        Malformed = "malformed",
        /// The client was silent, or did not complete its request in time.
        Idle = "idle",
        /// The client did not read its response in time.
        Stalled = "stalled",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct ServiceLabel {
    service: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct CloseLabel {
    service: &'static str,
    reason: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, EncodeLabelSet)]
struct QueryLabel {
    service: &'static str,
    answer: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct CommandResultLabel {
    verb: &'static str,
    code: u16,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct ReasonLabel {
    reason: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct CommandLabel {
    verb: &'static str,
}

/// Counters, gauges and histograms of the public services. Clones share them.
#[derive(Clone, Debug)]
pub struct Metrics {
    queries: Family<QueryLabel, Counter>,
    /// A family can't list its labels.
    query_labels: Arc<Mutex<BTreeSet<QueryLabel>>>,
    query_seconds: Family<ServiceLabel, DurationHistogram>,
    commands: Family<CommandResultLabel, Counter>,
    command_seconds: Family<CommandLabel, DurationHistogram>,
    refusals: Family<ReasonLabel, Counter>,
    local_checks: Counter,
    login_hashes: Counter,
    connections: Family<ServiceLabel, Gauge>,
    refused_connections: Family<ServiceLabel, Counter>,
    cut_connections: Family<CloseLabel, Counter>,
    waited_connections: Family<ServiceLabel, Counter>,
}

impl Metrics {
    /// Creates the metrics and adds them to `registry`.
    pub fn register(registry: &mut Registry) -> Metrics {
        let metrics = Metrics {
            queries: Family::default(),
            query_labels: Arc::default(),
            query_seconds: Family::default(),
            commands: Family::default(),
            command_seconds: Family::default(),
            refusals: Family::default(),
            local_checks: Counter::default(),
            login_hashes: Counter::default(),
            connections: Family::default(),
            refused_connections: Family::default(),
            cut_connections: Family::default(),
            waited_connections: Family::default(),
        };

        registry.register("namingo_queries", "Queries answered", metrics.queries.clone());
        registry.register_with_unit(
            "namingo_query",
            "Time from a complete query to its answer: with DAS for all names that came together, with DNS until a transfer is sent",
            Unit::Seconds,
            metrics.query_seconds.clone(),
        );

        registry.register("namingo_epp_commands", "EPP commands answered", metrics.commands.clone());
        registry.register_with_unit(
            "namingo_epp_command",
            "Time from a complete EPP frame to its answer",
            Unit::Seconds,
            metrics.command_seconds.clone(),
        );
        registry.register(
            "namingo_epp_refusals",
            "EPP commands that a rule of the registry refused",
            metrics.refusals.clone(),
        );
        registry.register(
            "namingo_epp_local_checks",
            "Domain checks answered without asking the leader",
            metrics.local_checks.clone(),
        );
        registry.register(
            "namingo_epp_login_hashes",
            "Password hashes computed to check logins",
            metrics.login_hashes.clone(),
        );

        registry.register("namingo_connections", "Open connections", metrics.connections.clone());
        registry.register(
            "namingo_connections_refused",
            "Connections refused because their source had too many",
            metrics.refused_connections.clone(),
        );
        registry.register(
            "namingo_connections_cut",
            "Connections ended because of malformed input or a timeout",
            metrics.cut_connections.clone(),
        );
        registry.register(
            "namingo_connections_waited",
            "Connections that had to wait because the connection limit was reached",
            metrics.waited_connections.clone(),
        );

        metrics.init_connection_counters();
        metrics
    }

    /// Starts the counters at 0. Otherwise a rate misses the first event.
    fn init_connection_counters(&self) {
        for service in Service::ALL {
            let label = ServiceLabel { service: service.as_str() };
            drop(self.refused_connections.get_or_create(&label));
            drop(self.waited_connections.get_or_create(&label));
            for close in CloseReason::ALL {
                let label = CloseLabel { service: service.as_str(), reason: close.as_str() };
                drop(self.cut_connections.get_or_create(&label));
            }
        }
    }

    /// Starts the EPP counters at 0: one for each command and result code, and one for each reason of a refusal.
    pub fn init_epp_counters(&self, commands: &[&'static str], codes: &[u16], reasons: &[&'static str]) {
        for command in commands {
            for code in codes {
                drop(self.commands.get_or_create(&CommandResultLabel { verb: command, code: *code }));
            }
        }
        for reason in reasons {
            drop(self.refusals.get_or_create(&ReasonLabel { reason }));
        }
    }

    /// Returns the counters for the responses of WHOIS, DAS, RDAP or zone transfers. Counting with them takes no lock.
    pub fn responses(&self, service: Service, labels: &[&'static str]) -> ResponseMetrics {
        let counter = |word: &&'static str| {
            let label = QueryLabel { service: service.as_str(), answer: word };
            self.query_labels.lock().insert(label.clone());
            (*word, self.queries.get_or_create_owned(&label))
        };
        let timing = self.query_seconds.get_or_create_owned(&ServiceLabel { service: service.as_str() });
        ResponseMetrics { counters: labels.iter().map(counter).collect(), timing }
    }

    /// How many queries a service has answered since the start.
    pub fn query_total(&self, service: Service) -> u64 {
        let labels = self.query_labels.lock();
        let own = labels.iter().filter(|label| label.service == service.as_str());
        own.map(|label| self.queries.get_or_create(label).get()).sum()
    }

    /// Returns a counter for the EPP commands of one session.
    pub fn commands(&self) -> CommandMetrics {
        CommandMetrics { metrics: self.clone(), known: Vec::new() }
    }

    /// Counts an EPP command that a rule refused. `reason` is the registry's word for the rule.
    pub fn record_refusal(&self, reason: &'static str) {
        self.refusals.get_or_create(&ReasonLabel { reason }).inc();
    }

    /// Counts a `domain:check` that did not wait for the leader.
    pub fn record_local_check(&self) {
        self.local_checks.inc();
    }

    /// Counts an EPP login whose password had to be hashed.
    pub fn record_login_hash(&self) {
        self.login_hashes.inc();
    }

    /// Counts a connection that was ended because of what its client did or failed to do.
    pub fn record_close(&self, service: Service, close: CloseReason) {
        self.cut_connections
            .get_or_create(&CloseLabel { service: service.as_str(), reason: close.as_str() })
            .inc();
    }

    pub fn connections(&self, service: Service) -> ConnectionGauge {
        ConnectionGauge(self.connections.get_or_create_owned(&ServiceLabel { service: service.as_str() }))
    }

    /// Counts a connection that was refused.
    pub fn record_refused(&self, service: Service) {
        self.refused_connections.get_or_create(&ServiceLabel { service: service.as_str() }).inc();
    }

    /// Counts a connection that had to wait because all slots were taken.
    pub(crate) fn record_waited(&self, service: Service) {
        self.waited_connections.get_or_create(&ServiceLabel { service: service.as_str() }).inc();
    }
}

/// One counter for each kind of response that a service gives, and the time that answers take.
#[derive(Clone, Debug)]
pub struct ResponseMetrics {
    counters: Vec<(&'static str, Counter)>,
    timing: DurationHistogram,
}

impl ResponseMetrics {
    /// Adds `answers` to the counter of `word`, which must be one of those passed to [`Metrics::responses`].
    pub fn count(&self, word: &'static str, answers: u64) {
        let counter = self.counters.iter().find(|(of, _)| *of == word);
        debug_assert!(counter.is_some(), "{word} is not a known answer");
        if let Some((_, counter)) = counter {
            counter.inc_by(answers);
        }
    }

    /// Records how long a response took.
    pub fn record_duration(&self, time: Duration) {
        self.timing.observe(time);
    }
}

/// Counts the EPP commands of a session. Only the first use of a counter takes a lock.
#[derive(Debug)]
pub struct CommandMetrics {
    metrics: Metrics,
    known: Vec<(CommandResultLabel, Counter, DurationHistogram)>,
}

impl CommandMetrics {
    pub fn count(&mut self, command: &'static str, code: u16, took: Duration) {
        let label = CommandResultLabel { verb: command, code };
        let at = self.known.iter().position(|(of, ..)| *of == label).unwrap_or_else(|| {
            let counter = self.metrics.commands.get_or_create_owned(&label);
            let timing = self.metrics.command_seconds.get_or_create_owned(&CommandLabel { verb: command });
            self.known.push((label, counter, timing));
            self.known.len() - 1
        });
        let (_, counter, timing) = &self.known[at];
        counter.inc();
        timing.observe(took);
    }
}

pub struct ConnectionGauge(Gauge);

impl ConnectionGauge {
    /// Counts a connection until the returned value is dropped.
    pub fn opened(&self) -> OpenConnection {
        self.0.inc();
        OpenConnection { gauge: self.0.clone() }
    }
}

/// An open connection in the gauge `namingo_connections`.
#[derive(Debug)]
pub struct OpenConnection {
    gauge: Gauge,
}

impl Drop for OpenConnection {
    fn drop(&mut self) {
        self.gauge.dec();
    }
}

/// The content type of [`exposition`].
pub const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Returns all metrics of `registry` in the Prometheus text format 0.0.4.
///
/// The client library writes OpenMetrics, where the metadata of a counter omits `_total`. The older format needs the
/// full name there, or tools see a metric without documentation. `# UNIT` and `# EOF` mean nothing in the older format
/// and are left out.
///
/// # Errors
/// A metric can't be written as text.
pub fn exposition(registry: &Registry) -> Result<String, std::fmt::Error> {
    let mut open_metrics = String::new();
    text::encode(&mut open_metrics, registry)?;
    let mut out = String::with_capacity(open_metrics.len());
    let mut lines = open_metrics.lines().peekable();
    while let Some(line) = lines.next() {
        let counter = |of: &str| of.starts_with("# TYPE ") && of.ends_with(" counter");
        if line.starts_with("# UNIT ") || line == "# EOF" {
            continue;
        } else if counter(line)
            || (line.starts_with("# HELP ") && lines.peek().is_some_and(|next| counter(next)))
        {
            push_with_total(&mut out, line);
        } else {
            out.push_str(line);
        }
        out.push('\n');
    }
    Ok(out)
}

/// Writes `# HELP name text` as `# HELP name_total text`.
fn push_with_total(out: &mut String, line: &str) {
    let name_end = line[7..].find(' ').map_or(line.len(), |at| at + 7);
    out.push_str(&line[..name_end]);
    out.push_str("_total");
    out.push_str(&line[name_end..]);
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        io::Write,
        process::{Command, Stdio},
    };

    fn sample() -> String {
        let mut registry = Registry::default();
        let metrics = Metrics::register(&mut registry);
        let answers = metrics.responses(Service::Whois, &["found"]);
        answers.count("found", 1);
        answers.record_duration(Duration::from_micros(30));
        let mut commands = metrics.commands();
        commands.count("create", 2302, Duration::from_millis(3));
        commands.count("create", 1000, Duration::from_millis(3));
        metrics.commands().count("create", 1000, Duration::from_millis(3));
        metrics.record_refusal("not_served");
        metrics.record_refused(Service::Epp);
        metrics.record_close(Service::Peers, CloseReason::Handshake);
        let _open = metrics.connections(Service::Epp).opened();
        exposition(&registry).unwrap()
    }

    #[test]
    fn samples_and_their_metadata_share_a_name() {
        let text = sample();
        for line in [
            "# TYPE namingo_queries_total counter",
            r#"namingo_queries_total{service="whois",answer="found"} 1"#,
            r#"namingo_query_seconds_count{service="whois"} 1"#,
            r#"namingo_epp_commands_total{verb="create",code="1000"} 2"#,
            r#"namingo_epp_commands_total{verb="create",code="2302"} 1"#,
            r#"namingo_epp_command_seconds_count{verb="create"} 3"#,
            r#"namingo_epp_refusals_total{reason="not_served"} 1"#,
            "# TYPE namingo_epp_command_seconds histogram",
            r#"namingo_connections{service="epp"} 1"#,
            r#"namingo_connections_cut_total{service="peers",reason="handshake"} 1"#,
        ] {
            assert!(text.lines().any(|have| have == line), "{line} is missing in\n{text}");
        }
        assert!(!text.contains("# UNIT") && !text.contains("# EOF"));
    }

    #[test]
    fn counters_begin_at_0() {
        let mut registry = Registry::default();
        Metrics::register(&mut registry).init_epp_counters(&["login"], &[2400], &["reserved"]);
        let text = exposition(&registry).unwrap();
        for line in [
            r#"namingo_connections_refused_total{service="whois"} 0"#,
            r#"namingo_connections_waited_total{service="epp"} 0"#,
            r#"namingo_connections_cut_total{service="peers",reason="handshake"} 0"#,
            r#"namingo_epp_commands_total{verb="login",code="2400"} 0"#,
            r#"namingo_epp_refusals_total{reason="reserved"} 0"#,
        ] {
            assert!(text.lines().any(|have| have == line), "{line} is missing in\n{text}");
        }
    }

    #[test]
    fn a_closed_connection_leaves_the_gauge() {
        let mut registry = Registry::default();
        let metrics = Metrics::register(&mut registry);
        drop(metrics.connections(Service::Das).opened());
        assert!(exposition(&registry).unwrap().contains(r#"namingo_connections{service="das"} 0"#));
    }

    #[test]
    #[ignore = "needs outside programs: run tests/install, then tests/run --all"]
    fn promtool_finds_nothing_to_complain_about() {
        let Ok(mut promtool) = Command::new("promtool")
            .args(["check", "metrics"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
        else {
            test_support::not_installed("promtool");
            return;
        };
        promtool.stdin.take().unwrap().write_all(sample().as_bytes()).unwrap();
        let verdict = promtool.wait_with_output().unwrap();
        let output = [verdict.stdout, verdict.stderr].concat();
        assert!(verdict.status.success() && output.is_empty(), "{}", String::from_utf8_lossy(&output));
    }
}
