//! Tests the operator's commands for publishing zones.

use crate::{
    run_cli::{run_ok, run_on, transcript},
    support::Node,
};
use registry::{Actor, Command, SvTridGenerator, zone::ZoneFollower};
use std::fs;

/// Gives the zone `example` name servers.
async fn serve(node: &Node, servers: &str) {
    let exported = run_ok(node, &["tld", "export", "example"]).await;
    let change = |line: &str| match line.starts_with("dns = ") {
        true => format!("dns = {{ servers = [{servers}] }}\n"),
        false => format!("{line}\n"),
    };
    let policy: String = exported.lines().map(change).collect();
    fs::write(node.data_dir().join("example.toml"), policy).unwrap();
    let planned = run_ok(node, &["tld", "plan", "example.toml"]).await;
    let number = planned.trim_end().rsplit(' ').next().unwrap();
    run_ok(node, &["tld", "apply", "example.toml", "--plan", number]).await;
}

/// Publishes as the leader does.
fn publish(node: &Node, trids: &SvTridGenerator) {
    let mut follower = ZoneFollower::default();
    loop {
        let step = follower.step(&node.backend.store().view()).unwrap();
        if step.publish.is_empty() && !step.more {
            return;
        }
        for publish in step.publish {
            node.backend.run(Command::ZonePublish(Box::new(publish)), Actor::System, trids.next()).unwrap();
        }
    }
}

#[tokio::test]
async fn a_zone_is_published_held_and_approved() {
    let node = Node::start().await;
    let trids = SvTridGenerator::new(2, 1);
    run_ok(&node, &["tld", "create", "example", "--minimum-data"]).await;
    let out = run_ok(&node, &["zone", "status"]).await;
    assert!(out.contains("example is unpublished: the policy's key dns names no name servers"), "{out}");
    let output = run_on(&node, &["zone", "export", "example"]).await;
    assert_eq!((output.status, output.err.contains("(zone_state)")), (1, true), "{}", output.err);
    let output = run_on(&node, &["zone", "freeze", "example"]).await;
    assert!(output.err.contains("it is not published"), "{}", output.err);

    serve(&node, "\"ns1.nic.example 192.0.2.1\", \"ns.elsewhere.invalid\"").await;
    publish(&node, &trids);
    assert_eq!(run_ok(&node, &["zone", "export", "example"]).await, "ns1.nic.example\n");
    run_ok(&node, &["zone", "freeze", "example", "--reason", "change of provider"]).await;
    assert!(
        run_ok(&node, &["zone", "status"])
            .await
            .contains("`namingo-admin --data-dir . zone unfreeze example` lets it")
    );
    run_ok(&node, &["zone", "thaw", "example"]).await;

    serve(&node, "").await;
    publish(&node, &trids);
    let page = transcript(&node, &[&["zone", "status"]]).await;
    assert_eq!(page, include_str!("zone.txt"), "{page}");
    let output = run_on(&node, &["zone", "approve", "example"]).await;
    assert!(output.err.contains("that can't be approved: mend it, then discard"), "{}", output.err);
    serve(&node, "\"ns.elsewhere.invalid\"").await;
    run_ok(&node, &["zone", "discard", "example", "--reason", "the servers are back"]).await;
    publish(&node, &trids);
    let out = run_ok(&node, &["zone", "status"]).await;
    assert!(out.contains("example  published  1800000001"), "{out}");
    run_ok(&node, &["zone", "raise-serial", "example", "--above", "1800000417"]).await;
    assert!(run_ok(&node, &["zone", "status", "--json"]).await.contains("\"serial\": 1800000418"));
}

