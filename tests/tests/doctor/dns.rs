//! A zone on its way from the registry through Knot and NSD to an Unbound with a test root.

use super::{apply_remedy, expect};
use crate::{
    dnssec::{
        servers::{PROGRAMS, TestRoot, dig},
        signed_registry::{self as signed, PUBLIC, RESOLVER, ROOT, SIGNER, VALIDATOR},
    },
    runbooks::guides::shown,
};
use std::{fs, path::Path};
use tests::{admin_cli::admin, name_servers::are_installed, test_cluster::TestCluster};

/// Waits for a finding that asks the parent for records, and returns them as lines of a zone file.
fn wanted_records(registry: &TestCluster, expected: &str) -> String {
    let step = expect(registry, &[expected]).remove(0).step.unwrap();
    step.split_once("records: ").unwrap().1.replace("; ", "\n") + "\n"
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_about_a_zone_go_with_their_remedies() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let registry = signed::start(1, "");
    admin(&registry, "tld create xx --open --minimum-data");
    expect(&registry, &["failure serials:xx: not published", "unknown dnssec:unpublished: xx"]);
    registry.set_policy("xx", &[("dns", signed::dns("xx", &[]).as_str())]);
    expect(&registry, &["failure serials:xx: zone provider add", "unknown validation:xx: does not respond"]);

    let at = |host| signed::at(&registry, host);
    registry.provider("quay", &[at(SIGNER)], &[at(VALIDATOR), at(PUBLIC)]);
    expect(&registry, &["failure serials:xx: zone config", "failure dnssec:xx: the signer"]);
    let files = signed::write_configs(&registry, 1, "--no-catalog");
    assert!(files.values().all(|(_, path)| !fs::read_to_string(path).unwrap().contains("catalog.invalid")));
    // A server or a resolver that starts before its source would wait long for its second try.
    let _servers = [SIGNER, VALIDATOR, PUBLIC].map(|host| {
        let server = signed::start_server(&files[&at(host)]);
        registry.wait_until("the server has the zone", || dig(at(host), "+tcp xx SOA").contains("RRSIG"));
        server
    });
    let root = TestRoot::start([ROOT, RESOLVER].map(at), &[], &[("xx", at(PUBLIC))], "");
    root.delegate(&[("xx", &[])]);
    root.flush_cache();
    expect(&registry, &["no serials:xx", "warning validation:xx: unsigned"]);

    let delegation = wanted_records(&registry, "failure delegation:xx: delegates xx to a.root");
    root.publish(&delegation.replace("127.0.0.21", "127.0.0.22"));
    expect(&registry, &["failure delegation:xx: a.nic.xx [127.0.0.22]"]);
    root.publish(&delegation);
    expect(&registry, &["no delegation:xx", "warning dnssec:xx: no DS record"]);
    let [status] = shown("dnssec.md", "Send the DS record to the parent");
    status.repeat(|| {
        let (is_done, output) = registry.try_admin(1, &["zone", "status"]);
        (is_done, output.replace("xx", "example"))
    });

    root.publish(&format!("{delegation}xx. DS {}\n", root.signer.key("xx").ds));
    expect(&registry, &["failure dnssec:xx: validating resolvers fail", "failure validation:xx: SERVFAIL"]);
    root.publish(&(delegation + &wanted_records(&registry, "failure dnssec:xx: xx. DS")));
    root.flush_cache();

    admin(&registry, "zone freeze xx");
    apply_remedy(&registry, "warning serials:xx: frozen", &[]);
    expect(&registry, &["no serials:xx", "no delegation:xx", "no dnssec:xx", "no validation:xx"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_server_with_a_higher_serial_takes_the_zone_after_the_remedy() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let registry = TestCluster::start_with_fixed_clock(1, "2026-03-01T12:00:00Z");
    signed::create_tld(&registry, "xx", &[]);
    let public = signed::at(&registry, PUBLIC);
    registry.provider("quay", &[public], &[]);
    let file = &signed::write_configs(&registry, 1, "--provider quay")[&public];
    let former = "@ 60 SOA old. old. 2026030101 3600 900 1209600 60\n@ 60 NS old.\n";
    fs::write(Path::new(&file.1).with_extension("").join("xx.zone"), former).unwrap();
    let _server = signed::start_server(file);

    apply_remedy(&registry, "failure serials:xx: the higher serial 2026030101", &[]);
    registry.wait_until("NSD takes the zone", || dig(public, "+tcp xx NS").contains("a.nic.xx"));
    expect(&registry, &["no serials:xx"]);
}
