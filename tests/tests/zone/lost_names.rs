//! Nobody loses a name through the registry: a pause, the registry's own names, and servers that lack a part of the zone.
//! The full size has more names, and the real intervals. The tests print their times, and assert none.

use serde_json::Value;
use std::{
    fs, thread,
    time::{Duration, Instant},
};
use test_support::{Deadline, by_size};
use tests::{
    admin_cli::{admin, admin_args, admin_json},
    calendar::date_in_years,
    name_servers::{NameServer, NameServerPorts, are_installed},
    test_cluster::TestCluster,
};

const DNS: &str = "{ servers = [\"ns1.nic.example 127.0.0.1\", \"ns.elsewhere.invalid\"] }";

/// Imports delegated names from `n0` on, which all have this expiry.
fn import(registry: &TestCluster, tld: &str, count: usize, expiry: &str) {
    let folder = tempfile::tempdir().unwrap();
    let rows = (0..count).map(|n| format!("n{n}.{tld},alpha,{expiry},ns.host.invalid\n"));
    let text = "name,registrar,expiry,name_servers\n".to_owned() + &rows.collect::<String>();
    fs::write(folder.path().join("domains.csv"), text).unwrap();
    fs::write(folder.path().join("hosts.csv"), "name,registrar\nns.host.invalid,alpha\n").unwrap();
    for step in ["run", "compare"] {
        admin_args(registry, &["import", step, folder.path().to_str().unwrap(), "--reason", "test"]);
    }
    admin(registry, "import finish 1 --reason test");
}

fn zone(registry: &TestCluster, name: &str) -> Value {
    let all = admin_json(registry, "zone status");
    all.as_array().unwrap().iter().find(|zone| zone["zone"] == name).unwrap().clone()
}

fn wait_for(what: &str, mut condition: impl FnMut() -> bool) -> Duration {
    let began = Instant::now();
    let deadline = Deadline::after(Duration::from_secs(by_size(90, 900)));
    while !condition() {
        deadline.check(what);
        thread::sleep(Duration::from_millis(by_size(100, 1000)));
    }
    began.elapsed()
}

