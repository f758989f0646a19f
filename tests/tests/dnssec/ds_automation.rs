//! The scanner against two Knots that serve child zones, and an Unbound that validates the signals of RFC 9615.

use super::{
    servers::{Authority, FRESH, Key, PROGRAMS, TestRoot, ZoneSigner, wait_for},
    signed_registry::{self as signed, RESOLVER, ROOT, at},
};
use serde_json::Value;
use std::{collections::BTreeMap, env, net::UdpSocket, process::Command};
use tests::{
    admin_cli::admin, mail_server::MailServer, name_servers::are_installed, test_cluster::TestCluster,
};

const BOTH: &[&str] = &["ns1.host", "ns2.host"];

fn cds(owner: &str, key: &Key) -> String {
    format!("{owner} CDS {}\n{owner} CDNSKEY {}\n", key.ds, key.dnskey)
}

/// A domain, its zone at both servers, and what the scan must make of it.
struct Child {
    name: &'static str,
    servers: &'static [&'static str],
    zones: [String; 2],
    ds_before: Option<String>,
    ds_after: Option<String>,
    findings: &'static [&'static str],
}

/// Each domain with its name servers and its findings.
const CASES: &[(&str, &[&str], &[&str])] = &[
    ("update.xx", BOTH, &[]),
    ("key.yy", BOTH, &[]),
    ("algorithm.xx", BOTH, &[]),
    ("delete.xx", BOTH, &[]),
    ("bootstrap.xx", BOTH, &[]),
    ("bootstrap.zz", BOTH, &[]),
    ("not-allowed.yy", BOTH, &[]),
    ("one-signal.xx", BOTH, &["cds_signal_missing"]),
    ("insecure-signal.xx", &["ns1.plain"], &["cds_signal_insecure"]),
    ("inside.xx", &[], &["cds_no_external_server"]),
    ("out-of-step.xx", BOTH, &["cds_inconsistent"]),
    ("breaks.xx", BOTH, &["cds_breaks_chain"]),
    ("mismatch.xx", BOTH, &["cds_mismatch"]),
    ("locked.xx", BOTH, &["cds_locked"]),
    ("stranger.xx", &["ns1.host"], &["ds_matches_no_key", "cds_unsigned"]),
    ("expired.xx", &["ns1.host"], &["signature_invalid", "cds_unsigned"]),
    ("lame.xx", &["ns1.host", "lame.host"], &["lame", "cds_inconsistent"]),
    ("silent.xx", &["ns1.host", "silent.host"], &["no_response", "cds_inconsistent"]),
    ("private.xx", &["ns1.host", "private.host"], &["no_address", "cds_inconsistent"]),
    ("unsigned.xx", BOTH, &[]),
    ("one-digest-more.xx", BOTH, &[]),
    ("unknown-digest.xx", BOTH, &[]),
    ("only-unknown-digest.xx", BOTH, &["cds_unknown_digest"]),
    ("wrong-sha384.xx", BOTH, &[]),
    ("one-type-each.xx", BOTH, &[]),
    ("one-deletes.xx", BOTH, &["cds_inconsistent"]),
    ("ed448.xx", BOTH, &[]),
    ("ed448-rolls.xx", BOTH, &["cds_unknown_algorithm"]),
    ("ed448-deletes.xx", BOTH, &["cds_unknown_algorithm"]),
];

