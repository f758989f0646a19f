//! Debian's Prometheus, with the project's own rules, watching real nodes.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::{
    collections::BTreeSet,
    fs,
    io::{Read, Write},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tests::{
    process::Process,
    test_cluster::{TestCluster, connect},
    wait_until,
};

/// How long anything may take on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(90);

/// Limits of the rules that a test would wait for too long, and what it waits for instead.
const SHORTER_THRESHOLDS: [(&str, &str); 7] = [
    ("namingo_state_time_seconds > 10", "namingo_state_time_seconds > 2"),
    ("leader_id[1h])) > 10", "leader_id[1h])) > 2"),
    ("drained_index > 500000", "drained_index > 20"),
    ("lag_seconds) > 60", "lag_seconds) > 2"),
    ("closed_seconds) > 600", "closed_seconds) > 2"),
    (
        "1.25 * max by (job) (namingo_backup_interval_seconds) + 3600",
        "max by (job) (namingo_backup_interval_seconds) / 8640",
    ),
    ("{what=\"log\"}) > 900", "{what=\"log\"}) > 5"),
];

/// Alerts that a healthy test cluster can keep: it is not ready for production, and a single slow fsync or response on a
/// shared machine stays in its alert's window for five minutes.
const ENVIRONMENT_ALERTS: [&str; 4] = ["DoctorFindings", "DiskSlow", "CommandsSlow", "QueriesSlow"];

/// Alerts that one late scrape, heartbeat or DNS response causes. In production their waiting times absorb that.
const TRANSIENT_ALERTS: [&str; 13] = [
    "QueriesFail",
    "NodeNotServing",
    "NoNodeAnswers",
    "NodeDown",
    "NobodyLeads",
    "NodeBehind",
    "VoterOverdue",
    "LinkStuck",
    "WritesStalled",
    "DiskStalled",
    "ClockWrong",
    "PartitionUnavailable",
    "NameServerFails",
];

pub struct Prometheus {
    at: SocketAddr,
    _process: Process,
    dir: TempDir,
}

fn project(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../packaging").join(file)
}

