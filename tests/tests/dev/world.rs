//! `dev --world`: five nodes at simulated distances that share one history, and the trace of a write among them.

use serde_json::Value;
use tests::{
    admin_cli::admin_json,
    test_cluster::{TestCluster, whois},
};

/// Each step of a trace as `NODE EVENT`.
fn steps(trace: &Value) -> Vec<String> {
    let steps = trace["steps"].as_array().unwrap().iter();
    steps.map(|step| format!("{} {}", step["node"], step["event"].as_str().unwrap())).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_world_survives_an_interrupted_history_and_starts_again_without_options() {
    let mut registry = TestCluster::start(1, 0);
    registry.stop();
    registry.spawn_dev(&["--world"]);
    registry
        .wait_logged("holds a registry of 1 voter and 0 edges, but you requested 3 voters and 2 edges at");

    std::fs::remove_dir_all(&registry.data_dir).unwrap();
    registry.spawn_dev(&["--world"]);
    registry.wait_until("the history begins", || registry.node_dir(1).join("main").exists());
    registry.kill_dev();
    registry.wait_until("node 1 has ended", || std::net::TcpListener::bind(registry.at(1, 7001)).is_ok());

    registry.spawn_dev(&[]);
    registry.wait_logged("Ctrl-C");
    let screen = registry.log();
    assert!(screen.contains("SIMULATED") && !screen.contains("incomplete"), "{screen}");

    let places = [
        (7043, "Frankfurt", "voter"),
        (7143, "Amsterdam", "voter"),
        (7243, "London", "voter"),
        (7343, "São Paulo", "edge"),
        (7443, "Sydney", "edge"),
    ];
    for (whois_port, place, role) in places {
        let address = registry.ports.at(whois_port);
        let port = address.port().to_string();
        let is_listed =
            screen.lines().any(|line| [place, role, &port].iter().all(|word| line.contains(word)));
        assert!(is_listed, "no {role} in {place} with the port {port}:\n{screen}");
        registry.wait_until(&format!("{place} has the history"), || {
            whois(address, "northwind.demo").is_ok_and(|text| text.contains("Creation Date"))
        });
    }
    registry.wait_until("five equal states", || registry.equal_members(1).0 == 5);

    // The round trips that the nodes measure include the delay. A busy machine can only add to it.
    registry.wait_until("the distance to Sydney is known", || {
        let status = admin_json(&registry, "cluster status");
        status["has_simulated_distances"] == true
            && status["members"][4]["round_trip_ms"].as_u64() >= Some(280)
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_trace_follows_a_write_to_every_node_and_changes_nothing() {
    let mut registry = TestCluster::world(&["--minimal"]);
    registry.kill(4);
    let follower = if registry.leader() == 3 { "amsterdam" } else { "London" };
    let run = |arguments: &[&str]| {
        let mut command = std::process::Command::new(tests::test_cluster::program("namingo-admin"));
        tests::process::printed(
            &command.arg("--data-dir").arg(&registry.data_dir).args(arguments).output().unwrap(),
        )
    };

    let trace: Value =
        serde_json::from_str(&run(&["--node", follower, "cluster", "trace", "--json"])).unwrap();
    let own = &trace["node"];
    let leader = &trace["leader"];
    assert_eq!(*own, if follower == "London" { 3 } else { 2 });
    let steps = steps(&trace);
    let position =
        |step: String| steps.iter().position(|it| *it == step).unwrap_or_else(|| panic!("{trace}"));
    let way = [
        format!("{own} received"),
        format!("{leader} proposed"),
        format!("{leader} committed"),
        "5 applied".to_owned(),
        "4 silent".to_owned(),
    ];
    assert!(way.map(position).is_sorted(), "{trace}");
    assert!(position(format!("{leader} committed")) < position(format!("{own} answered")), "{trace}");

    let journal = admin_json(&registry, "journal --limit 100");
    assert!(
        journal["rows"].as_array().unwrap().iter().all(|row| row["index"] != trace["index"]),
        "{journal}"
    );

    let text = run(&["cluster", "trace"]);
    assert!(text.contains("is silent") && text.contains("The distances are simulated."), "{text}");
    assert!(run(&["--node", "Sydney", "cluster", "trace"]).contains("this node is an edge"));
    assert!(run(&["--node", "Oslo", "status"]).contains("no node has this label"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn dev_without_options_leaves_a_real_cluster_alone() {
    let mut registry = TestCluster::start(1, 1);
    registry.stop();
    registry.configure("name = \"dev\"", "name = \"production\"");
    let path = registry.data_dir.join("cluster.toml");
    let before = std::fs::read(&path).unwrap();

    registry.spawn_dev(&[]);
    registry.wait_logged("holds a registry of 1 voter and 1 edge");
    assert_eq!(std::fs::read(&path).unwrap(), before);
}
