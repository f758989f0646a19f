//! Follows `docs/how-to/dnssec-rollovers.md` in compressed time, while Unbound answers queries.

use super::{
    servers::{PROGRAMS, dig, is_validated, wait_for},
    signed_registry::{self as signed, PUBLIC, SIGNER, VALIDATOR, at, is_sound, wait_status, wanted_ds},
};
use serde_json::Value;
use std::{
    net::SocketAddr,
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::Duration,
};
use test_support::by_size;
use tests::{name_servers::are_installed, test_cluster::TestCluster};

const ZONES: [&str; 3] = ["xx", "com.xx", "yy"];

/// Asks for names that the resolver has cached and for new ones, until `stop` is dropped. Returns how many responses were
/// validated, and all others.
fn probe(resolver: SocketAddr, stop: &mpsc::Receiver<()>) -> (usize, Vec<String>) {
    let mut validated = 0;
    let mut failures = Vec::new();
    let mut round = 0;
    while stop.recv_timeout(Duration::from_millis(by_size(400, 150))) == Err(RecvTimeoutError::Timeout) {
        round += 1;
        let queries = ZONES.map(|zone| format!("{zone} SOA first.{zone} DS new-{round}.{zone} A"));
        for response in dig(resolver, &queries.join(" ")).split(";; ->>HEADER<<-").skip(1) {
            if is_validated(response) { validated += 1 } else { failures.push(response.to_owned()) }
        }
    }
    (validated, failures)
}

/// Kills the leader unless it is alone, and registers a domain in each zone. Returns the killed node and the leader.
fn fail_over_and_register(registry: &mut TestCluster, label: &str) -> (Option<u64>, u64) {
    let killed = (registry.nodes().count() > 1).then(|| registry.leader());
    if let Some(leader) = killed {
        registry.kill(leader);
    }

    let node = registry.leader();
    for zone in ZONES {
        signed::create_domain(registry, node, &format!("{label}.{zone}"), &["ns.host.invalid"], &[]);
    }
    (killed, node)
}

/// The algorithm and the tag of the only key with a role.
fn key(status: &Value, role: &str) -> (u64, u64) {
    let keys: Vec<_> = status["keys"].as_array().unwrap().iter().filter(|key| key["role"] == role).collect();
    assert_eq!(keys.len(), 1, "{status}");
    (keys[0]["algorithm"].as_u64().unwrap(), keys[0]["tag"].as_u64().unwrap())
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_resolver_validates_through_all_rollovers() {
    roll_all_keys(1);
}

/// CI runs `the_resolver_validates_through_all_rollovers` and `resolves_at_knot_nsd_and_bind_across_leader_crash`
/// instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_the_resolver_validates_through_all_rollovers_and_leader_crashes() {
    roll_all_keys(3);
}

fn roll_all_keys(voters: u64) {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let mut registry = signed::start(voters, "expiry_warning_s = 30");
    for zone in ZONES {
        signed::create_tld(
            &registry,
            zone,
            &[("parent_ds", if zone == "com.xx" { "\"cds\"" } else { "\"manual\"" })],
        );
        let ds = format!("1 13 2 {}", "AB".repeat(32));
        signed::create_domain(&registry, 1, &format!("first.{zone}"), &["ns.host.invalid"], &[&ds]);
    }
    let root = signed::start_root_and_provider(&registry, &ZONES);
    let files = signed::write_configs(&registry, 1, "--short-timings");
    let [signer, _validator, _public] =
        [SIGNER, VALIDATOR, PUBLIC].map(|host| signed::start_server(&files[&at(&registry, host)]));
    let [xx, yy] = ["xx", "yy"].map(|zone| wanted_ds(&registry, 1, zone));
    root.delegate(&[("xx", &[&xx]), ("yy", &[&yy])]);
    let before = ZONES.map(|zone| wait_status(&registry, 1, zone, is_sound));
    for zone in ZONES {
        root.wait_validated(&format!("first.{zone} DS"), "ABABAB");
        wait_for(|| {
            Some(signer.log())
                .filter(|log| log.contains(&format!("[{zone}.] DNSSEC, KSK submission, confirmed")))
                .ok_or_else(|| signer.log())
        });
    }
    let (stop, stopped) = mpsc::channel();
    let resolver = root.resolver;
    let prober = thread::spawn(move || probe(resolver, &stopped));

    // xx replaces its KSK, yy its algorithm, and com.xx its ZSK
    signed::write_configs(&registry, 1, "--short-timings --algorithm yy=ed25519");
    signer.knotc("reload");
    signer.knotc("zone-key-rollover xx ksk");
    signer.knotc("zone-key-rollover com.xx zsk");
    for (zone, stage) in [("com.xx", "zsk_rollover"), ("xx", "ksk_rollover"), ("yy", "algorithm_rollover")] {
        wait_status(&registry, 1, zone, |status| status["stage"] == stage);
    }
    let (killed, node) = fail_over_and_register(&mut registry, "second");
    let output =
        registry.admin_refused(node, &["zone", "config", "--output", registry.data_dir.to_str().unwrap()]);
    assert!(output.contains("--algorithm yy=NAME"), "{output}");
    if let Some(killed) = killed {
        registry.start_node(killed);
    }

    // the registry changes the DS record of com.xx by itself
    wait_status(&registry, node, "com.xx", |status| {
        is_sound(status) && key(status, "ZSK") != key(&before[1], "ZSK")
    });
    signer.knotc("zone-key-rollover com.xx ksk");
    let [xx, yy] = ["xx", "yy"].map(|zone| wanted_ds(&registry, node, zone));
    assert!(registry.admin(node, &["zone", "status"]).contains(&format!("xx. DS {xx}")));
    root.delegate(&[("xx", &[&xx]), ("yy", &[&yy])]);
    wait_status(&registry, node, "xx", |status| status["next_step"] == "retire_after");
    let (_, node) = fail_over_and_register(&mut registry, "third");

    let is_new =
        |index: usize, status: &Value| is_sound(status) && key(status, "KSK") != key(&before[index], "KSK");
    let after =
        [0, 1, 2].map(|index| wait_status(&registry, node, ZONES[index], |status| is_new(index, status)));
    assert_eq!(key(&after[0], "ZSK"), key(&before[0], "ZSK"));
    assert_eq!([key(&after[2], "KSK").0, key(&after[2], "ZSK").0], [15, 15]);
    for zone in ZONES {
        root.wait_validated(&format!("third.{zone} DS"), "NOERROR");
    }
    // until the resolver has forgotten everything from before
    thread::sleep(Duration::from_secs(4));
    drop(stop);
    let (validated, failures) = prober.join().unwrap();
    println!("{validated} responses were validated, and {} were not", failures.len());
    assert!(failures.is_empty(), "{}", failures[0]);
    assert!(validated > 100, "{validated}");
}
