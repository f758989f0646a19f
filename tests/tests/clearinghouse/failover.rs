//! The leader dies while it allocates applications, and again while it uploads their LORDN file.

use super::{
    mock::{ClearinghouseMock, PASSWORD},
    run, set_account, start, wait_for, write,
};
use registry::{Timestamp, engine::scheduler::TICK_MAX, launch::ClaimsNotice};
use serde_json::Value;
use std::{
    collections::BTreeMap,
    process::{Command, Stdio},
    thread,
};
use tests::{
    epp_session::Session,
    test_cluster::{TestCluster, das, program},
};

const SESSIONS: usize = 8;

fn name(number: usize) -> String {
    format!("m{number}.brand")
}

/// Runs a command for each name, in several sessions.
fn for_each<T: Send>(
    registry: &TestCluster,
    registrar: &str,
    names: &[String],
    command: fn(&mut Session, &str) -> T,
) -> Vec<T> {
    let leader = registry.leader();
    thread::scope(|scope| {
        let mut workers = Vec::new();
        for part in names.chunks(names.len().div_ceil(SESSIONS).max(100)) {
            let mut session = registry.session(leader, registrar);
            workers.push(
                scope.spawn(move || Vec::from_iter(part.iter().map(|name| command(&mut session, name)))),
            );
        }
        workers.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    })
}

/// Returns the application's ID.
fn apply(session: &mut Session, name: &str) -> String {
    let not_after = Timestamp::parse("2027-06-01").unwrap();
    let id = ClaimsNotice::id_for(name.trim_end_matches(".brand"), not_after, 1);
    let command = format!(
        "<create><create xmlns='urn:ietf:params:xml:ns:domain-1.0'><name>{name}</name><authInfo><pw/></authInfo></create>\
         </create><extension><create xmlns='urn:ietf:params:xml:ns:launch-1.0'><phase>landrush</phase><notice>\
         <noticeID>{id}</noticeID><notAfter>{not_after}</notAfter><acceptedDate>2027-05-31T00:00:00Z</acceptedDate>\
         </notice></create></extension>"
    );
    let response = session.expect(&command, 1001);
    response.text("applicationID").unwrap().to_owned()
}

/// The domain, and its ROID with the IANA ID of its sponsor.
fn registration(session: &mut Session, name: &str) -> (String, [String; 2]) {
    let info = session.info(name).unwrap();
    assert_eq!(info.code, 1000, "{}", info.xml);
    let iana_id = if info.text("clID") == Some("alpha") { "9995" } else { "9996" };
    (name.to_owned(), [info.text("roid").unwrap(), iana_id].map(str::to_owned))
}

/// Ends the landrush, and kills the leader once it has allocated the first of the sole applications.
fn kill_during_allocation(registry: &mut TestCluster, sole: &[String]) {
    let leader = registry.leader();
    let mut advance = Command::new(program("namingo-admin"));
    advance.arg("--data-dir").arg(&registry.data_dir).args([
        "--node",
        &leader.to_string(),
        "clock",
        "advance",
        "7d",
    ]);
    let mut advance = advance.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();

    let allocated =
        |at, names: &[String]| das(at, names).unwrap().iter().filter(|it| *it == "registered").count();
    registry.wait_until("the allocation has begun", || allocated(registry.at(leader, 7044), &sole[..1]) > 0);
    registry.kill(leader);
    let done = allocated(registry.at(leader % 3 + 1, 7044), sole);
    println!("just after the kill, a follower had {done} of {} sole applications allocated", sole.len());

    advance.wait().unwrap();
    registry.start_node(leader);
    registry.wait_until("all are allocated", || allocated(registry.at(leader, 7044), sole) == sole.len());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn after_two_failovers_each_name_has_one_winner_one_charge_and_one_report() {
    // In CI just too many for one command.
    let applications = test_support::by_size(usize::from(TICK_MAX) + 100, 3000);
    let contested = applications / 50;
    let names: Vec<String> = (0..applications - contested).map(name).collect();
    let mut registry = start(3);
    let labels: Vec<String> =
        (0..names.len()).map(|number| format!("m{number},key,2027-01-01T00:00:00.0Z\n")).collect();
    let dnl = format!("1,2027-03-01T00:00:00.0Z\nDNL,lookup-key,insertion-datetime\n{}", labels.concat());
    run(&registry, 1, "tmch load dnl --unsigned", &[&write(&registry, "dnl.csv", &dnl)]);
    run(&registry, 1, "clock advance 91d", &[]);

    let (sole, auctioned) = names.split_at(names.len() - contested);
    let winners = for_each(&registry, "beta", auctioned, apply);
    for_each(&registry, "alpha", &names, apply);
    kill_during_allocation(&mut registry, sole);
    let rows: Vec<String> =
        auctioned.iter().zip(winners).map(|(name, id)| format!("{name},{id},25.00,EUR\n")).collect();
    let results =
        write(&registry, "auction.csv", &format!("domain,application,price,currency\n{}", rows.concat()));
    run(&registry, 1, "application upload", &[&results]);

    let mock = ClearinghouseMock::start();
    mock.state().stalls = true;
    set_account(&registry, &mock, PASSWORD);
    registry.wait_until("the file has arrived", || !mock.state().uploads.is_empty());
    let leader = registry.leader();
    registry.kill(leader);
    mock.state().stalls = false;
    let node = leader % 3 + 1;
    wait_for(&registry, node, "tmch lordn list brand", |it| it["unreported"] == 0);

    let uploads = mock.state().uploads.clone();
    assert!(uploads[0] == uploads[1], "the new leader sent other bytes");
    let accepted = mock.state().accepted.clone();
    assert_eq!(accepted.len(), names.len());
    let reported =
        BTreeMap::from_iter(accepted.iter().map(|row| (row[1].clone(), [row[0].clone(), row[3].clone()])));
    for (registrar, iana_id, won) in [("alpha", "9995", sole), ("beta", "9996", auctioned)] {
        for (name, registered) in for_each(&registry, registrar, won, registration) {
            assert!(registered[1] == iana_id && reported[&name] == registered, "{name}: {registered:?}");
        }
    }

    run(&registry, node, "billing reconcile", &[]);
    let accounts: Vec<Value> =
        serde_json::from_str(&run(&registry, node, "billing accounts --json", &[])).unwrap();
    for (registrar, charged) in [("alpha", 10 * sole.len()), ("beta", 25 * contested)] {
        let account = accounts.iter().find(|account| account["registrar"] == registrar).unwrap();
        assert!(
            account["balance"] == format!("-{charged}.00 EUR") && account["held"] == "0.00 EUR",
            "{account}"
        );
    }
    println!("{applications} applications, {} domains, {} uploads", names.len(), uploads.len());
}
