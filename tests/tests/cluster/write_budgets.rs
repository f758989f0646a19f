//! One write budget over three nodes and all interfaces. `bench budget` measures its rate.

use crate::panel::http_client::Client;
use serde_json::{Value, json};
use std::thread;
use test_support::Deadline;
use tests::{admin_cli::admin, api_client::ApiClient, test_cluster::TestCluster, wait_until};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn beyond_the_budget_epp_waits_and_the_api_refuses() {
    let registry = TestCluster::start(3, 0);
    admin(&registry, "registrar write-budget --max-writes-per-second 20");
    let limited = admin(&registry, "registrar write-budget --max-wait-seconds 100");
    assert!(limited.contains("20/s, burst 500") && limited.contains("100 s"), "{limited}");
    let refusal = registry.admin_refused(1, &["registrar", "write-budget", "--max-wait-seconds", "121"]);
    assert!(refusal.contains("0 to 120"), "{refusal}");
    admin(&registry, "registrar update alpha --max-writes-per-second 2 --write-burst 1");
    let api = ApiClient::new(&registry, registry.leader() % 3 + 1, "alpha");

    epp_waits_at_every_node(&registry);
    the_api_refuses_without_an_effect(&api);
    a_bulk_job_is_charged(&registry, &api);
}

/// The sum of a registrar's counter over all nodes.
fn total(registry: &TestCluster, counter: &str, registrar: &str) -> u64 {
    registry.nodes().map(|node| count(registry, node, counter, registrar)).sum()
}

fn count(registry: &TestCluster, node: u64, counter: &str, registrar: &str) -> u64 {
    registry.count(node, &format!("namingo_registrar_{counter}_total{{registrar=\"{registrar}\"}}")) as u64
}

fn epp_waits_at_every_node(registry: &TestCluster) {
    let mut sessions = Vec::from_iter(registry.nodes().map(|node| registry.session(node, "alpha")));
    let mut other = registry.session(2, "beta");
    let before = total(registry, "writes", "alpha");
    let mut sent = 0;
    registry.wait_until("each node has delayed a write", || {
        thread::scope(|scope| {
            for session in &mut sessions {
                sent += 1;
                scope.spawn(move || session.register(&format!("epp-{sent}.example")));
            }
            other.register(&format!("other-{sent}.example"));
        });
        registry.nodes().all(|node| count(registry, node, "writes_throttled", "alpha") > 0)
    });
    assert_eq!(total(registry, "writes_throttled", "beta"), 0);

    assert_eq!(sessions[0].create("epp-1.example").unwrap().code, 2302);
    assert_eq!(total(registry, "refusals", "alpha"), 1);
    assert_eq!(total(registry, "writes", "alpha") - before, sent);

    // Node 1 serves the page, and beta has used only node 2.
    let mut staff = Client::new(registry);
    staff.log_in("staff");
    registry.wait_until("the usage page has beta", || {
        other.is_free("free.example").unwrap() && staff.get("/usage").text.contains("/registrars/beta")
    });
}

fn the_api_refuses_without_an_effect(api: &ApiClient) {
    let create = |name: &str| api.send("POST /domains", &json!({ "name": name }));
    let deadline = Deadline::start();
    let mut round = 0;
    let (name, refused) = loop {
        deadline.check("a create is refused");
        round += 1;
        let names = ["a", "b", "c"].map(|label| format!("api-{round}-{label}.example"));
        let responses = thread::scope(|scope| {
            names
                .each_ref()
                .map(|name| scope.spawn(move || create(name)))
                .map(|request| request.join().unwrap())
        });
        if let Some(found) = names.into_iter().zip(responses).find(|(_, response)| response.status != 201) {
            break found;
        }
    };

    assert_eq!(refused.status, 429);
    assert_eq!(refused.body["code"], "rate_limited");
    assert_eq!(refused.headers["retry-after"], "1");
    assert_eq!(api.send(&format!("GET /domains/{name}"), &Value::Null).status, 404);
    wait_until!(create(&name).status == 201, "the retry is refused");
}

/// Its three items need two steps.
fn a_bulk_job_is_charged(registry: &TestCluster, api: &ApiClient) {
    let servers = json!({ "name_servers": ["old.example.net"] });
    for number in 1..=3 {
        let request = format!("PATCH /domains/epp-{number}.example");
        wait_until!(api.send(&request, &servers).status == 200, "the update is refused");
    }
    let mut user = Client::new(registry);
    user.log_in("alpha");
    let before = total(registry, "writes_throttled", "alpha");

    let swap = "remove=old.example.net&add=new.example.net";
    let review = user.send("/bulk/portfolio?do=name_server", Some(swap)).unwrap();
    let form = review.forms().into_iter().rfind(|form| form.fields.iter().any(|it| it.name == "ticket"));
    let form = form.unwrap_or_else(|| panic!("{}", review.text));
    let fields = form.fields.iter().filter_map(|it| Some(format!("{}={}", it.name, it.value.as_ref()?)));
    user.send(&form.action, Some(&Vec::from_iter(fields).join("&"))).unwrap();

    wait_until!(user.get("/bulk-actions/1").text.contains("Completed"), "the job has not finished");
    wait_until!(total(registry, "writes_throttled", "alpha") >= before + 3, "the job was not throttled");
    let last = api.send("GET /domains/epp-3.example", &Value::Null);
    assert_eq!(last.body["name_servers"], json!(["new.example.net"]));
}
