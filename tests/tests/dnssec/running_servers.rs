//! Installs the files of `zone config` on servers that are running.

use super::{
    servers::{Daemon, PROGRAMS, dig},
    signed_registry::{self as signed, PUBLIC, SIGNER, VALIDATOR, at},
};
use serde_json::Value;
use std::{
    fs,
    net::{Ipv6Addr, SocketAddr, UdpSocket},
    path::Path,
};
use tests::{
    admin_cli::{admin, admin_json},
    name_servers::are_installed,
    test_cluster::TestCluster,
};

/// Those of ICANN's test dns-zz-consistency.
const QUERIES: [&str; 9] = [
    "xx SOA",
    "xx NS",
    "xx DNSKEY",
    "xx NSEC3PARAM",
    "xx TXT",
    "a.nic.xx A",
    "a.nic.xx AAAA",
    "nic.xx NS",
    "nic.xx DS",
];

fn wait_signed(registry: &TestCluster, server: SocketAddr) {
    registry.wait_until(&format!("{server} has the zone"), || dig(server, "+tcp xx SOA").contains("RRSIG"));
}

/// Registers a name, and waits until it is at all addresses.
fn publish(registry: &TestCluster, name: &str, addresses: &[SocketAddr]) {
    signed::create_domain(registry, 1, name, &["ns.host.invalid"], &[]);
    for at in addresses {
        let has_name = || dig(*at, &format!("+tcp {name} NS")).contains("ns.host.invalid");
        registry.wait_until(&format!("{at} has {name}"), has_name);
    }
}

/// The records of a response, each after the name of its section.
fn records(server: SocketAddr, query: &str) -> Vec<String> {
    let response = dig(server, &format!("+nordflag {query}"));
    assert!(response.contains("NOERROR"), "{server}: {response}");
    let mut all = Vec::new();
    let mut section = "";
    for line in response.lines().filter(|line| !line.is_empty()) {
        if line.starts_with(';') {
            section = line;
        } else {
            all.push(format!("{section} {}", line.to_lowercase()));
        }
    }
    all.sort();
    all
}