pub fn read(file: &str) -> String {
    let path = project(file);
    fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

fn replaced(text: &str, old: &str, new: &str) -> String {
    assert!(text.contains(old), "{old:?} in\n{text}");
    text.replace(old, new)
}

/// The rules without their waiting times.
fn rules() -> String {
    // The machine's own disk may really be almost full, so only the small ones that tests mount count.
    let text = replaced(
        &read("prometheus/alerts.yml"),
        "/ namingo_disk_size_bytes",
        "/ (namingo_disk_size_bytes < 1e9)",
    );
    text.lines()
        .filter(|line| !line.trim_start().starts_with("for: "))
        .map(|line| format!("{line}\n"))
        .collect()
}

impl Prometheus {
    /// Watches all nodes of a registry, which a test will damage. `None` if Prometheus is not installed.
    pub fn watch(registry: &TestCluster) -> Option<Prometheus> {
        Prometheus::with(
            registry,
            &SHORTER_THRESHOLDS.iter().fold(rules(), |text, (old, new)| replaced(&text, old, new)),
            None,
        )
    }

    /// Watches all nodes of a registry that stays healthy.
    pub fn watch_healthy(registry: &TestCluster) -> Option<Prometheus> {
        Prometheus::with(registry, &rules(), None)
    }

    /// Watches all nodes, and one more status port.
    pub fn watch_also(registry: &TestCluster, target: SocketAddr) -> Option<Prometheus> {
        Prometheus::with(registry, &rules(), Some(target))
    }

    fn with(registry: &TestCluster, rules: &str, more: Option<SocketAddr>) -> Option<Prometheus> {
        if Command::new("prometheus").arg("--version").output().is_err() {
            test_support::not_installed("prometheus");
            return None;
        }
        let dir = tempfile::tempdir().unwrap();
        let rules_file = dir.path().join("alerts.yml");
        fs::write(&rules_file, rules).unwrap();
        let nodes: Vec<String> = registry
            .nodes()
            .map(|node| registry.at(node, 7090))
            .chain(more)
            .map(|at| format!("\"{at}\""))
            .collect();
        let mut config = read("prometheus/prometheus.yml");
        config = replaced(&config, "/usr/share/namingo/alerts.yml", rules_file.to_str().unwrap());
        config =
            replaced(&config, "scrape_interval: 10s", "scrape_interval: 500ms\n    scrape_timeout: 500ms");
        let targets = "\"192.0.2.1:7090\", \"192.0.2.2:7090\", \"192.0.2.3:7090\"";
        config = replaced(&config, targets, &nodes.join(", "));
        config += "global:\n  evaluation_interval: 500ms\n";
        let config_file = dir.path().join("prometheus.yml");
        fs::write(&config_file, config).unwrap();
        let log = fs::File::create(dir.path().join("log")).unwrap();
        let at = SocketAddr::from(([127, 0, 0, 1], 7990 + registry.ports.offset));
        let child = Command::new("prometheus")
            .arg(format!("--config.file={}", config_file.display()))
            .arg(format!("--storage.tsdb.path={}", dir.path().join("data").display()))
            .arg(format!("--web.listen-address={at}"))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .unwrap();
        let prometheus = Prometheus { at, _process: child.into(), dir };
        prometheus.wait_for_first_evaluation(nodes.len());
        Some(prometheus)
    }

    /// Waits until Prometheus has evaluated all nodes. Before that, no node may seem to respond, or none to lead.
    fn wait_for_first_evaluation(&self, nodes: usize) {
        let until = Instant::now() + TIMEOUT;
        while self.query("up == 1").len() < nodes {
            assert!(Instant::now() < until, "Prometheus does not see all nodes:\n{}", self.log());
            sleep(Duration::from_millis(200));
        }
        // the first evaluation that ends now may have begun before the last node was seen
        let evaluated =
            || Some(self.get("/api/v1/rules")?["data"]["groups"][0]["lastEvaluation"].to_string());
        let mut times = BTreeSet::new();
        while times.len() < 3 {
            assert!(Instant::now() < until, "Prometheus does not evaluate the rules:\n{}", self.log());
            times.extend(evaluated());
            sleep(Duration::from_millis(200));
        }
    }

    /// The values of an expression with their labels. Empty while Prometheus does not answer.
    pub fn query(&self, expression: &str) -> Vec<serde_json::Value> {
        let query = utf8_percent_encode(expression, NON_ALPHANUMERIC);
        let found = self.get(&format!("/api/v1/query?query={query}")).unwrap_or_default();
        assert!(found["status"] != "error", "{expression}: {found}");
        found["data"]["result"].as_array().cloned().unwrap_or_default()
    }

    /// The names of the alerts that fire, each with its labels.
    pub fn firing(&self) -> Vec<(String, String)> {
        let name = |alert: &serde_json::Value| {
            (
                alert["metric"]["alertname"].as_str().unwrap_or_default().to_owned(),
                alert["metric"].to_string(),
            )
        };
        self.query("ALERTS{alertstate=\"firing\"}").iter().map(name).collect()
    }

    /// Checks that a healthy test cluster would notify nobody, however slow the machine is.
    pub fn assert_quiet(&self) {
        for (alert, labels) in self.firing() {
            if TRANSIENT_ALERTS.contains(&alert.as_str()) {
                println!("waiting for the end of {labels}");
                self.wait_resolved(&alert);
            } else {
                assert!(ENVIRONMENT_ALERTS.contains(&alert.as_str()), "{alert} fires: {labels}");
            }
        }
    }

    /// Waits until an alert fires.
    pub fn wait_firing(&self, alert: &str) {
        let until = Instant::now() + TIMEOUT;
        loop {
            let firing = self.firing();
            if firing.iter().any(|(name, _)| name == alert) {
                return;
            }
            assert!(Instant::now() < until, "{alert} does not fire; these do: {firing:#?}\n{}", self.log());
            sleep(Duration::from_millis(200));
        }
    }

    /// Waits until an alert has ended.
    pub fn wait_resolved(&self, alert: &str) {
        wait_until!(!self.firing().iter().any(|(name, _)| name == alert), "{alert} does not end");
    }

    /// HTTP/1.0, so that the answer comes in one piece.
    fn get(&self, path: &str) -> Option<serde_json::Value> {
        let mut stream = connect(self.at).ok()?;
        write!(stream, "GET {path} HTTP/1.0\r\nHost: prometheus\r\n\r\n").ok()?;
        let mut text = String::new();
        stream.read_to_string(&mut text).ok()?;
        serde_json::from_str(text.split_once("\r\n\r\n")?.1).ok()
    }

    fn log(&self) -> String {
        fs::read_to_string(self.dir.path().join("log")).unwrap_or_default()
    }
}
