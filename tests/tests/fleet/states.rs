//! In each state of an edge, its checks, `cluster status`, `doctor`, the alerts and the panel agree.

use super::WITHOUT_CERTIFICATE;
use crate::{alerts::prometheus_harness::Prometheus, panel::http_client::Client};
use serde_json::Value;
use std::fs;
use tests::{
    admin_cli::{admin, admin_json},
    process::{Process, append_to},
    test_cluster::{THIS_RELEASE, TestCluster, das, http, run_command},
    wait_until,
    wan::{DAS, Link, METRICS, SimulatedWan, write_public_backlog},
};

const EDGE: u64 = 2;
const CHECKS: [&str; 4] = ["/readyz", "/servingz?max_age=5", "/servingz", "/servingz?degraded=allow"];

/// A voter on machine 1, where the test runs too, and an edge that has yet to start.
struct Site<'a> {
    wan: &'a SimulatedWan,
    registry: TestCluster,
    panel: Client,
}

impl Site<'_> {
    fn new(wan: &SimulatedWan) -> Site<'_> {
        // Only `dev` has login links, and it keeps to loopback. The session outlasts it.
        let mut registry = TestCluster::start(1, 0);
        let mut panel = Client::new(&registry);
        panel.log_in("staff");
        registry.stop();
        registry.configure(&registry.at(1, 7001).to_string(), &wan.at(1, 7001).to_string());
        registry.start_node(1);

        let services = [("raft", 7001), ("admin", 7091), ("metrics", METRICS), ("das", DAS)];
        let options = services.map(|(name, port)| format!("--{name} {}", wan.at(EDGE, port))).join(" ");
        admin(&registry, &format!("cluster add-node --role edge {options}"));
        registry.configure("[node.2]\n", "[node.2]\nlabel = '<b>Sydney'\n");
        Site { wan, registry, panel }
    }

    fn start_edge(&self, more_config: &str) -> Process {
        let dir = &self.registry.data_dir;
        fs::write(dir.join("edge.toml"), fs::read_to_string(dir.join("cluster.toml")).unwrap() + more_config)
            .unwrap();
        let mut command = run_command(THIS_RELEASE, &dir.join("edge.toml"), EDGE);
        self.wan.inside(EDGE, || Process::spawn(command.stderr(append_to(&dir.with_extension("log")))))
    }

    fn get(&self, path: &str) -> (u16, String) {
        self.wan.inside(EDGE, || http(self.wan.at(EDGE, METRICS), "GET", path)).unwrap_or_default()
    }

    /// `statuses` are those of [`CHECKS`].
    #[track_caller]
    fn expect_checks(&self, statuses: [u16; 4], reason: &str) {
        let agree =
            || CHECKS.map(|path| self.get(path).0) == statuses && self.get(CHECKS[1]).1.starts_with(reason);
        wait_until!(agree(), "{:?}\n{}", CHECKS.map(|path| self.get(path)), self.registry.log());
        assert_eq!(self.get("/healthz").0, 200);
    }

    fn member(&self) -> Value {
        admin_json(&self.registry, "cluster status")["members"][1].clone()
    }

    #[track_caller]
    fn expect_views(&mut self, state: &str, in_doctor: &str, in_panel: &str) {
        wait_until!(self.member()["state"] == state, "{}", self.member());
        self.expect_doctor_and_panel(in_doctor, in_panel);
    }

    #[track_caller]
    fn expect_doctor_and_panel(&mut self, in_doctor: &str, in_panel: &str) {
        let row = self.row("/cluster");
        assert!(row.contains(in_panel), "{row}");
        let (_, findings) = self.registry.try_admin(1, &["doctor", "--json"]);
        assert!(findings.contains(in_doctor), "{findings}");
    }

    fn row(&mut self, page: &str) -> String {
        let html = self.panel.get(page).text;
        assert!(!html.contains("<b>Sydney"));
        let (_, rest) = html.split_once(">Node 2<").expect(&html);
        rest.split("</tr>").next().unwrap().to_owned()
    }

    fn write_backlog(&self, prefix: &str, tlds: u64) {
        write_public_backlog(&self.registry.data_dir, prefix, tlds, |line| admin(&self.registry, line));
    }
}

