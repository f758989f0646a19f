//! What a drill finds at the edges: one that answers, one that stands still, and one that it can't ask.

use serde_json::{Value, json};
use std::process::{Command, Stdio};
use tests::{
    admin_cli::admin_json,
    process::printed,
    test_cluster::{TestCluster, program},
};

/// Runs a drill, which may fail.
fn drill(registry: &TestCluster, kind: &str) -> Value {
    let (has_passed, output) = registry.try_admin(1, &["drill", kind, "--json"]);
    let report: Value = serde_json::from_str(&output).expect(&output);
    assert_eq!(report["passed"], has_passed, "{report}");
    report
}

fn status(registry: &TestCluster) -> Value {
    serde_json::from_str(&registry.try_admin(1, &["drill", "status", "--json"]).1).unwrap_or_default()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_paused_edge_leaves_the_drill_not_run_and_one_behind_a_proxy_lets_it_pass() {
    let mut registry = TestCluster::start(3, 2);
    let refusal = registry.admin_refused(1, &["drill", "lose-majority"]);
    assert!(refusal.contains("stops all writes") && refusal.contains("--yes"), "{refusal}");

    // Only node 5 reads the file again, and then expects a PROXY header from this machine.
    registry.terminate_node(5);
    registry.configure("[repository]", "[access]\nproxies = [\"127.0.0.0/8\"]\n\n[repository]");
    registry.spawn_node(5);
    registry.wait_until("node 5 is ready", || {
        admin_json(&registry, "cluster status")["members"][4]["health"]["ready"] == true
    });

    let report = drill(&registry, "cut-off-edge");
    assert_eq!((&report["passed"], &report["lost_writes"]), (&json!(true), &json!(0)), "{report}");
    assert_eq!(report["affected_nodes"], json!([4]), "{report}");
    let nodes = report["nodes"].as_array().unwrap();
    assert!(nodes.iter().all(|node| node["has_all_writes"] == true && node["unanswered"] == 0), "{report}");
    assert!(
        nodes[..4].iter().all(|node| node["not_asked"] == json!([]) && node["answered"] != 0),
        "{report}"
    );
    assert_eq!(nodes[4]["not_asked"], json!(["whois", "rdap", "das"]), "{report}");

    let rows = admin_json(&registry, "journal --command drill_keep")["rows"].to_string();
    assert!(rows.contains("owner of node 1"), "{rows}");

    let report = std::thread::scope(|scope| {
        let running = scope.spawn(|| drill(&registry, "cut-off-edge"));
        registry.wait_until("the drill runs", || status(&registry)["running"] == true);
        registry.pause(4);
        for maintenance in
            [["cluster", "can-stop", "3"], ["cluster", "drain", "3"], ["cluster", "remove-node", "5"]]
        {
            let refusal = registry.admin_refused(2, &maintenance);
            assert!(refusal.contains("drill is running"), "{refusal}");
        }
        let refusal = registry.admin_refused(3, &["drill", "kill-leader"]);
        assert!(refusal.contains("node 1 is running another drill"), "{refusal}");
        registry.wait_until("the drill notices", || {
            let report = status(&registry);
            report["nodes"][3]["unanswered"] != 0 || report["running"] == false
        });
        registry.resume(4);
        running.join().unwrap()
    });
    assert_eq!((&report["passed"], &report["not_run"]), (&json!(false), &json!(true)), "{report}");
    assert!(report["problems"].to_string().contains("but node 4 stood still"), "{report}");
    assert!(report["problems"].to_string().contains("queries of WHOIS, RDAP or DAS unanswered"), "{report}");
    assert_ne!(report["nodes"][3]["outages"], json!([]), "{report}");
}

/// CI runs `other_nodes_show_a_drill_live_and_end_it_while_its_observer_is_down` and
/// `the_command_ends_if_the_observer_is_dead_or_paused` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_the_command_and_the_record_end_when_the_observer_is_killed() {
    let mut registry = TestCluster::start(3, 1);
    let mut command = Command::new(program("namingo-admin"));
    command.arg("--data-dir").arg(&registry.data_dir).args(["--node", "3", "drill", "cut-off-edge"]);
    let running = command.stdout(Stdio::piped()).spawn().unwrap();
    registry.wait_until("node 1 shows the fault", || status(&registry)["moments"][0]["at_ms"].is_u64());
    registry.kill(3);

    let output = printed(&running.wait_with_output().unwrap());
    assert!(output.contains(": not run") && output.contains("node 3, which observed"), "{output}");
    registry.wait_until("the record has ended", || registry.try_admin(1, &["cluster", "can-stop", "3"]).0);
    let report = status(&registry);
    assert_eq!((&report["not_run"], &report["affected_nodes"]), (&json!(true), &json!([4])), "{report}");
}

/// CI runs `the_commands_of_the_readme_work` and `kills_of_one_or_all_nodes_lose_nothing` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_twenty_leader_kills_in_the_world_lose_nothing() {
    let registry = TestCluster::world(&[]);
    for run in 1..=20 {
        registry.wait_ready();
        let report = drill(&registry, "kill-leader");
        println!("run {run}: writes paused for {} ms", report["write_gap_ms"]);
        assert_eq!((&report["passed"], &report["lost_writes"]), (&json!(true), &json!(0)), "{report}");
        assert!(
            report["successor"].is_u64() && report["successor"] != report["affected_nodes"][0],
            "{report}"
        );
    }
}
