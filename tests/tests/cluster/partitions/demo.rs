//! `dev --partitions 2`.

use super::Edge;
use tests::test_cluster::{TestCluster, http, whois};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn dev_serves_two_partitions_at_one_edge_also_after_a_restart() {
    let mut registry = TestCluster::start_with_partitions();
    let edge = Edge::of(&registry);
    assert!(registry.log().contains("part2 has example2, test2"), "{}", registry.log());
    for (name, status) in
        [("example.test", "registered"), ("example.test2", "registered"), ("new.example2", "free")]
    {
        edge.assert_status(name, status);
    }
    // every link of an answer leads to an object of the same partition
    for (tld, suffix) in [("test", "-NAMINGO"), ("test2", "-NAMINGO2")] {
        let (_, domain) = edge.rdap(&format!("/domain/example.{tld}"));
        let objects =
            ["entities", "nameservers"].map(|member| domain[member].as_array().unwrap().clone()).concat();
        let links = objects.iter().filter_map(|object| object["links"][0]["href"].as_str());
        let paths = links.filter_map(|url| url.strip_prefix(&format!("http://{}", edge.rdap)));
        let found: Vec<_> = paths.map(|path| edge.rdap(path)).collect();
        assert!(found.iter().all(|(status, _)| *status == 200), "{found:?}");
        let is_own = |handle: &&str| handle.starts_with('C') && handle.ends_with(suffix);
        assert!(
            found.iter().filter_map(|(_, object)| object["handle"].as_str()).any(|it| is_own(&it)),
            "{domain}"
        );
    }
    assert!(whois(edge.whois, "nameserver ns1.demo-dns.example2").unwrap().contains("192.0.2.1"));
    assert_eq!(edge.rdap("/domains?name=e*").0, 501);
    assert_eq!(http(edge.rdap, "GET", "/registrars").unwrap().1.matches("Registrar Alpha").count(), 1);
    // the node of each cluster has the usual status port
    for port in [7090, 7093] {
        let (_, metrics) = http(registry.at(2, port), "GET", "/metrics").unwrap();
        assert!(metrics.contains("namingo_node_info{node=\"2\",role=\"edge\"} 1"), "{metrics}");
    }
    let (_, metrics) = http(edge.status, "GET", "/metrics").unwrap();
    for sample in [
        "namingo_partition_state{partition=\"part2\",state=\"ready\"} 1",
        "service=\"das\",answer=\"free\"} 1",
    ] {
        assert!(metrics.contains(sample), "{sample} in {metrics}");
    }
    assert!(registry.stop());
    assert!(!registry.log().contains("did not stop in time"), "{}", registry.log());
    registry.restart_with_partitions();
    edge.assert_status("example.test2", "registered");
    assert_eq!(edge.partitions()[1]["problems"], serde_json::json!({}));
}
