//! Checks that the README's tour and the first tutorial work as written, and print what the README shows.

use std::{
    env, fs,
    os::unix::fs::symlink,
    path::Path,
    process::{Command, Output},
    sync::Arc,
    thread,
};
use tempfile::TempDir;
use tests::{
    process::printed,
    test_cluster::{TestCluster, program, whois},
};

/// The ports that the pages name, without `--port-offset`.
const PORTS: [u16; 3] = [7053, 7380, 7443];

/// The commands below a heading, each with the lines of the `text` fence that follows it.
fn commands<'p>(page: &'p str, heading: &str) -> Vec<(&'p str, Vec<&'p str>)> {
    let section = page.split(heading).nth(1).and_then(|rest| rest.split("\n## ").next()).unwrap();
    let mut commands: Vec<(&str, Vec<&str>)> = Vec::new();
    let mut lines = section.lines();
    while let Some(line) = lines.next() {
        if line == "```text" {
            commands.last_mut().unwrap().1.extend(lines.by_ref().take_while(|line| *line != "```"));
        } else if let Some(command) = line.strip_prefix("    ") {
            commands.push((command, Vec::new()));
        }
    }
    commands
}

/// The words of a line that are the same in every run. Either follower may win an election.
fn constant_words(line: &str) -> Vec<&str> {
    let is_successor =
        |word: &str| line.starts_with("the new leader") && ["Frankfurt", "London"].contains(&word);
    let varies = |word: &&str| word.contains(|c: char| c.is_ascii_digit()) || is_successor(word);
    line.split_whitespace().filter(|word| !varies(word)).collect()
}

fn shell(dir: &Path, line: &str) -> Output {
    let programs = program("namingo-admin").parent().unwrap().to_owned();
    let path = format!("{}:{}", programs.display(), env::var("PATH").unwrap());
    Command::new("sh").args(["-c", line]).env("PATH", path).current_dir(dir).output().unwrap()
}

/// A directory in which commands find the registry, as they do in the project's own.
fn location_of(registry: &TestCluster) -> TempDir {
    let location = tempfile::tempdir().unwrap();
    fs::create_dir_all(location.path().join("data")).unwrap();
    symlink(&registry.data_dir, location.path().join("data/dev")).unwrap();
    location
}

fn with_ports_of(registry: &TestCluster, command: &str) -> String {
    PORTS.iter().fold(command.to_owned(), |text, port| {
        text.replace(&port.to_string(), &(port + registry.ports.offset).to_string())
    })
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_commands_of_the_readme_work() {
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let readme = fs::read_to_string(project.join("README.md")).unwrap();
    let tutorial = fs::read_to_string(project.join("docs/tutorial/first-tld.md")).unwrap();
    assert!(readme.split_whitespace().count() <= 850, "the README has at most 850 words");
    assert!(readme.contains("    cargo build && cargo run -- dev --world "));
    let commands = [commands(&readme, "## A short tour"), commands(&tutorial, "## Sell a domain")].concat();
    assert!(commands.len() > 12, "{commands:?}");

    let registry = TestCluster::world(&[]);
    let location = location_of(&registry);
    symlink(project.join("docs"), location.path().join("docs")).unwrap();
    let sh = |line: &str| shell(location.path(), line);

    let denial = whois(registry.ports.at(7443), "tour.demo").unwrap();
    assert!(denial.contains("No match"), "{denial}");

    let mut plan = String::new();
    for (command, sample) in commands {
        let line = with_ports_of(&registry, &command.replace("NUMBER", &plan));
        let name = line.split(' ').next().unwrap();
        if !sh(&format!("command -v {name}")).status.success() {
            test_support::not_installed(name);
            continue;
        }

        // The domain reaches the edges and the zone a moment after the create. A denial names no name server.
        if ["whois", "curl", "dig"].contains(&name) {
            registry.wait_until(&line, || printed(&sh(&line)).to_lowercase().contains("ns1.northwind.demo"));
        }
        // Other tests keep the cores busy, which can cause an election.
        if !sample.is_empty() {
            registry.wait_until("Amsterdam leads", || {
                registry.try_admin(1, &["cluster", "transfer-leader", "2"]).0
            });
            registry.wait_ready();
        }

        let ran = sh(&line);
        let output = printed(&ran);
        assert!(ran.status.success() && !output.is_empty(), "$ {line}\n{output}\n{}", registry.log());
        for shown in sample {
            let is_printed = output.lines().any(|line| constant_words(line) == constant_words(shown));
            assert!(is_printed, "no {shown:?} in\n{output}");
        }
        if let Some((_, rest)) = output.split_once("--plan ") {
            plan = rest.split_whitespace().next().unwrap().to_owned();
        }
    }
}

/// Starts four busy loops for each core. They end when the result is dropped, or with this process.
fn keep_cores_busy() -> Arc<()> {
    let owner = Arc::new(());
    for _ in 0..4 * thread::available_parallelism().unwrap().get() {
        let owner = Arc::downgrade(&owner);
        thread::spawn(move || {
            while owner.strong_count() > 0 {
                std::hint::black_box(());
            }
        });
    }
    owner
}

/// It takes all cores for many minutes. Each run has a new registry.
#[test]
#[ignore = "on request: see docs/how-to/testing.md"]
fn on_request_no_drill_of_the_tour_fails_on_busy_cores() {
    let readme = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../README.md")).unwrap();
    let runs: usize = 20;
    let mut passed = 0;
    let mut failed = 0;

    for run in 1..=runs {
        let registry = TestCluster::world(&[]);
        let location = location_of(&registry);
        let _busy = keep_cores_busy();

        let mut has_passed = true;
        let mut has_failed = false;
        for (command, _) in commands(&readme, "## A short tour") {
            let ran = shell(location.path(), &with_ports_of(&registry, command));
            if command.contains(" drill ") && !ran.status.success() {
                let output = printed(&ran);
                println!("run {run}: $ {command}\n{output}");
                has_passed = false;
                has_failed |= output.contains("FAILED");
            }
        }

        passed += usize::from(has_passed);
        failed += usize::from(has_failed);
        println!("after {run} runs: {passed} passed, {} not run, {failed} failed", run - passed - failed);
    }
    assert!(failed == 0 && passed >= runs * 9 / 10, "of {runs} runs, {passed} passed and {failed} failed");
}
