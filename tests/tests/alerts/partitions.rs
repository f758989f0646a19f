//! An edge that follows two clusters.

use crate::alerts::prometheus_harness::Prometheus;
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn tlds_that_differ_from_the_list_and_a_lost_partition_fire_alerts() {
    let mut registry = TestCluster::start_with_partitions();
    let Some(prometheus) = Prometheus::watch_also(&registry, registry.at(2, 7099)) else { return };
    prometheus.assert_quiet();
    admin_args(&registry, &["tld", "create", "extra", "--minimum-data"]);
    prometheus.wait_firing("TldListOutdated");
    let mut second = std::process::Command::new(tests::test_cluster::program("namingo-admin"));
    second.arg("--data-dir").arg(registry.data_dir.join("partition-2"));
    let output = second.args(["tld", "create", "extra", "--minimum-data"]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    prometheus.wait_firing("TldNotServed");
    registry.kill(1);
    prometheus.wait_firing("PartitionUnavailable");
}
