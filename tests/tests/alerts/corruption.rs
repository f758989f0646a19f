//! Damage to a node's state, and a defect that it causes.

use crate::alerts::prometheus_harness::Prometheus;
use registry::{
    DomainName, HostId, Timestamp,
    domain::Domain,
    engine::{
        scheduler::{ScheduledTask, TaskKind, TaskTarget},
        tables,
        tables::{DOMAIN, DUE, DUE_HEAD},
    },
};
use std::sync::Arc;
use storage::{DirDisk, Read, Store, StoreOptions, WriteBatch};
use tests::test_cluster::TestCluster;

/// Changes the state of a stopped node without a command.
pub fn alter(registry: &TestCluster, node: u64, change: impl FnOnce(&mut WriteBatch<'_>)) {
    let disk = DirDisk::open(registry.data_dir.join(format!("node-{node}/main"))).unwrap();
    let store = Store::open(Arc::new(disk), tables::ALL, StoreOptions::default()).unwrap();
    let mut batch = store.begin();
    change(&mut batch);
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    assert!(store.freeze());
    store.flush(Some(u64::MAX)).unwrap();
}

/// Adds a copy of `example.test` that has expired, with these name servers.
fn add_expired(state: &mut WriteBatch<'_>, name: &str, hosts: Vec<HostId>) {
    let known = state.get(&DOMAIN, &DomainName::parse("example.test").unwrap()).unwrap().unwrap();
    let name = DomainName::parse(name).unwrap();
    let expiry = Timestamp(known.created.0 - 1);
    state.insert(&DOMAIN, &name, &Domain { expiry, hosts, ..known }).unwrap();

    if let Some(head) = state.get(&DUE_HEAD, &0).unwrap() {
        state.remove(&DUE_HEAD, &0, &head).unwrap();
    }
    let task = ScheduledTask { at: expiry, kind: TaskKind::Lifecycle };
    state.add(&DUE, &task.key(&TaskTarget::Domain(name))).unwrap();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn internal_error_in_scheduled_task_fires_alert() {
    let mut registry = TestCluster::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    assert!(registry.stop());
    // no rule can run the task of a domain without a TLD
    alter(&registry, 1, |state| add_expired(state, "lost.nowhere", Vec::new()));
    registry.restart(1, 0);
    prometheus.wait_firing("Defect");
    assert!(!prometheus.query(r#"ALERTS{alertname="Defect", object="lost.nowhere"}"#).is_empty());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_missing_name_server_stops_no_voter_when_its_domain_expires() {
    let mut registry = TestCluster::start(3, 0);
    assert_eq!(registry.equal_members(1).0, 3);
    assert!(registry.stop());
    for node in registry.nodes() {
        alter(&registry, node, |state| add_expired(state, "shop.test", vec![HostId(9000)]));
    }

    registry.start_nodes(&[1, 2, 3].into());
    let defect = r#"namingo_defect{action="task",object="shop.test"}"#;
    for node in registry.nodes() {
        registry.wait_until("the task is postponed", || registry.count(node, defect) > 0.0);
    }
    registry.session(2, "alpha").register("other.example");
    assert_eq!(registry.equal_members(1).0, 3);
}
