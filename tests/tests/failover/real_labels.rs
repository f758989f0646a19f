//! Registers real second-level labels from `../shared/data/real-labels.txt` through all three nodes of a cluster. On
//! the way, the leader is killed twice and restarted by hand.
//!
//! The full size has all 100,607 labels. Otherwise only some of them are used, including every A-label.

use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
    time::{Duration, Instant},
};
use test_support::Deadline;
use tests::{
    epp_session::Session,
    test_cluster::{TestCluster, das},
    wait_until,
};

const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];
const SESSIONS_PER_NODE: usize = 4;

/// The results of all labels.
#[derive(Default)]
struct Results {
    /// Acknowledged names with their owners.
    created: BTreeMap<String, &'static str>,
    refused: BTreeMap<String, usize>,
    /// Names with an unknown outcome (answer 2500, or the connection failed). If they exist, they belong to this
    /// registrar.
    unknown: BTreeMap<String, &'static str>,
}

fn labels() -> Option<Vec<String>> {
    let text =
        std::fs::read_to_string(test_support::shared("data/real-labels.txt")?).expect("real-labels.txt");
    let all: Vec<&str> = text.lines().collect();
    let step = test_support::by_size(48, 1);
    let mut chosen: Vec<String> = all
        .iter()
        .enumerate()
        .filter(|(i, label)| i % step == 0 || label.starts_with("xn--"))
        .map(|(_, label)| (*label).to_owned())
        .collect();
    shuffle(&mut chosen);
    Some(chosen)
}

/// Puts the labels in a fixed order that is not alphabetical.
fn shuffle(labels: &mut [String]) {
    let mut rng = test_support::Rng::new(0);
    for i in (1..labels.len()).rev() {
        labels.swap(i, rng.index(i + 1));
    }
}

/// CI runs `kills_of_one_or_all_nodes_lose_nothing` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_real_labels_survive_two_leader_crashes() {
    let Some(labels) = labels() else { return };
    let mut registry = TestCluster::start(3, 0);
    let labels = Arc::new(labels);
    let next = Arc::new(AtomicUsize::new(0));
    let results = Arc::new(Mutex::new(Results::default()));
    let began = Instant::now();
    let workers: Vec<_> = (0..3 * SESSIONS_PER_NODE)
        .map(|n| {
            let at: Vec<SocketAddr> = registry.nodes().map(|node| registry.at(node, 7700)).collect();
            let labels = labels.clone();
            let next = next.clone();
            let results = results.clone();
            thread::spawn(move || work(n, &at, &labels, &next, &results))
        })
        .collect();
    for third in 1..=2 {
        while next.load(Ordering::Relaxed) < labels.len() * third / 3 {
            assert!(
                workers.iter().any(|w| !w.is_finished()),
                "every worker gave up; log:\n{}",
                registry.log()
            );
            thread::sleep(Duration::from_millis(20));
        }
        let leader = registry.leader();
        println!("{:?}: killing the leader, node {leader}", began.elapsed());
        registry.kill(leader);
        thread::sleep(Duration::from_secs(2));
        registry.start_node(leader);
        println!("{:?}: node {leader} is back", began.elapsed());
    }
    for worker in workers {
        worker.join().unwrap();
    }
    let results = Arc::into_inner(results).unwrap().into_inner();
    println!(
        "{:?}: {} created, {} unknown, refused: {:?}",
        began.elapsed(),
        results.created.len(),
        results.unknown.len(),
        results.refused
    );
    verify(&registry, &labels, &results);
}

