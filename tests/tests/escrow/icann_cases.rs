//! ICANN's 15 escrow cases, on the nightly deposits of all five kinds of registries, and on their exports as CSV.

use super::{run, set_destination, valid_xml, wait_for};
use crate::icann_rst::PROFILES;
use serde_json::Value;
use std::{collections::BTreeSet, fs};
use tests::{calendar::date_in_years, escrow_agent::EscrowAgent, test_cluster::TestCluster};

/// Imports domains with everything that a kind of registry can have, and adds a deleted domain and reserved names.
/// Hosts and contacts bring their ROIDs, because the repository ID of `dev` is not registered with IANA.
fn fill(registry: &TestCluster, agent: &EscrowAgent, tld: &str, import: usize) {
    let contacts = |is_used: bool| if is_used { format!("{tld}-c,{tld}-c,{tld}-c") } else { ",,".to_owned() };
    let alpha = contacts(tld == "maximum");
    let beta = contacts(["maximum", "registrar"].contains(&tld));
    let servers = if tld == "attributes" {
        "ns1.one.attributes=192.0.2.1".to_owned()
    } else {
        format!("ns1.one.{tld}")
    };
    let (ds, key) = match tld {
        "keys" => (String::new(), format!("257 3 15 {}=", "A".repeat(43))),
        _ => (format!("1 13 2 {}", "AB".repeat(32)), String::new()),
    };
    let expiry = date_in_years(8);
    let files = [
        (
            "domains.csv",
            format!(
                "name,expiry,registrar,registrant,admin,tech,name_servers,ds,keys\n\
                 one.{tld},{expiry},beta,{beta},{servers},{ds},{key}\n\
                 two.{tld},{expiry},alpha,{alpha},,,\ngone.{tld},{expiry},alpha,{alpha},,,\n"
            ),
        ),
        (
            "hosts.csv",
            format!("name,roid,registrar,addresses\nns1.one.{tld},H{tld}-ICANNRST,beta,192.0.2.1\n"),
        ),
        (
            "contacts.csv",
            format!(
                "id,roid,registrar,loc_name,loc_street1,loc_city,loc_country,voice,email\n\
                 {tld}-c,C{tld}-ICANNRST,beta,Jürgen & Söhne,1 <Road>,Riga,LV,+371.25550000,j@example.com\n"
            ),
        ),
    ];
    let folder = agent.path(tld);
    fs::create_dir(&folder).unwrap();
    for ((name, text), is_used) in files.into_iter().zip([true, tld != "attributes", beta != ",,"]) {
        if is_used {
            fs::write(format!("{folder}/{name}"), text).unwrap();
        }
    }
    run(registry, 1, "import run --reason test", &[&folder]);
    run(registry, 1, &format!("import finish {import} --force --reason test"), &[]);
    run(registry, 1, &format!("domain delete gone.{tld} --reason test"), &[]);
    for label in ["nic", "two"] {
        run(registry, 1, &format!("tld reserve {tld} {label}"), &[]);
    }
}

/// The cases that passed, after checking that none failed.
fn passed(registry: &TestCluster, tld: &str, arguments: &[&str]) -> BTreeSet<String> {
    let data = match tld {
        "maximum" => "maximum",
        "registrar" => "per-registrar",
        _ => "minimum",
    };
    let hosts = if tld == "attributes" { "attributes" } else { "objects" };
    let command = format!("rst run --json --tld {tld} --data-model {data} --host-model {hosts} --deposit");
    let report: Value = serde_json::from_str(&run(registry, 1, &command, arguments)).unwrap();
    let findings = report["findings"].as_array().unwrap();
    assert_eq!(findings.len(), 15, "{report}");
    let passed = findings.iter().filter(|finding| finding["verdict"] == "passed");
    passed.map(|finding| finding["case"].as_str().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_escrow_cases_pass_for_every_kind_of_registry() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let registry = TestCluster::start(1, 0);
    run(&registry, 1, "registrar update beta --maximum-data true", &[]);
    for (index, (tld, option, changes)) in PROFILES.into_iter().enumerate() {
        run(&registry, 1, &format!("tld create {tld} --open {option} --roid-suffix ICANNRST"), &[]);
        registry.set_policy(tld, &[changes, &[("icann", "true")]].concat());
        fill(&registry, &agent, tld, index + 1);
    }
    let table = "<lgr xmlns=\"urn:ietf:params:xml:ns:lgr-1.0\"><meta><version>1</version><language>de</language></meta>\
        <data><range first-cp=\"0061\" last-cp=\"007A\"/><char cp=\"00FC\"/>\
        <char cp=\"00DF\"><var cp=\"0073 0073\" type=\"allocatable\"/></char>\
        <char cp=\"0073 0073\"><var cp=\"00DF\" type=\"blocked\"/></char></data></lgr>";
    fs::write(registry.data_dir.join("de.xml"), table).unwrap();
    registry.set_policy("minimum", &[("idn", "[\"de.xml\"]"), ("variants", "\"registrant\"")]);
    for label in ["xn--bcher-kva", "xn--strae-oqa", "strasse"] {
        registry.session(1, "alpha").register(&format!("{label}.minimum"));
    }
    run(&registry, 1, "tld reserve minimum grün", &[]);
    let mut all = BTreeSet::new();
    for (tld, ..) in PROFILES {
        set_destination(&registry, &agent, &format!("escrow {tld}"));
    }
    for (tld, ..) in PROFILES {
        let deposit = wait_for(&registry, 1, &format!("deposit {tld}"), "delivered");
        assert_eq!(deposit["warnings"], serde_json::json!([]));
        let name = deposit["files"][0]["name"].as_str().unwrap();
        let xml = valid_xml(&agent.open(name.trim_end_matches(".ryde")));
        for expected in [
            "uName>bücher.minimum</rdeDomain:uName><rdeDomain:idnTableId>de<",
            "roid><rdeDomain:idnTableId>de</rdeDomain:idnTableId><rdeDomain:originalName>xn--strae-oqa.minimum<",
            "uName>grün.minimum</rdeNNDN:uName><rdeNNDN:idnTableId>de<",
        ] {
            assert_eq!(xml.contains(expected), tld == "minimum", "{expected}");
        }
        let ryde = agent.path(&format!("in box/{name}"));
        let secret = agent.path("agent-secret.asc");
        let signer = agent.path("registry.gpg");
        all.extend(passed(&registry, tld, &[&ryde, "--decryption-key", &secret, "--signer-key", &signer]));
        let csv = agent.path(&format!("{tld}-csv"));
        run(&registry, 1, &format!("export --format deposit-csv --tld {tld} --reason test"), &[&csv]);
        all.extend(passed(&registry, tld, &[&csv]));
    }
    assert_eq!(all.len(), 15, "each case applies to some deposit: {all:?}");
}
