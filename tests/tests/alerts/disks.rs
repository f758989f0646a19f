//! Disks that are full or slow, and a log that nobody reads.

use crate::alerts::prometheus_harness::Prometheus;
use std::{fs, process::Command, thread};
use test_support::Deadline;
use tests::{
    full_disk_tmpfs::{SmallDisk, prepare_attachment},
    test_cluster::TestCluster,
};

/// Replaces the functions of the C library that make writes durable by slower ones.
const SLOW: &str = r#"
#include <sys/syscall.h>
#include <unistd.h>
int fdatasync(int file) { usleep(400000); return syscall(SYS_fdatasync, file); }
int fsync(int file) { usleep(400000); return syscall(SYS_fsync, file); }
"#;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_full_disk_is_noticed_before_and_when_it_happens() {
    let mut registry = TestCluster::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    registry.kill_dev();
    let Some(disk) = SmallDisk::mount(&registry, 1) else { return };
    registry.start_node(1);
    let file = prepare_attachment(&registry, 1024);
    disk.fill();
    prometheus.wait_firing("DiskAlmostFull");
    thread::scope(|scope| {
        // An idle node would meet the full disk only after a minute. This command waits for space, or gives up.
        scope.spawn(|| registry.try_admin(1, &["case", "attach", "1", &file]));
        prometheus.wait_firing("DiskFull");
        disk.free_space();
    });
    prometheus.wait_resolved("DiskFull");
    prometheus.wait_resolved("DiskAlmostFull");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_slow_disk_and_an_unread_log_are_noticed() {
    let mut registry = TestCluster::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    registry.kill_dev();
    let source = registry.data_dir.join("slow.c");
    let library = registry.data_dir.join("slow.so");
    fs::write(&source, SLOW).unwrap();
    let made =
        Command::new("cc").args(["-shared", "-fPIC", "-o"]).arg(&library).arg(&source).status().unwrap();
    assert!(made.success());
    // one write at a time, so that others wait too long
    let path = registry.data_dir.join("cluster.toml");
    let text = fs::read_to_string(&path).unwrap().replacen("[limits.", "[limits]\nwrites = 1\n\n[limits.", 1);
    fs::write(&path, text).unwrap();
    registry.spawn_with(1, &[("LD_PRELOAD", library.to_str().unwrap())]);
    registry.wait_node(1);
    thread::scope(|scope| {
        for client in 0..30 {
            let mut session = registry.session(1, "alpha");
            scope.spawn(move || {
                for n in 0..3 {
                    session.create(&format!("slow-{client}-{n}.example")).unwrap();
                }
            });
        }
        prometheus.wait_firing("DiskSlow");
        prometheus.wait_firing("StateFileBehind");
        prometheus.wait_firing("TooManyWrites");
    });
    registry.kill(1);
    registry.spawn_unread(1);
    registry.wait_node(1);
    let mut session = registry.session(1, "alpha");
    let deadline = Deadline::start();
    for n in 0.. {
        deadline.check("LogLinesLost fires");
        session.create(&format!("unread-{n}.example")).unwrap();
        if n % 100 == 99 && prometheus.firing().iter().any(|(alert, _)| alert == "LogLinesLost") {
            break;
        }
    }
    prometheus.wait_firing("LogLinesLost");
}
