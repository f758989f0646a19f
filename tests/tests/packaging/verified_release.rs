//! Tests what lets a user verify a release: its list of components, its signature and the glibc that it needs.

use crate::clients::{beside, output, python};
use serde_json::{Value, json};
use std::{
    fs,
    path::Path,
    process::{Command, Output, Stdio},
};
use tests::{
    name_servers::are_installed,
    process::printed,
    test_cluster::program,
    text::{assert_has, assert_lacks},
};

#[track_caller]
fn assert_refused(result: &Output, reason: &str) {
    let text = printed(result);
    assert!(!result.status.success(), "{text}");
    assert_has(&text, &[reason]);
}

fn shell(dir: &Path, commands: &str) -> Command {
    let mut shell = Command::new("sh");
    shell.args(["-c", commands]).current_dir(dir).stdin(Stdio::null());
    shell
}

/// The indented block of a guide that has these words.
fn printed_commands(guide: &str, words: &str) -> String {
    let text = fs::read_to_string(beside("../docs/how-to").join(guide)).unwrap();
    text.split("\n\n").find(|block| block.starts_with("    ") && block.contains(words)).unwrap().to_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_list_of_components_is_valid_cyclonedx() {
    let Some(python) = python("cyclonedx") else { return };
    let list = || {
        let arguments = ["--cyclonedx", "x86_64-unknown-linux-gnu"];
        let result = Command::new(beside("../packaging/licenses")).args(arguments).output().unwrap();
        assert!(result.status.success(), "{}", printed(&result));
        String::from_utf8(result.stdout).unwrap()
    };
    let text = list();
    assert!(text == list(), "a second run gives other bytes");

    let document: Value = serde_json::from_str(&text).unwrap();
    assert_eq!(document["metadata"]["component"]["version"], env!("CARGO_PKG_VERSION"));
    let components = document["components"].as_array().unwrap();
    let find = |name: &str| components.iter().find(|component| component["name"] == name);
    assert!(find("The font Noto Sans").is_some() && find("Rust's standard library").is_some());
    assert!(find("fantoccini").is_none(), "only tests use it");
    let tokio = find("tokio").unwrap();
    let version = tokio["version"].as_str().unwrap();
    assert_eq!(tokio["purl"], format!("pkg:cargo/tokio@{version}"));
    let lock = fs::read_to_string(beside("../Cargo.lock")).unwrap();
    let entry = lock.split("\n\n").find(|entry| entry.contains("name = \"tokio\"\n")).unwrap();
    assert_has(entry, &[&format!("checksum = {}", tokio["hashes"][0]["content"])]);

    let dir = tempfile::tempdir().unwrap();
    let validate = |text: &str| {
        let file = dir.path().join("list.json");
        fs::write(&file, text).unwrap();
        Command::new(&python).arg(beside("scripts/validate_components.py")).arg(file).output().unwrap()
    };
    let result = validate(&text);
    assert!(result.status.success(), "{}", printed(&result));

    let mut faulty = document.clone();
    faulty["components"] = json!([tokio]);
    faulty["components"][0]["hashes"][0]["content"] = json!("no hash");
    assert_refused(&validate(&faulty.to_string()), "against the schema: 'no hash'");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_manuals_commands_accept_only_what_the_publisher_signed() {
    if !are_installed(&["ssh-keygen"]) {
        return;
    }
    let sign = printed_commands("release.md", "ssh-keygen -Y sign");
    let script = fs::read_to_string(beside("../packaging/release")).unwrap();
    let options = sign.trim().strip_prefix("ssh-keygen").unwrap().split("KEY").next().unwrap();
    assert_has(&script, &[options]);

    let dir = tempfile::tempdir().unwrap();
    let run = |commands: &str| output(&mut shell(dir.path(), commands));
    let verify = printed_commands("install.md", "ssh-keygen -Y verify");
    let refused = |reason: &str| assert_refused(&shell(dir.path(), &verify).output().unwrap(), reason);
    run("ssh-keygen -q -t ed25519 -N '' -f publisher && ssh-keygen -q -t ed25519 -N '' -f other");
    run("echo a > namingo.deb && echo b > unwanted.deb && sha256sum *.deb > SHA256SUMS && rm unwanted.deb");
    refused("Could not verify signature");
    run(&sign.replace("KEY", "publisher"));
    assert_has(&run(&verify), &["Good \"namingo-release\" signature", "namingo.deb: OK"]);

    run("echo changed > namingo.deb");
    refused("namingo.deb: FAILED");
    run("sha256sum namingo.deb > SHA256SUMS");
    refused("Could not verify signature");
    run("rm SHA256SUMS.sig");
    run(&sign.replace("KEY", "other"));
    refused("Could not verify signature");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_release_without_its_key_fails_before_any_work() {
    let dir = tempfile::tempdir().unwrap();
    // With `amd64=.`, even a faulty script starts no build.
    let arguments = ["--sign", "missing", "--output", "dist", "amd64=."];
    let mut release = Command::new(beside("../packaging/release"));
    let result = release.args(arguments).current_dir(dir.path()).output().unwrap();
    assert_refused(&result, "can't sign with the key");
    assert_lacks(&printed(&result), &["== "]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_programs_need_at_most_glibc_2_34() {
    let glibc = Command::new("getconf").arg("GNU_LIBC_VERSION").output();
    if !glibc.is_ok_and(|glibc| printed(&glibc).trim() == "glibc 2.36") {
        println!("SKIPPED: releases are built with the glibc of Debian 12, and this is another");
        return;
    }
    for name in ["namingo-node", "namingo-admin"] {
        let symbols = output(Command::new("objdump").arg("--dynamic-syms").arg(program(name)));
        assert_has(&symbols, &["GLIBC_2.34"]);
        assert_lacks(&symbols, &["GLIBC_2.35", "GLIBC_2.36"]);
    }
}
