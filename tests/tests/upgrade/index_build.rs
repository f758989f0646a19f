//! A registry of 0.4.0 gets its indexes, and they stay right while it serves.

use super::released_data::{self, AUTH_INFO, DOMAIN};
use crate::disk::data_repair::assert_sound;
use serde_json::Value;
use tests::{
    epp_session::Session,
    test_cluster::TestCluster,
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

#[test]
fn indexes_are_built_under_writes_transfers_and_a_killed_leader() {
    let _lock = released_data::lock();
    let mut registry = released_data::release("0.4.0");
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

    let load = WriteLoad::start(&registry, 3, "indexed");
    load.wait_for(20, &registry);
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
