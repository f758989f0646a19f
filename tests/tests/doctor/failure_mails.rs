//! The mails about failures as Exim receives them, and the heartbeat. The full size has the real intervals, and planned
//! work besides. `operations/src/doctor/failure_watch.rs` tests those intervals without waiting.

use super::expect;
use crate::{mail::delivery::link, panel::http_client::Client};
use std::{
    collections::BTreeMap,
    fs,
    io::{BufReader, Write},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    thread::sleep,
    time::Duration,
};
use test_support::{Deadline, TIMEOUT, by_size, is_full_size};
use tests::{
    admin_cli::admin,
    http_mock,
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

const FAILING: &str = "Checks failing";
const RESOLVED: &str = "Resolved";

/// A mail that a dying leader has sent twice counts once.
fn mails(server: &MailServer, subject: &str, words: &str) -> Vec<String> {
    let mut by_id = BTreeMap::new();
    for mail in server.mails().into_iter().map(|mail| mail.replace("=\n", "")) {
        if header(&mail, "Subject").contains(subject) && mail.contains(words) {
            by_id.insert(header(&mail, "Message-ID").to_owned(), mail);
        }
    }
    by_id.into_values().collect()
}

fn wait_for(server: &MailServer, subject: &str, words: &str, minutes: u64) -> String {
    let deadline = Deadline::after(by_size(TIMEOUT, Duration::from_mins(minutes)));
    loop {
        if let Some(mail) = mails(server, subject, words).pop() {
            return mail;
        }
        deadline.check(format_args!("{subject} {words}, in {:#?}", server.mails()));
        sleep(Duration::from_millis(100));
    }
}

/// Returns the count of the calls.
fn configure_heartbeat(registry: &TestCluster) -> Arc<AtomicUsize> {
    let (listener, address) = http_mock::bind();
    fs::write(registry.data_dir.join("heartbeat.url"), format!("http://{address}/secret-path\n")).unwrap();
    registry.configure("[cluster]", "[cluster]\nheartbeat_url_file = \"heartbeat.url\"");

    let calls = Arc::new(AtomicUsize::new(0));
    let counted = calls.clone();
    http_mock::accept(listener, move |mut stream| {
        assert_eq!(http_mock::Request::read(&mut BufReader::new(stream))?.path, "/secret-path");
        counted.fetch_add(1, Ordering::SeqCst);
        stream.write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
    });
    calls
}

fn add_administrator(registry: &TestCluster, server: &MailServer, user: &str) {
    admin(registry, &format!("user add {user} --role administrator"));
    let mut client = Client::new(registry);
    client.log_in(user);
    let address = format!("{user}@registry.example");
    assert_eq!(client.send("/me/email", Some(&format!("email={address}"))).unwrap().status, 303);
    client.send(&format!("/{}", link(&wait_for(server, "Confirm", &address, 1))), Some("")).unwrap();
}

fn do_planned_work(registry: &TestCluster) {
    for _ in 0..20 {
        admin(registry, "drill rolling-restart");
        admin(registry, "drill kill-leader");
    }
    admin(registry, "cluster drain 2");
    sleep(Duration::from_mins(12));
    admin(registry, "cluster undrain 2");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_failure_gives_one_mail_and_its_end_another_whoever_leads() {
    let mut registry = TestCluster::start(3, 0);
    let Some(server) = MailServer::start(&registry.ports) else { return };
    registry.speedup = by_size("doctor=100,heartbeat=60", "");
    let heartbeats = configure_heartbeat(&registry);
    MailServer::configure(&mut registry, server.port, "[backup]\nto = \"backups\"\n");
    expect(&registry, &["ok backup"]);
    if is_full_size() {
        do_planned_work(&registry);
        assert_eq!(mails(&server, FAILING, ""), [""; 0]);
    }

    // Nobody has an address yet.
    let leader = registry.leader();
    let backup = format!("- backup:node-{leader}:");
    fs::rename(registry.data_dir.join("backups"), registry.data_dir.join("unmounted")).unwrap();
    let mail = wait_for(&server, FAILING, &backup, 15);
    assert_eq!(header(&mail, "To"), "<noreply@registry.example>");

    for user in ["ada", "bob"] {
        add_administrator(&registry, &server, user);
    }
    let node = format!("- nodes:node-{leader}:");
    registry.kill(leader);
    let mail = wait_for(&server, FAILING, &node, 15);
    assert_eq!(header(&mail, "To"), "<ada@registry.example>, <bob@registry.example>");

    registry.start_node(leader);
    wait_for(&server, RESOLVED, &node, 25);
    for (subject, words) in [(FAILING, &backup), (FAILING, &node), (RESOLVED, &node)] {
        assert_eq!(mails(&server, subject, words).len(), 1, "{:#?}", server.mails());
    }
    if is_full_size() {
        assert_eq!(mails(&server, FAILING, "").len(), 2, "{:#?}", server.mails());
    }

    // The second leader sends heartbeats too, but only while it has a majority.
    let earlier = heartbeats.load(Ordering::SeqCst);
    registry.wait_until("a heartbeat", || heartbeats.load(Ordering::SeqCst) > earlier);
    let last = registry.leader();
    for other in registry.nodes().filter(|other| *other != last) {
        registry.kill(other);
    }
    registry.wait_until("the majority is missed", || registry.metric(last, "namingo_raft_has_quorum") == 0.0);
    let at_loss = heartbeats.load(Ordering::SeqCst);
    sleep(Duration::from_secs(by_size(2, 120)));
    assert_eq!(heartbeats.load(Ordering::SeqCst), at_loss);
    assert!(!registry.log().contains("secret-path"));
}
