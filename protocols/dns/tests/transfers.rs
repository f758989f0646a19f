//! After random commands, the zone must be the same by AXFR, by a chain of IXFRs, as a file, and in the registry's
//! tables, on every node. Independent zone checkers must accept it.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod random_commands;
mod samples;
mod transfer_client;

use random_commands::Registrar;
use registry::{
    DomainName,
    zone::{self, DnsState},
};
use std::{collections::BTreeSet, process::Command, sync::Arc, time::Duration};
use test_support::Deadline;
use tokio::time::timeout;
use transfer_client::{Lines, Secondary};

/// How many random commands are sent.
fn commands() -> usize {
    test_support::by_size(3_000, 10_000)
}

fn file(registrar: &Registrar) -> String {
    let mut text = String::new();
    let zone = DomainName::parse("example").unwrap();
    dns::zone_file::write(&registrar.view(), &zone, |chunk| {
        text += &chunk;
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
        test_support::not_installed(program);
        return;
    };
    let words = [said.stdout, said.stderr].concat();
    assert!(said.status.success(), "{program}: {}\n{text}", String::from_utf8_lossy(&words));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn axfr_ixfr_file_and_tables_agree() {
    let mut registrar = Registrar::new(test_support::seed());
    let mut clients = Vec::new();
    for _ in 0..registrar.nodes.len() {
        clients.push(Secondary::start(&registrar).await);
        registrar.change_leader();
    }
    registrar.publish();
    let (mut serial, mut copy) = clients[0].axfr("example").await;
    let mut chained = 0;
    for n in 0..commands() {
        registrar.send_random_command();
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_state_of_each_name_agrees_with_a_transfer_of_its_serial() {
    let mut registrar = Registrar::with_withheld_removals(test_support::seed());
    let mut secondary = Secondary::start(&registrar).await;
    let mut seen = BTreeSet::new();
    for round in 0..30 {
        (0..40).for_each(|_| registrar.send_random_command());
        if round == 20 {
            registrar.approve_removals();
        }
        let is_settled = round % 3 == 1;
        if is_settled {
            registrar.publish();
        }

        let (serial, lines) = secondary.axfr("example").await;
        let wanted = registrar.expected();
        let view = registrar.view();
        for name in (0..55).map(|n| DomainName::parse(&format!("d{n}.example")).unwrap()) {
            let own = |all: &Lines| -> Lines {
                all.iter().filter(|line| line.starts_with(&format!("{name}. "))).cloned().collect()
            };
            let served = own(&lines);
            let wanted = own(&wanted);
            let possible: &[DnsState] = match (served.is_empty(), wanted.is_empty()) {
                (true, true) => &[DnsState::Absent],
                (true, false) => &[DnsState::Entering],
                (false, true) => &[DnsState::Leaving, DnsState::Withheld],
                (false, false) if served == wanted => &[DnsState::Published],
                (false, false) => &[DnsState::Outdated],
            };

            let dns = registry::domain::name_state(&view, &name).unwrap().dns;
            assert!(
                dns.serial == Some(serial) && possible.contains(&dns.state),
                "{name}: {dns:?}, {served:?}"
            );
            let is_lasting = matches!(dns.state, DnsState::Absent | DnsState::Published | DnsState::Withheld);
            assert!(is_lasting || !is_settled, "{name} is left {dns:?}");
            seen.insert(dns.state);
        }
    }
    assert!(
        [DnsState::Withheld, DnsState::Leaving, DnsState::Absent].iter().all(|it| seen.contains(it)),
        "{seen:?}"
    );
}

fn is_apex(line: &str) -> bool {
    line.starts_with("example. ") || line.starts_with("a.nic.example. ")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_providers_get_zone_transfers() {
    let mut registrar = Registrar::new(test_support::seed());
    let mut client = Secondary::start(&registrar).await;
    registrar.publish();
    let asked = [("example", true, "NOERROR"), ("test", true, "NOTAUTH"), ("example", false, "REFUSED")];
    for (zone, is_signed, expected) in asked {
        assert_eq!(client.rcode(zone, is_signed).await, expected, "{zone} {is_signed}");
    }
    // a stranger with a different key of the same name
    let mut stranger = Secondary::with_secret(&client, [1; zone::TSIG_SECRET_LEN]);
    assert_eq!(stranger.rcode("example", true).await, "NOTAUTH");
    // a refusal must not be longer than the request, since the sender address may be false
    assert_eq!(stranger.repeated(&[40, 2, 1]).await, 1);
    registrar.remove_provider();
    assert_eq!(client.rcode("example", true).await, "NOTAUTH");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_catalog_lists_the_zones() {
    let mut registrar = Registrar::new(test_support::seed());
    let mut client = Secondary::start(&registrar).await;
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ixfr_never_waits_for_axfr() {
    let mut registrar = Registrar::new(test_support::seed());
    let mut client = Secondary::start(&registrar).await;
    (0..2000).for_each(|_| registrar.send_random_command());
    registrar.publish();
    let (mut serial, mut copy) = client.axfr("example").await;
    let mut stalled = Vec::new();
    for _ in 0..dns::FULL_TRANSFERS {
        stalled.push(client.stalled_axfr().await);
    }
    let deadline = Deadline::start();
    while timeout(Duration::from_secs(1), client.axfr("example")).await.is_ok() {
        deadline.check("no further AXFR can begin");
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    (0..50).for_each(|_| registrar.send_random_command());
    registrar.publish();
    let differences = timeout(Duration::from_secs(40), client.ixfr("example", &mut serial, &mut copy)).await;
    assert!(differences.unwrap() > 0);
    drop(stalled);
    assert_eq!(client.axfr("example").await, (serial, copy));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
async fn kdig_gets_the_edns_and_tsig_responses_of_the_rfcs() {
    let mut registrar = Registrar::new(test_support::seed());
    let client = Secondary::start(&registrar).await;
    registrar.publish();
    let port = client.at.port().to_string();
    let kdig = |arguments: &str| {
        let words = ["@127.0.0.1", "-p", &port, "example"].into_iter().chain(arguments.split(' '));
        let output = Command::new("kdig").args(words).output().ok()?;
        Some(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
    };
    let right = "CQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQk=";
    let wrong = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";
    for (arguments, expected, absent) in [
        (
            format!("SOA +edns -y hmac-sha256:quay:{right}"),
            &["status: NOERROR", "Version: 0", "size: 1232"][..],
            "WARNING",
        ),
        (
            format!("SOA +dnssec +tcp -y hmac-sha256:quay:{right}"),
            &["status: NOERROR", "flags: do"],
            "WARNING",
        ),
        (format!("SOA +noedns -y hmac-sha256:quay:{right}"), &["status: NOERROR"], "EDNS"),
        (
            format!("SOA +edns=1 -y hmac-sha256:quay:{right}"),
            &["BADVERS", "Version: 0", "ANSWER: 0"],
            "WARNING",
        ),
        (format!("AXFR +edns -y hmac-sha256:quay:{right}"), &["ns.elsewhere.invalid."], "WARNING"),
        (format!("SOA +edns -y hmac-sha256:quay:{wrong}"), &["BADSIG", "Version: 0"], "FORMERR"),
        (format!("SOA +edns -y hmac-sha256:nobody:{right}"), &["BADKEY", "Version: 0"], "FORMERR"),
        ("SOA +edns".to_owned(), &["status: REFUSED", "Version: 0"], "TSIG"),
    ] {
        let Some(said) = tokio::task::block_in_place(|| kdig(&arguments)) else {
            return test_support::not_installed("kdig");
        };
        assert!(
            expected.iter().all(|text| said.contains(text)) && !said.contains(absent),
            "{arguments}: {said}"
        );
    }
}

#[tokio::test]
async fn notify_leaves_from_the_address_of_the_primary() {
    let mut registrar = Registrar::new(test_support::seed());
    let secondary = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
    registrar.add_secondary(secondary.local_addr().unwrap());
    registrar.publish();
    let metrics = net::Metrics::register(&mut prometheus_client::registry::Registry::default());
    let context = Arc::new(dns::DnsContext::new(registrar.keys(), "main", &metrics));
    let primary = [127, 0, 0, 7].into();
    let mut notifier = dns::Notifier::bind(Arc::default(), context, primary).await.unwrap();
    notifier.step(&registrar.nodes[0], true).await.unwrap();
    let mut message = [0; 512];
    let (_, from) =
        timeout(Duration::from_secs(60), secondary.recv_from(&mut message)).await.unwrap().unwrap();
    assert_eq!((from.ip(), message[2] >> 3), (primary, 4), "the opcode of NOTIFY is 4");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_zone_between_two_versions_is_not_transferred() {
    let mut registrar = Registrar::new(test_support::seed());
    let mut client = Secondary::start(&registrar).await;
    registrar.publish();
    let (serial, _) = client.axfr("example").await;
    let catalog = client.axfr("main.catalog.invalid").await;

    registrar.publish_part_of_an_import();
    assert_eq!(client.axfr_rcode("example").await, "SERVFAIL");
    assert_eq!(client.rcode("example", true).await, "NOERROR");
    assert_eq!(client.axfr("main.catalog.invalid").await, catalog, "servers would delete a zone that leaves");

    registrar.publish();
    assert!(client.axfr("example").await.0 > serial);
}
