//! A leader that half works, with real processes and packets. `bench sick` has more faults, and measures the pauses.

use std::process::Stdio;
use tests::{
    process::Process,
    test_cluster::program,
    wan::{Link, Packets, SimulatedWan, WanCluster},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn writes_resume_although_the_leaders_large_packets_are_lost() {
    let Some(wan) = SimulatedWan::open_or_skip(3) else { return };
    let programs = program("namingo-node").with_file_name("");
    let in_one_region = |text: String| text.replace("continent", "region");
    let mut cluster = WanCluster::bootstrap_with(wan, &programs, &["voter"; 3], in_one_region);
    let attach = cluster.prepare_attachment(2500);

    // Heartbeats still pass, but this entry doesn't, and so none after it.
    cluster.wan.set_link(1, Link::NEAR.without_outgoing(Packets::LargerThan(1400)));
    let mut command = cluster.shell(1, &format!("namingo-admin --data-dir data --node 1 {attach}"));
    let _stuck_write = Process::spawn(command.stdout(Stdio::null()).stderr(Stdio::null()));

    cluster.wait_until("another voter leads", |cluster| {
        [2, 3].into_iter().any(|node| cluster.raft_metric(node, "is_leader") == 1)
    });
    for node in [2, 3] {
        cluster.session(node).register(&format!("at-{node}.example"));
    }
}