/// Starts a server with a zone of the operator's in its `local.conf`.
fn start_with_own_zone(registry: &TestCluster, server: SocketAddr, software: &str) -> Daemon {
    let files = signed::write_configs(registry, 1, &format!("--public {software} --bind-includes"));
    let dir = Path::new(&files[&server].1).with_extension("");
    let zone = dir.join("own.zone");
    fs::write(&zone, "$TTL 2\n@ SOA a.xx. own.xx. 1 900 300 86400 2\n@ NS a.xx.\n").unwrap();

    let zone = zone.display();
    let lines = match software {
        "knot" => format!("template:\n  - id: default\n    file: {zone}\nzone:\n  - domain: own\n"),
        "nsd" => format!("zone:\n    name: own\n    zonefile: {zone}\n"),
        _ => format!("zone own {{ type primary; file \"{zone}\"; }};\n"),
    };
    fs::write(dir.join("local.conf"), lines).unwrap();
    fs::write(dir.join("local-options.conf"), "").unwrap();

    let daemon = signed::start_server(&files[&server]);
    wait_signed(registry, server);
    registry.wait_until("the operator's zone", || dig(server, "+tcp own SOA").contains("own.xx."));
    daemon
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_program_answers_alike_on_both_ip_versions_while_providers_change() {
    if !are_installed(&PROGRAMS) || !are_installed(&["named"]) {
        return;
    }
    if UdpSocket::bind((Ipv6Addr::LOCALHOST, 0)).is_err() {
        return println!("SKIPPED: this machine has no IPv6 loopback address");
    }
    let registry = TestCluster::start(1, 0);
    signed::create_tld(&registry, "xx", &[]);
    let [signer, validator, knot] = [SIGNER, VALIDATOR, PUBLIC].map(|host| at(&registry, host));
    let [nsd, bind] = [1, 2].map(|port| SocketAddr::from(([127, 0, 0, 1], knot.port() + port)));
    let v4 = [knot, nsd, bind];
    let v6 = v4.map(|at| SocketAddr::from((Ipv6Addr::LOCALHOST, at.port())));
    registry.provider("quay", &[signer], &[validator, knot, nsd, bind]);
    for server in v4 {
        admin(&registry, &format!("zone provider update quay --extra-address {server}=::1"));
    }
    admin(&registry, "zone provider add pier --zone xx");

    let files = signed::write_configs(&registry, 1, "");
    let chain = [signer, validator].map(|server| {
        let daemon = signed::start_server(&files[&server]);
        wait_signed(&registry, server);
        daemon
    });
    let reload = || {
        signed::write_configs(&registry, 1, "");
        chain.iter().for_each(|daemon| daemon.knotc("reload"));
    };

    // The last provider with a limit goes. The public servers start after that, so BIND needs the catalog then.
    admin(&registry, "zone provider remove pier");
    reload();
    let _public = [(knot, "knot"), (nsd, "nsd"), (bind, "bind")]
        .map(|(server, software)| start_with_own_zone(&registry, server, software));
    admin(&registry, "zone provider add pier --zone xx");
    reload();
    publish(&registry, "first.xx", &[v4, v6].concat());

    for query in QUERIES {
        let expected = records(knot, query);
        assert_eq!(records(v6[1], query), expected, "NSD: {query}");
        // The manual names this difference.
        if query != "xx NS" {
            assert_eq!(records(v6[2], query), expected, "BIND: {query}");
        }
    }

    let output = registry.data_dir.join("rollover");
    for (algorithm, warns) in [("ecdsap256sha256", false), ("ed25519", true)] {
        let printed =
            admin(&registry, &format!("zone config --output {} --algorithm {algorithm}", output.display()));
        assert_eq!(printed.contains("Knot before 3.2.9 crashes"), warns, "{printed}");
    }
    a_dead_extra_address_is_reported(&registry, knot);
}

/// Gives a server an address that its file doesn't have yet.
fn a_dead_extra_address_is_reported(registry: &TestCluster, server: SocketAddr) {
    let dead = at(registry, PUBLIC + 1).to_string();
    admin(registry, &format!("zone provider update quay --extra-address {server}=::1,{dead}"));

    let is_right = |row: &&Value| row["error"].is_string() == (row["address"] == dead);
    registry.wait_until("only the dead address fails", || {
        let zones = admin_json(registry, "zone status");
        let zone = zones.as_array().unwrap().iter().find(|zone| zone["zone"] == "xx").unwrap();
        zone["secondaries"].as_array().unwrap().iter().filter(is_right).count() == 9
    });
    crate::doctor::expect(registry, &[&format!("warning serials:xx: is not served by {dead}.")]);

    // `zone config` checks the signatures again. A silent server would stop the changes of DS records.
    signed::write_configs(registry, 1, "");
    let status = admin(registry, "zone status");
    assert!(!status.contains("does not answer for the zone"), "{status}");
    assert!(
        status.contains(&format!("{server} serves xx, but fails at its extra address {dead}")),
        "{status}"
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_validator_that_followed_the_catalog_keeps_its_zone_on_disk() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let registry = TestCluster::start(1, 0);
    signed::create_tld(&registry, "xx", &[]);
    let [signer, validator] = [SIGNER, VALIDATOR].map(|host| at(&registry, host));
    registry.provider("quay", &[signer], &[validator]);
    let files = signed::write_configs(&registry, 1, "");
    let signing = signed::start_server(&files[&signer]);
    wait_signed(&registry, signer);
    let start = || {
        let daemon = signed::start_server(&files[&validator]);
        wait_signed(&registry, validator);
        daemon
    };

    // Like the file of version 0.7.0: the catalog is its only zone.
    let path = &files[&validator].1;
    let new = fs::read_to_string(path).unwrap();
    let old = new.split_once("  - domain: xx\n").unwrap().0.replace("    catalog-db: no-catalog\n", "");
    fs::write(path, old + "    catalog-role: interpret\n    catalog-template: registry\n").unwrap();
    drop(start());

    fs::write(path, new).unwrap();
    let restarted = start();
    restarted.knotc("reload");
    publish(&registry, "first.xx", &[validator]);

    drop(signing);
    drop(restarted);
    let _alone = start();
    assert!(dig(validator, "+tcp first.xx NS").contains("ns.host.invalid"));
}
