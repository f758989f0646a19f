//! A small registry moves in from its zone file, with or without a sheet.

use super::{Fixture, noted};
use serde_json::Value;
use std::fs;
use tests::text::assert_has;

const POLICY: &str = "data = 'maximum'\ndns = { servers = ['a.host.invalid'] }";
const BESIDE: &str = "names.csv --delegations xx.zone --default-registrar alpha";
const ADDRESS: &str = "--default-city Town --default-country dk";

fn with_files() -> Fixture {
    let fixture = Fixture::start();
    for name in ["xx.zone", "names.csv"] {
        fixture.write(name, &fs::read_to_string(test_support::data("small-registry").join(name)).unwrap());
    }
    fixture
}

fn refused(report: &Value) -> Vec<String> {
    let line = |it: &Value| format!("{}: {}", it["name"].as_str().unwrap(), it["what"].as_str().unwrap());
    report["first_refused"].as_array().unwrap().iter().map(line).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_move_from_a_zone_file_alone_differs_only_in_the_listed_records() {
    let fixture = with_files();
    let records = r#"['@ TXT "v=spf1 -all; (none)"', 'www CNAME web.host.invalid.']"#;
    let dns = format!("dns = {{ servers = ['a.host.invalid'], records = {records} }}");
    fixture.write("xx.toml", &format!("zone = 'xx'\nroid_suffix = 'XX'\nregistrars = 'all'\n{dns}"));
    fixture
        .write("com.toml", &format!("zone = 'com.xx'\nroid_suffix = 'COMXX'\nregistrars = 'all'\n{POLICY}"));
    let start = "move start xx.zone --policy xx.toml --policy com.toml --reason test";
    assert_has(&fixture.text(1, start), &["give --default-registrar and --default-expiry"]);

    fixture.text(0, &format!("{start} --default-registrar alpha --default-expiry 2030-01-31"));
    let run = fixture.text(1, "move run --list differences.txt --notes notes.txt");
    assert_has(
        &run,
        &[
            "Warning: all 5 domains expire on one day",
            "copy them to dns.records of the policy: 2\n",
            "xx.zone:11: www.xx. 86400 CNAME web.host.invalid.\n",
            "3600 s in 2 of the NS records",
            "Both sides are equal",
        ],
    );

    // These are what the dry run has listed as left out.
    let differences = fixture.read("differences.txt");
    let owners: Vec<&str> = differences.lines().map(|line| line.split_once(". ").unwrap().0).collect();
    assert_eq!(owners, ["- *.xx", "- a.host.invalid", "- office.xx", "- www.bank.xx"]);
    assert_has(&fixture.exported("domains", "cafe.xx"), &["expiry=2030-01-31T", "ds=4711 5 1 49FD"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_sheet_and_its_zone_are_imported_and_a_repeat_finds_the_same_contacts() {
    let fixture = with_files();
    fixture.create_tld("xx", POLICY);
    fixture.create_tld("com.xx", POLICY);
    assert_has(
        &fixture.text(1, &format!("import dry-run {BESIDE}")),
        &["give --default-city and --default-country"],
    );

    let files = format!("{BESIDE} {ADDRESS}");
    let report = fixture.import(&format!("{files} --notes notes.txt"));
    assert_eq!(report["objects"], serde_json::json!({ "contact": 4, "host": 4, "domain": 5 }));
    assert_has(&fixture.read("notes.txt"), &["xx.zone:21: unused-glue: old.bank.xx. A 208.77.188.2\n"]);

    let handle = fixture.json(0, "domain show bank.xx")["registrant"].as_str().unwrap().to_owned();
    assert_has(&fixture.exported("domains", "cafe.xx"), &[&format!("registrant={handle}\n"), "ns1.bank.xx"]);
    assert_has(
        &fixture.exported("contacts", &handle),
        &["int_name=Ada Example", "int_city=Riga", "int_country=DK"],
    );
    let again = fixture.json(1, &format!("import dry-run {files}"));

    // Without ROIDs, nothing shows that the domains and their hosts are the same.
    let mut lines = refused(&again);
    lines.sort();
    let names =
        ["bank.xx", "cafe.xx", "dns.nic.xx", "nic.xx", "ns1.bank.xx", "shop.com.xx", "xn--bcher-kva.xx"];
    assert_eq!(lines.iter().map(|line| line.split_once(": ").unwrap().0).collect::<Vec<_>>(), names);
    assert!(lines.iter().all(|line| line.contains("exists")), "{lines:?}");
    assert_eq!(
        noted(&again, "ignored", "is here already").iter().filter(|name| name.starts_with('r')).count(),
        4
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_name_that_would_stop_resolving_is_refused_until_it_is_skipped() {
    let fixture = with_files();
    let dns = "dns = { servers = ['a.host.invalid'], records = ['own CNAME web.host.invalid.'] }";
    fixture.create_tld(
        "xx",
        &format!("at_expiry = 'hold'\nexpired_hold_days = 30\nauto_renew_grace_days = 0\n{dns}"),
    );
    let names =
        ["held", "expired", "forgotten", "fine", "a.gov"].map(|name| format!("{name} NS a.host.invalid.\n"));
    let aliases = "own CNAME web.host.invalid.\nweb CNAME web.host.invalid.\n";
    fixture
        .write("xx.zone", &format!("@ IN SOA a b 1 1 1 1 1\nlame NS ns.fine\n{aliases}{}", names.concat()));
    fixture.write(
        "names.csv",
        "name,expiry,statuses\nheld.xx,2030-01-01,clientHold\nexpired.xx,2027-01-01,\nfine.xx,2030-01-01,\n\
         lame.xx,2030-01-01,\nidle.xx,2030-01-01,clientHold\nown.xx,2030-01-01,\nweb.xx,2030-01-01,\n",
    );
    assert_has(&fixture.text(2, &format!("import dry-run {BESIDE}")), &["xx.zone:1: \"@\" is relative"]);

    let files = BESIDE.replace("xx.zone", "xx=xx.zone");
    let lines = refused(&fixture.json(1, &format!("import dry-run {files}")));
    assert_eq!(lines.len(), 5, "{lines:?}");
    assert_has(
        &lines.join("\n"),
        &[
            "a.gov.xx: is delegated more than one label below a TLD, so it would stop resolving: create the TLD gov.xx",
            "forgotten.xx: is delegated, but in no readable row",
            "held.xx: is delegated, but its status or its expiry",
            "expired.xx: is delegated, but its status or its expiry",
            "web.xx: resolves only through records in the zone, such as web.xx. CNAME",
        ],
    );

    let run = format!("import run {files} --reason test");
    assert_has(&fixture.text(1, &run), &["nothing was done: 5 objects would be refused"]);
    let next = "--delegations 'xx=xx.zone' --default-registrar alpha";
    assert_has(&fixture.text(1, &format!("{run} --skip-refused")), &["5 were refused", next]);
    assert_has(&fixture.exported("domains", "fine.xx"), &["name_servers=a.host.invalid\n"]);
    assert_has(&fixture.exported("domains", "lame.xx"), &["name_servers=ns.fine.xx\n"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_invalid_value_costs_only_its_part() {
    let fixture = Fixture::start();
    fixture.create_tld("xx", POLICY);
    let digest = "A5".repeat(32);
    fixture.write(
        "xx.zone",
        &format!(
            "$ORIGIN xx.\n@ IN SOA a b 1 1 1 1 1\n\
             one NS ns1.one\none NS ns2.one\none NS 192.0.2.53.\none DS 1 2 2 {digest}\none DS 2 13 2 {digest}\n\
             ns1.one A 192.0.2.1\nns1.one A 10.0.0.1\nns2.one A 10.0.0.2\ntwo NS dns.one\n"
        ),
    );
    fixture.write(
        "names.csv",
        "Domain,Valid to,Owner,Mail,Phone,City,Country,Type,DS\n\
         one.xx,2030-01-01,One,one@example.org,+45 12 or 34,Town,Denmark,school,\n\
         two.xx,1970-01-01,Two,,,Town,DK,school,4711 13\n",
    );
    let files = format!("{BESIDE} --column email=Mail --column ignore=Type");
    assert_has(
        &refused(&fixture.json(1, &format!("import dry-run {files}"))).concat(),
        &["two.xx: it has no expiry"],
    );

    let files = format!("{files} --default-expiry 2031-01-01");
    let report = fixture.json(1, &format!("import dry-run {files}"));
    assert_eq!(report["refused"], 1);
    assert_eq!(noted(&report, "changed", "loses a contact"), ["two.xx"]);

    let files = format!("{files} --default-email unknown@nic.example");
    fixture.text(0, &format!("import dry-run {files} --notes notes.txt"));
    fixture.import(&files);
    assert_has(
        &fixture.read("notes.txt"),
        &[
            "domain one.xx: has a name server with an invalid name: it is left out (192.0.2.53)",
            "domain one.xx: has a name server in itself without an address: it is left out (ns2.one.xx)",
            "domain one.xx: has an invalid DS record: it is left out (1 2 2)",
            "domain two.xx: has a DS record or key that can't be read: it is left out",
            "host ns1.one.xx: has an address that is not public: it is left out (10.0.0.1)",
            "host dns.one.xx: has no address",
            "has an invalid phone number: it is left out",
        ],
    );
    assert_has(
        &fixture.exported("domains", "one.xx"),
        &["name_servers=ns1.one.xx\n", &format!("ds=2 13 2 {digest}\n")],
    );
    assert_has(&fixture.exported("domains", "two.xx"), &["name_servers=dns.one.xx\n", "expiry=2031-01-01T"]);
    assert_has(&fixture.exported("hosts", "ns1.one.xx"), &["addresses=192.0.2.1\n"]);

    let found = fixture.text(0, "contact search unknown@nic.example --reason test");
    assert!(found.contains("two.xx") && !found.contains("one.xx"), "{found}");
}