/// The cases, and the signals for `host`, which is signed, and `plain`, which is not.
fn children(signer: &ZoneSigner) -> (Vec<Child>, String, String) {
    let mut all = Vec::new();
    let mut host = String::new();
    let mut plain = String::new();
    for &(name, servers, findings) in CASES {
        let label = name.split('.').next().unwrap();
        let old = if label.starts_with("ed448") { signer.key_of("ED448", name) } else { signer.key(name) };
        let new = signer.key_of(if label == "algorithm" { "RSASHA256" } else { "ECDSAP256SHA256" }, name);
        let sign = |records: &str, keys: &[&Key]| signer.sign(name, records, keys, FRESH);
        let request = cds("@", &new);
        let tag = new.ds.split(' ').next().unwrap();
        let made_up =
            |digest_type: u8, bytes| format!("@ CDS {tag} 13 {digest_type} {}\n", "AB".repeat(bytes));
        let zone = match label {
            "unknown-digest" => sign(&(made_up(3, 32) + &request), &[&old, &new]),
            "only-unknown-digest" => sign(&made_up(5, 32), &[&old, &new]),
            "wrong-sha384" => sign(&(made_up(4, 48) + &request), &[&old, &new]),
            "ed448" => sign(&cds("@", &old), &[&old]),
            "delete" | "one-deletes" | "ed448-deletes" => {
                sign("@ CDS 0 0 0 00\n@ CDNSKEY 0 3 0 AA==", &[&old])
            }
            "key" | "one-type-each" => sign(&format!("@ CDNSKEY {}", new.dnskey), &[&old, &new]),
            "breaks" => sign(&request, &[&old]),
            "mismatch" => sign(&format!("@ CDS {}\n@ CDNSKEY {}", new.ds, old.dnskey), &[&old, &new]),
            "stranger" => sign(&request, &[&new]),
            "expired" => signer.sign(name, &request, &[&old, &new], (-48, -1)),
            "unsigned" => signer.unsigned(""),
            _ => sign(&format!("{request}ns A 127.0.0.51"), &[&old, &new]),
        };
        let second = match label {
            "out-of-step" => sign(&cds("@", &old), &[&old, &new]),
            "one-digest-more" => sign(&format!("{request}@ CDS {}", new.sha384()), &[&old, &new]),
            "one-type-each" => sign(&format!("@ CDS {}", new.ds), &[&old, &new]),
            "one-deletes" => sign("", &[&old]),
            _ => zone.clone(),
        };
        let signal = |server: &str| cds(&format!("_dsboot.{name}._signal.{server}"), &new);
        match label {
            "bootstrap" | "not-allowed" => host += &(signal("ns1") + &signal("ns2")),
            "one-signal" => host += &signal("ns1"),
            "insecure-signal" => plain += &signal("ns1"),
            _ => {}
        }
        let is_insecure = ["bootstrap", "not-allowed", "one-signal", "insecure-signal", "inside", "unsigned"]
            .contains(&label);
        let ds_before = (!is_insecure).then(|| old.ds.clone());
        let ds_after = match label {
            "update" | "key" | "algorithm" | "bootstrap" | "one-digest-more" | "unknown-digest"
            | "wrong-sha384" | "one-type-each" => Some(new.ds.clone()),
            "delete" => None,
            _ => ds_before.clone(),
        };
        all.push(Child { name, servers, zones: [zone, second], ds_before, ds_after, findings });
    }
    (all, host, plain)
}

/// The kinds of the findings, by domain.
fn findings(registry: &TestCluster) -> BTreeMap<String, Vec<String>> {
    let page: Value = serde_json::from_str(&admin(registry, "zone delegation list --json")).unwrap();
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let kinds = |domain: &Value| {
        domain["findings"].as_array().unwrap().iter().map(|finding| text(&finding["kind"])).collect()
    };
    page["domains"].as_array().unwrap().iter().map(|domain| (text(&domain["name"]), kinds(domain))).collect()
}

/// The DS records that the zone has for a domain.
fn published_ds(registry: &TestCluster, name: &str) -> Vec<String> {
    let zone = admin(registry, &format!("zone export {}", name.split_once('.').unwrap().1));
    let own = zone.lines().filter(|line| line.starts_with(&format!("{name}. ")));
    own.filter_map(|line| Some(line.split_once(" DS ")?.1.trim().to_uppercase())).collect()
}

fn wait_published(registry: &TestCluster, name: &str, ds: Option<&String>) {
    wait_for(|| {
        let found = published_ds(registry, name);
        if found.iter().eq(ds) {
            Ok(())
        } else {
            Err(format!("{name} has {found:?}, not {ds:?}; {:?}", findings(registry)))
        }
    });
}

