//! Health checks, drains, anycast, drills, leader preference, and how nodes come back.

mod anycast;
mod anycast_damping;
mod drills;
mod leadership;
mod primaries;
mod query_rules;
mod rejoining;
mod states;

use tests::{
    test_cluster::program,
    wan::{SimulatedWan, WanCluster},
};

/// With these lines at its end, a file's last node waits in vain for its first certificate.
const WITHOUT_CERTIFICATE: &str = "
rdap_https = ['0.0.0.0:7443']
acme_http = ['0.0.0.0:7081']
rdap_acme = ['rdap.nic.example']
[acme]
directory = 'https://127.0.0.1:1/'
agree_to_terms = true
";

/// A single voter, and further machines without a node.
fn one_voter(machines: u64) -> Option<WanCluster> {
    let wan = SimulatedWan::open_or_skip(machines)?;
    Some(WanCluster::bootstrap(wan, program("namingo-node").parent().unwrap(), &["voter"]))
}

fn invite(cluster: &mut WanCluster, machine: u64, options: &str) {
    cluster.invite(1, &format!("namingo-admin cluster invite 10.77.{machine}.1 {options}"));
}

fn edit_config(cluster: &WanCluster, machine: u64, edit: impl FnOnce(String) -> String) {
    let path = cluster.folder(machine).join("cluster.toml");
    std::fs::write(&path, edit(std::fs::read_to_string(&path).unwrap())).unwrap();
}
