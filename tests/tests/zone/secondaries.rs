//! Names resolve: name servers of other authors take the zones from a registry of several nodes.

use crate::alerts::prometheus_harness::Prometheus;
use std::{
    process::Command,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::{
    admin_cli::admin_args,
    epp_session::Session,
    fault_proxy::{FaultProxy, ProxyMode},
    name_servers::{NameServer, NameServerPorts, are_installed},
    test_cluster::TestCluster,
    wait_until,
};

const DNS: &str = "{ servers = [\"ns1.nic.example 127.0.0.1\", \"ns.elsewhere.invalid\"] }";

/// Registers a name that uses a server of the demonstration.
pub fn create(session: &mut Session, name: &str) {
    let command = format!(
        "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>\
         <domain:ns><domain:hostObj>ns1.demo-dns.example</domain:hostObj></domain:ns>\
         <domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>"
    );
    session.expect(&command, 1000);
}

/// Waits until a server refers to the name's servers, and knows their addresses.
fn wait_resolves(server: &NameServer, name: &str) {
    server.wait_for(&[name, "A"], "ns1.demo-dns.example.");
    // some leave glue out that a resolver can ask for
    server.wait_for(&["ns1.demo-dns.example", "A"], "192.0.2.1");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn resolves_at_knot_nsd_and_bind_across_leader_crash() {
    if !are_installed(&["nsd", "named", "knotd", "kdig"]) {
        return;
    }
    let mut registry = TestCluster::start(3, 0);
    let ports = NameServerPorts::default();
    let [nsd, bind, knot] =
        ["192.0.2.21", "192.0.2.22", "192.0.2.23"].map(|location| ports.address(location));
    // two providers at once, each with its own key
    let quay = registry.provider("quay", &[nsd, bind], &[]);
    let mole = registry.provider("mole", &[knot], &[]);
    let start = |file, location, key| NameServer::start(&registry, (file, location), &ports, key);
    let servers = [
        start("nsd-secondary.conf", "192.0.2.21", ("quay", quay.as_str())),
        start("bind-secondary.conf", "192.0.2.22", ("quay", quay.as_str())),
        start("knot-secondary.conf", "192.0.2.23", ("mole", mole.as_str())),
    ];
    registry.set_policy("example", &[("dns", DNS)]);
    let leader = registry.leader();
    let follower = registry.nodes().find(|node| *node != leader).unwrap();
    create(&mut registry.session(follower, "alpha"), "first.example");
    servers.iter().for_each(|server| wait_resolves(server, "first.example"));
    servers.iter().for_each(|server| server.assert_refuses_transfers("example"));
    let mut control = Command::new("/usr/sbin/nsd-control");
    control.arg("-c").arg(servers[0].dir().join("nsd-secondary.conf"));
    assert!(control.args(["zonestatus", "example"]).output().unwrap().status.success());
    let before: Vec<u32> = servers.iter().map(|server| server.serial().unwrap()).collect();

    // whoever asks the leader now waits in the middle of an answer, until it is dead
    registry.pause(leader);
    create(&mut registry.session(follower, "alpha"), "second.example");
    sleep(Duration::from_millis(500));
    registry.kill(leader);
    servers.iter().for_each(|server| wait_resolves(server, "second.example"));
    for (server, before) in servers.iter().zip(before) {
        assert!(server.serial().unwrap() > before, "a serial fell or stood still");
        wait_resolves(server, "first.example");
    }
    // once all have it, the new leader says so
    let until = Instant::now() + Duration::from_secs(60);
    loop {
        let (_, output) = registry.try_admin(registry.leader(), &["zone", "status"]);
        if output.matches("current").count() == 3 {
            break;
        }
        assert!(Instant::now() < until, "{output}");
        sleep(Duration::from_millis(200));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn catalog_zone_provisions_new_zones() {
    if !are_installed(&["named", "knotd", "kdig"]) {
        return;
    }
    let registry = TestCluster::start(1, 0);
    let ports = NameServerPorts::default();
    let places = ["192.0.2.22", "192.0.2.23"];
    let secret = registry.provider("quay", &places.map(|location| ports.address(location)), &[]);
    let start =
        |file, location| NameServer::start(&registry, (file, location), &ports, ("quay", secret.as_str()));
    let servers = [start("bind-catalog.conf", places[0]), start("knot-catalog.conf", places[1])];
    registry.set_policy("example", &[("dns", DNS)]);
    create(&mut registry.session(1, "alpha"), "first.example");
    servers.iter().for_each(|server| wait_resolves(server, "first.example"));

    admin_args(&registry, &["tld", "create", "later", "--minimum-data"]);
    registry.set_policy("later", &[("dns", "{ servers = [\"ns.elsewhere.invalid\"] }")]);
    for server in &servers {
        server.wait_for(&["later", "NS"], "ns.elsewhere.invalid.");
        assert!(server.serial_of("later").is_some());
        server.assert_refuses_transfers("later");
        server.assert_refuses_transfers("main.catalog.invalid");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn interrupted_zone_transfer_keeps_old_zone() {
    if !are_installed(&["named", "knotd", "kdig"]) {
        return;
    }
    let servers = [("knot-secondary.conf", "192.0.2.23"), ("bind-secondary.conf", "192.0.2.22")];
    for (file, location) in servers.into_iter().take(test_support::by_size(1, 2)) {
        let mut registry = TestCluster::start(3, 0);
        let leader = registry.leader();
        // The leader comes first in the server's list. BIND would wait for minutes at a holding proxy before it.
        let order = [leader, leader % 3 + 1, (leader + 1) % 3 + 1];
        let proxies = order.map(|node| FaultProxy::start(registry.at(node, 7053)));
        let [only, others @ ..] = &proxies;
        others.iter().for_each(|proxy| proxy.set(ProxyMode::Hold));
        let ports = NameServerPorts::default();
        let secret = registry.provider("quay", &[ports.address(location)], &[]);
        let nodes = proxies.each_ref().map(|proxy| proxy.at);
        let server = NameServer::start_behind(nodes, (file, location), &ports, ("quay", &secret));
        registry.set_policy("example", &[("dns", DNS)]);
        let mut session = registry.session(leader % 3 + 1, "alpha");
        create(&mut session, "old.example");
        wait_resolves(&server, "old.example");

        // all changes come with one transfer
        only.set(ProxyMode::Hold);
        let names: Vec<String> = (0..100).map(|n| format!("a-name-of-some-length-{n}.example")).collect();
        names.iter().for_each(|name| create(&mut session, name));
        let before = server.serial().unwrap();
        only.set(ProxyMode::CutAfter(2000));
        only.wait_hit();
        registry.kill(leader);
        sleep(Duration::from_millis(500));
        let has = |name: &String| server.dig(&[name, "A"]).contains("ns1.demo-dns.example.");
        assert!(!names.iter().any(has) && server.serial() == Some(before));
        wait_resolves(&server, "old.example");

        others.iter().for_each(|proxy| proxy.set(ProxyMode::Pass));
        let until = Instant::now() + Duration::from_secs(90);
        let mut serial = before;
        while !has(&names[99]) {
            let now = server.serial().unwrap();
            assert!(now >= serial, "the serial fell from {serial} to {now}");
            assert!(Instant::now() < until, "{file}: the new zone does not come:\n{}", server.log());
            serial = now;
            sleep(Duration::from_millis(100));
        }
        assert!(server.serial().unwrap() > before && names.iter().all(has));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn badly_signed_zone_is_not_distributed() {
    if !are_installed(&["nsd", "named", "knotd", "kdig"]) {
        return;
    }
    let registry = TestCluster::start(1, 0);
    registry.set_policy("example", &[("dns", DNS)]);
    let mut session = registry.session(1, "alpha");
    for (provider, signer) in [("bind", "bind-signer.conf"), ("knot", "knot-signer.conf")] {
        let ports = NameServerPorts::default();
        let [public, signing, checking] =
            ["192.0.2.21", "192.0.2.31", "192.0.2.41"].map(|location| ports.address(location));
        let secret = registry.provider(provider, &[signing], &[checking, public]);
        let start = |file, location| {
            NameServer::start(&registry, (file, location), &ports, (provider, secret.as_str()))
        };
        let public = start("nsd-public.conf", "192.0.2.21");
        let validator = start("knot-validator.conf", "192.0.2.41");
        let signer = start(signer, "192.0.2.31");
        let name = format!("signed-by-{provider}.example");
        create(&mut session, &name);
        wait_resolves(&public, &name);
        public.wait_for(&["example", "SOA", "+dnssec"], "RRSIG");
        for server in [&signer, &validator, &public] {
            server.assert_refuses_transfers("example");
        }

        // the signer goes wrong: a new serial under an old signature
        let serial = public.serial().unwrap();
        let good = signer.transfer();
        drop(signer);
        let records: Vec<&str> =
            good.lines().filter(|line| !line.starts_with(';') && !line.is_empty()).collect();
        let bad = records[..records.len() - 1]
            .join("\n")
            .replace(&serial.to_string(), &(serial + 1000).to_string());
        let _liar = NameServer::start_fake_signer(&(bad + "\n"), &ports);
        wait_until!(
            validator.log().contains("no valid signature"),
            "the validator says nothing:\n{}",
            validator.log()
        );
        assert_eq!((validator.serial(), public.serial()), (Some(serial), Some(serial)));
        wait_resolves(&public, &name);
    }
}

/// Waits until `zone status` shows the only server in a state.
fn wait_status(registry: &TestCluster, is_wanted: impl Fn(&serde_json::Value) -> bool) {
    let until = Instant::now() + Duration::from_secs(60);
    loop {
        let (_, output) = registry.try_admin(1, &["zone", "status", "--json"]);
        let zones: Vec<serde_json::Value> = serde_json::from_str(&output).unwrap();
        if is_wanted(&zones.iter().find(|zone| zone["zone"] == "example").unwrap()["secondaries"][0]) {
            return;
        }
        assert!(Instant::now() < until, "{output}");
        sleep(Duration::from_millis(100));
    }
}

fn is_current(server: &serde_json::Value) -> bool {
    ["behind_s", "error", "unchecked"].iter().all(|field| server[*field].is_null())
        && server["serial"].is_number()
}

/// Without a NOTIFY, Knot would wait for the SOA refresh of 15 minutes.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_signer_gets_every_change_although_its_serial_is_ahead_or_it_was_away() {
    if !are_installed(&["knotd", "kdig"]) {
        return;
    }
    let registry = TestCluster::start(1, 0);
    registry.set_policy("example", &[("dns", DNS)]);
    let ports = NameServerPorts::default();
    let to_signer = FaultProxy::start(ports.address("192.0.2.31"));
    let to_registry = FaultProxy::start(registry.at(1, 7053));
    let secret = registry.provider("quay", &[to_signer.at], &[]);
    let location = ("knot-signer.conf", "192.0.2.31");
    let mut signer = NameServer::start_behind([to_registry.at; 3], location, &ports, ("quay", &secret));
    let mut session = registry.session(1, "alpha");
    let arrives = |signer: &NameServer, name: &str| {
        let begun = Instant::now();
        wait_resolves(signer, name);
        println!("{name} arrived after {:?}", begun.elapsed());
        wait_status(&registry, is_current);
    };
    create(&mut session, "first.example");
    arrives(&signer, "first.example");

    // Knot takes a serial for each difference that it catches up on
    signer.restart_knot(location.0, || {
        for n in 0..10 {
            create(&mut session, &format!("missed-{n}.example"));
            sleep(Duration::from_millis(150));
        }
        wait_status(&registry, |server| server["error"].is_string() && server["behind_s"].as_u64() > Some(0));
    });
    arrives(&signer, "missed-9.example");
    for n in 0..3 {
        sleep(Duration::from_secs(1));
        create(&mut session, &format!("steady-{n}.example"));
    }
    arrives(&signer, "steady-2.example");
    let output = registry.admin(1, &["zone", "status"]);
    assert!(output.contains("current") && !output.contains("raise-serial"), "{output}");

    let prometheus = Prometheus::watch(&registry);
    for (name, proxy, mode, alert) in [
        ("refused.example", &to_registry, ProxyMode::Refuse, "NameServerBehind"),
        ("stalled.example", &to_registry, ProxyMode::StallAfter(""), "NameServerBehind"),
        ("silent.example", &to_signer, ProxyMode::Silent, "NameServerFails"),
    ] {
        proxy.set(mode);
        create(&mut session, name);
        proxy.wait_hit();
        wait_status(&registry, |server| server["behind_s"].as_u64() > Some(0));
        prometheus.iter().for_each(|prometheus| prometheus.wait_firing(alert));
        proxy.set(ProxyMode::Pass);
        arrives(&signer, name);
        prometheus.iter().for_each(|prometheus| prometheus.wait_resolved(alert));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_server_with_the_serial_of_the_former_registry_gets_a_hint_that_works() {
    if !are_installed(&["knotd", "kdig"]) {
        return;
    }
    let former = TestCluster::start(1, 0);
    let registry = TestCluster::start(1, 0);
    let ports = NameServerPorts::default();
    let location = ("knot-secondary.conf", "192.0.2.23");
    former.set_policy("example", &[("dns", DNS)]);
    let secret = former.provider("quay", &[ports.address(location.1)], &[]);
    let knot = NameServer::start(&former, location, &ports, ("quay", &secret));
    knot.wait_for(&["example", "SOA"], "SOA");
    let high = knot.serial().unwrap() + 1_000_000;
    former.admin(1, &["zone", "raise-serial", "example", "--above", &high.to_string()]);
    knot.wait_for(&["example", "SOA"], &(high + 1).to_string());

    registry.set_policy("example", &[("dns", DNS)]);
    registry.provider("quay", &[knot.at], &[]);
    create(&mut registry.session(1, "alpha"), "new.example");
    wait_status(&registry, |server| server["serial"] == high + 1 && server["behind_s"].as_u64() > Some(0));
    let output = registry.admin(1, &["zone", "status"]);
    let above = (high + 1).to_string();
    assert!(output.contains(&format!("zone raise-serial example --above {above}")), "{output}");
    registry.admin(1, &["zone", "raise-serial", "example", "--above", &above]);
    assert!(!registry.admin(1, &["zone", "status"]).contains("ahead of the registry"));
}
