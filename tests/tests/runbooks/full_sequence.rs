//! One registry lives through all runbooks, one after the other.

use super::{ADMIN, cluster_harness::Deployment, members, printed};
use registry::Timestamp;
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    thread::sleep,
    time::{Duration, Instant},
};
use tests::{
    test_cluster::das,
    wait::TIMEOUT,
    write_load::{WriteLoad, now_ms},
};

/// The pause of each session between two creates.
const PAUSE: Duration = Duration::from_millis(5);

fn time(value: &serde_json::Value) -> i64 {
    Timestamp::parse(value.as_str().unwrap()).unwrap().0
}

/// The names that the last node of a file doesn't know.
fn missing(deployment: &Deployment, config: &str, names: &[String]) -> Vec<String> {
    let statuses = das(deployment.at(config, *deployment.ids(config).last().unwrap(), "das"), names).unwrap();
    names
        .iter()
        .zip(statuses)
        .filter(|(_, status)| status != "registered")
        .map(|(name, _)| name.clone())
        .collect()
}

fn assert_all_there(deployment: &Deployment, config: &str, names: &[String]) {
    assert_eq!(deployment.ids(config).len(), 3, "{config}");
    assert_eq!(missing(deployment, config, names), [""; 0], "{config}");
}

/// Every file and directory below `dir`, with its content.
fn tree(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut all = BTreeMap::new();
    for path in fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            all.extend(tree(&path));
        }
        all.insert(path.clone(), fs::read(path).unwrap_or_default());
    }
    all
}

/// Stops the load, and waits until the backups have all of it. Returns its names.
fn backed_up(deployment: &mut Deployment, config: &str, load: WriteLoad) -> Vec<String> {
    load.wait_for_writes(20);
    let acknowledged = load.stop();
    // An idle registry saves its log rarely. Once this later change is saved, all earlier ones are.
    let last = now_ms();
    let until = Instant::now() + TIMEOUT;
    deployment.run(&format!(
        "NAMINGO_CONFIG={config} namingo-admin domain create at-{last}.example --registrar alpha"
    ));
    loop {
        let verified = deployment.json("namingo-admin backup verify");
        if time(&verified["until"]) > last {
            break;
        }
        assert!(
            Instant::now() < until,
            "{config}: the log up to {} is not archived: {verified}",
            Timestamp(last)
        );
        sleep(Duration::from_millis(200));
    }
    acknowledged.into_keys().collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn runbooks_work_in_sequence_and_lose_no_domain() {
    let mut deployment = Deployment::bootstrap();
    // The guide lists two backups.
    deployment.run(&format!("{ADMIN} backup create"));
    let pause = Duration::from_millis(test_support::by_size(50, 5));
    let load = deployment.write_load("cluster.toml", &[1, 3], "first", pause);
    load.wait_for_writes(20);
    replace_a_lost_node(&mut deployment);
    deployment.follow("Make and verify a backup");
    let mut names = backed_up(&mut deployment, "cluster.toml", load);
    // Background jobs write now and then. The digest is that of the moment only if it is the same afterwards.
    let mut current_digest =
        || deployment.json(&format!("{ADMIN} cluster status --digest"))["majority"].clone();
    let mut tries = (0..10).map(|_| (current_digest(), Timestamp(now_ms()), current_digest()));
    let (digest, moment, _) = tries.find(|(before, _, after)| before == after).expect("a quiet moment");

    leave_a_stale_section(&deployment);
    let output = deployment.follow("Practice a restore").concat();
    assert_eq!(
        output.matches("[node.2] is left out").count(),
        2,
        "the dry run and the restore say so: {output}"
    );
    assert_all_there(&deployment, "practice.toml", &names);
    deployment.ids("practice.toml").into_iter().for_each(|id| deployment.destroy(id));

    names.extend(lose_the_majority_and_recover(&mut deployment));
    assert_all_there(&deployment, "recovered.toml", &names);

    let load = deployment.write_load("recovered.toml", &deployment.ids("recovered.toml"), "third", PAUSE);
    names.extend(backed_up(&mut deployment, "recovered.toml", load));
    deployment.ids("recovered.toml").into_iter().for_each(|id| deployment.destroy(id));
    for dir in ["cluster", "practice", "recovered"] {
        fs::remove_dir_all(deployment.path("data").join(dir)).unwrap();
    }
    deployment.follow("The site is gone");
    assert_all_there(&deployment, "restored.toml", &names);
    let load = deployment.write_load("restored.toml", &deployment.ids("restored.toml"), "fourth", PAUSE);
    load.wait_for_writes(3);
    load.stop();

    // A moment before both disasters can still be restored.
    deployment.run("sed 's|data/cluster|data/earlier|' cluster.toml > earlier.toml");
    let restore =
        "namingo-admin backup restore --from data/backup --keys recovery.keys --config earlier.toml";
    assert_eq!(deployment.json(&format!("{restore} --at {moment} --dry-run"))["digest"], digest);
    assert!(!deployment.path("data/earlier").exists());
    for log in (1..=10).map(|id| fs::read_to_string(deployment.example.log_path(id)).unwrap()) {
        assert!(!log.contains("rejected an answer"), "{log}");
    }
    println!("{} names lived through it", names.len());
}

fn replace_a_lost_node(deployment: &mut Deployment) {
    let old = deployment.file("cluster.toml").nodes[&2].clone();
    deployment.destroy(2);
    let output = deployment
        .fail("cd / && RUST_LOG=off exec namingo-node run --config \"$OLDPWD/cluster.toml\" --id 2");
    let advice = deployment.run(&format!("cd / && {}", output.split('`').nth(1).unwrap()));
    assert!(
        output.contains("Replace a node") && advice.contains("Node 2 would be removed"),
        "{output}{advice}"
    );
    for command in ["replace-node 3", "replace-node 3 --yes", "remove-node 3", "remove-node 3 --yes"] {
        let output = deployment.fail(&format!("{ADMIN} cluster {command}"));
        assert!(output.contains("first start or replace node 2"), "{command}: {output}");
    }
    deployment.follow("Replace a node");
    assert_eq!(members(deployment), ["1 voter", "3 voter", "4 voter"]);
    assert_eq!(
        (deployment.ids("cluster.toml"), &deployment.file("cluster.toml").nodes[&4]),
        (vec![1, 3, 4], &old)
    );
    let status = deployment.run(&format!("{ADMIN} cluster status"));
    let listed = status.lines().find(|line| line.starts_with("node 4: ")).unwrap();
    assert!(old.addresses.named().all(|(name, at)| listed.contains(&format!("{name} {at}"))), "{status}");
}

/// Version 0.2.0 left the section of a removed node in the file.
fn leave_a_stale_section(deployment: &Deployment) {
    let path = deployment.path("cluster.toml");
    let port = 7301 + deployment.example.ports.offset;
    let section = format!(
        "[node.2]\nrole = \"voter\"\nraft = \"127.0.0.1:{port}\"\nadmin = \"127.0.0.1:{}\"\n\n[node.3]",
        port + 1
    );
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("[node.3]", &section)).unwrap();
}

