//! Two commands find a scraper at an edge, and block it everywhere.

use registry::Timestamp;
use serde_json::{Value, json};
use std::{
    io::{self, BufRead, BufReader, Write},
    net::Ipv4Addr,
    time::{Instant, SystemTime, UNIX_EPOCH},
};
use tests::{
    admin_cli::{admin, admin_json},
    test_cluster::{TestCluster, connect_from, das, http, program, whois},
    text::{assert_has, assert_lacks},
    wan::{DAS, Link, SimulatedWan, WanCluster},
};

const VOTER: u64 = 1;
const EDGE: u64 = 2;
/// The test's own address, from which its EPP sessions come too.
const SCRAPER: Ipv4Addr = Ipv4Addr::LOCALHOST;
const BRIEFLY_BLOCKED: Ipv4Addr = Ipv4Addr::new(127, 0, 2, 1);
const BYSTANDER: Ipv4Addr = Ipv4Addr::new(127, 0, 3, 1);

fn now() -> Timestamp {
    Timestamp(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis().try_into().unwrap())
}

fn is_limited(registry: &TestCluster, node: u64, client: Ipv4Addr) -> io::Result<bool> {
    let mut stream = connect_from(client, registry.at(node, 7044))?;
    stream.write_all(b"example.test\n")?;
    let line = BufReader::new(stream).lines().next().ok_or(io::ErrorKind::UnexpectedEof)??;
    Ok(line.ends_with("limited"))
}

/// The network that `cluster traffic` names first, after 500 queries to the edge's DAS.
fn scraper_in(traffic: &Value) -> &str {
    let busiest = &traffic["networks"][0];
    assert_eq!(busiest["service"], "das", "{traffic}");
    assert!(busiest["queries"].as_u64().unwrap() >= 500, "{traffic}");
    assert!(busiest["nodes"].as_array().unwrap().contains(&json!(EDGE)), "{traffic}");
    assert!(traffic["nodes"][1]["queries_per_minute"].is_object(), "{traffic}");
    busiest["network"].as_str().unwrap()
}

fn names(count: usize) -> Vec<String> {
    vec!["free.example".to_owned(); count]
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_block_spares_epp_holds_through_a_restart_without_a_leader_and_ends_on_time() {
    let mut registry = TestCluster::start(1, 1);
    let mut session = registry.session(VOTER, "alpha");
    das(registry.at(EDGE, 7044), &names(500)).unwrap();

    let until = now().plus_ms(8000);
    admin(&registry, &format!("query-rule add {BRIEFLY_BLOCKED} --block --until {until} --reason brief"));
    let traffic = admin_json(&registry, "cluster traffic");
    admin(&registry, &format!("query-rule add {} --block --reason scraper", scraper_in(&traffic)));

    for node in [VOTER, EDGE] {
        registry.wait_until("the scraper is blocked", || is_limited(&registry, node, SCRAPER).unwrap());
        assert_has(&whois(registry.at(node, 7043), "example.test").unwrap(), &["too many queries"]);
        assert_eq!(http(registry.at(node, 7080), "GET", "/domain/example.test").unwrap().0, 429);
        assert!(!is_limited(&registry, node, BYSTANDER).unwrap());
    }
    session.register("still-here.example");
    registry.session(VOTER, "beta").register("new-session.example");

    registry.kill(VOTER);
    registry.terminate_node(EDGE);
    registry.spawn_node(EDGE);
    registry.wait_until("the edge answers", || {
        is_limited(&registry, EDGE, SCRAPER)
            .inspect(|is_blocked| assert!(*is_blocked, "from the first query"))
            .is_ok()
    });

    registry.wait_until("the brief block ends", || !is_limited(&registry, EDGE, BRIEFLY_BLOCKED).unwrap());
    assert!(now() >= until);
    assert!(is_limited(&registry, EDGE, SCRAPER).unwrap());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_scraper_at_a_distant_edge_is_found_and_blocked_and_a_new_rate_needs_no_restart() {
    let Some(wan) = SimulatedWan::open_or_skip(2) else { return };
    let mut cluster =
        WanCluster::bootstrap(wan, program("namingo-node").parent().unwrap(), &["voter", "edge"]);
    cluster.wan.set_link(EDGE, Link::away(200));
    // The scraper is a registrar on the voter's machine.
    let mut session = cluster.session(VOTER);
    let ask = |cluster: &WanCluster, node: u64, count: usize| {
        let at = cluster.wan.at(node, DAS);
        cluster.wan.inside(VOTER, || das(at, &names(count))).unwrap().join(" ")
    };
    assert_lacks(&ask(&cluster, EDGE, 500), &["limited"]);

    let traffic = cluster.admin_json(VOTER, "cluster traffic");
    let scraper = scraper_in(&traffic);
    let start = Instant::now();
    cluster.admin(VOTER, &format!("query-rule add {scraper} --block --reason scraper"));
    for node in [VOTER, EDGE] {
        cluster.wait_until("the scraper is blocked", |cluster| ask(cluster, node, 1) == "limited");
    }
    println!(
        "the block held everywhere {} ms after the command began, including the probes",
        start.elapsed().as_millis()
    );
    session.register("still-here.example");

    cluster.admin(VOTER, &format!("query-rule remove {scraper}"));
    cluster.wait_until("the block is lifted", |cluster| ask(cluster, EDGE, 1) != "limited");
    cluster.admin(VOTER, "settings set --das-rate 2");
    cluster.wait_until("the edge has the new rate", |cluster| ask(cluster, EDGE, 3).contains("limited"));
}
