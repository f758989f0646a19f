//! Tests a full disk. Nothing is acknowledged that is not on disk, queries still work, and another node takes over the
//! lead. When there is space again, everything recovers by itself.

use tests::{
    admin_cli::admin_args,
    epp_session::Session,
    full_disk_tmpfs::{SmallDisk, prepare_attachment},
    test_cluster::{TestCluster, das, http, on_new_and_restored, whois},
};

fn readiness(registry: &TestCluster, node: u64) -> String {
    http(registry.at(node, 7090), "GET", "/readyz").map_or_else(|e| e.to_string(), |(_, page)| page)
}

/// Creates names until one is not acknowledged. Returns those that were. The last answer must say busy or unknown.
fn until_refused(session: &mut Session, prefix: &str) -> Vec<String> {
    let mut created = Vec::new();
    for n in 0..100_000 {
        let name = format!("{prefix}{n}.example");
        match session.create(&name) {
            Ok(response) if response.code == 1000 => created.push(name),
            Ok(response) => {
                assert!(matches!(response.code, 2400 | 2500), "{}", response.xml);
                return created;
            }
            Err(_) => return created,
        }
    }
    panic!("the disk never filled");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_full_disk_stops_acknowledging_and_recovers_without_help() {
    on_new_and_restored(1, fill_the_disk_of_a_single_voter);
}

fn fill_the_disk_of_a_single_voter(mut registry: TestCluster) {
    registry.kill(1);
    let Some(disk) = SmallDisk::mount(&registry, 1) else { return };
    registry.start_node(1);
    let mut session = registry.session(1, "alpha");
    session.register("before.example");
    disk.fill();
    let created = until_refused(&mut session, "full");
    registry.wait_until("a full disk", || readiness(&registry, 1).contains("the disk is full"));
    assert!(registry.metric(1, "namingo_disk_full") > 0.5);
    // Reads and public queries still work.
    let mut reader = registry.session(1, "alpha");
    assert_eq!(reader.info("before.example").unwrap().code, 1000);
    let refused = reader.create("during.example").unwrap();
    assert!(refused.code == 2400 && refused.xml.contains("disk is full"), "{}", refused.xml);
    assert!(whois(registry.at(1, 7043), "before.example").unwrap().contains("Domain Name: before.example"));
    assert_eq!(das(registry.at(1, 7044), &["before.example".into()]).unwrap(), ["registered"]);
    disk.free_space();
    registry.wait_until("readiness", || readiness(&registry, 1) == "ready\n");
    registry.session(1, "beta").register("after.example");
    // Everything that was acknowledged still exists, even after a restart.
    for restarted in [false, true] {
        if restarted {
            registry.kill(1);
            registry.start_node(1);
        }
        let names: Vec<String> =
            created.iter().cloned().chain(["before.example".into(), "after.example".into()]).collect();
        let statuses = das(registry.at(1, 7044), &names).unwrap();
        assert!(statuses.iter().all(|status| status == "registered"), "restarted: {restarted}: {statuses:?}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_leader_with_a_full_disk_hands_over_and_catches_up_later() {
    let mut registry = TestCluster::start(3, 0);
    let full = 2;
    registry.kill(full);
    let Some(disk) = SmallDisk::mount(&registry, full) else { return };
    registry.start_node(full);
    registry.wait_until("leadership", || {
        registry.try_admin(1, &["cluster", "transfer-leader", "--to", "2"]).0 && registry.leader() == full
    });
    use_most_of_the_log_file(&registry);
    disk.fill();
    // The leader with the full disk can commit with the disks of the others until it notices.
    let mut created = until_another_leads(&registry, full);
    registry.wait_until("a full disk", || readiness(&registry, full).contains("the disk is full"));
    let output = registry.admin(1, &["cluster", "status"]);
    assert!(output.contains("node 2: its disk is full"), "{output}");
    let output = registry.admin_refused(1, &["cluster", "transfer-leader", "--to", "2"]);
    assert!(output.contains("there is a problem with its clock or disk"), "{output}");
    // Writes continue without this node, and it answers the public from its old data.
    let mut session = registry.session(1, "beta");
    for n in 0..50 {
        let name = format!("without{n}.example");
        session.register(&name);
        created.push(name);
    }
    assert_eq!(das(registry.at(full, 7044), &["example.test".into()]).unwrap(), ["registered"]);
    disk.free_space();
    registry.wait_until("readiness", || readiness(&registry, full) == "ready\n");
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, 3, "{output}");
    let lost = das(registry.at(full, 7044), &created).unwrap().iter().filter(|s| *s != "registered").count();
    assert_eq!(lost, 0);
}

fn use_most_of_the_log_file(registry: &TestCluster) {
    admin_args(registry, &["case", "attach", "1", &prepare_attachment(registry, 850)]);
}

/// Creates names at node 1 while another node takes over from `full`. Returns them.
fn until_another_leads(registry: &TestCluster, full: u64) -> Vec<String> {
    let mut created = Vec::new();
    let mut n = 0;
    let mut session = registry.session(1, "alpha");
    registry.wait_until("another leader", || {
        for _ in 0..100 {
            let name = format!("moving{n}.example");
            n += 1;
            match session.create(&name) {
                Ok(response) if response.code == 1000 => created.push(name),
                Ok(response) if response.code == 2400 => {}
                _ => session = registry.session(1, "alpha"),
            }
        }
        registry.leader() != full
    });
    created
}
