//! A voter loses its disk and is replaced, and a node's stolen key is revoked. The test uses the operator's programs
//! and commands.

use config::NodeBundle;
use raft::network::TrafficClass;
use std::{
    fs,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::{
    admin_cli::admin_args,
    peer_client::{PeerClient, is_value},
    test_cluster::{TestCluster, das},
    wait_within,
};

fn names() -> Vec<String> {
    (0..test_support::by_size(50, 300)).map(|n| format!("kept-{n}.example")).collect()
}

/// Starts a node that must refuse, and returns its message.
fn refusal(registry: &TestCluster, node: u64) -> String {
    let output = registry.refusal(node);
    assert_eq!(output.lines().count(), 1, "one line: {output}");
    output
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_voter_that_lost_its_disk_is_replaced_by_two_commands() {
    let mut registry = TestCluster::start(3, 0);
    let names = names();
    let lost = 2;
    let mut session = registry.session(1, "alpha");
    for name in &names {
        session.register(name);
    }
    registry.kill(lost);
    fs::remove_dir_all(registry.data_dir.join(format!("node-{lost}/main"))).unwrap();
    let said = refusal(&registry, lost);
    assert!(said.contains("`namingo-admin cluster replace-node 2 --config /"), "{said}");

    let until = Instant::now() + Duration::from_secs(30);
    let (done, reason) = loop {
        let answer = registry.try_admin(1, &["cluster", "remove-node", "2"]);
        // It may have been the leader, and node 1 may not know the new one yet.
        if !["no_leader", "node_leads"].iter().any(|word| answer.1.contains(word)) || Instant::now() > until {
            break answer;
        }
        sleep(Duration::from_millis(100));
    };
    assert!(!done && reason.contains("2 voters") && reason.contains("--yes"), "{reason}");
    let said = registry.admin(1, &["cluster", "remove-node", "2", "--yes"]);
    assert!(said.contains("nodes that vote now: 1, 3"), "{said}");
    let said = refusal(&registry, lost);
    assert!(said.contains("was removed from the cluster permanently"), "{said}");
    registry.wait_until("the EPP log names the removed node", || {
        registry.try_admin(1, &["epp-log", "list"]).1.contains("Node 2 was removed")
    });

    let config = registry.data_dir.join("cluster.toml");
    let [raft, admin, metrics, epp, answers] =
        [7001, 7091, 7090, 7700, 7044].map(|port| registry.at(4, port).to_string());
    let add = ["cluster", "add-node", "--role", "voter", "--config", config.to_str().unwrap()];
    let services =
        ["--raft", &raft, "--admin", &admin, "--metrics", &metrics, "--epp", &epp, "--das", &answers];
    let said = registry.admin(1, &[&add[..], &services[..]].concat());
    assert!(said.contains("--id 4"), "{said}");
    registry.note_added_node();
    registry.start_node(4);

    let told = das(registry.at(4, 7044), &names).unwrap();
    assert!(told.iter().all(|status| status == "registered"), "{told:?}");
    let status = registry.admin(4, &["cluster", "status", "--json"]);
    assert!(status.contains("\"id\": 4") && !status.contains("\"id\": 2"), "{status}");
    // The new node votes: with it, the cluster can lose another one.
    let third = if registry.leader() == 3 { 3 } else { 1 };
    registry.kill(third);
    let mut session = registry.session(4, "beta");
    session.register("carried-on.example");
    assert_eq!(session.info(&names[0]).unwrap().code, 1000);
}

/// Somebody who has stolen a node's certificate and key.
struct Thief(PeerClient);

impl Thief {
    fn with(bundle: NodeBundle) -> Thief {
        Thief(PeerClient::new(bundle))
    }

    /// Whether a node answers a status request.
    fn is_accepted(&self, registry: &TestCluster, node: u64) -> bool {
        /// The code of a status request.
        const STATUS: u8 = 7;
        let query = vec![storage::codec::FIRST, STATUS];
        self.0
            .call(node, registry.at(node, 7001), TrafficClass::Forward, query)
            .is_some_and(|it| is_value(&it))
    }

    /// Waits until no voter answers any more.
    fn wait_locked_out(&self, registry: &TestCluster) {
        wait_within!(
            Duration::from_secs(30),
            !(1..=3).any(|node| self.is_accepted(registry, node)),
            "a node still answers:\n{}",
            registry.log()
        );
    }
}

fn renew_certificate(registry: &TestCluster, node: u64, options: &[&str]) {
    let config = format!("--config={}", registry.data_dir.join("cluster.toml").display());
    let id = node.to_string();
    let output = registry
        .admin(1, &[&["cluster", "renew-certificate", id.as_str(), config.as_str()][..], options].concat());
    assert!(output.contains(&format!("node-{node}-renewed")), "{output}");
}

/// Does what the output of the renewal says.
fn restart_with_new_certificate(registry: &mut TestCluster, node: u64) {
    registry.kill(node);
    let renewed = registry.data_dir.join(format!("node-{node}-renewed"));
    for file in ["node.crt", "node.key"] {
        fs::rename(renewed.join(file), registry.node_dir(node).join(file)).unwrap();
    }
    fs::remove_dir_all(&renewed).unwrap();
    registry.start_node(node);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn stolen_key_is_refused_after_rekey_or_removal() {
    let mut registry = TestCluster::start(3, 1);
    let edge = 4;
    let dir = registry.data_dir.join("node-4");
    let thief = Thief::with(NodeBundle::load(&dir, edge).unwrap());
    assert!((1..=3).all(|node| thief.is_accepted(&registry, node)), "an edge may ask that");

    renew_certificate(&registry, edge, &["--stolen"]);
    thief.wait_locked_out(&registry);
    registry.wait_until("the status says why the edge is silent", || {
        registry.admin(1, &["cluster", "status"]).contains("node 4 is silent: its certificate is revoked")
    });
    registry.wait_until("the edge's log says why", || {
        registry.admin(edge, &["cluster", "status"]);
        registry.log().contains("this node's certificate is revoked")
    });
    restart_with_new_certificate(&mut registry, edge);

    // A routine renewal leaves the certificate valid until the node has the next one.
    let former = Thief::with(NodeBundle::load(&dir, edge).unwrap());
    renew_certificate(&registry, edge, &[]);
    assert!(former.is_accepted(&registry, 1));
    restart_with_new_certificate(&mut registry, edge);
    former.wait_locked_out(&registry);

    let mut session = registry.session(1, "alpha");
    session.register("after-the-theft.example");
    let name = ["after-the-theft.example".to_owned()];
    wait_within!(
        Duration::from_secs(30),
        das(registry.at(edge, 7044), &name).unwrap() == ["registered"],
        "the edge does not follow with its new certificate"
    );

    let thief = Thief::with(NodeBundle::load(&dir, edge).unwrap());
    assert!(thief.is_accepted(&registry, 1));
    admin_args(&registry, &["cluster", "remove-node", "4"]);
    thief.wait_locked_out(&registry);
}
