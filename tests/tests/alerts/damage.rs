//! Damage to a node's state, and a defect that it causes.

use crate::alerts::prometheus::Prometheus;
use registry::{
    DomainName, Timestamp,
    domain::Domain,
    due::{Kind, Next, Object},
    tables::{self, DOMAIN, DUE, DUE_HEAD},
};
use std::sync::Arc;
use storage::{Batch, DirDisk, Options, Read, Store};
use tests::process::Registry;

/// Changes the state of a stopped node without a command.
pub fn alter(registry: &Registry, node: u64, change: impl FnOnce(&mut Batch<'_>)) {
    let disk = DirDisk::open(registry.data_dir.join(format!("node-{node}/main"))).unwrap();
    let store = Store::open(Arc::new(disk), tables::ALL, Options::default()).unwrap();
    let mut batch = store.begin();
    change(&mut batch);
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    assert!(store.freeze());
    store.drain(Some(u64::MAX)).unwrap();
}

#[test]
fn due_work_that_meets_a_defect_raises_an_alarm() {
    let mut registry = Registry::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    assert!(registry.stop());
    // a name without a zone, whose end has come: no rule can carry out what is due
    alter(&registry, 1, |state| {
        let known = state.get(&DOMAIN, &DomainName::parse("example.test").unwrap()).unwrap().unwrap();
        let (lost, expiry) = (DomainName::parse("lost.nowhere").unwrap(), Timestamp(known.created.0 - 1));
        let domain = Domain { expiry, ..known.clone() };
        state.insert(&DOMAIN, &lost, &domain).unwrap();
        if let Some(head) = state.get(&DUE_HEAD, &0).unwrap() {
            state.remove(&DUE_HEAD, &0, &head).unwrap();
        }
        state.add(&DUE, &Next { at: expiry, kind: Kind::Life }.key(&Object::Domain(lost))).unwrap();
    });
    registry.restart(1, 0);
    prometheus.fires("Defect");
}
