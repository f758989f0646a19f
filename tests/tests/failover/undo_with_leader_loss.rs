//! An undo survives the death of its leader.

use epp_client::command_xml::object;
use serde_json::{Value, json};
use std::{
    thread,
    time::{Duration, Instant},
};
use tests::{epp_session::Session, test_cluster::TestCluster, wait::TIMEOUT, wait_within};

const SESSIONS: usize = 8;
const GOOD: &str = "ns.good.invalid";
const EVIL: &str = "ns.evil.invalid";

/// Sends one command for each domain, over all sessions at once.
fn send_all(sessions: &mut [Session], count: usize, verb: &str, content: &str) {
    thread::scope(|scope| {
        for (first, session) in sessions.iter_mut().enumerate() {
            scope.spawn(move || {
                for number in (first..count).step_by(SESSIONS) {
                    session.expect(
                        &object(verb, "domain", &format!("<name>undo-{number}.example</name>{content}")),
                        1000,
                    );
                }
            });
        }
    });
}

/// `null` while there is no leader.
fn ask(registry: &TestCluster, node: u64, line: &str) -> Value {
    let (is_done, output) = registry.try_admin(node, &Vec::from_iter(line.split(' ').chain(["--json"])));
    // A note can follow the reply.
    let reply = serde_json::Deserializer::from_str(&output).into_iter::<Value>().next();
    reply.and_then(Result::ok).filter(|_| is_done).unwrap_or_default()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_undo_survives_a_killed_leader() {
    let count: usize = test_support::by_size(800, 5000);
    let timeout = TIMEOUT + Duration::from_millis(20 * count as u64);
    let mut registry = TestCluster::start(3, 0);
    let mut sessions: Vec<_> = (0..SESSIONS).map(|_| registry.session(registry.leader(), "alpha")).collect();
    for host in [GOOD, EVIL] {
        sessions[0].expect(&object("create", "host", &format!("<name>{host}</name>")), 1000);
    }
    let [good, evil] = [GOOD, EVIL].map(|host| format!("<ns><hostObj>{host}</hostObj></ns>"));
    send_all(&mut sessions, count, "create", &format!("{good}<authInfo><pw/></authInfo>"));

    let began = Instant::now();
    send_all(&mut sessions, count, "update", &format!("<add>{evil}</add><rem>{good}</rem>"));
    let making = began.elapsed();

    let leader = registry.leader();
    let survivor = registry.nodes().find(|node| *node != leader).unwrap();
    let selection = "--registrar alpha --kind name_servers";
    let review = ask(&registry, survivor, &format!("undo review {selection}"));
    assert_eq!(
        (&review["changes"], &review["groups"][0]["value"][0]),
        (&json!(count), &json!(EVIL)),
        "{review}"
    );

    let began = Instant::now();
    let start = format!("undo start {selection} --reviewed {} --reason theft", review["reviewed"]);
    assert_eq!(ask(&registry, survivor, &start)["number"], 1);
    let job = |registry: &TestCluster| ask(registry, survivor, "undo show 1 --left")["job"].take();
    wait_within!(timeout, job(&registry)["changed"].as_u64() > Some(0), "the undo does not begin");
    registry.kill(leader);
    wait_within!(timeout, job(&registry)["finished"].is_string(), "the undo does not end");
    println!("{count} changes: made in {making:?}, undone in {:?} with a failover", began.elapsed());

    // Each change was undone once.
    let job = job(&registry);
    assert_eq!((&job["changed"], &job["left"]), (&json!(count), &json!(0)), "{job}");
    assert_eq!(ask(&registry, survivor, &format!("undo review {selection}"))["changes"], 0);
    let mut session = registry.session(survivor, "alpha");
    for number in [0, count / 2, count - 1] {
        assert_eq!(session.info(&format!("undo-{number}.example")).unwrap().text("hostObj"), Some(GOOD));
    }
}
