//! The leader dies in the middle of a deposit.

use super::{register_many, run, set_destination, valid_xml, wait_for};
use tests::{escrow_agent::EscrowAgent, test_cluster::TestCluster};

/// The files of a day with their final names.
fn delivered(files: &[String], date: &str) -> Vec<String> {
    files.iter().filter(|name| name.contains(date) && !name.ends_with(".part")).cloned().collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn after_a_failover_the_agent_has_one_complete_deposit() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let mut registry = TestCluster::start_with_fixed_clock(3, "2027-03-06T12:00:00Z");
    register_many(&registry, 80);
    set_destination(&registry, &agent, "escrow example --part-kib 1");
    wait_for(&registry, 1, "deposit example", "delivered");
    type IsReached = fn(&[String]) -> bool;
    let stalls: [(&str, IsReached); 2] = [
        // while it uploads
        ("2027-03-07", |files| files.iter().filter(|name| name.ends_with(".part")).count() >= 2),
        // while it renames
        ("2027-03-08", |files| !delivered(files, "2027-03-08").is_empty()),
    ];
    for (date, condition) in stalls {
        let leader = registry.leader();
        let other = leader % 3 + 1;
        agent.stall_when(condition);
        run(&registry, other, "clock advance 1d", &[]);
        registry.wait_until("the leader is in the middle of the deposit", || agent.is_stalled());
        assert!(!delivered(&agent.files(), date).iter().any(|name| name.ends_with(".sig")));
        registry.session(other, "alpha").register(&format!("after-{date}.example"));
        registry.kill(leader);
        let deposit = wait_for(&registry, other, "deposit example", "delivered");
        assert_eq!(deposit["watermark"], format!("{date}T00:00:00.000Z"), "the new leader kept midnight too");
        assert!(
            !agent.files().iter().any(|name| name.contains(date) && name.ends_with(".part")),
            "{:?}",
            agent.files()
        );
        // the dead leader's sftp goes on
        agent.resume();
        registry.start_node(leader);
        let files = deposit["files"].as_array().unwrap().iter();
        let mut names: Vec<&str> = files.map(|file| file["name"].as_str().unwrap()).collect();
        names.sort_unstable();
        assert_eq!(delivered(&agent.files(), date), names);
        let xml = valid_xml(&agent.open(&format!("example_{date}_full_S1_R0")));
        assert!(names.len() >= 6 && !xml.contains(&format!("after-{date}")), "{names:?}");
    }
}