/// Registers names from when the clock shows `date` until `work` ends, at least one. Prints the longest wait.
fn with_writes(registry: &TestCluster, what: &str, date: &str, work: impl FnOnce() + Send) {
    let mut session = registry.session(1, "beta");
    let mut longest = Duration::ZERO;
    let began = Instant::now();
    thread::scope(|scope| {
        let work = scope.spawn(work);
        // A command that is under way when the clock jumps expires. `clock advance` runs the tasks after the jump.
        wait_for(date, || admin_json(registry, "clock show")["now"].as_str().unwrap().starts_with(date));
        for n in (0..).take_while(|n| *n == 0 || !work.is_finished()) {
            let sent = Instant::now();
            assert_eq!(session.create(&format!("{what}-{n}.example")).unwrap().code, 1000);
            longest = longest.max(sent.elapsed());
            thread::sleep(Duration::from_millis(20));
        }
    });
    println!("{what}: {:?}, longest write {longest:?}", began.elapsed());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_pause_keeps_expired_names_in_the_zone_and_writes_go_on() {
    let count = by_size(300, 20_000);
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    admin(&registry, "tld create isle --open --minimum-data");
    import(&registry, "isle", count, "2027-03-05T12:00:00Z");
    let expiry = [("at_expiry", "\"hold\""), ("auto_renew_grace_days", "0"), ("expired_hold_days", "10")];
    registry.set_policy("isle", &[&expiry[..], &[("dns", DNS)]].concat());
    wait_for("the zone is published", || zone(&registry, "isle")["serial"].is_number());

    // Tasks of one instant run in the order of their names, so this one is the last.
    let last = (0..count).map(|n| format!("n{n}.isle")).max().unwrap();
    let show = || admin(&registry, &format!("domain show {last}"));
    let advance = |days: &str, task: &str| {
        admin_args(&registry, &["clock", "advance", days]);
        wait_for(task, || admin(&registry, &format!("domain history {last}")).contains(task));
    };

    with_writes(&registry, "pause", "2027-03-01", || {
        _ = admin(&registry, "tld pause isle --until 2027-03-21T12:00Z --reason flood");
    });
    assert!(admin(&registry, "tld show isle").contains("2027-03-21T12:00"));
    let output =
        registry.admin_refused(1, &["tld", "pause", "isle", "--until", "2027-03-20", "--reason", "x"]);
    assert!(output.contains("not shortened"), "{output}");

    with_writes(&registry, "expiry", "2027-03-11", || advance("10d", "defer"));
    assert!(show().contains("it leaves the zone, if nobody renews it"), "{}", show());
    assert_eq!(zone(&registry, "isle")["delegations"], count);
    assert!(!registry.session(1, "alpha").info(&last).unwrap().xml.contains("serverHold"));

    with_writes(&registry, "end", "2027-03-21", || advance("10d", "expire"));
    assert!(show().contains("it is deleted, if nobody renews it"), "{}", show());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_plan_and_doctor_report_own_names() {
    let registry = TestCluster::start(1, 0);
    registry.session(1, "beta").register("nic.example");
    admin(&registry, "host create ns1.nic.example --registrar beta --address 192.0.2.9 --reason test");
    let file = registry.data_dir.join("isle.toml");
    fs::write(
        &file,
        "zone = 'isle'\nregistrars = 'all'\nicann = true\ndns = { servers = ['ns1.nic.example', 'ns.x.invalid'] }\n",
    )
    .unwrap();
    let plan = admin_args(&registry, &["tld", "plan", file.to_str().unwrap()]);
    assert!(plan.contains("nic.example, which is registered and stays with the registrar beta"), "{plan}");
    tests::admin_cli::apply_policy(&registry, &file);

    let findings = || {
        let (_, output) = registry.try_admin(1, &["doctor", "--json"]);
        let report: Value = serde_json::Deserializer::from_str(&output).into_iter().next().unwrap().unwrap();
        let own = report["findings"].as_array().unwrap().iter().filter(|it| it["check"] == "own-names");
        own.map(|it| format!("{} {}", it["subject"].as_str().unwrap(), it["status"].as_str().unwrap()))
            .collect::<Vec<_>>()
    };
    assert_eq!(findings(), ["isle ok", "isle/ns1.nic.example warning", "nic.example warning"]);

    admin(&registry, "domain exempt nic.example --reason ours");
    registry.set_policy("isle", &[("dns", "{ servers = ['ns1.nic.example 192.0.2.1', 'ns.x.invalid'] }")]);
    assert_eq!(findings(), ["isle ok"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_server_that_lacks_a_third_is_reported_and_a_correct_one_is_not() {
    if !are_installed(&["nsd", "kdig"]) {
        return;
    }
    let count = by_size(600, 20_000);
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    registry.configure("[node.1]", &format!("[dns_checks]\nwatch_every_s = {}\n\n[node.1]", by_size(1, 60)));
    registry.restart(1, 0);
    import(&registry, "example", count, &date_in_years(1));
    registry.set_policy("example", &[("dns", DNS)]);
    wait_for("the zone is published", || zone(&registry, "example")["serial"].is_number());

    let ports = NameServerPorts::default();
    let [good, bad] = ["192.0.2.21", "192.0.2.22"].map(|location| ports.address(location));
    let error_of = |at: std::net::SocketAddr| {
        let servers = zone(&registry, "example")["secondaries"].as_array().unwrap().clone();
        let server = servers.into_iter().find(|it| it["address"] == at.to_string());
        server.and_then(|it| it["error"].as_str().map(str::to_owned)).filter(|it| it.contains("whole zone"))
    };

    // The serial is right, and so are the first and the last names.
    let is_lost = |line: &str| {
        let number =
            line.strip_prefix('n').and_then(|rest| rest.split(['.', ' ', '\t']).next()?.parse().ok());
        number.is_some_and(|number: usize| number % 3 == 1)
    };
    let export = admin(&registry, "zone export example");
    let lines = export.lines().filter(|line| !is_lost(line)).map(|line| format!("{line}\n"));
    let incomplete = NameServer::start_static(&lines.collect::<String>(), bad);
    incomplete.wait_for(&["n0.example", "NS"], "ns.host.invalid.");
    let secret = registry.provider("quay", &[good, bad], &[]);
    let correct =
        NameServer::start(&registry, ("nsd-secondary.conf", "192.0.2.21"), &ports, ("quay", &secret));
    println!("reported after {:?}", wait_for("the server is reported", || error_of(bad).is_some()));
    assert!(error_of(bad).unwrap().starts_with("it lacks the delegation of n"));
    assert!(admin(&registry, "zone status").contains("lacks the delegation"));
    // The other server is named too while it still loads the zone.
    let (_, doctor) = registry.try_admin(1, &["doctor"]);
    let names_it = |line: &str| line.contains("is not served by") && line.contains(&bad.to_string());
    assert!(doctor.lines().any(names_it), "{doctor}");

    // New names sort last, so every sample has one.
    correct.wait_for(&["n1.example", "NS"], "ns.host.invalid.");
    let mut session = registry.session(1, "alpha");
    let until = Instant::now() + Duration::from_secs(by_size(8, 600));
    for n in (0..).take_while(|_| Instant::now() < until) {
        crate::zone::secondaries::create(&mut session, &format!("z{n:07}.example"));
        if n % 10 == 0 {
            assert_eq!(error_of(good), None);
        }
        thread::sleep(Duration::from_millis(by_size(40, 10)));
    }

    drop(incomplete);
    let _repaired = NameServer::start_static(&admin(&registry, "zone export example"), bad);
    wait_for("the report ends", || error_of(bad).is_none());
}
