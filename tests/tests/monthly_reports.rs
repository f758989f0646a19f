//! ICANN's monthly reports from end to end: what voters and edges have answered reaches our mock of ICANN's API.

use crate::{escrow::set_account, mail::faults::START};
use std::collections::BTreeMap;
use tests::{
    admin_cli::admin,
    icann_api_mock::IcannApiMock,
    test_cluster::{TestCluster, http, whois},
};

/// Some cells of the last row.
fn cells<const N: usize>(csv: &str, columns: [&str; N]) -> [String; N] {
    let rows: Vec<_> = csv.lines().filter(|line| line.contains(',')).collect();
    let last: BTreeMap<_, _> = rows[0].split(',').zip(rows[rows.len() - 1].split(',')).collect();
    columns.map(|column| last[column].to_owned())
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn what_all_nodes_have_answered_is_reported() {
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(1, 1, START);
    registry.speedup = "figures=60";
    assert!(registry.stop());
    registry.restart(1, 1);
    let mut session = registry.session(1, "alpha");
    let namespace = "xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"";
    let name = "<domain:name>counted.example</domain:name>";
    for (verb, more, code) in [
        ("check", "<domain:name>other.example</domain:name>", 1000),
        ("create", "<domain:authInfo><domain:pw/></domain:authInfo>", 1000),
        ("create", "<domain:authInfo><domain:pw/></domain:authInfo>", 2302),
        ("info", "", 1000),
    ] {
        let frame = format!("<{verb}><domain:{verb} {namespace}>{name}{more}</domain:{verb}></{verb}>");
        assert_eq!(session.command(&frame).unwrap().code, code);
    }
    let ask = |registry: &TestCluster, times| {
        for _ in 0..times {
            http(registry.at(2, 7080), "GET", "/domain/counted.example").unwrap();
        }
    };
    let wait_for = |registry: &TestCluster, queries: &str| {
        registry.wait_until("the queries are collected", || {
            cells(&admin(registry, "report show example 2027-03 --csv activity"), ["rdap-queries"])
                == [queries]
        });
    };
    whois(registry.at(2, 7043), "counted.example").unwrap();
    whois(registry.at(1, 7043), "counted.test").unwrap();
    ask(&registry, 10);
    wait_for(&registry, "10");
    registry.kill(2);
    registry.start_node(2);
    ask(&registry, 5);
    wait_for(&registry, "15");

    let icann = IcannApiMock::start();
    set_account(&registry, &icann, "example", IcannApiMock::PASSWORD);
    admin(&registry, "registrar update alpha --iana-id 9999");
    admin(&registry, "clock advance 32d");
    registry
        .wait_until("March is closed", || admin(&registry, "report show example 2027-03").contains("ready"));
    let output = registry.admin_refused(1, &["report", "send", "example", "2027-03"]);
    assert!(output.contains("DNS providers' figures are missing"), "{output}");
    let counts = "--udp-received 90 --udp-responded 89 --tcp-received 4 --tcp-responded 3";
    admin(&registry, &format!("report dns example 2027-03 quay {counts}"));
    admin(&registry, "report send example 2027-03");
    registry.wait_until("both are delivered", || {
        admin(&registry, "report show example 2027-03").matches("delivered").count() == 2
    });

    let [(first, transactions), (second, activity)] = &icann.received()[..] else {
        panic!("each is sent once")
    };
    assert_eq!(first, "/report/registrar-transactions/example/2027-03");
    assert_eq!(second, "/report/registry-functions-activity/example/2027-03");
    let columns = ["registrar-name", "total-domains", "net-adds-1-yr", "attempted-adds"];
    // a new registry has one domain already
    assert_eq!(cells(transactions, columns), ["Totals", "2", "2", "2"]);
    let columns = ["srs-dom-check", "srs-dom-create", "srs-dom-info", "whois-43-queries", "rdap-queries"];
    assert_eq!(cells(activity, columns), ["1", "2", "1", "1", "15"]);
    assert_eq!(cells(activity, ["dns-udp-queries-responded", "web-whois-queries"]), ["89", "0"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn counts_are_exact_through_leader_kills_and_leave_no_history() {
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(3, 1, START);
    registry.speedup = "figures=600";
    assert!(registry.stop());
    registry.restart(3, 1);

    // A killed node loses what was not collected yet, so the edge answers the queries.
    const EDGE: u64 = 4;
    for round in 0..2 {
        for _ in 0..20 {
            http(registry.at(EDGE, 7080), "GET", "/domain/counted.example").unwrap();
        }
        let leader = registry.leader();
        let created = registry.session(leader, "alpha").create(&format!("round-{round}.example"));
        assert_eq!(created.unwrap().code, 1000);
        registry.kill(leader);
        registry.start_node(leader);
    }

    let report = |kind: &str| admin(&registry, &format!("report show example 2027-03 --csv {kind}"));
    registry
        .wait_until("the queries are collected", || cells(&report("activity"), ["rdap-queries"]) == ["40"]);
    admin(&registry, "clock advance 32d");
    registry
        .wait_until("March is closed", || admin(&registry, "report show example 2027-03").contains("ready"));
    assert_eq!(cells(&report("activity"), ["rdap-queries"]), ["40"]);
    // a new registry has one domain already
    assert_eq!(cells(&report("transactions"), ["total-domains", "net-adds-1-yr"]), ["3", "3"]);

    let journal = admin(&registry, "journal --json");
    assert!(journal.contains("round-1.example") && !journal.contains("_count\""), "{journal}");
}
