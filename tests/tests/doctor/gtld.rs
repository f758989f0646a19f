//! A gTLD that is set up by the manual, and whose services have several addresses.

use super::{apply_remedy, expect};
use crate::{
    dnssec::{
        ds_automation::enter_network_without_ipv6,
        servers::{Authority, FRESH, PROGRAMS, TestRoot, ZoneSigner},
        signed_registry::{self as signed, PUBLIC, RESOLVER, ROOT},
    },
    runbooks::guides::commands,
};
use std::{fs, net::UdpSocket, process::Command};
use tests::{
    admin_cli::{admin, admin_args, apply_policy},
    name_servers::are_installed,
    test_cluster::TestCluster,
};

const POLICY: &str = "zone = 'xx'\nicann = true\ndata = 'minimum'\ncurrencies = ['EUR']\n\
    price = [{ currency = 'EUR', create = '9.00', renew = '9.00', transfer = '9.00', restore = '9.00' }]\n";
/// The addresses at which the services answer.
const LIVE: &str = "a A 127.0.0.21\nwww A 127.0.0.1\n";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_about_a_gtld_and_its_addresses_go_with_their_remedies() {
    if !are_installed(&PROGRAMS) || !enter_network_without_ipv6() {
        return;
    }
    let mut registry = signed::start(1, "");
    assert!(registry.stop());
    let [epp, panel, rdap] = [7700, 7070, 7080].map(|base| registry.at(1, base).port());
    let url = format!("http://www.nic.xx:{rdap}/");
    registry.configure("[node.1]", &format!("[node.1]\nrdap_url = \"{url}\""));
    registry.configure("[cluster]", &format!("[cluster]\nepp_public_address = \"www.nic.xx:{epp}\""));
    registry.configure(&format!("https://127.0.0.1:{panel}/"), &format!("https://www.nic.xx:{panel}/"));
    registry.start_node(1);

    let at = |host| signed::at(&registry, host);
    let silent_resolver = UdpSocket::bind(at(RESOLVER)).unwrap();
    expect(&registry, &[&format!("failure rdap:{url}: it does not respond"), "unknown addresses:unreported"]);
    drop(silent_resolver);

    let signer = ZoneSigner::new();
    let key = signer.key("nic.xx");
    let server =
        Authority::start(at(PUBLIC), &[("xx", signer.unsigned("")), ("nic.xx", signer.unsigned(LIVE))]);
    let anchor = format!("server:\n  trust-anchor: \"nic.xx. DS {}\"\n", key.ds);
    let root = TestRoot::start([ROOT, RESOLVER].map(at), &[], &[("nic.xx", at(PUBLIC))], &anchor);
    let publish = |more: &str| {
        server.replace("nic.xx", &signer.sign("nic.xx", &format!("{LIVE}{more}"), &[&key], FRESH));
        root.flush_cache();
    };

    delegate_nic(&registry, &key.ds);
    expect(&registry, &["warning icann:nic.xx: does not resolve", "no icann:registrar/registry"]);
    admin_args(&registry, &["registrar", "update", "registry", "--rdap-url", ""]);
    apply_remedy(
        &registry,
        "warning icann:registrar/registry: an RDAP URL",
        &[("URL", "https://www.nic.xx/")],
    );
    publish("");
    let one_family = format!("warning icann:{url}: IPv6");
    expect(&registry, &["no icann:nic.xx", "no icann:registrar/registry", "ok addresses", &one_family]);

    // A service without any answer fails, with the system's reason.
    server.replace("nic.xx", &signer.sign("nic.xx", "www AAAA ::1\n", &[&key], FRESH));
    expect(&registry, &[&format!("failure rdap:{url}: os error"), "unknown addresses:ipv6"]);

    publish("www AAAA ::1\n");
    apply_remedy(&registry, "unknown addresses:ipv6: no route", &[]);
    publish("www AAAA ::1\na AAAA ::1\na A 127.0.0.22\na A 127.0.1.1\n");
    expect(
        &registry,
        &[
            "warning addresses:xx/a.nic.xx: does not work at 127.0.0.22:",
            "warning addresses:xx/a.nic.xx: At 127.0.1.1, the address is neither global",
            "accepted addresses:ipv6",
            &format!("no addresses:{url}"),
            &format!("no icann:{url}"),
        ],
    );

    // With a route, it shows that nothing listens there.
    assert!(Command::new("ip").args(["address", "add", "::1/128", "dev", "lo"]).status().unwrap().success());
    expect(
        &registry,
        &[
            "no addresses:ipv6",
            &format!("warning addresses:{url}: does not work at [::1]:{rdap}."),
            &format!("warning addresses:epp/www.nic.xx: does not work at [::1]:{epp}."),
            &format!("warning addresses:panel/www.nic.xx: does not work at [::1]:{panel}."),
            &format!("warning rdap:{url}: does not use HTTPS"),
        ],
    );
}

/// Follows the manual, from a policy whose records prevent the delegation.
fn delegate_nic(registry: &TestCluster, ds: &str) {
    let file = registry.data_dir.join("xx.toml");
    let apply = |records: &[&str]| {
        fs::write(&file, format!("{POLICY}dns = {}\n", signed::dns("xx", records))).unwrap();
        apply_policy(registry, &file)
    };
    assert!(apply(&["www.nic A 127.0.0.1"]).contains("which its dns.records prevent"));
    assert!(apply(&[]).contains("dns-zz-consistency would fail: it needs NS and DS records"));
    expect(registry, &["warning icann:nic.xx: NS and DS records"]);

    for command in commands("dns.md", "Delegate nic") {
        let command = command.replace("nic.example", "nic.xx").replace("12345 13 2 DIGEST", ds);
        let mut words = Vec::new();
        for (index, part) in command.split('"').enumerate() {
            let is_quoted = index % 2 == 1;
            words.extend(if is_quoted { vec![part] } else { part.split_whitespace().collect() });
        }
        admin_args(registry, &words[1..]);
    }

    admin(registry, "domain update nic.xx --remove-dnssec --reason test");
    expect(
        registry,
        &["warning icann:nic.xx: needs a DS record", "no own-names:nic.xx", "warning account:registry/EUR"],
    );
    admin_args(registry, &["domain", "update", "nic.xx", "--add-ds", ds, "--reason", "test"]);
    registry.wait_until("the plan has no warning about nic", || {
        !admin(registry, &format!("tld plan {}", file.display())).contains("dns-zz-consistency")
    });
}
