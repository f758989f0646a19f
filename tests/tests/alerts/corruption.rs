//! Damage to a node's state, and a defect that it causes.

use crate::alerts::prometheus_harness::Prometheus;
use registry::{
    DomainName, Timestamp,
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

#[test]
fn internal_error_in_scheduled_task_fires_alert() {
    let mut registry = TestCluster::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    assert!(registry.stop());
    // an expired domain without a TLD: no rule can run its scheduled task
    alter(&registry, 1, |state| {
        let known = state.get(&DOMAIN, &DomainName::parse("example.test").unwrap()).unwrap().unwrap();
        let lost = DomainName::parse("lost.nowhere").unwrap();
        let expiry = Timestamp(known.created.0 - 1);
        let domain = Domain { expiry, ..known.clone() };
        state.insert(&DOMAIN, &lost, &domain).unwrap();
        if let Some(head) = state.get(&DUE_HEAD, &0).unwrap() {
            state.remove(&DUE_HEAD, &0, &head).unwrap();
        }
        state
            .add(
                &DUE,
                &ScheduledTask { at: expiry, kind: TaskKind::Lifecycle }.key(&TaskTarget::Domain(lost)),
            )
            .unwrap();
    });
    registry.restart(1, 0);
    prometheus.wait_firing("Defect");
    assert!(!prometheus.query(r#"ALERTS{alertname="Defect", object="lost.nowhere"}"#).is_empty());
}
