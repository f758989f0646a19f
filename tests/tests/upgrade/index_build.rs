//! A registry builds its indexes while it serves. A raise from an old level starts the same build as the repair here.

use super::released_data::{AUTH_INFO, DOMAIN};
use crate::disk::data_repair::{assert_sound, data, plant};
use registry::engine::tables::SPONSORED;
use serde_json::Value;
use std::process::{Command, Stdio};
use storage::{Read, Tx};
use tests::{
    epp_session::Session,
    process::Process,
    test_cluster::{TestCluster, program},
    write_load::{WriteLoad, verify},
};

fn run(session: &mut Session, command: &str) {
    let response = session.command(command).unwrap();
    assert!(matches!(response.code, 1000 | 1001), "{command}: {}", response.xml);
}

fn transfer(operation: &str, name: &str, auth_info: &str) -> String {
    format!(
        "<transfer op='{operation}'><domain:transfer {DOMAIN}><domain:name>{name}</domain:name>{auth_info}\
         </domain:transfer></transfer>"
    )
}

/// Whether a node answers, and shows no build.
fn has_indexes(registry: &TestCluster, node: u64) -> bool {
    let (_, output) = registry.try_admin(node, &["cluster", "status", "--json"]);
    let status: Value = serde_json::from_str(&output).unwrap_or_default();
    status.is_object() && status["index_build"].is_null()
}

fn lose_index_key(tx: &mut Tx) {
    let key = tx.keys(&SPONSORED, ..).next().unwrap().unwrap();
    tx.remove_key(&SPONSORED, &key).unwrap();
}

/// Returns once the repair has begun. The command itself waits for its end.
fn start_repair(registry: &TestCluster, node: u64) -> Process {
    let plan = data(registry, node, "repair").1.plan.unwrap();
    let mut command = Command::new(program("namingo-admin"));
    command.arg("--data-dir").arg(&registry.data_dir).args(["--node", &node.to_string()]);
    command.args(["data", "repair", "--plan", &plan, "--reason", "test"]).stdout(Stdio::null());
    let repair = Process::spawn(&mut command);
    registry.wait_until("the repair begins", || {
        registry.admin(node, &["journal", "--command", "data_repair"]).contains("data_repair")
    });
    repair
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn indexes_are_built_under_writes_transfers_and_a_killed_leader() {
    let mut registry = TestCluster::start(3, 0);
    assert_eq!(registry.equal_members(1).0, 3);
    assert!(registry.stop());
    for node in registry.nodes() {
        plant(&registry, node, lose_index_key);
    }
    registry.restart(3, 0);

    let leader = registry.leader();
    let survivor = leader % 3 + 1;
    let [mut alpha, mut beta] = ["alpha", "beta"].map(|registrar| registry.session(survivor, registrar));
    let names: Vec<String> = (0..6).map(|number| format!("moving{number}.example")).collect();
    for name in &names {
        let create =
            format!("<domain:create {DOMAIN}><domain:name>{name}</domain:name>{AUTH_INFO}</domain:create>");
        run(&mut alpha, &format!("<create>{create}</create>"));
        run(&mut beta, &transfer("request", name, AUTH_INFO));
    }

    // With their rows in the journal, these names need more than one batch.
    let load = WriteLoad::start(&registry, 3, "indexed");
    for _ in 0..5 {
        load.wait_for(100, &registry);
    }
    let _repair = start_repair(&registry, survivor);
    let (early, late) = names.split_at(3);
    for name in early {
        run(&mut alpha, &transfer("approve", name, ""));
    }

    registry.kill(leader);
    load.wait_for(20, &registry);
    for name in late {
        run(&mut alpha, &transfer("approve", name, ""));
    }
    registry.start_node(leader);
    registry.wait_until("the indexes are complete", || (1..=3).all(|node| has_indexes(&registry, node)));

    verify(&registry, &load.stop());
    for name in &names {
        assert_eq!(beta.info(name).unwrap().text("clID"), Some("beta"), "{name}");
    }
    assert_sound(&registry);
}
