//! Tests the operator's commands for publishing zones.

use crate::{
    run_cli::{run_ok, run_on, transcript},
    support::Node,
};
use operations::zone::{
    NameServerSoftware::{Bind, Knot, Nsd},
    ServerFileChange,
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
#[ignore = "slow: run with tests/run --all"]
async fn a_zone_is_published_held_and_approved() {
    let node = Node::start().await;
    let trids = SvTridGenerator::new(2, 1);
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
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
    run_ok(&node, &["zone", "unfreeze", "example"]).await;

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
#[ignore = "slow: run with tests/run --all"]
async fn purged_names_whose_removal_is_withheld_are_listed_and_explained() {
    let node = Node::start().await;
    let trids = SvTridGenerator::new(2, 1);
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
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
#[ignore = "slow: run with tests/run --all"]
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
    run_ok(&node, &["zone", "provider", "update", "quay", "--server", "192.0.2.3:53"]).await;
    assert!(run_ok(&node, &["zone", "provider", "list"]).await.contains("quay      192.0.2.3:53  from here"));
    let output = run_on(&node, &["zone", "provider", "update", "quay", "--server", "ns1"]).await;
    assert!(output.err.contains("is not an address with a port"), "{}", output.err);
    run_ok(&node, &["zone", "provider", "remove", "quay"]).await;
    let output = run_on(&node, &["zone", "provider", "remove", "quay"]).await;
    assert!(output.err.contains("provider quay does not exist"), "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn one_machine_gets_one_file_for_knot() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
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

async fn run_line(node: &Node, line: &str) -> String {
    run_ok(node, &Vec::from_iter(line.split(' '))).await
}

/// A node whose zone has one name server, with both IP versions.
async fn dual_stack_node() -> Node {
    let node = Node::start().await;
    run_line(&node, "tld create example --open --minimum-data").await;
    serve(&node, "\"ns1.nic.example 192.0.2.21 2001:db8::21\"").await;
    publish(&node, &SvTridGenerator::new(2, 1));
    node
}

const CONFIG: &str = "zone config --provider quay --primary 192.0.2.1:7053";

async fn generated_file(node: &Node, options: &str, name: &str) -> String {
    run_line(node, &format!("{CONFIG} {options}")).await;
    fs::read_to_string(node.data_dir().join(format!("dns/{name}.conf"))).unwrap()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn extra_addresses_stay_until_an_update_names_them() {
    let node = Node::start().await;
    let add =
        "zone provider add quay --server 192.0.2.1:5300 --extra-address 192.0.2.1=2001:db8::1,192.0.2.9:53";
    run_line(&node, add).await;
    run_line(&node, "zone provider update quay --server 192.0.2.2:53 --server 192.0.2.1:5300").await;
    run_line(&node, "zone provider update quay --extra-address 192.0.2.2:53=192.0.2.9").await;
    let listed = run_line(&node, "zone provider list").await;
    assert!(
        listed.contains("192.0.2.1:5300 of quay also answers at: 192.0.2.9:53, [2001:db8::1]:5300\n"),
        "{listed}"
    );
    assert!(listed.contains("192.0.2.2:53 of quay also answers at: 192.0.2.9:53\n"), "{listed}");

    // A reply has them in the provider.
    let providers = node.client.call(&operations::zone::ListProviders {}).await.unwrap();
    assert!(!serde_json::to_string(&providers[0].servers).unwrap().contains("extra"));

    let too_many = format!("192.0.2.2=::1{}", ",::1".repeat(8));
    for (option, error) in [
        ("2001:db8::2", "name the server too"),
        ("192.0.2.3=2001:db8::3", "quay has no server 192.0.2.3"),
        ("192.0.2.2=", "is not an address"),
        ("192.0.2.2=::", "can't send queries"),
        ("192.0.2.2=fe80::1", "can't send queries"),
        ("192.0.2.2=192.0.2.1:5300", "both a server and an extra address"),
        (too_many.as_str(), "at most 8"),
    ] {
        let output = run_on(&node, &["zone", "provider", "update", "quay", "--extra-address", option]).await;
        assert!(output.status != 0 && output.err.contains(error), "{option}: {}", output.err);
    }
    assert_eq!(run_line(&node, "zone provider list").await, listed);

    run_line(&node, "zone provider update quay --extra-address 192.0.2.1=none").await;
    assert_eq!(run_line(&node, "zone provider list").await.matches("also answers").count(), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_published_address_that_a_file_lacks_gets_a_warning_and_a_command() {
    let node = dual_stack_node().await;
    run_line(&node, "zone provider add quay --server 192.0.2.21:53 --server [2001:db8::21]:53").await;
    let out = run_line(&node, CONFIG).await;
    assert!(out.contains("ns1.nic.example has the two files"), "{out}");

    run_line(&node, "zone provider update quay --server 192.0.2.21:53 --extra-address 192.0.2.21=192.0.2.9")
        .await;
    let out = run_line(&node, CONFIG).await;
    assert!(out.contains("no file listens on 2001:db8::21 of ns1.nic.example"), "{out}");
    let command = out[out.find("zone provider update").unwrap()..].split('`').next().unwrap();
    run_line(&node, &command.replace('\'', "")).await;

    let out = run_line(&node, CONFIG).await;
    assert!(!out.contains("ns1.nic.example") && out.contains("Restart it instead"), "{out}");
    let nsd = generated_file(&node, "--public nsd", "public-192.0.2.21").await;
    assert_eq!(nsd.matches("ip-address:").count(), 3, "{nsd}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_provider_with_only_ipv6_reaches_a_bind_signer_and_its_catalog() {
    let node = dual_stack_node().await;
    let servers = "--server 192.0.2.21:53 --secondary 192.0.2.22:53 --extra-address 192.0.2.21=2001:db8::21";
    run_line(&node, &format!("zone provider add quay {servers}")).await;
    run_line(&node, "zone provider add pier --secondary [2001:db8::54]:53").await;

    for (name, line) in [
        ("signer-192.0.2.21", "allow-query { key \"quay\"; key \"pier\"; };"),
        ("public-192.0.2.22", "request-xfr: 192.0.2.21@53 quay"),
        ("public-2001_db8__54", "request-xfr: 2001:db8::21@53 pier"),
    ] {
        let text = generated_file(&node, "--signer bind", name).await;
        assert!(text.contains(line), "{line}\n{text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_changed_file_tells_whether_it_needs_a_restart_and_what_it_drops() {
    let node = dual_stack_node().await;
    run_line(&node, "zone provider add quay --server 192.0.2.21:53").await;

    for (software, name, by_hand) in [
        (Knot, "knot", "listen: [ 192.0.2.21, 2001:db8::21@53 ] # listen: ::1"),
        (Nsd, "nsd", "\tip-address: \"2001:DB8:0::21\"\r\n#interface: ::1"),
        (Bind, "bind", "listen-on-v6 port 53 {\n 2001:db8::21; // ::1;\n};"),
    ] {
        let file = generated_file(&node, &format!("--public {name}"), "public-192.0.2.21").await;
        let from = |old: &str| ServerFileChange::between(old, &file, software);
        let edited = from(&format!("{file}{by_hand}"));
        assert_eq!(format!("{:?}", edited.lost_addresses), "[[2001:db8::21]:53]", "{name}");
        assert!(edited.restart_reason.is_some() && from("").restart_reason.is_some(), "{name}");
        assert!(edited.required_files.is_empty(), "{name}");

        for (option, restarts, lost_includes) in [
            ("--primary 192.0.2.2:7053", false, 0),
            ("--no-catalog", software != Nsd, 0),
            ("--nsd-catalog", software == Nsd, 0),
            ("--bind-includes", false, if software == Bind { 2 } else { 0 }),
        ] {
            let old = generated_file(&node, &format!("--public {name} {option}"), "public-192.0.2.21").await;
            let change = from(&old);
            assert_eq!(change.restart_reason.is_some(), restarts, "{name} {option}");
            assert_eq!(change.lost_includes.len(), lost_includes, "{name} {option}");
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn init_names_the_missing_ip_version() {
    let both = "--name-server a.nic.example=192.0.2.1=2001:db8::1,b.nic.example=192.0.2.2=2001:db8::2";
    for (options, of_zone, of_rdap) in [("--gtld", true, true), (both, false, false)] {
        let dir = tempfile::tempdir().unwrap();
        let line = format!(
            "init --tld example --service-domain nic.example --voter 192.0.2.1 --no-backup {options}"
        );
        let output = crate::run_cli::run(dir.path(), "", &Vec::from_iter(line.split(' '))).await;
        assert_eq!(output.status, 0, "{}", output.err);
        assert_eq!(output.out.contains("two name servers with IPv6"), of_zone, "{}", output.out);
        assert_eq!(output.out.contains("RDAP over IPv6"), of_rdap, "{}", output.out);
        assert!(!output.out.contains("IPv4"), "{}", output.out);
    }
}
