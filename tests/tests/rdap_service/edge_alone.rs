//! An edge whose cluster is gone passes ICANN's RDAP cases over IPv4 and IPv6.

use super::{HTTPS, admin_args, base_url, curl, register_with_public_name};
use serde_json::Value;
use std::{collections::BTreeSet, fs, net::TcpListener};
use tests::{test_cluster::TestCluster, text::assert_has};

/// Bootstraps a voter and an edge with ICANN's repository ID for tests. The edge also listens on `[::1]`.
fn registry() -> TestCluster {
    let mut registry = TestCluster::start(1, 1);
    assert!(registry.stop());
    let config = registry.data_dir.join("cluster.toml");
    let edge = registry.at(2, HTTPS);
    registry.configure("\"NAMINGO\"", "\"ICANNRST\"");
    registry.configure(&format!("[\"{edge}\"]"), &format!("[\"{edge}\", \"[::1]:{}\"]", edge.port()));
    for dir in ["node-1", "node-2", "ca", "admin"] {
        fs::remove_dir_all(registry.data_dir.join(dir)).unwrap();
    }
    fs::remove_file(registry.data_dir.join("recovery.keys")).unwrap();
    let mut init = std::process::Command::new(tests::test_cluster::program("namingo-admin"));
    let output = init.args(["cluster", "init", "--no-backup", "--config"]).arg(config).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    registry.restart(1, 1);
    registry
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn icann_cases_pass_at_an_edge_that_is_cut_off() {
    if TcpListener::bind("[::1]:0").is_err() {
        return println!("SKIPPED: this machine has no IPv6 loopback address");
    }
    let mut registry = registry();
    for (tld, option) in [("thin", "--minimum-data"), ("thick", "--require=admin,tech")] {
        admin_args(&registry, &["tld", "create", tld, "--open", option, "--roid-suffix", "ICANNRST"]);
    }
    registry.set_policy("thin", &[("icann", "true")]);
    registry.set_policy("thick", &[("icann", "true"), ("contact_form", "true")]);
    registry.set_policy("test", &[("contact_form", "true")]);
    register_with_public_name(&registry, "open");
    admin_args(
        &registry,
        &["registrar", "create", "plain", "--name", "Plain", "--rdap-url", "https://rdap.plain.example/"],
    );
    admin_args(
        &registry,
        &["domain", "create", "no-website.thin", "--registrar", "plain", "--reason", "test"],
    );
    let create =
        ["epp", "--as", "alpha", "create", "--ns", "ns1.demo-dns.example", "--ns", "ns2.demo-dns.example"];
    admin_args(&registry, &[&create[..], &["shop.thin"]].concat());
    for (name, registrant) in [("open.thick", "h-open"), ("hidden.thick", "demo-holder")] {
        admin_args(
            &registry,
            &[
                &create[..],
                &[name, "--registrant", registrant, "--admin", "demo-admin", "--tech", "demo-tech"],
            ]
            .concat(),
        );
    }
    let base = base_url(&registry, 2);
    let last = format!("{base}domain/hidden.thick");
    registry.wait_until("the edge has the domains", || curl(&registry, &last, &[]).status() == 200);
    registry.kill(1);

    let v4 = registry.at(2, HTTPS);
    let ca = registry.data_dir.join("node-2/ca.crt");
    let (v4, v6) = (v4.to_string(), format!("[::1]:{}", v4.port()));
    let run = |more: &[&str]| {
        let service =
            ["rst", "run", "--json", "--rdap", &base, "--ca", ca.to_str().unwrap(), "--rdap-address", &v4];
        let (is_passed, output) = registry.try_admin(2, &[&service[..], more].concat());
        let report: Value = serde_json::from_str(&output).unwrap_or_else(|_| panic!("{output}"));
        let cases = |is_wanted: fn(&Value) -> bool| -> BTreeSet<String> {
            let findings = report["findings"]
                .as_array()
                .unwrap()
                .iter()
                .filter(|finding| is_wanted(&finding["verdict"]));
            findings.map(|finding| finding["case"].as_str().unwrap().to_owned()).collect()
        };
        (
            is_passed,
            cases(|verdict| verdict == "passed").len(),
            Vec::from_iter(cases(|verdict| verdict != "passed")),
            output,
        )
    };
    let domains =
        ["--test-domain", "shop.thin", "--test-domain", "open.thick", "--test-domain", "hidden.thick"];
    let (is_passed, passed, others, output) = run(&[&["--rdap-address", &v6][..], &domains].concat());
    assert!(is_passed && passed == 12 && others.is_empty(), "{output}");
    println!("{} findings passed", output.matches("\"passed\"").count());
    // A TLD without ICANN's contract has none of its notices, and one address is not enough.
    let (is_passed, _, failed, output) = run(&["--test-domain", "example.test"]);
    assert!(!is_passed && failed == ["rdap-01", "rdap-92"] && output.contains("-65403"), "{output}");
    let (.., output) = run(&["--test-domain", "no-website.thin"]);
    assert!(output.contains("website as href of the about link"), "{output}");

    let get = curl(&registry, &last, &["--http2"]);
    let head = curl(&registry, &last, &["--http2", "--head"]);
    assert!(
        get.head.starts_with("http/2 200") && get.body.contains("message?domain=hidden.thick"),
        "{}",
        get.head
    );
    assert!(
        head.status() == 200 && head.head.contains(&format!("content-length: {}", get.body.len())),
        "{}",
        head.head
    );
    let page = curl(&registry, &format!("{base}?q=https://www.shop.thin/cart"), &["-H", "Accept: text/html"]);
    assert_has(&page.body, &["Registrar Alpha", "ns2.demo-dns.example"]);
}
