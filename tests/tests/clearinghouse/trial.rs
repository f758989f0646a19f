//! Runs the commands of docs/how-to/launch.md as they are printed.

use super::word_after;
use std::{env, fs, os::unix::fs::symlink, process::Command};
use tests::{
    process::printed,
    test_cluster::{TestCluster, program},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_launch_can_be_tried_as_its_page_says() {
    let docs = tests::package_dir().join("../docs");
    let page = fs::read_to_string(docs.join("how-to/launch.md")).unwrap();
    let lines: Vec<&str> = page.lines().filter_map(|line| line.strip_prefix("    ")).collect();
    let [start, function, commands @ ..] = &lines[..] else { panic!("{page}") };
    assert!(commands.len() > 20, "{commands:?}");

    let registry = TestCluster::start_with_fixed_clock(1, word_after(start, "--clock ").unwrap());
    let location = tempfile::tempdir().unwrap();
    let at = |path: &str| location.path().join(path);
    fs::create_dir(at("data")).unwrap();
    symlink(&registry.data_dir, at(word_after(start, "--data-dir ").unwrap())).unwrap();
    symlink(docs, at("docs")).unwrap();
    let programs = program("namingo-admin").parent().unwrap().to_owned();
    let path = format!("{}:{}", programs.display(), env::var("PATH").unwrap());

    let mut plan = String::new();
    let mut application = String::new();
    for command in commands {
        let shell = format!("{function}; {}", command.replace("NUMBER", &plan).replace("ID", &application));
        let mut sh = Command::new("sh");
        let ran = sh.args(["-c", &shell]).env("PATH", &path).current_dir(location.path()).output().unwrap();
        let output = printed(&ran);
        println!("$ {command}\n{output}");

        let expected = command.split_once("# ").map_or("", |(_, comment)| comment);
        let is_refusal = expected.parse::<u16>().is_ok_and(|code| code >= 2000);
        assert!(output.contains(expected) && ran.status.success() != is_refusal, "{command}");
        plan = word_after(&output, "--plan ").map_or(plan, str::to_owned);
        application = word_after(&output, "applicationID").map_or(application, str::to_owned);
    }
}
