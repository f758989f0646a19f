//! Tests the operator's commands for publishing zones.

use crate::{
    program::{ask, done, page},
    support::Node,
};
use registry::{Actor, SvTrids, Verb, zone::Follower};
use std::fs;

/// Gives the zone `example` name servers.
async fn serve(node: &Node, servers: &str) {
    let exported = done(node, &["tld", "export", "example"]).await;
    let change = |line: &str| match line.starts_with("dns = ") {
        true => format!("dns = {{ servers = [{servers}] }}\n"),
        false => format!("{line}\n"),
    };
    let policy: String = exported.lines().map(change).collect();
    fs::write(node.data_dir().join("example.toml"), policy).unwrap();
    let planned = done(node, &["tld", "plan", "example.toml"]).await;
    let number = planned.trim_end().rsplit(' ').next().unwrap();
    done(node, &["tld", "apply", "example.toml", "--plan", number]).await;
}

/// Publishes as the leader does.
fn publish(node: &Node, trids: &SvTrids) {
    let mut follower = Follower::default();
    loop {
        let step = follower.step(&node.solo.store().view()).unwrap();
        if step.publish.is_empty() && !step.more {
            return;
        }
        for publish in step.publish {
            node.solo.run(Verb::ZonePublish(Box::new(publish)), Actor::System, trids.next()).unwrap();
        }
    }
}

#[tokio::test]
async fn a_zone_is_published_stopped_and_decided_on() {
    let (node, trids) = (Node::start().await, SvTrids::new(2, 1));
    done(&node, &["tld", "create", "example", "--minimum-data"]).await;
    let out = done(&node, &["zone", "status"]).await;
    assert!(out.contains("example is unpublished: the policy's key dns names no name servers"), "{out}");
    let ran = ask(&node, &["zone", "export", "example"]).await;
    assert_eq!((ran.status, ran.err.contains("(zone_state)")), (1, true), "{}", ran.err);
    let ran = ask(&node, &["zone", "freeze", "example"]).await;
    assert!(ran.err.contains("it is not published"), "{}", ran.err);

    serve(&node, "\"ns1.nic.example 192.0.2.1\", \"ns.elsewhere.invalid\"").await;
    publish(&node, &trids);
    assert_eq!(done(&node, &["zone", "export", "example"]).await, "ns1.nic.example\n");
    done(&node, &["zone", "freeze", "example", "--reason", "change of provider"]).await;
    assert!(
        done(&node, &["zone", "status"])
            .await
            .contains("`namingo-admin --data-dir . zone thaw example` lets it")
    );
    done(&node, &["zone", "thaw", "example"]).await;

    serve(&node, "").await;
    publish(&node, &trids);
    let page = page(&node, &[&["zone", "status"]]).await;
    assert_eq!(page, include_str!("zone.txt"), "{page}");
    let ran = ask(&node, &["zone", "approve", "example"]).await;
    assert!(ran.err.contains("that can't be approved: mend it, then discard"), "{}", ran.err);
    serve(&node, "\"ns.elsewhere.invalid\"").await;
    done(&node, &["zone", "discard", "example", "--reason", "the servers are back"]).await;
    publish(&node, &trids);
    let out = done(&node, &["zone", "status"]).await;
    assert!(out.contains("example  published  1800000001"), "{out}");
    done(&node, &["zone", "raise-serial", "example", "--above", "1800000417"]).await;
    assert!(done(&node, &["zone", "status", "--json"]).await.contains("\"serial\": 1800000418"));
}

#[tokio::test]
async fn providers_come_and_go_and_their_keys_are_shown_once() {
    let node = Node::start().await;
    let add = [
        "zone",
        "provider",
        "add",
        "quay",
        "--server",
        "192.0.2.1:53",
        "--behind-signer",
        "[2001:db8::1]:53",
    ];
    let out = done(&node, &add).await;
    let secret = out.lines().find_map(|line| line.strip_prefix("secret")).unwrap().trim();
    assert_eq!(secret.len(), 44, "32 octets in base64: {out}");
    assert!(out.contains("hmac-sha256") && out.contains("main.catalog.invalid"), "{out}");
    let listed = done(&node, &["zone", "provider", "list"]).await;
    assert!(!listed.contains(secret) && listed.contains("[2001:db8::1]:53  behind a signer"), "{listed}");
    done(&node, &["zone", "provider", "change", "quay", "--server", "192.0.2.3:53"]).await;
    assert!(done(&node, &["zone", "provider", "list"]).await.contains("quay      192.0.2.3:53  from here"));
    let ran = ask(&node, &["zone", "provider", "change", "quay", "--server", "ns1"]).await;
    assert!(ran.err.contains("is not an address with a port"), "{}", ran.err);
    done(&node, &["zone", "provider", "remove", "quay"]).await;
    let ran = ask(&node, &["zone", "provider", "remove", "quay"]).await;
    assert!(ran.err.contains("provider quay does not exist"), "{}", ran.err);
}
