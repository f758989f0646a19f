//! The addresses that `zone config` gives to name servers, for a node with a host name.

use super::{edit_config, one_voter};
use std::fs;
use tests::{admin_cli::plan_number, wan::WanCluster};

fn publish_zone(cluster: &mut WanCluster) {
    let policy = cluster.admin(1, "tld export example");
    let dns = policy.lines().find(|line| line.starts_with("dns = ")).unwrap();
    cluster.write("example.toml", policy.replace(dns, r#"dns = { servers = ["ns1.a.test", "ns2.a.test"] }"#));
    let plan = cluster.admin(1, "tld plan example.toml");
    cluster.admin(1, &format!("tld apply example.toml --plan {}", plan_number(&plan)));
    cluster.wait_until("the zone is published", |cluster| cluster.try_admin(1, "zone export example").0);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_distant_server_gets_no_loopback_address_and_doctor_sees_a_new_one() {
    let Some(mut cluster) = one_voter(2) else { return };
    publish_zone(&mut cluster);
    cluster.stop(1);
    edit_config(&cluster, 1, |text| {
        let lines: Vec<_> = text.lines().filter(|line| !line.starts_with("dns = ")).collect();
        lines.join("\n").replace("raft = \"10.77.1.1", "dns = \"0.0.0.0:7053\"\nraft = \"m1.test")
    });
    cluster.write("hosts", "127.0.1.1 m1.test\n");
    let start = "mount --bind hosts /etc/hosts && exec namingo-node run --config cluster.toml --id 1";
    cluster.start_with(1, &format!("unshare --mount sh -c '{start}'"));
    cluster.wait_ready(1);
    cluster.wait_until("the name is known", |cluster| {
        cluster.admin(1, "cluster status --json").contains("m1.test")
    });

    let config = |options: &str, server: &str| {
        cluster.admin(1, &format!("zone config --provider {options}"));
        fs::read_to_string(cluster.folder(1).join(format!("dns/public-{server}.conf"))).unwrap()
    };
    let doctor = || cluster.try_admin(1, "doctor --json").1;
    cluster.admin(1, "zone provider add near --server 10.77.1.1:53");
    cluster.admin(1, "zone provider add far --server 10.77.2.1:53");

    let (is_done, output) = cluster.try_admin(1, "zone config --provider far");
    assert!(!is_done && output.contains("10.77.2.1:53 can reach; name one with --primary"), "{output}");
    assert!(config("far --primary 10.77.1.1:7053", "10.77.2.1").contains("10.77.1.1@7053"));
    assert!(config("near", "10.77.1.1").contains("127.0.1.1@7053"));
    assert!(!doctor().contains("are stale"));

    cluster.write("hosts", "10.77.1.1 m1.test\n");
    let output = doctor();
    assert!(output.contains("from 127.0.1.1:7053, but the nodes' names now give 10.77.1.1:7053"), "{output}");
    assert!(config("far", "10.77.2.1").contains("10.77.1.1@7053"));
    assert!(config("near", "10.77.1.1").contains("10.77.1.1@7053"));
    assert!(!doctor().contains("are stale"));
}
