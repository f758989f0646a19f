//! Backups in a directory, across leaders, versions and restores.

use super::{Shell, change, configure, start_archiving};
use serde_json::Value;
use std::{fs, path::Path};
use tests::{admin_cli::admin, epp_session::Session, process::Process, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn restores_every_change_across_leader_changes() {
    let mut registry = TestCluster::start(3, 0);
    let shell = start_archiving(&mut registry, 3, "backup");
    let mut changes = vec![change(&registry, 1, "first")];
    admin(&registry, "cluster transfer-leader");
    changes.push(change(&registry, 1, "second"));
    let leader = registry.leader();
    registry.kill(leader);
    let survivor = leader % 3 + 1;
    registry.wait_until("a write succeeds", || {
        registry.try_admin(survivor, &["tld", "create", "later", "--minimum-data"]).0
    });
    shell.wait_archived(&registry, &changes[1].0);
    for (instant, digest) in changes {
        assert_eq!(shell.restore("backup", &format!("--at {instant}"))["digest"], digest, "{instant}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_backup_whose_key_is_missing_is_not_verified_rather_than_damaged() {
    let mut registry = TestCluster::start(1, 0);
    let shell = start_archiving(&mut registry, 1, "backup");
    admin(&registry, "keys rotate");
    let verify = "namingo-admin backup verify --keys exported.keys";
    let needs_key = |output: String| output.contains("epoch 2");
    registry.wait_until("the archive needs the new key", || shell.try_run(verify).is_err_and(needs_key));

    let output = shell.try_run(verify).unwrap_err();
    assert!(output.contains("\nNOT VERIFIED: the sealing key of epoch 2 "), "{output}");
    assert!(!output.contains("DAMAGED") && !output.contains("can be restored"), "{output}");

    shell.run("namingo-admin --data-dir . keys export new.keys");
    let output = shell.try_run("namingo-admin backup verify --keys new.keys").unwrap_err();
    assert!(output.contains("NOT VERIFIED: this file has no recovery key"), "{output}");
    assert!(!output.contains("epoch 2"), "{output}");
}

/// The archive has a node of version 0.2.0, whose clock stands at 14:00. It made a full backup at 12:00, and created the
/// TLD `first` at 13:00 and `second` at 14:00.
pub(super) fn start_0_2_0() -> TestCluster {
    let archive = Path::new(env!("CARGO_MANIFEST_DIR")).join("kept/backups/0.2.0.tar.gz");
    TestCluster::start_with_data(1, 0, |dir| {
        let unpacked = std::process::Command::new("tar").arg("xzf").arg(&archive).arg("-C").arg(dir).status();
        assert!(unpacked.unwrap().success());
        assert!(
            std::process::Command::new("cp")
                .args(["-r", "backup", "old"])
                .current_dir(dir)
                .status()
                .unwrap()
                .success()
        );
    })
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn backups_of_0_2_0_are_restored_continued_and_pruned_without_a_gap() {
    let registry = start_0_2_0();
    let shell = Shell::new(&registry, Vec::new());
    // as 0.2.0 restored it
    assert_eq!(shell.restore("old", "")["digest"], "3e7e0720c7b85e97696025cfcef4d560");

    let backups = || {
        let list = shell.try_run("namingo-admin backup list --json").unwrap_or_else(|_| "[]".into());
        let list: Vec<Value> = serde_json::from_str(&list).unwrap();
        list.iter().map(|backup| backup["time"].as_str().unwrap()[..10].to_owned()).collect::<Vec<_>>()
    };
    registry.wait_until("the raise to level 9 has begun a history", || backups().len() == 2);
    // Otherwise the next raise would make another backup.
    admin(&registry, "cluster upgrade --hold");
    admin(&registry, "clock advance 1h");
    admin(&registry, "tld create third --minimum-data");
    admin(&registry, "clock advance 1h");
    shell.wait_archived(&registry, "2027-01-10T15:30");
    // The command that moved the clock to 15:00 was given at 14:00.
    let early = shell.restore("backup", "--at 2027-01-10T14:30:00Z");
    assert!(early["time"] == "2027-01-10T15:00:00.000Z" && early["index"].as_u64() > Some(34), "{early}");
    assert_eq!(
        shell.run("diff -r old backup | grep -v '^Only in backup' || true"),
        "",
        "no old file is changed"
    );

    for (days, expected) in [
        ("20d", vec!["2027-01-10", "2027-01-10", "2027-01-30"]),
        // the window of 30 days begins on 20 January
        ("20d", vec!["2027-01-10", "2027-01-30", "2027-02-19"]),
        ("11d", vec!["2027-01-30", "2027-02-19", "2027-03-02"]),
    ] {
        // The log may not have reached the newest backup yet.
        assert_eq!(
            shell.restore("backup", "--at 2027-01-10T14:30:00Z --no-repeat")["digest"],
            early["digest"]
        );
        admin(&registry, &format!("clock advance {days}"));
        registry.wait_until(&format!("the backups are {expected:?}"), || backups() == expected);
    }
    shell.wait_archived(&registry, "2027-03-02");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn restored_copy_writes_no_backup_until_released() {
    let mut registry = TestCluster::start(1, 0);
    let location = registry.data_dir.join("backup");
    let shell = start_archiving(&mut registry, 1, location.to_str().unwrap());
    assert!(registry.stop());
    let original = shell.json("namingo-admin backup list");

    let output = shell.run(
        "mkdir \"it's new\"; cp cluster.toml \"it's new\"; \
         namingo-admin backup restore --from backup --keys exported.keys --config \"it's new/cluster.toml\"",
    );
    assert!(output.contains("Updated it's new/cluster.toml: [node.1] is now [node.2].\n"), "{output}");
    let printed: Vec<&str> = output.lines().filter_map(|line| line.strip_prefix("  ")).collect();
    let [start, status, resume] = printed[..] else { panic!("{output}") };
    let _node = Process::spawn((shell.command)().arg(format!("exec {start}")));
    // It has the addresses of the old node.
    registry.wait_node(1);
    shell.run(status);
    let applied = || registry.metric(1, "namingo_raft_applied_index");
    let index = applied();
    registry.wait_until("heartbeats", || applied() >= index + 3.0);
    assert_eq!(fs::read_dir(&location).unwrap().count(), 1);

    shell.run(&status.replace("restore-hold status", "backup create"));
    assert_eq!(shell.json("namingo-admin backup list --from backup --config absent.toml"), original);

    // No backup would have a sale or a payment, but staff can repair, and a registrar can keep its domain.
    let staff = |command: &str| shell.try_run(&status.replace("restore-hold status", command));
    let mut session = Session::open(registry.at(1, 7700));
    session.login("alpha", "alpha-secret");
    assert_eq!(session.create("early.example").unwrap().code, 2400);
    let refusal = staff("billing account alpha EUR").unwrap_err();
    assert!(refusal.contains("restore-hold status"), "{refusal}");
    staff("domain create repaired.example --registrar alpha").unwrap();
    let expiry = session.info("repaired.example").unwrap().text("exDate").unwrap()[..10].to_owned();
    let renew = format!(
        "<renew><renew xmlns='urn:ietf:params:xml:ns:domain-1.0'><name>repaired.example</name>\
         <curExpDate>{expiry}</curExpDate></renew></renew>"
    );
    session.expect(&renew, 1000);

    shell.run(resume);
    session.register("early.example");
    let refusal = staff("restore-hold discard").unwrap_err();
    assert!(refusal.contains("not on restore hold"), "{refusal}");
    let own = || shell.json("namingo-admin backup list --config \"it's new/cluster.toml\"");
    registry.wait_until("the copy is the registry", || shell.json("namingo-admin backup list") == own());
    assert_ne!(own(), original);
    let refusal = shell.try_run("namingo-admin backup prune --keep-days 3").unwrap_err();
    assert!(refusal.contains("has keep_days = 30"), "{refusal}");
    // The configuration is that of the predecessor.
    let refusal = shell.try_run("namingo-admin backup prune --keep-days 0 --force").unwrap_err();
    assert!(refusal.contains("Nothing was removed"), "{refusal}");
    let output = shell.run("namingo-admin backup verify");
    assert!(
        output.starts_with("Using the backups of cluster ") && output.contains("can be restored"),
        "{output}"
    );
    assert!(shell.restore("backup", "")["first_node"].as_u64() > Some(2));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_copy_is_released_beside_its_original_only_with_force() {
    let mut registry = TestCluster::start(1, 0);
    let location = registry.data_dir.join("backup");
    let shell = start_archiving(&mut registry, 1, location.to_str().unwrap());
    let output = shell.run(
        "mkdir new; sed 's|127.0.0.1|127.0.0.2|' cluster.toml > new/cluster.toml; \
         namingo-admin backup restore --from backup --keys exported.keys --config new/cluster.toml",
    );
    let printed: Vec<&str> = output.lines().filter_map(|line| line.strip_prefix("  ")).collect();
    let [start, status, resume] = printed[..] else { panic!("{output}") };
    let _node = Process::spawn((shell.command)().arg(format!("exec {start}")));
    registry.wait_until("the copy answers", || shell.try_run(status).is_ok());
    let (instant, _) = change(&registry, 1, "meanwhile");
    shell.wait_archived(&registry, &instant);

    for command in [resume, &resume.replace("hold resume", "hold discard")] {
        let refusal = shell.try_run(command).unwrap_err();
        assert!(refusal.contains("seems to be a copy"), "{refusal}");
    }
    shell.run(&format!("{resume} --force"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn restored_copy_sends_no_deposit_until_released_and_overwrites_none() {
    let Some(agent) = tests::escrow_agent::EscrowAgent::start("future-default") else { return };
    let mut registry = TestCluster::start(1, 0);
    let location = registry.data_dir.join("backup");
    configure(&mut registry, location.to_str().unwrap());
    registry.restart(1, 0);
    let shell = Shell::new(&registry, Vec::new());
    agent.stall_when(|_| true);
    crate::escrow::set_destination(&registry, &agent, "escrow example");
    registry.wait_until("the upload waits", || agent.is_stalled());
    let duty = shell.json("namingo-admin --data-dir . duty show deposit example");
    shell.wait_archived(&registry, duty["watermark"].as_str().unwrap());
    assert!(registry.stop());
    agent.resume();
    // what the lost cluster sent after its last backup
    let name = format!("example_{}_full_S1", duty["period"].as_str().unwrap());
    agent.shell(&format!("echo sent >'in box/{name}_R0.ryde'"));

    let output = shell.run(
        "mkdir new; cp cluster.toml new; \
         namingo-admin backup restore --from backup --keys exported.keys --config new/cluster.toml",
    );
    let printed: Vec<&str> = output.lines().filter_map(|line| line.strip_prefix("  ")).collect();
    let [start, _, resume] = printed[..] else { panic!("{output}") };
    let _node = Process::spawn((shell.command)().arg(format!("exec {start}")));
    registry.wait_node(1);
    let applied = || registry.metric(1, "namingo_raft_applied_index");
    let index = applied();
    registry.wait_until("heartbeats", || applied() >= index + 4.0);
    assert_eq!(agent.files().len(), 1);
    shell.run(resume);
    registry.wait_until("the deposit arrives", || agent.files().contains(&format!("{name}_R1.sig")));
    assert!(fs::read_to_string(agent.open(&format!("{name}_R1"))).unwrap().contains("resend=\"1\""));
    assert_eq!(agent.shell("cat 'in box'/*_R0.ryde"), "sent\n");
}
