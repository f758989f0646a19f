//! A healthy cluster: no alert fires, and every panel of the dashboard shows something.

use crate::alerts::prometheus_harness::{Prometheus, read};
use std::{fs, thread::sleep, time::Duration};
use tests::{
    admin_cli::admin_args,
    name_servers::{NameServer, NameServerPorts, are_installed},
    test_cluster::{TestCluster, das, http, whois},
};

const DNS: &str = "{ servers = [\"ns1.demo-dns.example\", \"ns.elsewhere.invalid\"] }";

/// The expressions of all panels, each with its panel's title.
fn queries() -> Vec<(String, String)> {
    let dashboard: serde_json::Value = serde_json::from_str(&read("grafana/dashboard.json")).unwrap();
    let mut found = Vec::new();
    for panel in dashboard["panels"].as_array().unwrap() {
        for target in panel["targets"].as_array().into_iter().flatten() {
            let text = target["expr"].as_str().unwrap();
            let text = text.replace("$job", "namingo").replace("$__rate_interval", "10s");
            assert!(!text.contains('$'), "{text}");
            found.push((panel["title"].as_str().unwrap().to_owned(), text));
        }
    }
    found
}

/// Does a little of everything that is counted.
fn generate_traffic(registry: &TestCluster, round: u32) {
    let name = format!("shown-{round}.example");
    let mut session = registry.session(1, "alpha");
    session.register(&name);
    assert_eq!(session.info(&name).unwrap().code, 1000);
    assert_eq!(session.create(&name).unwrap().code, 2302);
    whois(registry.at(2, 7043), &name).unwrap();
    http(registry.at(3, 7080), "GET", &format!("/domain/{name}")).unwrap();
    das(registry.at(4, 7044), &[name]).unwrap();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_healthy_cluster_causes_no_alert_and_fills_the_dashboard() {
    if !are_installed(&["knotd", "kdig"]) {
        return;
    }
    let mut registry = TestCluster::start(3, 1);
    assert!(registry.stop());
    let location = registry.data_dir.with_extension("backup");
    let config = registry.data_dir.join("cluster.toml");
    let text = fs::read_to_string(&config).unwrap()
        + &format!("\n[backup]\nto = {:?}\n", location.display().to_string());
    fs::write(&config, text).unwrap();
    registry.restart(3, 1);
    let ports = NameServerPorts::default();
    let secret = registry.provider("mole", &[ports.address("192.0.2.23")], &[]);
    let knot = NameServer::start(&registry, ("knot-secondary.conf", "192.0.2.23"), &ports, ("mole", &secret));
    registry.set_policy("example", &[("dns", DNS)]);
    knot.wait_for(&["example", "SOA"], "SOA");
    admin_args(&registry, &["backup", "create"]);

    let Some(prometheus) = Prometheus::watch_healthy(&registry) else { return };
    let mut round = 0;
    loop {
        generate_traffic(&registry, round);
        round += 1;
        prometheus.assert_quiet();
        let is_empty = |(_, query): &(String, String)| {
            let values = prometheus.query(query);
            !values.iter().any(|value| value["value"][1].as_str().is_some_and(|number| number != "NaN"))
        };
        // The first rounds give an alert the time to come.
        if round > 10 {
            let empty: Vec<_> = queries().into_iter().filter(is_empty).collect();
            if empty.is_empty() {
                return;
            }
            assert!(round < 150, "these panels show nothing: {empty:#?}");
        }
        sleep(Duration::from_millis(500));
    }
}