fn joining_and_lagging(site: &mut Site<'_>, alerts: &Prometheus) {
    site.expect_checks([503; 4], "starting");
    site.expect_views("starting", "Node 2 is starting", "starting");
    alerts.wait_firing("NodeNotServing");

    site.wan.set_link(EDGE, Link::NEAR);
    site.expect_checks([200; 4], "serving");
    site.expect_views("serving", "node 2 by ", "serving");
    alerts.wait_resolved("NodeNotServing");
    alerts.wait_resolved("NodeBehind");
    assert_eq!(site.get("/servingz?maxage=5").0, 400);

    assert_eq!(site.row("/usage").matches(">0<").count(), 3);
    das(site.wan.at(EDGE, DAS), &vec!["a.example".to_owned(); 20]).unwrap();
    assert_eq!(site.row("/usage").matches(">0<").count(), 2);

    site.wan.set_link(EDGE, Link::SMALL_PACKETS_ONLY);
    site.write_backlog("late", 32);
    site.expect_checks([503, 503, 503, 200], "stuck");
    site.expect_views("stuck", "Node 2 is stuck", "stuck");
    assert!(site.member()["behind_s"].as_u64() >= Some(10));
    alerts.wait_firing("NodeBehind");

    site.wan.set_link(EDGE, Link::NEAR.with_rate(1));
    site.expect_checks([503, 503, 503, 200], "behind");
    wait_until!(
        site.member()["state"] == "behind" && site.row("/cluster").contains("behind"),
        "{}",
        site.member()
    );
    wait_until!(
        site.registry.try_admin(1, &["doctor"]).1.contains(" s behind the leader"),
        "doctor is silent"
    );
    alerts.wait_firing("NodeBehind");
    site.wan.set_link(EDGE, Link::NEAR);
    site.expect_checks([200; 4], "serving");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn all_views_of_an_edge_agree() {
    let Some(wan) = SimulatedWan::open_or_skip(2) else { return };
    wan.inside(1, || {
        let mut site = Site::new(&wan);
        assert!(admin(&site.registry, "cluster status").contains("node 2 is awaited"));
        site.expect_doctor_and_panel("Node 2 (edge) is awaited", "awaited");
        let Some(alerts) = Prometheus::watch_healthy(&site.registry) else { return };
        alerts.wait_firing("NodeAwaited");
        drop(alerts);

        // Otherwise the edge's whole snapshot would fit in small packets.
        site.write_backlog("first", 1);
        wan.set_link(EDGE, Link::SMALL_PACKETS_ONLY);
        let mut edge = site.start_edge("");
        let alerts = Prometheus::watch_also(&site.registry, wan.at(EDGE, METRICS)).unwrap();
        joining_and_lagging(&mut site, &alerts);

        admin(&site.registry, "cluster drain 2 --force");
        site.expect_checks([503; 4], "drained");
        site.expect_views("drained", "Node 2 is drained", "drained");
        alerts.wait_firing("NodeDrained");
        alerts.wait_resolved("NodeNotServing");
        admin(&site.registry, "cluster undrain 2");

        edge.stop();
        edge = site.start_edge(WITHOUT_CERTIFICATE);
        site.expect_checks([200, 503, 503, 200], "no valid certificate");
        site.expect_views("no_certificate", "certificates:node-2", "no certificate");
        alerts.wait_firing("NodeNotServing");
        wait_until!(
            site.member()["health"]["warnings"].to_string().contains("127.0.0.1:1"),
            "{}",
            site.member()
        );
        assert!(site.panel.get("/cluster").text.contains("Recent warnings"));

        edge.stop();
        wan.set_link(EDGE, Link::CUT);
        let _edge = site.start_edge("");
        site.expect_checks([503, 503, 200, 200], "too old");
        site.expect_views("silent", "Node 2 does not answer", "not responding");
        assert!(site.row("/usage").contains("Sydney"));
        alerts.wait_firing("NodeDown");

        wan.set_link(EDGE, Link::NEAR);
        site.expect_checks([200; 4], "serving");
        site.registry.kill(1);
        site.expect_checks([503, 503, 200, 200], "too old");
        let status = site.registry.admin(EDGE, &["cluster", "status"]);
        assert!(
            status.contains("no leader") && status.contains("serving") && status.contains("node 1 is silent"),
            "{status}"
        );
        alerts.wait_firing("NobodyLeads");
    });
}
