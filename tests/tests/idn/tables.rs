//! Tables as policy, variants on three nodes, and a move to another registry.

use super::{admin_args, apply, apply_policy, ascii, assert_valid, copy_tables, create, delete};
use epp_client::command_xml::object;
use std::{fs, sync::Barrier, thread};
use tests::{
    admin_cli::admin,
    test_cluster::{TestCluster, das, http},
};

const DAS: u16 = 7044;
const RDAP: u16 = 7080;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn of_two_variants_at_two_nodes_exactly_one_is_registered() {
    let registry = TestCluster::start(3, 0);
    let Some(_) = copy_tables(&registry) else { return };
    apply(&registry, "shop", "idn = [\"fr.xml\"]");
    for node in 2..=3 {
        registry.wait_until("the node has the TLD", || registry.try_admin(node, &["tld", "show", "shop"]).0);
    }
    let barrier = Barrier::new(2);
    let race = |node, registrar, label: &str| {
        let mut session = registry.session(node, registrar);
        let names = (0..30).map(|n| format!("{label}{n}.shop"));
        Vec::from_iter(names.map(|name| {
            barrier.wait();
            session.command(&create(&name, "", None)).map_or(0, |response| response.code)
        }))
    };
    let (first, second) = thread::scope(|scope| {
        let first = scope.spawn(|| race(2, "alpha", "café"));
        let second = race(3, "beta", "cafè");
        (first.join().unwrap(), second)
    });
    for codes in first.into_iter().zip(second) {
        assert!([(1000, 2306), (2306, 1000)].contains(&codes), "{codes:?}");
    }
    assert_eq!(registry.equal_members(1).0, 3);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn tables_decide_about_labels_and_their_variants() {
    let registry = TestCluster::start(1, 0);
    let Some(data) = copy_tables(&registry) else { return };
    apply(&registry, "shop", "idn = [\"de.xml\"]");
    apply(&registry, "рф", "idn = [\"und-Cyrl.xml\"]");
    let mut alpha = registry.session(1, "alpha");
    for (name, table, code) in [
        ("xn--n3h.shop", None, 2005),
        ("xn--cafe-yvc.shop", None, 2005),
        ("straße.shop", None, 1000),
        ("strasse.shop", None, 2306),
        ("sß.shop", None, 1000),
        ("ßs.shop", None, 2306),
        ("müller.shop", Some("de"), 1000),
        ("muller.shop", None, 1000),
        ("copa.рф", None, 1000),
        ("xn--80a1agc.рф", None, 2306),
        ("пример.рф", None, 1000),
    ] {
        alpha.expect(&create(name, "", table), code);
    }
    assert!(!alpha.is_free("strasse.shop").unwrap());
    assert_eq!(
        das(registry.at(1, DAS), &["strasse.shop".into(), "bär.shop".into()]).unwrap(),
        ["blocked", "free"]
    );
    let info = alpha.info(&ascii("пример.рф")).unwrap();
    assert_eq!([info.text("table"), info.text("uname")], [Some("und-Cyrl"), Some("пример.рф")]);
    assert_valid(&[&info, &alpha.expect(&create("bär.shop", "", Some("sv")), 2306)]);
    assert!(
        admin_args(&registry, &["domain", "show", "Пример.рф"]).contains("пример.рф (xn--e1afmkfd.xn--p1ai)")
    );
    for command in [&["tld", "list"][..], &["tld", "show", "рф"], &["zone", "status"]] {
        assert!(admin_args(&registry, command).contains("рф (xn--p1ai)"), "{command:?}");
        assert!(
            admin_args(&registry, &[command, &["--json"]].concat()).contains("\"xn--p1ai\""),
            "{command:?}"
        );
    }
    admin(&registry, "host create ns.müller.shop --registrar alpha --address 192.0.2.1 --reason test");
    assert!(
        admin_args(&registry, &["host", "show", "ns.müller.shop"])
            .contains("ns.müller.shop (ns.xn--mller-kva.shop)")
    );
    admin_args(&registry, &["token", "add", "shop", "--label", "bär"]);
    assert!(admin_args(&registry, &["token", "list", "shop", "--json"]).contains("xn--br-via"));
    admin_args(&registry, &["case", "statistics", "--tld", "рф"]);
    admin_args(&registry, &["duty", "list", "--tld", "рф"]);
    assert!(admin_args(&registry, &["domain", "search", "üll"]).contains("(müller.shop)"));
    let (status, published) = http(registry.at(1, RDAP), "GET", "/idn/shop/de.xml").unwrap();
    assert!(status == 200 && published == fs::read_to_string(data.join("lgr/de.xml")).unwrap(), "{status}");

    let plan = apply(&registry, "shop", "idn = [\"de.xml\", \"fr.xml\"]\nlabel_length = [3, 63]");
    assert!(plan.contains("! muller.shop, müller.shop (xn--mller-kva.shop)"), "{plan}");
    assert!(plan.contains("! sß.shop (xn--s-qfa.shop): it does not have 3 to 63 characters"), "{plan}");
    alpha.expect(&create("xn--bxsutm-1ua.shop", "", Some("de")), 2306);
    alpha.expect(&create("xn--bxsutm-1ua.shop", "", None), 1000);
    assert_eq!(alpha.info("xn--bxsutm-1ua.shop").unwrap().text("table"), Some("fr"));
    for name in ["müller.shop", "muller.shop"].map(ascii) {
        let expiry = alpha.info(&name).unwrap().text("exDate").unwrap()[..10].to_owned();
        alpha.expect(
            &object("renew", "domain", &format!("<name>{name}</name><curExpDate>{expiry}</curExpDate>")),
            1000,
        );
    }
    // the exported file works without the tables beside it
    fs::remove_file(registry.data_dir.join("de.xml")).unwrap();
    registry.set_policy("shop", &[("idn_only", "true")]);
    alpha.expect(&create("abc.shop", "", None), 2306);
    alpha.expect(&create("bär.shop", "", None), 1000);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn bad_tables_are_refused_with_their_line() {
    let registry = TestCluster::start(1, 0);
    let write = |file: &str, bytes: &[u8]| fs::write(registry.data_dir.join(file), bytes).unwrap();
    write("sv.txt", "a-z\nå ä Ö\n".as_bytes());
    write("da.txt", b"a-z\n\xE6\n");
    write("no.xml", "\n".repeat(5 << 20).as_bytes());
    for (file, expected) in [
        ("sv.txt", "sv.txt:2: IDNA2008 does not allow U+00D6"),
        ("da.txt", "da.txt:2: this is not UTF-8"),
        ("no.xml", "no.xml:"),
        ("is.xml", "policy.toml:2: idn: there is no file \"is.xml\""),
        ("../sv.txt", "policy.toml:2: idn: must name files beside this one"),
    ] {
        write("policy.toml", format!("zone = \"shop\"\nidn = [\"{file}\"]\n").as_bytes());
        let output = registry
            .admin_refused(1, &["tld", "plan", registry.data_dir.join("policy.toml").to_str().unwrap()]);
        assert!(output.contains(expected), "{file}: {output}");
    }
    write("sv.txt", "a-z 0-9 -\nå ä ö\n".as_bytes());
    apply(&registry, "shop", "idn = [\"sv.txt\"]");
    let mut alpha = registry.session(1, "alpha");
    alpha.expect(&create("räksmörgås.shop", "", Some("sv")), 1000);
    alpha.expect(&create("über.shop", "", None), 2306);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn tables_and_blocks_survive_a_move() {
    let old = TestCluster::start(1, 0);
    let Some(_) = copy_tables(&old) else { return };
    for tld in ["before", "after"] {
        apply(&old, tld, "idn = [\"de.xml\", \"fr.xml\"]");
        admin_args(&old, &["tld", "reserve", tld, "fuß"]);
        let mut alpha = old.session(1, "alpha");
        alpha.expect(&create(&format!("straße.{tld}"), "", None), 1000);
        alpha.expect(&create(&format!("tür.{tld}"), "", Some("fr")), 1000);
    }
    let new = TestCluster::start(1, 0);
    // one TLD gets its tables before its names, the other one afterwards
    for (number, tld, format) in [("1", "before", "deposit"), ("2", "after", "plain")] {
        let policy = old.data_dir.join("policies");
        let files = old.data_dir.join(format!("{tld}-files"));
        let folder = policy.to_str().unwrap();
        let files = files.to_str().unwrap();
        admin_args(&old, &["tld", "export", tld, "--to", folder]);
        admin_args(&old, &["export", files, "--format", format, "--tld", tld, "--reason", "test"]);
        let policy = policy.join(format!("{tld}.toml"));
        match tld {
            "before" => drop(apply_policy(&new, &policy)),
            _ => drop(apply(&new, tld, "")),
        }
        admin_args(&new, &["import", "run", files, "--reason", "test"]);
        admin_args(&new, &["import", "compare", files, "--reason", "test"]);
        admin_args(&new, &["import", "finish", number, "--reason", "test"]);
        if tld == "after" {
            apply_policy(&new, &policy);
        }
        let names = ["strasse", "tur", "fuss", "bär"].map(|label| format!("{label}.{tld}"));
        assert_eq!(das(new.at(1, DAS), &names).unwrap(), ["blocked", "blocked", "reserved", "free"], "{tld}");
    }
    let mut alpha = new.session(1, "alpha");
    for (name, table) in [("tür.before", "fr"), ("straße.before", "de"), ("straße.after", "de")] {
        assert_eq!(alpha.info(&ascii(name)).unwrap().text("table"), Some(table), "{name}");
    }
    alpha.expect(&delete("straße.after"), 1000);
    assert!(alpha.is_free("strasse.after").unwrap());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn rdap_names_registered_variants_and_their_table() {
    let registry = TestCluster::start(1, 0);
    let Some(_) = copy_tables(&registry) else { return };
    apply(&registry, "shop", "idn = [\"de.xml\"]\nvariants = \"registrant\"");
    let mut alpha = registry.session(1, "alpha");
    let get = |path| http(registry.at(1, RDAP), "GET", path).unwrap().1;
    let variants = || {
        serde_json::from_str::<serde_json::Value>(&get("/domain/stra%C3%9Fe.shop")).unwrap()["variants"]
            .take()
    };
    alpha.expect(&create("straße.shop", "", None), 1000);
    assert!(variants().is_null());
    alpha.expect(&create("strasse.shop", "", None), 1000);
    let expected = serde_json::json!([{
        "relation": ["registered", "conjoined"], "idnTable": "de", "variantNames": [{ "ldhName": "strasse.shop" }],
    }]);
    assert_eq!(variants(), expected);
    assert!(get("/idn/shop/").contains("/idn/shop/de.xml"));
}
