//! `data check` and `data repair` on real nodes that all have the same wrong rows.

use crate::doctor::expect;
use operations::integrity::DataStatus;
use registry::{DomainName, engine::tables};
use std::sync::Arc;
use storage::{DirDisk, RawKey, Read, Store, StoreOptions, Tx};
use tests::{
    admin_cli::admin,
    test_cluster::{TestCluster, whois},
};

const FINDINGS: &str = "namingo_data_check_findings";
const LOST: &str = "ns.lost.invalid";

/// Whether the command succeeded, and its result.
#[must_use]
pub fn data(registry: &TestCluster, node: u64, line: &str) -> (bool, DataStatus) {
    let arguments: Vec<_> = ["data"].into_iter().chain(line.split(' ')).chain(["--json"]).collect();
    let (succeeded, output) = registry.try_admin(node, &arguments);
    (succeeded, serde_json::from_str(&output).unwrap_or_else(|error| panic!("{line}: {error}: {output}")))
}

pub fn assert_sound(registry: &TestCluster) {
    let (succeeded, status) = data(registry, 1, "check");
    assert_eq!(status.findings, []);
    assert!(succeeded && status.last.is_some_and(|last| last.rows > 0), "{status:?}");
}

/// Does to a stopped node what a defect would.
pub fn plant(registry: &TestCluster, node: u64, fault: impl FnOnce(&mut Tx)) {
    let disk = Arc::new(DirDisk::open(registry.data_dir.join(format!("node-{node}/main"))).unwrap());
    let store = Store::open(disk, tables::ALL, StoreOptions::default()).unwrap();
    let mut batch = store.begin();
    fault(&mut batch);
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    raft::flush_store(&store).unwrap();
}

/// Removes a host's row, and from the digest a key that never existed.
fn lose_host(tx: &mut Tx) {
    let id = tx.get(&tables::HOST_NAME, &DomainName::parse(LOST).unwrap()).unwrap().unwrap();
    tx.set_raw(tables::HOST.meta(), &RawKey::of(&id), None).unwrap();
    tx.remove_key(&tables::EXPIRY_EXEMPT, &DomainName::parse(LOST).unwrap()).unwrap();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_link_to_nothing_is_found_and_repaired_on_all_nodes() {
    let mut registry = TestCluster::start(3, 0);
    admin(&registry, &format!("host create {LOST} --registrar alpha --reason test"));
    admin(&registry, &format!("domain create shop.example --registrar alpha --ns {LOST}"));
    assert_sound(&registry);
    assert_eq!(registry.equal_members(1).0, 3);
    assert!(registry.stop());
    for node in registry.nodes() {
        plant(&registry, node, lose_host);
    }
    registry.restart(3, 0);
    registry.wait_until("the nodes agree that the digest misses the rows", || {
        data(&registry, 2, "check").1.findings.iter().any(|it| it.check == "digest" && it.repairable)
    });

    let (succeeded, found) = data(&registry, 2, "check");
    let rows: Vec<_> = found.findings.iter().map(|it| (it.check.as_str(), it.row.as_str())).collect();
    assert!(!succeeded && rows.contains(&("domain.hosts", "shop.example")), "{rows:?}");
    assert!(registry.metric(2, FINDINGS) > 0.0);
    expect(&registry, &["failure integrity: contradict"]);

    let (succeeded, planned) = data(&registry, 2, "repair");
    assert!(succeeded, "a plan succeeds despite its findings");
    assert_eq!(planned.findings, found.findings, "a plan changes nothing");
    let output = registry.admin_refused(2, &["data", "repair", "--plan", "0000", "--reason", "test"]);
    assert!(output.contains("no such plan"), "{output}");
    let (succeeded, after) =
        data(&registry, 2, &format!("repair --plan {} --reason test", planned.plan.unwrap()));
    assert!(succeeded, "{after:?}");

    expect(&registry, &["ok integrity"]);
    assert!(registry.metric(1, FINDINGS) < 1.0);
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, 3, "{output}");
    assert!(whois(registry.at(3, 7043), "shop.example").unwrap().contains("inactive"));
}
