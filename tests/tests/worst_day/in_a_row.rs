//! One registry lives through all runbooks, one after the other.

use super::{
    ADMIN,
    load::{Load, now_ms},
    members, printed,
    site::{LIMIT, Site},
};
use registry::Timestamp;
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    thread::sleep,
    time::{Duration, Instant},
};
use tests::process::das;

fn time(value: &serde_json::Value) -> i64 {
    Timestamp::parse(value.as_str().unwrap()).unwrap().0
}

/// The names that the last node of a file doesn't know.
fn missing(site: &Site, config: &str, names: &[String]) -> Vec<String> {
    let statuses = das(site.at(config, *site.ids(config).last().unwrap(), "das"), names).unwrap();
    names
        .iter()
        .zip(statuses)
        .filter(|(_, status)| status != "registered")
        .map(|(name, _)| name.clone())
        .collect()
}

fn assert_all_there(site: &Site, config: &str, names: &[String]) {
    assert_eq!(site.ids(config).len(), 3, "{config}");
    assert_eq!(missing(site, config, names), [""; 0], "{config}");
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
fn backed_up(site: &mut Site, config: &str, load: Load) -> Vec<String> {
    load.wait_for(20);
    let acknowledged = load.stop();
    // An idle registry saves its log rarely. Once this later change is saved, all earlier ones are.
    let (last, until) = (now_ms(), Instant::now() + LIMIT);
    site.run(&format!(
        "NAMINGO_CONFIG={config} namingo-admin domain create at-{last}.example --registrar alpha"
    ));
    loop {
        let verified = site.json("namingo-admin backup verify");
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
    acknowledged.into_iter().map(|(name, _)| name).collect()
}

#[test]
fn the_runbooks_work_in_a_row_and_lose_no_name() {
    let mut site = Site::found();
    let load = Load::start(&site, "cluster.toml", &[1, 3], "first");
    load.wait_for(20);
    replace_a_lost_node(&mut site);
    site.follow("Backups");
    let mut names = backed_up(&mut site, "cluster.toml", load);
    let digest = site.json(&format!("{ADMIN} cluster status --digest"))["majority"].clone();
    let moment = Timestamp(now_ms());

    leave_a_stale_section(&site);
    let said = site.follow("Practise a restore").concat();
    assert_eq!(said.matches("[node.2] is left out").count(), 2, "the dry run and the restore say so: {said}");
    assert_all_there(&site, "practice.toml", &names);
    site.ids("practice.toml").into_iter().for_each(|id| site.destroy(id));

    names.extend(lose_the_majority_and_recover(&mut site));
    assert_all_there(&site, "recovered.toml", &names);

    let load = Load::start(&site, "recovered.toml", &site.ids("recovered.toml"), "third");
    names.extend(backed_up(&mut site, "recovered.toml", load));
    site.ids("recovered.toml").into_iter().for_each(|id| site.destroy(id));
    for dir in ["cluster", "practice", "recovered"] {
        fs::remove_dir_all(site.path("data").join(dir)).unwrap();
    }
    site.follow("The site is gone");
    assert_all_there(&site, "restored.toml", &names);
    let load = Load::start(&site, "restored.toml", &site.ids("restored.toml"), "fourth");
    load.wait_for(3);
    load.stop();

    // A moment before both disasters can still be restored.
    site.run("sed 's|data/cluster|data/earlier|' cluster.toml > earlier.toml");
    let restore = "namingo-admin backup restore --from data/backup --keys namingo.keys --config earlier.toml";
    assert_eq!(site.json(&format!("{restore} --at {moment} --dry-run"))["digest"], digest);
    assert!(!site.path("data/earlier").exists());
    for log in (1..=10).map(|id| fs::read_to_string(site.log(id)).unwrap()) {
        assert!(!log.contains("rejected an answer"), "{log}");
    }
    println!("{} names lived through it", names.len());
}

fn replace_a_lost_node(site: &mut Site) {
    let old = site.file("cluster.toml").nodes[&2].clone();
    site.destroy(2);
    let said =
        site.fail("cd / && RUST_LOG=off exec namingo-node run --config \"$OLDPWD/cluster.toml\" --id 2");
    let advice = site.run(&format!("cd / && {}", said.split('`').nth(1).unwrap()));
    assert!(said.contains("Replace a node") && advice.contains("Node 2 would be removed"), "{said}{advice}");
    for command in ["replace-node 3", "replace-node 3 --yes", "remove-node 3", "remove-node 3 --yes"] {
        let said = site.fail(&format!("{ADMIN} cluster {command}"));
        assert!(said.contains("first start or replace node 2"), "{command}: {said}");
    }
    site.follow("Replace a node");
    assert_eq!(members(site), ["1 voter", "3 voter", "4 voter"]);
    assert_eq!((site.ids("cluster.toml"), &site.file("cluster.toml").nodes[&4]), (vec![1, 3, 4], &old));
    let status = site.run(&format!("{ADMIN} cluster status"));
    let listed = status.lines().find(|line| line.starts_with("node 4: ")).unwrap();
    assert!(old.addresses.named().all(|(name, at)| listed.contains(&format!("{name} {at}"))), "{status}");
}

/// Version 0.2.0 left the section of a removed node in the file.
fn leave_a_stale_section(site: &Site) {
    let (path, port) = (site.path("cluster.toml"), 7301 + site.ports.offset);
    let section = format!(
        "[node.2]\nrole = \"voter\"\nraft = \"127.0.0.1:{port}\"\nadmin = \"127.0.0.1:{}\"\n\n[node.3]",
        port + 1
    );
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("[node.3]", &section)).unwrap();
}

/// Returns the names from the time of the loss that the recovery promises to keep.
fn lose_the_majority_and_recover(site: &mut Site) -> Vec<String> {
    let load = Load::start(site, "cluster.toml", &[1, 3, 4], "second");
    load.wait_for(60);
    site.destroy(3);
    site.destroy(4);
    site.kill(1);
    let acknowledged = load.stop();

    site.run("sed 's|data/cluster|data/my new|' cluster.toml > 'my new.toml'");
    site.run(
        "sed '/^\\[node.3\\]/,$d' 'my new.toml' | sed 's/^role = .*/role = \"standby\"/' > no-voter.toml",
    );
    let (recover, before) =
        ("namingo-admin cluster recover --from data/cluster/node-1", tree(site.dir.path()));
    for (options, why) in [
        ("--config cluster.toml", "exists already"),
        ("--config no-voter.toml", "not 0 (without [node.2], which the cluster had removed)"),
        ("--config 'my new.toml' --keys absent.keys", "absent.keys"),
    ] {
        let said = site.fail(&format!("{recover} {options}"));
        assert!(said.contains(why), "{said}");
        assert_eq!(site.fail(&format!("{recover} {options} --yes")), said);
    }
    let dry_run = format!("{recover} --config 'my new.toml'");
    assert_eq!(printed(&site.run(&dry_run)), [format!("{dry_run} --yes")]);
    let loss = site.json(&dry_run);
    assert!(tree(site.dir.path()) == before, "a dry run or a refusal changed a file");

    site.follow("The majority is gone for good");
    let uncertain =
        loss["uncertain"].as_array().unwrap().iter().map(|u| u["object"].as_str().unwrap().to_owned());
    let certain = acknowledged.into_iter().filter(|(_, at)| *at < time(&loss["time"])).map(|(name, _)| name);
    certain.chain(uncertain).collect()
}
