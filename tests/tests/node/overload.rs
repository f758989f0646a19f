//! Tests a node under attack: too many connections, sessions and logins, hostile input on every port, clients that do
//! not read. Each must end with a clear error or a closed connection and be counted. Memory stays bounded, nothing is
//! lost, and other clients are served meanwhile.
//!
//! In CI the numbers are small. The full size has those of a real attack.

use rustix::{
    net::sockopt::set_socket_recv_buffer_size,
    process::{Resource, Rlimit, getrlimit, setrlimit},
};
use std::{
    io::{self, BufRead, BufReader, Read, Write},
    net::{Ipv4Addr, Shutdown, SocketAddr, TcpStream},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    thread,
    time::Duration,
};
use test_support::{Deadline, by_size};
use tests::{
    admin_cli::{admin, admin_args},
    epp_session::Session,
    test_cluster::{TestCluster, connect, connect_from, das, http, whois},
    wait_until,
};

const MIB: u64 = 1 << 20;
/// The ports of the query services.
const QUERIES: [(&str, u16); 3] = [("whois", 7043), ("das", 7044), ("rdap", 7080)];

/// Raises the limit on open files, because every connection is also a file of this process.
fn allow_files() {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }).unwrap();
}

/// Starts a single node and adds lines to sections of its limits.
fn with_limits(sections: &[(&str, &str)]) -> TestCluster {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    for (section, lines) in sections {
        let header = format!("[limits.{section}]\n");
        registry.configure(&header, &format!("{header}{lines}\n"));
    }
    registry.restart(1, 0);
    registry
}

/// Checks that another registrar and the public are served normally.
fn assert_served(registry: &TestCluster, session: &mut Session, label: &str) {
    let name = format!("{label}.example");
    session.register(&name);
    assert_eq!(session.info(&name).unwrap().code, 1000);
    let reported = whois(registry.at(1, 7043), &name).unwrap();
    assert!(reported.contains(&format!("Domain Name: {name}")), "{reported}");
    assert_eq!(das(registry.at(1, 7044), std::slice::from_ref(&name)).unwrap(), ["registered"]);
    assert_eq!(http(registry.at(1, 7080), "GET", &format!("/domain/{name}")).unwrap().0, 200);
    assert_eq!(http(registry.at(1, 7090), "GET", "/readyz").unwrap().0, 200);
}