/// Registers the domains, and turns the scans on. Their registrar has opted out. `zz` stores keys instead of DS records.
fn register(registry: &TestCluster, children: &[Child]) {
    ["xx", "yy"].iter().for_each(|zone| signed::create_tld(registry, zone, &[]));
    signed::create_tld(registry, "zz", &[("dnssec", "\"key\""), ("cds", "\"bootstrap\"")]);
    for child in children {
        signed::create_domain(
            registry,
            1,
            child.name,
            child.servers,
            &Vec::from_iter(child.ds_before.as_deref()),
        );
    }
    admin(registry, "host create ns.inside.xx --registrar alpha --address 192.0.2.1 --reason test");
    admin(registry, "domain update inside.xx --add-ns ns.inside.xx --reason test");
    admin(registry, "domain lock locked.xx --reason test");
    admin(registry, "zone delegation cds-opt-out alpha true");
    registry.set_policy("xx", &[("cds", "\"bootstrap\"")]);
    registry.set_policy("yy", &[("cds", "\"update\"")]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_kind_of_cds_record_has_the_right_outcome() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let registry = signed::start(1, "scan_every_s = 2");
    let signer = ZoneSigner::new();
    let at = |host| at(&registry, host);
    let (children, host, plain) = children(&signer);
    let keys = [(); 3].map(|()| signer.key("replay.xx"));
    let replay = |wanted: usize, hours: i32| {
        signer.sign("replay.xx", &cds("@", &keys[wanted]), &keys.each_ref(), (-hours, 720))
    };
    let servers = [0, 1].map(|index| {
        let mut zones: Vec<_> =
            children.iter().map(|child| (child.name, child.zones[index].clone())).collect();
        zones.push(("replay.xx", replay(1, 3)));
        Authority::start(at([51, 52][index]), &zones)
    });
    // `lame` is the root's server; `private` is outside the allowed network, so its socket must get nothing
    let _silent = UdpSocket::bind(at(53)).unwrap();
    let private = UdpSocket::bind(("127.0.1.54", at(1).port())).unwrap();
    let addresses =
        "ns1 A 127.0.0.51\nns2 A 127.0.0.52\nsilent A 127.0.0.53\nprivate A 127.0.1.54\nlame A 127.0.0.2\n";
    let host_key = signer.key("host");
    let zones = [
        ("host", signer.sign("host", &format!("{addresses}{host}"), &[&host_key], FRESH)),
        ("plain", signer.unsigned(&format!("{addresses}{plain}"))),
    ];
    let root = TestRoot::start(
        [ROOT, RESOLVER].map(at),
        &zones,
        &[("inside.xx", at(51))],
        "server:\n  domain-insecure: xx\n",
    );
    root.delegate(&[("host", &[&host_key.ds]), ("plain", &[])]);
    root.wait_validated("ns1.host A", "127.0.0.51");
    register(&registry, &children);
    signed::create_domain(&registry, 1, "replay.xx", BOTH, &[&keys[0].ds]);

    assert_eq!(admin(&registry, "zone delegation check update.xx").trim(), "update.xx: no problems found");
    wait_published(&registry, "update.xx", children[0].ds_before.as_ref());
    admin(&registry, "zone delegation cds-opt-out alpha false");
    let faulty = children.iter().filter(|child| !child.findings.is_empty());
    let expected: BTreeMap<String, Vec<String>> = faulty
        .map(|child| (child.name.to_owned(), child.findings.iter().map(|kind| (*kind).to_owned()).collect()))
        .collect();
    wait_for(|| {
        let found = findings(&registry);
        if found == expected { Ok(()) } else { Err(format!("{found:#?}")) }
    });
    for child in &children {
        wait_published(&registry, child.name, child.ds_after.as_ref());
    }
    private.set_nonblocking(true).unwrap();
    assert!(private.recv(&mut [0; 512]).is_err());
    let digest = children[0].ds_after.as_ref().unwrap().rsplit(' ').next().unwrap();
    let mut session = registry.session(1, "alpha");
    let mut messages = String::new();
    while let Some(response) =
        Some(session.command("<poll op=\"req\"/>").unwrap()).filter(|response| response.code == 1301)
    {
        let id = response
            .xml
            .split("<msgQ")
            .nth(1)
            .unwrap()
            .split("id=\"")
            .nth(1)
            .unwrap()
            .split('"')
            .next()
            .unwrap();
        session.command(&format!("<poll op=\"ack\" msgID=\"{id}\"/>")).unwrap();
        messages += &response.xml;
    }
    assert!(
        messages.contains(digest)
            && messages.contains("DNSSEC of breaks.xx needs attention")
            && messages.contains("the DS records of delete.xx were removed"),
        "{messages}"
    );

    // the first request comes again, with signatures that are still valid
    wait_published(&registry, "replay.xx", Some(&keys[1].ds));
    let serve = |text: String| servers.iter().for_each(|server| server.replace("replay.xx", &text));
    serve(replay(2, 1));
    wait_published(&registry, "replay.xx", Some(&keys[2].ds));
    serve(replay(1, 3));
    let output = registry.admin_refused(1, &["zone", "delegation", "check", "replay.xx"]);
    assert!(output.contains("older than those applied"), "{output}");
    assert_eq!(published_ds(&registry, "replay.xx"), [keys[2].ds.clone()]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn retries_get_past_a_dead_address_and_the_contacts_get_mail() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let mut registry =
        signed::with_checks(TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z"), 1, "");
    let Some(mail) = MailServer::serve(&mut registry) else { return };
    let signer = ZoneSigner::new();
    let [old, new] = [(); 2].map(|()| signer.key("half.test"));
    // the root's server has the domain, and nothing listens at the other address
    let zones = [
        ("host", signer.unsigned("ns A 127.0.0.2\nns A 127.0.0.53")),
        ("half.test", signer.sign("half.test", &cds("@", &new), &[&old, &new], FRESH)),
    ];
    let _root = TestRoot::start(
        [ROOT, RESOLVER].map(|host| at(&registry, host)),
        &zones,
        &[],
        "server:\n  domain-insecure: host\n",
    );
    admin(&registry, "host create ns.host --registrar alpha --reason test");
    let contacts = "--registrant demo-holder --admin demo-admin --tech demo-tech";
    admin(
        &registry,
        &format!("domain create half.test --registrar alpha --ns ns.host {contacts} --reason test"),
    );
    registry.admin(1, &["domain", "update", "half.test", "--add-ds", &old.ds, "--reason", "test"]);
    assert!(registry.admin_refused(1, &["zone", "delegation", "scan"]).contains("no TLD is scanned"));
    registry.set_policy("test", &[("cds", "\"update\""), ("authinfo_reset", "false")]);
    let plan = admin(&registry, &format!("tld plan {}", registry.data_dir.join("test.toml").display()));
    assert!(plan.contains("Set dns.ttl_s.ds") && plan.contains("Set authinfo_reset"), "{plan}");

    // the contacts live in the Netherlands
    let find_mail = |text: &str| {
        let mails = mail.mails();
        mails.iter().find(|mail| mail.contains(text)).cloned().ok_or_else(|| format!("{text}: {mails:?}"))
    };
    assert!(wait_for(|| find_mail("half.test: DNSSEC vraagt om aandacht")).contains("cds_inconsistent"));
    let has_new_key = || admin(&registry, "domain show half.test").contains(&new.ds);
    assert!(!has_new_key());
    // scans follow real time, so only retries check the domain again
    admin(&registry, "clock advance 24h");
    wait_for(|| {
        admin(&registry, "clock advance 10m");
        has_new_key().then_some(()).ok_or_else(|| format!("{:?}", findings(&registry)))
    });
    wait_for(|| find_mail("half.test: DNSSEC wordt nu automatisch"));
}

/// Whether this process has a network without IPv6. If not, runs the present test in one that has only 127.0.0.0/8.
pub fn enter_network_without_ipv6() -> bool {
    const MARK: &str = "WITHOUT_IPV6";
    if env::var_os(MARK).is_some() {
        return true;
    }
    let isolated = || {
        let mut command = Command::new("unshare");
        command.args([
            "--net",
            "sh",
            "-c",
            "ip link set lo up && ip -6 address flush dev lo && exec \"$@\"",
            "-",
        ]);
        command
    };
    if !isolated().arg("true").status().is_ok_and(|status| status.success()) {
        println!("SKIPPED: a network namespace needs root and iproute2");
        return false;
    }

    let thread = std::thread::current();
    let filter = ["--include-ignored", "--exact", thread.name().unwrap()];
    let output = isolated().arg(env::current_exe().unwrap()).args(filter).env(MARK, "1").output().unwrap();
    let report = String::from_utf8_lossy(&output.stdout);
    assert!(report.contains("ok. 1 passed"), "{report}");
    false
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_without_ipv6_blames_no_domain() {
    if !are_installed(&PROGRAMS) || !enter_network_without_ipv6() {
        return;
    }
    let registry = signed::start(1, "");
    let signer = ZoneSigner::new();
    signed::create_tld(&registry, "xx", &[]);

    // the root's server has all zones
    let mut zones = vec![("host", signer.unsigned("both A 127.0.0.2\nboth AAAA ::1\nsix AAAA ::1"))];
    let mut expected = Vec::new();
    for (name, servers, requested, published) in [
        ("dual.xx", &["both.host"][..], 1, 1),
        ("steady.xx", &["both.host", "six.host"], 0, 0),
        ("rolls.xx", &["both.host", "six.host"], 1, 0),
    ] {
        let keys = [(); 2].map(|()| signer.key(name));
        zones.push((name, signer.sign(name, &cds("@", &keys[requested]), &keys.each_ref(), FRESH)));
        signed::create_domain(&registry, 1, name, servers, &[&keys[0].ds]);
        expected.push((name, keys[published].ds.clone()));
    }
    let addresses = [ROOT, RESOLVER].map(|host| at(&registry, host));
    let _root = TestRoot::start(addresses, &zones, &[], "server:\n  domain-insecure: host\n");

    registry.set_policy("xx", &[("cds", "\"update\"")]);
    registry.wait_until("the scan ends", || admin(&registry, "zone delegation list").contains("ended at"));
    assert_eq!(
        findings(&registry),
        BTreeMap::from([("rolls.xx".to_owned(), vec!["cds_no_ipv6".to_owned()])])
    );
    for (name, ds) in &expected {
        wait_published(&registry, name, Some(ds));
    }
}