/// Returns the names from the time of the loss that the recovery promises to keep.
fn lose_the_majority_and_recover(deployment: &mut Deployment) -> Vec<String> {
    let load = deployment.write_load("cluster.toml", &[1, 3, 4], "second", PAUSE);
    load.wait_for_writes(60);
    deployment.destroy(3);
    deployment.destroy(4);
    deployment.kill(1);
    let acknowledged = load.stop_with_times();

    deployment.run("sed 's|data/cluster|data/my new|' cluster.toml > 'my new.toml'");
    deployment.run(
        "sed '/^\\[node.3\\]/,$d' 'my new.toml' | sed 's/^role = .*/role = \"standby\"/' > no-voter.toml",
    );
    let recover = "namingo-admin cluster recover --from data/cluster/node-1";
    let before = tree(deployment.example.dir.path());
    for (options, reason) in [
        ("--config cluster.toml", "exists already"),
        ("--config no-voter.toml", "not 0 (without [node.2], which the cluster had removed)"),
    ] {
        let output = deployment.fail(&format!("{recover} {options}"));
        assert!(output.contains(reason), "{output}");
        assert_eq!(deployment.fail(&format!("{recover} {options} --yes")), output);
    }
    let dry_run = format!("{recover} --config 'my new.toml'");
    assert_eq!(printed(&deployment.run(&dry_run)), [format!("{dry_run} --yes")]);
    let loss = deployment.json(&dry_run);
    assert!(tree(deployment.example.dir.path()) == before, "a dry run or a refusal changed a file");

    deployment.follow("The majority is gone for good");
    let uncertain =
        loss["uncertain"].as_array().unwrap().iter().map(|u| u["object"].as_str().unwrap().to_owned());
    let certain = acknowledged.into_iter().filter(|it| it.at_ms < time(&loss["time"])).map(|it| it.name);
    certain.chain(uncertain).collect()
}
