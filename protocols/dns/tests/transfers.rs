//! After random commands, the zone must be the same by AXFR, by a chain of IXFRs, as a file, and in the registry's
//! tables, on every node. Independent zone checkers must accept it.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod client;
mod registrar;

use client::{Client, Lines};
use registrar::Registrar;
use registry::{DomainName, zone};
use std::{collections::BTreeSet, process::Command};

/// How many random commands are sent. `NAMINGO_ZONE_COMMANDS` sets another number.
fn commands() -> usize {
    std::env::var("NAMINGO_ZONE_COMMANDS").ok().and_then(|n| n.parse().ok()).unwrap_or(10_000)
}

fn file(registrar: &Registrar) -> String {
    let mut text = String::new();
    let zone = DomainName::parse("example").unwrap();
    dns::file::write(&registrar.view(), &zone, |piece| {
        text += &piece;
        true
    })
    .unwrap();
    text
}

/// Runs a zone checker, if it is installed.
fn check(program: &str, arguments: &[&str], text: &str) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("example.zone");
    std::fs::write(&path, text).unwrap();
    let Ok(said) = Command::new(program).args(arguments).arg(&path).output() else {
        println!("SKIPPED: {program} is not installed, so it did not judge the zone; run tests/run");
        return;
    };
    let words = [said.stdout, said.stderr].concat();
    assert!(said.status.success(), "{program}: {}\n{text}", String::from_utf8_lossy(&words));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_way_to_the_zone_gives_the_same() {
    let mut registrar = Registrar::new();
    let mut clients = Vec::new();
    for _ in 0..registrar.nodes.len() {
        clients.push(Client::start(&registrar).await);
        registrar.change_leader();
    }
    registrar.publish();
    let (mut serial, mut copy) = clients[0].axfr("example").await;
    let mut chained = 0;
    for n in 0..commands() {
        registrar.act();
        if n % 7 == 0 {
            registrar.publish();
        }
        if n % 101 == 0 {
            // each link of the chain comes from another node
            chained += clients[n % 3].ixfr("example", &mut serial, &mut copy).await;
            registrar.change_leader();
        }
    }
    registrar.publish();
    chained += clients[0].ixfr("example", &mut serial, &mut copy).await;
    assert!(chained > 10, "only {chained} differences were sent");
    let text = file(&registrar);
    let of_file: Lines = text.lines().map(str::to_owned).collect();
    assert_eq!(of_file, copy);
    assert_eq!(of_file.len(), text.lines().count(), "no record stands twice");
    let delegated: BTreeSet<_> = copy.iter().filter(|line| !is_apex(line)).cloned().collect();
    for client in &mut clients {
        assert_eq!(client.axfr("example").await, (serial, copy.clone()));
        registrar.change_leader();
        assert_eq!(file(&registrar), text);
        assert_eq!(registrar.expected(), delegated);
    }
    assert!(delegated.len() > 20, "{delegated:?}");
    check("named-checkzone", &["-i", "local", "example"], &text);
    check("kzonecheck", &["-o", "example"], &text);
}

fn is_apex(line: &str) -> bool {
    line.starts_with("example. ") || line.starts_with("a.nic.example. ")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_gets_a_zone_but_providers() {
    let mut registrar = Registrar::new();
    let mut client = Client::start(&registrar).await;
    registrar.publish();
    let asked = [("example", true, "NOERROR"), ("test", true, "NOTAUTH"), ("example", false, "REFUSED")];
    for (zone, is_signed, expected) in asked {
        assert_eq!(client.rcode(zone, is_signed).await, expected, "{zone} {is_signed}");
    }
    // a stranger with a different key of the same name
    let mut stranger = Client::with_secret(&client, [1; zone::SECRET]);
    assert_eq!(stranger.rcode("example", true).await, "NOTAUTH");
    // a refusal must not be longer than the request, since the sender address may be false
    assert_eq!(stranger.repeated(&[40, 2, 1]).await, 1);
    registrar.remove_provider();
    assert_eq!(client.rcode("example", true).await, "NOTAUTH");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_catalog_lists_the_zones() {
    let mut registrar = Registrar::new();
    let mut client = Client::start(&registrar).await;
    registrar.publish();
    let (_, lines) = client.axfr("main.catalog.invalid").await;
    let lines: Vec<_> = lines.iter().filter(|line| !line.contains(" SOA ")).cloned().collect();
    assert_eq!(
        lines,
        [
            "main.catalog.invalid. 0 IN NS invalid.",
            "version.main.catalog.invalid. 0 IN TXT \"2\"",
            "z1.zones.main.catalog.invalid. 0 IN PTR example.",
        ]
    );
    let (mut serial, mut copy) = client.axfr("main.catalog.invalid").await;
    assert_eq!(client.ixfr("main.catalog.invalid", &mut serial, &mut copy).await, 0);
}