/// Creates names at one node until it dies, then at the next.
fn work(n: usize, at: &[SocketAddr], labels: &[String], next: &AtomicUsize, results: &Mutex<Results>) {
    let owner = REGISTRARS[n % REGISTRARS.len()];
    let mut node = n % at.len();
    let mut session = connect(&mut node, at, owner);
    loop {
        let Some(label) = labels.get(next.fetch_add(1, Ordering::Relaxed)) else { return };
        let name = format!("{label}.example");
        let mut unknown = false;
        let deadline = Deadline::start();
        loop {
            deadline.check(format_args!("{name} is created or refused"));
            match create(&mut session, &name) {
                Ok(CreateOutcome::Yes) => {
                    results.lock().created.insert(name, owner);
                    break;
                }
                // Its own earlier attempt may have succeeded. This is checked at the end.
                Ok(CreateOutcome::Refused(_)) if unknown => break,
                Ok(CreateOutcome::Refused(reason)) => {
                    *results.lock().refused.entry(reason).or_default() += 1;
                    break;
                }
                Ok(CreateOutcome::NotNow) => thread::sleep(Duration::from_millis(100)),
                Ok(CreateOutcome::Unknown) | Err(_) => {
                    unknown = true;
                    results.lock().unknown.insert(name.clone(), owner);
                    session = connect(&mut node, at, owner);
                }
            }
        }
    }
}

enum CreateOutcome {
    Yes,
    Refused(String),
    /// Answer 2400: the command was not carried out.
    NotNow,
    /// Answer 2500: the connection is closed and the outcome is unknown.
    Unknown,
}

fn create(session: &mut Session, name: &str) -> io::Result<CreateOutcome> {
    let response = session.create(name)?;
    Ok(match response.code {
        1000 => CreateOutcome::Yes,
        2400 => CreateOutcome::NotNow,
        2500 => CreateOutcome::Unknown,
        code => {
            let reason = response.text("reason").unwrap_or("").replace(name, "NAME");
            CreateOutcome::Refused(format!("{code} {reason}"))
        }
    })
}

fn connect(node: &mut usize, at: &[SocketAddr], owner: &str) -> Session {
    let until = Instant::now() + Duration::from_secs(60);
    loop {
        if let Ok(mut session) = Session::try_open(at[*node])
            && session.try_login(owner, &format!("{owner}-secret")).is_ok_and(|a| a.code == 1000)
        {
            return session;
        }
        assert!(Instant::now() < until, "no node lets {owner} in");
        *node = (*node + 1) % at.len();
        thread::sleep(Duration::from_millis(50));
    }
}

fn verify(registry: &TestCluster, labels: &[String], results: &Results) {
    let a_labels = labels.iter().filter(|l| l.starts_with("xn--")).count();
    assert_eq!(a_labels, 841, "the A-labels of the list");
    let refused: usize = results.refused.values().sum();
    let answered = results.created.len() + refused;
    // If a refusal was lost with its connection, it is not counted when it is repeated.
    let lost = results.unknown.keys().filter(|name| name.starts_with("xn--")).count();
    assert!(refused + lost >= a_labels, "all A-labels are refused: {:?}, {lost} lost", results.refused);
    assert!(answered + results.unknown.len() >= labels.len(), "every label has an answer");
    // Every node answers for every name from its own data.
    let names: Vec<String> = labels.iter().map(|l| format!("{l}.example")).collect();
    for node in registry.nodes() {
        wait_for_log(registry, node);
        let statuses = das(registry.at(node, 7044), &names).unwrap();
        for (name, status) in names.iter().zip(&statuses) {
            if results.created.contains_key(name) {
                assert_eq!(status, "registered", "node {node} lost {name}");
            } else if !results.unknown.contains_key(name) {
                assert_ne!(status, "registered", "node {node}: {name} was refused");
            }
        }
    }
    // Every name belongs to the registrar that got the acknowledgement.
    let mut session = registry.session(1, "alpha");
    for (name, owner) in results.created.iter().step_by(7) {
        let info = session.info(name).unwrap();
        assert_eq!((info.code, info.text("clID")), (1000, Some(*owner)), "{name}: {}", info.xml);
    }
    for (name, owner) in &results.unknown {
        let info = session.info(name).unwrap();
        assert!(info.code == 2303 || info.text("clID") == Some(*owner), "{name}: {}", info.xml);
    }
}

/// Waits until this node has applied what the leader has committed, because nodes answer from their own data.
fn wait_for_log(registry: &TestCluster, node: u64) {
    let committed = registry.metric(registry.leader(), "namingo_raft_commit_index");
    wait_until!(
        registry.metric(node, "namingo_raft_applied_index") >= committed,
        "node {node} does not catch up"
    );
}