/// Checks that these names still exist.
fn assert_exist(session: &mut Session, labels: &[&str]) {
    for label in labels {
        assert_eq!(session.info(&format!("{label}.example")).unwrap().code, 1000, "{label}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn idle_connections_take_little_and_others_are_served() {
    allow_files();
    let all: usize = by_size(2000, 10_000);
    let patient = "login_s = 3600\nidle_s = 3600";
    let silent = "idle_s = 3600";
    let registry = with_limits(&[("epp", patient), ("whois", silent), ("das", silent), ("rdap", silent)]);
    let mut beta = registry.session(1, "beta");
    assert_served(&registry, &mut beta, "before");
    let resident = registry.resident();
    let queries: Vec<TcpStream> =
        (0..all / 4 * 3).map(|n| connect(registry.at(1, QUERIES[n % 3].1)).unwrap()).collect();
    let sessions: Vec<Session> = (0..all / 4).map(|_| Session::open(registry.at(1, 7700))).collect();
    assert_served(&registry, &mut beta, "during");
    let mut fresh = registry.session(1, "gamma");
    assert_served(&registry, &mut fresh, "fresh");
    let open: f64 = ["epp", "whois", "das", "rdap"]
        .iter()
        .map(|service| registry.count(1, &format!("namingo_connections{{service=\"{service}\"}}")))
        .sum();
    let held = queries.len() + sessions.len();
    assert!(open >= held as f64, "{open} of {held} are open");
    let grown = registry.resident().saturating_sub(resident);
    println!(
        "{held} idle connections, a quarter of them EPP over TLS: {} KiB each",
        grown / 1024 / held as u64
    );
    assert!(grown < 128 * MIB + held as u64 * 64 * 1024, "{} MiB for {held} connections", grown / MIB);
    drop((queries, sessions));
    assert_exist(&mut beta, &["before", "during", "fresh"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn session_limit_gives_2502_and_others_are_served() {
    allow_files();
    let asked: usize = by_size(60, 500);
    let max = asked * 2 / 5;
    let registry = TestCluster::start(1, 0);
    let mut beta = registry.session(1, "beta");
    assert_served(&registry, &mut beta, "before");
    let limit = ["registrar", "update", "alpha", "--max-sessions", &max.to_string()];
    admin_args(&registry, &limit);
    let left = AtomicUsize::new(asked);
    let take = || left.fetch_update(Ordering::Relaxed, Ordering::Relaxed, |n| n.checked_sub(1)).is_ok();
    let open = || {
        let mut sessions = Vec::new();
        while take() {
            let mut session = Session::open(registry.at(1, 7700));
            let response = session.try_login("alpha", "alpha-secret").unwrap();
            sessions.push((session, response));
        }
        sessions
    };
    let mut sessions: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..8).map(|_| scope.spawn(open)).collect();
        assert_served(&registry, &mut beta, "during");
        threads.into_iter().flat_map(|one| one.join().unwrap()).collect()
    });
    let (entered, refused): (Vec<_>, Vec<_>) =
        sessions.iter_mut().partition(|(_, response)| response.code == 1000);
    assert_eq!((entered.len(), refused.len()), (max, asked - max));
    for (session, response) in refused {
        assert_eq!(response.code, 2502, "{}", response.xml);
        assert!(session.receive().is_err(), "a refused session goes on");
    }
    assert!(registry.count(1, "namingo_epp_refusals_total{reason=\"too_many_sessions\"}") >= 1.0);
    // Existing sessions stay open, and when one ends, another can begin.
    let mut entered = entered;
    let (first, _) = entered.pop().unwrap();
    first.register("by-alpha.example");
    first.expect("<logout/>", 1500);
    registry.session(1, "alpha");
    assert_served(&registry, &mut registry.session(1, "gamma"), "after");
    assert_exist(&mut beta, &["before", "during", "after", "by-alpha"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_flood_of_wrong_passwords_is_refused_and_others_are_served() {
    const SOMEBODY_ELSE: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
    allow_files();
    let asked: usize = by_size(60, 500);
    let registry = TestCluster::start(1, 0);
    let mut beta = registry.session(1, "beta");
    assert_served(&registry, &mut beta, "before");
    let resident = registry.resident();
    let unseen = AtomicUsize::new(0);
    let guess = |thread: usize| {
        for n in 0..asked.div_ceil(8) {
            let mut session = Session::try_open_from(SOMEBODY_ELSE, registry.at(1, 7700)).unwrap();
            for try_ in 1..=3 {
                let response = session.try_login("alpha", &format!("guess-{thread}-{n}-{try_}")).unwrap();
                let expected = if try_ == 3 { 2501 } else { 2200 };
                assert_eq!(response.code, expected, "{}", response.xml);
                if response.xml.contains("too many logins from your address failed") {
                    unseen.fetch_add(1, Ordering::Relaxed);
                }
            }
            assert!(session.receive().is_err(), "a third failure did not end the session");
        }
    };
    thread::scope(|scope| {
        let threads: Vec<_> = (0..8).map(|thread| scope.spawn(move || guess(thread))).collect();
        assert_served(&registry, &mut beta, "during");
        // The real registrar can still log in from its own address.
        assert_served(&registry, &mut registry.session(1, "alpha"), "guessed");
        threads.into_iter().for_each(|one| one.join().unwrap());
    });
    assert!(unseen.load(Ordering::Relaxed) > 0, "no guess was refused unseen");
    let failed = registry.count(1, "namingo_epp_refusals_total{reason=\"authentication_failed\"}");
    assert!(failed >= (3 * asked) as f64, "{failed} failures were counted");
    let grown = registry.resident().saturating_sub(resident);
    assert!(grown < 256 * MIB, "{} MiB for guesses", grown / MIB);
    assert_exist(&mut beta, &["before", "during", "guessed"]);
}

/// Sends bytes and returns everything until the server closes the connection.
fn send_raw(at: SocketAddr, bytes: &[u8]) -> Vec<u8> {
    let mut stream = connect(at).unwrap();
    let mut response = Vec::new();
    // Ignore errors here: if the server closes early, it may reset the connection. But a timeout means that it did not
    // close.
    let _ = stream.write_all(bytes);
    let _ = stream.shutdown(Shutdown::Write);
    if let Err(e) = stream.read_to_end(&mut response) {
        assert!(!is_timeout(&e), "{at} keeps the connection after {} octets", bytes.len());
    }
    response
}

fn is_timeout(e: &io::Error) -> bool {
    matches!(e.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut)
}

/// Random bytes, the same in every run.
fn garbage(length: usize) -> Vec<u8> {
    let mut rng = test_support::Rng::new(0);
    (0..length).map(|_| rng.next_u64().to_be_bytes()[0]).collect()
}

/// Hostile frames with the result code that the server must answer.
fn hostile_frames() -> Vec<(&'static str, Vec<u8>, u16)> {
    let laughs: String =
        (1..10).map(|n| format!("<!ENTITY l{n} \"{}\">", format!("&l{};", n - 1).repeat(10))).collect();
    let bomb = format!("<!DOCTYPE epp [<!ENTITY l0 \"lol\">{laughs}]><epp>&l9;</epp>");
    let external = "<!DOCTYPE epp [<!ENTITY x SYSTEM \"file:///etc/passwd\">]><epp>&x;</epp>".to_owned();
    let epp = |inside: &str| format!("<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\">{inside}</epp>");
    let attributes: String = (0..5000).map(|n| format!(" a{n}=\"{n}\"")).collect();
    let text = "x".repeat(900_000);
    vec![
        ("a billion laughs", bomb.into_bytes(), 2001),
        ("an external entity", external.into_bytes(), 2001),
        ("an entity that is not declared", epp("<command>&x;</command>").into_bytes(), 2001),
        ("deep nesting", epp(&"<a>".repeat(300_000)).into_bytes(), 2001),
        ("many elements", epp(&"<a/>".repeat(200_000)).into_bytes(), 2001),
        ("many attributes", epp(&format!("<command{attributes}/>")).into_bytes(), 2001),
        ("a long text", epp(&format!("<command>{text}</command>")).into_bytes(), 2001),
        ("a long comment", epp(&format!("<!--{text}-->")).into_bytes(), 2001),
        ("no UTF-8", vec![0xff; 10_000], 2001),
        ("garbage", garbage(500_000), 2001),
    ]
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn hostile_input_on_every_port_loses_nothing() {
    let registry = TestCluster::start(1, 0);
    let mut beta = registry.session(1, "beta");
    assert_served(&registry, &mut beta, "before");
    let resident = registry.resident();
    let rounds: usize = by_size(1, 3);
    thread::scope(|scope| {
        let attacks: Vec<_> = (0..4)
            .map(|_| {
                scope.spawn(|| {
                    for _ in 0..rounds {
                        frames(&registry);
                        ports(&registry);
                    }
                })
            })
            .collect();
        assert_served(&registry, &mut beta, "during");
        attacks.into_iter().for_each(|one| one.join().unwrap());
    });
    let grown = registry.resident().saturating_sub(resident);
    println!("{} MiB more than before {} rounds of garbage", grown / MIB, 4 * rounds);
    assert!(grown < 256 * MIB, "{} MiB for garbage", grown / MIB);
    for counter in [
        "namingo_epp_commands_total{verb=\"invalid\",code=\"2001\"}",
        "namingo_connections_cut_total{service=\"epp\",reason=\"handshake\"}",
        "namingo_connections_cut_total{service=\"epp\",reason=\"malformed\"}",
        "namingo_queries_total{service=\"whois\",answer=\"invalid\"}",
        "namingo_queries_total{service=\"das\",answer=\"invalid\"}",
        "namingo_connections_cut_total{service=\"rdap\",reason=\"malformed\"}",
        "namingo_connections_cut_total{service=\"metrics\",reason=\"malformed\"}",
        "namingo_connections_cut_total{service=\"admin\",reason=\"handshake\"}",
        "namingo_connections_cut_total{service=\"peers\",reason=\"handshake\"}",
    ] {
        assert!(registry.count(1, counter) >= 1.0, "{counter} did not move");
    }
    assert_served(&registry, &mut registry.session(1, "gamma"), "after");
    assert_exist(&mut beta, &["before", "during", "after"]);
}

fn frames(registry: &TestCluster) {
    let mut session = registry.session(1, "alpha");
    for (what, frame, code) in hostile_frames() {
        session.send(&frame).unwrap();
        let response = session.receive().unwrap();
        assert!(response.contains(&format!("code=\"{code}\"")), "{what}: {response}");
    }
    // Frames have a limit after the login too, and a lower one before it.
    for (mut session, length) in
        [(registry.session(1, "alpha"), 0x7fff_ffff_u32), (Session::open(registry.at(1, 7700)), 20_000)]
    {
        session.send_raw(&length.to_be_bytes()).unwrap();
        session.send_raw(&[b' '; 10_000]).unwrap();
        let response = session.receive().unwrap();
        assert!(response.contains("code=\"2500\""), "{response}");
        assert!(session.receive().is_err(), "the connection goes on");
    }
}

fn ports(registry: &TestCluster) {
    let noise = garbage(200_000);
    for port in [7001, 7043, 7044, 7080, 7090, 7091, 7700] {
        send_raw(registry.at(1, port), &noise);
        send_raw(registry.at(1, port), &[0; 50_000]);
        send_raw(registry.at(1, port), b"");
    }
    let long = send_raw(registry.at(1, 7043), &[b'a'; 100_000]);
    assert!(long.starts_with(b"Error: "), "{}", String::from_utf8_lossy(&long));
    let lines = send_raw(registry.at(1, 7044), "a.b.c.d \u{1F600}\n".repeat(20_000).as_bytes());
    assert_eq!(lines.iter().filter(|byte| **byte == b'\n').count(), 20_000);
    for port in [7080, 7090] {
        let text = String::from_utf8(send_raw(registry.at(1, port), b"GARBAGE\r\n\r\n")).unwrap();
        assert!(text.starts_with("HTTP/1.1 400 "), "{text}");
        let head = format!("GET / HTTP/1.1\r\nHost: x\r\nX: {}\r\n\r\n", "y".repeat(60_000));
        let text = String::from_utf8_lossy(&send_raw(registry.at(1, port), head.as_bytes())).into_owned();
        // If the server does not read everything, the client may get a reset.
        assert!(text.is_empty() || text.starts_with("HTTP/1.1 431 "), "{text}");
    }
}

/// Sends queries but never reads, until the server closes the connection.
fn never_reads(at: SocketAddr, query: &[u8]) {
    let mut stream = connect(at).unwrap();
    set_socket_recv_buffer_size(&stream, 64 * 1024).unwrap();
    stream.set_write_timeout(Some(Duration::from_secs(120))).unwrap();
    let many = query.repeat(64 * 1024 / query.len());
    let deadline = Deadline::start();
    loop {
        deadline.check(format_args!("{at} disconnects a client that does not read"));
        match stream.write_all(&many) {
            Ok(()) => {}
            Err(e) => return assert!(!is_timeout(&e), "{at} waits for a client that does not read"),
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn clients_that_do_not_read_are_disconnected() {
    let soon = "answer_s = 3";
    let registry = with_limits(&[("epp", soon), ("das", soon), ("rdap", soon)]);
    let mut beta = registry.session(1, "beta");
    assert_served(&registry, &mut beta, "before");
    let get = |path: &str| format!("GET {path} HTTP/1.1\r\nHost: x\r\n\r\n").into_bytes();
    let questions = [
        (7044, b"before.example\n".to_vec()),
        (7080, get("/domain/before.example")),
        (7090, get("/metrics")),
    ];
    thread::scope(|scope| {
        for (port, query) in &questions {
            scope.spawn(|| never_reads(registry.at(1, *port), query));
        }
        scope.spawn(|| {
            let mut session = registry.session(1, "alpha");
            let names: String = (0..500).map(|n| format!("<name>name-{n}.example</name>")).collect();
            let check = format!(
                "<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command><check>\
                 <check xmlns=\"urn:ietf:params:xml:ns:domain-1.0\">{names}</check></check></command></epp>"
            );
            let deadline = Deadline::start();
            while session.send(check.as_bytes()).is_ok() {
                deadline.check("EPP disconnects a client that does not read");
            }
        });
        assert_served(&registry, &mut beta, "during");
    });
    for service in ["epp", "das", "rdap", "metrics"] {
        // Some kernels drop data for a client that does not read. The node then counts the client as idle.
        let cut = ["stalled", "idle"].map(|reason| {
            let labels = format!("{{service=\"{service}\",reason=\"{reason}\"}}");
            registry.count(1, &format!("namingo_connections_cut_total{labels}"))
        });
        assert!(cut.iter().sum::<f64>() >= 1.0, "{service}: nobody was cut");
    }
    assert_exist(&mut beta, &["before", "during"]);
}

/// Logs a registrar in. If too many others are logging in, tries again like a normal client.
fn login(registry: &TestCluster, node: u64, registrar: &str) -> Session {
    for _ in 0..60 {
        let mut session = Session::open(registry.at(node, 7700));
        let response = session.try_login(registrar, &format!("{registrar}-secret")).unwrap();
        match response.code {
            1000 => return session,
            2400 => thread::sleep(Duration::from_millis(500)),
            _ => panic!("{}", response.xml),
        }
    }
    panic!("{registrar} was not let in");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn many_sessions_create_in_parallel_without_failure() {
    const SESSIONS: usize = 4;
    const NAMES: usize = 6;
    let registry = TestCluster::start(3, 0);
    let handles: Vec<String> = (0..by_size(8, 32)).map(|n| format!("many-{n}")).collect();
    for handle in &handles {
        let password = format!("{handle}-secret");
        let create = ["registrar", "create", handle, "--name", handle, "--password", &password];
        admin_args(&registry, &create);
    }
    let several = handles.iter().flat_map(|handle| vec![handle.as_str(); SESSIONS]);
    let all: Vec<&str> = vec!["alpha"; 20].into_iter().chain(several).collect();
    let begin = Arc::new(AtomicBool::new(false));
    let ready = AtomicUsize::new(0);
    let failures: Vec<String> = thread::scope(|scope| {
        let registry = &registry;
        let ready = &ready;
        let threads: Vec<_> = all
            .iter()
            .enumerate()
            .map(|(n, registrar)| {
                let begin = begin.clone();
                scope.spawn(move || {
                    let mut session = login(registry, n as u64 % 3 + 1, registrar);
                    ready.fetch_add(1, Ordering::SeqCst);
                    wait_until!(begin.load(Ordering::SeqCst), "the other sessions do not log in");
                    let create = |k| session.create(&format!("s{n}-{k}.example")).unwrap();
                    let responses: Vec<_> = (0..NAMES).map(create).collect();
                    responses.into_iter().filter(|a| a.code != 1000).map(|a| a.xml).collect::<Vec<_>>()
                })
            })
            .collect();
        wait_until!(
            ready.load(Ordering::SeqCst) == all.len() || threads.iter().any(|t| t.is_finished()),
            "some sessions do not log in"
        );
        begin.store(true, Ordering::SeqCst);
        threads.into_iter().flat_map(|one| one.join().unwrap()).collect()
    });
    assert!(failures.is_empty(), "{} of {} failed: {}", failures.len(), all.len() * NAMES, failures[0]);
    let names: Vec<String> =
        (0..all.len()).flat_map(|n| (0..NAMES).map(move |k| format!("s{n}-{k}.example"))).collect();
    let mut reader = registry.session(2, "beta");
    assert_eq!(reader.info(&names[0]).unwrap().code, 1000);
    let registered = das(registry.at(2, 7044), &names).unwrap();
    assert!(registered.iter().all(|status| status == "registered"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_flood_from_one_prefix_is_limited_and_a_client_elsewhere_is_served() {
    let mut registry = TestCluster::start(1, 0);
    let rates = "--whois-network-rate 3 --das-network-rate 3 --rdap-network-rate 3";
    admin(&registry, &format!("settings set --no-unlimited {rates}"));
    // After a start, the very first query meets them.
    assert!(registry.stop());
    registry.restart(1, 0);
    let rdap = "GET /domain/example.test HTTP/1.1\r\nHost: localhost\r\n\r\n";
    for (port, query, served, limited) in [
        (7043, "example.test\r\n", "Domain Name: example.test", "too many queries from your network"),
        (7044, "example.test\n", "example.test registered", "example.test limited"),
        (7080, rdap, "HTTP/1.1 200", "HTTP/1.1 429"),
    ] {
        let first_line = |network, host| {
            let mut stream = connect_from([127, 0, network, host].into(), registry.at(1, port)).unwrap();
            stream.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
            stream.write_all(query.as_bytes()).unwrap();
            BufReader::new(stream).lines().next().unwrap().unwrap()
        };
        // Each address asks once, so only the limit of the prefix can apply.
        let flood: Vec<String> = (1..=30).map(|host| first_line(1, host)).collect();
        assert!(flood[..3].iter().all(|reply| reply.contains(served)), "{flood:?}");
        assert!(flood.iter().filter(|reply| reply.contains(limited)).count() >= 15, "{flood:?}");
        for _ in 0..3 {
            let reply = first_line(2, 1);
            assert!(reply.contains(served), "{reply}");
        }
    }
}
