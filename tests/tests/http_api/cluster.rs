//! Tests the API of three real nodes.

use crate::panel::http_client::Client;
use serde_json::{Value, json};
use std::{
    sync::atomic::{AtomicUsize, Ordering},
    thread,
};
use test_support::Deadline;
use tests::{
    admin_cli::admin,
    api_client::{ApiClient, ApiResponse},
    test_cluster::TestCluster,
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn nodes_agree_on_keys_revisions_and_tokens() {
    let mut registry = TestCluster::start(3, 0);
    let token = ApiClient::new(&registry, 1, "alpha").token;
    let nodes: Vec<_> = registry
        .nodes()
        .map(|node| ApiClient { at: registry.at(node, 7070), token: token.clone() })
        .collect();

    one_key_has_one_effect(&nodes);
    no_update_is_lost(&nodes);
    a_busy_node_shows_each_write(&nodes);
    the_panel_shows_requests_but_its_cookie_is_no_token(&registry);

    for (word, status) in [("off", 404), ("on", 200)] {
        registry.admin(1, &["registrar", "api", word]);
        assert!(nodes.iter().all(|node| node.send("GET /domains", &Value::Null).status == status), "{word}");
    }

    let leader = registry.leader();
    renewals_survive_the_leader(&mut registry, &nodes, leader);
    registry.start_node(leader);

    registry.admin(1, &["registrar", "api-token", "revoke", "alpha", "--name", "test"]);
    for node in &nodes {
        assert_eq!(node.send("POST /domains", &json!({ "name": "late.example" })).status, 401);
        assert_eq!(node.send("GET /domains/shop.example", &Value::Null).status, 401);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn refused_calls_are_in_the_activity_log_unless_their_token_is_unknown() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    let alpha = ApiClient::new(&registry, 1, "alpha");
    let request_id = |client: &ApiClient, line: &str, status: u16| {
        let response = client.send(line, &Value::Null);
        assert_eq!(response.status, status, "{response:?}");
        response.headers["request-id"].clone()
    };
    let stranger = ApiClient { token: "nmg_unknown".into(), ..alpha.clone() };
    let of_stranger = request_id(&stranger, "GET /domains", 401);

    let mut refused = vec![(request_id(&alpha, "GET /no-such-thing", 404), "no-such-thing")];
    // The token's checks have this order, so each change hides the earlier ones.
    for (change, reason) in [
        ("registrar suspend alpha", "is suspended"),
        ("registrar update alpha --allow-from 192.0.2.0/24", "may not connect from 127.0.0.1"),
        ("clock advance 366d", "API token test expired at 2028-"),
    ] {
        admin(&registry, change);
        refused.push((request_id(&alpha, "GET /domains", 401), reason));
    }
    admin(&registry, "registrar resume alpha");

    let mut user = Client::new(&registry);
    user.log_in("alpha");
    for (id, reason) in refused {
        registry.wait_until(reason, || user.get(&format!("/epp?q={id}")).text.contains(reason));
    }
    user.log_in("staff");
    assert!(!user.get(&format!("/epp?q={of_stranger}")).text.contains("unknown, revoked or expired"));
}

/// Sends two requests to each node at once. Returns the responses by status.
fn race(nodes: &[ApiClient], line: &str, headers: &[&str], body: fn(usize) -> Value) -> Vec<ApiResponse> {
    let mut responses: Vec<ApiResponse> = thread::scope(|scope| {
        let threads: Vec<_> = (0..6)
            .map(|n| scope.spawn(move || nodes[n % 3].try_send(line, headers, &body(n)).unwrap()))
            .collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    responses.sort_by_key(|response| response.status);
    responses
}

fn statuses(responses: &[ApiResponse]) -> Vec<u16> {
    responses.iter().map(|response| response.status).collect()
}

fn one_key_has_one_effect(nodes: &[ApiClient]) {
    let same =
        race(nodes, "POST /domains", &["Idempotency-Key: order-1"], |_| json!({ "name": "shop.example" }));
    assert_eq!(statuses(&same), [201; 6], "{same:?}");
    assert_eq!(same.iter().filter(|response| response.is_replay()).count(), 5);
    assert!(same.iter().all(|response| response.body == same[0].body), "{same:?}");

    let different = race(
        nodes,
        "POST /domains",
        &["Idempotency-Key: order-2"],
        |n| json!({ "name": format!("n{n}.example") }),
    );
    assert_eq!(statuses(&different), [201, 409, 409, 409, 409, 409], "{different:?}");
}

fn no_update_is_lost(nodes: &[ApiClient]) {
    let get = || nodes[0].send("GET /domains/shop.example", &Value::Null);
    let condition = format!("If-Match: {}", get().headers["etag"]);
    let guarded = race(
        nodes,
        "PATCH /domains/shop.example",
        &[&condition],
        |n| json!({ "name_servers": [format!("a{n}.example.net")] }),
    );
    assert_eq!(statuses(&guarded), [200, 412, 412, 412, 412, 412], "{guarded:?}");

    // A difference that was applied to another revision would fail, or leave several servers.
    let free = race(
        nodes,
        "PATCH /domains/shop.example",
        &[],
        |n| json!({ "name_servers": [format!("b{n}.example.net")] }),
    );
    assert_eq!(statuses(&free), [200; 6], "{free:?}");
    assert_eq!(get().body["name_servers"].as_array().unwrap().len(), 1);
}

/// The leader's answer reaches a follower before the follower has applied the write.
fn a_busy_node_shows_each_write(nodes: &[ApiClient]) {
    let create = |node: usize, client: usize| {
        for round in 0..3 {
            let name = format!("busy-{node}-{client}-{round}.example");
            let response = nodes[node].send("POST /domains", &json!({ "name": name }));
            assert_eq!(response.body["name"], name, "{response:?}");
        }
    };
    for node in 0..nodes.len() {
        thread::scope(|scope| {
            for client in 0..8 {
                scope.spawn(move || create(node, client));
            }
        });
    }
}

fn the_panel_shows_requests_but_its_cookie_is_no_token(registry: &TestCluster) {
    let mut user = Client::new(registry);
    user.log_in("alpha");
    assert_eq!(user.get("/api/v1/domains/shop.example").status, 401);
    registry.wait_until("the activity record has the create", || {
        user.get("/epp?only=all&q=order-1").text.contains("shop.example")
    });
}

/// Renews at the leader, which is killed meanwhile. Then repeats every request at another node, as a client must.
fn renewals_survive_the_leader(registry: &mut TestCluster, nodes: &[ApiClient], leader: u64) {
    let dying = &nodes[leader as usize - 1];
    let survivor = &nodes[leader as usize % 3];
    let expiry = || {
        let domain = survivor.send("GET /domains/shop.example", &Value::Null).body;
        registry::Timestamp::parse(domain["expires_at"].as_str().unwrap()).unwrap()
    };
    let first = expiry();
    let renew = |node: &ApiClient, year: u8| {
        let body = json!({ "current_expiry": first.plus_years(year).date() });
        node.try_send("POST /domains/shop.example/renew", &[&format!("Idempotency-Key: year-{year}")], &body)
    };

    let acknowledged = AtomicUsize::new(0);
    thread::scope(|scope| {
        let client = scope.spawn(|| {
            for _ in
                (0..8).take_while(|year| renew(dying, *year).is_ok_and(|response| response.status == 200))
            {
                acknowledged.fetch_add(1, Ordering::SeqCst);
            }
        });
        let deadline = Deadline::start();
        while acknowledged.load(Ordering::SeqCst) == 0 && !client.is_finished() {
            deadline.check("the first renewal is answered");
            thread::yield_now();
        }
        registry.kill(leader);
    });

    let acknowledged = acknowledged.into_inner();
    assert!(acknowledged > 0);
    for year in 0..8 {
        registry.wait_until("the new leader answers", || {
            let response = renew(survivor, year).unwrap();
            let is_right =
                response.status == 200 && (response.is_replay() || usize::from(year) >= acknowledged);
            assert!(is_right || response.status >= 503, "{year}: {response:?}");
            is_right
        });
    }
    assert_eq!(expiry(), first.plus_years(8));
}