#[tokio::test]
async fn purged_names_whose_removal_is_withheld_are_listed_and_explained() {
    let node = Node::start().await;
    let trids = SvTridGenerator::new(2, 1);
    run_ok(&node, &["tld", "create", "example", "--minimum-data"]).await;
    node.create_registrars(&["alpha"]).await;
    serve(&node, "\"ns.elsewhere.invalid\"").await;
    run_ok(&node, &["host", "create", "ns.x.invalid", "--registrar", "alpha", "--reason", "test"]).await;
    let names: Vec<String> = (10..21).map(|n| format!("n{n}.example")).collect();
    for name in &names {
        node.register(name).await;
        run_ok(&node, &["domain", "update", name, "--add-ns", "ns.x.invalid", "--reason", "test"]).await;
    }
    publish(&node, &trids);
    for name in &names {
        let out = run_ok(&node, &["domain", "delete", name, "--reason", "fraud"]).await;
        assert!(out.contains("The name is free. It is still in the zone"), "{out}");
    }
    publish(&node, &trids);

    let out = run_ok(&node, &["zone", "status"]).await;
    assert!(out.contains("11 by staff") && out.contains("zone withheld example"), "{out}");
    let list = ["zone", "withheld", "example", "--format", "csv", "--cursor", "n19.example"];
    assert_eq!(run_ok(&node, &list).await, "name,source,registrar,state\nn20.example,staff,,unregistered\n");
    let shown = run_on(&node, &["domain", "show", "n10.example"]).await;
    let is_explained = shown.err.contains("its removal is withheld") && shown.err.contains("(not_found)");
    assert!(shown.status == 1 && is_explained, "{}", shown.err);

    let out = run_ok(&node, &["zone", "approve", "example", "--dry-run"]).await;
    assert!(out.contains("names out of the zone: 11 by staff"), "{out}");
    run_ok(&node, &["zone", "approve", "example"]).await;
    publish(&node, &trids);
    assert_eq!(run_ok(&node, &["zone", "withheld", "example"]).await, "No removal is withheld.\n");
    let shown = run_on(&node, &["domain", "show", "n10.example"]).await;
    assert_eq!(shown.err.trim(), "namingo-admin: n10.example does not exist (not_found)");
}

#[tokio::test]
async fn providers_are_added_and_removed_and_keys_shown_once() {
    let node = Node::start().await;
    let line = "zone provider add quay --server 192.0.2.1:53 --behind-signer [2001:db8::1]:53";
    let add = Vec::from_iter(line.split(' '));
    let out = run_ok(&node, &add).await;
    let secret = out.lines().find_map(|line| line.strip_prefix("secret")).unwrap().trim();
    assert_eq!(secret.len(), 44, "32 octets in base64: {out}");
    assert!(out.contains("hmac-sha256") && out.contains("main.catalog.invalid"), "{out}");
    let listed = run_ok(&node, &["zone", "provider", "list"]).await;
    assert!(!listed.contains(secret) && listed.contains("[2001:db8::1]:53  behind a signer"), "{listed}");
    run_ok(&node, &["zone", "provider", "change", "quay", "--server", "192.0.2.3:53"]).await;
    assert!(run_ok(&node, &["zone", "provider", "list"]).await.contains("quay      192.0.2.3:53  from here"));
    let output = run_on(&node, &["zone", "provider", "change", "quay", "--server", "ns1"]).await;
    assert!(output.err.contains("is not an address with a port"), "{}", output.err);
    run_ok(&node, &["zone", "provider", "remove", "quay"]).await;
    let output = run_on(&node, &["zone", "provider", "remove", "quay"]).await;
    assert!(output.err.contains("provider quay does not exist"), "{}", output.err);
}

#[tokio::test]
async fn one_machine_gets_one_file_for_knot() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--minimum-data"]).await;
    serve(&node, "\"ns.elsewhere.invalid\"").await;
    publish(&node, &SvTridGenerator::new(2, 1));
    let run = async |line: &str| run_ok(&node, &Vec::from_iter(line.split(' '))).await;
    let read = |name: &str| fs::read_to_string(node.data_dir().join("dns").join(name)).unwrap();

    let servers = "--server 192.0.2.1:5300 --behind-signer 192.0.2.1:53 --secondary 192.0.2.53:53";
    run(&format!("zone provider add own {servers}")).await;
    run("zone provider add pier --secondary 192.0.2.54:53").await;
    let out = run("zone config --primary 192.0.2.1:7053").await;
    assert_eq!(out.matches("/etc/knot/knot.conf").count(), 1, "{out}");

    let knot = read("signer-192.0.2.1-5300.conf");
    for line in [
        "listen: 192.0.2.1@5300\n    listen: 192.0.2.1@53\n",
        "dnssec-signing: on",
        "acl: [notify, \"transfer own\", \"transfer pier\"]",
        "notify: [\"secondary 192.0.2.53:53\", \"secondary 192.0.2.54:53\"]",
    ] {
        assert!(knot.contains(line), "{line}\n{knot}");
    }
    let nsd = read("public-192.0.2.54.conf");
    assert!(nsd.contains("request-xfr: 192.0.2.1@53 pier") && nsd.contains("ip-freebind: yes"), "{nsd}");
}
