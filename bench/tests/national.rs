//! `bench national`. Its full size is just large enough for one contact and two hosts to pass 10,000 links.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

use serde_json::Value;
use std::process::Command;
use tests::test_cluster::PortRange;

#[test]
fn a_lopsided_registry_answers_rightly_and_a_second_run_repeats_no_step() {
    let ports = PortRange::take();
    let folder = tempfile::tempdir().unwrap();
    let run = || {
        let output = Command::new(env!("CARGO_BIN_EXE_bench"))
            .args(["national", "--names", test_support::by_size("1200", "10500")])
            .args("--registrars 4 --large-percent 97 --json --port-offset".split(' '))
            .arg(ports.offset.to_string())
            .args("--memory-mib 256 --edge-memory-mib 256 --data-dir".split(' '))
            .arg(folder.path().join("dev"))
            .output()
            .unwrap();
        let log = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success(), "{log}");
        (serde_json::from_slice::<Value>(&output.stdout).unwrap(), log)
    };

    let (report, log) = run();
    assert!(
        log.contains("restore") && report["steps"]["import"]["writes"]["count"].as_u64() > Some(0),
        "{report}"
    );
    assert!(report["edge"]["queries"].as_u64() > Some(0), "{report}");
    assert!(report["edge"]["snapshots"].as_u64() > Some(0), "{report}");
    assert_eq!(report["start_after_kill_s"].as_object().unwrap().len(), 2);

    let (report, log) = run();
    assert!(log.is_empty() && report["steps"]["restore"].is_object(), "{log}");
}
